// The amounts and hours that clients, caregivers and officers see.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Amount } from "concordat";
import { checkEvents as checkCaseload } from "pages/care-jobs/caseload";
import { checkEvents as checkList, Totals as ListTotals } from "pages/care-jobs/entries";
import { checkEvents as checkHours } from "pages/care-jobs/hours-file";
import { Funder } from "pages/care-jobs/owed";
import { totalsOf } from "pages/care/budget";
import { totalOf } from "pages/care/calendar";
import { SCHEMES } from "pages/care/contracts";
import { Difference } from "pages/care/corrected";
import { proposalText } from "pages/care/deciding";
import { careFigure } from "pages/care/figure";
import { decisionTitle } from "pages/care/home";
import { aboveAgreed, read } from "pages/care/hours-form";
import { forecast } from "pages/care/months";
import { Amounts, Reasons, tell } from "pages/care/parts";
import { deductionNote, paymentsOf } from "pages/care/payments";
import { NextStep } from "pages/care/recovering";
import { isAlive, waiting, worthOf } from "pages/care/rows";
import { loadIncome } from "pages/care/work";
import { cache } from "pages/shell/cache";
import { t, UserError } from "pages/shell/words";
import { draw, figuresIn, propsWith, textOf } from "./screen.mjs";
import { eur, signInAs } from "./visitor.mjs";

const SCHEME = { care: "c", documents: "d", mandates: "m", recovery: "r", currency: "EUR" };
cache.setQueryData(SCHEMES, [SCHEME]);

const JANUARY = { from: "2026-01-01", before: "2026-02-01" };

function claim(status, figures) {
  const all = { claimed: "100.00", taken: "0.00", paid: "0.00", own: "0.00", ...figures };
  return { ...JANUARY, status, ...Object.fromEntries(Object.entries(all).map(([name, it]) => [name, eur(it)])) };
}

const HELD = claim("held", { taken: "80.00", paid: "50.00", own: "15.00" });

test("hours are priced together and rounded once, half up", () => {
  const worth = (...entries) => worthOf(entries.map(([minutes, rate]) => ({ minutes, rate: new Amount(`${rate} EUR/h`) })));
  assert.deepEqual(worth([90n, "20.00"], [15n, "30.00"]), eur("37.50"));
  assert.deepEqual(worth([1n, "20.09"]), eur("0.33")); // 33.48 cents
  assert.deepEqual(worth([1n, "19.50"]), eur("0.33")); // 32.5 cents
  assert.deepEqual(worth([1n, "20.00"], [1n, "20.00"]), eur("0.67")); // twice 33.33 cents
});

test("money waits only while a claim is open", () => {
  const waits = ["held", "objected", "upheld"].map((status) => waiting({ ...HELD, status }));
  assert.deepEqual(waits, ["30.00", "30.00", "0.00"].map(eur));
});

test("a decided claim covers its days only if something was paid", () => {
  const claims = [{ paid: "0.01" }, { own: "0.01" }, {}].map((figures) => claim("approved_cut", figures));
  assert.deepEqual([...claims, claim("held")].map(isAlive), [true, true, false, true]);
});

test("the parts of a claim add up to what was claimed", () => {
  assert.deepEqual(figuresIn(draw(Amounts, { decision: HELD })), {
    Claimed: "€100.00",
    "From the budget": "€50.00",
    "From own money": "€15.00",
    "Awaiting a decision": "€30.00",
    "Not paid": "€5.00",
  });
});

test("what officers have refused is the sum of the reasons that held the claim", () => {
  const reasons = [["R12", "10.00", true], ["R20", "2.50", true], ["R09", "40.00", false]].map(
    ([code, amount, hold]) => ({ code, amount: eur(amount), hold }),
  );
  const text = textOf(draw(Reasons, { decision: claim("approved_cut"), reasons }));
  assert.match(text, /Not paid after the review€12\.50/);
});

test("the home page names what the budget has refused", () => {
  assert.match(decisionTitle(claim("approved_cut", { paid: "87.50" })), /^€12\.50 refused/);
  assert.match(decisionTitle(claim("rejected")), /^€100\.00 refused/);
  assert.match(decisionTitle(claim("approved_cut", { paid: "100.00" })), /^Decided/);
  assert.match(decisionTitle(claim("held")), /^Decided/);
});

test("a negative proposal is called an overpayment", () => {
  assert.match(proposalText(HELD, "Zoe", eur("-12.50")), /finds that €12\.50 was overpaid/);
  assert.match(proposalText(HELD, "Zoe", eur("0.00")), /pays €0\.00 more/);
  assert.match(proposalText(claim("held"), "Zoe", eur("12.50")), /pays €12\.50\.$/);
  const told = (pay) => textOf(tell({ action: "propose", effects: [["put", "", "claim", ["a"], { pay }]] }));
  assert.match(told("-12.50 EUR"), /, €12\.50 counts as overpaid/);
  assert.match(told("12.50 EUR"), /pays €12\.50 more/);
});

