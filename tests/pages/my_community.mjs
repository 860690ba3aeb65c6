// Part of my.mjs: a community with a key, whose two producers sell, on the day of 100 quarter-hours.
import assert from "node:assert/strict";
import { dirname, join } from "node:path";
import { showsDues } from "./dues.mjs";
import { expect } from "./expect.mjs";

const [CONTRACT, MANAGER] = ["solar.quay", "quay.office"];
const [MONTH, DAY] = ["2025-10-01", "2025-10-26"];
const SLOTS = Array.from({ length: 100 }, (_, slot) => slot);
/** 10:00 and 11:00, after the hour that this day has twice. */
const [TEN, ELEVEN] = [44, 48];
const GAP = 20;

/** kWh in each quarter-hour from 10:00, from 11:00 to noon, and otherwise. */
function curve(meter, early, late, other) {
  const kWh = (slot) => (slot < TEN || slot >= ELEVEN + 4 ? other : slot < ELEVEN ? early : late);
  return { meter, energy: SLOTS.map((slot) => kWh(slot) * 1_000_000) };
}

function sender(ledger) {
  return async (event, ...all) => {
    const events = all.map((args) => ({ contract: CONTRACT, event, args }));
    const legalDate = event.startsWith("close_") ? "2025-10-31" : undefined;
    await (await ledger.prepareMany(events, { legalDate })).send();
  };
}

async function setUp(stage) {
  await stage.party(MANAGER);
  const settings = stage.scratch("quay/quay.yaml",
    `name: ${CONTRACT}\nterms: {window_months: 120, keep_readings_years: 10}\n`);
  const terms = ["--country=FR", `--effective=${MONTH}`, "--price=0.12", "--fee=0", "--monthly-fee=2"];
  await stage.run("community", "new", "quay", "--no-key", "--dir", dirname(settings), ...terms);
  await stage.run("contract", "deploy", join(dirname(settings), "quay.rules"));
  const send = sender(await stage.ledger(MANAGER));
  const price = "0.13 EUR/kWh";
  await send(
    "admit",
    ...["school", "flat"].map((owner) => ({ owner, meter: `${owner}.in` })),
    ...["barn", "mill"].map((owner) => ({ owner, meter: `${owner}.roof`, price })),
  );
  const from = { since: MONTH, reason: "agreed" };
  await send("set_seller", { ...from, who_sells: "producers" });
  const parts = [{ meter: "flat.in", share: "20 pct" }, { meter: "school.in", share: "50 pct" }];
  await send("set_key", { ...from, parts });
  await send(
    "set_meter_tax",
    { ...from, meter: "barn.roof", rate: "20 pct", excise: "0.02998 EUR/kWh" },
    { ...from, meter: "mill.roof", rate: "0 pct", why_exempt: "Art. 293 B du CGI" },
  );
  const bands = SLOTS.map((slot) => +(slot >= ELEVEN && slot < ELEVEN + 12));
  const schedule = (name, names, day) => ({ name, period: MONTH, bands: names, days: [{ day: DAY, ...day }] });
  await send(
    "set_schedule",
    schedule("hours", ["Pleines", "Creuses"], { bands, prices: bands.map((band) => `${band ? 0.09 : 0.15} EUR/kWh`) }),
    schedule("spot", ["Spot"], { bands: SLOTS.map(() => 0), prices: SLOTS.map((slot) => `${(Math.abs(slot - 54) * 3) / 1000} EUR/kWh`) }),
  );
  await send(
    "set_time_price",
    { ...from, meter: "mill.roof", prices: "hours", markup: "0.01 EUR/kWh" },
    { ...from, meter: "mill.roof", who: "flat", prices: "spot", lowest: "0.02 EUR/kWh" },
  );
  const school = { ...curve("school.in", 5, 3, 0.125), substitutes: SLOTS.map((slot) => slot === TEN) };
  school.energy[GAP] = -1;
  const made = [curve("barn.roof", 6, 6, 0), curve("mill.roof", 2, 2, 0)];
  await send("metering_day", { day: DAY, no: 1, made, used: [curve("flat.in", 4, 4, 0.25), school] });
  return send;
}

