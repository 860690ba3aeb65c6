// Shop, customer, board and auditor of `deploy/demo currency`, in French, each with one key.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { buildSync } from "esbuild";
import { confirmBookings, decide } from "./bank_entries.mjs";
import { addDays, isoDay } from "./dues_story/calendar.mjs";
import { expect } from "./expect.mjs";
import { signUp, step } from "./journey.mjs";
import { zoneFarFromMidnight } from "./lab.mjs";
import { boardAdmits, boardAdmitsResident } from "./newcomer.mjs";
import { readQr, scanImage } from "./qr.mjs";
import { play } from "./stage.mjs";

const CONTRACT = "monnaie.galet";
const FRENCH = { lang: "fr" };
const NOTE = '=2 pains; "bio" <b>/é';
const linesOf = ({ path }) => readFileSync(path, "utf8").trim().split("\r\n");
const paid = (page) => page.getByRole("heading", { name: page.t("till.paid"), exact: true });

function dayTotal(shop, text) {
  return shop.locator(".figure", { hasText: shop.t("till.total") }).getByText(text).waitFor();
}

async function statistics(stage) {
  const outfile = stage.scratch("circulation.mjs");
  buildSync({ entryPoints: [join(stage.root, "pages/src/currency/circulation.ts")], outfile });
  const { Circulation } = await import(outfile);
  const all = new Circulation();
  const holder = (party) => ({ account: party, party });
  const five = [0, 1, 2, 3, 4];
  const pay = (month, from, to, amount, category) =>
    all.add({ month, kind: "paid", from: holder(from), to: holder(to), amount, category });
  for (const n of five) all.add({ month: "1", kind: "issued", to: holder(`r${n}`), amount: 900n });
  for (const n of five) pay("1", `r${n}`, `food${n}`, 100n, "food");
  for (const n of five) pay("1", `food${n}`, `farm${n}`, 40n, "farms");
  for (const n of five) pay("1", `r${n}`, "doctor", 7n, "health");
  pay("1", "farm0", "food0", 1n, "food");
  for (const n of five) pay("2", `r${n % 4}`, `food${n}`, 10n, "food");
  const { months, rounds } = all.publish(["1", "2"]);
  assert.deepEqual(Object.fromEntries(months[0].categories), { food: 501n, "": 235n });
  assert.deepEqual([months[1].paid, months[1].categories.size], [undefined, 0]);
  assert.deepEqual(rounds, [535n, 201n]);
  stage.ok("no group of under five payers or payees is published, or left as a difference");
}

async function report(stage) {
  const page = await stage.signIn(stage.story.roles.auditor.party, FRENCH);
  await page.press("report.title");
  const rows = linesOf(await page.saved("my.export")).map((line) => line.split(";").slice(1).join());
  // The only bookshop is pooled with the services; one shop has redeemed.
  for (const row of [
    "Émissions,,1000,00",
    "Paiements,,640,00",
    "Reconversions,,masqué",
    "Catégorie,Alimentation,340,00",
    "Catégorie,Autres,300,00",
    "Utilisation 1,,440,00",
  ]) {
    assert.ok(rows.includes(row), `${row} in ${rows.join("\n")}`);
  }
  await page.sees("31 %");
  await step(stage, page, "currency-report");
  await page.context().close();
  stage.ok("the report has the story's totals");
}

async function ring(shop, amount, note) {
  await shop.enter("my.pay.amount", amount);
  await shop.enter("my.pay.memo", note);
  await shop.press("till.show");
  await shop.sees("till.waiting");
}

