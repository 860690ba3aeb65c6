// The pages recover without a reload: from outages, and from passkey prompts that nobody answers.
import assert from "node:assert/strict";
import { expect } from "./expect.mjs";
import { evict, openInvitation, step } from "./journey.mjs";
import { PHONE } from "./stage.mjs";

/** It takes under 5 s on an idle machine. A call gives up only after 30 s. */
const NOTICE_MS = 15_000;

const noticeOn = (page) => page.getByRole("alert").filter({ hasText: page.t("shell.outage") });
const menuOf = (page) => page.locator("header .menu a");

/** In the page: calls give up at once, as if they had tried for a minute. */
function endPatience() {
  const now = performance.now.bind(performance);
  performance.now = () => now() + 60_000;
}

async function withoutQuorum(stage, typing, office) {
  const pages = [await stage.signIn(stage.story.resident.party, { at: "#/" }), office];
  const menus = [];
  for (const page of pages) {
    await page.go("#/");
    await page.locator("header .menu a[data-place=services]").first().waitFor();
    menus.push(await menuOf(page).allTextContents());
  }
  for (const node of ["energie", "social"]) await stage.kill(node);
  const began = performance.now();
  await noticeOn(typing).waitFor({ timeout: NOTICE_MS });
  const seconds = ((performance.now() - began) / 1000).toFixed(1);
  await stage.audit(typing, "outage");
  for (const page of pages) {
    await page.reload();
    await noticeOn(page).waitFor({ timeout: NOTICE_MS });
    await expect(async () => {
      await page.evaluate(endPatience);
      await page.getByText(page.t("problem.away")).first().waitFor({ timeout: 1500 });
    }).toPass();
    await expect(page.locator("header .menu a[data-place=services]")).toHaveCount(0);
  }
  for (const node of ["energie", "social"]) await stage.start(node);
  for (const [at, page] of pages.entries()) {
    await expect(menuOf(page)).toHaveText(menus[at]);
    await page.locator("main .tasks li").first().waitFor();
    await expect(page.getByText(page.t("problem.away"))).toHaveCount(0);
    await expect(noticeOn(page)).toHaveCount(0);
  }
  await pages[0].context().close();
  stage.ok(`without a quorum: a notice after ${seconds} s; each menu and home page returns by itself`);
}

async function withoutGateways(stage) {
  const page = await stage.signIn(stage.story.resident.party, { at: "#/" });
  await page.route("**/screens.js", (route) => route.abort()); // or it would be prefetched
  await page.reload();
  await page.locator("main .tasks li").first().waitFor();
  const gateways = stage.profile.nodes.map(({ name }) => `${name}/gateway`);
  await Promise.all(gateways.map((gateway) => stage.kill(gateway)));
  await noticeOn(page).waitFor({ timeout: NOTICE_MS });
  await page.go("#/looks");
  await page.locator("header select").selectOption("fr", { force: true });
  for (const gateway of gateways) await stage.start(gateway);
  page.lang = "fr";
  await page.sees("looks.export.title");
  await expect(noticeOn(page)).toHaveCount(0);
  await page.context().close();
  stage.ok("a screen and a language that no gateway could deliver arrive afterwards");
}

/** The first prompt stays unanswered until she cancels it. */
async function atSecondAttempt(page, button, cancel = "shell.cancel") {
  const { cdp, authenticatorId } = page.authenticator;
  const answers = (enabled) =>
    cdp.send("WebAuthn.setAutomaticPresenceSimulation", { authenticatorId, enabled });
  await answers(false);
  await page.press(button);
  await page.sees("shell.prompting");
  await page.press(cancel);
  await expect(page.getByText(page.t("shell.prompting"))).toHaveCount(0);
  await answers(true);
  await page.press(button);
}

async function signUpAndIn(stage) {
  const invitation = await stage.json("party", "invite", stage.story.resident.party, "--as", "ville.officer");
  const page = await openInvitation(stage, invitation, { lang: "fr", viewport: PHONE });
  await page.press("entry.code.go");
  await atSecondAttempt(page, "passkey.create");
  await page.sees("passkey.created");
  await evict(page, "#/");
  await atSecondAttempt(page, "passkey.sign_in");
  await page.isSignedIn();
  return page;
}

async function confirm(stage, page, office) {
  await page.press("forms.check");
  await page.sees("forms.would_pass");
  await atSecondAttempt(page, "confirm", "outbox.cancel");
  stage.ok("after a passkey prompt is cancelled, signing up, signing in and confirming work");

  await page.getByRole("heading", { name: page.t("tax:event.object.done") }).waitFor();
  await page.sees("tax:event.object.next");
  await page.locator("[data-receipt]").waitFor();
  await step(stage, page, "confirmation");
  const [reference] = /R-\d+/.exec(await page.locator("main").innerText());
  await page.press("shell.home");
  await page.sees("home.waiting");
  await office.enter("search.label", reference.toLowerCase());
  await office.keyboard.press("Enter");
  const found = office.getByRole("row").filter({ hasText: reference });
  await expect(found).toContainText(office.t("tax:event.object"));
  await expect(found).toContainText(stage.story.resident.name);
  await step(stage, office, "confirmation-found");
  stage.ok("a confirmation says what happens next, and the office finds its reference");
}

export async function recovers(stage, office) {
  const { contracts, tax } = stage.story;
  const page = await signUpAndIn(stage);
  await page.go(`#/cases/${contracts.tax}/mine/bill!${tax.id}`);
  await page.press("tax:event.object");
  const grounds = page.locator("main form").locator("input, textarea").first();
  await grounds.fill("La cave est comptée deux fois");
  const typed = await grounds.elementHandle();
  await withoutQuorum(stage, page, office);
  await withoutGateways(stage);
  await expect(noticeOn(page)).toHaveCount(0);
  assert.ok(await typed.evaluate(({ isConnected }) => isConnected), "the form was never replaced");
  await expect(grounds).toHaveValue("La cave est comptée deux fois");
  await confirm(stage, page, office);
  await page.context().close();
}
