// A treasurer keeps a community's books in the pages, with her own key and under strict reads.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { copyFileSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { confirmBookings, decide, pressInRow } from "./bank_entries.mjs";
import { expect } from "./expect.mjs";
import { step } from "./journey.mjs";
import { play } from "./stage.mjs";
import { excuseAll } from "./reading_gaps.mjs";

const [CONTRACT, MANAGER, ANNA] = ["solar.hill", "hill.office", "solar.hill.m1"];
const [BEN, BATCH] = ["solar.hill.m2", "DD000000-1-ABCDEF"];
const TODAY = new Date().toISOString().slice(0, 10);
const daysAgo = (count) => new Date(Date.parse(TODAY) - count * 864e5).toISOString().slice(0, 10);
const REJECTION = `<Document><CstmrPmtStsRpt>
<OrgnlGrpInfAndSts><OrgnlMsgId>${BATCH}</OrgnlMsgId></OrgnlGrpInfAndSts>
<OrgnlPmtInfAndSts><OrgnlPmtInfId>${BATCH}</OrgnlPmtInfId><TxInfAndSts>
<OrgnlEndToEndId>${BATCH}-1</OrgnlEndToEndId><TxSts>RJCT</TxSts>
<StsRsnInf><Rsn><Cd>AC04</Cd></Rsn></StsRsnInf>
</TxInfAndSts></OrgnlPmtInfAndSts></CstmrPmtStsRpt></Document>`;
const ADDRESS = "Main Street 1;4020;Linz;AT;ATU12345675";
const LIST = [
  "Member number;Name;Street;Postcode;City;Country;VAT number;IBAN;Meter;Price;" +
    "Consumer price;Opening balance;Opening day",
  `Community;Hill Energy;${ADDRESS};AT611904300234573201;;;;;`,
  `1;Anna Huber;${ADDRESS};;AT0001;;0.08;31.20;2022-09-30`,
  `2;Ben Maier;${ADDRESS};DE89370400440532013000;AT0002;;;;`,
  `9;Sun Farm;${ADDRESS};;AT0009;0.10;;;`,
].join("\n");
const READINGS = `time,meter,consumption,production
2022-10-04T12:00:00+02:00,AT0001,100,
2022-10-04T12:00:00+02:00,AT0002,100,
2022-10-04T12:00:00+02:00,AT0009,,200
`;

const pdfText = ({ path }) =>
  execFileSync("pdftotext", ["-layout", path, "-"], { encoding: "utf8" });
const row = (page, name) => page.getByRole("row", { name }).first().waitFor();

async function balanceOf(stage, party) {
  const profile = stage.scratch("office/profile.json");
  const shown = await stage.run("account", "show", `${CONTRACT}/wallet[${party}]`, { profile });
  return /-?[\d.]+ EUR/.exec(shown)[0];
}

function shows(page, word, value) {
  const items = page.locator(".figure, .facts > div").filter({ hasText: page.t(word) });
  return items.filter({ hasText: value }).first().waitFor();
}

/** Goes from a filled form to its outcome. `review` runs before she signs. */
async function sign(page, review) {
  await page.press("forms.check");
  await page.sees("forms.would_pass");
  await review?.();
  await page.press("confirm");
  await page.sees("forms.accepted");
}

async function open(page, name) {
  await page.go(`#/community/${CONTRACT}/members`);
  await page.press(page.getByRole("link", { name, exact: true }));
  await page.getByRole("heading", { level: 1, name }).waitFor();
}

async function setUp(stage) {
  await stage.party(MANAGER);
  const yaml = `name: ${CONTRACT}\nterms: {window_months: 120, keep_readings_years: 10}\n`;
  const settings = stage.scratch("hill/hill.yaml", yaml);
  const terms = ["--country=AT", "--effective=2022-10-01", "--price=0.12", "--fee=0"];
  await stage.run("community", "new", "hill", "--no-key", "--dir", dirname(settings), ...terms);
  await stage.run("contract", "deploy", join(dirname(settings), "hill.rules"));
  return stage.signIn(MANAGER, { at: `#/community/${CONTRACT}/members` });
}

