// The reconciliation screen signs only the events that its report shows.
import assert from "node:assert/strict";
import { test } from "node:test";
import { checkEvents } from "pages/bank/booking";
import { optionsOf } from "pages/bank/decisions";
import { paymentsOf } from "pages/bank/lines";
import { UserError } from "pages/shell/words";

const DAY = "2026-05-04";
const NOTHING = { accounts: [], booked: [], set_aside: [], left: [], kept: [], struck: [], rejections: [], recorded: 0 };
const event = (action, args, contract = "c") => ({ contract, action, args });

/** The events pass, and fail with each of these changes to the arguments of the first. */
function signsOnly(shown, events, changes, isShared = false) {
  const check = (all) => () => checkEvents({ ...NOTHING, ...shown }, all, isShared);
  const [first, ...rest] = events;
  assert.doesNotThrow(check(events));
  for (const change of changes) {
    const changed = { ...first, args: { ...first.args, ...change } };
    assert.throws(check([changed, ...rest]), UserError, JSON.stringify(change));
  }
}

const STEP = { ref: "R", line: "R", day: DAY, who: "ann", amount: "12.50 EUR", what: "received" };
const RECEIPT = { ref: "R", of_line: "R", booked: DAY, who: "ann", amount: "12.50 EUR" };

test("a booking has the party, amount, direction, day, line and batch that are shown", () => {
  const changes = [{ who: "bob" }, { amount: "12.51 EUR" }, { booked: "2026-05-05" }, { of_line: "S" }, { batch: "B" }];
  signsOnly({ booked: [STEP] }, [event("bank_received", RECEIPT)], changes);
  const paid = { ...STEP, amount: "-12.50 EUR", batch: "B" };
  signsOnly({ booked: [paid] }, [event("bank_paid", { ...RECEIPT, batch: "B~0001" })], [{ batch: undefined }]);
  assert.throws(() => checkEvents({ ...NOTHING, booked: [STEP] }, [event("bank_paid", RECEIPT)], false), UserError);
  const own = event("bank_own", { ...RECEIPT, who: undefined, purpose: "fees", way: "out" });
  signsOnly({ booked: [{ ...STEP, who: "@fees", amount: "-12.50 EUR" }] }, [own], [{ way: "in" }, { purpose: "funding" }]);
});

test("no booking is missing, and none is there twice", () => {
  const receipt = event("bank_received", RECEIPT);
  for (const events of [[], [receipt, receipt]]) {
    assert.throws(() => checkEvents({ ...NOTHING, booked: [STEP] }, events, false), UserError);
  }
});

test("an undo and a return take back the booking that is shown, and are not each other", () => {
  const undone = { ...STEP, ref: "R#u1", of: "R", what: "undone" };
  const args = { ref: "R#u1", of: "R", of_line: "R" };
  signsOnly({ booked: [undone] }, [event("bank_undo", args)], [{ of: "S" }, { batch: "B" }]);
  const back = event("bank_returned", { ...args, booked: DAY, return_code: "AM04" });
  signsOnly({ booked: [{ ...undone, what: "returned", reason: "AM04" }] }, [back], [{ of: "S" }, { return_code: "MD06" }]);
  assert.throws(() => checkEvents({ ...NOTHING, booked: [undone] }, [back], false), UserError);
});

test("money is set aside, and waits again, only as shown", () => {
  const aside = { ...STEP, who: undefined, what: "unrelated" };
  const args = { ref: "R", of_line: "R", amount: "12.50 EUR", why: "unrelated" };
  signsOnly({ set_aside: [aside] }, [event("bank_set_aside", args)], [{ amount: "1.00 EUR" }, { why: "rejected" }, { why: "elsewhere" }]);
  signsOnly({ set_aside: [{ ...aside, what: "undone" }] }, [event("bank_undo_aside", { ref: "R" })], [{ ref: "S" }]);
});

test("a line's contract learns only of the booking that another contract gets", () => {
  const note = event("bank_set_aside", { ref: "R", of_line: "R", amount: "12.50 EUR", why: "elsewhere", booked_in: "d" });
  const booking = event("bank_received", { ...RECEIPT, of_line: undefined }, "d");
  const changes = [{ amount: "1.00 EUR" }, { booked_in: "e" }, { of_line: "S" }];
  signsOnly({ booked: [{ ...STEP, who: "d/ann" }] }, [note, booking], changes, true);
});

test("a record has the lines and balances that are shown, and accepts no gap unseen", () => {
  const state = { closed: DAY, closing: "100.00 EUR", gap: "5.00 EUR", skipped_gap: "0.00 EUR" };
  const lines = [{ line: "R", amount: "20.00 EUR" }];
  const record = event("bank_record", { account_id: "a", account_state: state, new_lines: lines, struck_lines: ["Q"] });
  const shown = {
    accounts: [{ day: DAY, bank: "100.00 EUR", gap: "5.00 EUR", stops_debits: true }],
    booked: [STEP],
    left: [{ ref: "R#f", amount: "7.50 EUR" }],
    struck: [{ ref: "Q" }],
    recorded: 1,
  };
  signsOnly(shown, [record, event("bank_received", RECEIPT)], [
    { new_lines: [] },
    { new_lines: [{ line: "R", amount: "20.01 EUR" }] },
    { new_lines: [...lines, { line: "S", amount: "1.00 EUR" }] },
    { struck_lines: ["Q", "P"] },
    { account_state: { ...state, closing: "99.00 EUR" } },
    { account_state: { ...state, gap: "0.00 EUR" } },
    { account_state: { ...state, skipped_gap: "5.00 EUR" } },
  ]);
});

test("decisions and an accepted gap become the job's options", () => {
  const decisions = [
    { line: { ref: "A" }, option: "assign", to: "ann" },
    { line: { ref: "B" }, option: "split", parts: [{ who: "ann", amount: "1.00" }, { who: "bob", amount: "2.00" }] },
    { line: { ref: "C" }, option: "skip" },
  ];
  assert.deepEqual(optionsOf(decisions, true), { assign: "A=ann", split: "B=ann:1.00\nB=bob:2.00", undo: "", skip: "gap\nC" });
});

test("the payments of a line are corrected singly, but the shares of a split together", () => {
  const payments = (...refs) =>
    paymentsOf({ ref: "R", amount: "9.00 EUR", shares: refs.map((ref) => ({ ref, amount: "3.00 EUR" })) })
      .map(({ ref, amount }) => `${ref} ${amount}`);
  assert.deepEqual(payments("R", "R#r1", "R#r2"), ["R 9.00 EUR"]);
  assert.deepEqual(payments("R#1", "R#12", "R#12f"), ["R#1 3.00 EUR", "R#12 6.00 EUR"]);
  assert.deepEqual(payments("R#1", "R#2", "R#f"), ["R#1 3.00 EUR", "R#2 3.00 EUR", "R#f 3.00 EUR"]);
});