test("a correction states its difference and its direction", () => {
  function text(after, overpaid) {
    const change = { before: eur("450.00"), after: eur(after), overpaid: overpaid && eur(overpaid) };
    return textOf(draw(Difference, { change }));
  }
  assert.equal(text("450.00"), "The amount stays the same.");
  assert.match(text("360.00"), /^The caregiver is due €90\.00 less\.This amount is withheld/);
  assert.match(text("360.00", "40.00"), /€90\.00 less\.Of this, €40\.00 had already been ordered/);
  assert.match(text("475.00", "-10.00"), /due €25\.00 more\.Of this, €10\.00 is deducted/);
});

test("a budget has spent its opening amount and its claims' payments, but no own money", () => {
  const claims = [HELD, claim("approved", { taken: "100.00", paid: "100.00" })];
  assert.deepEqual(totalsOf(claims, { amount: eur("7.00") }), { spent: eur("157.00"), held: eur("30.00") });
});

test("the pace of a budget includes what waits for a decision", () => {
  // 310.00 in 31 days are 10.00 a day, so 100.00 pay for ten days of February.
  const claims = [{ ...claim("held", { taken: "310.00", paid: "155.00" }), agreement: "a" }];
  assert.deepEqual(forecast({ before: "2027-01-01" }, 10_000n, claims, [{ id: "a" }]), { runsOut: "2026-02-11" });
});

const OWN_SCHEME = [{ scheme: SCHEME, standing: { today: "2026-07-01" } }];

test("the home page adds up the budgets that run today", async () => {
  const budgets = {
    ended: { from: "2026-01-01", before: "2026-07-01" },
    begins: { from: "2026-07-01", before: "2027-01-01" },
    runs: { from: "2026-01-01", before: "2026-07-02" },
    later: { from: "2026-07-02", before: "2027-01-01" },
  };
  const awarded = Object.keys(budgets).map((id) => ({ id, holder: "ann" }));
  const balances = {
    ...{ "granted begins": "-500.00", "granted runs": "-200.00", "avail begins": "450.00", "avail runs": "25.00" },
    ...{ "avail ended": "1.00", "avail later": "2.00" },
  };
  await signInAs("ann", { tables: { awarded, budget: (id) => [budgets[id]] }, balances });
  assert.deepEqual(await careFigure(OWN_SCHEME), { label: "Left in your budget", value: "€475.00", note: "of €700.00" });
});

test("a caregiver is still to be paid what is payable, and her own open orders", async () => {
  const items = [["bob", "open", "10.00"], ["bob", "open", "2.50"], ["bob", "booked", "40.00"], ["eve", "open", "80.00"]];
  const bank_item = items.map(([who, state, amount]) => ({ who, state, amount: eur(amount) }));
  await signInAs("bob", { tables: { agreement: [{}], bank_item }, balances: { "payable bob": "100.00" } });
  const { value, note } = await careFigure(OWN_SCHEME);
  assert.equal(value, "€112.50");
  assert.match(note, /^A transfer of €12\.50 of this has been ordered/);
});

test("her income has the transfers to her that stand, and payouts that were set off whole", async () => {
  const entry = (ref, who, amount, undone) => ({ ref, who, amount: eur(amount), undone, booked: "2026-02-10" });
  const bank_entry = [entry("a", "bob", "-90.00"), entry("b", "bob", "-1.00", true), entry("c", "bob", "2.00"), entry("d", "eve", "-3.00")];
  const setOff = (payout, caregiver, whole) => ({ payout, caregiver, whole, amount: eur(`${payout}.00`) });
  const deduction = [setOff(7n, "bob", true), setOff(8n, "bob", false), setOff(9n, "eve", true)];
  await signInAs("bob", { tables: { bank_entry, deduction } });
  assert.deepEqual((await loadIncome()).paid.map(({ amount }) => amount), ["90.00", "7.00"].map(eur));
});

test("the credits of a failed payout count with the payout that took it over", async () => {
  const credits = [["a", 1n, "100.00"], ["a", 2n, "-30.00"], ["a", 3n, "5.00"], ["b", 1n, "9.00"], ["b", 2n, "-9.00"], ["other", 2n, "1.00"]];
  const tables = {
    credit: credits.map(([id, payout, amount]) => ({ id, payout, amount: eur(amount) })),
    payout: (no) => [no === 1n ? { next: 2n } : {}],
    overpaid: [{ id: "a", amount: eur("4.00") }, { id: "other", amount: eur("2.00") }],
  };
  await signInAs("ann", { tables, call: async () => ({ sifted: false }) });
  const payments = await paymentsOf([{ id: "a" }, { id: "b" }]);
  assert.deepEqual(payments.map(({ id, amount, isExcess = false }) => `${id} ${amount} ${isExcess}`), [
    "a 70.00 EUR false",
    "a 5.00 EUR false",
    "a 4.00 EUR true",
  ]);
});

test("a deduction lowers a transfer, and a negative one raises it", () => {
  assert.match(deductionNote({ amount: eur("12.50") }), /is €12\.50 less/);
  assert.match(deductionNote({ amount: eur("-12.50") }), /includes €12\.50/);
  assert.equal(deductionNote({ amount: eur("12.50"), whole: true }), "");
});

