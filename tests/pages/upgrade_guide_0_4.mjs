// An installation of release 0.4.0 with a community, a care scheme and a tax changes a term of each,
// and then follows docs/how-to/operate/upgrade.md to level 5, with votes by two institutions' keys.
// No balance changes, everybody still gets in, and the work that was open is finished.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { cpSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { signUp } from "./journey.mjs";
import { ROOT } from "./lab.mjs";
import { enrol, Release } from "./released.mjs";
import { play } from "./stage.mjs";
import { AUDITOR, CARE, CITY_OFFICER, commandsOf, COMMUNITY_IBAN, dayIn, Installation, lines, MANAGER, MONTH, OFFICER, PAYER, SOLAR, TEMPLATES } from "./upgrade_guide_steps.mjs";

const [TAX, TAX_OFFICE, COUNCIL, TAXPAYER] = ["taxes.annecy", "annecy.fisc", "annecy.conseil", "annecy.c1001"];
const WITH_TAX = { ...TEMPLATES, [TAX]: "tax" };
const BILL = `${TAX}/owed[TF-1001,principal]`;
const NEW_TERMS = { [TAX]: ["days_to_pay", 60], [SOLAR]: ["payment_days", 21], [CARE]: ["carer_weeks", 12] };
const BANK = `
import datetime, sys, play_bank
community, order, statement, today, tax_statement = sys.argv[1:]
bank = play_bank.Bank(community)
bank.take(order)
bank.write(statement)
bank = play_bank.Bank(play_bank.iban("FR", 1))
bank.receive(datetime.date.fromisoformat(today), 62000, play_bank.iban("FR", 9), "RF86 TF10 01")
bank.write(tax_statement)`;

const old = new Release("0.4.0");
let stage, town;

// ---- with release 0.4.0 ----

/** The release's lab deploys `directory.rules` as it is, but its manual renders it. */
function withRenderedDirectory() {
  const source = join(tmpdir(), "release");
  for (const part of ["apps", "contracts", "deploy"]) {
    cpSync(join(old.source, part), join(source, part), { recursive: true, verbatimSymlinks: true });
  }
  const [settings, out] = ["directory.yaml", "contracts/directory.rules"].map((name) => join(source, name));
  writeFileSync(settings, `name: registry.directory\nparties: {trustee: ${AUDITOR}}\n`);
  for (const ending of ["rules", "access"]) rmSync(out.replace(/rules$/, ending));
  execFileSync(join(old.build, "cli/concordat"), ["contract", "new", "directory", "--settings", settings, "--out", out, "--offline"], { stdio: "pipe" });
  return { ...old, source };
}

function assessTax() {
  const demo = (name) => join(old.source, "apps/tax/demo", name);
  const newYear = `${dayIn(0).slice(0, 4)}-01-01`;
  for (const party of [TAX_OFFICE, COUNCIL]) town.register(party);
  town.before("contract", "new", "tax", "--settings", demo("tax.yaml"), "--out", "tax.rules");
  town.before("proposal", "new", "contract", "tax.rules");
  town.beforeAs(TAX_OFFICE, "directory", "store", TAX, demo("people.csv"), "--register");
  const rate = ["kind=land", `since=${newYear}`, "part=31 pct", "free=200 EUR"].map((value) => `--arg=${value}`);
  town.before("submit", TAX, "set_rate", ...rate, "--as", TAX_OFFICE, "--as", COUNCIL);
  town.beforeAs(TAX_OFFICE, "request", "import", TAX, demo("roll.csv"), "--event=assess", "--arg=kind=land", `--arg=base_day=${newYear}`);
}

// ---- the guide ----

const latestSource = (contract) => stage.run("contract", "get", contract, town.as(AUDITOR));
const template = async (contract) => /^\/\/ Template: (.*)/m.exec(await latestSource(contract))[1];

async function checkTerm(contract) {
  const [term, value] = NEW_TERMS[contract];
  assert.match(await latestSource(contract), new RegExp(`^term ${term}:[^/]*\\b${value} from`, "m"));
}

async function changeTerm(contract) {
  const before = await template(contract);
  const adapted = (script) => script.replace("days_to_pay: 60", NEW_TERMS[contract].join(": ")).replace("/tax.", `/${WITH_TAX[contract]}.`);
  await town.follow(commandsOf("Stay on the contracts of 0.4").map(adapted));
  await checkTerm(contract);
  assert.equal(await template(contract), before);
  stage.ok(`${contract} has a new term, and keeps ${before}`);
}

async function versionCounts() {
  const counts = {};
  for (const { name } of lines(await stage.run("contract", "list", "--json"))) counts[name] = (counts[name] ?? 0) + 1;
  return counts;
}