async function moveIn(stage, page) {
  await page.press("community.list");
  await page.upload("community.list.file", stage.scratch("members.csv", LIST));
  await row(page, /Anna Huber.*the community’s price.*own price: 0\.08/);
  await row(page, /Anna Huber.*nothing to pay.*owes €31\.20.*30 Sept? 2022/);
  const admissions = page.getByRole("table", { name: page.t("community.list.table") });
  await expect(admissions.locator("tbody tr")).toHaveCount(3);
  await step(stage, page, "books-list");
  await page.press("community.change.sign");
  await page.sees("community.recorded", { count: 5, all: 5 });
  await page.sees("community.list.stored");
  await row(page, /Anna Huber 1 AT0001.*own price: 0\.08.*owes €31\.20/);
  await page.press("community.tab.members");
  await shows(page, "community.books.debts", "€31.20");
  await step(stage, page, "books-members");

  await page.press("community.tab.books");
  await page.press("community:event.set_first_number");
  await page.choose("community:arg.set_first_number.side", "used");
  await page.enter("community:arg.set_first_number.first", "318");
  await sign(page);
  stage.ok("the list's own price and opening balance are shown and recorded");
}

async function close(stage, page) {
  const headings = ["time", "meter", "consumption", "production"];
  const columns = headings.map((one) => `--column=${one}=${one}`);
  const layout = [...columns, "--unit=kWh", "--stamped=start", "--step=15", "--plausible"];
  const where = ["--points", stage.scratch("members.csv"), "--as", MANAGER];
  const profile = stage.scratch("office/profile.json");
  await stage.run("party", "write-profile", MANAGER, "--dir", dirname(profile));
  copyFileSync(await stage.party(MANAGER), join(dirname(profile), `${MANAGER}.key`));
  const file = stage.scratch("october.csv", READINGS);
  await stage.run("community", "import", "readings", CONTRACT, file, ...where, ...layout, { profile });
  await page.press("community.tab.month");
  await page.locator(".community-gaps > li", { hasText: /Ben Maier.*missing \(days 1–\u206031\)/ }).first().waitFor();
  await page.sees(/not billed, because the amounts depend on readings/);
  await expect(page.control("community.period.close")).toHaveCount(0);
  await step(stage, page, "books-closing");
  await excuseAll(page);
  await page.press("community.period.close");
  await page.sees("community.period.closed");
  stage.ok("closing leaves out the members with missing readings, until their meters are ticked");
}

// Anna owes 31.20 + 9.60 EUR, and Ben 14.40 EUR. The invoices have 4.00 EUR of VAT,
// and her opening balance, which is written off first, has none.
async function writeOff(stage, page) {
  const forecast = (now, after) => page.sees(`Now: owes €${now}. Afterwards: owes €${after}.`);
  await open(page, "Anna Huber");
  await shows(page, "community.balance", "owes €40.80");
  await shows(page, "community.overdue", "€31.20");
  await page.getByRole("heading", { name: /^AT0001/ }).waitFor();
  await row(page, /Invoice .*-0318.*October 2022.*€9\.60/);
  const invoice = await page.saved(page.getByRole("button", { name: /-0318/ }));
  assert.match(pdfText(invoice), /Anna Huber.*9\.60/s);
  await step(stage, page, "books-person");
  await page.press("community:choice.write_off");
  await expect(page.field("community:arg.adjust.amount")).toHaveValue("40.80");
  await page.enter("community:arg.adjust.amount", "12");
  await page.enter("arg.reason", "Hardship <b>");
  await step(stage, page, "books-adjust");
  await sign(page, () => forecast("40.80", "28.80"));
  await page.go(`#/community/${CONTRACT}/adjustments`);
  await shows(page, "community:choice.write_off", "€12.00");
  await page.press(page.getByRole("button", { name: /^Change.*Hardship/ }));
  await page.enter("community:arg.adjust.amount", "6");
  await sign(page, async () => {
    await forecast("28.80", "34.80");
    await step(stage, page, "books-change");
  });
  await row(page, /Write-off.*Hardship <b>.*-€6\.00/);
  stage.ok("a write-off is reviewed with its effect on the balance, and changed");
}

