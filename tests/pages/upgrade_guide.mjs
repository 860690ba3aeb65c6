// An installation of release 0.3.0 with a care scheme and an energy community follows
// docs/how-to/operate/upgrade.md to level 4 with every protection on. No balance changes, everybody
// still gets in, and the work that was open is finished.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { copyFileSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect } from "./expect.mjs";
import { comeBack, openInvitation } from "./journey.mjs";
import { BUILD, ROOT } from "./lab.mjs";
import { enrol, GATEWAYS, NODES, Release, restart } from "./released.mjs";
import { play } from "./stage.mjs";

const [CARE, RECOVERY, SOLAR] = ["rijnstad.pgb", "rijnstad.terugvordering", "solar.roq"];
const [PAYER, OFFICE, CITY] = ["betaalkantoor", "zorgkantoor", "gemeente"].map((name) => `rijnstad.${name}`);
const [MANAGER, HOUSEHOLD, AUDITOR] = ["roq.office", "solar.roq.m1", "ville.audit"];
const SOURCES = { [CARE]: "care.rules", [RECOVERY]: "care-recovery.rules", [SOLAR]: "roq/roq.rules" };
const LISTS = [[CARE, PAYER], [RECOVERY, PAYER], ["rijnstad.overeenkomsten", OFFICE], [SOLAR, MANAGER]];
const KNOWN_ACCOUNTS = [`${CARE}/avail[B-1041]`, `${CARE}/held[B-1042]`, `${CARE}/payable[z-5d90a1]`, `${SOLAR}/wallet[${HOUSEHOLD}]`];
const ZONE = "Europe/Amsterdam";
const DAY_MS = 86_400_000;
const dayIn = (days) => new Date(Date.now() + days * DAY_MS).toISOString().slice(0, 10);
const MONTH = dayIn(-45).slice(0, 7);
const MEMBERS = `member number;name;street;postcode;city;vat;register;meter;price;note;iban
organiser;Soleil;1 rue Haute;12250;Roquefort;FR00000000001;000000001;;;;FR1420041010050500013M02606
1;Léa Martin;3 rue Haute;12250;Roquefort;;;09900000000001
2;Ferme;5 rue Haute;12250;Roquefort;FR00000000003;000000003;09900000000002;0.12;Exempt;DE89370400440532013000
`;
const SERVICES = NODES.map((node) => `${node}.checker`).join(", ");
const NODE_PROTECTIONS = `security_log_per_s: 20\nperson_quota_mib: 8\nservice_parties: ${SERVICES}\n`;
const GATEWAY_PROTECTIONS = "security_log_per_s: 20\nsigned_changes: true\nsign_out_s: 1800\njob_failover: true\n";

const old = new Release("0.3.0");
let stage;

const profileOf = (party) => stage.path(`as-${party}`, "profile.json");
const as = (party) => ({ profile: profileOf(party), cwd: stage.path() });
const directory = (...parts) => stage.path("ville/gateway/directory", ...parts);
const append = (settings) => (text) => text + settings;
const lines = (text) => text.split("\n").filter(Boolean).map((line) => JSON.parse(line));

// ---- with release 0.3.0 ----

function register(party, ...profileOptions) {
  const key = stage.path(`as-${party}`, `${party}.key`);
  mkdirSync(dirname(key));
  old.run(stage, "keygen", "party", party, "--out", key);
  old.run(stage, "party", "add", party, "--key", `${key}.pub`, "--as", "ville.officer");
  old.run(stage, "party", "profile", party, "--dir", dirname(key), ...profileOptions);
}

function readings() {
  const rows = ["start;09900000000001 (Wh);09900000000002 (Wh)"];
  for (let at = new Date(MONTH); at.toISOString().startsWith(MONTH); at = new Date(+at + 900_000)) {
    rows.push(`${at.toISOString().slice(0, 19)}+00:00;100;500`);
  }
  return `${rows.join("\n")}\n`;
}

function billCommunity() {
  register(MANAGER);
  old.run(stage, "community", "new", "roq", "--no-key", "--country=FR", "--zone=UTC", `--effective=${MONTH}-01`, "--title=Soleil");
  old.run(stage, "propose", "contract", SOURCES[SOLAR]);
  const list = directory(SOLAR, `${MANAGER}.csv`);
  mkdirSync(dirname(list));
  writeFileSync(list, MEMBERS);
  const manage = (...args) => old.run(stage, ...args, "--profile", profileOf(MANAGER));
  manage("import", "members", list, "--contract", SOLAR);
  manage("import", "readings", stage.scratch("readings.csv", readings()), "--contract", SOLAR, "--points", list, "--as", MANAGER);
  manage("community", "close", SOLAR, MONTH);
}

function appointAuditor() {
  register(AUDITOR, "--auditor");
  for (const contract of Object.keys(SOURCES)) {
    const grant = [`party=${AUDITOR}`, `contract=${contract}`, "place=*", `until=${dayIn(30)}`];
    old.run(stage, "propose", "action", "sight_grant", ...grant.map((argument) => `--arg=${argument}`));
  }
}

// ---- the guide ----

function runGuide() {
  const guide = readFileSync(join(ROOT, "docs/how-to/operate/upgrade.md"), "utf8");
  const [, script] = /^ *```sh\n(.*?)^ *```$/ms.exec(guide);
  const env = { ...process.env, TZ: ZONE, CONCORDAT_PROFILE: stage.path("profile.json") };
  execFileSync("bash", ["-ec", script], { cwd: stage.path(), env: { ...env, PATH: `${BUILD}/cli:${env.PATH}` } });
}

