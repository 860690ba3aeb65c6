// One site for three ledgers: one passkey, one home page and one sign-out, with unrelated keys and names.
// With --lab DIR, the other two labs are DIR-care and DIR-energy.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { Ledger } from "concordat/browser";
import { strFromU8, unzipSync } from "fflate";
import { signAndReturn } from "./cases_steps.mjs";
import { expect } from "./expect.mjs";
import { evict, step } from "./journey.mjs";
import { CONTRACT, LAB_OPTIONS, Town } from "./site_town.mjs";
import { play } from "./stage.mjs";

const POST = { method: "POST", headers: { "content-type": "application/json" }, body: "{}" };

const namesOf = (page, ...ledgers) => new Intl.ListFormat("en-GB").format(ledgers.map(({ word }) => page.t(word)));

const openInvitation = (page, { path, name }, resident) =>
  page.go(`${path}#/join/${resident[name].party}/${resident[name].code}`);

/** The care gateway requires a passkey, and asks for one at once. */
async function createPasskey(page, ledger, resident) {
  await openInvitation(page, ledger, resident);
  await page.press("entry.code.go");
  if (ledger.name !== "care") await page.press("passkey.create");
  await page.sees("passkey.created");
}

async function addToPasskey(page, ledger, resident) {
  await openInvitation(page, ledger, resident);
  await page.press("site.passkey.add");
  await page.sees("passkey.created");
}

async function passkeysOn({ authenticator: { cdp, authenticatorId } }) {
  return (await cdp.send("WebAuthn.getCredentials", { authenticatorId })).credentials;
}

async function showsOnly(page, ...ledgers) {
  for (const { task } of ledgers) await page.sees(task);
  await expect(page.locator(".waiting")).toHaveCount(0);
  await expect(page.locator(".tasks strong")).toHaveCount(ledgers.length);
  await expect(page.locator(".service .figure strong")).toHaveText(ledgers.map(() => "€12.50"));
}

async function promptsDuring(page, work) {
  const prompts = async () => (await passkeysOn(page)).reduce((sum, { signCount }) => sum + signCount, 0);
  const before = await prompts();
  await work();
  return (await prompts()) - before;
}

async function comeBack(page, ...ledgers) {
  await evict(page);
  const prompts = await promptsDuring(page, async () => {
    await page.press("passkey.sign_in");
    await showsOnly(page, ...ledgers);
  });
  assert.equal(prompts, 1, "one prompt");
}

async function enterCode(page, { party, code }) {
  await page.enter("entry.name", party);
  await page.enter("entry.code", code);
}

/** A resident with all three accounts in one passkey, on her home page. */
async function settled(town) {
  const { tax, care, energy } = town;
  const [page, resident] = [await town.phone(), await town.resident(tax, care, energy)];
  await createPasskey(page, tax, resident);
  for (const ledger of [energy, care]) await addToPasskey(page, ledger, resident);
  await page.go("/");
  await showsOnly(page, tax, care, energy);
  return { page, resident };
}