async function readBooks(stage, page) {
  await page.press("community.tab.books");
  await shows(page, "community.vat.declare", "€4.00");
  await row(page, /Sales, 20\s%.*€20\.00.*€4\.00/);
  await row(page, /Anna Huber.*€34\.80.*€25\.20/);
  await shows(page, "community.books.debts", "€49.20");
  await shows(page, "community.books.credits", "€20.00");
  const journal = async () => readFileSync((await page.saved("community.bills.journal")).path, "utf8");
  assert.match(await journal(), /-0318/);
  await page.press("community.books.numbers");
  await page.enter(page.getByRole("textbox", { name: "Members", exact: true }), "2000");
  await page.press("community.books.numbers.save");
  await expect.poll(journal).toMatch(/,2000,Members,/);
  assert.match((await page.saved("community.bills.xlsx")).name, /^books-\d{4}\.xlsx$/);

  await page.choose("community.letters.kind", "reminders");
  await page.press("community.letters.make");
  await page.sees("community.letters.made.one", { sum: "€25.20" });
  const reminder = pdfText(await page.saved("community.letters.save.one"));
  assert.match(reminder, /Anna Huber.*Payment reminder/s);
  await step(stage, page, "books");

  await page.press("community.vat.record");
  await expect(page.field("arg.amount")).toHaveValue("4.00");
  await page.enter("arg.amount", "-1");
  await page.enter("arg.reason", "Refund");
  await sign(page);
  await page.sees("community.vat.declared", { sum: "-€1.00" });

  await page.choose("community.books.period", "days");
  await page.enter("community.first_day", "2022-09-01");
  await page.enter("arg.last_day", "2022-10-31");
  await page.press("community.books.show");
  await shows(page, "community.books.debts", "€31.20");
  stage.ok("the books have the VAT, the open amounts and the letters, and record a refund");
}

async function readOnlyHers(stage, page) {
  const replies = [];
  const keep = async (request) => replies.push(`${await (await request.response()).body()}`);
  await page.go("#/keys");
  await page.getByRole("heading", { level: 1, name: page.t("keys.title") }).waitFor();
  page.on("requestfinished", keep);
  await page.go(`#/person/${ANNA}`);
  for (const text of ["AT0001", "-0318", "community.sum.local"]) await page.sees(text);
  page.off("requestfinished", keep);
  const all = replies.join("");
  assert.ok(all.includes(ANNA), "the replies name parties in plain text");
  assert.doesNotMatch(all, /hill\.m[29]|AT000[29]/);
  assert.ok(all.length < 100_000, `${all.length} bytes`);
  stage.ok(`her page reads ${all.length} bytes, and no row of another member`);
}

async function writeToOne(stage, page) {
  await open(page, "Ben Maier");
  await page.press("my.statement");
  await page.press("member.letter.make");
  await page.sees("community.letters.made.one", { sum: "€14.40" });
  await expect(page.control("member.remind"), "nothing of his is overdue").toHaveCount(0);
  await open(page, "Anna Huber");
  await page.press("member.remind");
  await page.press("confirm");
  await page.sees("forms.accepted");
  await page.press("member.letter.make");
  await page.sees("community.letters.made.one", { sum: "€25.20" });
  await step(stage, page, "books-reminder");
  await page.go(`#/community/${CONTRACT}/members`);
  stage.ok("a statement and a reminder are made from the member's page");
}

