// Signing up and in, keys, who looked, and that nobody sees another's account.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { createHash, createPrivateKey, createPublicKey } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { expect } from "./expect.mjs";
import { PAGES } from "./lab.mjs";
import { play } from "./stage.mjs";
import { othersStayUnseen, PAY } from "./strangers.mjs";

const fresh = (name) => `${name}.${Date.now().toString(36)}`; // a kept lab has the last run's
const [LEA, TOM] = [fresh("lea"), fresh("tom")];

const invite = (stage, party, ...more) =>
  stage.json("party", "invite", party, "--as", "ville.officer", ...more);

async function keysOf(stage, party) {
  const { keys } = await stage.office.call("Persons/Keys", { party });
  return keys.map(({ publicKey }) => `ed25519:${Buffer.from(publicKey).toString("base64")}`);
}

/** By the words of docs/internals/web-ui.md. */
function keyOfCode(stage, party, code) {
  const lines = ["concordat/code/v1", stage.profile.ledger_id, party];
  const text = `${[...lines, code.replaceAll("-", "").slice(0, 26)].join("\n")}\n`;
  const seed = createHash("sha256").update(text).digest("hex");
  const key = Buffer.from(`302e020100300506032b657004220420${seed}`, "hex");
  const pair = createPublicKey(createPrivateKey({ key, format: "der", type: "pkcs8" }));
  return `ed25519:${pair.export({ format: "der", type: "spki" }).subarray(-32).toString("base64")}`;
}

async function typeCode(page, party, code) {
  await page.enter("entry.name", party);
  await page.enter("entry.code", code);
  await page.press("entry.code.go");
}

const signedIn = (page) => page.isSignedIn();

/** In the page: whether each private key that it keeps can be exported. */
async function keptKeys() {
  const result = (request) =>
    new Promise((resolve) => request.addEventListener("success", () => resolve(request.result)));
  const store = (await result(indexedDB.open("concordat"))).transaction("kept").objectStore("kept");
  const pairs = (await result(store.getAll())).flatMap((kept) => [kept.keys, kept.code?.keys]);
  return pairs.flatMap((pair) => pair?.privateKey?.extractable ?? []);
}

/** From the address in the letter to the printed second key, while the leader is killed. */
async function signUp(stage) {
  const letter = await invite(stage, LEA);
  assert.match(letter.code, /^([0-9A-HJKMNP-TV-Z]{5}-){5}[0-9A-HJKMNP-TV-Z]{5}$/);
  assert.equal(letter.address, `${stage.url()}/#/join/${LEA}/${letter.code}`);
  assert.deepEqual(await keysOf(stage, LEA), [keyOfCode(stage, LEA, letter.code)]);
  const page = await stage.visit({ lang: "fr", at: new URL(letter.address).hash });
  await page.reach("entry.code.go");
  await stage.audit(page, "entry-join");
  await stage.withoutLeader(() => page.press("entry.code.go"));
  await page.sees("keys.paper.why");
  await stage.audit(page, "keys-welcome");
  const [own, ...others] = await keysOf(stage, LEA);
  assert.ok(own !== letter.key && others.length === 0, "the code's key has made way");
  assert.ok(!page.url().includes(letter.code));
  await expect.poll(() => page.evaluate(keptKeys)).toEqual([false, false]);

  await page.press("keys.paper.make");
  await page.locator("[data-receipt]").waitFor();
  const paper = await page.locator("[data-code]").innerText();
  assert.deepEqual(await keysOf(stage, LEA), [own, keyOfCode(stage, LEA, paper)]);
  await stage.audit(page, "keys-sheet");
  await page.emulateMedia({ media: "print" });
  const printed = await page.locator("body").innerText();
  assert.ok([paper, LEA, stage.url()].every((part) => printed.includes(part)), printed);
  assert.ok(!printed.includes(page.t("keys.paper.print")), printed);
  await page.emulateMedia({ media: "screen" });
  await page.press("receipt.title");
  const saved = [await page.saved("receipt.save"), await page.saved("receipt.save_policy")];
  await page.press("keys.paper.done");
  stage.ok("a code admits a browser while the leader is killed; its second key is printed");
  return { page, letter, paper, own, saved };
}

