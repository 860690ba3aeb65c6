// My page: a household, a producer and a shop read their energy, accounts and bills, and pay.
// --year: instead a household with 35,040 quarter-hours, whose year must show within --limit-ms.
// --community: only the part of my_community.mjs.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { expect } from "./expect.mjs";
import * as books from "./my_books.mjs";
import { community } from "./my_community.mjs";
import { play } from "./stage.mjs";

const { COINS, DAYS, meterOf, OFFICE, SUN, wh } = books;
const SUBMIT = "**/concordat.v1.Ledger/Submit";
const asGrid = (stage) => stage.ledger(books.GRID, { institution: "energie" });

/** A figure of the page or of the ledger, in its smallest unit. */
const digits = (text) => Number(`${text}`.replace("−", "-").replace(/[^\d-]/g, ""));
const sum = (numbers) => numbers.reduce((a, b) => a + b, 0);
const french = (amount) => `${amount}`.split(" ")[0].replace(".", ",").replace("-", "");

async function all(items) {
  const list = [];
  for await (const item of items) list.push(item);
  return list;
}

async function settled(page, heading) {
  if (heading) await page.getByRole("heading", { name: heading }).first().waitFor();
  await page.waitForFunction(
    () => document.querySelector("h1") && !document.querySelector(".waiting"),
  );
}

/** The rows of the plot's table, as texts. */
async function figures(page, which = 0) {
  const plot = page.locator(".plot").nth(which);
  await plot.waitFor();
  if ((await plot.locator("table").count()) === 0) await page.press(plot.locator("summary"));
  await plot.locator("table").waitFor();
  const texts = (rows) => rows.map((row) => [...row.cells].map((cell) => cell.textContent));
  return plot.locator("tbody tr").evaluateAll(texts);
}

async function showDay(page, day) {
  const date = new Intl.DateTimeFormat(page.lang === "en" ? "en-GB" : page.lang, {
    ...{ day: "numeric", month: "long", year: "numeric", timeZone: "UTC" },
  });
  await page.go(`#/my/energy/${day}`);
  await settled(page, date.format(new Date(day)));
  await page.locator(".plot").first().waitFor();
  await settled(page);
}

/** Without the tab's icon, and the check of the key that every page makes now and then. */
async function callsOf(page, work) {
  await page.control("check.title").waitFor(); // each area has said whether it concerns her
  const calls = [];
  const note = (request) => calls.push(new URL(request.url()).pathname);
  page.on("request", note);
  await work();
  page.off("request", note);
  return calls.filter((path) => path.startsWith("/concordat."));
}

/** What each quarter-hour gave a member, in mWh. */
async function sharesOf(stage, contract, member, day) {
  const ledger = await asGrid(stage);
  const [curve] = await all(ledger.rows(contract, "day_curve", [day, "used", meterOf(member, "used")]));
  return curve.local.map(Number);
}

/** The sum of her invoices and notes for a month, in cents. */
async function billedIn(ledger, month, member) {
  const documents = await all(ledger.rows(SUN, "document", [month, member, "used"]));
  return sum(documents.map(({ gross }) => digits(gross)));
}

