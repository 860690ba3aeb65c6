// A person's page in the story city: what each role does from it, and what it does not learn there.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { link, rowsOf, submit } from "./cases_steps.mjs";
import { expect } from "./expect.mjs";
import { step } from "./journey.mjs";
import { PHONE } from "./stage.mjs";

const [MANAGER, OFFICER, CITY] = ["roq.office", "rijnstad.m14", "rijnstad.gemeente"];
const [CAREGIVER, DAAN] = ["z-5d90a1", "p-b20d58"];
const CAREGIVERS_DETAILS = ["Voorbeeldstraat 11", "NL42TEST", "NL42 TEST"];

/** Opens her page. Returns its text, and all that nodes and jobs have answered for it. */
async function opened(page, party) {
  const bodies = [];
  const keep = (response) => {
    if (/\/concordat\.v1\.Query\/|\/desk\//.test(response.url())) bodies.push(response.text().catch(String));
  };
  page.on("response", keep);
  await page.go(`#/person/${party}`);
  await page.reload(); // so that nothing comes from an earlier page's cache
  await page.locator(".person-page .columns").or(page.getByText(page.t("person.unknown.help"))).waitFor({ state: "attached" });
  await page.locator(".waiting").first().waitFor({ state: "detached" });
  page.off("response", keep);
  return { shown: await page.locator("main").innerText(), sent: (await Promise.all(bodies)).join("\n") };
}

/** Types into the search field that every page has, and opens the result with this text. */
async function find(page, text, result) {
  await page.enter("search.label", text);
  await page.keyboard.press("Enter");
  await page.sees("search.title", { text });
  await page.press(link(page, result));
}

async function findsNothing(page, text) {
  await page.enter("search.label", text);
  await page.keyboard.press("Enter");
  await page.sees("search.title", { text });
  await page.sees("search.none");
}

function assertHidden({ shown, sent }, secrets) {
  for (const secret of secrets) {
    assert.ok(!shown.includes(secret), `the page shows ${secret}`);
    assert.ok(!sent.includes(secret), `a response has ${secret}`);
  }
}

/** Texts that only the data of one application has. */
function secretsOf({ invoice, tax, timesheet }) {
  return {
    energy: [invoice.amount.split(" ")[0]],
    tax: [tax.id],
    care: [timesheet.child, timesheet.agreement, "Noor", "B-1041"],
  };
}

async function taxClerk(stage, page) {
  const { resident, tax, new_year } = stage.story;
  const secrets = secretsOf(stage.story);
  const seen = await opened(page, resident.party);
  assert.ok(seen.sent.includes(tax.id), "the responses are readable");
  assertHidden(seen, [...secrets.care, ...secrets.energy]);
  await expect(page.locator("h1")).toHaveText(resident.name);
  const owes = page.locator(".totals .figure", { hasText: page.t("bank:field.owes") });
  await expect(owes).toContainText("€600.00");
  await rowsOf(page, "person.history").filter({ hasText: tax.id }).waitFor();
  await rowsOf(page, "person.history").filter({ hasText: /Tax reduced.*-€20\.00/ }).waitFor();
  await page.sees("13 rue du Moulin");
  await step(stage, page, "person-tax");
  await expect(rowsOf(page, "person.documents")).toHaveText([new RegExp(tax.id)]);
  const { path } = await page.saved(rowsOf(page, "person.documents").getByRole("button"));
  assert.match(execFileSync("pdftotext", [path, "-"], { encoding: "utf8" }), /Samira de Vries.*620,00/s);

  await page.press(page.locator(".menu").getByText(page.t("people.title")));
  await link(page, resident.name).waitFor();
  await page.control("adding.title").waitFor();
  await step(stage, page, "people");
  await findsNothing(page, "Noor"); // she has a care budget, and pays no tax
  await find(page, "tf 1001", tax.id);
  await page.offers("tax:event.relieve");
  await find(page, "1002", "Omar Benali");
  await find(page, "VRIES sam", resident.name);
  await page.press("tax:event.assess");
  await page.enter("tax:arg.id", "TF-2001");
  await page.press("tax:choice.land");
  await page.enter("tax:arg.base_day", new_year);
  await page.enter("tax:arg.base", "300");
  await step(stage, page, "person-assess");
  await submit(page);
  await expect(owes).toContainText("€631.00");
  await page.press(link(page, "TF-2001"));
  await page.offers("tax:event.relieve");
  await page.press("shell.back");
  await expect(page.locator("h1")).toHaveText(resident.name);
  stage.ok("a tax clerk finds a person by name and assesses from her page, which has no care or energy data");

  await page.go(`#/person/p1/${stage.story.contracts.tax}/overdue/dunning!${tax.id}!1`);
  await page.sees("cases.gone");
  for (const party of ["nobody", "No%20Body"]) {
    await page.go("#/");
    await page.go(`#/person/${party}`);
    await page.sees("person.unknown.help");
  }
  await step(stage, page, "person-unknown");
  stage.ok("an unknown party has a page that says so");
}

/** A claim's row shows one action. The others open below "More", which Escape closes. */
async function moreActions(stage, page) {
  const row = rowsOf(page, "care:view.decided").first();
  const more = row.getByRole("button", { name: page.t("shell.more") });
  const shown = row.locator(".action-menu").getByRole("link");
  await expect(shown).toHaveText([page.t("care:event.read")]);
  await page.press(more);
  await expect(more).toHaveAttribute("aria-expanded", "true");
  await expect(shown.nth(1)).toBeVisible();
  // In a wide window the list floats, and axe-core takes a button that it half covers for a small one.
  const viewport = page.viewportSize();
  await page.setViewportSize(PHONE);
  await step(stage, page, "person-more");
  await page.setViewportSize(viewport);
  await page.keyboard.press("Tab");
  await page.keyboard.press("Escape");
  await expect(shown).toHaveCount(1);
  await expect(more).toBeFocused();
}

async function careOfficer(stage) {
  const { child } = stage.story.timesheet;
  const page = await stage.signIn(OFFICER, { at: `#/person/${child}` });
  await expect(page.locator("h1")).toHaveText("Noor de Vries");
  await page.go("#/");
  await find(page, "b-1041", "B-1041");
  await expect(page.locator("h1")).toHaveText("Noor de Vries");
  await find(page, "noor", "Noor de Vries");
  await rowsOf(page, "care:view.funds").getByText("€18,000.00").waitFor();
  await step(stage, page, "person-client");
  await expect(page.getByText(page.t("shell.incomplete"))).toHaveCount(0);
  await expect(page.locator("a.primary").first()).toHaveText(page.t("care:event.paper_claim"));
  await page.press("care:event.paper_claim");
  await page.sees("care.entry.whose");
  await step(stage, page, "person-paper");
  await page.press(link(page, /Tilleuls/));
  await page.control("forms.check").waitFor();
  await page.press("shell.back");
  await page.press("care:event.read");
  await page.press("shell.back");
  await moreActions(stage, page);
  await page.press("care:event.enter_report");
  await page.enter("care:arg.report_mistake.grounds", "One Saturday too many");
  await page.press("forms.check");
  await page.press("confirm");
  await page.locator("[data-receipt]").waitFor();
  await page.press("shell.back");
  await rowsOf(page, "care:view.reports").getByText("One Saturday too many").waitFor();
  stage.ok("a care officer finds a client by name, acts from her page, and returns to it");

  const seen = await opened(page, CAREGIVER);
  assert.match(seen.shown, /Els Bakker.*Noor de Vries/s);
  assertHidden(seen, CAREGIVERS_DETAILS);
  await page.context().close();
  stage.ok("an officer who does not own the list gets no address or IBAN");
}

async function others(stage, resident) {
  const secrets = secretsOf(stage.story);
  const manager = await stage.signIn(MANAGER, { at: "#/" });
  const member = await opened(manager, stage.story.resident.party);
  assert.ok(member.shown.includes(stage.story.resident.name), member.shown);
  assertHidden(member, [...secrets.tax, ...secrets.care]);
  const [number] = /FA-\d{4}-\d+/.exec(member.shown);
  assert.equal(member.shown.split(number).length - 1, 1, "the invoice stands once");
  await manager.setViewportSize(PHONE);
  const [address, meter] = await Promise.all([".directory-facts", ".community-meter"].map((part) => manager.locator(part).first().boundingBox()));
  assert.ok(address.y < meter.y, "on a phone her details come first");
  await find(manager, number.toLowerCase(), number);
  await expect(manager.locator("h1")).toHaveText(stage.story.resident.name);
  await manager.go("#/people?q=101");
  await link(manager, stage.story.resident.name).waitFor();
  await step(stage, manager, "search");
  await manager.context().close();
  stage.ok("the energy manager gets no tax or care data");

  const funder = await stage.signIn(CITY, { at: "#/" });
  assertHidden(await opened(funder, DAAN), ["Daan", "B-1042", "24000", "24,000"]);
  await funder.sees("person.unknown.help");
  await findsNothing(funder, "Daan");
  await findsNothing(funder, "B-1042");
  await funder.context().close();
  stage.ok("a funder gets nothing of another's client");

  assertHidden(await opened(resident, "annecy.c1002"), ["Omar", "TF-1002", "Genève"]);
  await resident.sees("person.unknown.help");
  stage.ok("a resident who types another's address gets nothing");
}

export async function personPages(stage, office, resident) {
  await taxClerk(stage, office);
  await careOfficer(stage);
  await others(stage, resident);
}