/** As docs/explanation/receipts.md tells it. */
async function checkElsewhere(stage, page, [receipt, policy]) {
  await page.press("check.title");
  await page.upload("check.policy", receipt.path);
  await page.upload("receipt.title", policy.path);
  await page.sees("check.no_receipt", { name: policy.name });
  const mailed = readFileSync(receipt.path, "utf8").replaceAll("\n", "\r\n");
  await page.upload("receipt.title", stage.scratch("mailed.txt", mailed));
  await page.sees("check.edited");
  await page.upload("receipt.title", receipt.path);
  await page.sees("check.no_policy", { name: receipt.name });
  await page.upload("check.policy", policy.path);
  const moved = readFileSync(receipt.path, "utf8").replace(/^index \d+/m, "index 0");
  await page.upload("receipt.title", stage.scratch("moved.tlog-proof", moved));
  await page.sees("problem.not_proved");
  await page.upload("receipt.title", receipt.path);
  await page.sees("receipt.proved");
  const opened = await page.evaluate(() => {
    const init = { dataTransfer: new DataTransfer(), bubbles: true, cancelable: true };
    init.dataTransfer.items.add(new File([], "stray.pdf"));
    return document.querySelector("h1").dispatchEvent(new DragEvent("drop", init));
  });
  assert.ok(!opened, "a file that is dropped beside its place does not replace the page");
  await stage.audit(page, "check");
  const verify = `${stage.build}/verify/concordat-verify`;
  execFileSync(verify, ["receipt", receipt.path, "--policy", policy.path]);
  const guide = readFileSync(`${stage.root}/docs/how-to/govern/verify-receipts.md`, "utf8");
  const names = [...guide.matchAll(/"\$site"\/(\S*)\{(\S*)\}(\S*)/g)].flatMap(([, before, list, after]) =>
    list.split(",").map((name) => before + name + after),
  );
  const fixed = readdirSync(`${PAGES}/served`).filter((name) => !name.endsWith(".ui.json"));
  assert.deepEqual(names.sort(), fixed.sort(), "the guide compares every file of the site");
  for (const name of names) {
    const copy = async (node) => (await fetch(`${stage.url(node)}/${name}`)).text();
    const built = readFileSync(`${PAGES}/served/${name}`, "utf8");
    assert.ok((await copy("ville")) === built && (await copy("energie")) === built, name);
  }
  await page.go("#/");
  stage.ok("a saved receipt is checked by another institution's page, and by concordat-verify");
}

async function admitSecond(stage, page, { letter, paper }) {
  await page.reach("entry.code.go");
  await stage.audit(page, "entry");
  const other = (symbol) => (symbol === "7" ? "8" : "7");
  for (const [party, code, answer] of [
    [LEA, paper.slice(0, -1), "entry.code.length"],
    [LEA, other(paper[0]) + paper.slice(1), "entry.code.typo"],
    ["Léa Martin", paper, "entry.name.bad"],
    [TOM, paper, "entry.code.unknown"],
    [LEA, letter.address, "entry.code.used"],
  ]) {
    await typeCode(page, party, code);
    await page.sees(answer);
  }
  await stage.audit(page, "entry-refused");
  await expect.poll(() => page.evaluate(keptKeys)).toEqual([]);
  const sloppy = paper.toLowerCase().replaceAll("-", " ").replaceAll("0", "O").replaceAll("1", "l");
  await page.press("entry.code.stay");
  await typeCode(page, ` ${LEA.toUpperCase()} `, ` ${sloppy}\u00a0`);
  await signedIn(page);
  assert.equal((await keysOf(stage, LEA)).length, 3);
  stage.ok("the second key admits a browser at another gateway, as people type it; others do not");
}

async function whoLooked(stage, page) {
  await stage.run("account", "show", `${PAY}/wallet[${LEA}]`, "--node", "energie");
  await stage.run("statement", "show", `${PAY}/wallet[${TOM}]`, "--node", "ville");
  await stage.kill("social");
  await page.press("looks.title");
  await stage.until("two nodes tell", async () => {
    await page.sees("looks.node.silent");
    await page.reach("looks.again");
    const told = await page.getByRole("listitem").filter({ hasText: "366" }).count();
    return told === 2 || page.press("looks.again");
  });
  await page.sees("looks.lacking", { institutions: "Social" });
  await expect(page.locator("tbody tr")).toHaveCount(1);
  const rows = await page.locator("tbody tr").allInnerTexts();
  assert.ok(rows[0].includes(page.t("looks.kind.balance")) && rows[0].includes("Ville"), rows[0]);
  await stage.audit(page, "looks");
  await stage.start("social");
  stage.ok("who looked is told by all nodes, and so is a node that does not answer");
}

