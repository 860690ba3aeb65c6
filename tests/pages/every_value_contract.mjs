// The contract of every_value.mjs: one event and one table, with a field for each type and unit.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "./lab.mjs";

export const [CONTRACT, PARTY] = ["every.value", "every.desk"];

// One contains "EUR", and the other has the greatest length.
const CURRENCIES = ["EURO", "ABCDEFGH"];
const RATES = ["EUR/kWh", "kWh/GJ", "kWh/m2", "m3/h", "pct/h", "EURO/m3"];
const QUANTA = 1234567n;

/** `json` is the value as the ledger prints it, and `typed` as a person enters it. */
export const TYPES = [
  { name: "flag", type: "bool", json: false },
  { name: "whole", type: "int", json: -(2n ** 63n), typed: "-9 223 372 036 854 775 808" },
  { name: "words", type: "string(20)", json: 'é "2 m3"', typed: 'é "2 m3"' },
  { name: "grade", type: '"small" | "large"', json: "large" },
  { name: "mark", type: "bytes(2)", json: "00ff", typed: "00 FF" },
  { name: "birthday", type: "date", json: "0001-01-01", typed: "0001-01-01" },
  {
    name: "moment",
    type: "timestamp",
    json: "9999-12-31T23:59:59.999999999Z",
    typed: "9999-12-31T23:59:59.999999999Z",
  },
  { name: "pause", type: "duration", json: "-5400.000000001s", typed: "-1h30m1ns" },
  { name: "friend", type: "party", json: "lea.m3", typed: "Lea.M3" },
  { name: "volumes", type: "list<m3, max 2>", json: ["2.000 m3"] },
  { name: "part", type: "Part", json: { surface: "3.000 m2" } },
];

/** From the ledger's source, so that a new unit is tested without a change here. */
function ledgerUnits() {
  const source = readFileSync(join(ROOT, "rules/model/unit.c"), "utf8");
  const table = (name) => new RegExp(`${name}\\[\\] = \\{(.*?)\\};`, "s").exec(source)[1];
  const physical = JSON.parse(`[${table("WORDS")}]`);
  const rows = [...table("derived").matchAll(/\{"(\w+)", (?:"(\w+)"|NULL), (\d+), (\d+)\}/g)];
  assert.equal(rows.length, table("derived").split("{").length - 1, "a derived unit is not read");
  return { physical, derived: rows.filter(([, , base]) => base).map((row) => row.slice(1)) };
}

/** The lines that a ledger can still register. */
export function linesToAdd() {
  const units = [...ledgerUnits().physical, ...CURRENCIES];
  return units.map((unit) => `measure ${unit} to 0.001`);
}

export function decimal(count, decimals) {
  const digits = `${count}`.padStart(decimals + 1, "0");
  return decimals === 0 ? digits : `${digits.slice(0, -decimals)}.${digits.slice(-decimals)}`;
}

function measureOf(line) {
  const [, unit, , quantum] = line.split(" ");
  const decimals = quantum.split(".")[1]?.length ?? 0;
  return { line, unit, decimals, step: BigInt(quantum.replace(".", "")) };
}

/** `given` is what is sent; `hasAccount`: it is also transferred to the account held_NAME. */
function amountField(unit, measure, quanta, figure) {
  const { decimals, step } = measure;
  const digits = decimal(quanta * step, decimals);
  return {
    name: `in_${unit.toLowerCase().replace("/", "_per_")}`,
    type: measure.unit,
    json: `${digits} ${measure.unit}`,
    given: { figure: figure ?? digits, unit },
    ...{ quanta, count: quanta * step, decimals },
  };
}

/** `registry`: the lines of the ledger's measures. */
export function contractFor(registry) {
  const { physical, derived } = ledgerUnits();
  const registered = registry.map(measureOf);
  const rates = [...physical.map((unit) => `EUR/${unit}`), ...RATES].map((unit) =>
    measureOf(`measure ${unit} to 0.00001`),
  );
  const held = registered.map((measure) => amountField(measure.unit, measure, QUANTA));
  const converted = derived.map(([unit, base, over, under]) => {
    const measure = registered.find((one) => one.unit === base);
    const count = (90n * BigInt(over) * 10n ** BigInt(measure.decimals)) / BigInt(under);
    return amountField(unit, measure, count / measure.step, "90");
  });
  const amounts = [...held, ...converted, ...rates.map((one) => amountField(one.unit, one, QUANTA))];
  const fields = [...TYPES, ...amounts];
  const declared = fields.map(({ name, type }) => `${name}: ${type}`).join(",\n  ");
  const lines = (items, line) => items.map(line).join("\n");
  const text = `rules 1
contract ${CONTRACT} version 1 effective 2020-01-01
${lines([...registered, ...rates], ({ line }) => line)}
party desk = "${PARTY}"
record Part { surface: m2, remark?: string(8) }
table sample [sender: string(20)] { ${declared}, absent?: m3 }
${lines(held, ({ name, type }) => `account source_${name}: ${type} overdraft unlimited`)}
${lines(held, ({ name, type }) => `account held_${name}: ${type}`)}
on keep(sender: string(20), ${declared}, absent?: m3) signed by desk dated day(now, "UTC") {
  set sample[sender] = { ${fields.map(({ name }) => `${name}: ${name}`).join(", ")} }
  if has(absent) { set sample[sender].absent = absent }
${lines(held, ({ name }) => `  transfer ${name} from source_${name} to held_${name}`)}
}
`;
  return { text, fields, amounts, held };
}