async function importStatement(stage, page, ...rows) {
  const statement = ["Booking date;Amount;Balance;Name;IBAN;Reference", ...rows, ""].join("\n");
  await page.go(`#/bank/${CONTRACT}`);
  await page.press("bank.reconcile");
  await page.upload("community.statement", stage.scratch("bank.csv", statement));
}

const BENS_PAYMENT = `${daysAgo(40)};14.40;114.40;Ben Maier;DE89370400440532013000;Power`;

async function takeOut(stage, page) {
  await importStatement(stage, page, BENS_PAYMENT);
  await page.press("community.mapping.confirm");
  await confirmBookings(page);
  assert.equal(await balanceOf(stage, BEN), "0.00 EUR");
  await page.go(`#/person/${BEN}`);
  await page.press("bank:event.bank_correct");
  await row(page, /€14\.40.*Ben Maier.*payment received/);
  await step(stage, page, "books-bookings");
  await decide(page, /€14\.40/, { kind: "community.decide.skip" });
  await row(page, /Ben Maier.*-€14\.40.*booking reversed/);
  await confirmBookings(page);
  await page.go(`#/person/${BEN}`);
  await row(page, /Returned or reversed.*-€14\.40/);
  await page.go(`#/community/${CONTRACT}/members`);
  await row(page, /Ben Maier.*owes €14\.40/);
  assert.equal(await balanceOf(stage, BEN), "-14.40 EUR");
  stage.ok("a booked payment is taken out again, without its statement");
}

function submit(stage, event, ...values) {
  const profile = stage.scratch("office/profile.json");
  const args = values.map((one) => `--arg=${one}`);
  return stage.run("submit", CONTRACT, event, "--as", MANAGER, ...args, { profile });
}

async function returnedPayment(stage, page) {
  const returned = ["ref=back", "of=debit", `booked=${TODAY}`, "return_code=AM04"];
  await submit(stage, "bank_received", "ref=debit", `who=${BEN}`, "amount=7 EUR", `booked=${TODAY}`);
  await submit(stage, "bank_returned", ...returned);
  await page.go(`#/person/${BEN}`);
  await row(page, /Returned by the bank.*Not enough money.*-€7\.00/);
  await row(page, /Received €7\.00/);
  await step(stage, page, "books-returned-person");
  stage.ok("a payment and its return are one row each, with the reason in words");

  const ben = await stage.signIn(BEN, { at: "#/" });
  await ben.sees(/Please transfer €14\.40/); // the returned €7.00 do not count
  await step(stage, ben, "books-returned-home");
  await ben.go("#/my/account");
  await ben.sees("my.why.debit_returned", { reason: ben.t("bank.reason.AM04") });
  await ben.sees("my.why.bank_undo");
  await ben.context().close();
  stage.ok("he is asked for the whole amount, and his account tells a return from a correction");
}

async function paidMeanwhile(stage, page) {
  const due = new Date(Date.now() + 7 * 86_400_000).toISOString().slice(0, 10);
  await submit(stage, "bank_order", "batch=EARLY", "way=collect", `due=${due}`, `whom=["${BEN}"]`);
  await submit(stage, "bank_received", "ref=part", `who=${BEN}`, "amount=0.55 EUR", `booked=${TODAY}`);
  await page.go("#/");
  await page.press(page.getByRole("link", { name: page.t("bank.task.excess", { count: 1 }) }));
  await page.sees(/Ben Maier.*€14\.40 on .*still owed: €13\.85/);
  await step(stage, page, "books-excess");
  await page.press("bank.withdraw.order");
  await page.press("confirm");
  await page.sees("community.recorded", { count: 1, all: 1 });
  await submit(stage, "bank_returned", "ref=part-back", "of=part", `booked=${TODAY}`);
  stage.ok("a debit that a transfer has overtaken is a task, which leads to its withdrawal");
}

