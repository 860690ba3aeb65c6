// A household's energy, costs, bills and account.
import assert from "node:assert/strict";
import { mock, test } from "node:test";
import { Time } from "concordat";
import { Balance } from "pages/my/account";
import { correctedIn } from "pages/my/bill-lines";
import { OwnSales } from "pages/my/bills";
import { energyDues } from "pages/my/dues";
import { DayRead, Lacks, SpanPlot, Totals } from "pages/my/energy";
import { rowsOf as csvRows } from "pages/my/export";
import { latestByPeriod } from "pages/my/home";
import { linesOfOne } from "pages/my/lines";
import { daysOf } from "pages/my/metered";
import { monthsIn } from "pages/my/months";
import { figuresOf, lastBillUntil, Prices, rowsOf as summaryRows } from "pages/my/summary";
import { draw, drawChild, elementsWith, figuresIn, plotIn, propsWith, textOf } from "./screen.mjs";
import { eur, schemaWith, signInAs, wh } from "./visitor.mjs";

mock.timers.enable({ apis: ["Date"], now: Date.parse("2026-04-03T00:40Z") });

const schema = schemaWith(["holding", ["owner", "meter"], ["side"]], "unsettled", "document", "sale_document");
const METER = { schema, zone: { zone: "UTC" }, points: ["flat", "garage"] };

function daily(day, energy, local, more) {
  return { day, meter: "flat", side: "used", energy: wh(energy), local: wh(local), slots: 96n, ...more };
}

function signInWithDays(days, unsettled = []) {
  const inMonth = (first, point) => days.filter(({ day, meter }) => meter === point && day.startsWith(first.slice(0, 7)));
  return signInAs("ann", { tables: { daily: inMonth, unsettled } });
}

const DAYS = [
  daily("2026-01-05", 5000, 1200),
  daily("2026-01-05", 1000, 300, { meter: "garage", slots: 90n }),
  daily("2026-01-05", 8000, 700, { side: "made" }),
  daily("2026-01-06", 2000, 900),
  daily("2026-01-07", 0, 0, { slots: 0n }),
];
const UNSETTLED = [{ day: "2026-01-06", stage: "share" }];

test("her meters are added up by day and side, and an unsettled day has no share", async () => {
  await signInWithDays(DAYS, UNSETTLED);
  const days = await daysOf(METER, "2026-01");
  assert.deepEqual(days.map(({ side, energy, local, pending, slots }) => [side, energy, local, pending, slots]), [
    ["used", wh(6000), wh(1500), undefined, 90n],
    ["made", wh(8000), wh(700), undefined, 96n],
    ["used", wh(2000), wh(0), wh(2000), 96n],
  ]);
});

test("the export is in kWh, and leaves an unsettled share empty", async () => {
  await signInWithDays(DAYS, UNSETTLED);
  const rows = (await csvRows(METER, "2026-01")).map((cells) => cells.slice(2).join());
  assert.deepEqual(rows, ["6.000 kWh,1.500 kWh", "8.000 kWh,0.700 kWh", "2.000 kWh,"]);
});

test("her supplier's part is what is neither local nor unsettled", () => {
  const tree = draw(Totals, { side: "used", sum: { energy: wh(8000), local: wh(1500), pending: wh(2000) } });
  assert.deepEqual(Object.values(figuresIn(tree)), ["8.00 kWh", "1.50 kWh", "4.50 kWh"]);
  assert.equal(propsWith("note", tree).note, "25%");
});

test("missing quarter-hours are those expected less those read", () => {
  const text = (slots) => textOf(draw(Lacks, { sum: { slots }, expected: 96 }));
  assert.match(text(95n), /reading: 1 of 96/);
  assert.equal(text(96n), "");
});

test("a month's plot has each day in kWh, and counts gaps only before today", () => {
  const days = [daily("2026-04-01", 6000, 1500), daily("2026-04-02", 2000, 0, { pending: wh(2000), slots: 90n })];
  const tree = draw(SpanPlot, { meter: METER, side: "used", span: "2026-04", days });
  assert.deepEqual(plotIn(tree).slice(0, 3), [[1.5, 0, null], [4.5, 0, null], [0, 2, null]]);
  assert.deepEqual([0, 1, 2].map(propsWith("series", tree).series[3].text), ["0", "6", "0"]);
});

const at = (clock) => new Time(`2026-04-03T${clock}:00Z`);
const reading = (clock, energy, local) => ({ start: at(clock), side: "used", energy: wh(energy), local });

