// Part of own_community.mjs: in French, a community whose two producers sell under a key with fixed shares.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { unzipSync } from "fflate";
import { expect } from "./expect.mjs";
import { step } from "./journey.mjs";
import { excuseAll } from "./reading_gaps.mjs";

const [CONTRACT, MANAGER] = ["solar.lyon", "lyon.office"];
const EXEMPT = "TVA non applicable, art. 293 B du CGI";
const prm = (number) => `0990000000000${number}`;
const ADDRESS = "1 rue Neuve;69001;Lyon;FR";
const member = (number, name, ids, terms) =>
  `${number};${name};${ADDRESS};${ids};;m${number}@example.org;31/10/2022;${prm(number)};${terms}`;
const LIST = [
  "Numéro d'adhérent;Nom;Rue;Code postal;Ville;Pays;TVA;SIREN;IBAN;Courriel;Date d'entrée;PRM;" +
    "Prix (EUR/kWh);Part (%);Clé depuis;Taux de TVA (%);Exonération de TVA;Accise (EUR/MWh);" +
    "Grille tarifaire;Préfixe de facture;Premier numéro",
  `PMO;Soleil de Lyon;${ADDRESS};;732829320;FR1420041010050500013M02606;pmo@example.org`,
  member(1, "École", ";", ";50;01/10/2022"),
  member(2, "Martin", ";", ";20;01/10/2022"),
  member(8, "Grange", "FR40303265045;303265045", "0,13;;;20;;29,98;;GR-;41"),
  member(9, "Moulin", ";", `0,13;;;0;${EXEMPT};;heures;;`),
].join("\n");
const LAYOUT =
  'coefficients: key\nunit: percent\ndecimals: 1\nfile: parts.txt\nrow: "{meter}={coefficient}"\n';
const calendar = (offPeak) =>
  `grille;plage;prix (EUR/kWh);de;à\nheures;Creuses;${offPeak};11h;14h\nheures;Pleines;0,15;;\n`;

/** A winter day: these kWh by member number in each quarter-hour from noon to one, else 0. */
function meterFile(stage, name, day, kWh) {
  const rows = Array.from({ length: 96 }, (_, slot) => slot).flatMap((slot) =>
    Object.entries(kWh).map(([number, atNoon]) => {
      const start = new Date(Date.parse(`${day}T00:00+01:00`) + slot * 900_000);
      const value = Math.floor(slot / 4) === 12 ? atNoon : 0;
      const sides = number < 8 ? [value, ""] : ["", value];
      return [start.toISOString().replace(".000", ""), prm(number), sides].join();
    }),
  );
  return stage.scratch(name, ["time,meter,consumption,production", ...rows].join("\n"));
}
const READINGS = { 1: 5, 2: 4, 8: 6, 9: 2 };

const row = (page, name) => page.getByRole("row", { name }).first().waitFor();
const fact = (page, word) => page.locator(".facts > div").filter({ hasText: page.t(word) }).locator("dd");

async function sign(page) {
  await page.press("forms.check");
  await page.sees("forms.would_pass");
  await page.press("confirm");
  await page.sees("forms.accepted");
}

async function open(page, name) {
  await page.go(`#/community/${CONTRACT}/members`);
  await page.press(page.getByRole("link", { name, exact: true }));
  await page.getByRole("heading", { level: 1, name }).waitFor();
}

async function apply(stage) {
  const page = await stage.visit({ lang: "fr", at: "#/setup" });
  await page.choose("setup.seller", "producers");
  const typed = { title: "Lyon", name: "rhone", effective: "2022-10-01", vat: "0", fee: "0" };
  for (const [name, text] of Object.entries({ ...typed, "monthly-fee": "2", exemption: EXEMPT }))
    await page.enter(`setup.${name}`, text);
  await step(stage, page, "lyon-setup");
  await page.press("setup.create");
  await page.press("keys.paper.done");
  const link = await page.locator(".command code").textContent();
  await page.go(new URL(link).hash);
  await page.enter("entry.token", stage.token);
  await page.press("entry.token.go");
  await expect(fact(page, "community:terms.seller")).toHaveText("Chaque producteur");
  await expect(fact(page, "community:terms.exemption")).toContainText(EXEMPT);
  await expect(fact(page, "community:terms.monthly_fee").first()).toHaveText(/^2\sEUR/);
  await page.context().close();
  stage.ok("an application with selling producers is for the template community");
}

