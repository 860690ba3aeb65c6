// One institution proposes a new value in the page; another reads it as a sentence and agrees.
import assert from "node:assert/strict";
import { expect } from "./expect.mjs";
import { step } from "./journey.mjs";

const MARKET = "marche.canal";

/** Prepares a proposal for the market in the page, and has a second institution agree. */
async function pass(stage, prepare, notice) {
  const page = await stage.staff({ lang: "en", at: "#/council" });
  if (notice) await page.sees(notice);
  await page.press("council.propose");
  await page.choose("council.propose.contract", MARKET);
  await prepare(page);
  await page.upload("council.vote.key", stage.path("ville/keys/governance.key"));
  await page.press("event.ledger.propose");
  await page.sees("council.origin.verified");
  const key = `energie=${stage.path("energie/keys/governance.key")}`;
  await stage.run("proposal", "vote", page.url().split("/").pop(), "yes", "--key", key);
  await page.context().close();
  const source = await stage.run("contract", "get", MARKET);
  return { lowest: /0\.0710* EUR/.test(source), highest: /0\.2450* EUR/.test(source) };
}

async function overridePending(stage) {
  const earlier = await pass(stage, async (page) => {
    await page.choose("council.propose.term", page.t("market:terms.lowest"));
    await page.enter("council.propose.value", "0.071");
    await page.enter("arg.since", new Date(Date.now() + 10 * 86_400_000).toISOString().slice(0, 10));
    await page.press("forms.check");
    await page.sees("council.pending.later");
  });
  assert.deepEqual(earlier, { lowest: true, highest: false });
  const keep = (page) => page.press("council.pending.update");
  assert.deepEqual(await pass(stage, keep, "council.pending.outdated"), { lowest: true, highest: true });
  const withdraw = (page) => page.getByRole("button", { name: page.t("council.pending.withdraw") }).nth(1).click();
  assert.deepEqual(await pass(stage, withdraw), { lowest: true, highest: false });
  stage.ok("a value is changed before a pending version, which then gets it too, and is withdrawn");
}

export async function proposeValue(stage) {
  const page = await stage.staff({ lang: "fr", at: "#/council" });
  const term = page.t("market:terms.highest");
  const change = { term, before: "0,22 €/kWh", after: "0,245 €/kWh" };
  await page.press("council.propose");
  await page.choose("council.propose.contract", MARKET);
  await page.choose("council.propose.term", term);
  await page.enter("council.propose.value", "0,22");
  await page.press("forms.check");
  await page.sees("council.propose.same");
  await page.enter("council.propose.value", "0,245");
  await page.enter("council.propose.note", "Le tarif du réseau augmente.");
  await page.press("forms.check");
  await page.sees("council.term", change);
  await page.sees("council.rule.needed", { needed: 2, counted: 3 });
  await page.upload("council.vote.key", stage.path("ville/keys/governance.key"));
  await step(stage, page, "council-propose");
  await page.press("event.ledger.propose");
  await page.sees("council.origin.verified");
  const at = new URL(page.url()).hash;
  await page.context().close();

  const other = await stage.staff({ lang: "fr", node: "energie", at });
  const changed = other.locator(".reading-changes > li");
  await expect(changed).toHaveCount(1);
  await expect(changed).toContainText(term);
  await expect(changed.locator(".line > span")).toHaveText([/0,22\s€\/kWh$/, /0,245\s€\/kWh$/]);
  await expect(other.locator(".deed")).toContainText(term);
  await other.sees("council.origin.policy");
  await expect(other.locator("code, pre").filter({ visible: true })).toHaveCount(0);
  await step(stage, other, "council-sentence");
  await other.press("council.yes");
  await other.upload("council.vote.key", stage.path("energie/keys/governance.key"));
  await other.sees("council.vote.signs");
  await other.press("council.vote.send");
  await other.sees("council.vote.counted");
  const source = await stage.run("contract", "get", MARKET);
  assert.match(source, /^term highest: EUR\/kWh += 0\.220* EUR\/kWh,\s+0\.2450* EUR\/kWh from /m);
  await other.context().close();
  stage.ok("a new value is proposed in the page, read as a sentence, and deployed by the vote");
  await overridePending(stage);
}