async function rejectedDebit(stage, page) {
  const order = [`batch=${BATCH}`, "way=collect", `due=${TODAY}`, `whom=["${BEN}"]`];
  await submit(stage, "bank_order", ...order);
  await page.go(`#/bank/${CONTRACT}/statement`);
  await page.upload("community.statement", stage.scratch("status.xml", REJECTION));
  await row(page, /Ben Maier.*The account is closed.*will be withdrawn/);
  await confirmBookings(page);
  await page.go("#/");
  await page.press(page.getByRole("link", { name: page.t("bank.task.failed", { count: 1 }) }));
  await row(page, /Ben Maier.*The account is closed.*On hold.*€14\.40.*another account/);
  const correct = page.control("bank.failed.correct");
  await expect(correct).toHaveAttribute("href", `#/person/${BEN}`);
  await page.press(correct);
  await page.getByRole("heading", { level: 1, name: "Ben Maier" }).waitFor(); // the bank's page has that row too
  await row(page, /The account is closed.*On hold.*€14\.40.*another account/);
  await step(stage, page, "books-rejected-person");
  const letter = pdfText(await page.saved("bank.failed.letter"));
  assert.match(letter, /returned our direct debit of €14\.40.*AT61/s);
  stage.ok("a rejected debit is a task and a record on his page, with its reason and a letter");
}

const TODAYS_LINES = [
  `${TODAY};14.40;128.80;MAIER Ben;AT026000000001349870;Thank you`,
  `${TODAY};2.00;130.80;HUBER Anna;;Cake`,
  `${TODAY};1.00;131.80;Sun Farm;;Eggs`,
  `${TODAY};9.00;140.80;Granny;AT483200000012345864;For both`,
  `${TODAY};3.00;143.80;Stranger;;Rent`,
];

async function suggestions(stage, page) {
  await importStatement(stage, page, `${TODAY};200.00;314.40;Wrong file;;Never saved`);
  await page.reach("community.book"); // it is not among the five that wait below
  await importStatement(stage, page, ...TODAYS_LINES);
  await page.sees("bank.statement.recorded", { number: 5 });
  await step(stage, page, "books-statement");
  await confirmBookings(page);
  assert.equal(await balanceOf(stage, BEN), "-14.40 EUR");
  await page.go(`#/bank/${CONTRACT}`);
  await page.sees("bank.failed.held");
  await page.go("#/");
  await page.press(page.getByRole("link", { name: page.t("bank.task.unbooked", { count: 5 }) }));
  await row(page, /MAIER Ben.*AT02.*Thank you.*€14\.40.*Ben Maier/);
  await shows(page, "bank.balance.bank", "€143.80");
  await shows(page, "bank.balance.ledger", "€114.40");
  await shows(page, "bank.balance.waiting", "€29.40");
  await expect(page.control("community.book")).toHaveCount(0);
  await step(stage, page, "books-waiting");
  stage.ok("lines wait with their texts beside the balances, and no suggestion is booked unasked");

  const colleague = await stage.signIn(MANAGER, { at: `#/bank/${CONTRACT}/statement` });
  await decide(colleague, /MAIER Ben/, { shares: [["Anna", "4.40"], ["Ben", "10"]] });
  await colleague.reach("community.book");
  await page.press(page.getByRole("checkbox", { name: /^Sun Farm/ }));
  await page.press(page.getByRole("button", { name: page.t("bank.waiting.accept", { count: 2 }) }));
  await row(page, /Ben Maier.*€14\.40.*payment received/);
  await row(page, /Anna Huber.*€2\.00.*payment received/);
  await step(stage, page, "books-accepted");
  await confirmBookings(page);
  await shows(page, "bank.balance.waiting", "€13.00");
  await colleague.press("community.book");
  await colleague.sees("outbox.changed");
  await colleague.sees("bank.entry.meanwhile");
  await colleague.context().close();
  assert.equal(await balanceOf(stage, BEN), "0.00 EUR");
  stage.ok("one signature books the ticked suggestions, and a colleague's decision is not booked too");
}

