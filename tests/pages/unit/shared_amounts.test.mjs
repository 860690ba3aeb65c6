// Amounts in the parts that all applications share: figures, forms, views, plots and ballots.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Amount } from "concordat";
import { makeBallot } from "pages/ballot/belenios";
import { Choose, TotalCost } from "pages/ballot/booth";
import { Result } from "pages/ballot/result";
import { perKwh } from "pages/community/price-text";
import { DuesPanel, Schedule } from "pages/dues/panel";
import { Money } from "pages/forms/money";
import { balanceText, kwh } from "pages/jobs/parts";
import { euros } from "pages/my/euros";
import { readNumber } from "pages/setup/settings";
import * as format from "pages/shell/format";
import { stacked } from "pages/shell/plot";
import { UserError } from "pages/shell/words";
import { codecOf } from "pages/values/codecs";
import { Scope } from "pages/view/scope";
import { draw, drawChild, figuresIn, propsWith, textOf } from "./screen.mjs";
import { eur, signInAs, wh } from "./visitor.mjs";

test("amounts are written with their sign, digits and unit", () => {
  for (const [written, expected] of [
    [euros(-125_005), "-€1,250.05"],
    [format.amount(eur("90071992547409.93")), "€90,071,992,547,409.93"],
    [format.amount(eur("1.50"), { signed: true }), "+€1.50"],
    [format.amount(eur("0.00"), { signed: true }), "€0.00"],
    [format.amount(new Amount("22.1 EUR/h")), "22.10 €/h"],
    [format.amount(new Amount("7.5 EUR")), "€7.50"],
    [format.energy(wh("1249.999")), "1.2 kWh"],
    [format.energy(wh(1250)), "1.3 kWh"],
    [format.energy(new Amount("2.5 MWh")), "2.5 MWh"],
    [kwh(1_234_000), "1.234 kWh"],
    [perKwh("0.10000 EUR/kWh"), "0.10 €/kWh"],
    [perKwh("0.10540 EUR/kWh"), "0.1054 €/kWh"],
    [balanceText(eur("0.01")), "owes €0.01"],
    [balanceText(eur("0.00")), "nothing to pay"],
    [balanceText(eur("-0.01")), "€0.01 in credit"],
  ]) {
    assert.equal(textOf(written), expected);
  }
});

test("typed numbers are read with either decimal mark, and with groups", () => {
  for (const text of ["1250.5", "1250,500", "1 250,5", "1.250,50", "1,250.50", "1'250.5", "+01250.5"]) {
    assert.equal(format.typedNumber(text, 2), "1250.50", text);
  }
  assert.deepEqual(["-3", "− 3"].map((text) => format.typedNumber(text, 2)), ["-3.00", "-3.00"]);
  assert.equal(format.typedNumber("1.250", 0), "1250");
});

test("a number that is ambiguous, too fine or too long is refused", () => {
  for (const text of ["1.250", "1,250", "0.125", "1,2,5", "", "1".repeat(16)]) {
    assert.throws(() => format.typedNumber(text, 2), UserError, text);
  }
  assert.equal(format.typedNumber("1".repeat(15), 0), "1".repeat(15));
});

test("a setting lies between zero and its limit, which is excluded", () => {
  assert.deepEqual(["0", "5,5 %", "99.99"].map((text) => readNumber(text, 2, 100)), ["0", "5.5", "99.99"]);
  for (const text of ["-0.01", "100"]) assert.throws(() => readNumber(text, 2, 100), UserError, text);
});

test("an amount in another unit is converted exactly, and must be a whole number of steps", () => {
  const unit = (name, numerator, denominator) => ({ name, numerator, denominator });
  const units = [unit("Wh", 1n, 1n), unit("kWh", 1000n, 1n), unit("mWh", 1n, 1000n)];
  const schema = { measures: [{ name: "Wh", step: 5n, decimals: 3, units }] };
  const { read } = codecOf(schema, "energy", { words: [], measure: "Wh" });
  assert.deepEqual(["1,5 kWh", "-25 mWh", "2,-"].map(read), ["1500.000", "-0.025", "2.000"].map(wh));
  assert.throws(() => read("26 mWh"), UserError);
});