/** Only a settings file can keep 2022 open for corrections. */
async function setUp(stage) {
  await stage.party(MANAGER);
  const settings = stage.scratch("lyon/lyon.yaml",
    `name: ${CONTRACT}\nterms: {window_months: 120, keep_readings_years: 10}\n`);
  const terms = ["--country=FR", "--effective=2022-10-01", "--vat=0", "--fee=0", "--monthly-fee=2"];
  const seller = ["--template=community", "--seller=producers", `--exemption=${EXEMPT}`];
  await stage.run("community", "new", "lyon", "--no-key", "--dir", dirname(settings), ...terms, ...seller);
  await stage.run("contract", "deploy", join(dirname(settings), "lyon.rules"));
  return stage.signIn(MANAGER, { lang: "fr", at: `#/community/${CONTRACT}/members` });
}

async function members(stage, page) {
  await page.press("community.list");
  await page.upload("community.list.file", stage.scratch("membres.csv", LIST));
  await page.sees("community.list.says", { fresh: 4 });
  await page.sees("community.key.new");
  await row(page, /Grange.*accise\s: 0,02998/);
  await step(stage, page, "lyon-list");
  await page.press("community.change.sign");
  await page.sees("community.list.stored");
  await row(page, /Moulin.*grille\s: heures/);
  await step(stage, page, "lyon-members");
  await open(page, "Moulin");
  await expect(fact(page, "community.vat.title")).toHaveText(/0\s%.*293 B/);
  await open(page, "Grange");
  await expect(fact(page, "member.series.prefix")).toHaveText("GR-");
  await expect(page.locator(".facts > div", { hasText: /Prochain numéro/ })).toContainText("41");
  await page.go(`#/community/${CONTRACT}/key`);
  await page.sees("community.key.current");
  stage.ok("a list's key, taxes, schedule and numbers are previewed, signed and shown");
}

async function readings(stage, page) {
  await page.press("community.tab.import");
  await page.upload("community.files", meterFile(stage, "octobre.csv", "2022-10-31", READINGS));
  await page.choose("community.ask.unit", "kWh");
  await page.press("community.check_again");
  await page.control("community.record").waitFor();
  await expect(page.getByText(/cellules sans relevé/), "a meter fills one of two columns").toHaveCount(0);
  await page.press("community.record");
  await page.locator("[data-receipt]").first().waitFor();
  await page.press("community.to_month");
  await page.sees("community.period.unsettled");
  await page.sees("community.unsettled.schedule", { name: "heures" });
  await step(stage, page, "lyon-unsettled");
  stage.ok("a day that lacks its prices names the schedule, and keeps its month from closing");
}

async function importPrices(stage, page, offPeak) {
  await page.press("community.tab.prices");
  await page.press("community.prices.import");
  await page.upload("community.prices.files", stage.scratch("heures.csv", calendar(offPeak)));
  await page.enter("community.prices.through", "2022-11-30");
  await page.press("community.prices.preview");
}

async function prices(stage, page) {
  await importPrices(stage, page, "0,09");
  await row(page, /octobre 2022 heures.*0,09.*0,15.* 31 0/);
  await page.sees(/11:00–14:00\s*Creuses/);
  await step(stage, page, "lyon-calendar");
  await page.press("community.prices.record");
  await page.sees("community.schedule.through", { month: "novembre 2022" });
  await page.sees("community.recorded");
  stage.ok("a calendar is previewed with its day, and recorded");
}