async function decisions(stage, page) {
  const anna = await balanceOf(stage, ANNA);
  await page.press("bank.bookings");
  await pressInRow(page, /HUBER Anna/, "bank.entry.undo");
  await row(page, /Anna Huber.*-€2\.00.*booking reversed/);
  await confirmBookings(page);
  await row(page, /HUBER Anna.*Cake.*was undone/);
  assert.equal(Number.parseFloat(await balanceOf(stage, ANNA)).toFixed(2), (Number.parseFloat(anna) - 2).toFixed(2));
  stage.ok("an undone line waits again, with its text");

  for (const name of [/HUBER Anna/, /Sun Farm.*Eggs/, /Stranger/]) {
    await decide(page, name, { kind: "community.decide.skip" });
    await page.sees("bank.entry.check");
  }
  async function audit() {
    await step(stage, page, "books-split");
    await page.enter(page.getByRole("searchbox", { name: page.t("community.split.who", { number: 2 }) }), "135");
    await page.sees("list.none"); // nobody has this number, unlike Anna's 01
  }
  await decide(page, /Granny/, { shares: [["01", "4"], ["Ben", "5"]], audit });
  await page.sees("community.equal");
  await confirmBookings(page);
  await page.press("shell.back");
  await shows(page, "bank.unbooked", "€0.00");
  await shows(page, "bank.failed.to_follow_up", "€0.00");
  stage.ok("his transfer settles the rejected debit; other entries are split and left out");

  assert.equal(await balanceOf(stage, BEN), "5.00 EUR");
  await page.go(`#/letters/${CONTRACT}`);
  await row(page, /Ben Maier.*Statement or reminder.*Outdated/);
  await step(stage, page, "books-outdated");
  stage.ok("the letter that asked him to pay is outdated");

  await importStatement(stage, page, ...TODAYS_LINES);
  await page.sees("bank.statement.there", { number: 5 });
  await page.press("bank.bookings");
  await row(page, /Stranger.*€3\.00.*not in these books/);
  await expect(page.control("community.book")).toHaveCount(0);
  stage.ok("the statement books nothing again");
}

async function gapAndConflict(stage, page) {
  const first = `${daysAgo(60)};20.00;90.00;Town hall;;Grant`;
  await importStatement(stage, page, first);
  await shows(page, "bank.balance.gap", "€10.00");
  await confirmBookings(page);
  await page.go("#/");
  await page.press(page.getByRole("link", { name: page.t("bank.task.gap") }));
  await page.sees("bank.gap", { sum: "€10.00" });
  await step(stage, page, "books-gap");
  await page.press("bank.gap.skip");
  await page.sees("bank.gap.skipping");
  await confirmBookings(page);
  await shows(page, "bank.balance.gap.skipped", "€10.00");
  await importStatement(stage, page, `${daysAgo(50)};10.00;100.00;Ben Maier;DE89370400440532013000;Power`);
  await confirmBookings(page);
  await shows(page, "bank.balance.ledger", "€123.80");
  await expect(page.getByText(page.t("bank.balance.gap.skipped"))).toHaveCount(0);
  assert.equal(await balanceOf(stage, BEN), "15.00 EUR");
  stage.ok("a missing statement is a task; its gap can be accepted, and closes when it is imported");

  const corrected = [`${daysAgo(50)};6.00;96.00;Club;;Hall`, `${daysAgo(50)};4.00;100.00;Choir;;Hall`];
  await importStatement(stage, page, first, ...corrected, BENS_PAYMENT);
  await page.sees("bank.conflict.day_differs", { file: "bank.csv" });
  await expect(page.getByRole("table", { name: page.t("bank.conflict.recorded") })).toContainText("€10.00");
  await expect(page.getByRole("table", { name: page.t("bank.conflict.rows") })).toContainText("Choir");
  await expect(page.control("community.book")).toHaveCount(0);
  await page.press("bank.replace");
  await step(stage, page, "books-conflict");
  await page.press("bank.replace.preview");
  await row(page, /Ben Maier.*-€10\.00.*booking reversed/);
  await step(stage, page, "books-replacing");
  await confirmBookings(page);
  await row(page, /Choir.*Hall.*€4\.00/);
  await shows(page, "bank.balance.waiting", "€30.00");
  assert.equal(await balanceOf(stage, BEN), "5.00 EUR");
  stage.ok("a conflict lists both sides, and replacing undoes the booking of the wrong line");
}

