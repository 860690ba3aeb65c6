// Three labs under the city's one site, each with a contract that gives a resident a task and a card.
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { addAuthenticator } from "./journey.mjs";
import { execute, Lab, ROOT } from "./lab.mjs";
import { PHONE } from "./stage.mjs";

export const CONTRACT = "desk.town";
const OFFICE = "town.office";
export const LAB_OPTIONS = ["--zone=UTC", "--gateway-host=localhost"];

/** `task` and `title` are the labels of its contract; `word` names it in pages/words. */
const LEDGERS = {
  tax: { path: "/", word: "site.name.first", task: "Pay your property tax", title: "Property tax" },
  care: { path: "/care/", word: "site.name.at.care", task: "Approve a timesheet", title: "Care budget" },
  energy: { path: "/energy/", word: "site.name.at.energy", task: "Read your invoice", title: "Solar power" },
};
const HOSTS = { care: "ville,social", energy: "ville,energie" };
const SETTINGS = { care: "require_passkey: true\nsign_out_s: 3600\n" };

async function furnish({ lab, name, task, title }) {
  const parties = { [OFFICE]: await lab.party(OFFICE) };
  const { origin, ledger_id, nodes, ca } = lab.profile;
  writeFileSync(lab.path("office.json"), JSON.stringify({ origin, ledger_id, nodes, ca, person: OFFICE, parties }));
  await lab.run("contract", "deploy", lab.scratch("site.rules", readFileSync(new URL("site.rules", import.meta.url))));
  const view = [
    { name: "total", if: "me in notice", let: { open: "notice[me].amount" }, figures: ["open"], card: "open" },
    { name: "reply", if: "me in notice", actions: [{ event: "acknowledge" }] },
    { name: "notices", rows: "notice", where: "who == me", columns: ["amount"], attention: "true" },
  ];
  const labels = { "title": { en: title }, "view.notices.attention": { en: task }, "field.open": { en: "Amount" } };
  const file = JSON.stringify({ match: { contracts: [CONTRACT] }, view, labels });
  mkdirSync(lab.path("ville/gateway/presentations"), { recursive: true });
  writeFileSync(lab.path("ville/gateway/presentations/desk.ui.json"), file);
  const settings = lab.path("ville/gateway/gateway.yaml");
  appendFileSync(settings, `presentations: presentations\n${SETTINGS[name] ?? ""}`);
  await lab.kill("ville/gateway");
  await lab.start("ville/gateway");
}

export class Town {
  /** What browsers have sent: `{ url, text, session }`. */
  requests = [];
  residents = [];

  constructor(stage) {
    this.stage = stage;
    this.ledgers = Object.entries(LEDGERS).map(([name, facts]) => {
      const lab = name === "tax" ? stage : new Lab(`${stage.path()}-${name}`);
      this[name] = { name, lab, ...facts };
      return this[name];
    });
  }

  async up() {
    const further = [this.care, this.energy];
    for (const { lab, name } of further) await lab.up([...LAB_OPTIONS, `--hosts=${HOSTS[name]}`]);
    const paths = further.map(({ lab, path }) => `--path=${path}=${lab.path()}`);
    await execute(join(ROOT, "deploy/lab"), ["site", "--dir", this.stage.path(), "--institution=ville", ...paths]);
    for (const ledger of this.ledgers) await ledger.lab.once("furnished", () => furnish(ledger));
    this.stage.furtherLabs = further.map(({ lab }) => lab);
    this.origin = this.stage.url();
  }

  /** Her party on each of these ledgers, by the ledger's name, with an invitation and a notice. */
  async resident(...ledgers) {
    const resident = {};
    for (const { lab, name } of ledgers) {
      const party = `p${crypto.randomUUID().slice(0, 8)}`;
      const { code } = await lab.json("party", "invite", party, "--as", "ville.officer");
      await (await lab.ledger(OFFICE)).submit(CONTRACT, "notify", { who: party, amount: "12.50 EUR" });
      resident[name] = { party, code };
    }
    this.residents.push(resident);
    return resident;
  }

  async phone(options = {}) {
    const page = await this.stage.visit({ viewport: PHONE, ...options });
    await addAuthenticator(page);
    page.context().on("request", (request) => {
      const [url, headers] = [request.url(), request.headers()];
      const text = [url, JSON.stringify(headers), request.postData()].join("\n");
      this.requests.push({ url, text, session: headers["concordat-session"] });
    });
    return page;
  }

  /** Whose gateway has that address. */
  ledgerOf(url) {
    const serves = ({ lab }) => lab.profile.nodes.some(({ gateway }) => gateway && url.startsWith(`${gateway}/`));
    return this.ledgers.findLast(serves);
  }

  /** The keys that count, in base64. */
  async keysOf({ lab }, party) {
    const { keys } = await (await lab.ledger()).call("Persons/Keys", { party });
    return keys.map(({ publicKey, purpose }) => ({ key: Buffer.from(publicKey).toString("base64"), purpose }));
  }
}
