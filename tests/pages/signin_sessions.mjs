// How a visit ends: by signing out, by inactivity, and at a gateway that requires a passkey.
import assert from "node:assert/strict";
import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import { expect } from "./expect.mjs";
import { evict, openInvitation, signUp, step } from "./journey.mjs";

const invite = (stage, party) => stage.json("party", "invite", party, "--as", "ville.officer");
const purposes = async (stage, party) =>
  (await stage.json("key", "list", party)).keys.map(({ purpose }) => purpose);

async function withSetting(stage, line, work) {
  const path = stage.path("ville/gateway/gateway.yaml");
  const before = readFileSync(path);
  const restart = () => stage.kill("ville/gateway").then(() => stage.start("ville/gateway"));
  appendFileSync(path, `${line}\n`);
  await restart();
  await work();
  writeFileSync(path, before);
  await restart();
}

function passTime(page, seconds) {
  return page.evaluate((ms) => {
    const { now } = Date;
    Date.now = () => now() + ms;
  }, seconds * 1000);
}

async function signingOut(stage, party) {
  const page = await openInvitation(stage, await invite(stage, party), { lang: "fr" });
  await page.press("entry.code.go");
  await page.sees("keys.evictable");
  await page.press("shell.sign_out");
  await page.sees("keys.leave.lead");
  await step(stage, page, "signin-last-key");
  await page.press("keys.leave.secure");
  await page.press("keys.paper.make");
  const paper = await page.locator("[data-code]").innerText();
  await page.press("shell.sign_out");
  await page.sees("entry.code.help");
  await expect(page.control("entry.kept.go")).toHaveCount(0);
  assert.deepEqual(await purposes(stage, party), ["paper"]);
  stage.ok("signing out revokes a browser's key, but her only one not without asking");

  await page.go(`#/join/${party}/${paper}`);
  await page.press("entry.code.go");
  await page.reach("passkey.create");
  const lifetime = Date.parse((await stage.json("key", "list", party)).keys[1].expires) - Date.now();
  assert.ok(lifetime > 11 * 3_600_000 && lifetime <= 12 * 3_600_000, `${lifetime}`);
  await evict(page, `#/join/${party}/${paper}`);
  await page.press("entry.code.stay");
  await page.press("entry.code.go");
  await page.reach("passkey.create");
  await page.press("shell.sign_out");
  await page.press("entry.kept.go");
  await page.go("#/keys");
  await page.sees(`${page.t("keys.kind.elsewhere")} (Linux)`);
  await step(stage, page, "signin-keys");
  await page.press("keys.devices");
  await page.sees("keys.devices.staying");
  await step(stage, page, "signin-devices");
  await page.close();
  stage.ok("a paper code's key expires, unless she keeps it; My keys names the devices");
}

async function inactivity(stage, { contract }, party) {
  const page = await signUp(stage, await invite(stage, party), { lang: "de" });
  await page.go(`#/forms/${contract}/give`);
  await page.enter("arg.amount", "7,25");
  await passTime(page, 500);
  await page.sees("entry.idles");
  await step(stage, page, "signin-idle");
  await page.press("entry.stay");
  const closed = page.waitForResponse("**/*.Persons/Close");
  await passTime(page, 601);
  await page.sees("entry.idle");
  assert.ok((await closed).ok());
  await page.press("passkey.sign_in");
  await expect(page.field("arg.amount")).toHaveValue("7,25");
  await page.close();
  stage.ok("inactivity closes the session after a warning, and she gets her draft back");
}

async function requiredPasskey(stage, party, earlier) {
  const letter = await invite(stage, party);
  const old = await openInvitation(stage, letter, { hasPrf: false });
  await old.press("entry.code.go");
  await old.sees("passkey.unsupported.required");
  const page = await openInvitation(stage, letter);
  await page.press("entry.code.go");
  await page.sees("passkey.created");
  assert.deepEqual(await purposes(stage, party), ["passkey"]);

  await earlier.go("#/looks");
  await earlier.reload();
  await earlier.sees("passkey.required");
  await step(stage, earlier, "signin-required");
  await earlier.press("passkey.create");
  await earlier.press("keys.later"); // it is her only key, so a paper code is offered
  await earlier.go("#/looks");
  await earlier.reach("looks.again");
  for (const one of [old, page, earlier]) await one.close();
  stage.ok("where a passkey is required, codes and stored keys only create one");
}

async function blockedStorage(stage) {
  function block() {
    const deny = () => {
      throw new DOMException("denied", "SecurityError");
    };
    for (const name of ["localStorage", "sessionStorage"]) Object.defineProperty(window, name, { get: deny });
    IDBFactory.prototype.open = deny;
  }
  const page = await stage.visit({}, (blank) => blank.addInitScript(block));
  await page.sees("entry.blocked");
  await page.press("check.title");
  await page.reach(page.field("check.policy"));
  await page.close();
  stage.ok("with site data blocked, public pages work and the others say why they do not");
}

export async function sessions(stage, village) {
  await signingOut(stage, village.fresh("fleur"));
  await blockedStorage(stage);
  await withSetting(stage, "sign_out_s: 600", () => inactivity(stage, village, village.fresh("ida")));
  const earlier = await openInvitation(stage, await invite(stage, village.fresh("jan")));
  await earlier.press("entry.code.go");
  await earlier.sees("keys.evictable");
  await withSetting(stage, "require_passkey: true", () => requiredPasskey(stage, village.fresh("kim"), earlier));
}