async function correctPrices(stage, page) {
  await page.press("community.tab.prices");
  const vat = page.getByRole("row", { name: page.t("community:terms.vat") });
  await page.press(vat.first().getByRole("button"));
  await expect(page.field("community:arg.set_prices.vat_rate")).toHaveValue("20");
  await page.enter("arg.since", "1.11.2022");
  await page.enter("arg.reason", "Typo");
  await page.enter("community:arg.set_prices.vat_rate", "10");
  await step(stage, page, "books-prices");
  await sign(page, async () => {
    await page.sees(/Until then: 20(\.0+)?\s?%/); // the contract's own value: no row has set it
    await page.sees(/New: 10(\.0+)?\s?%/);
  });
  await expect(vat.first()).toContainText(/10\s%.*20\s% until 31 Oct 2022/);
  await open(page, "Ben Maier");
  await page.press("member.price.change");
  await page.enter("arg.since", "1.11.2022");
  await page.enter("community:arg.set_meter_price.price", "0.09");
  await page.enter("arg.reason", "Social tariff");
  await sign(page, () => page.sees("Ben Maier (AT0002)"));
  await shows(page, "community.price", /own price: 0\.09/);
  await step(stage, page, "books-own-price");
  stage.ok("a corrected VAT rate and a meter's own price are shown as in force");
}

async function leave(stage, page) {
  for (const [button, day, shown] of [
    ["member.leave", "30.11.2022", "until 30 Nov 2022"],
    ["member.leave.correct", "31.12.2022", "until 31 Dec 2022"],
  ]) {
    await page.press(button);
    await page.enter("arg.last_day", day);
    await sign(page);
    await shows(page, "community.presence", shown);
    await page.press("member.close");
  }
  await page.press("member.resume");
  await sign(page);
  await shows(page, "community.presence", /yes$/);
  await page.go(`#/community/${CONTRACT}/members/import`);
  await page.upload("community.list.file", stage.scratch("old.csv", LIST));
  await row(page, /Ben Maier \(AT0002\).*own price: 0\.09.*the community’s price/);
  stage.ok("a departure is corrected and cancelled, and the old list shows what it would undo");
}

async function cancel(stage, page) {
  await page.press("community.tab.adjustments");
  await page.press(page.actionIn(page.getByRole("row", { name: /Hardship/ }), "community.adjust.cancel"));
  await page.sees("Now: owes €34.80. Afterwards: owes €40.80.");
  await page.press("confirm");
  await page.sees("forms.accepted");
  await expect(page.getByRole("row", { name: /Hardship/ })).toHaveCount(0);

  const member = await stage.signIn(ANNA, { lang: "fr", at: "#/my/account" });
  await member.sees("Abandon de créance : Hardship <b>");
  await member.sees("Modifié : Abandon de créance, Hardship <b>");
  await member.sees("Annulé : Abandon de créance, Hardship <b>");
  const statement = pdfText(await member.saved("my.statement.save"));
  assert.match(statement, /Anna Huber.*Relevé de compte.*40,80/s);
  await step(stage, member, "books-member");
  await member.context().close();
  stage.ok("an adjustment is cancelled; the member sees each reason, and saves her statement");
}

