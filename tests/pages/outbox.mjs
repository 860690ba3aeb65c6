// A resident with only her own key pays over a bad connection, in two tabs and with a wrong clock.
// Nothing is paid unasked or twice, and nothing that she typed is lost. One part: `--only NAME`.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fromBinary } from "@bufbuild/protobuf";
import { BodySchema, EnvelopeSchema } from "concordat/proto/ledger";
import { expect } from "./expect.mjs";
import { withKeyboard } from "./keyboard.mjs";
import { play } from "./stage.mjs";

const [COINS, OFFICE, SHOP] = ["coins.harbour", "pmo.roquefort", "fishmonger"];
const PAYER = `noor.${Date.now()}`; // a kept lab has the payments of earlier runs
const SUBMIT = "**/concordat.v1.Ledger/Submit";
const STATUS = "**/concordat.v1.Operator/Status";
const PAY = "#/my/pay";
const DAY_MS = 86_400_000;

let stage;
let ledger;

async function prepare() {
  await stage.party(PAYER);
  ledger = await stage.ledger(PAYER);
  const office = (event, args) => ledger.submit(COINS, event, args, { as: OFFICE });
  await stage.once(COINS, async () => {
    const text = readFileSync(join(stage.root, "contracts/local.rules"), "utf8")
      .split('\ntest "')[0]
      .replace(/^contract .*/m, `contract ${COINS} version 1 effective 2025-01-01`)
      .replace(/"bank.cooperative"|"association.board"/g, `"${OFFICE}"`);
    await stage.run("contract", "deploy", stage.scratch("coins.rules", text));
    await stage.run("contract", "deploy", join(stage.root, "tests/pages/forms.rules"));
    await stage.party(SHOP);
    await office("admit", { who: SHOP, kind: "business", category: "food" });
  });
  await office("admit", { who: PAYER, kind: "private" });
  await office("buy", { ref: PAYER, who: PAYER, paid: "500 EUR" });
}

const payment = (coins) => ({ to_who: SHOP, coins: `${coins} CIG`, memo: "" });
const open = (lang) => stage.signIn(PAYER, { lang, at: PAY });
const envelopeOf = (request) => Buffer.from(request.postDataJSON().envelope, "base64");
const bodyOf = (bytes) => fromBinary(BodySchema, fromBinary(EnvelopeSchema, bytes).body);
const stored = (page) => page.evaluate(() => JSON.stringify([sessionStorage, localStorage]));
const click = (page, key) => page.control(key).click();
const lacks = (page, key) => expect(page.getByText(page.t(key)), key).toHaveCount(0);

async function timesPaid(coins) {
  let count = 0;
  for await (const { amount } of ledger.statement(COINS, "wallet", [PAYER])) {
    count += amount.equals(`-${coins} CIG`);
  }
  return count;
}

async function newTab(page, at = PAY) {
  const tab = withKeyboard(await page.context().newPage(), page.lang);
  await tab.goto(`${stage.url()}/${at}`);
  return tab;
}

async function review(page, coins) {
  await page.field("my.pay.payee").fill(SHOP);
  await page.field("my.pay.amount").fill(`${coins}`);
  await click(page, "my.pay.next");
  await page.sees("my.pay.review");
}

function names(page, coins) {
  const amount = `${coins.toLocaleString(page.lang, { minimumFractionDigits: 2 })} CIG`;
  return page.sees("outbox.payment", { amount, payee: SHOP });
}

/** Presses Pay while no request reaches a node; returns the envelope. */
async function payInVain(page) {
  await page.route(SUBMIT, (route) => route.abort());
  const [request] = await Promise.all([page.waitForRequest(SUBMIT), click(page, "my.pay.now")]);
  return envelopeOf(request);
}

async function offline() {
  const page = await open("nl");
  const [dryRun] = await Promise.all([page.waitForRequest("**/Simulate"), review(page, 11)]);
  assert.ok(envelopeOf(dryRun).includes(Buffer.alloc(64)), "the dry run bears no signature");
  await page.context().setOffline(true);
  await page.press("my.pay.now");
  await page.press("outbox.cancel");
  await page.sees("outbox.unsent");
  await Promise.all([page.waitForResponse(STATUS), page.context().setOffline(false)]);
  await stage.audit(page, "outbox-cancelled");

  await page.context().setOffline(true);
  await Promise.all([page.waitForRequest(STATUS), click(page, "my.pay.now")]);
  await page.close();
  await page.context().setOffline(false);
  const later = await newTab(page);
  await names(later, 11);
  await later.sees("outbox.not_paid");
  await later.press("outbox.close");

  await review(later, 11);
  await later.context().setOffline(true);
  await click(later, "my.pay.now");
  await later.clock.setFixedTime(Date.now() + DAY_MS);
  await later.context().setOffline(false);
  await later.sees("outbox.unsent");
  assert.equal(await timesPaid(11), 0);
  stage.ok("offline: a payment is not sent after Cancel, after closing the tab, or after sleep");
  return page;
}

