// The totals and days of bank files, and of waiting entries.
import assert from "node:assert/strict";
import { mock, test } from "node:test";
import { typedShares } from "pages/bank/decisions";
import { exportOf } from "pages/bank/export";
import { FilePage } from "pages/bank/file";
import { remainderOf } from "pages/bank/file-list";
import { fileOf, openSumOf, tallyOf } from "pages/bank/files";
import { DayWarning, Figures, Signing } from "pages/bank/orders";
import { bankSteps, isToOrder, isTooEarly } from "pages/bank/tasks";
import { figuresOf } from "pages/bank/waiting";
import { loadSite } from "pages/shell/site";
import { visit } from "pages/shell/visit";
import { UserError } from "pages/shell/words";
import { draw, figuresIn, loadedWith, propsWith, textOf } from "./screen.mjs";
import { eur, schemaWith, signInAs } from "./visitor.mjs";

mock.timers.enable({ apis: ["Date"], now: Date.parse("2026-05-15T12:00Z") });

const tally = (count, sum) => ({ count, sum: eur(sum) });
const NONE = tally(0, "0.00");
const TALLIES = { open: tally(3, "30.00"), booked: tally(2, "12.50"), withdrawn: tally(1, "4.00") };

test("the preview of orders has the total of all batches, apart from what is not ordered", () => {
  const batches = [{ sum: "263.49 EUR", orders: [{}, {}] }, { sum: "12.50 EUR", orders: [{}] }];
  const left = [{ amount: "5.00 EUR" }, { amount: "0.75 EUR" }];
  const tree = draw(Figures, { way: "collect", report: { due: "2026-05-15", batches, left } });
  const figures = figuresIn(tree);
  assert.deepEqual([figures.Total, figures["Not ordered"]], ["€275.99", "€5.75"]);
  assert.equal(propsWith("note", tree).note, "3 direct debits");
});

test("a file's total has its open, booked and withdrawn orders", () => {
  assert.deepEqual(tallyOf([{ amount: eur("10.00") }, { amount: eur("2.50") }]), tally(2, "12.50"));
  assert.deepEqual(fileOf({}, TALLIES, { orders: 9, sum: "99.00 EUR" }).all, tally(6, "46.50"));
});

test("the noted total of a large file gives one tally that was not counted, but not two", () => {
  const noted = { orders: 1000, sum: "5000.00 EUR" };
  const file = fileOf({}, { ...TALLIES, open: undefined }, noted);
  assert.deepEqual([file.all, file.open], [tally(1000, "5000.00"), tally(997, "4983.50")]);
  assert.equal(fileOf({}, { withdrawn: TALLIES.withdrawn }, noted).open, undefined);
});

test("withdrawn orders are deducted from a file, unless all of it is withdrawn", () => {
  assert.deepEqual(remainderOf(fileOf({}, TALLIES)), tally(5, "42.50"));
  assert.deepEqual(remainderOf(fileOf({}, { ...TALLIES, open: NONE })), tally(2, "12.50"));
  assert.deepEqual(remainderOf(fileOf({}, { ...TALLIES, open: NONE, booked: NONE })), tally(1, "4.00"));
});

test("the open sum of files is unknown if that of one file is", () => {
  assert.deepEqual(openSumOf([TALLIES, { open: tally(1, "0.75") }]), eur("30.75"));
  assert.equal(openSumOf([TALLIES, { open: undefined }]), undefined);
});

test("waiting entries do not cancel, and what is ordered again does not wait", () => {
  const waiting = {
    entries: [{ amount: "10.00 EUR" }, { amount: "-2.50 EUR" }],
    rejections: [{ state: "ordered", open: "100.00 EUR" }, { state: "waiting", open: "-7.00 EUR" }],
    excess_orders: [{ amount: "0.75 EUR" }],
  };
  assert.deepEqual(figuresOf(waiting), {
    unbooked: { count: 2, sum: "€12.50" },
    failed: { count: 1, sum: "€7.00" },
    excess: { count: 1, sum: "€0.75" },
  });
});

test("the shares of a split entry are read in cents, and half a row is refused", () => {
  const shares = [{ who: "ann", amount: "1 250,5" }, { who: "", amount: "" }];
  assert.deepEqual(typedShares(shares), [{ who: "ann", amount: "1250.50" }]);
  assert.throws(() => typedShares([...shares, { who: "", amount: "1" }]), UserError);
});