// Of 8 kWh in each quarter-hour the school gets 4 and Martin 1.6, three quarters of it from Grange.
// The school pays Grange 1.56 + 0.36 excise + 0.38 VAT, Moulin 0.36, and the community 2.00.
async function bill(stage, page) {
  await page.press("community.tab.month");
  await expect(fact(page, "community.period.invoiced.producers")).toHaveText(/^3,71/);
  await page.press("community.coefficients.open");
  await page.choose("community.coefficients.layout", "fr-operation");
  await page.press("community.coefficients.make");
  const keys = await page.saved(page.getByRole("button", { name: /_15_01102022_/ }));
  assert.match(readFileSync(keys.path, "utf8"), /31\/10\/2022 12:00;50,00;20,00/);
  await step(stage, page, "lyon-closing");
  await page.choose("community.coefficients.layout", "own");
  await page.upload("community.layout.file", stage.scratch("format.yaml", LAYOUT));
  await page.press("community.coefficients.make");
  const own = await page.saved(page.getByRole("button", { name: "parts.txt" }));
  assert.equal(readFileSync(own.path, "utf8"), `${prm(1)}=50,0\r\n${prm(2)}=20,0\r\n`);

  await page.press("community.drafts.make");
  await page.sees("community.drafts.files");
  await row(page, /École.*Grange.*2,30/);
  await excuseAll(page);
  await page.press("community.period.close");
  await page.sees("community.period.closed");
  await page.press("community.bills.make");
  await page.sees("community.bills.documents"); // it takes the focus
  await row(page, /École.*La communauté.*2,00\s€$/);
  await step(stage, page, "lyon-invoices");
  const invoice = await page.saved(page.getByRole("button", { name: / GR-\d{4}-0041/ }));
  assert.match(execFileSync("pdftotext", [invoice.path, "-"], { encoding: "utf8" }), /Grange.*Accise/s);
  assert.match((await page.saved(page.getByRole("button", { name: page.t("member.invoices.sales") }).first())).name, /m8-sales\.pdf$/);
  const archive = unzipSync(readFileSync((await page.saved("community.bills.mail")).path));
  assert.ok(invoice.name in archive, "the archive has the producer's invoice");
  assert.ok(`2022-10-${CONTRACT}.m8-sales.eml` in archive, "the producer gets her overview");
  const announced = await page.getByRole("row", { name: /École.*La communauté/ }).first().textContent();
  await page.go(`#/bank/${CONTRACT}/collect`);
  const shown = (await page.field("community.due").inputValue()).replace("1er", "1");
  const midnight = Date.parse(new Date().toISOString().slice(0, 10));
  const coming = Array.from({ length: 90 }, (_, days) => new Date(midnight + days * 86400e3));
  const due = coming.find((day) => day.toLocaleDateString("fr", { dateStyle: "long", timeZone: "UTC" }) === shown);
  assert.ok(due, `the due date is a coming day: ${shown}`);
  const earlier = (days) => new Date(due - days * 86400e3).toLocaleDateString("fr", { dateStyle: "medium", timeZone: "UTC" });
  // Banks can be closed for four days: from Good Friday to Easter Monday.
  assert.ok([0, 1, 2, 3, 4].some((days) => announced.includes(earlier(days))), `${earlier(0)} is the invoice's day, or the next for a bank: ${announced}`);
  await expect(page.getByText(page.t("bank.cause.later"))).toHaveCount(0);
  await page.go(`#/community/${CONTRACT}`);
  stage.ok("coefficients are saved, and the invoices of three sellers are collected on their day");
}

// With 25 %, the school pays Grange 0.78 + 0.18 + 0.19 and Moulin 0.18.
async function correctKey(stage, page) {
  await page.go(`#/community/${CONTRACT}/key`);
  await page.press(page.getByRole("button", { name: /^Modifier/ }));
  await page.enter("community:arg.share", "25");
  await page.enter("arg.reason", "Assemblée <b>");
  await sign(page);
  await page.sees("community.unsettled.shares");
  await step(stage, page, "lyon-key");
  await page.press("community.unsettled.settle");
  await page.sees("community.unsettled.none");
  await expect(page.locator("[data-receipt]"), "also of a spare settle_day").toHaveCount(2);
  await page.sees("community.valid.open");
  await page.sees("community.list.updated");
  await page.press(page.getByRole("link", { name: "octobre 2022" }));
  await excuseAll(page);
  await expect(fact(page, "community.period.invoiced.producers")).toHaveText(/^-1,33/);
  await page.press("community.period.close");
  await page.sees("community.period.closed");
  await page.press("community.tab.books");
  await row(page, /Grange.*20\s%.*10,800\skWh 1,40\s€ 0,32\s€ 0,34\s€ 2,06\s€/);
  await step(stage, page, "lyon-books");
  stage.ok("a key is corrected, settled and billed again, and the books have the producers' taxes");
}

async function outdatedList(stage, page) {
  await page.press("community.tab.members");
  await page.press("community.list");
  await page.upload("community.list.file", stage.scratch("ancienne.csv", LIST));
  await page.sees("période déjà facturée : 2022-10");
  await expect(page.control("community.change.sign")).toHaveCount(0);
  await step(stage, page, "lyon-outdated-list");
  await page.enter("community.past.reason", "Erreur de saisie");
  await page.press("community.check_again");
  await row(page, /École.*25\s%.*50\s%.*rétroactif/);
  await page.control("community.change.sign").waitFor();
  stage.ok("a list that would undo the correction names the billed month, and needs a reason");
}

