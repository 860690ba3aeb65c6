// The commands' messages as the pages show them, with the rows of pages/messages.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { before, test } from "node:test";
import { loadMessages, translate } from "pages/shell/messages";
import { chooseLanguage } from "pages/shell/words";

before(async () => {
  globalThis.fetch = async (name) => new Response(readFileSync(name));
  await loadMessages();
});

/** The same, whether the gateway sends the format or only the text. */
function shown(language, format, ...values) {
  chooseLanguage(language);
  const rest = [...values];
  const text = format.replace(/%s/g, () => rest.shift());
  const translated = translate({ text, format, arguments: values });
  assert.equal(translate({ text }), translated);
  return translated.replace(/\s/g, " ");
}

test("a message is shown in the reader's language", () => {
  const format = "%s is no longer in office; %s now signs the bank orders";
  assert.match(shown("en", format, "ann", "bob"), /^ann is no longer in office; bob now/);
  assert.match(shown("fr", format, "ann", "bob"), /^ann n’est plus en fonction ; bob signe/);
  assert.equal(shown("en", "an unknown message"), "an unknown message");
});

test("a percent sign counts as an argument", () => {
  const format = "the coefficients add up to less than 100 %s in %s of %s periods; the grid operator may require exactly 100 %s";
  assert.match(shown("fr", format, "%", "3", "8", "%"), /100\s% dans 3 périodes sur 8/);
});

test("days, months and times are written in the reader's language", () => {
  const day = "%s is not over yet and is left out";
  assert.equal(shown("en", day, "2027-03-14"), "14 March 2027 is not over yet and is left out");
  assert.match(shown("de", day, "2027-03-14"), /^der 14\. März 2027 ist/);
  assert.match(shown("fr", "no producer or no consumer takes part in %s", "2027-03"), /en mars 2027$/);
  const gap = "%s slots without a reading between %s and %s";
  assert.equal(
    shown("en", gap, "4", "2027-03-14 23:15", "2027-03-14T23:00:00Z"),
    "4 quarter-hours have no reading between 14 March 2027 23:15 and 14 March 2027 23:00:00 UTC",
  );
  assert.equal(
    shown("nl", "left out: %s", "2027-03-01 to 2027-03-02, 2027-03-09"),
    "overgeslagen: 1 maart 2027 – 2 maart 2027, 9 maart 2027",
  );
});

test("names, quoted cells, examples and impossible dates stay as they are", () => {
  for (const value of ["2027-03-14.csv", "solar-2027-03-14", "2027-03-14/2", "2027-02-31", "2027-13"])
    assert.equal(shown("en", "left out: %s", value), `left out: ${value}`);
  assert.match(shown("fr", "neither the list nor the contract knows '%s'; nothing was booked", "2027-03-14"), /2027-03-14/);
  assert.match(shown("fr", "left out: %s", "expected a date such as 2027-01-31"), /comme 2027-01-31$/);
});
