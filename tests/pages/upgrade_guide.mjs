// An installation of release 0.3.0 with a care scheme and an energy community follows
// docs/how-to/operate/upgrade.md to level 5 with every protection on. No balance changes, everybody
// still gets in, and the work that was open is finished.
import assert from "node:assert/strict";
import { copyFileSync, mkdirSync } from "node:fs";
import { openInvitation } from "./journey.mjs";
import { BUILD, ROOT } from "./lab.mjs";
import { GATEWAYS, NODES, Release, restart } from "./released.mjs";
import { play } from "./stage.mjs";
import { AUDITOR, BUDGET, CARE, CITY, commandsOf, HOUSEHOLD, Installation, MANAGER, MONTH, OFFICE, PAYER, PRODUCER_IBAN, RECOVERY, SOLAR, TEMPLATES } from "./upgrade_guide_steps.mjs";

const LISTS = [[CARE, PAYER], [RECOVERY, PAYER], ["rijnstad.overeenkomsten", OFFICE], [SOLAR, MANAGER]];
const KNOWN_ACCOUNTS = [BUDGET, `${CARE}/held[B-1042]`, `${CARE}/payable[z-5d90a1]`, `${SOLAR}/wallet[${HOUSEHOLD}]`];
const SERVICES = NODES.map((node) => `${node}.checker`).join(", ");
const NODE_PROTECTIONS = `security_log_per_s: 20\nperson_quota_mib: 8\nservice_parties: ${SERVICES}\n`;
const GATEWAY_PROTECTIONS = "security_log_per_s: 20\nsigned_changes: true\nsign_out_s: 1800\njob_failover: true\n";

const old = new Release("0.3.0");
let stage, town;

const append = (settings) => (text) => text + settings;

function storeMembers(list) {
  mkdirSync(town.directory(SOLAR));
  copyFileSync(list, town.directory(SOLAR, `${MANAGER}.csv`));
}

// ---- the guide ----

async function upgradeContracts() {
  const steps = ["2. ", "2. ", "3. ", "4. ", "5. ", "6. ", "From release 0.3"].flatMap((heading) => commandsOf(heading));
  await town.follow(steps.filter((script) => !/upgrades (tax|directory)/.test(script)));
  for (const [contract, owner] of LISTS) {
    const spreadsheet = stage.scratch("people.csv");
    copyFileSync(town.directory(contract, `${owner}.csv`), spreadsheet);
    await stage.run("directory", "store", contract, spreadsheet, "--register", "--directory", town.directory(), town.as(owner));
  }
}

/** `early` visits before passkeys are required and the registrar goes. */
async function protectSignIn(early) {
  await restart(stage, NODES, append(NODE_PROTECTIONS));
  await restart(stage, GATEWAYS, append(GATEWAY_PROTECTIONS));
  for (const { party, page } of early) {
    await page.goto(`${stage.url()}/#/keys`);
    await stage.until(`${party} has a key with a purpose`, async () =>
      (await stage.json("key", "list", party)).keys.some(({ purpose }) => purpose),
    );
    await page.goto("about:blank");
  }
  await restart(stage, GATEWAYS, (text) => `${text.replace(/^registrar:.*\n/m, "")}require_passkey: true\n`);
}

// ---- checks ----

async function protectionsOff(node) {
  const files = ["--node-config", stage.path(node, "node.yaml"), "--gateway-config", stage.path(node, "gateway/gateway.yaml")];
  const env = { PATH: `${BUILD}/server:${BUILD}/gateway:${process.env.PATH}` };
  const { findings } = await stage.json("doctor", ...files, { exit: null, env });
  const isOfTheLab = ({ part, text }) => part === "backups" || text === "there are no metrics";
  return findings.filter((one) => one.level !== "ok" && !isOfTheLab(one)).map(({ text }) => text);
}

async function createPasskey(page) {
  await page.sees("passkey.required");
  await page.press("passkey.create");
  await page.getByText(page.t("passkey.required")).waitFor({ state: "detached" });
  await page.go("#/");
  await page.openService();
}

async function everybodyGetsIn(people) {
  const { father, household } = people;
  const { roles } = stage.story;
  await town.passkeysSignIn(people);
  for (const { page } of [father, household]) {
    await page.goto(`${stage.url()}/`);
    await createPasskey(page);
  }
  await father.page.sees("care.budget.lasts");
  await household.page.reach("my.bills");
  stage.ok("passkeys of 0.3.0 sign in, and stored keys create one");

  // Without a registrar, the guide asks for a new letter if a person has not come since.
  const letter = await stage.json("party", "invite", roles.caregiver.party, "--as", "ville.officer", "--lost", "--expires=30d");
  const caregiver = await openInvitation(stage, letter);
  await caregiver.press("entry.code.go");
  await caregiver.press("keys.later");
  await caregiver.openService();
  await caregiver.sees("Noor de Vries");
  stage.ok("a caregiver who had never signed in gets a new invitation");
}

await play(
  async (given) => {
    [stage, town] = [given, new Installation(given, old)];
    await old.shiftJobs(stage);
    town.billCommunity(storeMembers);
    town.appointAuditor(TEMPLATES);
    const people = await town.enrolPeople();
    const known = KNOWN_ACCOUNTS.map((account) => town.beforeAs(AUDITOR, "account", "show", account));
    assert.ok(known.every((text) => !text.includes(": 0.00 EUR")), known.join(""));

    await old.replace(stage);
    const balances = await town.balances(TEMPLATES, old.source);
    assert.match(`${await protectionsOff("ville")}`, /invitations do not expire.*passkeys are optional/);
    await upgradeContracts();
    await protectSignIn([people.mother, people.father, people.household]);
    assert.equal((await stage.json("status", { exit: null })).level, 5);
    for (const node of NODES) assert.deepEqual(await protectionsOff(node), []);
    assert.deepEqual(await stage.run("row", "list", CARE, "budget", town.as(CITY)), "", "the city no longer reads the office's budgets");
    stage.ok("the ledger is at level 5, and the doctor finds every protection on");
    await town.checkHoldsCount();

    await stage.run("community", "close", SOLAR, MONTH, town.as(MANAGER));
    assert.deepEqual(await town.balances(TEMPLATES, ROOT), balances);
    for (const [index, account] of KNOWN_ACCOUNTS.entries()) assert.equal(await stage.run("account", "show", account, town.as(AUDITOR)), known[index]);
    stage.ok(`none of ${balances.length} balances has changed, also after closing the month again`);

    await everybodyGetsIn(people);
    await town.approveWaitingHours(people.mother);
    await town.downloadInvoice(people.household);
    await town.checkPays(CARE, PAYER, "NL42TEST0000000002");
    await town.checkPays(SOLAR, MANAGER, PRODUCER_IBAN);
  },
  { story: "care", release: old, lab: [`--manager=${MANAGER}`] },
);
