// Part of upgrade.mjs: two energy communities beside the care story of the previous release, and
// the checks that follow the upgrade.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect } from "./expect.mjs";
import { comeBack } from "./journey.mjs";
import { enrol } from "./released.mjs";

export const [CARE, RECOVERY, SOLAR, RETIRED] = ["rijnstad.pgb", "rijnstad.terugvordering", "solar.roq", "solar.old"];
const inRijnstad = (...names) => names.map((name) => `rijnstad.${name}`);
export const [PAYER, OFFICE] = inRijnstad("betaalkantoor", "zorgkantoor");
export const [MANAGER, HOUSEHOLD, AUDITOR] = ["roq.office", "solar.roq.m1", "ville.audit"];
export const [COMMUNITY_IBAN, PRODUCER_IBAN] = ["FR1420041010050500013M02606", "DE89370400440532013000"];
/** The contracts that have accounts. */
export const TEMPLATES = { [CARE]: "care", [RECOVERY]: "care-recovery", [SOLAR]: "community" };
export const BUDGET = `${CARE}/avail[B-1041]`;

const DAY_MS = 86_400_000;
export const dayIn = (days) => new Date(Date.now() + days * DAY_MS).toISOString().slice(0, 10);
export const MONTH = dayIn(-45).slice(0, 7);
const MEMBERS = `member number;name;street;postcode;city;vat;register;meter;price;note;iban
organiser;Soleil;1 rue Haute;12250;Roquefort;FR00000000001;000000001;;;;${COMMUNITY_IBAN}
1;Léa Martin;3 rue Haute;12250;Roquefort;;;09900000000001
2;Ferme;5 rue Haute;12250;Roquefort;FR00000000003;000000003;09900000000002;0.12;Exempt;${PRODUCER_IBAN}
`;

export const [PROPOSER, VOTER] = ["ville", "energie"];

const lines = (text) => text.split("\n").filter(Boolean).map((line) => JSON.parse(line));

function readings() {
  const rows = ["start;09900000000001 (Wh);09900000000002 (Wh)"];
  for (let at = new Date(MONTH); at.toISOString().startsWith(MONTH); at = new Date(+at + 900_000)) {
    rows.push(`${at.toISOString().slice(0, 19)}+00:00;100;500`);
  }
  return `${rows.join("\n")}\n`;
}

/** The lab of `deploy/demo care` in the release `old`. */
export class Installation {
  constructor(stage, old) {
    Object.assign(this, { stage, old });
    for (const name of [PROPOSER, VOTER]) {
      const [cert, key] = ["crt", "key"].map((ending) => `${name}/client/client.${ending}`);
      const governance = { [name]: stage.profile.governance[name] };
      writeFileSync(this.profileOf(name), JSON.stringify({ ...stage.profile, cert, key, governance, parties: {}, officers: {} }));
    }
  }

  profileOf(who) {
    return who.includes(".") ? this.stage.path(`as-${who}`, "profile.json") : this.stage.path(`only-${who}.json`);
  }

  as(who) {
    return { profile: this.profileOf(who), cwd: this.stage.path() };
  }

  directory(...parts) {
    return this.stage.path("ville/gateway/directory", ...parts);
  }

  // ---- with the previous release ----

  before(...args) {
    return this.old.run(this.stage, ...args);
  }

  beforeAs(party, ...args) {
    return this.before(...args, "--profile", this.profileOf(party));
  }

  register(party, ...profileOptions) {
    const key = this.stage.path(`as-${party}`, `${party}.key`);
    mkdirSync(dirname(key));
    this.before("key", "new", party, "--out", key);
    this.before("party", "add", party, "--key", `${key}.pub`, "--as", "ville.officer");
    this.before("party", "write-profile", party, "--dir", dirname(key), ...profileOptions);
    symlinkSync(this.directory(), join(dirname(key), "directory"));
    const { profile } = this.stage;
    profile.parties[party] = key;
    writeFileSync(this.stage.path("profile.json"), JSON.stringify(profile));
  }

  /** Bills a month. `options` are further ones of `community new`. */
  billCommunity(contract, ...options) {
    const name = contract.split(".")[1];
    const manager = `${name}.office`;
    this.register(manager);
    this.before("community", "new", name, "--no-key", "--country=FR", "--zone=UTC", `--effective=${MONTH}-01`, "--title=Soleil", ...options);
    this.before("proposal", "new", "contract", `${name}/${name}.rules`);
    const list = this.stage.scratch("members.csv", MEMBERS);
    const curves = this.stage.scratch("readings.csv", readings());
    this.beforeAs(manager, "community", "import", "members", contract, list);
    this.beforeAs(manager, "directory", "store", contract, list, "--register");
    this.beforeAs(manager, "community", "import", "readings", contract, curves, "--points", list, "--as", manager);
    if (contract === RETIRED) this.beforeAs(manager, "submit", contract, "close", `--arg=period=${MONTH}-01`, "--as", manager);
    else this.beforeAs(manager, "community", "close", contract, MONTH);
    this.beforeAs(manager, "invoice", "write", contract, MONTH, "--out", this.stage.scratch(name));
  }

