// In Dutch: an officer identifies mother and child, the mother makes a card, and a receptionist
// without an account checks it at another institution.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { altered, BAD_TOKENS, encode, sha256, verifyElsewhere } from "./card_tokens.mjs";
import { expect } from "./expect.mjs";
import { step } from "./journey.mjs";
import { qrPicture, readPicture, scanImage } from "./qr.mjs";
import { PHONE, play } from "./stage.mjs";

const MANDATES = "rijnstad.machtigingen";
const [CITY, COURT, OFFICER] = ["rijnstad.gemeente", "rijnstad.rechtbank", "rijnstad.m14"];
const [NOOR, MOTHER, FATHER] = ["p-7c41e9", "p-19af03", "p-e6527b"];
const CHILD = { name: "Noor Zoë <b>de Vries", birthdate: "2015-03-14" };
const PARENT = { name: "Samira Şahin-de Vries", birthdate: "1985-01-31" };
const NODES = ["ville", "energie", "social"];
const DUTCH = { lang: "nl", viewport: PHONE };

const as = (stage, party) => ({ profile: stage.path(`as-${party}`, "profile.json") });
const random = (size) => randomBytes(size).toString("hex");
const dayIn = (days) =>
  new Date(Date.now() + days * 864e5).toLocaleDateString("sv", { timeZone: "Europe/Amsterdam" });

function submit(stage, signers, event, args) {
  const options = [signers].flat().map((party) => `--as=${party}`);
  return stage.run("submit", MANDATES, event, ...options, "--args=-", {
    input: JSON.stringify(args),
  });
}

async function identify(stage, page, party, { name, birthdate }) {
  await page.choose("identify.person", party);
  await page.enter("identify.name", name);
  await page.enter("identify.born", birthdate.split("-").reverse().join("-"));
  await step(stage, page, "identify");
  await page.press("identify.send");
  const picture = await qrPicture(page);
  await step(stage, page, "identity-slip");
  await page.press("identify.next");
  return picture;
}

/** Returns a picture of the printed page. */
async function makeCard(stage, page, [child, own]) {
  await page.press("card.title");
  await page.sees("card.for", { name: "Noor de Vries" });
  await step(stage, page, "cards-none");
  await page.press("card.make");
  await page.sees("card.scan.own");
  await step(stage, page, "card-scan");
  await scanImage(page, own);
  await page.sees("card.slip.read", PARENT);
  await scanImage(page, child);
  await page.sees("card.review");
  await step(stage, page, "card-review");
  await page.press("card.make.send");
  await page.sees("card.keep");
  await page.reload();
  const saved = readFileSync((await page.saved("card.save")).path);
  await step(stage, page, "card");
  const input = await page.pdf({ format: "A4" });
  const printed = execFileSync("pdftoppm", ["-png", "-r", "150", "-singlefile", "-"], { input });
  assert.equal(readPicture(printed), readPicture(saved));
  return printed;
}

async function seesVerdict(page, verdict, why) {
  const shown = page.locator(".notice:focus .verdict strong");
  await expect(shown, why).toHaveText(page.t(`check.${verdict}`));
}

/** As a hand scanner does. */
async function scan(page, text, verdict, why) {
  await page.press("check.card.next");
  await page.enter("qr.typed", text);
  await page.keyboard.press("Enter");
  await seesVerdict(page, verdict, why);
}

/** In the page: a camera that is pointed at this picture. */
async function aimCamera(bytes) {
  const picture = await createImageBitmap(new Blob([Uint8Array.from(bytes)]));
  const canvas = Object.assign(document.createElement("canvas"), { width: 640, height: 480 });
  window.camera = canvas.captureStream();
  setInterval(
    () => window.camera.active && canvas.getContext("2d").drawImage(picture, 90, 40),
    200,
  );
  navigator.mediaDevices.getUserMedia = async () => window.camera;
}

async function receive(stage, desk, printed, onPhone) {
  await step(stage, desk, "check-card");
  await scanImage(desk, printed);
  await seesVerdict(desk, "valid");
  for (const text of [CHILD.name, PARENT.name, "14 maart 2015", "Ouder"]) await desk.sees(text);
  await step(stage, desk, "check-valid");
  const saved = readFileSync((await desk.saved("check.save")).path, "utf8");
  for (const token of saved.trim().split("\n")) {
    const { represented, representative } = await verifyElsewhere(stage, token);
    assert.deepEqual([represented, representative], [CHILD, PARENT]);
  }
  await desk.press("check.card.next");
  await desk.evaluate(aimCamera, [...onPhone]);
  await desk.press("qr.camera");
  await seesVerdict(desk, "valid");
  await expect.poll(() => desk.evaluate("camera.active"), "the camera is turned off").toBe(false);
  stage.ok("the card is valid from paper and by camera; @sd-jwt and jose accept the saved tokens");
}

async function fetchToken(stage, node, card) {
  const secret = Buffer.from(card.split(/[:~]/)[2], "base64url").toString("hex");
  const response = await fetch(`${stage.url(node)}/desk/credential`, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify({ options: { contract: MANDATES, secret } }),
  });
  const { credential } = await response.json();
  assert.doesNotMatch(JSON.stringify(await verifyElsewhere(stage, credential)), /"p-\w{6}"/);
  return credential;
}

