// The sums and warnings above the button that signs an import, and the checks of what is signed.
import assert from "node:assert/strict";
import { test } from "node:test";
import { checkAmounts } from "pages/community/changes";
import { plainNotices } from "pages/community/list-notices";
import { admissionPriceText } from "pages/community/member-import";
import { Allocated, checkReadings, Preview, quarterHoursOf, Summary } from "pages/community/preview";
import { priceRange } from "pages/community/price-import";
import { UserError } from "pages/shell/words";
import { draw, drawChild, figuresIn, tableIn, textOf } from "./screen.mjs";

function line(member, produces, mwh, more) {
  return { month: "2026-05", member, produces, mwh, readings: 96, missing: 0, look_at: "", ...more };
}

function report(more) {
  const counts = { slots: 2, skipped: 0, corrected: 0, differ: 0 };
  return { ...counts, members: [line("ann", false, 1500)], reasons: [], not_sent: [], waiting: [], ...more };
}

const warns = (more) => /Check them below/.test(textOf(draw(Summary, { report: report(more) })));

test("the summary adds up each side, without meters that have no quarter-hour", () => {
  const members = [
    line("sun", true, 7_000_000),
    line("roof", true, 500_000, { missing: 4 }),
    line("ann", false, 1_200_000, { missing: 3 }),
    line("bob", false, 0, { readings: 0, missing: 96 }),
    line("gone", false, 9_000_000, { readings: 0 }),
  ];
  assert.deepEqual(figuresIn(draw(Summary, { report: report({ members }) })), {
    Produced: "7.5 kWh",
    Consumed: "1.2 kWh",
    "Missing readings": "103",
  });
});

test("the summary warns of an allocation only if it disagrees", () => {
  assert.equal(warns({ allocation: { agrees: false, members: [] } }), true);
  assert.equal(warns({ allocation: { agrees: true, members: [] } }), false);
  assert.equal(warns({ allocation: null }), false);
});

test("the summary warns of each other irregularity by itself", () => {
  const one = [{ count: 1 }];
  assert.equal(warns({ members: [line("ann", false, 1, { missing: 1 })] }), true);
  assert.equal(warns({ members: [line("ann", false, 0, { look_at: "zero throughout" })] }), true);
  for (const more of [{ differ: 1 }, { not_sent: one }, { waiting: one }, { reasons: one }]) {
    assert.equal(warns(more), true, JSON.stringify(more));
  }
});

test("an allocation that disagrees is listed with both figures", () => {
  const members = [{ member: "ann", produces: false, operator_wh: 1250.4, contract_wh: 980, days: [] }];
  const shown = (agrees) =>
    drawChild("agrees", draw(Preview, { report: report({ allocation: { agrees, members } }) }));
  assert.match(textOf(shown(false)), /allocated different amounts/);
  assert.deepEqual(tableIn(shown(false))[0].slice(-2), ["1.250 kWh", "0.980 kWh"]);
  assert.match(textOf(shown(true)), /allocation matches/);
});

test("allocated days are added up by meter, in any unit and without gaps", () => {
  const day = (...meters) => ({ action: "allocate_day", args: { meters } });
  const events = [
    day({ meter: "ann", energy: [1_000_000, -1, 500_000], local: [250_000, -1, 0] }),
    day({ meter: "ann", energy: "2.5 kWh", local: "750 Wh" }, { meter: "bob", energy: "40.000 Wh", local: [] }),
    { action: "settle_day", args: {} },
  ];
  assert.deepEqual(tableIn(draw(Allocated, { events })).map((cells) => cells.slice(1)), [
    ["2", "4.000 kWh", "1.000 kWh"],
    ["1", "0.040 kWh", "0.000 kWh"],
  ]);
});

