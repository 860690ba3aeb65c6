// backend.mjs PROFILE: results and errors as JSON, and a signal on every call, for library_reads.py.
import assert from "node:assert/strict";
import { Ledger, verifyReceipt } from "concordat";

const [C, PARTY] = ["harbour.dues", "pmo.roquefort"];
const ledger = await Ledger.open(process.argv[2], { as: PARTY, timeout: 120 });
const json = (value) => JSON.parse(JSON.stringify(value));
async function first(items) {
  for await (const item of items) return item;
}

const preparing = new AbortController();
const request = await ledger.prepare(C, "ring", {}, { signal: preparing.signal });
preparing.abort(); // the request outlives the signal of prepare()
const { position } = await request.send();
const unsent = await ledger.prepare(C, "ring");
const calls = {
  submit: (o) => ledger.submit(C, "ring", {}, o),
  prepare: (o) => ledger.prepare(C, "ring", {}, o),
  simulate: (o) => unsent.simulate(o),
  send: (o) => unsent.send(o),
  outcome: (o) => ledger.outcome(request.id, o),
  schema: (o) => ledger.schema(C, o),
  balance: (o) => ledger.balance(C, "purse", PARTY, o),
  balances: (o) => ledger.balances([[C, "port"]], o),
  rows: (o) => first(ledger.rows(C, "berth", [], o)),
  statement: (o) => first(ledger.statement(C, "port", [], o)),
  explain: (o) => ledger.explain(position, o),
  receipt: (o) => ledger.receipt(position, o),
  policy: (o) => ledger.policy(o),
  status: (o) => ledger.status(o),
  call: (o) => ledger.call("Operator/Nodes", {}, o),
};
const results = {};
for (const [name, call] of Object.entries(calls)) {
  await assert.rejects(call({ signal: AbortSignal.abort() }), { name: "AbortError" }, name);
  results[name] = json(await call({ signal: new AbortController().signal }));
}
assert.deepEqual(results.rows, { who: PARTY, metres: "12" });
assert.equal(results.statement.amount, "-2.00 EUR");
assert.equal(results.outcome.position, `${position}`);
assert.equal(json(await verifyReceipt(results.receipt, results.policy)).position, `${position}`);
const entry = json(await first(ledger.watch({ fromPosition: position })));
assert.equal(entry.requestId, json(request).id);
const error = await ledger.submit(C, "complain", { memo: "" }).catch(json);
assert.deepEqual([error.name, error.done.outcomes[0].end], ["Rejected", "rejected"]);
assert.match(error.message, /only the pilot/);
console.log(Object.keys(calls).length);