async function upgradeContracts() {
  runGuide();
  await stage.run("proposal", "new", "upgrades", "community", "--contract", SOLAR, "--repair", "--effective", `${MONTH}-01`);
  const settings = stage.scratch("directory.yaml", `name: registry.directory\nparties: {trustee: ${AUDITOR}}\n`);
  await stage.run("contract", "new", "directory", "--settings", settings, "--out", stage.path("directory.rules"), "--strict");
  for (const path of [stage.path("directory.rules"), join(ROOT, "contracts/requests.rules")]) {
    await stage.run("proposal", "new", "contract", path);
  }
  for (const [contract, owner] of LISTS) {
    const spreadsheet = stage.scratch("people.csv");
    copyFileSync(directory(contract, `${owner}.csv`), spreadsheet);
    await stage.run("directory", "store", contract, spreadsheet, "--register", "--directory", directory(), as(owner));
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

async function allBalances() {
  const balances = {};
  for (const [contract, source] of Object.entries(SOURCES)) {
    for (const [, family] of readFileSync(stage.path(source), "utf8").matchAll(/^account (\w+)/gm)) {
      const accounts = lines(await stage.run("account", "list", `${contract}/${family}`, "--json", as(AUDITOR)));
      balances[`${contract}/${family}`] = accounts.map((account) => ({ ...account, height: undefined }));
    }
  }
  return balances;
}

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

async function everybodyGetsIn({ mother, father, officer, household }) {
  const { roles } = stage.story;
  for (const { page } of [mother, officer]) {
    await page.goto(`${stage.url()}/`);
    await comeBack(page);
  }
  await mother.page.sees("care.budget.lasts");
  await officer.page.sees("Daan Visser");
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

async function finishOpenWork({ mother, household }) {
  const available = async () => Number((await stage.json("balance", KNOWN_ACCOUNTS[0], as(AUDITOR))).quanta);
  const before = await available();
  await mother.page.press("care.check");
  await mother.page.sees("care.forecast");
  await mother.page.press("care.sign.submit");
  await mother.page.sees("care.done.submit");
  const [first, next] = stage.story.months.slice(1).map((day) => +new Date(day));
  const days = Array.from({ length: (next - first) / DAY_MS }, (_, index) => new Date(first + index * DAY_MS));
  assert.equal(before - (await available()), days.filter((day) => day.getUTCDay() === 6).length * 3 * 4800);
  stage.ok("the hours that were sent under 0.3.0 are approved and charged to the budget");

  const name = new Date(MONTH).toLocaleDateString("en-GB", { month: "long", year: "numeric", timeZone: "UTC" });
  await household.page.press("my.bills");
  await expect(household.page.locator("h1")).toHaveText(household.page.t("my.bills"));
  await household.page.press(household.page.getByRole("link", { name }));
  const { path } = await household.page.saved("my.bill.pdf");
  assert.match(execFileSync("pdftotext", [path, "-"], { encoding: "utf8" }), /Léa Martin/);
  const payments = [[CARE, PAYER, "NL42TEST0000000002"], [SOLAR, MANAGER, "DE89370400440532013000"]];
  for (const [contract, party, iban] of payments) {
    const out = stage.scratch(contract);
    await stage.run("bank", "export", contract, "--only=pay", `--due=${dayIn(7)}`, "--directory", directory(), "--out", out, as(party));
    const file = readdirSync(out).find((name) => name.endsWith(".xml"));
    assert.ok(readFileSync(join(out, file), "utf8").includes(iban), `${contract} pays ${iban}`);
  }
  stage.ok("a household has her invoice, and both bank files pay the accounts of the old lists at once");
}

await play(
  async (given) => {
    stage = given;
    billCommunity();
    appointAuditor();
    const { roles } = stage.story;
    const people = {
      mother: await enrol(stage, roles.parent, true),
      father: await enrol(stage, roles["second parent"], false),
      officer: await enrol(stage, roles.officer, true),
      household: await enrol(stage, old.invite(stage, HOUSEHOLD), false),
    };
    const known = KNOWN_ACCOUNTS.map((account) => old.run(stage, "balance", account, "--profile", profileOf(AUDITOR)));
    assert.ok(known.every((text) => !text.includes(": 0.00 EUR")), known.join(""));

    await old.replace(stage);
    const balances = await allBalances();
    assert.match(`${await protectionsOff("ville")}`, /invitations do not expire.*passkeys are optional/);
    await stage.run("upgrade", "raise");
    await upgradeContracts();
    await protectSignIn([people.mother, people.father, people.household]);
    assert.equal((await stage.json("status")).level, 4);
    for (const node of NODES) assert.deepEqual(await protectionsOff(node), []);
    assert.deepEqual(await stage.run("row", "list", CARE, "budget", as(CITY)), "", "the city no longer reads the office's budgets");
    stage.ok("the ledger is at level 4, and the doctor finds every protection on");

    await stage.run("community", "close", SOLAR, MONTH, as(MANAGER));
    assert.deepEqual(await allBalances(), balances);
    for (const [index, account] of KNOWN_ACCOUNTS.entries()) assert.equal(await stage.run("balance", account, as(AUDITOR)), known[index]);
    stage.ok(`none of ${Object.values(balances).flat().length} balances has changed, also after closing the month again`);

    await everybodyGetsIn(people);
    await finishOpenWork(people);
  },
  { story: "care", release: old, lab: [`--manager=${MANAGER}`] },
);
