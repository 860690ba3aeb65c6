// A new version of a contract is read, tried and voted through in the council's page.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { cosignedRates } from "./council_rates.mjs";
import { expect } from "./expect.mjs";

const CONTRACT = "solar.roquefort";
const NOTE = 'A fairer fee <img src="x"> & a better price';

const keyFile = (stage, institution) => stage.path(institution, "keys", "governance.key");
const key = (stage, institution) => ["--key", `${institution}=${keyFile(stage, institution)}`];
const shown = (stage, number, ...more) => stage.json("proposal", "show", number, ...more);
const euros = (locale, text) =>
  new Intl.NumberFormat(locale, {
    style: "currency",
    currency: "EUR",
    signDisplay: "exceptZero",
  }).format(Number.parseFloat(text));

async function propose(stage, ...what) {
  return (await stage.json("proposal", "new", ...what, ...key(stage, "energie"))).proposal.number;
}

function solar(stage, heading) {
  const text = readFileSync(join(stage.root, "contracts/released/0.6/solar.rules"), "utf8");
  return text.split('\ntest "')[0].replace(/version \d+ effective .*/, heading);
}

/** Fifteen members use a part of what five producers make, and October 2022 is settled. */
async function liveAMonth(stage) {
  const names = (letter, length) => Array.from({ length }, (_, i) => `${letter}${i + 10}`);
  const [members, producers] = [names("c", 15), names("p", 5)];
  const first = stage.scratch("first.rules", solar(stage, "version 1 effective 2022-10-01"));
  await stage.run("proposal", "vote", await propose(stage, "contract", first), "yes", ...key(stage, "ville"));
  const ledger = await stage.ledger("pmo.roquefort");
  const admit = (args) => ({ contract: CONTRACT, event: "admit", args });
  const request = await ledger.prepareMany([
    ...members.map((meter) => admit({ meter })),
    ...producers.map((meter) => admit({ meter, price: "0.1 EUR/kWh" })),
  ]);
  await request.send();
  const used = members.map((meter, i) => ({ meter, energy: `${1000 * (i + 1)} Wh` }));
  const made = producers.map((meter) => ({ meter, energy: "40000 Wh" }));
  const grid = await stage.ledger("enedis", { institution: "energie" });
  await grid.submit(CONTRACT, "metering", { start: new Date("2022-10-04T10:00Z"), made, used });
  await ledger.submit(CONTRACT, "close", { period: "2022-10-01" });
}

async function fill(stage, page, institution, ballot, keyOf = institution) {
  await page.choose("council.vote.for", institution);
  await page.press(`council.${ballot}`);
  await page.upload("council.vote.key", keyFile(stage, keyOf));
  await page.sees("council.vote.signs", { ballot: page.t(`council.${ballot}`) });
}

/** The page's receipt is of this very vote. */
async function counted(stage, page, number, institution, ballot) {
  await page.sees("council.vote.counted", { ballot: page.t(`council.${ballot}`) });
  const fromPosition = BigInt(await page.locator("[data-receipt]").getAttribute("data-receipt"));
  const { value } = await (await stage.ledger()).watch({ fromPosition, follow: false }).next();
  assert.deepEqual(value.effects[0].slice(3).map(String), [`${number}`, institution, ballot]);
}

/** The number has gone to a proposal with other arguments. */
async function asAfterARecovery(route) {
  const response = await route.fetch();
  const json = await response.json();
  for (const proposal of json.proposals ?? []) proposal.args = "";
  await route.fulfill({ response, json });
}

async function setting(stage) {
  const args = ["--arg", "name=agree_contract_deploy", "--arg", "value=two_thirds"];
  const number = await propose(stage, "action", "setting_change", ...args);
  const page = await stage.staff({ lang: "en", at: `#/council/${number}` });
  await page.sees("A setting changes: who must approve new or amended rules");
  await page.sees("council.to.two_thirds");
  await page.sees("council.now.majority");
  await page.sees("council.rule.needed", { needed: 2, counted: 3 });
  await page.sees("council.rule.at_once");
  await stage.audit(page, "council-setting");
  await fill(stage, page, "ville", "yes");
  await page.route("**/concordat.v1.Proposals/List", asAfterARecovery);
  await page.press("council.vote.send");
  await page.sees("council.vote.other");
  await page.unrouteAll({ behavior: "wait" });
  await stage.run("proposal", "vote", number, "yes", ...key(stage, "social"));
  await page.press("council.vote.send");
  await page.sees("council.vote.over");
  assert.equal((await shown(stage, number)).votes.ville, null);
  stage.ok("nothing is signed for another proposal than the one shown, or for one that has ended");
  await page.reload();
  await page.sees("council.to.two_thirds");
  assert.doesNotMatch(await page.locator("main").innerText(), /Today/);
  stage.ok("a proposal that has ended does not pass today's value off as the old one");
  return page;
}