  appointAuditor(templates) {
    this.register(AUDITOR, "--auditor");
    for (const contract of Object.keys(templates)) {
      const grant = [`party=${AUDITOR}`, `contract=${contract}`, "place=*", `until=${dayIn(30)}`];
      this.before("proposal", "new", "action", "sight_grant", ...grant.map((argument) => `--arg=${argument}`));
    }
  }

  /** Mother and officer get passkeys, father and household stored keys. */
  async enrolPeople() {
    const { stage } = this;
    const { roles } = stage.story;
    return {
      mother: await enrol(stage, roles.parent, true),
      father: await enrol(stage, roles["second parent"], false),
      officer: await enrol(stage, roles.officer, true),
      household: await enrol(stage, this.old.invite(stage, HOUSEHOLD), false),
    };
  }

  // ---- the upgrade ----

  /** One institution runs the command, and another votes for what it has proposed. */
  async adopt(...args) {
    await this.stage.run(...args, this.as(PROPOSER));
    const open = async () => lines(await this.stage.run("proposal", "list", "--json", this.as(VOTER))).map(({ number }) => number);
    const numbers = await open();
    assert.ok(numbers.length > 0, "one institution's key is no majority");
    await this.stage.run("proposal", "vote", ...numbers, "yes", this.as(VOTER));
    await this.stage.until("the proposals are executed", async () => (await open()).length === 0);
  }

  // ---- checks ----

  /** Each account of the families that the templates in `source` declare. */
  async balances(templates, source) {
    const balances = [];
    for (const [contract, template] of Object.entries(templates)) {
      const text = readFileSync(join(source, "contracts", `${template}.rules`), "utf8");
      for (const family of [...text.matchAll(/^account (\w+)/gm)].map(([, name]) => name).sort()) {
        const accounts = lines(await this.stage.run("account", "list", `${contract}/${family}`, "--json", this.as(AUDITOR)));
        balances.push(...accounts.map((account) => ({ contract, family, ...account, height: undefined })));
      }
    }
    return balances;
  }

  async quanta(account) {
    return Number((await this.stage.json("account", "show", account, this.as(AUDITOR))).quanta);
  }

  async passkeysSignIn({ mother, officer }) {
    for (const { page } of [mother, officer]) {
      await page.goto(`${this.stage.url()}/`);
      await comeBack(page);
    }
    await mother.page.sees("care.budget.lasts");
    await officer.page.sees("Daan Visser");
  }

  async approveWaitingHours({ page }) {
    const before = await this.quanta(BUDGET);
    await page.press("care.check");
    await page.sees("care.forecast");
    await page.press("care.sign.submit");
    await page.sees("care.done.submit");
    const [first, next] = this.stage.story.months.slice(1).map((day) => +new Date(day));
    const days = Array.from({ length: (next - first) / DAY_MS }, (_, index) => new Date(first + index * DAY_MS));
    assert.equal(before - (await this.quanta(BUDGET)), days.filter((day) => day.getUTCDay() === 6).length * 3 * 4800);
    this.stage.ok("the hours that were sent before the upgrade are approved and charged to the budget");
  }

  async downloadInvoice({ page }) {
    const name = new Date(MONTH).toLocaleDateString("en-GB", { month: "long", year: "numeric", timeZone: "UTC" });
    await page.press("my.bills");
    await expect(page.locator("h1")).toHaveText(page.t("my.bills"));
    await page.press(page.getByRole("link", { name }));
    const { path } = await page.saved("my.bill.pdf");
    assert.match(execFileSync("pdftotext", [path, "-"], { encoding: "utf8" }), /Léa Martin/);
    this.stage.ok("a household has her invoice");
  }

  /** The arguments that export a contract's transfers, and the path of the file once they have. */
  transfers(contract) {
    const out = this.stage.scratch(contract);
    const args = ["bank", "export", contract, "--only=pay", `--due=${dayIn(7)}`, "--directory", this.directory(), "--out", out];
    return { args, file: () => join(out, readdirSync(out).find((name) => name.endsWith(".xml"))) };
  }

  async checkPays(contract, party, iban) {
    const { args, file } = this.transfers(contract);
    await this.stage.run(...args, this.as(party));
    assert.ok(readFileSync(file(), "utf8").includes(iban));
    this.stage.ok(`${contract} pays an account of its stored list at once`);
  }
}
