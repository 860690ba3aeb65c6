// A program over the TypeScript stubs. stubs.py gives it to tsc, and runs it: PROFILE CALLS.
// tsc tells of each expected error that is none, so the wrong calls must be wrong.
import assert from "node:assert/strict";
import { Ledger, Rejected } from "concordat";
import { EveryKind, type Promise_ } from "./every_kind.mjs";

export async function wrong(every: EveryKind) {
  // @ts-expect-error
  every.no_such_event();
  // @ts-expect-error
  every.later({ n: 1 });
  // @ts-expect-error
  every.odd();
  // @ts-expect-error
  every.odd({ d: "2026-07-01", e: 1 });
  // @ts-expect-error
  every.nothing({ e: 1 });
  // @ts-expect-error
  every.prepare.odd({ d: new Date() });
  // @ts-expect-error
  every.measured({ energy: 1.5 });
  // @ts-expect-error
  every.measured({ grid_of: [["z"]] });
  // @ts-expect-error
  every.measured({ sorted: [{ no: 1 }] });
  // @ts-expect-error
  every.balance.del("lea");
  // @ts-expect-error
  every.rows.case([1]);
  for await (const row of every.rows.case()) {
    // @ts-expect-error
    row.form;
    // @ts-expect-error
    row.seal.length;
  }
}

async function all<T>(items: AsyncIterable<T>): Promise<T[]> {
  const list = [];
  for await (const item of items) list.push(item);
  return list;
}

async function right(every: EveryKind) {
  const late = new Date("2026-07-01T23:30:00Z");
  const options: Promise_ = { no: 7, parts: [{ from: "2026-01-02", class: "1.5 EUR" }] };
  await every.class({
    self: "ts",
    new: 1n,
    t: late,
    lambda: "15m",
    lambda_: "00ff",
    options,
    word: "\u202e\n",
    who: "lea",
    ok: true,
    day_1: "2026-02-03",
  });
  const [row] = await all(every.rows.case(["ts"]));
  assert.ok(row);
  assert.deepEqual(
    [row.new, row.from, row.at.getTime(), row.lambda.ns, row.seal?.at(1), row.word, row.ok],
    [1n, "2026-02-03", late.getTime(), 900_000_000_000n, 255, "\u202e\n", true],
  );
  assert.equal(row.promise.parts[0]?.class?.count, 150n);
  const payment = { who: "ts", amount: "2 EUR", since: "2021-03-04" };
  const request = await every.prepare.prepare_(payment, { id: "ts" });
  assert.ok((await request.send()).accepted && (await request.send()).duplicate);
  assert.equal(String(await every.balance.del("ts", 1)), "2.00 EUR");
  assert.equal((await all(every.statement.del(["ts", 1])))[0]?.amount.count, 200n);
  await every.int({ early: "2021-01-01T00:00:00Z", late }, { timeout: 120 });
  assert.ok((await all(every.rows.list()))[0]?.n);
  await every.constructor_({ no: 1, name: "ts" });
  await every.odd({ d: "2026-07-01" }, { signers: ["enedis"], legalDate: "2026-06-30" });
  await every.prepare.measured({ energy: "1 kWh", grid_of: [["x", "y"], []], empty: {} });
}

const [profile = "", calls = ""] = process.argv.slice(2);
const ledger = await Ledger.open(profile, { as: "pmo.roquefort", timeout: 120 });
await right(new EveryKind(ledger));
for (const [module, name, event, args] of JSON.parse(calls)) {
  const stub = new (await import(`./${module}.mjs`))[name](ledger);
  const done = await stub[event](args).catch((error: unknown) => {
    if (error instanceof Rejected) return error.done;
    throw error;
  });
  console.log(String(done.position));
}
ledger.close();