async function unanswered() {
  const page = await open("de");
  await page.field("my.pay.payee").waitFor(); // the clock reads 1970 while it is installed
  await page.clock.setFixedTime(Date.now() - 3 * DAY_MS);
  await review(page, 12);
  const minutes = (Number(bodyOf(await payInVain(page)).notAfterNs) / 1e6 - Date.now()) / 60_000;
  assert.ok(minutes > 3 && minutes < 5.1, `it expires in ${minutes} minutes`);
  await page.sees("outbox.sending");
  await expect(page.control("outbox.cancel")).toHaveCount(0);
  await page.clock.setFixedTime(Date.now() + 3 * DAY_MS);
  await page.close();
  const later = await newTab(page);
  await names(later, 12);
  await later.control("outbox.send").waitFor();
  await review(later, 12);
  await later.sees("outbox.duplicate.pending");
  await stage.audit(later, "outbox-pending");
  await lacks(later, "outbox.not_paid");
  assert.equal(await timesPaid(12), 0);
  await later.press("outbox.send");
  await later.sees("outbox.paid");
  assert.equal(await timesPaid(12), 1);
  stage.ok("with a clock that is days off: valid for five minutes, and resent only on request");
  return page;
}

/** As if the request had been signed six minutes ago. */
async function backdate(route) {
  const response = await route.fetch();
  const json = await response.json();
  const past = `${BigInt(Date.now() - 360_000) * 1_000_000n}`;
  await route.fulfill({ response, json: { ...json, clockNs: past, at: { timeNs: past } } });
}

async function expired() {
  const page = await open("fr");
  await review(page, 13);
  await page.route(STATUS, backdate, { times: 1 });
  const bytes = await payInVain(page);
  await page.route("**/GetOutcome", (route) => route.abort());
  await Promise.all([page.waitForRequest("**/GetOutcome"), page.reload()]);
  await names(page, 13);
  await lacks(page, "outbox.not_paid");
  await page.unrouteAll();
  await page.sees("outbox.not_paid");
  await assert.rejects(ledger.restore(bytes).send(), { name: "Expired" });
  await expect(page.field("my.pay.amount")).toHaveValue("13");
  await stage.audit(page, "outbox-expired");
  assert.equal(await timesPaid(13), 0);
  stage.ok("it is called not paid once the ledger confirms that, and a late copy is refused");

  await review(page, 13);
  const delayed = await payInVain(page);
  await page.evaluate(() => {
    const now = performance.now.bind(performance);
    performance.now = () => now() + 60_000; // ends the retries
  });
  await page.sees("outbox.pending");
  await ledger.restore(delayed).send();
  await page.waitForURL("**/entry/*");
  await lacks(page, "outbox.not_paid"); // the notice about the first attempt
  stage.ok("a review that got no answer shows the outcome when a delayed copy is recorded");
  return page;
}

/** In the page: stores an envelope as the pages did before requests expired. */
async function keepEnvelope([name, bytes]) {
  const opening = indexedDB.open("concordat", 1);
  await new Promise((onsuccess) => Object.assign(opening, { onsuccess }));
  const transaction = opening.result.transaction("kept", "readwrite");
  transaction.objectStore("kept").put(Uint8Array.from(bytes), name);
  await new Promise((oncomplete) => Object.assign(transaction, { oncomplete }));
}

async function legacy() {
  const page = await open("en");
  await page.field("my.pay.payee").waitFor();
  for (const coins of [15, 16]) {
    const request = await ledger.prepare(COINS, "pay", payment(coins));
    if (coins === 16) await request.send();
    const name = `outbox/${stage.profile.ledger_id}/${PAYER}/${PAYER}/${request.id.join()}`;
    await page.evaluate(keepEnvelope, [name, [...request.bytes]]);
  }
  await page.reload();
  await page.locator("[data-receipt]").first().waitFor();
  assert.deepEqual([await timesPaid(15), await timesPaid(16)], [0, 1]);
  await names(page, 15);
  await page.sees("outbox.no_expiry");
  await lacks(page, "outbox.not_paid");
  await stage.audit(page, "outbox-legacy");
  await page.press("outbox.discard");
  await page.control("outbox.discard").waitFor({ state: "detached" });
  await page.reload();
  await page.sees("outbox.paid");
  await expect(page.getByText(/of 15\.00/)).toHaveCount(0);
  assert.equal(await timesPaid(15), 0);
  stage.ok("a request that an earlier release left without expiry is named, and not sent");
  return page;
}