async function earlierTax(stage, page) {
  await page.press("member.taxes");
  await page.press("member.taxes");
  await expect(page.field("community:arg.excise")).toHaveValue(/^0,02/);
  await page.enter("arg.since", "01/10/2022");
  await expect(page.field("community:arg.excise"), "October had none").toHaveValue("");
  await page.enter(page.getByLabel(/^Motif(?! de)/), "Rescrit");
  await page.press("forms.check");
  await page.sees(/jusqu’au 31 oct\. 2022 inclus\. Dès le 1 nov\. 2022.*accise\s: 0,02/);
  await step(stage, page, "lyon-earlier-tax");
  await page.go(`#/community/${CONTRACT}/members`);
  stage.ok("a tax form begins with the values of its day, and says which entry ends them");
}

async function correctPrices(stage, page) {
  await importPrices(stage, page, "0,08");
  await page.enter("community.prices.reason", "--dry-run <b>");
  await page.press("community.check_again");
  await page.press("community.prices.record");
  await page.sees("community.close_again");
  const pairs = `producteur;acheteur;prix;depuis\n${prm(8)};2;0,11;01/11/2022\n`;
  await page.upload("community.prices.files", stage.scratch("paires.csv", pairs));
  await page.press("community.prices.preview");
  await page.enter("community.prices.reason", "Voisins");
  await page.press("community.check_again");
  await row(page, /Grange.* à Martin.*0,11/);
  await page.press("community.prices.record");
  await page.getByRole("table", { name: page.t("community.pairs") }).getByText("0,11").waitFor();
  await step(stage, page, "lyon-prices");

  await open(page, "Moulin");
  assert.match((await page.saved(page.getByRole("row", { name: /récapitulatif.*octobre 2022/ }).getByRole("button"))).name, /m9-sales\.pdf$/);
  await page.press("member.taxes");
  await page.enter("arg.since", "01/11/2022");
  await page.enter("community:arg.excise", "0,02");
  await page.enter(page.getByLabel(/^Motif(?! de)/), "Loi de finances");
  await sign(page);
  await expect(fact(page, "community.vat.title").first()).toHaveText(/293 B du CGI, accise\s: 0,02\s.*31 oct\. 2022/);
  stage.ok("past prices need a reason, and a changed excise keeps the meter's exemption");
}

async function operatorsShares(stage, page) {
  await page.press("community.tab.import");
  await page.press("community.share_files");
  const shares = meterFile(stage, "parts [1].csv", "2022-11-04", { 1: 1, 2: 3 });
  await page.upload("community.share_files.allocation-files", shares);
  await page.upload("community.files", meterFile(stage, "novembre.csv", "2022-11-04", READINGS));
  await page.press("community.ask.shares");
  await page.press("community.check_again");
  await row(page, /Martin.* 1 16,000\skWh 12,000\skWh/);
  await step(stage, page, "lyon-shares");
  await page.press("community.record");
  await page.press("community.to_month");
  await expect(page.locator(".figure").filter({ hasText: page.t("community.sum.local") })).toContainText("16,");
  stage.ok("the grid operator's shares are recorded from a file of their own");
}

async function otherTerms(stage, page) {
  async function change(button, choices, since) {
    await page.press(button);
    for (const [field, value] of Object.entries(choices)) await page.choose(field, value);
    if (since) await page.enter("arg.since", since);
    await page.enter("arg.reason", "Assemblée");
    await sign(page);
    await page.press("member.close");
  }
  await page.press("community.tab.prices");
  const seller = page.getByRole("row", { name: /Chaque producteur/ });
  await change(seller.getByRole("button"), { "community:arg.who_sells": "community" }, "01/12/2022");
  await expect(seller.getByRole("cell").first()).toHaveText(/^La communauté/);
  await page.press("community.tab.key");
  await change(page.actionIn(page.locator("main"), "member.key.withdraw"), {});
  await page.sees("community.key.default");
  await open(page, "École");
  await change("member.price.by_time", {}, "01/12/2022");
  await expect(fact(page, "community.price")).toHaveText(/^grille\s: heures/);
  await step(stage, page, "lyon-person");
  stage.ok("forms change the seller, withdraw a key and let a meter follow a schedule");
}

export async function lyon(stage) {
  await apply(stage);
  const page = await setUp(stage);
  const firstMonth = [members, readings, prices, bill];
  const corrections = [correctKey, outdatedList, correctPrices, earlierTax];
  for (const task of [...firstMonth, ...corrections, operatorsShares, otherTerms]) {
    await task(stage, page);
  }
}