const card = (page, title) =>
  page.locator(".card").filter({ has: page.getByRole("heading", { name: page.t(title) }) });
const figure = (page, label) => page.locator(".figure").filter({ hasText: page.t(label) }).locator("strong");

async function unsettledDay(stage, page, figures) {
  await expect(figure(page, "my.used.local")).toHaveText(page.t("my.pending"));
  await page.sees("my.provisional", { energy: "43.38 kWh" });
  await page.sees("my.key.share", { share: "50%" });
  await stage.audit(page, "my-unsettled-day");
  await page.press("my.month");
  await page.sees("my.summary.pending");
  assert.deepEqual((await figures(page))[25].slice(1, 4), ["–", "–", "43.375\u00a0kWh"]);
  await stage.audit(page, "my-unsettled-month");
  await page.go(`#/my/energy/${DAY}`);
  await page.sees("my.key.share");
  stage.ok("a day that is not settled has its readings, and no share of zero");
}

async function settledDay(stage, page, figures) {
  await expect(figure(page, "my.used.local")).toHaveText("28.00 kWh");
  await page.locator(".legend .sun").waitFor();
  const rows = await figures(page);
  assert.deepEqual(rows[TEN].slice(0, 3), ["10:00 (estimated)", "4,000.000\u00a0Wh", "1,000.000\u00a0Wh"]);
  assert.equal(rows[GAP][1], page.t("shell.missing"));
  await page.press(page.locator(".plot summary"));
  await expect(card(page, "my.key").locator("dd")).toHaveText([4, 4, 91].map((count) => `${count} quarter-hours`));
  await stage.audit(page, "my-settled-day");
  stage.ok("once it is settled, her shares and their reasons appear without a reload");

  await page.press("my.month");
  await page.sees("my.price.later");
  const cost = page.getByRole("row", { name: page.t("my.used.money") }).getByRole("cell");
  await expect(cost, "no estimate without the producers' invoices").toHaveText(["–", "–"]);
  await stage.audit(page, "my-unbilled-month");
  stage.ok("her month states no price and no cost before the contract has");
}

// The barn's invoice is 2.73 + 0.63 excise + 0.67 VAT, the mill's 0.64 + 0.30, the community's 2.40.
async function invoices(stage, page) {
  await expect(figure(page, "my.used.money")).toHaveText("€7.37");
  await stage.audit(page, "my-billed-month");
  await page.press("my.price.billed");
  await page.sees("21.000 kWh × 0.13 €/kWh");
  await page.go("#/");
  await expect(page.getByRole("listitem").filter({ hasText: "Energy bill for October 2025" })).toHaveText([/€7\.37/]);
  await page.go("#/my/account");
  await page.press(page.getByRole("link", { name: /^Invoice \S+P\d-\d{4}-0001 from barn$/ }));
  await page.press("my.bill.see");
  await expect(figure(page, "my.bill.bought")).toHaveText("€7.37");
  await showsDues(page, "school", ["unknown", 737, page.t("dues.see_bill")]); // there is no list
  await page.sees("my.bill.as_one");
  const paper = (seller) => page.locator(".my-paper").filter({ hasText: `from ${seller}` });
  await expect(paper("barn").locator(".figures")).toHaveText(["€4.03", "€2.73", "€0.63", "€0.67"]);
  await expect(paper("mill")).toContainText(/Local energy, Creuses.*3\.000\skWh × 0\.10.*Art\. 293 B/);
  await expect(page.getByRole("button", { name: /\(PDF\)$/ })).toHaveCount(3);
  await stage.audit(page, "my-invoices");
  stage.ok("the invoices of the community and of two producers are one amount, and her account names them");
}