test("new quarter-hours are those that are not skipped, left out or corrected", () => {
  const counts = { slots: 96, skipped: 10, corrected: 3, not_sent: [{ count: 20 }], waiting: [{ count: 1 }] };
  const job = (...actions) => ({ report: report(counts), events: actions.map((action) => ({ action })) });
  assert.deepEqual(quarterHoursOf(job("metering_day")), { fresh: 62, corrections: 3 });
  assert.deepEqual(quarterHoursOf(job("metering", "correct", "metering")), { fresh: 2, corrections: 1 });
});

const used = (energy) => ({ day: "2026-05-01", no: 1, made: [], used: [{ meter: "ann", energy }] });
const checkCurve = (energy, more) =>
  checkReadings({ report: report(more), events: [{ action: "metering_day", args: used(energy) }] });

test("new readings must add up to the table's 1,500 mWh", () => {
  assert.doesNotThrow(() => checkCurve([1000, -1, 500]));
  assert.throws(() => checkCurve([1000, 501]), { cause: "ann used: -1 mWh apart" });
  assert.throws(() => checkCurve([1000, 499]), { cause: "ann used: 1 mWh apart" });
  assert.throws(() => checkCurve([1000, 500], { members: [line("ann", true, 1500)] }), UserError);
});

test("readings may add up to less than the table if some are skipped, but never to more", () => {
  assert.doesNotThrow(() => checkCurve([1000], { skipped: 1 }));
  assert.doesNotThrow(() => checkCurve([1500], { skipped: 1 }));
  assert.throws(() => checkCurve([1501], { skipped: 1 }), UserError);
});

test("an opening balance or a price is signed only as the list of changes shows it", () => {
  const since = "2026-05-01";
  const changes = [
    { meter: "ann", field: "opening_balance", new: "12.50 EUR", since },
    { meter: "ann", field: "consumer_price", new: "0.12 EUR/kWh", since },
  ];
  const open = (amount) => [{ action: "adjust", args: { who: "ann", kind: "opening", day: since, amount } }];
  const price = (price) => [{ action: "set_meter_price", args: { meter: "ann", since, price } }];
  assert.doesNotThrow(() => checkAmounts(changes, [...open("12.5 EUR"), ...price("0.12000 EUR/kWh")]));
  for (const events of [open("-12.50 EUR"), open("0.00 EUR"), price("0.12001 EUR/kWh"), price(undefined)]) {
    assert.throws(() => checkAmounts(changes, events), UserError);
  }
});

test("the range of imported prices is ordered by value", () => {
  const range = (...days) =>
    textOf(priceRange({ days: days.map((all) => ({ prices: all.map((one) => `${one} EUR/kWh`) })) }));
  assert.equal(range(["0.09", "-0.012"], ["0.1054", "-0.002"]), "-0.012 €/kWh – 0.1054 €/kWh");
  assert.equal(range(["0.10", "0.10"]), "0.10 €/kWh");
});

test("once the readings are saved, nobody is asked to check them before confirming", () => {
  assert.doesNotMatch(textOf(draw(Summary, { report: report({ differ: 1 }), isDone: true })), /confirm/);
});

test("a member list's notices leave out the stored columns and the roles, however they are written", () => {
  const left = (detail) => plainNotices([{ text: `'${detail}': unused`, detail }]).map(({ text }) => text);
  for (const detail of ["Name, IBAN, Straße, Gläubiger-ID", "Nom, Code postal, ...", "PMO, Acheteur"]) {
    assert.deepEqual(left(detail), []);
  }
  assert.deepEqual(left("Name, Pries"), ["'Pries': unused"]);
});

test("a new producer's fixed price is not shown as hers if she follows a schedule", () => {
  const events = [{ action: "set_time_price", args: { meter: "mill", since: "2026-05-01" } }];
  const shown = (meter) => textOf(admissionPriceText({ meter, price: "0.13 EUR/kWh" }, events));
  assert.match(shown("mill"), /^by schedule from .*2026, instead of 0\.13/);
  assert.match(shown("barn"), /^0\.13/);
});
