-- What a Concordat ledger also provides: the transfers of one account without a full scan, and the
-- overdraft limit of contracts/transfer.rules, in cents.
CREATE INDEX ON transfers (debit_id);
CREATE INDEX ON transfers (credit_id);
ALTER TABLE accounts ADD CHECK (balance >= -10000000);
