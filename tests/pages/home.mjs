// One resident with four services, on a phone; and the tax office's lists and second signatures.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { link, rowsOf } from "./cases_steps.mjs";
import { editDetails } from "./details.mjs";
import { expect } from "./expect.mjs";
import { step } from "./journey.mjs";
import { personPages } from "./person.mjs";
import { recovers } from "./recovery.mjs";
import { PHONE, play } from "./stage.mjs";

const HOME = { at: "#/", viewport: PHONE };
const [OFFICE, CONTROLLER] = ["annecy.fisc", "annecy.controle"];
const NOTICES = 70;

const tasksOf = (page, title = "home.waiting") =>
  page.locator(".card", { has: page.getByRole("heading", { name: page.t(title) }) }).locator("li");
const cardOf = (page, title) => page.locator(".service", { hasText: page.t(title) });
const euros = (text) => `€${text.split(" ")[0]}`;

/**
 * In the page, until its first reload: long timers wait two more minutes. On a busy machine they
 * would add requests: the background's scripts, and a refresh after a slow health check or job.
 */
function holdLongTimers() {
  if (performance.getEntriesByType("navigation")[0]?.type === "reload") return;
  const { setTimeout: start } = window;
  window.setTimeout = (run, ms, ...rest) => start(run, ms >= 2000 ? ms + 120_000 : ms, ...rest);
}

/** In the page. How often it checks its node's health depends only on how long it has been open. */
function requestsSoFar() {
  const all = performance.getEntriesByType("resource").filter(({ name }) => !/Health/.test(name));
  return all.map(({ name, transferSize }) => ({ path: new URL(name).pathname, size: transferSize }));
}

async function firstLoad(stage, page) {
  const { resident, tax, timesheet } = stage.story;
  await page.locator(".who").getByText(resident.name).waitFor();
  await expect(tasksOf(page)).toHaveCount(2);
  await page.locator("h1").getByText(resident.name).waitFor();
  await expect(page.locator(".service [aria-busy]")).toHaveCount(0);
  await expect(cardOf(page, "care.title")).toContainText(/Noor.*€[\d,.]+ of €/);
  await expect(page.locator(".service .figure strong")).toHaveCount(4);
  await expect(cardOf(page, "my.title.energy")).toContainText(euros(stage.story.invoice.amount));
  await expect(cardOf(page, "my.title.wallet")).toContainText("84.00");
  for (const { amount } of [tax, timesheet]) await tasksOf(page).getByText(euros(amount)).waitFor();
  const requests = await page.evaluate(requestsSoFar);
  const kB = Math.round(requests.reduce((sum, { size }) => sum + size, 0) / 1000);
  const paths = requests.map(({ path }) => path).join("\n");
  assert.ok(kB <= 350 && requests.length <= 35, `${kB} kB in ${requests.length} requests:\n${paths}`);
  await expect(page.locator("header")).toHaveCSS("border-top-color", "rgb(0, 85, 164)");
  await step(stage, page, "home");
  await page.emulateMedia({ colorScheme: "dark" });
  await step(stage, page, "home-dark");
  await page.emulateMedia({ colorScheme: "light" });
  stage.ok(`her home page has the tasks of all services: ${kB} kB in ${requests.length} requests`);
}

async function cards(stage, page) {
  const boxes = () =>
    page.locator(".service").evaluateAll((all) => all.map((one) => one.getBoundingClientRect().toJSON()));
  const columns = async (width) => {
    await page.setViewportSize({ width, height: 900 });
    return new Set((await boxes()).map(({ x }) => x)).size;
  };
  assert.deepEqual([await columns(959), await columns(960)], [1, 2]);
  await step(stage, page, "home-wide");
  await page.setViewportSize(PHONE);

  // Only the figure of care asks for the accounts of budgets.
  const refuse = (route) =>
    route.request().postData()?.includes("avail") ? route.fulfill({ status: 400 }) : route.fallback();
  await page.route(/concordat\.v1\.Query/, refuse);
  await page.reload();
  await cardOf(page, "care.title").getByText(page.t("home.card.failed")).waitFor();
  await expect(tasksOf(page)).toHaveCount(2);
  await expect(page.locator(".service [aria-busy]")).toHaveCount(0);
  await expect(page.getByText(page.t("home.card.failed"))).toHaveCount(1);
  const before = await boxes();
  await page.unroute(/concordat\.v1\.Query/, refuse);
  await cardOf(page, "care.title").getByRole("button").click();
  await cardOf(page, "care.title").locator("strong").waitFor();
  const heights = (all) => all.map(({ height }) => Math.round(height / 4));
  assert.deepEqual(heights(await boxes()), heights(before), "no card changes its height");
  stage.ok("each service has a card, in two columns from 960 px; a card fails and recovers alone");
}

