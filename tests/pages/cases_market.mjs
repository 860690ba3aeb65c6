// A trader orders for a range of hours; the seller is paid for what her meter shows.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { link, rowsOf, signAndReturn, submit } from "./cases_steps.mjs";
import { expect } from "./expect.mjs";
import { signUp, step } from "./journey.mjs";
import { officeAdds } from "./newcomer.mjs";

const MARKET = "marche.canal";

export async function placeOrders(stage, page, operator) {
  const { slots } = stage.story;
  await page.press(link(page, page.t("market:title")));
  await page.press("market:event.buy");
  await page.choose("market:arg.first", slots[5]);
  await page.choose("market:arg.end", slots[5]);
  await page.enter("market:arg.buy.energy", "100");
  await page.enter("market:arg.buy.limit", "0,20");
  await page.press("forms.check");
  await page.sees("cases.each.none");
  await page.choose("market:arg.end", slots[9]);
  await page.press("forms.check");
  await page.sees("forms.no_funds"); // 50 EUR cover only two of the four
  await page.control("forms.change").and(page.locator(".primary")).waitFor();
  await page.press("confirm");
  await page.sees("forms.rejected");
  await page.sees("forms.no_funds");
  await page.reload();
  await page.locator("dd", { hasText: /^100\skWh$/ }).first().waitFor();
  await page.press("outbox.close");
  await page.enter("market:arg.buy.energy", "3");
  await step(stage, page, "market-order");
  await page.press("forms.check");
  await page.sees("forms.batch", { count: 4 });
  await page.sees("forms.would_pass");
  await step(stage, page, "market-review");
  await signAndReturn(page);
  await page.sees("47,60 €");
  await page.press(rowsOf(page, "market:view.orders").last().getByRole("link"));
  await signAndReturn(page);
  await page.sees("48,20 €");
  await expect(rowsOf(page, "market:view.orders")).toHaveCount(3);
  await step(stage, page, "market-orders");
  stage.ok("one order covers an hour, all of it or nothing; a part is cancelled from its row");

  await operator.go(`#/cases/${MARKET}`);
  await operator.press("market:event.open_range");
  await operator.press("forms.check");
  await operator.sees("forms.batch");
  await signAndReturn(operator);
  stage.ok("the operator opens two days at once, around the slots that are open already");
}

export async function useBank(stage, page) {
  await page.go(`#/cases/${MARKET}/members`);
  await page.sees("Inès Moreau");
  await step(stage, page, "market-members");
  await page.go(`#/bank/${MARKET}`);
  await page.press("bank.do.pay.sum");
  await page.press("community.order");
  const { path } = await page.saved("bank.download");
  assert.match(readFileSync(path, "utf8"), /<InstdAmt Ccy="EUR">9\.16<.*FR1420041010050500013M02606/s);
  await step(stage, page, "market-bank");
  stage.ok("the operator pays the withdrawal by a bank file, although a later version is voted");

  await page.press("shell.back");
  await page.press(rowsOf(page, "bank.files").first().getByRole("link").first());
  await page.press("bank.book");
  await page.enter("arg.ref", "VIR-1");
  await step(stage, page, "market-book");
  await submit(page);
  await expect(rowsOf(page, "bank.orders")).toHaveText([/Inès Moreau.*9,16/]);
  await expect(rowsOf(page, "bank.orders")).toContainText(page.t("bank.state.booked"));
  await expect(page.control("bank.book")).toHaveCount(0);
  await step(stage, page, "market-booked");
  stage.ok("she books the transfer by hand, without a statement");
}

export async function admitTrader(stage, page) {
  await page.go(`#/cases/${MARKET}/members`);
  await page.press("market:event.admit");
  const letter = await officeAdds(stage, page, "canal.m4", "adding.admitted");
  await step(stage, page, "market-newcomer");
  const trader = await signUp(stage, letter, { lang: "fr", at: `#/cases/${MARKET}` });
  await trader.control("market:event.buy").waitFor();
  await trader.context().close();
  stage.ok("the operator adds, admits and invites a trader, who signs in and can buy");
}

export async function settle(stage, page, operator) {
  const { slots } = stage.story;
  const seller = await stage.ledger("canal.m2", { profile: stage.path("as-canal.m2/profile.json") });
  const earned = async () => `${await seller.balance(MARKET, "wallet", "canal.m2")}`;
  await page.go(`#/cases/${MARKET}`);
  await page.getByRole("img", { name: "Prix" }).waitFor();
  await step(stage, page, "market-prices");
  await page.press("market:tab.trades");
  const purchases = rowsOf(page, "market:view.purchases");
  await purchases.filter({ hasText: /3\skWh0,10\s€\/kWh0,30\s€$/ }).waitFor();
  assert.equal(await earned(), "0.00 EUR");

  await operator.press("home.title");
  await operator.sees("market:view.held.attention");
  await step(stage, operator, "market-operator");
  await operator.press(operator.locator(".tasks a").first());
  await operator.press("market:event.import-readings");
  const readings = `ts,point,wh\n${slots[5]},canal.m2,2500\n${slots[6]},canal.m2,7000\n`;
  await operator.upload("market:arg.import-readings.meter", stage.scratch("releves.csv", readings));
  await operator.press("forms.check");
  await operator.sees("cases.job.rows", { count: 2 });
  await step(stage, operator, "market-readings");
  await operator.press("confirm");
  await operator.sees("community.recorded", { count: 2, all: 2 });
  // Half of 5 kWh at 0.10, and all of 5 kWh at 0.11. She bought three fifths of the missing half.
  assert.equal(await earned(), "0.80 EUR");
  await purchases.filter({ hasText: /0,30\s€0,15\s€$/ }).waitFor();
  await step(stage, page, "market-trades");
  await page.press("market:tab.account");
  await page.sees("market:posting.15.1");
  await page.press("market:event.withdraw");
  await page.enter("arg.amount", "9,16");
  await page.press("forms.check");
  await signAndReturn(page);
  await page.sees("40,00 €");
  await step(stage, page, "market-account");
  stage.ok("a seller is paid only after metering, and the buyer sees her refund without a reload");
}