function today(readings) {
  const days = [daily("2026-04-03", 30, 12, { slots: 1n })];
  return draw(DayRead, { meter: METER, day: "2026-04-03", readings, days });
}

test("a day that waits for its shares shows its readings, of the quarter-hours that are over", () => {
  const { sum, expected } = propsWith("expected", today([reading("00:00", 30), reading("00:15", 25)]));
  assert.deepEqual([sum.energy, sum.local, sum.pending, expected], [wh(55), wh(0), wh(55), 2]);
});

test("a share is drawn no higher than its reading", () => {
  const tree = today([reading("00:00", 30, wh(10)), reading("00:15", 5, wh(8))]);
  const plot = elementsWith("readings", tree).find(({ props }) => props.side);
  const [local, rest] = plotIn(draw(plot.type, plot.props));
  assert.deepEqual([local.slice(0, 2), rest.slice(0, 2)], [[10, 5], [20, 0]]);
});

test("a quarter's bill is spread by shared energy, or evenly if nothing was shared", async () => {
  await signInWithDays([daily("2026-01-05", 9000, 1000), daily("2026-02-05", 3000, 2000)]);
  const money = async (month, period) =>
    (await figuresOf(METER, month, [{ month: period, bought: eur("10.00"), sold: eur("6.00") }])).money;
  assert.deepEqual(await money("2026-01", "2026-Q1"), { used: 333, made: 200, isEstimate: true });
  assert.deepEqual(await money("2026-02", "2026-Q1"), { used: 667, made: 200, isEstimate: true });
  assert.deepEqual(await money("2026-02", "2026-02"), { used: 1000, made: 600, isEstimate: false });
});

test("her saving is the supplier's price for the local energy, less what it cost", () => {
  function shown(money, more) {
    const used = { energy: wh(200_000), local: wh(80_000), slots: 1n, ...more };
    return summaryRows("used", 0.25).map(({ text }) => textOf(text({ used, money })));
  }
  // 80 kWh at 0.25 are 20.00.
  assert.deepEqual(shown({ used: 1138 }), ["200.0 kWh", "80.0 kWh", "40%", "€11.38", "€8.62"]);
  assert.equal(shown({ used: 2100, isEstimate: true }).at(-1), "≈ -€1.00");
  assert.equal(shown({}).at(-1), "–");
  assert.equal(shown({ used: 1138 }, { pending: wh(1) }).at(-1), "–");
});

test("her prices are the draft's lines, or else on her last bill", () => {
  const bills = ["2026-04", "2025-12", "2026-Q1"].map((month) => ({ contract: "c", month }));
  const billedUntil = (month) => lastBillUntil(month, bills)?.month;
  assert.deepEqual(["2025-11", "2026-01", "2026-03", "2026-05"].map(billedUntil), [undefined, "2026-Q1", "2026-Q1", "2026-04"]);
  const shown = (props) => textOf(draw(Prices, props));
  const used = [{ kind: "local", band: "Night", mwh: 3_000_000, eur_per_kwh: "0.10000", net_cents: 30 }];
  assert.match(shown({ draft: { used, made: [] }, bill: bills[0] }), /^Your prices so far.*Local energy, Night3\.000 kWh × 0\.10 €\/kWh€0\.30$/);
  const link = draw(Prices, { draft: { used: [], made: [] }, bill: bills[0] });
  assert.equal(propsWith("href", link).href, "#/my/bills/2026-04/c");
  assert.equal(shown({}), "Your prices will be on your bill.");
});

test("a period's documents are added up for her as a buyer and as a seller", async () => {
  const row = (period, who, gross, more) => ({ period: `${period}-01`, who, gross: eur(gross), ...more });
  const document = [
    row("2026-02", "ann", "64.91", { side: "used" }),
    row("2026-02", "ann", "-2.62", { side: "used" }),
    row("2026-02", "ann", "7.00", { side: "made" }),
    row("2026-02", "bob", "100.00", { side: "used" }),
    row("2026-01", "ann", "11.38", { side: "used" }),
  ];
  const sale_document = [row("2026-02", "ann", "1.00", { producer: "bob" }), row("2026-02", "bob", "0.50", { producer: "ann" })];
  await signInAs("ann", { tables: { document, sale_document } });
  const february = { contract: "c", month: "2026-02", bought: eur("63.29"), sold: eur("7.50") };
  const january = { contract: "c", month: "2026-01", bought: eur("11.38") };
  assert.deepEqual(await monthsIn(schema, 2), [february, january]);
  assert.deepEqual(await monthsIn(schema, 1), [february]);
  assert.deepEqual(await monthsIn(schema, Infinity, "2026-02-01"), [february]);
});