/** The logo and the header's controls share a row, and nothing else is in the header. */
async function isOneRow(page) {
  const parts = page.locator(".bar > :not(.skip):visible");
  const middles = await parts.evaluateAll((all) => all.map((one) => one.offsetTop + one.offsetHeight / 2));
  const { height } = await page.locator("header").boundingBox();
  assert.ok(Math.max(...middles) - Math.min(...middles) < 2 && height <= 72, `${middles}; ${height} px`);
}

async function phoneHeader(stage) {
  const rename = (page) =>
    page.route("**/profile.json", async (route) => {
      const response = await route.fetch();
      const json = await response.json();
      json.branding.name = "Verbandsgemeinde Sankt Johann am Oberrhein";
      await route.fulfill({ response, json });
    });
  const stranger = await stage.visit({ viewport: PHONE }, rename);
  await stranger.choose("shell.language", "de");
  await expect(stranger.locator("html")).toHaveAttribute("lang", "de");
  await isOneRow(stranger);
  await step(stage, Object.assign(stranger, { lang: "de" }), "home-signed-out");
  await stranger.close();

  const page = await stage.signIn(stage.story.resident.party, { ...HOME, lang: "de" });
  await rename(page);
  await page.reload();
  await page.press("home.menu");
  await expect(page.locator(".menu a:visible")).toHaveCount(4);
  await step(stage, page, "home-menu");
  await page.keyboard.press("Escape");
  await expect(page.control("home.menu")).toBeFocused();
  await isOneRow(page);
  await page.press("care.title");
  await expect(page.locator("h1")).toBeFocused();
  await isOneRow(page);
  await page.press(page.locator(".account > summary"));
  await page.field("shell.language").selectOption("nl");
  await expect(page.locator("h1")).toHaveText(Object.assign(page, { lang: "nl" }).t("care.title"));
  await page.close();
  stage.ok("a phone's header is one row, with a long name too; both menus work by keyboard");
}

async function oneTap(stage, page) {
  const tap = async (item) => {
    await page.go("#/");
    await item.click();
  };
  await tap(tasksOf(page, "home.decided").first());
  await page.sees("my.why.billed");
  await step(stage, page, "home-invoice");
  await tap(tasksOf(page).filter({ hasText: page.t("tax:task.pay") }));
  await page.control("cases.copy.iban").waitFor();
  await step(stage, page, "home-tax");
  await tap(tasksOf(page).filter({ hasText: euros(stage.story.timesheet.amount) }));
  await page.press("confirm");
  await page.sees("care.done.submit");
  await page.go("#/");
  await expect(tasksOf(page)).toHaveCount(1);
  await page.press(page.locator(".account > summary"));
  await page.control("keys.title").waitFor();
  await step(stage, page, "home-account");
  await page.keyboard.press("Escape");
  stage.ok("each task is one tap away, and leaves the list once it is done");
}

/** What a browser's page translation does. */
function translate() {
  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  const nodes = [];
  while (walker.nextNode()) nodes.push(walker.currentNode);
  for (const node of nodes.filter(({ data }) => data.trim())) {
    node.replaceWith(Object.assign(document.createElement("font"), { textContent: node.data }));
  }
}

async function proposeRelief(stage, page, amount) {
  await page.go("#/");
  await page.sees("home.waiting");
  await page.go(`#/forms/${stage.story.contracts.tax}/relieve`);
  await page.enter("tax:arg.id", stage.story.tax.id);
  await page.enter("tax:arg.relieve.amount", amount);
  await page.enter("arg.reason", "Cellar");
  await page.press("forms.check");
}

async function secondSignature(stage, office, resident) {
  const controller = await stage.signIn(CONTROLLER, HOME);
  const request = tasksOf(controller).filter({ hasText: controller.t("tax:event.relieve") });
  await proposeRelief(stage, office, "790.50");
  await office.sees("more than the tax");
  await expect(office.control("cosign.sign")).toHaveCount(0);
  await proposeRelief(stage, office, "200");
  await office.press("cosign.sign");
  await request.click();
  for (const text of [stage.story.resident.name, "€620.00", "€200.00"]) await controller.sees(text);
  await controller.sees("tax:account.owed.in");
  await controller.press("cosign.decline.open");
  await controller.enter("arg.reason", "Only 20");
  await step(stage, controller, "home-decline");
  await controller.press("cosign.decline");
  await controller.sees("cosign.decline.done");
  await office.go("#/");
  await tasksOf(office, "home.decided").getByText("Only 20").waitFor();
  stage.ok("a request is tried before the first signature, and its second signer declines it");

  await proposeRelief(stage, office, "30");
  await office.press("cosign.sign");
  await controller.go("#/");
  await request.click();
  await controller.control("cosign.decline.open").waitFor();
  await proposeRelief(stage, office, "40");
  await office.sees("cosign.related");
  await office.go("#/");
  await tasksOf(office, "home.decided").filter({ hasText: "€30.00" }).click();
  await office.press("cosign.withdraw");
  await expect(office.control("cosign.withdraw")).toHaveCount(0);
  await controller.press("confirm");
  await controller.sees("cosign.gone");
  stage.ok("the sender sees what waits; a withdrawn request is not signed from an open tab");

  await proposeRelief(stage, office, "20");
  await office.press("cosign.sign");
  await office.press("cosign.sent");
  await office.control("cosign.withdraw").waitFor();
  await step(stage, office, "home-sent");
  await resident.evaluate(translate);
  await proposeRelief(stage, controller, "20");
  await controller.press("cosign.twin.open");
  await controller.press("confirm");
  await controller.sees("cosign.complete");
  await step(stage, controller, "home-signed");
  await controller.evaluate(() => sessionStorage.clear()); // as if she had closed the tab
  await controller.reload();
  await controller.sees("cosign.gone");
  await expect(controller.locator("main .card"), "what she has seen is not told again").toHaveCount(0);
  await expect(office.control("cosign.withdraw")).toHaveCount(0);
  await office.sees("cosign.answer.yes");
  await tasksOf(resident).getByText("€600.00").waitFor();
  stage.ok("who enters the same gets the waiting request; a translated page shows the new amount");
  return controller;
}

