// A resident's journey on a phone: sign up with a passkey, check each step, come back later.
// Passkeys need a gateway at localhost: use a story, or `--gateway-host localhost`.
import assert from "node:assert/strict";
import { PHONE } from "./stage.mjs";

/** Common English words that French, Dutch and German do not have. */
const ENGLISH = new Set(
  `the and with this that your you from not has have are for which cannot must been only there
  amount payment paid approved rejected pending unknown failed month hours undefined`.split(/\s+/),
);

/** Gives the page a platform authenticator. `verify(false)` makes fingerprint and PIN fail. */
export async function addAuthenticator(page, { hasPrf = true } = {}) {
  const cdp = await page.context().newCDPSession(page);
  await cdp.send("WebAuthn.enable");
  const { authenticatorId } = await cdp.send("WebAuthn.addVirtualAuthenticator", {
    options: {
      protocol: "ctap2",
      ctap2Version: "ctap2_1",
      transport: "internal",
      hasResidentKey: true,
      hasUserVerification: true,
      isUserVerified: true,
      hasPrf,
    },
  });
  const verify = (passes) =>
    cdp.send("WebAuthn.setResponseOverrideBits", { authenticatorId, isBadUV: !passes });
  page.authenticator = { verify, cdp, authenticatorId };
}

/** Opens an invitation on a new phone. Options are those of `stage.visit`, and `hasPrf`. */
export async function openInvitation(stage, { address }, options = {}) {
  const { origin, hash } = new URL(address);
  const node = stage.profile.nodes.find(({ gateway }) => gateway === origin).name;
  const page = await stage.visit({ node, at: hash, viewport: PHONE, ...options });
  await addAuthenticator(page, options);
  return page;
}

/** From an invitation, by way of a passkey, to her first service or to `at`. */
export async function signUp(stage, invitation, { at, ...options } = {}) {
  const page = await openInvitation(stage, invitation, options);
  await page.press("entry.code.go");
  await page.press("passkey.create");
  await page.sees("passkey.created");
  await page.press("keys.later");
  await (at === undefined ? page.openService() : page.go(at));
  return page;
}

/** Deletes all that the site has stored, as Safari does after a week, and opens `at`. */
export async function evict(page, at = "") {
  const { origin } = new URL(page.url());
  await page.evaluate(() => sessionStorage.clear());
  await page.goto("about:blank");
  await page.authenticator.cdp.send("Storage.clearDataForOrigin", {
    origin,
    storageTypes: "indexeddb,local_storage,cookies,cache_storage",
  });
  await page.goto(`${origin}/${at}`);
}

export async function comeBack(page, at = "") {
  await evict(page, at);
  await page.press("passkey.sign_in");
  await page.isSignedIn();
  if (at === "") await page.openService();
}

/** In the page: each visible text, and whether it is marked as English. */
function visibleTexts() {
  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  const texts = [];
  while (walker.nextNode()) {
    const { data, parentElement: parent } = walker.currentNode;
    if (!parent.checkVisibility() || parent.closest("option, [translate=no]")) continue;
    texts.push({ text: data, isMarked: parent.closest("[lang]").lang === "en" });
  }
  return texts;
}

/** Checks the screen once it has loaded: `stage.audit`, and no English but the texts in `allow`. */
export async function step(stage, page, name, { allow = [] } = {}) {
  await page.locator("h1").first().waitFor();
  const loading = page.locator(".waiting").filter({ hasText: page.t("shell.loading") });
  await loading.or(page.locator(".figure[aria-busy=true]")).first().waitFor({ state: "detached" });
  await stage.audit(page, name);
  if (page.lang === "en") return;
  const english = (await page.evaluate(visibleTexts)).filter(({ text, isMarked }) => {
    const rest = allow.reduce((left, allowed) => left.replaceAll(allowed, ""), text);
    const words = rest.toLowerCase().split(/[\s,.:;!?()“”"]+/);
    return words.some((word) => ENGLISH.has(word) || (isMarked && /^[a-z]{3,}$/.test(word)));
  });
  assert.deepEqual(english, [], `${name} shows English`);
}