async function upgradeContracts() {
  await town.follow(commandsOf("3. "));
  const before = await versionCounts();
  await town.follow([...commandsOf("4. "), ...commandsOf("5. ")]);
  const checks = await town.follow(commandsOf("6. "));
  assert.match(checks, /Nothing to change/);
  const once = ([name, count]) => [name, ["registry.holds", "registry.requests"].includes(name) ? count : 2 * count];
  assert.deepEqual(await versionCounts(), Object.fromEntries(Object.entries(before).map(once)));
  for (const contract of Object.keys(NEW_TERMS)) await checkTerm(contract);
  stage.ok("each version was replaced once, and the changed terms have stayed");
}

// ---- checks ----

async function everybodyGetsIn(people) {
  await town.passkeysSignIn(people);
  for (const { page } of [people.father, people.household, people.taxpayer]) {
    await page.goto(`${stage.url()}/`);
    await page.openService();
  }
  await people.father.page.sees("care.budget.lasts");
  await people.household.page.reach("my.bills");
  await people.taxpayer.page.sees("€620.00");
  await (await signUp(stage, stage.story.roles.caregiver)).sees("Noor de Vries");
  stage.ok("passkeys, stored keys and an unused invitation of 0.4.0 sign in");
}

async function decideHeldClaim() {
  const claims = async () => lines(await stage.run("row", "list", CARE, "claim", "--json", town.as(AUDITOR)));
  const [id] = (await claims()).find(({ row }) => row.status === "held").key;
  const claim = async () => (await claims()).find(({ key }) => key[0] === id).row;
  await stage.run("submit", CARE, "propose", `--arg=id=${id}`, "--arg=allow=[]", "--arg=grounds=Not agreed", `--as=${OFFICER}`, town.as(OFFICER));
  await stage.run("care", "confirm", CARE, `--total=${(await claim()).pay}`, town.as(CITY_OFFICER));
  assert.notEqual((await claim()).status, "held");
  assert.equal(await town.quanta(`${CARE}/held[B-1042]`), 0);
  stage.ok("two officers decide the claim that 0.4.0 has held");
}

async function bookStatements(order) {
  const [statement, taxStatement] = ["community.xml", "tax.xml"].map((name) => stage.scratch(name));
  const args = ["-Bc", BANK, COMMUNITY_IBAN, order, statement, dayIn(0), taxStatement];
  execFileSync("/usr/bin/python3", args, { cwd: join(ROOT, "tests/lib") });
  assert.ok((await town.quanta(`${SOLAR}/under_way`)) > 0);
  await stage.run("bank", "import", SOLAR, statement, town.as(MANAGER));
  assert.equal(await town.quanta(`${SOLAR}/under_way`), 0);
  assert.equal(Math.abs(await town.quanta(BILL)), 62000);
  await stage.run("bank", "import", TAX, taxStatement, town.as(TAX_OFFICE));
  assert.equal(await town.quanta(BILL), 0);
  stage.ok("statements settle the bank order and the tax bill of 0.4.0");
}

await play(
  async (given) => {
    [stage, town] = [given, new Installation(given, old)];
    town.billCommunity((list) => town.beforeAs(MANAGER, "directory", "store", SOLAR, list, "--register"));
    const order = town.transfers(SOLAR);
    town.beforeAs(MANAGER, ...order.args);
    assessTax();
    town.appointAuditor(WITH_TAX);
    const people = { ...(await town.enrolPeople()), taxpayer: await enrol(stage, old.invite(stage, TAXPAYER), false) };
    const balances = await town.balances(WITH_TAX, old.source);
    assert.deepEqual([...new Set(balances.map(({ contract }) => contract))], [CARE, SOLAR, TAX]);

    await old.replace(stage);
    await changeTerm(CARE);
    await town.follow(commandsOf("2. "));
    assert.equal((await stage.json("status", { exit: null })).level, 5);
    await changeTerm(SOLAR);
    await changeTerm(TAX);
    await upgradeContracts();
    await town.checkHoldsCount();

    await stage.run("community", "close", SOLAR, MONTH, town.as(MANAGER));
    assert.deepEqual(await town.balances(WITH_TAX, ROOT), balances);
    stage.ok(`none of ${balances.length} balances has changed, also after closing the month again`);

    await everybodyGetsIn(people);
    await town.approveWaitingHours(people.mother);
    await decideHeldClaim();
    await town.checkPays(CARE, PAYER, "NL42TEST0000000002");
    await town.downloadInvoice(people.household);
    await bookStatements(order.file());
  },
  { story: "care", release: withRenderedDirectory(), lab: [`--manager=${MANAGER}`] },
);
