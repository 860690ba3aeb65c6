// Passkeys and paper codes outlast cleared storage; `--visits N` clears it N times for each.
import assert from "node:assert/strict";
import { createHash, createPrivateKey, generateKeyPairSync } from "node:crypto";
import { expect } from "./expect.mjs";
import { comeBack, evict, openInvitation, step } from "./journey.mjs";

const invite = (stage, party) => stage.json("party", "invite", party, "--as", "ville.officer");

async function keysOf(stage, party) {
  const { keys } = await (await stage.ledger()).call("Persons/Keys", { party });
  return keys.map(({ publicKey }) => Buffer.from(publicKey).toString("base64"));
}

/** Adds keys that are not marked as a browser's, until the party has `count`. */
async function fillUp(stage, party, count) {
  for (let held = (await keysOf(stage, party)).length; held < count; ) {
    const { publicKey } = generateKeyPairSync("ed25519");
    const raw = publicKey.export({ format: "der", type: "spki" }).subarray(-32);
    if (raw[0] === 0) continue;
    const key = `ed25519:${raw.toString("base64")}`;
    await stage.run("key", "add", party, "--key", key, "--as", "ville.officer");
    held++;
  }
}

/** By docs/internals/web-ui.md. Any change of this derivation would lock everybody out. */
async function keyOfPasskey(stage, page, party) {
  const input = `concordat/passkey/v1\n${stage.profile.ledger_id}\n`;
  const secret = await page.evaluate(async (text) => {
    const extensions = { prf: { eval: { first: new TextEncoder().encode(text) } } };
    const publicKey = { challenge: new Uint8Array(32), userVerification: "required", extensions };
    const { prf } = (await navigator.credentials.get({ publicKey })).getClientExtensionResults();
    return btoa(String.fromCharCode(...new Uint8Array(prf.results.first)));
  }, input);
  for (let counter = 0; ; counter++) {
    const seed = createHash("sha256").update(`${input}${party}\n${secret}\n${counter}\n`);
    const key = Buffer.from(`302e020100300506032b657004220420${seed.digest("hex")}`, "hex");
    const { x } = createPrivateKey({ key, format: "der", type: "pkcs8" }).export({ format: "jwk" });
    const raw = Buffer.from(x, "base64url");
    if (raw.readUInt16BE() >= 64) return raw.toString("base64");
  }
}

async function makePaper(page) {
  await page.press("keys.paper.make");
  return page.locator("[data-code]").innerText();
}

async function byPaper(page, party, paper) {
  await evict(page, `#/join/${party}/${paper}`);
  await page.press("entry.code.go");
  await page.waitForURL(/restored/);
}

async function signUp(stage, party) {
  const page = await openInvitation(stage, await invite(stage, party), { lang: "nl" });
  await step(stage, page, "signin-letter");
  await page.press("entry.code.go");
  await page.sees("keys.evictable");
  await step(stage, page, "signin-welcome");
  const [browser] = await keysOf(stage, party);
  await page.press("passkey.create");
  await page.sees("passkey.created");
  await step(stage, page, "signin-passkey");
  await stage.until("the stored key is revoked", async () => {
    return !(await keysOf(stage, party)).includes(browser);
  });
  assert.deepEqual(await keysOf(stage, party), [await keyOfPasskey(stage, page, party)]);
  const paper = await makePaper(page);
  await page.locator("[data-receipt]").waitFor();
  await step(stage, page, "signin-paper");
  await page.press("shell.sign_out");
  await page.authenticator.verify(false);
  await page.press("passkey.sign_in");
  await page.sees("passkey.cancelled");
  await expect(page.control("entry.kept.go")).toHaveCount(0);
  await step(stage, page, "signin-entry");
  await page.authenticator.verify(true);
  stage.ok("a passkey replaces the stored key; after signing out, only its user gets back in");
  return { page, paper };
}

async function confirming(stage, { contract, giftOf }, page, party) {
  const office = await stage.ledger("dorp.kantoor");
  await office.submit(contract, "assign", { holder: party, carer: "p2", note: "" });
  await page.go(`#/forms/${contract}/give`);
  await page.reload();
  await page.enter("arg.amount", "12,50");
  await page.press("forms.check");
  await page.authenticator.verify(false);
  await page.press("confirm");
  await page.sees("passkey.cancelled");
  assert.equal(await giftOf(party), undefined);
  await page.authenticator.verify(true);
  await page.press("confirm");
  await page.sees("forms.accepted");
  assert.equal(await giftOf(party), "12.50 EUR");
  stage.ok("no money moves without the passkey, also after a reload");
}