async function duplicates() {
  const page = await open("en");
  const tabs = [page, await newTab(page)];
  async function confirmBoth(key, coins) {
    await Promise.all(tabs.map((tab) => click(tab, key)));
    // A busy machine may bring the notice of an outage, which is a warning too.
    const ended = "[data-receipt], .warn[role=alert]:not(.session-warning *)";
    for (const tab of tabs) await tab.locator(ended).first().waitFor();
    assert.equal(await timesPaid(coins), 1);
  }
  for (const tab of tabs) await review(tab, 17);
  await confirmBoth("my.pay.now", 17);
  for (const tab of tabs) {
    await tab.go(`#/forms/${COINS}/pay`);
    await tab.control("forms.check").waitFor();
    for (const [at, text] of [SHOP, "18", "fish"].entries()) {
      await tab.locator("main input").nth(at).fill(text);
    }
    await click(tab, "forms.check");
    await tab.control("confirm").waitFor();
  }
  await confirmBoth("confirm", 18);
  const winner = tabs[await page.control("confirm").count()];
  await tabs.find((tab) => tab !== winner).close();
  await winner.reload();
  await names(winner, 18);
  await winner.sees("outbox.paid");
  stage.ok("of two tabs that confirm at once, one pays and one warns; a reload keeps the outcome");

  await winner.go(PAY);
  await review(winner, 19);
  await ledger.submit(COINS, "pay", payment(19));
  await click(winner, "my.pay.now");
  await winner.sees("my.pay.twin");
  await stage.audit(winner, "outbox-duplicate");
  assert.equal(await timesPaid(19), 1);
  await winner.route("**/Balances", () => {}); // the next screen does not load
  await click(winner, "my.pay.now");
  await stage.until("it is paid again", async () => (await timesPaid(19)) === 2);
  await winner.locator("button.primary[aria-disabled=true]").waitFor({ state: "detached" });
  await winner.goto("about:blank");
  await winner.unrouteAll({ behavior: "ignoreErrors" });
  await winner.goBack();
  await winner.sees(/-19[.,]00/);
  await winner.go(PAY);
  await expect(winner.field("my.pay.amount")).toHaveValue("");
  assert.equal(await timesPaid(19), 2);
  stage.ok("a payment from another device is found on confirming, and can be repeated on purpose");
  return page;
}

async function drafts() {
  const page = await stage.signIn(PAYER, { at: "#/my" });
  await click(page, "my.pay");
  await review(page, 21);
  for (const leave of [() => page.reload(), () => page.goBack(), () => click(page, "my.pay.change")]) {
    await leave();
    await expect(page.field("my.pay.amount")).toHaveValue("21");
    await click(page, "my.pay.next");
    await page.sees("my.pay.review");
  }
  await click(page, "my.pay.change");
  await page.evaluate(() => history.back());
  await page.waitForURL("**/#/my");
  await click(page, "my.pay");
  await page.press("draft.discard");
  await expect(page.field("my.pay.amount")).toHaveValue("");

  await page.go("#/forms/lab.forms/fill");
  const field = (label) => page.getByLabel(label, { exact: true });
  await field("Note").fill("herring");
  await field("Mark").fill("c0ffee5ec2e7");
  await page.reload();
  await expect(field("Note")).toHaveValue("herring");
  assert.doesNotMatch(await stored(page), /c0ffee5ec2e7/);
  const other = await newTab(page);
  await other.field("my.pay.memo").fill("mackerel");
  await other.goto("about:blank");
  await page.press("shell.sign_out");
  await page.locator(".account").waitFor({ state: "detached" });
  await other.goBack();
  await other.locator("h1").waitFor();
  for (const tab of [page, other]) assert.doesNotMatch(await stored(tab), /herring|mackerel/);
  stage.ok("a draft survives Back and reload, holds no bytes, and goes at sign-out in every tab");
  return page;
}

await play(
  async (given) => {
    stage = given;
    await prepare();
    const parts = { offline, unanswered, expired, legacy, duplicates, drafts };
    for (const name of stage.options.only ?? Object.keys(parts)) {
      await (await parts[name]()).context().close();
    }
  },
  { options: { only: { type: "string", multiple: true } } },
);
