// A community member's quarter-hours, and her part in the key.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { Amount, Time } from "concordat";
import { coverageOf, keySentences } from "pages/my/allocation";
import { clockOf, startOf } from "pages/my/calendar";
import { addUp, mergeDay } from "pages/my/curves";
import { isAllPending, localPartOf, restOf, sumOf } from "pages/my/metered";
import { loadWords } from "pages/shell/words";

globalThis.fetch = async (name) => new Response(readFileSync(name));
await loadWords("en");

const PARIS = { zone: "Europe/Paris" };
const MIDNIGHT = startOf("2025-10-26", PARIS);
const wh = (figure) => new Amount(`${figure} Wh`);
const figure = (amount) => amount && Number.parseFloat(`${amount}`);

function curve(meter, energy, local, more = {}) {
  return { side: "used", meter, energy: energy.map(BigInt), local: local.map(BigInt), ...more };
}

function reading(meter, slot, energy, local) {
  const start = new Time(new Date(MIDNIGHT + slot * 900_000));
  return { start, side: "used", meter, energy: wh(energy), local: wh(local) };
}

const merged = (rows) => mergeDay({ curve: [], day_curve: [], reading: [], ...rows }, MIDNIGHT);
const brief = (readings) =>
  readings.map(({ start, energy, local }) => [(start - MIDNIGHT) / 900_000, figure(energy), figure(local)]);

test("a gap in a curve is no reading, and zero is one", () => {
  const readings = merged({ day_curve: [curve("a", [1500, -1, 0], [250, 0, 0])] });
  assert.deepEqual(brief(readings), [[0, 1.5, 0.25], [2, 0, 0]]);
});

test("a curve of 100 quarter-hours has the repeated hour twice, and ends before midnight", () => {
  const readings = merged({ day_curve: [curve("a", Array(100).fill(1), Array(100).fill(0))] });
  const clocks = [8, 12, 99].map((slot) => clockOf(+readings[slot].start, PARIS));
  assert.deepEqual(clocks, ["02:00", "02:00", "23:45"]);
});

test("the operator's figures replace the readings of their meter only", () => {
  const rows = { reading: [reading("a", 1, 9, 9), reading("b", 3, 7, 6)] };
  const asText = { side: "used", meter: "a", values: "2/1.5,,4/0" };
  assert.deepEqual(brief(merged({ ...rows, curve: [asText] })), [[0, 2, 1.5], [2, 4, 0], [3, 7, 6]]);
  const asCurve = curve("a", [2000, -1], [1500, 0]);
  assert.deepEqual(brief(merged({ ...rows, day_curve: [asCurve] })), [[0, 2, 1.5], [3, 7, 6]]);
});

test("a reading that waits to be collected replaces its quarter-hour of the curve", () => {
  const rows = { day_curve: [curve("a", [1000, 2000], [0, 0])], reading: [reading("a", 1, 9, 9)] };
  assert.deepEqual(brief(merged({ ...rows, stage: "collect" })), [[0, 1, undefined], [1, 9, undefined]]);
});

test("shares are unknown until the key is applied, and final while they are priced", () => {
  const localAt = (stage) => figure(merged({ day_curve: [curve("a", [1000], [500])], stage })[0].local);
  assert.deepEqual(["share", "queue", "price"].map(localAt), [undefined, 0.5, 0.5]);
});

test("her meters are added up, and one estimate marks the sum", () => {
  const day_curve = [curve("a", [1000, -1], [100, 0], { substitutes: [true, false] }), curve("b", [2000, 5000], [200, 0])];
  const sums = addUp(merged({ day_curve }));
  assert.deepEqual(brief(sums), [[0, 3, 0.3], [1, 5, 0]]);
  assert.deepEqual(sums.map(({ substitute }) => !!substitute), [true, false]);
});

test("a day that is not settled counts neither as local nor as the supplier's", () => {
  const waiting = { energy: wh(30), local: wh(0), pending: wh(30), slots: 96n };
  const sum = sumOf([{ energy: wh(10), local: wh(4), slots: 96n }, waiting]);
  assert.deepEqual([figure(sum.energy), figure(restOf(sum)), localPartOf(sum)], [40, 6, 0.4]);
  assert.deepEqual([sum, waiting].map(isAllPending), [false, true]);
});

test("quarter-hours are counted by how much of them was local", () => {
  const day_curve = [curve("a", [5, 5, 5, 5, 0, -1], [5, 5, 1, 0, 0, 0])];
  assert.deepEqual(coverageOf(merged({ day_curve })), { full: 2, part: 1, none: 1 });
});

const share = new Amount("12.5000 pct");
for (const [rounds, ranks, part, sentences] of [
  [0n, 0n, {}, /^Every quarter-hour, local production is shared in proportion/],
  [1n, 0n, { share }, /^Your share is 12\.5%:[^.]*\. What is left after that is the producers’ surplus\.$/],
  [3n, 2n, { share, rank: 1n }, /in 3 rounds altogether\. .* in order of priority\. Your rank is 1 of 2\./],
  [3n, 2n, {}, /^Local production goes first .* You do not have one\. What is left .* only to members with a priority rank/],
  [0n, 2n, {}, /in order of priority.* You have no priority rank, so you share what is left/],
]) {
  test(`a key of ${rounds} rounds and ${ranks} ranks is explained for [${Object.keys(part)}]`, () => {
    assert.match(keySentences({ rounds, ranks }, part).join(" "), sentences);
  });
}