async function retention(stage, page) {
  const args = ["--arg", "name=history_days", "--arg", "value=3660"];
  const number = await propose(stage, "action", "setting_change", ...args);
  await stage.run("proposal", "vote", number, "yes", ...key(stage, "social"));
  const { state, rule, closes } = await shown(stage, number);
  assert.deepEqual([state, rule.any_veto, rule.earliest], ["open", true, closes]);
  const printed = await stage.run("proposal", "show", number, "--lang", "en");
  await page.go(`#/council/${number}`);
  for (const sentence of [
    "Records older than 10 years (3,660 days) may be deleted irreversibly.",
    "Today nothing is deleted.",
    "A single no ends the proposal.",
    "It will not be carried out before",
  ]) {
    await page.sees(sentence);
    assert.ok(printed.includes(sentence), printed);
  }
  await stage.audit(page, "council-retention");
  await fill(stage, page, "ville", "no");
  await page.press("council.vote.send");
  await page.sees("council.rule.vetoed");
  stage.ok("page and command say what a retention period means, and that one no ends it");
}

/** A retention period stays open until it closes, also with enough votes. */
async function withdrawal(stage) {
  const args = ["--arg", "name=history_days", "--arg", "value=4000"];
  const [first, second] = [await propose(stage, "action", "setting_change", ...args), await propose(stage, "action", "setting_change", ...args)];
  const page = await stage.staff({ lang: "en", at: `#/council/${first}` });
  const offer = page.getByRole("radio", { name: page.t("council.withdraw") });
  async function prepare() {
    await page.choose("council.vote.for", "energie");
    await offer.check();
    await page.upload("council.vote.key", keyFile(stage, "energie"));
    await page.sees("council.withdraw.signs");
  }
  await page.choose("council.vote.for", "social");
  await expect(offer).toHaveCount(0);
  await prepare();
  await stage.audit(page, "council-withdraw");
  await page.press("event.ledger.withdraw");
  await page.sees("council.withdraw.done");
  await page.sees("council.why.withdrawn");
  assert.equal((await shown(stage, first)).state, "withdrawn");
  await stage.audit(page, "council-withdrawn");

  await page.go(`#/council/${second}`);
  await page.sees("council.proposal", { number: second });
  await prepare();
  await stage.run("proposal", "vote", second, "yes", ...key(stage, "social"));
  await page.press("event.ledger.withdraw");
  await page.sees("council.withdraw.late");
  await page.reload();
  await page.choose("council.vote.for", "energie");
  await page.sees("council.withdraw.agreed");
  await expect(offer).toHaveCount(0);
  await stage.audit(page, "council-agreed");
  await fill(stage, page, "energie", "no");
  await page.press("council.vote.send");
  await page.sees("council.rule.vetoed");
  await page.context().close();
  stage.ok("a proposer withdraws her proposal until it has enough votes, and can then only vote no");
}

async function nodeRefused(stage, page) {
  const threshold = ["--arg", "name=agree_node_add", "--arg", "value=all_but_concerned"];
  const change = await propose(stage, "action", "setting_change", ...threshold);
  await stage.run("proposal", "vote", change, "yes", ...key(stage, "social"));
  const folder = stage.scratch("extra");
  await stage.run(
    "node", "keygen",
    "extra",
    "--institution-dir",
    stage.path("ville", "keys"),
    "--dir",
    folder,
  );
  const number = await propose(
    ...[stage, "node", "add", "extra", "--institution", "ville"],
    ...["--peer", "127.0.0.1:1", "--client", "127.0.0.1:2"],
    ...["--certificate", join(folder, "node.crt"), "--head-key", join(folder, "head.key.pub")],
  );
  await stage.run("proposal", "vote", number, "yes", ...key(stage, "ville"));
  const { agreed, rule } = await shown(stage, number);
  assert.deepEqual([agreed, rule.not_counted, rule.required], [1, "ville", ["energie", "social"]]);
  await page.go(`#/council/${number}`);
  await page.sees("council.voters", { voters: 3, count: 1 });
  await page.sees("council.why.open", { yes: 1, needed: 2 });
  await page.sees("council.rule.required");
  await page.sees("council.rule.not_counted");
  await stage.audit(page, "council-node");
  await fill(stage, page, "social", "no");
  await page.press("council.vote.send");
  await counted(stage, page, number, "social", "no");
  await page.sees("council.why.refused", { needed: 2 });
  await page.sees("council.why.not_counted");
  assert.equal((await shown(stage, number)).state, "refused");
  stage.ok("a node's proposal tells the failures that are borne, and is refused in the page");
}

