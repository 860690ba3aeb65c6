// Claim periods, copied hours, budget forecasts and a community's calendar.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Amount } from "concordat";
import { SCHEMES } from "pages/care/contracts";
import { cache } from "pages/shell/cache";
import { copyEntries, forecast, isPaidBefore, nextMonth, overlap, periodsOf, sharesOf } from "pages/care/months";
import { addMonths, daysOf, ranges } from "pages/community/calendar";

const JANUARY = { from: "2024-01-01", before: "2024-02-01" };
const FEBRUARY = { from: "2024-02-01", before: "2024-03-01" };
const periods = (...args) => periodsOf(...args).map(({ from, before }) => `${from} ${before}`);

test("months follow each other across leap days and years", () => {
  assert.deepEqual(["2024-01-31", "2024-12-31"].map(nextMonth), ["2024-02-01", "2025-01-01"]);
  assert.equal(addMonths("2024-01", -1), "2023-12");
  assert.deepEqual([daysOf("2023-02").length, daysOf("2024-02").length], [28, 29]);
  assert.equal(overlap(JANUARY, FEBRUARY), false);
  assert.equal(overlap(JANUARY, { ...FEBRUARY, from: "2024-01-31" }), true);
});

test("a month can be claimed once it is over", () => {
  assert.deepEqual(periods([{ from: "2024-02-01" }], "2024-02-29"), []);
  assert.deepEqual(periods([{ from: "2024-02-01" }], "2024-03-01"), ["2024-02-01 2024-03-01"]);
});

test("a new version of the agreement splits the month, and its end ends the list", () => {
  const versions = [{ from: "2024-01-10" }, { from: "2024-02-15", until: "2024-02-29" }];
  assert.deepEqual(periods(versions, "2024-06-01"), [
    "2024-02-15 2024-03-01",
    "2024-02-01 2024-02-15",
    "2024-01-10 2024-02-01",
  ]);
});

test("all of last year is still offered in spring", () => {
  assert.equal(periods([{ from: "2020-01-01" }], "2025-04-30").at(-1), "2024-01-01 2024-02-01");
});

test("copied hours keep their weekday", () => {
  const thursdays = ["04", "11", "18", "25"].map((day, minutes) => ({ day: `2024-01-${day}`, minutes }));
  const copied = copyEntries(thursdays, JANUARY, FEBRUARY).map(({ day, minutes }) => `${day.slice(5)} ${minutes}`);
  assert.deepEqual(copied, ["02-01 0", "02-08 1", "02-15 2", "02-22 3", "02-29 0"]);
});

test("a budget runs out on the first day that it cannot pay", () => {
  cache.setQueryData(SCHEMES, [{ currency: "EUR" }]);
  const budget = { before: "2025-01-01" };
  const [paid, own] = [new Amount("310.00 EUR"), new Amount("0.00 EUR")];
  const claims = [{ ...JANUARY, agreement: "a", status: "approved", taken: paid, paid, own }];
  assert.deepEqual(forecast(budget, 10_000n, claims, [{ id: "a" }]), { runsOut: "2024-02-11" });
  assert.deepEqual(forecast(budget, 10_000n, claims, [{ id: "a", until: "2024-02-10" }]), {});
  assert.equal(forecast(budget, 10_000n, claims, [{ id: "b" }]), undefined);
});

test("what a budget spent before it came here sets the first pace, and closes those months", () => {
  const opening = { amount: new Amount("310.00 EUR"), paid_through: "2024-01-31" };
  const budget = { from: "2024-01-01", before: "2025-01-01", opening };
  assert.deepEqual(forecast(budget, 10_000n, [], [{ id: "a" }]), { runsOut: "2024-02-11" });
  assert.deepEqual([JANUARY, FEBRUARY].map((span) => isPaidBefore([budget], span)), [true, false]);
  assert.equal(isPaidBefore([budget, { ...budget, opening: undefined }], JANUARY), false);
});

test("less than two weeks of claims, or of spending before, set no pace", () => {
  const paid = new Amount("140.00 EUR");
  const budget = { from: "2024-01-01", before: "2025-01-01" };
  function byClaimBefore(before) {
    const claim = { from: "2024-01-01", before, agreement: "a", status: "approved", taken: paid, paid, own: paid };
    return forecast(budget, 10_000n, [claim], [{ id: "a" }]);
  }
  const byOpeningThrough = (paid_through) => forecast({ ...budget, opening: { amount: paid, paid_through } }, 10_000n, [], []);
  assert.deepEqual(["2024-01-14", "2024-01-15"].map(byClaimBefore), [undefined, { runsOut: "2024-01-25" }]);
  assert.deepEqual(["2024-01-13", "2024-01-14"].map(byOpeningThrough), [undefined, { runsOut: "2024-01-25" }]);
});

test("consecutive days are joined", () => {
  assert.equal(ranges([1, 2, 3, 7].map((day) => `2024-01-0${day}`)), "1–\u20603, 7");
});

test("each day goes to the budget that covers it, unless budgets run side by side", () => {
  const old = { id: "old", from: "2024-01-03", before: "2024-01-15" };
  const next = { id: "next", from: "2024-01-15", before: "2025-01-01" };
  const entries = ["2024-01-02", "2024-01-14", "2024-01-15"].map((day) => ({ day }));
  const shares = (budgets, some) =>
    sharesOf(budgets, some).map(({ budget, lines }) => [budget.id, lines.length]);
  assert.deepEqual(shares([next, old], entries), [["old", 2], ["next", 1]]);
  assert.deepEqual(shares([old, next], entries.slice(2)), [["next", 1]]);
  assert.deepEqual(shares([old, { ...next, from: "2024-01-10" }], entries), []);
});

test("an agreement that ends on the first of a month can be claimed for that month", () => {
  const newest = (until) => periods([{ from: "2024-01-01", until }], "2024-06-01")[0];
  assert.deepEqual(["2024-01-31", "2024-02-01"].map(newest), ["2024-01-01 2024-02-01", "2024-02-01 2024-03-01"]);
});

test("a version that begins on the first of a month splits no month", () => {
  const versions = [{ from: "2024-01-01" }, { from: "2024-02-01" }];
  assert.deepEqual(periods(versions, "2024-03-01"), ["2024-02-01 2024-03-01", "2024-01-01 2024-02-01"]);
});