async function invitations(stage, town) {
  const { tax, care, energy } = town;
  const [page, resident] = [await town.phone(), await town.resident(tax, care, energy)];
  await createPasskey(page, care, resident);
  await openInvitation(page, energy, resident);
  await page.sees("site.passkey.offer");
  await step(stage, page, "site-invitation");
  await addToPasskey(page, energy, resident);
  await comeBack(page, care, energy);
  assert.equal(new URL(page.url()).pathname, "/care/");
  await page.go("/");
  await page.waitForURL(`${town.origin}/care/`);
  await page.sees("site.home.out", { names: namesOf(page, tax) });
  await page.go("/#/keys");
  await page.sees("site.elsewhere");
  await step(stage, page, "site-elsewhere");
  stage.ok("without an account on the first ledger, one prompt leads to her home page");

  await page.go("/energy/#/join");
  await enterCode(page, resident.tax);
  await page.press("site.passkey.add");
  await page.waitForURL(`${town.origin}/#/join/${resident.tax.party}`);
  await page.sees("entry.code.forwarded");
  await page.press("site.passkey.add");
  await page.sees("passkey.created");
  await comeBack(page, tax, care, energy);
  const handles = (await passkeysOn(page)).map(({ userHandle }) => atob(userHandle).split(" ")[0]);
  assert.deepEqual(handles, ["*"]);
  await page.press("shell.about");
  await page.sees("site.hosts", { name: namesOf(page, care), institutions: "Ville and Social" });
  await step(stage, page, "site-home");
  await page.press("home.menu");
  await expect(page.locator("#menu a[data-place=services]")).toHaveCount(3);
  await page.press("home.menu");
  await page.press(page.getByRole("link", { name: care.task }));
  await page.waitForURL(`${town.origin}/care/#/cases/${CONTRACT}**`);
  await page.isSignedIn();
  stage.ok("three invitations, one typed on the wrong page, go into one passkey and one home page");

  await openInvitation(page, care, await town.resident(care));
  await page.press("site.passkey.add");
  await page.sees("site.passkey.taken");
  stage.ok("a passkey takes no second account of one ledger");
  await page.context().close();
}

async function ownData(stage, town, { page, resident }) {
  for (const { lab, name } of town.ledgers) {
    const rows = await lab.run("row", "list", `${CONTRACT}/notice`, { profile: lab.path("office.json") });
    assert.ok(rows.includes(resident[name].party));
  }
  await page.go("#/accounts");
  await page.sees("site.only", { name: namesOf(page, town.tax) });
  await page.go("#/");
  await page.press("looks.title");
  await stage.until("the nodes have written their logs", async () => {
    await page.reach("looks.again");
    return (await page.locator("tbody tr").count()) === 3 || page.press("looks.again");
  });
  for (const { title } of town.ledgers) await page.sees(title);
  await step(stage, page, "site-access-log");
  await page.sees("looks.server", { number: 2 });
  await expect(page.locator(".notice.warn")).toHaveCount(0);
  const status = await fetch(`${town.origin}/care/via/ville2/concordat.v1.Operator/Status`, POST);
  assert.match((await status.json()).message, /serves only the access log/);
  const files = Object.entries(unzipSync(readFileSync((await page.saved("looks.export")).path)));
  const expected = town.ledgers.map((one) => `${namesOf(page, one)}/${resident[one.name].party}.jsonl`);
  assert.deepEqual(files.map(([name]) => name), expected);
  const parties = Object.values(resident).map(({ party }) => party);
  const named = files.map(([, content]) => parties.filter((party) => strFromU8(content).includes(party)));
  assert.deepEqual(named, parties.map((party) => [party]));
  stage.ok("the access log covers all ledgers and each host's second node, and the export has a file for each");
}

async function signing(stage, town, { page }) {
  async function acknowledge({ path }) {
    await page.go(`${path}#/cases/${CONTRACT}`);
    await page.press(page.getByRole("link", { name: /acknowledge/i }));
    await signAndReturn(page);
  }
  await comeBack(page, ...town.ledgers);
  assert.equal(await promptsDuring(page, () => acknowledge(town.care)), 0);
  await page.evaluate(() => sessionStorage.setItem("signed-in-at", Date.now() - 301_000));
  assert.equal(await promptsDuring(page, () => acknowledge(town.energy)), 1);
  await page.go("/");
  stage.ok("her sign-in confirms a signature on any ledger, but only for five minutes");
}

