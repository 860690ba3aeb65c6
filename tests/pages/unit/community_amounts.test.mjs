// The amounts and days that a community's manager sees, other than in an import.
import assert from "node:assert/strict";
import { mock, test } from "node:test";
import { Amount } from "concordat";
import { BalanceChange, Recorded } from "pages/community/adjustments";
import { booksOf, Closing as BookClosing, Sums as BookSums } from "pages/community/books";
import { liesInPast } from "pages/community/changes";
import { billedFrom } from "pages/community/close-again";
import { applyingFrom, membersOf, takesPart } from "pages/community/contract";
import { readingsOf } from "pages/community/gaps";
import { Invoices, rowsOf as invoiceRows } from "pages/community/invoices";
import { KeyTable } from "pages/community/key-table";
import { actionsOf } from "pages/community/member-account";
import { SidePlot } from "pages/community/member-energy";
import { invoiceOf } from "pages/community/member-invoices";
import { accountOf } from "pages/community/member-record";
import { Sums as MemberSums } from "pages/community/members";
import { taxesOf } from "pages/community/meter-taxes";
import { priceOn } from "pages/community/meter-text";
import { Energy, Money } from "pages/community/month";
import { amountsOf, dryRun } from "pages/community/period";
import { openSteps, unbilledSteps } from "pages/community/tasks";
import { Vat, VatFigure } from "pages/community/vat";
import { DocumentList } from "pages/letters/document-list";
import { merged } from "pages/people/person-documents";
import { draw, drawChild, elementsWith, figuresIn, loadedWith, plotIn, propsWith, show, tableIn, textOf } from "./screen.mjs";
import { eur, schemaWith, signInAs, wh } from "./visitor.mjs";

mock.timers.enable({ apis: ["Date"], now: Date.parse("2026-03-31T12:00Z") });

const of = { name: "c", zone: "Europe/Paris" };
const POINT = { side: "used", meter: "ann", owner: "ann", since: "0001-01-01", until: "9999-12-31" };
const vat = (side, vat_cents) => ({ side, vat_cents, net_cents: 5 * vat_cents, vat_pct: 20 });
const TOTALS = [vat("sales", 2000), vat("sales", 550), vat("purchases", 730)];

test("input VAT is deducted from the VAT on sales", () => {
  const shown = (totals) => figuresIn(draw(VatFigure, { totals }));
  assert.deepEqual(shown(TOTALS), { "VAT to declare": "€18.20" });
  assert.deepEqual(shown([vat("sales", 730), vat("purchases", 731)]), { "VAT to reclaim": "€0.01" });
  assert.deepEqual(shown([vat("sales", 730), vat("purchases", 730)]), { "VAT to declare": "€0.00" });
});

test("the VAT return proposes that sum with its sign, unless a month has a return", () => {
  function proposed(totals, declared = []) {
    const card = draw(Vat, { of, totals, from: "2026-01-01", to: "2026-12-31" });
    const [action] = propsWith("all", loadedWith(declared, drawChild("cents", card))).all;
    return propsWith("given", action.form()).given;
  }
  assert.deepEqual(proposed(TOTALS), { period: "2026-03-01", amount: eur("18.20") });
  assert.deepEqual(proposed([vat("purchases", 730)]).amount, eur("-7.30"));
  assert.equal(proposed(TOTALS, [{ period: "2026-02-01", amount: eur("1.00") }]), undefined);
});

test("a month's VAT is not proposed once a return is recorded under a later month", async (context) => {
  await signInAs("manager", { tables: { vat_paid: [{ period: "2026-03-01", amount: eur("18.20") }] } });
  const card = draw(Vat, { of, totals: TOTALS, from: "2026-02-01", to: "2026-02-28" });
  const [{ type, props }] = elementsWith("cents", card);
  const shown = show(context, type, props);
  await new Promise((resolve) => setTimeout(resolve, 50));
  const [action] = propsWith("all", loadedWith(propsWith("load", shown()).load.value, shown())).all;
  assert.equal(propsWith("given", action.form()).given, undefined);
  assert.match(textOf(action.form()), /recorded for March 2026/);
  assert.equal(textOf(loadedWith(propsWith("load", shown()).load.value, shown())), "", "February's books");
});

