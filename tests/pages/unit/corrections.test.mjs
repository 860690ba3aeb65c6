// The form of a correction starts from days that would change nothing.
import assert from "node:assert/strict";
import { test } from "node:test";
import { kindsAgreed, unchangedDays } from "pages/care/corrections";

const line = (day, filed, minutes, code) => ({ day, filed, minutes, code, asked: "20.00 EUR/h" });
const REVIEWED = { by: ["z", "g"], status: "approved_cut" };

function start(claim, lines, cutsHours = true) {
  const { lines: days, allow } = unchangedDays({ claim, lines, cutsHours, kinds: new Map() });
  return [days, allow].map((all) => all.map(({ day, minutes }) => `${day} ${minutes}`));
}

test("hours that officers have removed do not come back", () => {
  const lines = [line("a", 180n, 0n), line("b", 180n, 60n, "R12"), line("c", 180n, 180n)];
  assert.deepEqual(start(REVIEWED, lines), [["b 60", "c 180"], []]);
  assert.deepEqual(start(REVIEWED, [line("a", 180n, 60n, "R11")], false), [["a 60"], []]);
});

test("a day with a marked limit keeps its hours, and a marked exception is kept", () => {
  const limited = { ...line("a", 180n, 60n, "R12"), reviewed: 60n };
  const allowed = { ...line("b", 180n, 180n), despite: ["R07"] };
  const afterDeath = { ...line("c", 180n, 180n), despite: ["R19"] };
  assert.deepEqual(start(REVIEWED, [limited, allowed, afterDeath]), [["a 180", "b 180", "c 180"], ["b 180"]]);
});

test("what the rules have cut is judged again, and an objection's exception is kept", () => {
  const lines = [line("a", 180n, 0n, "R09"), line("b", 270n, 180n, "R11")];
  const days = ["a 180", "b 270"];
  assert.deepEqual(start({ by: [], status: "approved_cut" }, lines), [days, []]);
  assert.deepEqual(start(REVIEWED, lines), [days, []]);
  assert.deepEqual(start({ ...REVIEWED, status: "revised" }, lines), [days, ["b 180"]]);
});

test("without the filing's record, only a single agreed kind of care is filled in", () => {
  const lines = [line("a", 60n, 60n)];
  assert.deepEqual([...kindsAgreed(lines, ["nursing"])], [["a", "nursing"]]);
  assert.equal(kindsAgreed(lines, ["nursing", "guidance"]).size, 0);
  assert.equal(kindsAgreed(lines, []).size, 0);
});