async function energy(stage, ledger, page) {
  await page.press("my.see_day");
  await page.waitForURL("**/energy/2025-10-27");
  await page.reload();
  await settled(page, "lundi 27 octobre 2025");
  await page.sees("my.substitutes", { estimated: 1 });
  await page.press("my.earlier");
  await page.sees("my.clocks", { hours: 25 });
  const starts = DAYS["2025-10-26"];
  await page.locator(".legend .sun").waitFor();
  const long = await figures(page);
  assert.deepEqual(
    long.map((row) => digits(row[1]) + digits(row[2])),
    starts.map((at) => wh("c01", at) * 1000),
  );
  assert.deepEqual([long[8][0], long[12][0]], ["02:00", page.t("my.again", { clock: "02:00" })]);
  stage.ok("a day of 100 quarter-hours is drawn with the readings that were sent");

  const shares = (await figures(page)).map((row) => digits(row[1]));
  assert.deepEqual(shares, await sharesOf(stage, SUN, "c01", "2025-10-26"));
  assert.ok(sum(shares) > 0);
  await showDay(page, "2025-03-30");
  const short = (await figures(page)).map(([clock]) => clock);
  assert.deepEqual([short.length, short[7], short[8]], [92, "01:45", "03:00"]);
  await showDay(page, "2025-10-25");
  await page.sees("my.missing", { missing: 6, all: 96 });
  await stage.audit(page, "my-day");
  const gaps = (await figures(page)).filter((row) => row[1] === page.t("shell.missing"));
  assert.deepEqual([gaps.length, gaps[0][0]], [6, "10:00"]);
  stage.ok("each quarter-hour's share is the ledger's; an estimate and a gap are said");

  await page.press("my.month");
  await settled(page, "octobre 2025");
  const [row] = await all(ledger.rows(SUN, "daily", ["2025-10-01", meterOf("c01", "used"), "used", "2025-10-27"]));
  const month = await figures(page);
  assert.equal(digits(month[26][1]), Math.round(digits(row.local) / 1000));
  assert.deepEqual([month.length, month[0][1], month[24][3]], [31, page.t("shell.missing"), "6"]);
  await page.press("my.year");
  await page.sees("my.by_month");
  await page.sees("my.missing", { missing: "34 662", all: "35 040" });
  await stage.audit(page, "my-year");
  await page.go("#/my/energy/2025-02-30");
  await page.sees("shell.nowhere");
  stage.ok("month and year count what is missing");
}

async function accountAndBill(stage, ledger, page) {
  await page.go("#/my");
  await page.press("my.account");
  await page.sees("my.why.bank_received.in");
  await settled(page);
  await stage.audit(page, "my-account");
  await page.press(page.getByRole("link", { name: /^Facture \S+ .*octobre 2025$/ }));
  await page.sees("my.part.vat_due");
  const total = await billedIn(ledger, "2025-10-01", "c01");
  const figure = page.locator(".figure strong");
  await expect.poll(async () => digits(await figure.textContent())).toBe(-total);
  const position = BigInt(await page.locator("[data-receipt]").getAttribute("data-receipt"));
  assert.equal((await ledger.explain(position)).outcome.action, "close_part");
  await stage.audit(page, "my-entry");
  stage.ok("an invoice's line has its reasons and its receipt");

  await page.press("my.bill.see");
  const { path } = await page.saved("my.bill.pdf");
  const gross = french((total / 100).toFixed(2));
  await page.sees(gross);
  await page.sees("kWh × 0,13");
  assert.ok(execFileSync("pdftotext", [path, "-"], { encoding: "utf8" }).includes(gross));
  await stage.audit(page, "my-bill");
  await page.emulateMedia({ media: "print" });
  await expect(page.locator("main"), "whose paper").toContainText(/\bc01\b/, { useInnerText: true });
  await page.emulateMedia({ media: "screen" });
  await page.press("my.bills");
  await page.sees("mars 2025");
  await stage.audit(page, "my-bills");
  await page.press(page.getByRole("link", { name: "mars 2025" }));
  await page.sees("my.line.undone");
  const papers = await page.locator(".my-paper").all();
  let billed = 0;
  for (const paper of papers) {
    const [gross, ...lines] = (await paper.locator(".figures").allTextContents()).map(digits);
    assert.equal(sum(lines), gross);
    billed += gross;
  }
  assert.equal(papers.length, 2);
  assert.equal(billed, await billedIn(ledger, "2025-03-01", "c01"));
  stage.ok("the bill that she saves has the ledger's amount; a corrected one adds up");

  const [others] = await all(ledger.statement(SUN, "wallet", ["c02"], { newestFirst: true }));
  await page.go(`#/my/entry/${others.position}`);
  await page.sees("my.not_yours");
}

async function fillIn(page, payee, amount) {
  await page.enter("my.pay.payee", payee);
  await page.enter("my.pay.amount", amount);
  await page.press("my.pay.next");
}

/** Runs `work`, after which the wallet must have exactly one more posting, of that amount. */
async function paysOnce(ledger, amount, work, account = [COINS, "wallet", ["c01"]]) {
  const before = (await all(ledger.statement(...account))).length;
  await work();
  const added = (await all(ledger.statement(...account))).slice(before);
  assert.deepEqual(
    added.map((posting) => `${posting.amount}`),
    [amount],
  );
  return added[0].position;
}