test("the books do not set one member's credit against another's debt", () => {
  const parties = [
    { closing_cents: 1000, overdue_cents: 400, deposit_cents: 5000 },
    { closing_cents: 250, overdue_cents: 30, deposit_cents: 0 },
    { closing_cents: -300, overdue_cents: 0, deposit_cents: 2000 },
  ];
  assert.deepEqual(figuresIn(draw(BookSums, { report: { parties, vat: [] } })), {
    "Owed to the community": "€12.50",
    "Of which overdue": "€4.30",
    "Owed by the community": "€3.00",
    "Deposits held": "€70.00",
  });
});

test("open amounts include later bookings only if the range reaches today", async () => {
  async function closing(to, balance) {
    await signInAs("manager", { balances: { "wallet ann": balance } });
    async function run(range) {
      const parties = [{ party: "ann", closing_cents: range.to === "2027-12-31" ? 1500 : 1000 }];
      return { exit: 0, report: { ...range, today: "2026-03-31", parties } };
    }
    return (await booksOf(of, { from: "2026-01-01", to }, run)).report.parties[0].closing_cents;
  }
  assert.equal(await closing("2026-03-31", "-10.00"), 1000);
  assert.equal(await closing("2026-03-31", "-15.00"), 1500);
  assert.equal(await closing("2026-03-30", "-15.00"), 1000);
});

test("the list of members has debts and credits apart, and counts today's meters", () => {
  const meter = (owner, side, since, inside = true) => ({ owner, side, presence: [{ since, inside }] });
  const rows = [
    { debt: eur("10.00"), meters: [meter("ann", "used", "2026-03-31"), meter("ann", "made", "2026-01-01")] },
    { debt: eur("2.50"), meters: [meter("bob", "used", "2026-03-31", false)] },
    { debt: eur("-3.00"), meters: [meter("eve", "used", "2026-01-01")] },
  ];
  assert.deepEqual(figuresIn(draw(MemberSums, { rows, today: "2026-03-31" })), {
    Members: "2",
    "Consumption meters": "2",
    "Production meters": "1",
    "Owed to the community": "€12.50",
    "Owed by the community": "€3.00",
  });
});

async function account(balance, amounts) {
  const rowsOf = ([table, figures]) => [table, figures.map((figure) => ({ amount: eur(figure) }))];
  const tables = Object.fromEntries(Object.entries(amounts).map(rowsOf));
  await signInAs("manager", { tables, balances: { "wallet ann": balance } });
  return accountOf({ of, schema: schemaWith(...Object.keys(tables)), party: "ann" });
}

test("a member's debt is the opposite of her balance, whatever is being collected", async () => {
  const { debt, collecting } = await account("-30.00", { bank_asked: ["12.50"] });
  assert.deepEqual([debt, collecting], ["30.00", "12.50"].map(eur));
});

test("a credit is kept if she has prepaid, or has paid what was written off", async () => {
  const isKept = async (balance, amounts) => (await account(balance, amounts)).isCreditKept;
  assert.equal(await isKept("0.01", { prepaid: ["0.01"] }), true);
  assert.equal(await isKept("0.01", { written_off: ["0.01"] }), true);
  assert.equal(await isKept("0.01", {}), false);
  assert.equal(await isKept("0.00", { prepaid: ["0.01"] }), false);
});

test("a write-off proposes the debt that is not being collected", async () => {
  await signInAs("manager");
  function proposed(debt, collecting) {
    const actions = actionsOf({ of, party: "ann", meters: [] }, { debt: eur(debt), collecting: eur(collecting) });
    const writeOff = actions.find((action) => /write.off/i.test(action?.label));
    return propsWith("given", writeOff.form()).given.amount;
  }
  assert.deepEqual(proposed("30.00", "12.50"), eur("17.50"));
  assert.equal(proposed("12.50", "12.50"), undefined);
});

