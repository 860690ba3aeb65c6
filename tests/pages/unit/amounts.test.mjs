// Amounts as people type and read them in a form.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { SchemaType_Kind as Kind } from "concordat/proto/contracts";
import { loadWords, t, UserError } from "pages/shell/words";
import { codecOf } from "pages/values/codecs";

globalThis.fetch = async (name) => new Response(readFileSync(name));
await loadWords("en");

function codecFor(unit) {
  const units = [{ name: unit, numerator: 1n, denominator: 1n }];
  const schema = { measures: [{ name: unit, step: 1n, decimals: 3, units }] };
  return codecOf(schema, "value", { words: [], measure: unit });
}

const SPELLINGS = {
  m3: ["2", "2m3", "2 m3", "2 m³", "2,0m³"],
  "EUR/m3": ["2 EUR/m3", "2€/m³", "€2/m3", "€ 2", "2 euros/m³"],
  "m3/m2": ["2 m³/m²"],
  EUR: ["2 eur", "EUR2", "2 Euro"],
  EURO: ["2 EURO", "2 euro"],
  pct: ["2%", "2 pct"],
};
for (const [unit, texts] of Object.entries(SPELLINGS)) {
  test(`2 ${unit} is read in each spelling`, () => {
    for (const text of texts) assert.equal(`${codecFor(unit).read(text)}`, `2.000 ${unit}`, text);
  });
}

const MISTAKES = {
  m3: ["m3", "m32", "m3 2", "2 m", "2 m 3", "2 m2", "2³", "2 m33", "2 M3", "2e3"],
  "EUR/m3": ["2 EUR/m2", "2 m3", "2 €/m"],
  "kWh/m2": ["2 kWh"],
  km: ["2 km2"],
  EURO: ["2 €"],
};
for (const [unit, texts] of Object.entries(MISTAKES)) {
  test(`what only resembles ${unit} is refused`, () => {
    for (const text of texts) assert.throws(() => codecFor(unit).read(text), UserError, text);
  });
}

test("a price keeps its cents in a currency of any length", () => {
  assert.equal(codecFor("EURO/m3").show("2.500 EURO/m3"), "2.50\u00a0EURO/m³");
});

test("an integer beyond 64 bits is refused at its field", () => {
  const codec = codecOf({ measures: [] }, "value", { words: [], kind: Kind.INT });
  assert.throws(() => codec.read(`${2n ** 63n}`), { message: t("forms.large") });
});