async function closeBooks(stage, page) {
  await open(page, "Anna Huber");
  await page.press("member.deposit");
  await page.enter("community:arg.set_deposit.amount", "100");
  await sign(page, () => page.sees("Now: owes €40.80. Afterwards: owes €140.80."));
  await shows(page, "member.deposit", "€100.00");
  await page.go(`#/community/${CONTRACT}/books`);
  await page.choose("community.books.period", "days");
  await page.enter("community.first_day", "2022-01-01");
  await page.enter("arg.last_day", "2022-12-31");
  await page.press("community.books.show");
  await shows(page, "community.books.debts", "€31.20");
  await page.sees("community.books.not_closed");
  await page.press("bank:event.close_books");
  await page.press("forms.check");
  await page.press("confirm");
  await page.sees("community.books.closed", { day: "31 Dec 2022" });
  await step(stage, page, "books-closed");
  stage.ok("a deposit is charged, and the books are closed through the end of the range shown");
}

async function laterPayment(stage, page) {
  const day = (ahead) => new Date(Date.now() + ahead * 864e5).toISOString().slice(0, 10);
  await submit(stage, "bank_received", "ref=later", `who=${ANNA}`, "amount=11.11 EUR", `booked=${day(5)}`);
  const owed = (await balanceOf(stage, ANNA)).match(/[\d.]+/)[0];
  await page.go(`#/community/${CONTRACT}/books`);
  await page.choose("community.books.period", "days");
  await page.enter("community.first_day", day(-1));
  await page.enter("arg.last_day", day(2));
  const reported = page.waitForResponse((reply) => reply.request().postData()?.includes(day(2)));
  await page.press("community.books.show");
  await reported;
  await row(page, new RegExp(`Anna Huber.*€${owed}`));
  stage.ok("today's open amounts are the members' balances, also with a payment dated after the range");
}

async function firstVersion(stage) {
  await stage.party("pmo.roquefort");
  await stage.run("contract", "deploy", join(stage.root, "contracts/released/0.3/community.rules"));
  const member = ["--arg=owner=ann", "--arg=meter=flat", "--as", "pmo.roquefort"];
  await stage.run("submit", "solar.community", "admit", ...member);
  const payment = ["--arg=ref=b1", "--arg=who=ann", "--arg=amount=12.50 EUR", `--arg=booked=${TODAY}`];
  await stage.run("submit", "solar.community", "bank_received", ...payment, "--as", "pmo.roquefort");
  const page = await stage.signIn("pmo.roquefort", { lang: "nl", at: "#/" });
  await page.press(page.locator(".tasks a", { hasText: page.t("upgrade.task") }));
  const command = "concordat proposal new upgrades community --contract solar.community --repair";
  await page.sees(command);
  await row(page, /ann.*12,50/);
  await expect(page.control("community.tab.import")).toHaveCount(0);
  await step(stage, page, "books-first-version");
  await page.go("#/person/ann");
  await shows(page, "community.balance", "12,50");
  await page.press("member.leave");
  await page.sees(command);
  await expect(page.control("forms.check")).toHaveCount(0);
  await step(stage, page, "books-first-version-person");
  await page.go("#/bank/solar.community/pay");
  await page.sees(command);
  const ann = await stage.signIn("ann", { at: "#/my/account" });
  await ann.sees("€12.50");
  stage.ok("version 1 of the contract shows its balances, offers nothing to sign, and names the upgrade");
}

await play(async (stage) => {
  const page = await setUp(stage);
  const year = [moveIn, close, writeOff, readBooks, readOnlyHers, writeToOne, takeOut];
  for (const task of [...year, correctPrices, leave, cancel, closeBooks]) {
    await task(stage, page);
  }
  await returnedPayment(stage, page);
  await paidMeanwhile(stage, page);
  await rejectedDebit(stage, page);
  await suggestions(stage, page);
  await decisions(stage, page);
  await gapAndConflict(stage, page);
  await laterPayment(stage, page);
  await firstVersion(stage);
});