async function sale(stage, shop, customer) {
  await dayTotal(shop, "60,00");
  await ring(shop, "12,50", NOTE);
  await shop.reload();
  await shop.sees("till.waiting");
  await step(stage, shop, "currency-till");
  await customer.press("my.scan.pay");
  await step(stage, customer, "currency-scan");
  await scanImage(customer, shop);
  for (const text of ["my.pay.review", "Boulangerie du Port", NOTE]) await customer.sees(text);
  await step(stage, customer, "currency-review");
  await customer.press("my.pay.now");
  for (const [role, page] of Object.entries({ shop, customer })) {
    await paid(page).waitFor();
    await page.locator(".till-display").getByText(NOTE, { exact: true }).waitFor();
    await step(stage, page, `currency-paid-${role}`);
    assert.doesNotMatch(await page.locator("main").innerText(), /67,50|80,00/); // her balance
  }
  await dayTotal(shop, "72,50");
  await shop.press("till.next");
  stage.ok("the customer scans and confirms, and both see the payment with its note");
}

async function failover(stage, shop, customer) {
  await ring(shop, "5", "Tarte");
  await customer.go((await readQr(shop)).replace("/5.00", "/1.00"));
  await customer.press("my.pay.now");
  await shop.sees("till.differs");
  await expect(paid(shop)).toHaveCount(0);
  await paid(customer).waitFor();
  await customer.go(await readQr(shop));
  await customer.sees("my.pay.review");
  // The leader records the payment, and dies before the customer hears of it.
  const leader = await stage.leader();
  let killed;
  const loseReply = async (route) => {
    await route.fetch();
    killed = stage.kill(leader);
    await killed;
    await route.abort();
  };
  await customer.route("**/Submit", loseReply, { times: 1 });
  await customer.press("my.pay.now");
  for (const page of [customer, shop]) await paid(page).waitFor();
  assert.ok(killed);
  await stage.start(leader);
  await shop.press("till.next");
  // Then the node behind the till's own gateway dies while a code is shown.
  await ring(shop, "2", "Café");
  await customer.go(await readQr(shop));
  await customer.sees("my.pay.review");
  await stage.kill("ville");
  await customer.press("my.pay.now");
  for (const page of [customer, shop]) await paid(page).waitFor();
  await stage.start("ville");
  await dayTotal(shop, "79,50");
  await expect(shop.locator(".my-lines > li")).toHaveCount(5);
  stage.ok("too little is not Paid, and each payment appears once although nodes are killed");
}

async function refund(stage, shop, customer) {
  await customer.press("my.overview");
  await customer.sees("60,50");
  const open = () => shop.press(shop.locator("li", { hasText: NOTE }).getByRole("link"));
  await open();
  await shop.sees("my.when");
  await shop.enter("my.pay.amount", "10");
  await step(stage, shop, "currency-refund");
  await shop.press("my.pay.next");
  await shop.press("till.refund.now");
  await shop.sees("till.refunded");
  await customer.sees("70,50");
  await step(stage, customer, "currency-overview");
  await shop.press("till.back");
  await open();
  await shop.sees("my.when");
  await shop.enter("my.pay.amount", "2,51");
  await shop.press("my.pay.next");
  await shop.sees("till.refund.most", { rest: "2,50 GAL" });
  await shop.press("till.back");
  await dayTotal(shop, "69,50");
  const [, ...rows] = linesOf(await shop.saved("till.export.month"));
  const amounts = rows.map((row) => row.split(";")[3]);
  assert.deepEqual(amounts, ["60,00", "12,50", "1,00", "4,00", "2,00", "-10,00"]);
  assert.ok(rows[1].endsWith(`;"'=2 pains; ""bio"" <b>/é"`), rows[1]);
  stage.ok("a refund appears without a reload, is limited to the sale, and is exported");

  await paid(shop).waitFor(); // the last sale, which those refunds do not concern
  await shop.press(shop.locator(".my-lines > li", { hasText: "Café" }).getByRole("link"));
  await shop.sees("my.when");
  await shop.press("my.pay.next");
  await shop.press("till.refund.now");
  await shop.sees("till.refunded");
  await shop.press("till.back");
  await shop.reach("till.show");
  await expect(paid(shop)).toHaveCount(0);
  stage.ok("a sale that is refunded is no longer shown as paid");
}

/** A correction that states a refund names the payee's last payment to the payer. */
async function lastSeen(stage, { payer, payee }) {
  const ledger = await stage.ledger("galet.bureau", { profile: stage.path("as-galet.bureau", "profile.json") });
  const payments = await Array.fromAsync(ledger.rows(CONTRACT, "payment", [payee, payer]));
  return { last_seen: payments.at(-1)?.no ?? 0 };
}