test("an adjustment's forecast counts only the transfers of her wallet", async () => {
  await signInAs("manager");
  const transfer = (from, to, amount) => ["transfer", "", 0, from[0], [from[1]], to[0], [to[1]], `${amount} EUR`];
  const [hers, other] = [["wallet", "ann"], ["income", "manager"]];
  const effects = [
    transfer(hers, other, "20.00"),
    transfer(other, hers, "1.50"),
    transfer(["wallet", "bob"], other, "100.00"),
    transfer(["deposits", "ann"], other, "200.00"),
    ["put", "", 0, "wallet", ["ann"]],
  ];
  const tree = draw(BalanceChange, { of, told: { dry: true, args: { who: "ann" }, effects } });
  assert.match(textOf(loadedWith(eur("5.00"), tree)), /€5\.00 in credit.*owes €13\.50/);
});

test("recorded adjustments are added up by kind", () => {
  const rows = [["opening", "10.00"], ["write_off", "4.00"], ["opening", "-2.50"]];
  const tree = draw(Recorded, { of, rows: rows.map(([kind, amount]) => ({ kind, amount: eur(amount) })) });
  assert.deepEqual(Object.values(figuresIn(tree)).sort(), ["€4.00", "€7.50"]);
});

test("a month's shared energy counts once, and only when its shares are known", () => {
  const row = (side, energy, local) => ({ side, energy: wh(energy), local: wh(local) });
  const daily = [row("made", 9000, 1900), row("used", 2000, 1500), row("used", 1000, 300)];
  const shown = (day) =>
    figuresIn(draw(Energy, { state: { month: "2026-02", daily, unsettled: [{ day, stage: "share" }] } }));
  assert.deepEqual(shown("2026-03-01"), { Produced: "9.0 kWh", Consumed: "3.0 kWh", "Shared among members": "1.8 kWh" });
  assert.doesNotMatch(shown("2026-02-28")["Shared among members"], /kWh/);
});

const documents = (...all) => all.map((gross_cents) => ({ gross_cents }));
const BILLS = [
  { bought: documents(6491, -262), sold: [] },
  { bought: documents(1000), sold: documents(3725, 75) },
];

test("a period's invoices are added up with their credit notes, apart from the producers' credits", () => {
  assert.deepEqual(figuresIn(draw(Money, { of, bills: BILLS })), {
    "Invoiced, incl. VAT": "€72.29",
    "Credited to producers": "€38.00",
  });
});

test("closing again states differences, and no credit where there is none", () => {
  const report = { invoiced_cents: 84, credited_cents: 50 };
  assert.deepEqual(amountsOf(report, true), [
    ["Invoiced, incl. VAT (difference)", "€0.84"],
    ["Credited to producers (difference)", "€0.50"],
  ]);
  assert.deepEqual(amountsOf({ ...report, credited_cents: 0 }, false), [["Invoiced, incl. VAT", "€0.84"]]);
});

test("a producer's credit note and its correction are named as such in both lists", async () => {
  await signInAs("manager");
  const sold = [{ number: "G-1", gross_cents: 700 }, { number: "G-2", cites: "G-1", gross_cents: -100 }];
  const { documents } = propsWith("documents", draw(Invoices, { bills: [{ party: "ann", bought: [], sold }], order: {} }));
  const rows = sold.map((one) => ({ ...one, period: "2026-02-01", side: "made", gross: eur(one.gross_cents / 100) }));
  const hers = await Promise.all(rows.map((row) => invoiceOf({ of, party: "ann" }, row)));
  for (const list of [documents, hers]) {
    assert.deepEqual(list.map(({ title }) => title), ["Credit note G-1", "Correction G-2"]);
  }
});

test("in the list of a period's documents, a sale lowers the debt", () => {
  assert.deepEqual(invoiceRows(BILLS).map(({ cents }) => cents), [6491, -262, 1000, -3725, -75]);
});