async function signOut(stage, town, { page }) {
  const before = town.requests.length;
  await comeBack(page, ...town.ledgers);
  const used = town.requests.slice(before).filter(({ session }) => session);
  const sessions = new Map(used.map(({ session, url }) => [session, url.replace(/\/(concordat|grpc|desk|manager)\b.*/, "")]));
  assert.equal(new Set([...sessions.values()].map((url) => town.ledgerOf(`${url}/`))).size, 3);
  await page.press("shell.sign_out");
  await page.sees("passkey.returning");
  for (const [session, gateway] of sessions) {
    const init = { ...POST, headers: { ...POST.headers, "concordat-session": session } };
    const ask = () => fetch(`${gateway}/concordat.v1.Operator/Status`, init);
    await stage.until("the session has ended", async () => (await ask()).status === 401);
  }
  await expect(page.locator("iframe")).toHaveCount(0);
  for (const { path } of [town.care, town.energy]) {
    await page.go(path);
    await page.sees("passkey.returning");
  }
  stage.ok("signing out ends the sessions on all ledgers");

  await comeBack(page, ...town.ledgers);
  await page.evaluate(() => localStorage.setItem("last-input", Date.now() - 3_601_000));
  await page.reload();
  await page.sees("entry.idle");
  await page.go("/care/");
  await page.sees("passkey.returning");
  stage.ok("the care ledger's idle limit also holds on the first ledger's page");
  await comeBack(page, ...town.ledgers);
}

async function outage(stage, town, { page }) {
  const { tax, care, energy } = town;
  const missing = { names: namesOf(page, care) };
  for (const node of ["social", "social2"]) await care.lab.kill(node);
  await page.reload();
  await page.sees("site.missing", missing);
  await showsOnly(page, tax, energy);
  await step(stage, page, "site-home-outage");
  await page.go("#/keys/devices");
  await page.press("keys.devices");
  await page.sees("site.devices.partly");
  await page.sees("site.missing", missing);
  await step(stage, page, "site-devices-outage");
  await page.go("#/looks");
  const files = unzipSync(readFileSync((await page.saved("looks.export")).path));
  assert.ok(`${missing.names}/missing.txt` in files && Object.keys(files).length === 3);
  await page.go("/care/");
  await page.sees("site.missing", missing);
  await showsOnly(page, tax, energy);
  for (const node of ["social", "social2"]) await care.lab.start(node);
  stage.ok("with one host of the care ledger down, care is named and the others show");

  await page.goto("about:blank");
  await care.lab.kill("ville/gateway");
  await page.goto(town.origin);
  await comeBack(page, tax, energy);
  await page.sees("site.missing", missing);
  await care.lab.start("ville/gateway");
  await page.press("shell.again");
  await showsOnly(page, tax, care, energy);
  stage.ok("a ledger that was down when she signed in is added later");
}