/** Of the sale of 12.50, the shop has refunded 10. The board finds that only 1.00 was due. */
async function correctedSale(stage, shop) {
  const { customer, shop: seller } = stage.story.roles;
  const args = { payer: customer.party, payee: seller.party, no: 1, reason: "Typing error" };
  const amounts = { coins: "12.50 GAL", due: "1.00 GAL", refunded: "10.00 GAL" };
  await dayTotal(shop, "67,50");
  await stage.run(
    ...["submit", CONTRACT, "correct_payment", "--as=galet.bureau", "--as=galet.controle"],
    ...Object.entries({ ...args, ...amounts, ...(await lastSeen(stage, args)) }).map(([name, value]) => `--arg=${name}=${value}`),
  );
  await shop.sees("till.correction");
  await dayTotal(shop, "66,00");
  await shop.press(shop.locator("li", { hasText: NOTE }).getByRole("link"));
  await shop.sees("my.when");
  await shop.enter("my.pay.amount", "1,01");
  await shop.press("my.pay.next");
  await shop.sees("till.refund.most", { rest: "1,00 GAL" });
  await shop.press("till.back");
  stage.ok("the board's correction lowers the takings, and cannot be refunded a second time");
  const again = { payer: seller.party, payee: customer.party, no: 1, coins: "1.50 GAL", due: "0.50 GAL", reason: "Too much" };
  await stage.run(
    ...["submit", CONTRACT, "correct_payment", "--as=galet.bureau", "--as=galet.controle"],
    ...Object.entries(again).map(([name, value]) => `--arg=${name}=${value}`),
  );
  await dayTotal(shop, "67,00");
  const ofRefund = { ...again, no: 2, coins: "10.00 GAL", due: "8.00 GAL", refunded: "0 GAL", ...(await lastSeen(stage, again)) };
  await stage.run(
    ...["submit", CONTRACT, "correct_payment", "--as=galet.bureau", "--as=galet.controle"],
    ...Object.entries(ofRefund).map(([name, value]) => `--arg=${name}=${value}`),
  );
  await dayTotal(shop, "69,00");
  stage.ok("what the board gives back of its correction, or of a refund, counts again");
}

async function payShop(page, name, amount) {
  await page.go("#/my");
  await page.press("my.shops");
  await page.press(page.getByRole("link", { name }));
  await page.enter("my.pay.amount", amount);
  await page.press("my.pay.next");
  await page.press("my.pay.now");
  await paid(page).waitFor();
}

/** The shop has spent what the board takes back, so it owes 3 EUR when it next exchanges coins. */
async function exchangeWithDebt(stage, shop, customer) {
  const { customer: payer, shop: payee } = stage.story.roles;
  await payShop(customer, "Boulangerie du Port", "4");
  await shop.go("#/my");
  const wallet = await shop.locator(".figure strong", { hasText: "GAL" }).first().textContent();
  await payShop(shop, "Épicerie Benali", wallet.replace(/[^\d,]/g, ""));
  const parties = { payer: payer.party, payee: payee.party };
  const args = { ...parties, no: 2, coins: "4.00 GAL", due: "1.00 GAL", refunded: "0 GAL", reason: "Typing error" };
  Object.assign(args, await lastSeen(stage, parties));
  await stage.run(
    ...["submit", CONTRACT, "correct_payment", "--as=galet.bureau", "--as=galet.controle"],
    ...Object.entries(args).map(([name, value]) => `--arg=${name}=${value}`),
  );
  await payShop(customer, "Boulangerie du Port", "2");
  await shop.go("#/my");
  await shop.sees("my.debt");
  await shop.sees("local:history.17");
  await step(stage, shop, "currency-debt");
  await shop.go("#/my/pay");
  await shop.press(shop.locator('.tabs a[href*="redeem"]').first());
  await shop.enter("my.pay.amount", "2");
  await shop.press("my.pay.next");
  await shop.sees("my.pay.before_debt");
  await expect(shop.locator("main")).not.toContainText(shop.t("my.pay.paid_out"));
  await step(stage, shop, "currency-exchange-with-debt");
  stage.ok("an exchange that only pays off a debt promises no payout");
}

