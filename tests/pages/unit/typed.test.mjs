// Hours, days and times as people type them, in Paris.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { hours, lastDayCodec, spelled, typedMinutes } from "pages/care/durations";
import { typedDay, typedDuration, typedTime, writtenDuration } from "pages/values/days";
import * as format from "pages/shell/format";
import { chooseLanguage, loadWords, t } from "pages/shell/words";

globalThis.fetch = async (name) => new Response(readFileSync(name));
await Promise.all(["en", "fr"].map(loadWords));

test("hours are read in each notation", () => {
  for (const text of ["4:30", "4,5", "4.5", "4 h 30", "4u30", " 4H30 min"]) {
    assert.equal(typedMinutes(text), 270n, text);
  }
  assert.deepEqual(["4", "4,00", "4,75"].map(typedMinutes), [240n, 240n, 285n]);
});

test("hours that are ambiguous or impossible are refused", () => {
  assert.throws(() => typedMinutes("4,30"), /4:18 or 4:30/);
  for (const text of ["", "-1", "4:60", "4:5", "4,33", "1000", "four"]) {
    assert.throws(() => typedMinutes(text), { message: t("care.hours.bad") }, text);
  }
});

test("minutes alone, or after a space, are not taken for hours", () => {
  for (const text of ["20 min", "15min", "7,5 min", "4 h min", "0 15", "4 30"]) {
    assert.throws(() => typedMinutes(text), { message: t("care.hours.bad") }, text);
  }
  assert.deepEqual(["0:20", "0 h 20 min", "20 h", "1,5 h"].map(typedMinutes), [20n, 20n, 1200n, 90n]);
});

test("written hours read back", () => {
  for (let minutes = 0n; minutes <= 1440n; minutes++) assert.equal(typedMinutes(hours(minutes)), minutes);
  assert.deepEqual([60n, 125n].map(spelled), ["1 hour", "2 hours 5 minutes"]);
});

test("a last day is stored as the day after it", () => {
  assert.equal(lastDayCodec().read("31.12.2024"), "2025-01-01");
  assert.equal(lastDayCodec().write("2024-03-01"), "29 February 2024");
});

test("days are read in each language", () => {
  for (const text of ["2024-7-1", "1.7.2024", "1er juillet 2024", "July 1st, 2024", "1. Juli 2024"]) {
    assert.equal(typedDay(text), "2024-07-01", text);
  }
  for (const text of ["29.2.2023", "31.4.2024", "1.7.24", "0024-07-01", "1.7.0202"]) {
    assert.throws(() => typedDay(text), { message: t("forms.day.bad") }, text);
  }
});

test("only an English reader may mean the month first", (context) => {
  assert.throws(() => typedDay("1/7/2024"), /1 July 2024 or 7 January 2024/);
  context.after(() => chooseLanguage("en"));
  chooseLanguage("fr");
  assert.equal(typedDay("1/7/2024"), "2024-07-01");
});

test("French writes the first of a month as an ordinal", (context) => {
  context.after(() => chooseLanguage("en"));
  chooseLanguage("fr");
  assert.equal(format.day("2027-01-01"), "1er janvier 2027");
  assert.equal(format.day("2027-01-21"), "21 janvier 2027");
});

test("a time that the clock skips or repeats is refused", () => {
  assert.equal(typedTime("1.7.2024 14h30").getTime(), Date.parse("2024-07-01T12:30Z"));
  assert.throws(() => typedTime("31.3.2024 2:30"), { message: t("forms.time.skipped") });
  assert.throws(() => typedTime("27.10.2024 2:30"), /\+02:00 or .*\+01:00/);
});

test("a duration needs a unit", () => {
  for (const text of ["1h30m", "1 h 30", "1:30", "90 min", "1,5 h"]) {
    assert.equal(writtenDuration(typedDuration(text)), "1 h 30 min", text);
  }
  for (const text of ["90", "1.500 h"]) {
    assert.throws(() => typedDuration(text), { message: t("forms.duration.bad") }, text);
  }
});