async function refusals(stage, page) {
  await page.press("my.pay");
  await fillIn(page, "la boulangerie", "1.250");
  await page.sees("my.pay.bad_name");
  await page.sees("number.ambiguous");
  await stage.audit(page, "my-pay-wrong");
  await fillIn(page, "nobody", "1");
  await page.sees("my.refused.not_a_member", { payee: "nobody" });
  await fillIn(page, "bakery", "5 000");
  await page.sees("my.refused.funds");
  stage.ok("what is mistyped or would be refused is said in words");
}

async function paying(stage, ledger, page) {
  const position = await paysOnce(ledger, "-12.50 CIG", async () => {
    await fillIn(page, " Bakery", "12,50");
    await page.sees("my.pay.review");
    await stage.audit(page, "my-pay-review");
    await page.reach("my.pay.now");
    await stage.withoutLeader(async () => {
      await page.keyboard.press("Enter");
      await page.keyboard.press("Enter");
      await settled(page, page.t("my.why.pay.out", { who: "bakery" }));
    });
  });
  await page.locator(`[data-receipt="${position}"]`).waitFor();
  stage.ok("pressed twice while the leader is killed, it is paid once, and has its receipt");

  await page.press("my.pay");
  await paysOnce(ledger, "-12.50 CIG", async () => {
    await fillIn(page, "bakery", "12.5 cig");
    await page.sees("my.pay.twin");
    const second = { detail: 2, bubbles: true, cancelable: true };
    await page.control("my.pay.now").dispatchEvent("click", second);
    await page.sees("my.pay.change"); // the end of a double click on "Continue" confirms nothing
    const recorded = new Promise((done) => {
      page.route(SUBMIT, (route) => route.fetch().then(done), { times: 1 }); // no answer comes
    });
    await page.control("my.pay.now").dblclick();
    await recorded;
    await page.reload();
    await page.sees("outbox.recorded");
  });
  stage.ok("a reload before the answer does not pay again; the same payment anew is warned of");

  const voucher = [COINS, "voucher", ["c01", "food"]];
  async function spend() {
    await page.choose("my.pay.source", "food");
    await fillIn(page, "bakery", "0,3");
    await page.press("my.pay.now");
    await settled(page, page.t("my.why.pay.out", { who: "bakery" }));
  }
  await paysOnce(ledger, "-0.30 CIG", spend, voucher);
}

async function shop(stage, ledger) {
  const page = await stage.signIn("bakery", { lang: "nl", at: "#/my" });
  await page.sees("my.why.pay.in", { who: "c01" });
  await page.press("my.pay");
  await page.press("my.redeem.in");
  await page.sees("my.redeem.help");
  async function redeem() {
    await page.enter("my.pay.amount", "2");
    await page.press("my.pay.next");
    await page.sees("€ 1,90");
    await page.press("my.redeem.now");
    await settled(page, page.t("my.why.redeem"));
  }
  await paysOnce(ledger, "1.90 EUR", redeem, [COINS, "payable", ["bakery"]]);
  await page.press("my.receipts");
  await page.sees("my.older");
  await stage.audit(page, "my-receipts");
  const shown = [];
  for (let more = true; more; ) {
    const links = await page.locator(".my-lines a").evaluateAll((all) => all.map((a) => a.hash));
    shown.push(...new Set(links.map((link) => digits(link))));
    await expect(page.locator(".my-lines .warn"), "each line is proved").toHaveCount(0);
    more = await page.control("my.older").isVisible();
    if (more) await page.press("my.older");
    if (more)
      await page.locator(`.my-lines a[href="${links[0]}"]`).first().waitFor({ state: "detached" });
    await settled(page);
  }
  const postings = await all(ledger.statement(COINS, "wallet", ["bakery"], { newestFirst: true }));
  assert.deepEqual(
    shown,
    postings.map(({ position }) => Number(position)),
  );
  stage.ok("a shop changes into euros, and finds each receipt once, page after page");
}