async function shops(stage, page) {
  await page.press("my.shops");
  await page.sees("Librairie La Vigie");
  await expect(page.locator(".my-lines > li")).toHaveCount(11);
  await step(stage, page, "currency-shops");
  await page.enter("till.shops.search", "epicerie");
  await page.press(page.getByRole("link", { name: "Épicerie Benali" }));
  await page.enter("my.pay.amount", "3");
  await page.press("my.pay.next");
  await page.press("my.pay.now");
  await paid(page).waitFor();
  await page.press("my.overview");
  for (const text of ["till.top_up", /FR\d\d/]) await page.sees(text);
  await page.locator("main").getByText(stage.story.roles.customer.party).waitFor();
  await page.go("#/circulation");
  await page.sees("problem.others");
  stage.ok("a customer finds shops by name, and the details for topping up");
}

async function board(stage) {
  const page = await stage.signIn(stage.story.roles.board.party, { ...FRENCH, at: "#/" });
  for (const text of ["bank.do.pay", "24,50"]) await page.sees(text);
  await step(stage, page, "currency-board");
  await page.go(`#/cases/${CONTRACT}`);
  await page.sees("975,00");
  await step(stage, page, "currency-funds");
  await page.press("local:tab.members");
  await page.press(page.getByRole("link", { name: "Paul Garnier" }));
  await page.sees("108,00");
  await step(stage, page, "currency-member");
  await page.press("local:event.leave");
  await page.press("confirm");
  await page.locator("[data-receipt]").waitFor();
  await page.go(`#/bank/${CONTRACT}`);
  await page.press("bank.do.pay.sum");
  await page.press("community.order");
  const file = linesOf(await page.saved("bank.download")).join();
  assert.match(file, /24\.50.*Epicerie Benali/s);
  await step(stage, page, "currency-payout");
  stage.ok("the board starts on what is to be paid out, and orders it from the stored list");
  return page;
}

async function newcomer(stage, page) {
  await page.go(`#/cases/${CONTRACT}`);
  await page.press("local:tab.members");
  await page.press("local:event.admit_list");
  await page.upload("arg.list", stage.scratch("liste.csv", "who;name;kind\ngalet.m17;Mamie Rey;private\n"));
  await page.press("forms.check");
  await page.getByLabel(page.t("cases.job.leave_out", { name: "name" })).check();
  await page.press("community.check_again");
  await page.press("confirm");
  await page.sees("community.recorded", { count: 1, all: 1 });
  await page.press("directory.sign");
  await page.sees("directory.stored");
  await page.go("#/person/galet.m17");
  await page.getByRole("heading", { name: "Mamie Rey" }).waitFor();
  await page.go(`#/bank/${CONTRACT}/statement`);
  const daysAgo = (count) => addDays(isoDay(Date.now()), -count); // only recent bookings are listed
  const entries = `${daysAgo(3)};50,00;Mamie;galet.m17\n${daysAgo(2)};9000,00;Mamie;galet.m17\n`;
  const statement = `Date;Montant;Nom;Libellé\n${entries}`;
  await page.upload("community.statement", stage.scratch("releve.csv", statement));
  await page.press("community.mapping.confirm");
  await page.sees("bank.entry.unexchanged", { name: "Mamie Rey" });
  await confirmBookings(page);
  await step(stage, page, "currency-statement");
  await page.go("#/person/galet.m17");
  await page.sees("local:history.22.1.payable");
  await page.go("#/people?q=17");
  await page.getByRole("link", { name: "Mamie Rey" }).waitFor();
  const member = await stage.signIn("galet.m17", FRENCH);
  await member.sees("50,00 GAL");
  stage.ok("a member is admitted from a list, and her transfer is found by its reference");
  return member;
}