async function lostPhone(stage, town, { page: lost, resident }) {
  const { tax, care, energy } = town;
  await lost.go("#/keys/paper");
  await lost.press("keys.paper.make");
  await expect(lost.locator("[data-code]")).toHaveCount(3);
  await step(stage, lost, "site-sheet");
  const codes = await lost.locator("[data-code]").allInnerTexts();
  const sheet = Object.fromEntries(town.ledgers.map(({ name }, at) => [name, { ...resident[name], code: codes[at] }]));

  const page = await town.phone({ at: "care/#/join" });
  await enterCode(page, { ...sheet.care, code: sheet.energy.code });
  await page.press("entry.code.go");
  await page.sees("entry.code.unknown");
  await openInvitation(page, energy, sheet);
  await page.press("entry.code.stay");
  await page.press("entry.code.go");
  await page.press("passkey.create");
  await page.sees("passkey.created");
  await comeBack(page, energy);
  await page.go("#/keys/devices");
  await page.sees("site.out", { names: namesOf(page, tax, care) });
  stage.ok("the energy ledger's paper code, and a key that it adds, open nothing else");

  for (const ledger of [care, tax]) {
    await openInvitation(page, ledger, sheet);
    await page.press("site.passkey.add");
    await page.waitForURL(/#\/keys/);
  }
  await page.go("/#/keys");
  await expect(page.getByText(page.t("keys.kind.other_passkey"))).toHaveCount(3);
  await step(stage, page, "site-keys");
  await page.press("keys.devices");
  await expect(page.getByText(page.t("keys.kind.other_passkey"))).toHaveCount(3);
  await step(stage, page, "site-devices");
  await page.press("keys.devices");
  await page.sees("keys.devices.done");
  await lost.sees("entry.ended");
  await expect(lost.getByText(lost.t("keys.welcome"))).toHaveCount(0);
  await expect(lost.getByRole("radio")).toHaveCount(0);
  await evict(lost);
  await lost.press("passkey.sign_in");
  await lost.sees("passkey.unknown");
  stage.ok("signing out all other devices revokes the lost phone on all ledgers");
  await lost.context().close();

  await page.go("#/keys");
  await page.press("passkey.create");
  await expect(page.getByText(page.t("keys.kind.other_passkey"))).toHaveCount(3);
  stage.ok("a new passkey takes over all accounts of the one in use");
  await page.context().close();
}

/** The gateway of the social services has the same host name as the site, and shows only the first ledger. */
async function olderPasskey(stage, town) {
  const { tax, care } = town;
  const [page, resident] = [await town.phone({ node: "social" }), await town.resident(tax, care)];
  await createPasskey(page, tax, resident);
  assert.ok(atob((await passkeysOn(page))[0].userHandle).startsWith(`${resident.tax.party} `));
  await page.goto(town.origin);
  await comeBack(page, tax);
  await addToPasskey(page, care, resident);
  await page.press("keys.paper.make");
  await expect(page.locator("[data-code]")).toHaveCount(2);
  await comeBack(page, tax, care);
  stage.ok("a passkey from before the site had several ledgers signs in, and takes a care account");
  await page.context().close();
}

async function browserKeys(stage, town) {
  const { tax, energy } = town;
  const [page, resident] = [await town.phone(), await town.resident(tax, energy)];
  for (const ledger of [energy, tax]) {
    await openInvitation(page, ledger, resident);
    if (ledger === tax) for (const word of ["entry.code.stay", "site.same.yes"]) await page.press(word);
    await page.press("entry.code.go");
    await page.press("keys.later");
  }
  await showsOnly(page, tax, energy);
  await page.press("shell.sign_out");
  await page.waitForURL(`${town.origin}/energy/#/keys/leave`);
  await page.press("keys.leave.keep");
  await page.sees("entry.kept.go", resident.energy);
  await page.sees("site.kept");
  await expect(page.getByText(resident.tax.party)).toHaveCount(0);
  await step(stage, page, "site-kept");
  await page.go("/");
  await page.press("entry.kept.go");
  await page.isSignedIn();
  await page.go(energy.path);
  await page.press("entry.kept.go");
  await page.sees("site.same.needed");
  stage.ok("without a passkey, each ledger keeps its own key, and asks before dropping the only one");
  await page.context().close();
}

async function sharedDevice(stage, town) {
  const { tax, energy } = town;
  const [page, mother, guest] = [await town.phone(), await town.resident(tax, energy), await town.resident(energy)];
  await createPasskey(page, tax, mother);
  await openInvitation(page, energy, guest);
  await page.press("entry.code.go");
  await page.sees("site.same.needed");
  await step(stage, page, "site-same-person");
  await page.press("site.same.no");
  await page.press("entry.code.go");
  await page.press("keys.later");
  await showsOnly(page, energy);
  stage.ok("another person's invitation signs the first one out");

  await comeBack(page, tax);
  await openInvitation(page, energy, mother);
  await page.press("site.same.yes");
  await page.press("entry.code.go");
  await page.sees("passkey.created");
  assert.equal((await passkeysOn(page)).length, 1);
  await comeBack(page, tax, energy);
  stage.ok("her own invitation goes into the passkey that she is using");
  await page.context().close();
}

/** In the page: a person who picks the passkey `id` whenever her device lets her choose. */
function pickPasskey(id) {
  const get = navigator.credentials.get.bind(navigator.credentials);
  const picked = [{ type: "public-key", id: Uint8Array.from(atob(id), (one) => one.charCodeAt(0)) }];
  navigator.credentials.get = ({ publicKey, signal }) =>
    get({ publicKey: { ...publicKey, allowCredentials: publicKey.allowCredentials[0] ? publicKey.allowCredentials : picked }, signal });
}

async function twoPasskeys(stage, town) {
  const { tax, energy } = town;
  const [page, resident] = [await town.phone(), await town.resident(tax, energy)];
  await createPasskey(page, tax, resident);
  const [{ credentialId: first }] = await passkeysOn(page);
  await evict(page);
  await createPasskey(page, energy, resident);
  await page.go("#/keys");
  await page.sees("site.passkey.second");
  await page.evaluate(pickPasskey, first);
  await page.press("site.passkey.add");
  await page.sees("keys.kind.other_passkey");
  await evict(page);
  await page.evaluate(pickPasskey, first);
  await page.press("passkey.sign_in");
  await showsOnly(page, tax, energy);
  stage.ok("a second passkey that she made by mistake hands its service to the first");
  await page.context().close();
}

/** The supplier's gateway is in no site. */
async function oneLedger(stage, town) {
  const [page, resident] = [await town.phone({ node: "energie" }), await town.resident(town.tax)];
  const before = town.requests.length;
  await createPasskey(page, town.tax, resident);
  assert.ok(!town.requests.slice(before).some(({ url }) => url.includes("whole-site")));
  stage.ok("a site with one ledger loads none of this");
  await page.context().close();
}

async function keyFile(stage, town) {
  const { care, energy } = town;
  const officer = "meter.reader";
  const key = await energy.lab.party(officer);
  const page = await town.phone({ at: `${care.path.slice(1)}#/staff` });
  await page.upload("entry.file", key);
  await page.press("entry.file.go");
  await page.waitForURL(`${town.origin}${energy.path}`);
  await page.isSignedIn();
  const told = () => town.requests.filter(({ text }) => text.includes(officer));
  await stage.until("her page has called its ledger", async () => told().length > 0);
  assert.deepEqual([...new Set(told().map(({ url }) => town.ledgerOf(url).name))], ["energy"]);
  stage.ok("a key file on the wrong page signs in to its own ledger, and no other learns the name");
  await page.context().close();
}

async function servedProfile(stage, town) {
  const ledger = await Ledger.open(`${town.origin}/care/profile.json`, { token: town.care.lab.token });
  assert.equal((await ledger.status()).origin, town.care.lab.profile.origin);
  ledger.close();
  stage.ok("the library opens a ledger by the profile that its gateway serves");
}

async function separation(stage, town) {
  const sent = town.requests.map(({ url, text }) => ({ to: town.ledgerOf(url), text }));
  for (const ledger of town.ledgers) {
    const parties = town.residents.flatMap((resident) => resident[ledger.name]?.party ?? []);
    const keys = (await Promise.all(parties.map((party) => town.keysOf(ledger, party)))).flat();
    const secrets = [...parties, ...keys.map(({ key }) => key)];
    const knowing = town.ledgers.filter((one) =>
      sent.some(({ to, text }) => to === one && secrets.some((secret) => text.includes(secret))),
    );
    assert.deepEqual(knowing.map(({ name }) => name), [ledger.name]);
  }
  stage.ok("no name or key of one ledger has reached a gateway of another");
}

await play(
  async (stage) => {
    const town = new Town(stage);
    await town.up();
    const runs = (part) => stage.options.only?.includes(part.name) ?? true;
    const alone = [invitations, olderPasskey, oneLedger, browserKeys, keyFile, sharedDevice, twoPasskeys, servedProfile];
    for (const part of alone.filter(runs)) await part(stage, town);
    const parts = [ownData, signing, signOut, outage, lostPhone].filter(runs);
    const person = parts.length > 0 && (await settled(town));
    for (const part of parts) await part(stage, town, person);
    await separation(stage, town);
  },
  { options: { only: { type: "string", multiple: true } }, lab: LAB_OPTIONS },
);
