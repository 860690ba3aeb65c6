// Submits, explains record 1 and verifies its receipt. Arguments: profile, timeout.
import assert from "node:assert/strict";
import { Ledger, verifyReceipt } from "concordat";

const [profile, timeout] = process.argv.slice(2);
const ledger = await Ledger.open(profile, { as: "pmo.roquefort", timeout: Number(timeout) });
const payment = { debtor: "lea", creditor: "tom", amount: "1 EUR" };
await ledger.submit("transfer.roquefort", "pay", payment);
await ledger.explain(1n);
assert.equal((await verifyReceipt(await ledger.receipt(1n), await ledger.policy())).position, 1n);
ledger.close();