async function lasting(stage, village) {
  const party = village.fresh("anouk");
  const visits = Number(stage.options.visits);
  const { page, paper } = await signUp(stage, party);
  for (let visit = 0; visit < visits; visit++) await comeBack(page);
  assert.equal((await keysOf(stage, party)).length, 2);
  await confirming(stage, village, page, party);

  await fillUp(stage, party, 12);
  const others = await keysOf(stage, party);
  const browsers = [];
  for (let visit = 0; visit < visits; visit++) {
    await byPaper(page, party, paper);
    const held = await keysOf(stage, party);
    browsers.push(held.find((key) => ![...others, ...browsers].includes(key)));
    assert.deepEqual(held.sort(), [...others, ...browsers.slice(-2)].sort());
  }
  await page.sees("keys.restored.replaced");
  await step(stage, page, "signin-restored");
  await comeBack(page);
  await page.evaluate(() => {
    const { now } = Date;
    Date.now = () => now() + 13 * 3_600_000;
    document.dispatchEvent(new Event("visibilitychange"));
  });
  await page.reach("passkey.sign_in");
  await page.close();
  stage.ok(`passkey and paper code each work after ${visits} evictions; only browser keys make way`);
}

async function withoutPrf(stage, party) {
  const page = await openInvitation(stage, await invite(stage, party), { hasPrf: false });
  await page.press("entry.code.go");
  await page.press("passkey.create");
  await page.sees("passkey.unsupported");
  const [browser] = await keysOf(stage, party);
  const paper = await makePaper(page);
  await stage.run("key", "revoke", party, "--key", `ed25519:${browser}`, "--as", "ville.officer");
  await fillUp(stage, party, 16);
  const before = await keysOf(stage, party);
  await byPaper(page, party, paper);
  await page.sees("keys.restored.direct");
  assert.deepEqual(await keysOf(stage, party), before);
  await page.close();
  stage.ok("without PRF the stored key stays; the paper code also works with 16 unknown keys");
}

/** Imitates an authenticator whose `create` or `get` gives no PRF result. */
function hidePrf(ceremony) {
  const original = navigator.credentials[ceremony].bind(navigator.credentials);
  navigator.credentials[ceremony] = async (options) => {
    const credential = await original(options);
    credential.getClientExtensionResults = () => ({ prf: {} });
    return credential;
  };
}

async function partialPrf(stage, party) {
  const page = await openInvitation(stage, await invite(stage, party));
  await page.press("entry.code.go");
  await page.sees("keys.evictable");
  const before = await keysOf(stage, party);
  await page.evaluate(hidePrf, "get");
  await page.press("passkey.create");
  await page.sees("passkey.unsupported");
  assert.deepEqual(await keysOf(stage, party), before);

  await page.evaluate(() => delete navigator.credentials.get);
  await page.evaluate(hidePrf, "create");
  await page.press("passkey.create");
  await page.sees("passkey.created");
  await page.close();
  stage.ok("a passkey counts only if an assertion yields its key, whatever its creation said");
}

/** A copy of the page's session then reads nothing. */
async function signOut(page) {
  const closing = page.waitForResponse(
    (response) => response.url().endsWith("Persons/Close") && response.request().method() === "POST",
  );
  await page.press("shell.sign_out");
  const closed = await closing;
  assert.equal(closed.status(), 200);
  const headers = {
    "content-type": "application/json",
    "concordat-session": await closed.request().headerValue("concordat-session"),
  };
  const reason = await page.evaluate(
    async ([url, init]) => (await fetch(url, init)).headers.get("concordat-reason"),
    [closed.url().replace("Close", "Looks"), { method: "POST", headers, body: "{}" }],
  );
  assert.equal(reason, "SESSION_ENDED");
}

/** `stage.signIn` stores a key as release 0.2 did. */
async function storedEarlier(stage, party) {
  const page = await stage.signIn(party, { at: "#/keys" });
  await page.sees("keys.kind.file");
  await page.evaluate(async () => {
    const result = (request) =>
      new Promise((resolve) => request.addEventListener("success", () => resolve(request.result)));
    const database = await result(indexedDB.open("concordat"));
    const store = () => database.transaction("kept", "readwrite").objectStore("kept");
    const own = await result(store().get("visitor"));
    const raw = new Uint8Array(await crypto.subtle.exportKey("raw", own.keys.publicKey));
    await result(store().put(own, `own/ed25519:${btoa(String.fromCharCode(...raw))}`));
  });
  await signOut(page);
  await page.press("entry.kept.go");
  await page.press("keys.title");
  await page.sees("keys.kind.browser");
  await page.close();
  stage.ok("a key in the storage format of release 0.2 signs in");
}

async function oldBrowser(stage) {
  const withoutEd25519 = () => {
    const error = new DOMException("Algorithm: Unrecognized name", "NotSupportedError");
    SubtleCrypto.prototype.generateKey = () => Promise.reject(error);
  };
  const page = await stage.visit({ lang: "de" }, (blank) => blank.addInitScript(withoutEd25519));
  await page.sees("entry.old");
  await step(stage, page, "signin-old");
  await page.close();
  stage.ok("a browser without Ed25519 is told which versions work");
}

export async function keys(stage, village) {
  await lasting(stage, village);
  await withoutPrf(stage, village.fresh("bram"));
  await partialPrf(stage, village.fresh("noor"));
  await storedEarlier(stage, "p1");
  await oldBrowser(stage);
}
