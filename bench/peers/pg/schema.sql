CREATE TABLE accounts (id bigint PRIMARY KEY, balance bigint NOT NULL) WITH (fillfactor = 70);
CREATE TABLE transfers (
    id bigserial PRIMARY KEY,
    debit_id bigint,
    credit_id bigint,
    amount bigint,
    payload bytea,
    ts timestamptz DEFAULT now()
);

-- One round trip per transfer. Rows are locked in the order of their ids, so there is no deadlock.
CREATE FUNCTION transfer(debit bigint, credit bigint, cents bigint) RETURNS void
LANGUAGE plpgsql AS $$
DECLARE
    lower_gains bigint := CASE WHEN debit < credit THEN -cents ELSE cents END;
BEGIN
    INSERT INTO transfers (debit_id, credit_id, amount, payload)
    VALUES (debit, credit, cents, decode(repeat('ab', 192), 'hex'));
    UPDATE accounts SET balance = balance + lower_gains WHERE id = least(debit, credit);
    UPDATE accounts SET balance = balance - lower_gains WHERE id = greatest(debit, credit);
END $$;

INSERT INTO accounts SELECT id, 0 FROM generate_series(0, 99999) AS id;
VACUUM ANALYZE accounts;
CHECKPOINT;