/** The first browser is lost: it lies open, and nobody touches it. */
async function endLost(stage, page, lost) {
  await lost.page.go("#/my/account");
  await lost.page.sees("18,73");
  await page.press("keys.title");
  await page.sees("keys.kind.paper");
  await stage.audit(page, "keys");
  await page.press(page.getByRole("link", { name: lost.own.slice(8, 16) }));
  await page.reach("keys.end.go");
  await stage.audit(page, "keys-end");
  await page.press("keys.end.go");
  await page.locator("[data-receipt]").waitFor();
  await stage.audit(page, "keys-ended");
  assert.ok(!(await keysOf(stage, LEA)).includes(lost.own));
}

async function lostIsOut(stage, { page, session }) {
  await page.sees("entry.ended");
  const shown = async () => (await page.content()).match(new RegExp(`18,73|${LEA}`));
  assert.equal(await shown(), null);
  await stage.audit(page, "entry-ended");
  await expect.poll(() => page.evaluate(keptKeys)).toEqual([]);
  await page.reload();
  await page.reach("entry.code.go");
  assert.equal(await shown(), null);
  for (const path of ["concordat.v1.Operator/Status", "desk/party-export"]) {
    await stage.until(`${path} refuses the session`, async () => {
      const { status, answer } = await session.post(path, {});
      assert.ok(status !== 200 || !path.startsWith("desk"), JSON.stringify(answer));
      return answer.reason === "SESSION_ENDED";
    });
  }
  stage.ok("a page whose key is revoked shows nothing any more, and its session has ended");
}

async function renewAndLeave(stage, page, paper) {
  await page.go("#/keys/paper");
  await page.sees("keys.paper.replaces");
  await page.press("keys.paper.make");
  const next = keyOfCode(stage, LEA, await page.locator("[data-code]").innerText());
  assert.ok(!(await keysOf(stage, LEA)).includes(keyOfCode(stage, LEA, paper)));
  await page.press("shell.sign_out");
  await page.sees("entry.kept");
  await stage.audit(page, "entry-kept");
  await page.press("keys.remove");
  await page.press("keys.end.go");
  await page.sees("entry.code.help");
  assert.deepEqual(await keysOf(stage, LEA), [next]);
  await expect.poll(() => page.evaluate(keptKeys)).toEqual([]);
  stage.ok("a new second key ends the old one; a key that she keeps outlives signing out until removed");
}

/** The page is loaded again before and after the request that exchanges the keys. */
async function interrupted(stage) {
  const letter = await invite(stage, LEA, "--lost");
  assert.deepEqual([letter.new, letter.keys_ended], [false, 1]);
  const page = await stage.visit({ lang: "de", at: new URL(letter.address).hash });
  let target = "entry.code.go";
  for (const isRecorded of [false, true]) {
    const held = [];
    await page.route("**/concordat.v1.Ledger/Submit", (one) => held.push(one), { times: 1 });
    await page.press(target);
    const route = await stage.until("the page sends its request", () => held[0]);
    if (isRecorded) await route.fetch();
    assert.equal((await keysOf(stage, LEA)).includes(letter.key), !isRecorded);
    await page.goto(`${stage.url()}/`);
    await page.reload();
    await page.sees("entry.kept.begun");
    target = "entry.kept.go";
  }
  await page.press(target);
  await page.sees("keys.paper.why");
  const keys = await keysOf(stage, LEA);
  assert.ok(keys.length === 1 && keys[0] !== letter.key, `${keys}`);
  stage.ok("signing up goes on after an interruption at each step, and leaves one key");
  return page;
}

async function tooManyKeys(stage, page) {
  const add = (seed) => {
    const key = keyOfCode(stage, LEA, `${seed}`);
    return stage.run("key", "add", LEA, "--key", key, "--as", "ville.officer");
  };
  await Promise.all(Array.from({ length: 14 }, (_, seed) => add(seed)));
  assert.equal(await stage.run("party", "invite", LEA, "--as", "ville.officer", { exit: 1 }), "");
  await add(14);
  await page.press("keys.paper.make");
  await page.sees("keys.full", { count: 16 });
  await stage.run("party", "invite", LEA, "--as", "energie.officer", "--lost", { exit: 1 });
  await stage.run("party", "invite", "no.body", "--as", "ville.officer", "--lost", { exit: 1 });
  await stage.run("party", "invite", "ledger.ville", "--as", "ville.officer", { exit: 2 });
  assert.equal((await keysOf(stage, LEA)).length, 16);
  stage.ok("the limit of keys is told; a party is invited by its own institution alone");
}