test("a view's expressions add, subtract, multiply and compare amounts", async () => {
  const rows = [{ sum: eur("10.00") }, { sum: eur("2.50") }, { sum: eur("-4.00") }];
  const scope = new Scope({ cached: (_, make) => make() }, { a: eur("10.00"), b: eur("2.50"), rows });
  for (const [expression, expected] of [
    ["a + b", "12.50 EUR"],
    ["b - a", "-7.50 EUR"],
    ["0 - b", "-2.50 EUR"],
    ["-b * 3", "-7.50 EUR"],
    ["2 * a - 0", "20.00 EUR"],
    ["7 - 2 * 3 + 4", "5"],
    ["rows.sum(r, r.sum)", "8.50 EUR"],
    ["rows.filter(r, r.sum > b).sum(r, r.sum)", "10.00 EUR"],
    ["rows.filter(r, r.sum >= b).sum(r, r.sum)", "12.50 EUR"],
    ["rows.filter(r, r.sum < b).sum(r, r.sum)", "-4.00 EUR"],
    ["rows.filter(r, r.sum <= b).sum(r, r.sum)", "-1.50 EUR"],
    ["rows.filter(r, 0 > r.sum).sum(r, r.sum)", "-4.00 EUR"],
    ["rows.filter(r, r.sum > a).sum(r, r.sum)", "0"],
  ]) {
    assert.equal(`${await scope.value(expression)}`, expected, expression);
  }
});

test("a review counts money once that passes through an account, and no other measure", async () => {
  const transfer = (from, to, amount) => ["transfer", "", 0, "wallet", [from], "wallet", [to], amount];
  const effects = [transfer("ann", "bob", "10.00 EUR"), transfer("bob", "eve", "7.50 EUR"), transfer("ann", "eve", "3 Wh")];
  const shown = (onlyNamed) => figuresIn(draw(Money, { all: [{ contract: "c", effects }], onlyNamed }));
  for (const signer of ["zoe", "ann", "bob"]) {
    await signInAs(signer);
    assert.deepEqual(shown(false), { "Amount booked": "€10.00" });
    assert.deepEqual(shown(true), {}, "a screen's own words get no line about the signer's account");
  }
  const dryRun = draw(Money, { all: [{ contract: "c", effects, dry: true }], onlyNamed: false });
  assert.deepEqual(figuresIn(dryRun), { "Amount to book": "€10.00" });
});

const instalment = (cents, day) => ({ cents, day, method: "transfer" });
const PLAN = { open_cents: 31000, transfer: {}, payments: [instalment(10334, "2026-05-15"), instalment(20666, "2026-06-15")] };

test("a plan asks for its first instalment, and lists the later ones with the total", () => {
  const panel = draw(DuesPanel, { dues: PLAN });
  assert.deepEqual(propsWith("amount", drawChild("transfer", panel)).amount, eur("103.34"));
  assert.deepEqual(textOf(drawChild("from", panel)).match(/€[\d.]+/g), ["€206.66", "€310.00"]);
  assert.match(textOf(draw(Schedule, { dues: { ...PLAN, open_cents: -500 } })), /Total credit€5\.00$/);
});

test("bars are stacked upwards and downwards separately", () => {
  const series = [[1, -1, null], [2, 4, 3], [4, -2, 0]].map((values) => ({ values }));
  assert.deepEqual(stacked(series), [[7, -3, 0], [3, 4, 3], [1, -1, null]]);
});

const ELECTION = {
  currency: "EUR",
  budget: 1_000_000,
  voters: 30,
  options: [
    { no: 0, cost: 400_000, votes: 5, paper: 4, wins: true },
    { no: 1, cost: 700_000, votes: 6, paper: 0 },
    { no: 2, cost: 125_050, votes: 8, wins: true },
  ],
};

test("a ballot adds up the costs of the chosen projects, and the result those of the winners", () => {
  assert.match(textOf(draw(TotalCost, { election: ELECTION, chosen: [0, 1] })), /cost €11,000 of the €10,000 budget/);
  assert.equal(Object.values(figuresIn(draw(Result, { election: ELECTION }))).at(-1), "€5,250.50");
});

test("projects are ranked by their online and paper votes together", () => {
  const bars = drawChild("election", draw(Result, { election: ELECTION }));
  assert.deepEqual(bars.props.children.map(({ key }) => key), [0, 2, 1]);
});

test("a voter may choose the least and the most options, but no fewer or more", async () => {
  const election = { ...ELECTION, least: 1, most: 2 };
  const finish = (chosen) => propsWith("run", draw(Choose, { election, chosen, onDone() {} })).run();
  for (const chosen of [[0], [0, 1]]) await assert.doesNotReject(finish(chosen));
  for (const chosen of [[], [0, 1, 2]]) await assert.rejects(finish(chosen), /Choose 1 to 2/);
});

test("a ballot is encrypted within the same limits", () => {
  const public_key = `${"66".repeat(31)}58`; // The base point of Ed25519.
  const election = JSON.stringify({ uuid: "u", public_key, questions: [{ answers: ["a", "b", "c"], min: 1, max: 2 }] });
  const encrypt = (chosen) => () => makeBallot(election, "code", chosen);
  for (const chosen of [[0], [0, 1]]) assert.doesNotThrow(encrypt(chosen));
  for (const chosen of [[], [0, 1, 2]]) assert.throws(encrypt(chosen), /choose 1 to 2/);
});