const [YESTERDAY, TODAY, TOMORROW] = ["2026-05-14", "2026-05-15", "2026-05-16"];
const BANK = { name: "c", title: () => "", schema: schemaWith("bank_batch", "bank_item"), mayBook: true };

test("an export may lower a recovery of her other contract, which is shown, and do nothing else there", async () => {
  await signInAs("payer", { headers: async () => ({}) });
  const orderedBy = (name, party) => ({ ...schemaWith(), contract: { name }, events: [{ name: "bank_order", arguments: [], signers: { parties: [party] } }] });
  visit().schemas = async () => [orderedBy("care", "payer"), orderedBy("recovery", "payer"), orderedBy("foreign", "other")];
  visit().signer = {};
  globalThis.fetch = async () => Response.json({ nodes: [{ name: "ville" }], desk: ["bank-export"] });
  await loadSite();
  const of = { name: "care", isByParty: true };
  const report = { batches: [] };
  function exportWith(contract, action) {
    const request = { id: "0".repeat(32), as: "payer", events: [{ contract, action, args: { ref: "R7" } }] };
    const files = [{ name: "requests.jsonl", content: btoa(JSON.stringify(request)) }];
    globalThis.fetch = async () => Response.json({ exit: 0, findings: [], output: JSON.stringify(report), files });
    return exportOf(of, { options: {}, released: [] });
  }
  for (const contract of ["recovery", "care"]) {
    const job = await exportWith(contract, "follow_correction");
    const tree = draw(Signing, { of, way: "pay", job, report });
    assert.match(textOf(tree), new RegExp(`Recovery R7 \\(${contract}\\) will be reduced`));
    assert.equal(propsWith("label", tree).label, "Record these changes");
  }
  await assert.rejects(exportWith("foreign", "follow_correction"), /differs from what is shown/);
  for (const action of ["revise", "recount", "take_set_off", "bank_order"]) {
    await assert.rejects(exportWith("recovery", action), /differs from what is shown/);
  }
});

test("the clerk is warned of another day than the announced one", () => {
  const proposal = { due: TODAY, announced: TODAY };
  const warning = (due) => textOf(draw(DayWarning, { proposal, due }));
  assert.match(warning(YESTERDAY), /but this file is for 14 May 2026/);
  assert.equal(warning(TODAY), "");
  assert.match(warning(TOMORROW), /but this file is for 16 May 2026\.$/);
});

test("debits are to be ordered unless there are none, or their announced day has a file", () => {
  const isDue = (collect, ...days) => isToOrder("collect", { collect }, days.map((due) => ({ way: "collect", due })));
  assert.deepEqual([0, 1].map((orders) => isDue({ orders })), [false, true]);
  assert.deepEqual([YESTERDAY, TODAY].map((day) => isDue({ announced: TODAY }, day)), [true, false]);
});

test("the clerk is told to withdraw a file that was never downloaded only after its day", async () => {
  await signInAs("clerk");
  const text = (due) => textOf(loadedWith({ state: "to_download", due }, draw(FilePage, { of: BANK, name: "f" })));
  assert.match(text(YESTERDAY), /Withdraw it and order again/);
  assert.doesNotMatch(text(TODAY), /Withdraw/);
});

function signInWithFile(due, state) {
  const order = { batch: "f", state, amount: eur("10.00") };
  const tables = { bank_batch: [{ batch: "f", way: "collect", due }], bank_item: [order] };
  const rows = (_contract, table, _keys, { from = "" }) => tables[table].filter(({ batch }) => batch >= from);
  return signInAs("clerk", { rows });
}

test("a statement is asked for only after the file's day", async () => {
  await signInWithFile(TODAY, "open");
  assert.equal((await bankSteps(BANK)).book.length, 0);
  await signInWithFile(YESTERDAY, "open");
  assert.equal((await bankSteps(BANK)).book.length, 1);
});

test("withdrawn early orders are to be replaced until their day is over", async () => {
  const due = { collect: { upload_from: "2026-09-01" } };
  await signInWithFile(TODAY, "withdrawn");
  assert.equal(await isTooEarly(BANK, "collect", due), false);
  await signInWithFile(YESTERDAY, "withdrawn");
  assert.equal(await isTooEarly(BANK, "collect", due), true);
});
