// Terms in a councillor's words: units, limits and placeholders.
import assert from "node:assert/strict";
import { test } from "node:test";
import { limitsOf } from "pages/council/limits";
import { fillPlaceholders } from "pages/shell/placeholders";
import { countText, unitOfCount } from "pages/shell/time-units";
import { termsOn } from "pages/view/functions";

test("a whole number has the unit in its name", () => {
  assert.equal(countText("terms.objection_weeks", "1"), "1 week");
  assert.equal(countText("days_to_pay", "45"), "45 days");
  assert.equal(countText("last_rate_month", "4"), "4");
  assert.deepEqual(["keep_years", "count"].map(unitOfCount), ["years", undefined]);
});

test("only a condition that is a range is told as one", () => {
  assert.deepEqual(limitsOf("a", "a >= 1 && a <= 24 * 60"), { least: "1", most: "1440" });
  assert.deepEqual(limitsOf("a", "a >= 0 EUR"), { least: "0 EUR" });
  for (const other of ["a > 0", "a >= 1 && b <= 2", "a >= 1 || a <= 0", "a >= 1 && a >= 2"])
    assert.equal(limitsOf("a", other), undefined);
});

test("a unit is singular after a value of 1", () => {
  const filled = (text, json) =>
    fillPlaceholders(text, { terms: [{ name: "n", values: [{ fromOpt: {}, json }] }] });
  assert.equal(filled("Binnen {n} weken, {n} weekends", "1"), "Binnen 1 week, 1 weekends");
  assert.equal(filled("Within {n} weeks of {other} days", "11"), "Within 11 weeks of {other} days");
});

test("a voted value is used in titles and views from its day", async () => {
  const fromOpt = { value: Date.parse("2027-01-01") / 864e5 };
  const terms = [{ name: "n", values: [{ fromOpt: {}, json: '"old"' }, { fromOpt, json: '"new"' }] }];
  const title = (today) => fillPlaceholders("{n}", { terms, today });
  assert.deepEqual([fromOpt.value - 1, fromOpt.value].map(title), ["old", "new"]);
  const value = async (day) => (await termsOn({ schema: { terms } }, day)).n;
  assert.deepEqual(await Promise.all(["2026-12-31", "2027-01-01"].map(value)), ["old", "new"]);
});