/** Before feature level 4, the ledger recorded no purpose with a key. */
async function withoutPurpose(stage, { letter, paper }) {
  const party = fresh("eva");
  const [invitation, recovery] = [letter.code, paper].map((code) => keyOfCode(stage, party, code));
  await stage.run("party", "add", party, "--key", invitation, "--as", "ville.officer");
  await stage.run("key", "add", party, "--key", recovery, "--as", "ville.officer");
  for (const code of [letter.code, paper]) {
    const page = await stage.visit({ at: `#/join/${party}/${code}` });
    await page.press("entry.code.go");
    await page.sees("keys.restored.officer");
    await page.go("#/keys/paper");
    await page.sees("keys.officer");
    await page.context().close();
  }
  assert.deepEqual((await keysOf(stage, party)).sort(), [invitation, recovery].sort());
  const page = await stage.visit({ at: new URL((await invite(stage, party)).address).hash });
  await page.press("entry.code.go");
  await page.press("keys.paper.make");
  await page.locator("[data-code]").waitFor();
  stage.ok("codes without a purpose sign in; a new invitation lets her change keys again");
}

async function managersAndStaff(stage) {
  const name = fresh("office");
  const key = stage.scratch(`${name}.key`);
  const passphrase = stage.scratch("passphrase", "clé de l’été\n");
  await stage.run("key", "new", name, "--out", key, "--passphrase-file", passphrase);
  assert.match(readFileSync(key, "utf8"), /ENCRYPTED/);
  await stage.run("party", "add", name, "--key", `${key}.pub`, "--as", "ville.officer");
  const page = await stage.visit();
  await page.press("entry.staff");
  await page.upload("entry.file", `${key}.pub`);
  await page.sees("entry.file.format");
  await page.upload("entry.file", stage.scratch("hsm.key", "pkcs11:token=city;object=anna\n"));
  await page.sees("entry.file.hsm");
  await page.upload("entry.file", key);
  for (const [typed, answer] of [
    ["wrong", "entry.file.passphrase"],
    ["clé de l’été", "entry.unlocked"],
  ]) {
    await page.enter("entry.passphrase", typed);
    await page.keyboard.press("Enter");
    await page.sees(answer);
  }
  await page.enter("entry.token", "0".repeat(64));
  await page.press("entry.token.go");
  await page.sees("entry.token.unknown");
  await stage.audit(page, "entry-file");
  await page.press("entry.file.go");
  await signedIn(page);
  await page.press("shell.sign_out");
  await page.press("entry.staff");
  await expect.poll(() => page.evaluate(keptKeys)).toEqual([]);
  await page.enter("entry.token", ` ${stage.token} `);
  await page.press("entry.token.go");
  await signedIn(page);
  stage.ok("a locked key file and a token sign in; signing out forgets the file's key");
}

await play(async (stage) => {
  stage.office = await stage.ledger("pmo.roquefort");
  await stage.once("pay", () =>
    stage.run("contract", "deploy", `${stage.root}/contracts/transfer.rules`),
  );
  const pay = (debtor, amount) =>
    stage.office.submit(PAY, "pay", { debtor, creditor: "mill", amount });
  await pay(LEA, "18.73 EUR");
  const { position } = await pay(TOM, "4813.57 EUR");
  const first = await signUp(stage);
  const second = await stage.visit({ lang: "nl", node: "energie" });
  await checkElsewhere(stage, second, first.saved);
  await admitSecond(stage, second, first);
  await whoLooked(stage, second);
  const session = await othersStayUnseen(stage, first.page, { own: LEA, other: TOM, position });
  await endLost(stage, second, first);
  await renewAndLeave(stage, second, first.paper);
  await managersAndStaff(stage);
  await lostIsOut(stage, { page: first.page, session });
  await tooManyKeys(stage, await interrupted(stage));
  await withoutPurpose(stage, first);
});