async function producer(stage, ledger) {
  const page = await stage.signIn("p02", { lang: "de", zone: "America/New_York" });
  const now = Date.parse("2025-10-27T23:30:00Z"); // the 28th in Paris
  await page.addInitScript(`Date.now = () => ${now}`);
  await page.reload();
  await settled(page, page.t("my.yesterday"));
  await page.sees("my.made.local");
  await page.sees("my.used.local");
  await showDay(page, "2025-10-26");
  await page.locator(".legend .sun").nth(1).waitFor();
  const sold = (await figures(page, 1)).map((row) => digits(row[1]));
  const [row] = await all(ledger.rows(SUN, "daily", ["2025-10-01", meterOf("p02", "made"), "made", "2025-10-26"]));
  assert.equal(sum(sold), digits(row.local));
  await page.route("**/desk/bill", (route) => route.fulfill({ status: 400, json: { reason: "INVALID" } }));
  await page.go("#/my/bills/2025-10");
  await page.control("shell.again").waitFor();
  await page.unroute("**/desk/bill");
  await page.evaluate(() => dispatchEvent(new Event("online"))); // it asks again by itself
  await page.sees("my.bill.self_billed");
  await stage.audit(page, "my-sales");
  stage.ok("who produces and consumes sees both, by the contract's days and not her browser's");
}

async function transferByOffice(stage, ledger) {
  const office = await stage.signIn(OFFICE, { at: "#/my/pay" });
  async function transfer() {
    await office.enter("my.pay.payer", "lea");
    await fillIn(office, "mill", "€ 7");
    await office.press("my.pay.now");
    await office.locator("[data-receipt]").waitFor();
  }
  await paysOnce(ledger, "7.00 EUR", transfer, [books.OFFICE_BOOKS, "wallet", ["mill"]]);
  await expect(office.control("my.energy"), "she sees meters, and has none").toHaveCount(0);
  stage.ok("an office makes a transfer");
}

async function year(stage, ledger) {
  await stage.once("year", () => books.fillYear(stage));
  const page = await stage.signIn("y001", { at: "#/my/energy/2025" });
  const used = sum(books.YEAR_STARTS.map((start) => wh("y001", start)));
  const times = [];
  for (let round = 0; round < 5; round++) {
    await page.reload();
    const drawn = () => document.querySelector(".plot canvas") && performance.now();
    times.push(Math.round(await (await page.waitForFunction(drawn)).jsonValue()));
  }
  assert.equal(sum((await figures(page)).map((row) => digits(row[1]) + digits(row[2]))), used);
  await stage.audit(page, "my-full-year");
  const began = performance.now();
  const calls = await callsOf(page, () => showDay(page, books.CROWDED));
  const day = Math.round(performance.now() - began);
  await page.locator(".legend .sun").waitFor();
  const shares = (await figures(page)).map((row) => digits(row[1]));
  assert.deepEqual(shares, await sharesOf(stage, books.YEAR, "y001", books.CROWDED));
  await page.go("#/my");
  await settled(page, page.t("my.title.energy"));
  await stage.audit(page, "my-full-overview");
  const limit = Number(stage.options["limit-ms"] ?? Infinity);
  assert.ok(Math.max(...times) <= limit, `the year took ${times.join(", ")} ms`);
  stage.ok(
    `35,040 quarter-hours: ${times.join(", ")} ms from a reload to the year's plot; ` +
      `a day among 170 meters: ${calls.length} calls, ${day} ms`,
  );
}

async function test(stage) {
  if (stage.options.community) return community(stage, figures);
  await stage.once("books", () => books.fill(stage));
  const ledger = await stage.ledger(OFFICE);
  if (stage.options.year) return year(stage, ledger);
  const page = await stage.signIn("c01", { lang: "fr", node: await stage.leader() });
  await page.sees("my.not_yet");
  await page.sees(french(await ledger.balance(SUN, "wallet", "c01")));
  await page.sees("my.account.voucher", { category: "food" });
  await settled(page);
  await stage.audit(page, "my-overview");
  await refusals(stage, page);
  await paying(stage, ledger, page);
  await page.go("#/my");
  await energy(stage, ledger, page);
  await shop(stage, ledger);
  await accountAndBill(stage, ledger, page);
  await producer(stage, ledger);
  await transferByOffice(stage, ledger);
  await community(stage, figures);
}

await play(test, {
  options: { year: { type: "boolean" }, community: { type: "boolean" }, "limit-ms": { type: "string" } },
});