// The flat has 9.6 kWh from the barn: 1.25 + 0.29 excise + 0.31 VAT.
async function producers(stage) {
  const page = await stage.signIn("barn", { lang: "fr", at: "#/my/energy/2025-10" });
  await page.press("my.bills");
  await page.press(page.getByRole("link", { name: "octobre 2025" }));
  await expect(card(page, "my.sales.declare").locator("dd")).toHaveText([/^3,98/, /^0,92/, /^0,98/]);
  await expect(figure(page, "my.sales.gross")).toHaveText(/^5,88/);
  await expect(figure(page, "my.sales.payout")).toHaveText(/^3,48/);
  await expect(card(page, "my.sales.invoices").locator("summary")).toHaveText([/à flat 1,85/, /à school 4,03/]);
  assert.match((await page.saved("my.sales.pdf")).name, /\.pdf$/);
  await stage.audit(page, "my-own-sales");
  stage.ok("a producer sees her invoices, her taxes and her payout");
}

// At 10 %, the barn's VAT is 0.34 instead of 0.67; a rebate of 1.00 takes off 1.20.
async function correction(stage, page, send) {
  const period = { period: MONTH, months: 1, who: "school" };
  await send("bank_order", { batch: "DD1", way: "collect", due: "2099-01-05", whom: ["school"] });
  await send("set_meter_tax", { meter: "barn.roof", since: MONTH, rate: "10 pct", excise: "0.02998 EUR/kWh", reason: "ruling" });
  await send("charge", { who: "school", period: MONTH, text: "Rebate", amount: "-1.00 EUR" });
  await send("set_key", { since: "2025-11-01", parts: [{ meter: "school.in", share: "40 pct" }], reason: "vote" });
  await send("close_sale", { ...period, producer: "barn" });
  await send("close_part", period);
  await page.go("#/");
  const title = page.t("my.news.used.corrected", { month: "October 2025" });
  await expect(page.getByRole("listitem").filter({ hasText: title })).toHaveText([/€5\.84/]);
  await page.go("#/my/account");
  const dues = [["debit", 737, "ordered a direct debit of €7.37"], ["carried", -153, "you will be €1.53 in credit"]];
  await showsDues(page, "school", ...dues);
  await page.press(page.getByRole("link", { name: /^Credit note \S+-\d{4} for October 2025$/ }));
  await page.press("my.bill.see");
  for (const reason of ["vat", "items"]) await page.sees(`my.corrected.${reason}`);
  await showsDues(page, "school", ...dues);
  const note = page.locator(".my-paper").filter({ hasText: "Credit note from barn" });
  await expect(note).toContainText(/already billed\s*21\.000\skWh/);
  await expect(note).toContainText(/VAT at 10%€2\.73.*VAT at 20%-€2\.73.*VAT at 10% on €3\.36 €0\.34VAT at 20% on -€3\.36 -€0\.67/);
  await stage.audit(page, "my-correction");
  const used = [{ meter: "school.in", energy: Array(96).fill(1000) }];
  await send("metering_day", { day: "2025-11-02", no: 1, made: [], used });
  await page.go("#/my/energy/2025-11-02");
  await page.sees("my.key.earlier.share", { share: "50%" });
  stage.ok("a correction during a debit shows its reasons and VAT rates, and leaves nothing to pay");
}

/** `figures` reads the table of a page's first plot. */
export async function community(stage, figures) {
  const send = await setUp(stage);
  const page = await stage.signIn("school", { at: `#/my/energy/${DAY}` });
  await unsettledDay(stage, page, figures);
  await send("settle_day", ...Array(8).fill({ day: DAY }));
  await settledDay(stage, page, figures);
  const period = { period: MONTH, months: 1 };
  const sales = ["school", "flat"].flatMap((who) => ["barn", "mill"].map((producer) => ({ who, producer })));
  await send("close_sale", ...sales.map((sale) => ({ ...period, ...sale })));
  await send("close_part", ...["school", "flat", "barn", "mill"].map((who) => ({ ...period, who })));
  await invoices(stage, page);
  await producers(stage);
  await correction(stage, page, send);
}