async function badAnswers(stage, desk, card) {
  const tokens = await Promise.all(NODES.map((node) => fetchToken(stage, node, card)));
  let changes = [{}, {}, {}]; // by node; null says no, and undefined is down
  await desk.route("**/desk/credential", (route) => {
    const at = NODES.findIndex((node) =>
      route
        .request()
        .url()
        .startsWith(`${stage.url(node)}/`),
    );
    if (changes[at] === undefined) return route.abort();
    const credential = changes[at] && altered(stage, NODES[at], tokens[at], changes[at]);
    return route.fulfill({ json: { credential } });
  });
  await scan(desk, card, "valid", "signing again alone changes nothing");
  const [head, name, ...rest] = card.split("~");
  const [salt] = JSON.parse(Buffer.from(name, "base64url"));
  const other = encode([salt, "name", "Iemand Anders"]);
  for (const parts of [
    [other, ...rest],
    [name, name, ...rest],
    [name, other, ...rest],
    rest,
    [""],
  ]) {
    await scan(desk, [head, ...parts].join("~"), "invalid", `disclosures ${parts}`);
  }
  for (const [why, change] of Object.entries(BAD_TOKENS)) {
    changes = [{}, change, change];
    await scan(desk, card, "undecided", why);
  }
  await step(stage, desk, "check-undecided");
  for (const [verdict, ...answers] of [
    ["invalid", null, null, {}],
    ["undecided", undefined, null, {}],
    ["undecided", undefined, undefined, {}],
    ["undecided", {}, { claims: { scope: "view" } }, null],
    ["valid", {}, {}, null],
  ]) {
    changes = answers;
    await scan(desk, card, verdict, JSON.stringify(answers));
  }
  await desk.unroute("**/desk/credential");
  await desk.keyboard.type("https://kaart.example/\n"); // while "valid" is still shown
  await desk.sees("check.card.other");
  await seesVerdict(desk, "card.other");
  stage.ok("altered cards, bad tokens and a minority's yes are never valid");
}

/** Cards of an adult's own mandate, and of one that is passed on from it. */
async function adultsCards(stage) {
  const [holder, helper, id, passed] = ["a", "b", "m", "n"].map((one) => one + random(4));
  const name = (party) => encode([id, "name", party]);
  const digest = (party) => sha256(name(party)).toString("base64url");
  for (const person of [holder, FATHER, helper]) {
    await stage.party(person);
    await submit(stage, OFFICER, "identify", { person, digests: [digest(person)] });
  }
  const terms = {
    scope: "view",
    since: dayIn(-1),
    until: dayIn(9),
    evidence: random(32),
    limit: "50 EUR",
  };
  const attested = { ...terms, holder, may_pass_on: true };
  await submit(stage, holder, "attest", { ...attested, id, type: "own", agent: FATHER });
  await submit(stage, FATHER, "pass_on", { ...terms, id: passed, parent: id, agent: helper });
  async function cardOf(mandate, agent) {
    const secret = randomBytes(16);
    const hash = sha256(secret).toString("hex");
    const digests = { holder_digest: digest(holder), agent_digest: digest(agent) };
    await submit(stage, agent, "make_card", { id: mandate, hash, ...digests });
    return {
      hash,
      text: `concordat-card:1:${secret.toString("base64url")}~${name(holder)}~${name(agent)}~`,
    };
  }
  return { id, holder, attested, cards: [await cardOf(id, FATHER), await cardOf(passed, helper)] };
}

async function mandatesEnd(stage, desk) {
  async function both({ cards }, verdict, why) {
    for (const { text } of cards) await scan(desk, text, verdict, why);
  }
  const first = await adultsCards(stage);
  const { id, holder } = first;
  await submit(stage, COURT, "suspend", { id });
  await both(first, "invalid", "suspended");
  await submit(stage, COURT, "resume", { id });
  await both(first, "valid", "resumed");
  await desk.sees("50,00");
  const dryRun = [
    MANDATES,
    "check_card",
    "--as=ville.checker",
    `--arg=hash=${first.cards[0].hash}`,
  ];
  const later = [`--time=${dayIn(10)}T12:00:00Z`, { ...as(stage, "ville.checker"), exit: 1 }];
  assert.equal((await stage.json("submit", "--dry-run", ...dryRun, ...later)).events.at(-1).why, "not valid");
  await submit(stage, holder, "revoke", { id, from_day: dayIn(0), reason: "end" });
  await both(first, "invalid", "revoked");
  const second = await adultsCards(stage);
  await both(second, "valid");
  const curator = { type: "curator", who: COURT, until: dayIn(9) };
  const entitle = () => submit(stage, [CITY, COURT], "entitle", { ...curator, since: dayIn(0) });
  await entitle().catch(entitle); // midnight may have passed
  await submit(stage, COURT, "attest", {
    ...second.attested,
    id: random(8),
    type: "curator",
    agent: CITY,
  });
  await both(second, "invalid", "a new guardian");
  stage.ok("suspension, expiry, revocation and a new guardian end a card, and one passed on");
}

