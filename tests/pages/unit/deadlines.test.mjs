// When a task is overdue, and which actions a case view offers after a pause.
import assert from "node:assert/strict";
import { mock, test } from "node:test";
import { Time } from "concordat";
import { Deadline } from "pages/app/home";
import { pauseOf } from "pages/shell/pauses";
import { Scope } from "pages/view/scope";
import { draw, textOf } from "./screen.mjs";

mock.timers.enable({ apis: ["Date"], now: Date.parse("2027-03-10T12:00Z") });

const daysAgo = (days) => new Date(Date.now() - days * 86_400_000);

const sourceIn = (zone) => ({ cached: (_, make) => make(), schema: { events: [{}, { legalDate: { zone } }] } });

function allows(condition, days, pauseBegan) {
  const source = { ...sourceIn("Europe/Paris"), deadlinesAsOf: async () => pauseBegan };
  const values = { closes: new Time(daysAgo(days)), due: daysAgo(days).toLocaleDateString("sv") };
  return new Scope(source, values).define({ open: condition }).allows("open");
}

test("only a deadline that passed since the pause began is extended", async () => {
  for (const condition of ["now < closes", "due >= today"]) {
    assert.equal(await allows(condition, 2, undefined), false, condition);
    assert.equal(await allows(condition, 2, daysAgo(4)), true, condition);
    assert.equal(await allows(condition, 6, daysAgo(4)), false, condition);
  }
});

test("a period that opened during the pause stays open", async () => {
  assert.equal(await allows("now >= closes && now < closes", 2, daysAgo(4)), true);
});

test("a grace period is over at the second of its end", () => {
  const endingIn = (seconds) => pauseOf(0, Date.now() / 1000 + seconds) !== undefined;
  assert.deepEqual([1, 0].map(endingIn), [true, false]);
});

const badge = (day, zone) => textOf(draw(Deadline, { due: { day, zone } }));

test("a task is overdue from the day after its last day", () => {
  assert.match(badge("2027-03-10", "Europe/Paris"), /^By 10 March/);
  assert.match(badge("2027-03-09", "Europe/Paris"), /^Overdue/);
});

// The device is in Paris, where it is 13:00 on 10 March.
test("a day ends in the contract's zone, whatever the device's is", async () => {
  assert.match(badge("2027-03-10", "Pacific/Auckland"), /^Overdue/);
  assert.match(badge("2027-03-10", "+12:00"), /^Overdue/);
  assert.match(badge("2027-03-10", "+11:45"), /^By 10 March/);
  assert.equal(await new Scope(sourceIn("Pacific/Auckland")).value("today"), "2027-03-11");
});