test("the home page has one item for each period and side", () => {
  const items = latestByPeriod([
    { period: "2026-02-01", side: "used", issued: "2026-03-09" },
    { period: "2026-02-01", side: "made", issued: "2026-03-02" },
    { period: "2026-01-01", side: "used", issued: "2026-03-03" },
    { period: "2026-02-01", side: "used", issued: "2026-03-05", cites: "INV-1" },
  ]);
  const expected = [["2026-03-02", undefined], ["2026-03-03", undefined], ["2026-03-09", "INV-1"]];
  assert.deepEqual(items.map(({ issued, cites }) => [issued, cites]), expected);
});

test("without an answer of the job, she owes the opposite of her wallet", async () => {
  await signInAs("ann", { balances: { "wallet ann": "-10.50", "deposits ann": "50.00" } });
  const { open_cents, payments } = await energyDues(schema);
  assert.deepEqual([open_cents, payments.map(({ cents }) => cents)], [1050, [1050]]);
});

const line = (mwh, net_cents, more) => ({ kind: "local", mwh, net_cents, eur_per_kwh: "0.12 EUR/kWh", vat_pct: "20", ...more });
const RATES = [
  { vat_pct: "20", energy_cents: 1000, excise_cents: 250, vat_cents: 250 },
  { vat_pct: "5.5", energy_cents: 180, excise_cents: 20, vat_cents: 11 },
];
const sales = (...documents) => draw(OwnSales, { contract: "c", sales: { rates: RATES, documents } });

test("a producer's VAT is on energy and excise together", () => {
  assert.deepEqual(figuresIn(sales()), {
    "Energy sold, before taxes": "€11.80",
    "Excise duty": "€2.70",
    "VAT at 20% on €12.50": "€2.50",
    "VAT at 5.5% on €2.00": "€0.11",
  });
});

test("a note shows what it reverses as a deduction", () => {
  const lines = { lines: [line(100_000_000, 1200)], undone: [line(75_000_000, 900)] };
  const note = { kind: "debit_note", ...lines, net_cents: 300, vat_cents: 60, gross_cents: 360 };
  const paper = drawChild("document", sales(note));
  const amounts = elementsWith("class", paper).filter(({ props }) => props.class === "figures");
  assert.deepEqual(amounts.map(textOf), ["€3.60", "€12.00", "-€9.00", "€0.60"]);
  assert.match(textOf(paper), /100\.000 kWh × 0\.12 €\/kWh.*VAT at 20% on €3\.00/);
});

test("a note corrects the energy only if the sum of its lines differs", () => {
  const corrected = (...lines) => correctedIn({ lines, undone: [line(1000), line(500)] });
  assert.deepEqual(corrected(line(1500)), []);
  assert.deepEqual(corrected(line(1000), line(501)), ["energy"]);
  assert.deepEqual(corrected(line(1500, 0, { eur_per_kwh: "0.13 EUR/kWh" })), ["price"]);
});

test("the postings of one record are one line, with the balance after the last", async () => {
  const newestFirst = [[9n, "-2.00", "-12.00"], [9n, "-10.00", "-10.00"], [4n, "5.00", "0.00"], [1n, "-5.00", "-5.00"]];
  const statement = () => newestFirst.map(([position, amount, balance]) => ({ position, amount: eur(amount), balance: eur(balance) }));
  await signInAs("ann", { statement });
  const lines = await linesOfOne({ schema }, 2, {});
  assert.deepEqual(lines.map(({ amount, balance }) => `${amount}, ${balance}`), ["-12.00 EUR, -12.00 EUR", "5.00 EUR, 0.00 EUR"]);
});

test("a balance is shown without a sign, as outstanding or in credit", async () => {
  await signInAs("ann");
  function shown(balance) {
    const account = { schema, family: "wallet", keys: ["ann"], unit: "EUR" };
    const { value, note } = draw(Balance, { account, balance: eur(balance) }).props;
    return [value, note];
  }
  assert.deepEqual(["-12.50", "0.00", "12.50"].map(shown), [["€12.50", "Outstanding"], ["€0.00", undefined], ["€12.50", "In credit"]]);
});