async function privacy(stage, card, sent) {
  const secrets = [
    "Zoë",
    "Şahin",
    CHILD.birthdate,
    PARENT.birthdate,
    ...card.split("~").slice(1, -1),
  ];
  const files = ["log.txt", "gateway/log.txt"];
  const kept = NODES.flatMap((node) => files.map((name) => readFileSync(stage.path(node, name))));
  const everything = Buffer.concat([...sent, ...kept, await exported(stage)]);
  assert.ok(everything.includes('"secret":'));
  for (const secret of secrets) assert.ok(!everything.includes(secret), secret);
  for (const table of ["attestation", "mandate", "card", "card_of", "identity"]) {
    const listed = await stage.run("row", "list", MANDATES, table, "--json", {
      ...as(stage, "ville.checker"),
      exit: null,
    });
    assert.doesNotMatch(listed, /"row"/, `the checker lists ${table}`);
  }
  assert.match(await stage.run("row", "list", MANDATES, "card", "--json", as(stage, MOTHER)), /"row"/);
  const child = await stage.signIn(NOOR, { ...DUTCH, at: "#/looks" });
  await child.sees("social.checker");
  await child.close();
  stage.ok("no name is sent, logged or recorded; the holder sees the check in her access log");
}

/** All files of an export from a stopped node. */
async function exported(stage) {
  const folder = stage.scratch("export");
  await stage.kill("energie");
  await stage.run("ledger", "export", folder, stage.path("energie", "data"));
  await stage.start("energie");
  const all = execFileSync("find", [folder, "-type", "f", "-exec", "cat", "{}", "+"], {
    maxBuffer: 1e8,
  });
  assert.ok(all.includes("holder_digest") && all.includes(NOOR));
  return all;
}

async function outages(stage, desk, card) {
  await stage.kill("energie/gateway");
  await scan(desk, card, "valid", "one gateway is down");
  await desk.sees("check.confirmed", { count: 2, total: 3 });
  await stage.kill("ville/gateway");
  await scan(desk, card, "undecided", "two gateways are down");
  for (const node of ["ville", "energie"]) await stage.start(`${node}/gateway`);
  await desk.press("shell.again");
  await desk.sees("check.card.compare");
  stage.ok("valid with one gateway down, and undecided with two");
}

async function newSlip(stage, mother, card) {
  const register = (disclosures) => {
    const digests = disclosures.map((one) => sha256(one).toString("base64url"));
    return submit(stage, OFFICER, "identify", { person: NOOR, digests });
  };
  await register([random(16)]);
  await mother.press("card.all");
  await mother.sees("card.outdated");
  await expect(mother.control("card.show")).toHaveCount(0);
  await register(card.split("~").slice(1, 3));
  await mother.reload();
  await mother.control("card.show").waitFor();
  stage.ok("the mother's list marks a card that the child's new slip has invalidated");
}

async function cancel(stage, mother, desk, card) {
  await mother.sees("card.made");
  await step(stage, mother, "cards");
  await mother.press("card.cancel");
  await mother.sees("card.cancel.help");
  await step(stage, mother, "card-cancel");
  await mother.press("card.cancel.send");
  await mother.sees("card.cancelled");
  await scan(desk, card, "invalid", "cancelled");
  await step(stage, desk, "check-invalid");
  stage.ok("a cancelled card is not valid");
}

async function suppliedCard(stage) {
  const { address, hint } = stage.story.roles.receptionist;
  const desk = await stage.visit({ ...DUTCH, node: "social", at: new URL(address).hash });
  await desk.enter("qr.typed", hint.split(" ").at(-1));
  await desk.keyboard.press("Enter");
  await expect(desk, "valid");
  for (const name of ["Noor de Vries", "Jeroen de Vries"]) await desk.sees(name);
  await desk.context().close();
  stage.ok("the card that the demo prints is valid");
}

await play(
  async (stage) => {
    await suppliedCard(stage);
    const officer = await stage.signIn(OFFICER, DUTCH);
    const mother = await stage.signIn(MOTHER, DUTCH);
    const desk = await stage.visit({ ...DUTCH, node: "social", at: "#/check" });
    const sent = [];
    for (const page of [officer, mother, desk]) {
      page.on("request", (one) =>
        sent.push(Buffer.from(one.url()), one.postDataBuffer() ?? Buffer.of()),
      );
    }
    await officer.press("identify.title");
    const slips = [
      await identify(stage, officer, NOOR, CHILD),
      await identify(stage, officer, MOTHER, PARENT),
    ];
    await officer.close();
    const printed = await makeCard(stage, mother, slips);
    const card = readPicture(printed);
    await receive(stage, desk, printed, await qrPicture(mother));
    await badAnswers(stage, desk, card);
    await mandatesEnd(stage, desk);
    await privacy(stage, card, sent);
    await outages(stage, desk, card);
    await newSlip(stage, mother, card);
    await cancel(stage, mother, desk, card);
  },
  { story: "care" },
);