async function strangersRequest(stage, controller) {
  const stranger = await stage.ledger(stage.story.resident.party);
  const until = new Date(Date.now() + 5 * 864e5).toISOString().slice(0, 10);
  const [hash, of] = [new Uint8Array(32), stage.story.contracts.tax];
  const args = { who: CONTROLLER, of, action: "relieve", from_position: 0, until, hash, key: hash };
  const forged = { ...args, envelope: [hash] };
  await stranger.submit("registry.requests", "ask", forged);
  await (await stage.ledger(OFFICE)).submit("registry.requests", "ask", forged);
  await controller.go("#/");
  await controller.reload();
  await controller.sees("home.nothing");
  await controller.close();
  stage.ok("a stranger's request, and one without a valid signature, are not shown");
}

async function lists(stage, office) {
  const contract = stage.story.contracts.tax;
  const ledger = await stage.ledger(OFFICE);
  const base_day = stage.story.new_year;
  const events = Array.from({ length: NOTICES }, (_, no) => {
    const args = { id: `TG-${100 + no}`, payer: `p${no}`, kind: "land", base: `${300 + no} EUR` };
    return { contract, event: "assess", args: { ...args, base_day } };
  });
  await (await ledger.prepareMany(events)).send();
  await office.go(`#/cases/${contract}/bills`);
  const rows = rowsOf(office, "tax:view.bills");
  await expect(rows).toHaveCount(10);
  const search = async (text) => {
    await office.enter("list.search.in", text);
    await office.keyboard.press("Enter");
  };
  const spellings = { "tg-169": 169, "TG168": 168, "tg 167": 167, "166": 166, "RF00 TG16 5": 165 };
  for (const [text, no] of Object.entries(spellings)) {
    await search(text);
    await expect(rows).toHaveText([new RegExp(`TG-${no}`)]);
  }
  await search(stage.story.resident.name.split(" ").reverse().join(" ").toUpperCase());
  await expect(rows).toHaveText([new RegExp(stage.story.tax.id)]);
  await office.press(link(office, stage.story.tax.id));
  await office.press("shell.back");
  await expect(rows).toHaveText([new RegExp(stage.story.tax.id)]);
  await step(stage, office, "home-search");
  await search("");
  await office.choose("list.sort", "amount");
  await expect(rows.first()).toHaveText(/TG-100/);
  await office.press("list.more");
  await office.reload();
  await expect(rows).toHaveCount(60);
  const lines = readFileSync((await office.saved("list.export")).path, "utf8").trim().split("\r\n");
  assert.ok(lines.length > NOTICES && lines.some((line) => /^p69,TG-169,.*,52\.39,/.test(line)), `${lines}`);
  assert.match(lines[1], /TG-100/, "the export is sorted like the list");
  assert.ok(lines.some((line) => /,620\.00,.*600\.00,/.test(line)), "it has what is left to pay");
  await office.field("tax:field.status").selectOption("paid");
  await office.sees("list.none");
  stage.ok("the office searches by number and name, sorts, filters and exports; Back keeps the search");
}

await play(
  async (stage) => {
    const { party } = stage.story.resident;
    const resident = await stage.signIn(party, HOME, (page) => page.addInitScript(holdLongTimers));
    await firstLoad(stage, resident);
    await cards(stage, resident);
    await phoneHeader(stage);
    await oneTap(stage, resident);
    const office = await stage.signIn(OFFICE, { at: "#/" });
    await strangersRequest(stage, await secondSignature(stage, office, resident));
    await lists(stage, office);
    await personPages(stage, office, resident);
    await editDetails(stage, office, OFFICE);
    await recovers(stage, office);
    const elsewhere = await stage.signIn(party, { at: "#/care", node: "social" });
    await elsewhere.sees("shell.no_names");
    stage.ok("another institution's gateway says that it has no names");
  },
  { story: "city", largeText: true },
);
