// The keys of a passkey on a site with several ledgers, and what each ledger stores in the browser.
import assert from "node:assert/strict";
import { test } from "node:test";
import { keysOn } from "pages/ledgers/derive";
import { isFrom } from "pages/ledgers/frames";
import { loadSite, site } from "pages/shell/site";
import { setStorageScope, siteTabStorage, tabStorage } from "pages/shell/web-storage";
import { location } from "./window.mjs";

const FIRST = { id: "11".repeat(32), place: { scope: "" } };
const CARE = { id: "22".repeat(32), place: { scope: "22".repeat(32) } };
const secretOf = (byte) => new Uint8Array(32).fill(byte);

async function keyOf(ledger, holder, secret) {
  const { publicKey } = await keysOn(ledger, { holder, secret });
  return Buffer.from(await crypto.subtle.exportKey("raw", publicKey)).toString("base64");
}

// Computed with Python from docs/internals/web-ui.md. Any change would lock everybody out.
test("a passkey's keys are those of the test vectors", async () => {
  assert.equal(await keyOf(FIRST, "*", secretOf(7)), "8uFn+2V7maLMTcO9RkSM9knlBOPLPIC5M+RHPf29O1U=");
  assert.equal(await keyOf(CARE, "*", secretOf(7)), "e4nQWpGdmpECUJr5FOGXv4w+djwjPo1SweH2z3kgiuo=");
  // With the counter 0, this key would have a browser's mark.
  assert.equal(await keyOf({ ...CARE, id: "1".padStart(64, "0") }, "*", secretOf(7)), "nsiaD+QrU5EgNm4CwTzCzgQCUHl3akqJG/xiWlOOBJU=");
});

test("a passkey that names a party keeps its key on the first ledger, and only there", async () => {
  assert.equal(await keyOf(FIRST, "lea", secretOf(7)), "V86HWPeXucvHgujqSbP2tw3L5JU4Mz4D4zYzCx7xnnU=");
  assert.equal(await keyOf(CARE, "lea", secretOf(7)), await keyOf(CARE, "*", secretOf(7)));
});

test("only a further ledger on a shared host has storage of its own", async () => {
  for (const [path, settings, headers, root, scope] of [
    ["/", {}, {}, undefined, ""],
    ["/ledger/", {}, {}, undefined, ""],
    ["/", { site_paths: ["/care/"] }, {}, "/", ""],
    ["/", { site_paths: ["/care/"] }, { "concordat-staff": "anna" }, undefined, ""],
    ["/care/", { site_root: "/" }, {}, "/", CARE.id],
    ["/", { site_root: "/" }, {}, undefined, ""],
  ]) {
    location.href = `https://ville.example${path}`;
    globalThis.fetch = async () => Response.json({ ledger_id: CARE.id, nodes: [], ...settings }, { headers });
    await loadSite();
    assert.deepEqual([site().root, site().place.scope], [root, scope], `${path} ${JSON.stringify(settings)}`);
  }
});

test("the first ledger keeps its names, and a further one does not see them", () => {
  setStorageScope("");
  tabStorage.setItem("token", "first");
  setStorageScope(CARE.id);
  assert.deepEqual([tabStorage.getItem("token"), tabStorage.keys()], [null, []]);
  tabStorage.setItem("token", "care");
  assert.deepEqual([tabStorage.keys(), siteTabStorage.getItem("token")], [["token"], "first"]);
});

test("a message counts only from the expected window and this origin", () => {
  location.origin = "https://ville.example";
  const [frame, other] = [{}, {}];
  assert.ok(isFrom(frame, { source: frame, origin: location.origin }));
  assert.ok(!isFrom(frame, { source: other, origin: location.origin }));
  assert.ok(!isFrom(frame, { source: frame, origin: "https://energie.example" }));
  assert.ok(!isFrom(null, { source: null, origin: location.origin }));
});
