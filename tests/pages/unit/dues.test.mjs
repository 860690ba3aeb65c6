// What the home page says of several payments.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { firstFigureOf } from "pages/dues/texts";
import { loadWords } from "pages/shell/words";

globalThis.fetch = async (name) => new Response(readFileSync(name));
await loadWords("en");

const debit = (cents, day = "2027-02-15", more = {}) => ({ cents, day, method: "debit", ...more });

function bill(id, ...payments) {
  return { id, payments, open_cents: payments.reduce((sum, { cents }) => sum + cents, 0), today: "2027-01-01" };
}

for (const method of ["transfer", "debit"]) {
  test(`two bills that are due by ${method} on one day are not added up`, () => {
    const due = (cents) => ({ cents, day: "2027-02-15", method });
    const { value, note, data } = firstFigureOf([bill("A", due(20667)), bill("B", due(31000)), bill("paid")]);
    assert.deepEqual([value, data["due-case"], data["due-cents"]], ["€206.67", "A", "20667"]);
    assert.deepEqual(note.match(/€[\d.]*\d/g), ["€206.67"]);
    assert.match(note, /This is for bill A only\. You have 1 other open bill\.$/);
  });
}

test("a debit that takes too much is explained", () => {
  const excess = { cents: -10000, day: null, method: "carried", reason: "overpaid" };
  const { note } = firstFigureOf([bill("A", debit(48980), excess)]);
  assert.match(note, /debit €489\.80 .* Afterwards you will be €100\.00 in credit\.$/);
});

test("after a returned debit she is asked to fund her account", () => {
  assert.match(firstFigureOf([bill("A", debit(1518))]).note, /You do not need to do anything/);
  const { note } = firstFigureOf([bill("A", debit(1518, "2027-02-15", { reason: "returned" }))]);
  assert.match(note, /enough money in your account\. If a letter asked/);
  assert.doesNotMatch(note, /do not need/);
});

test("the reason is that of the payment", () => {
  const { note } = firstFigureOf([bill("A", debit(1518, "2027-02-15", { reason: "returned", return_code: "AM04" }))]);
  assert.match(note, /Not enough money in the account/);
});

test("she is not told to rest while her new account waits", () => {
  const { note } = firstFigureOf([bill("A", debit(1518, "2027-02-15", { reason: "waiting" }))]);
  assert.match(note, /that no longer applies\.$/);
  assert.doesNotMatch(note, /do not need/);
});

test("a transfer in place of a debit says why, and that her mandate stays", () => {
  const late = { cents: 42000, day: "2027-02-15", method: "transfer", debited_if_unpaid: true };
  const { note } = firstFigureOf([bill("A", late)]);
  assert.match(note, /^We cannot debit this amount in time\. Please transfer .* mandate remains valid/);
});

test("without a list, a return does not refer her to the invoice's debit", () => {
  const { note } = firstFigureOf([bill("A", { cents: 2341, day: null, method: "unknown", reason: "returned" })]);
  assert.match(note, /ask us how to pay\.$/);
});

test("the figure is the earliest payment of any bill", () => {
  const { note, data } = firstFigureOf([bill("A", debit(50, "2027-02-16")), bill("B", debit(1000)), bill("C", debit(700))]);
  assert.equal(data["due-cents"], "1000");
  assert.match(note, /bill B only\. You have 2 other open bills\.$/);
});

test("a debit is still announced on its day", () => {
  assert.match(firstFigureOf([bill("A", debit(1518, "2027-01-01"))]).note, /^We will debit/);
  assert.match(firstFigureOf([bill("A", debit(1518, "2026-12-31"))]).note, /^We ordered a direct debit/);
});