test("a period's list states each document's own amount, and none as due", async () => {
  await signInAs("manager");
  const document = (number, gross_cents, payable_cents) => ({ number, seller: "eve", gross_cents, payable_cents });
  const bills = [{ party: "ann", name: "ann", bought: [document("A-1", 6491, 6491), document("A-2", -262, -262)], sold: [] }];
  const { rows, columns } = propsWith("columns", drawChild("documents", draw(Invoices, { bills, order: {} })));
  const amounts = rows.map((row) => columns.map(({ cell }) => textOf(cell(row))).filter((text) => text.includes("€")));
  assert.deepEqual(amounts, [["€64.91"], ["-€2.62"]]);
});

test("a person's invoice is listed once, beside its replaced copy and her other documents", () => {
  const archived = (contract, kind, revision) => ({ contract, kind, revision, number: "A-1", archived: "2026-03-02T12:00Z" });
  const archive = [archived("c", "invoice", 2), archived("c", "invoice", 1), archived("c", "reminder", 1), archived("d", "invoice", 1)];
  const invoices = ["A-1", "A-2"].map((number) => ({ contract: "c", title: number, archivedAs: number, issued: "2026-03-05" }));
  assert.deepEqual(merged(invoices, archive, "ann").map(({ title, notes }) => [title, textOf(notes)]), [
    ["A-1", ""],
    ["A-2", ""],
    ["Invoice or credit note A-1", "Replaced"],
    ["Reminder A-1", ""],
    ["Invoice or credit note A-1", ""],
  ]);
});

test("in a member's documents, her sales lower her debt, and only a debt has a due date", async () => {
  await signInAs("manager");
  const row = (gross, more) => ({ period: "2026-02-01", due: "2026-03-15", gross: eur(gross), ...more });
  const rows = [row("10.00"), row("-2.00"), row("7.00", { side: "made" }), row("-1.00", { side: "made" })];
  const documents = await Promise.all(rows.map((one) => invoiceOf({ of, party: "ann" }, one)));
  const cells = tableIn(draw(DocumentList, { title: "", documents }));
  assert.deepEqual(cells.map(([, due, amount]) => [amount, due !== ""]), [
    ["€10.00", true],
    ["-€2.00", false],
    ["-€7.00", false],
    ["€1.00", true],
  ]);
});

test("a member's plot splits the energy of all her meters into local and the rest", () => {
  const row = (period, energy, local) => ({ period, energy: wh(energy), local: wh(local) });
  const rows = [row("2026-01-01", 5000, 1200), row("2026-01-01", 1000, 300), row("2026-03-01", 700, 0)];
  const parts = ["2026-01-01", "2026-02-01", "2026-03-01"];
  const tree = draw(SidePlot, { rows, parts, side: "used" });
  assert.deepEqual(plotIn(tree), [[1.5, null, 0], [4.5, null, 0.7]]);
});

test("quarter-hours are missing only on a member's days that are over", async () => {
  const daily = [["2026-03-28", 96n], ["2026-03-29", 90n]].map(([day, slots]) => ({ meter: "ann", side: "used", day, slots }));
  await signInAs("manager", { tables: { point: [{ ...POINT, since: "2026-03-28" }], daily } });
  const { strips, missing } = await readingsOf(of, "2026-03");
  // The clocks go forward on the 29th, which has 92 quarter-hours. Today is the 31st.
  const days = strips[0].days.slice(26).map((day) => `${day.state} ${day.missing}`);
  assert.deepEqual(days, ["away 0", "whole 0", "part 2", "none 96", "away 0"]);
  assert.equal(missing, 98);
});

test("the days to be settled are counted up to yesterday", async () => {
  async function toSettle(...days) {
    const tables = { point: [POINT], unsettled: days.map((day) => ({ day })) };
    await signInAs("manager", { tables });
    const steps = await unbilledSteps(of);
    return steps.map(({ name, detail }) => `${name} ${detail}`);
  }
  assert.deepEqual(await toSettle("2026-03-30", "2026-03-31"), ["settle Days: 1"]);
  assert.deepEqual(await toSettle("2026-03-31"), []);
});