async function issue(page, party, ref, amount) {
  await page.go(`#/person/${party}`);
  await page.press("local:event.buy");
  await page.enter("local:arg.ref", ref);
  await page.enter("local:arg.paid", amount);
  await page.press("forms.check");
  await page.press("confirm");
  await page.locator("[data-receipt]").waitFor();
  await page.go(`#/person/${party}`);
}

/** The newcomer has 50 GAL, and 9000 EUR to be paid back. */
async function spendingDuringCorrections(stage, page, member) {
  const balances = page.getByRole("table", { name: page.t("forms.after") });
  async function confirmAfterSpending(amount, button, [before, after]) {
    await balances.getByRole("row", { name: before }).waitFor();
    await member.press("my.shops");
    await member.press(member.getByRole("link", { name: "Épicerie Benali" }));
    await member.enter("my.pay.amount", amount);
    await member.press("my.pay.next");
    await member.press("my.pay.now");
    await paid(member).waitFor();
    await page.press(button);
    await page.sees("outbox.changed");
    await balances.getByRole("row", { name: after }).waitFor();
    await page.press(button);
    await page.locator("[data-receipt]").waitFor();
  }
  await page.go(`#/bank/${CONTRACT}/bookings`);
  await decide(page, /\b50,00.*Mamie Rey/, { who: "Paul Garnier" });
  await confirmAfterSpending("20", "community.book", [/ 0,00\sGAL 9\s000,00/, / 0,00\sGAL 8\s980,00/]);
  await issue(page, "galet.m17", "cash-0", "500");
  await page.press(page.getByRole("link", { name: page.t("local:event.reverse_top_up") }));
  await confirmAfterSpending("300", "confirm", [/ 0,00\sGAL 8\s980,00/, / 0,00\sGAL 8\s680,00/]);
  stage.ok("a correction shows her balances afterwards, and asks again if she spends meanwhile");
}

async function wrongTopUp(stage, page, party) {
  await issue(page, party, "cash-1", "500");
  await issue(page, party, "cash-2", "50");
  await page.sees("550,00 GAL");
  const wrong = page.getByRole("table", { name: page.t("local:view.top_ups") }).getByRole("row", { name: /cash-1/ });
  const reverse = wrong.getByRole("link", { name: page.t("local:event.reverse_top_up") });
  await page.sees("Nederlands");
  await page.sees("details.waiting");
  await expect(page.locator("main")).not.toContainText("contestez"); // the board cannot dispute an account
  await step(stage, page, "currency-top-ups");
  await page.press(reverse);
  await page.locator(".review").getByText("500,00").first().waitFor();
  await expect(page.locator(".review")).toContainText(page.t("local:arg.booked")); // no bank saw this cash
  await step(stage, page, "currency-reversal");
  await page.press("confirm");
  await page.locator("[data-receipt]").waitFor();
  await page.go(`#/person/${party}`);
  await page.locator(".figure").getByText(/^50,00\sGAL$/).waitFor();
  await expect(wrong).toBeVisible();
  await expect(reverse).toHaveCount(0);
  await step(stage, page, "currency-reversed");
  stage.ok("a top-up of 500 instead of 50 is corrected on her page, and reversed only once");
}

await play(
  async (stage) => {
    await statistics(stage);
    await report(stage);
    const shop = await stage.signIn(stage.story.roles.shop.party, FRENCH);
    const customer = await signUp(stage, stage.story.roles.customer, FRENCH);
    for (const part of [sale, failover, refund, correctedSale]) await part(stage, shop, customer);
    await shops(stage, customer);
    const office = await board(stage);
    const member = await newcomer(stage, office);
    await spendingDuringCorrections(stage, office, member);
    await boardAdmits(stage, office, CONTRACT, "galet.m18");
    await wrongTopUp(stage, office, "galet.m18");
    await boardAdmitsResident(stage, office, CONTRACT);
    await exchangeWithDebt(stage, shop, customer);
  },
  { story: "currency", zone: zoneFarFromMidnight() }, // it checks one day's totals
);
