// An objection is offered only while the contract may still accept it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { mayBeInTime } from "pages/care/deadline";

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
