// A pause of a contract, which no other test may be using meanwhile.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Paused } from "concordat";
import { fails, KINDS, open, operator } from "./lab.mjs";

test("a pause is reported at once, and the same request succeeds after it", async () => {
  const ledger = await open();
  const args = { debtor: "anna", creditor: "patient", amount: "1 EUR" };
  const request = await ledger.prepare(KINDS, "pay", args);
  await operator("command", "contract", "pause", KINDS);
  await fails(request.simulate(), Paused, /is paused/);
  await fails(request.send(), Paused, /is paused/);
  assert.ok((await ledger.schema(KINDS)).contract.pausedSinceS > 0n);
  await operator("command", "contract", "resume", KINDS, "--grace", "1h");
  assert.ok((await ledger.schema(KINDS)).contract.graceEndS > 0n);
  assert.ok((await request.send()).accepted);
});
