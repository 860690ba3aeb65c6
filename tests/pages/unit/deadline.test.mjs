// Objections and timesheets are offered only while the contract may still accept them.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Deadline, mayBeInTime } from "pages/care/deadline";
import { periodDue } from "pages/care/engagement";
import { toSend } from "pages/care/home";
import { lastDay } from "pages/care/rows";
import { draw, textOf } from "./screen.mjs";
import { signInAs } from "./visitor.mjs";

const on = (today, openFrom = {}) => mayBeInTime("2027-03-26", "care", { today, openFrom });

test("a term that ends on Good Friday is open until Tuesday, and no longer", () => {
  const days = ["2027-03-26", "2027-03-30", "2027-03-31"];
  assert.deepEqual(
    days.map((day) => on(day)),
    [true, true, false],
  );
});

test("a grace period keeps it open, for its own contract", () => {
  assert.equal(on("2027-05-01", { care: "2027-03-20" }), true);
  assert.equal(on("2027-05-01", { recovery: "2027-03-20" }), false);
});

test("the last day is in time, and so is one on which a pause began", () => {
  const said = (today, openFrom = {}) =>
    textOf(draw(Deadline, { to: "object", until: "2027-03-26", contract: "care", standing: { today, openFrom } }));
  assert.match(said("2027-03-26"), /you can object until 26 March/);
  assert.match(said("2027-03-27"), /^The deadline for objecting was 26 March/);
  assert.match(said("2027-04-10", { care: "2027-03-26" }), /may be extended/);
  assert.match(said("2027-04-10", { care: "2027-03-27" }), /^The deadline for objecting was/);
});

const weeks = (json, from) => ({ json, fromOpt: from ? { case: "from", value: Date.parse(from) / 864e5 } : {} });
const schema = { events: [], terms: [{ name: "carer_weeks", values: [weeks("6"), weeks("8", "2027-04-01")] }] };
const MARCH = { id: "a", holder: "ann", from: "2027-03-01", until: "2027-03-31" };

test("a changed term applies to the periods that begin on its day or later", () => {
  const ends = (begins) => lastDay({ schema }, "carer_weeks", "2027-04-30", begins);
  assert.deepEqual(["2027-03-31", "2027-04-01"].map(ends), ["2027-06-11", "2027-06-25"]);
});

test("a caregiver is asked for a month's hours from the day after it, for six weeks", async () => {
  await signInAs("bob", { tables: { agreement: [MARCH] } });
  async function deadlines(today) {
    const standing = { schema, today, openFrom: {} };
    return (await toSend({ scheme: { care: "c", documents: "d" }, standing })).map(({ due }) => due.day);
  }
  const days = ["2027-03-31", "2027-04-01", "2027-05-12", "2027-05-13"];
  assert.deepEqual(await Promise.all(days.map(deadlines)), [[], ["2027-05-12"], ["2027-05-12"], []]);
});

test("she is not asked for hours that she has sent, however many agreements she has", async () => {
  const agreement = Array.from({ length: 250 }, (_, no) => ({ ...MARCH, id: `a${no}` }));
  const sheets = agreement.slice(0, -1).map(({ id }) => ({ agreement: id, since: MARCH.from, lines: [] }));
  function rows(_, table, _keys, { where } = {}) {
    if (table === "agreement") return agreement;
    if (table === "document") return [];
    assert.ok(where.agreement.length <= 100, "the node's limit");
    return table === "timesheet" ? sheets.filter((it) => where.agreement.includes(it.agreement)) : [];
  }
  await signInAs("bob", { rows });
  const standing = { schema, today: "2027-04-10", openFrom: {} };
  assert.equal((await toSend({ scheme: { care: "c", documents: "d" }, standing })).length, 1);
});

test("she is not asked for a month that ended before the funder entered her agreement", () => {
  const asked = (entered) => periodDue(MARCH, { schema, today: "2027-04-10" }, [], [], entered)?.from;
  assert.deepEqual(["2027-03-31", "2027-04-01"].map(asked), ["2027-03-01", undefined]);
});