async function readAndTry(stage, page, number) {
  const told = await shown(stage, number, "--loss", "0.50 EUR");
  await page.sees("council.missing");
  await page.sees(NOTE);
  await stage.audit(page, "council-open");
  await page.press(page.getByRole("link", { name: /modifications concernant/ }));
  const read = await stage.json("contract", "show", "--proposal", number, "--text", "--lang", "fr");
  const [fee] = read.changes.items;
  assert.match(`${fee.before} > ${fee.after}`, /^0,005\s€\/kWh > 0,08\s€\/kWh$/);
  await expect(page.locator(".reading-changes .line > span")).toHaveText(
    read.changes.items.flatMap(({ before, after }) => [before, after]),
  );
  await expect(page.locator(".reading-scope li")).toHaveText(read.scope);
  const printed = await stage.run("proposal", "show", number, "--lang", "fr", "--no-backtest");
  assert.ok(printed.includes(`contract show --proposal ${number} --text --lang fr`), printed);
  await page.press("reading.clauses");
  await page.sees(read.clauses.find(({ number }) => number === "7").title);
  await page.press("reading.source");
  await page.sees("council.part.term", { name: "member_fee" });
  await page.sees("council.part.clause", { name: "1", title: "As agreed, the organiser admits" });
  const lines = told.difference.parts.flatMap((part) => part.lines.map((line) => line.slice(2)));
  await expect
    .poll(async () => (await page.locator(".line code").allTextContents()).sort())
    .toEqual(lines.filter((line) => !line.startsWith("contract ")).sort());
  const wallets = told.trial.groups.find((group) => group.family === "wallet");
  assert.ok(wallets.parts[0].quanta < 0 && wallets.parts.at(-1).quanta > 0);
  await page.enter("council.trial.loss", "0,50");
  await page.press("council.trial.run");
  const losing = page.locator(".figure").filter({ hasText: /plus de 0,50/ });
  await expect(losing.locator("strong")).toHaveText(`${wallets.losing}`);
  await page.sees(euros("fr", wallets.total));
  await page.press("shell.figures");
  for (const { average } of wallets.parts) await page.sees(euros("fr", average));
  stage.ok("difference and trial are those of the command");
}

async function contract(stage) {
  const text = solar(stage, "version 2 effective 2026-01-01 replaces 1")
    .replace("= 0.00500 EUR/kWh", "= 0.08000 EUR/kWh")
    .replace("= 0.06000 EUR/kWh", "= 0.09000 EUR/kWh")
    .replace('clause 1 "The', 'clause 1 "As agreed, the');
  const file = stage.scratch("second.rules", text);
  const number = await propose(stage, "contract", file, "--backtest", "2022-10", "--note", NOTE);
  await stage.run("proposal", "vote", number, "abstain", ...key(stage, "energie")); // so both others are needed
  const french = await stage.staff({ lang: "fr", at: "#/council" });
  const sent = [];
  french.on("request", (request) => sent.push(request.postData() ?? ""));
  await readAndTry(stage, french, number);
  await fill(stage, french, "ville", "yes", "social");
  await french.press("council.vote.send");
  await french.sees("council.vote.wrong_key");
  await stage.audit(french, "council-contract");
  await fill(stage, french, "ville", "yes");
  await french.press("council.vote.send");
  await counted(stage, french, number, "ville", "yes");
  await french.sees("council.why.open", { yes: 1, needed: 2 });
  const secret = readFileSync(keyFile(stage, "ville"), "utf8").split("\n")[1].slice(-40);
  assert.ok(sent.length > 0 && !sent.some((body) => body.includes(secret)));
  stage.ok("ville votes in French, once it has taken the right key");

  const node = await stage.leader();
  const dutch = await stage.staff({ lang: "nl", at: `#/council/${number}`, node });
  await fill(stage, dutch, "social", "yes");
  await stage.withoutLeader(async () => {
    await dutch.press("council.vote.send");
    await dutch.locator("[data-receipt]").waitFor();
    await dutch.sees("council.why.executed", { yes: 2, needed: 2 });
  });
  await counted(stage, dutch, number, "social", "yes"); // the officer's watch needs ville's node
  await stage.audit(dutch, "council-voted");
  assert.equal(await stage.run("contract", "get", CONTRACT), text);
  const read = (...which) => stage.json("contract", "show", ...which, "--text", "--lang", "nl");
  assert.deepEqual(await read(CONTRACT), await read("--proposal", number));
  stage.ok("social votes in Dutch at the gateway of a leader that is killed, and the text is law");
  return number;
}

export async function council(stage) {
  await cosignedRates(stage);
  await liveAMonth(stage);
  const page = await setting(stage);
  await retention(stage, page);
  await withdrawal(stage);
  await nodeRefused(stage, page);
  const number = await contract(stage);
  await page.go("#/council");
  await page.sees("council.open.none");
  await page.press("council.decided");
  await page.sees("council.why.refused");
  await expect(page.locator(".deed").first()).toHaveText(/: changes to .*fee/i);
  await stage.audit(page, "council-decided");
  await page.go("#/council/99");
  await page.sees("council.none", { number: 99 });

  const person = await stage.signIn("pmo.roquefort", { lang: "de", at: `#/council/${number}` });
  await expect(person.locator(".reading-changes")).toContainText(/0,09\s€\/kWh/);
  stage.ok("what was decided is told with its reason, also to a person");
  await Promise.all(
    page
      .context()
      .browser()
      .contexts()
      .map((context) => context.close()),
  );
}