test("a recovery proposes the overpayment that is not yet asked back", async () => {
  await signInAs("zoe");
  function ask(...asked) {
    const recoveries = asked.map((amount) => ({ amount: eur(amount) }));
    const of = { amount: eur("90.00"), recoveries, claim: { ...JANUARY, holder: "ann" }, caregiver: "bob" };
    return propsWith("ask", draw(NextStep, { of })).ask();
  }
  assert.deepEqual((await ask("10.00", "2.50")).given.amount, eur("77.50"));
  await assert.rejects(ask("90.00"), UserError);
  await assert.rejects(ask("90.01"), UserError);
});

const SPAN = { ...JANUARY, terms: { minutes: 300n, functions: ["nursing", "guidance", "transport"] } };

test("a month's hours are added up, and exactly the agreed hours need no warning", () => {
  const entries = (...all) => all.map((minutes) => ({ minutes }));
  assert.equal(textOf(totalOf(entries(90n, 35n))), "2 hours 5 minutes on 2 days");
  assert.equal(aboveAgreed(SPAN, entries(200n, 100n)), "");
  assert.match(aboveAgreed(SPAN, entries(200n, 101n)), /more than the agreed/);
});

test("a day's hours have a limit, and its other kinds of care must leave a rest", () => {
  const problem = (hours, others) => read({ hours, care: "nursing", days: { "2026-01-05": { others } } }, SPAN).problem;
  assert.equal(problem("24"), undefined);
  for (const hours of ["0", "24:01"]) assert.match(problem(hours), /more than 0 and at most/);
  assert.equal(problem("3", { guidance: "2", transport: "0:59" }), undefined);
  assert.match(problem("3", { guidance: "2", transport: "1" }), /must add up to less/);
});

function entry(id, ...figures) {
  const names = ["before", "after", "difference", "moved", "overpaid"];
  return { id, ...Object.fromEntries(names.map((name, at) => [name, `${figures[at]} EUR`])) };
}

const ENTRIES = [entry("a", "450.00", "360.00", "-90.00", "0.00", "40.00"), entry("b", "100.00", "125.00", "25.00", "0.00", "0.00")];

test("a list of recalculated claims has the total of each column", () => {
  assert.deepEqual(figuresIn(draw(ListTotals, { entries: ENTRIES })), {
    Claims: "2",
    "Total before": "€550.00",
    "Total after": "€485.00",
    "Difference for the caregivers": "-€65.00",
    "Already paid out, to be recovered": "€40.00",
  });
});

test("no text denies or claims a payment that it cannot know of", () => {
  assert.match(t("care.list.drop.effect"), /already decided keep their amounts/);
  assert.match(t("care.owed.lead"), /even if it has not been paid/);
});

test("an officer signs only the amounts of her list", () => {
  const parts = { budget_before: "400.00 EUR", budget_after: "340.00 EUR" };
  const check = (args, more) => checkList([{ args: { id: "a", ...args } }], [{ ...ENTRIES[0], ...more }]);
  assert.doesNotThrow(() => check({ pay: "-90.00 EUR", after: "360.00 EUR", amount: "0.00 EUR" }));
  assert.doesNotThrow(() => check({ pay: "-60.00 EUR" }, { parts }));
  assert.throws(() => check({ pay: "-90.00 EUR" }, { parts }), UserError);
  for (const args of [{ pay: "90.00 EUR" }, { after: "359.99 EUR" }, { amount: "0.01 EUR" }]) {
    assert.throws(() => check(args), UserError);
  }
});

test("an hours file is signed only with the minutes of its preview", () => {
  const args = { agreement_id: "a", since: "2026-01-01", lines: [{ minutes: 90 }, { minutes: 35 }] };
  const check = (minutes) => checkHours([{ action: "submit", args }], [{ agreement: "a", since: "2026-01-01", minutes }]);
  assert.doesNotThrow(() => check(125));
  for (const minutes of [124, 126]) assert.throws(() => check(minutes), UserError);
});

test("a caseload grants no more than the total of its preview", () => {
  const events = [["grant", "500.00"], ["grant", "200.00"], ["amend", "9.00"]].map(([action, amount]) => ({ action, args: { amount: `${amount} EUR` } }));
  const check = (granted) => checkCaseload(events, { events: 3, new: { budgets: 2 }, granted });
  assert.doesNotThrow(() => check("700.00 EUR"));
  assert.throws(() => check("699.99 EUR"), { cause: "more than the total" });
});

test("a funder's credit is shown without a sign, and under another label than a debt", async () => {
  await signInAs("zoe");
  const shown = (owes) => propsWith("value", draw(Funder, { account: { funder: "city", opening: "0.00 EUR", lines: [], owes } }));
  const [debt, nothing, credit] = ["12.50 EUR", "0.00 EUR", "-12.50 EUR"].map(shown);
  assert.deepEqual([debt.value, credit.value], ["€12.50", "€12.50"]);
  assert.deepEqual([debt.label, nothing.label, credit.label], [t("care.owed.debt"), t("care.owed.debt"), t("care.owed.credit")]);
});