test("a key states the sum of its fixed shares", () => {
  const part = (meter, share) => ({ meter, share: new Amount(`${share} pct`) });
  const parts = [part("a", "12.5000"), part("b", "30.0625"), { meter: "c", rank: 1n }];
  assert.match(textOf(draw(KeyTable, { title: "", rounds: 1n, parts })), /42\.5625% in total/);
});

test("a meter takes part from `since` until the day before `until`, in each of its spans", async () => {
  const span = (since, until) => ({ meter: "m", since: `2026-03-0${since}`, until: `2026-03-0${until}` });
  async function daysIn(point, ...stay) {
    await signInAs("manager", { tables: { point: [point], stay } });
    const [meter] = await membersOf(of);
    return [1, 2, 3, 4, 5, 6].filter((day) => takesPart(meter, `2026-03-0${day}`));
  }
  assert.deepEqual(await daysIn(span(5, 6), span(2, 4)), [2, 3, 5]);
  assert.deepEqual(await daysIn(span(4, 6), span(2, 4)), [2, 3, 4, 5]);
  assert.deepEqual(await daysIn(span(2, 2)), []);
});

test("a price and a VAT rate apply from their first day, and a meter's rate before its owner's", () => {
  const tariffs = [{ since: "2026-03-01", price: "new" }];
  const rows = [{ since: "2026-01-01", price: "old" }, ...tariffs];
  const price = (day) => priceOn({ tariffs: rows }, day).price;
  assert.deepEqual(["2026-02-28", "2026-03-01"].map(price), ["old", "new"]);
  assert.deepEqual(["2026-02-28", "2026-03-01"].map((day) => applyingFrom(rows, day)), [rows, tariffs]);
  const rate = (since, figure) => [{ side: "made", since, rate: new Amount(`${figure} pct`) }];
  const taxes = taxesOf({ side: "made", presence: [] }, rate("2026-03-01", 10), rate("2026-02-01", 20));
  assert.deepEqual(taxes.slice(1).map(({ since, text }) => `${since} ${text}`), ["2026-02-01 20%", "2026-03-01 10%"]);
});

test("a change lies in the past if it begins before today, and concerns the months that it touches", async () => {
  const isPast = (since) => liesInPast({ field: "price", since }, "2026-03-01");
  assert.deepEqual(["2026-02-28", "2026-03-01"].map(isPast), [true, false]);
  await signInAs("manager", { tables: { closed: [{ period: "2026-01-01" }, { period: "2026-02-01" }] } });
  const months = async (since, until) => [...(await billedFrom(of, since, until)).keys()];
  assert.deepEqual(await months("2026-01-31", "2026-02-01"), ["2026-01"]);
  assert.deepEqual(await months("2026-02-01", "2026-02-02"), ["2026-02"]);
});

test("a month is not offered for closing on its last day", async () => {
  const daily = (month = "2026-02-01") => [{ meter: "ann", side: "used", day: month, slots: 96n }];
  await signInAs("manager", { tables: { point: [POINT], daily }, status: async () => ({ clockNs: 0n }) });
  async function isStep(month) {
    const steps = await Promise.all(openSteps(of, month));
    return steps.flat().some(({ name, period }) => name === "close" && period === month);
  }
  assert.deepEqual([await isStep("2026-02"), await isStep("2026-03")], [true, false]);
  assert.equal(await dryRun(of, "2026-03"), undefined);
});

test("the books are proposed for closing through a day that is over and still open", () => {
  function proposed(to) {
    const tree = draw(BookClosing, { of, report: { to, today: "2026-03-31", closed_through: "2026-03-29" } });
    return propsWith("all", tree).all[0].form().props.given?.through;
  }
  assert.deepEqual(["2026-03-29", "2026-03-30", "2026-03-31"].map(proposed), [undefined, "2026-03-30", undefined]);
});

test("a VAT return is for any month of the range that has begun", () => {
  const months = (to) => propsWith("months", draw(Vat, { of, totals: [], from: "2026-02-01", to })).months;
  assert.deepEqual(["2026-02-28", "2026-12-31"].map(months), [["2026-02-01"], ["2026-02-01", "2026-03-01"]]);
});
