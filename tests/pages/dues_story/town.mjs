// What both offices share: the lab with its calendar, everybody's key, the residents' open pages,
// the mail service, and the world outside.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { copyFileSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { createInterface } from "node:readline";
import { BUILD, ROOT } from "../lab.mjs";
import { PHONE } from "../stage.mjs";
import { isoDay } from "./calendar.mjs";

const CLOCK = join(tmpdir(), "calendar", "clock");
/** Each is a member of the energy community, and a taxpayer. */
export const RESIDENTS = ["Lea", "Omar", "Ines"].map((name, at) => ({
  name,
  number: at + 1,
  party: `solar.roq.m${at + 1}`,
  email: `${name.toLowerCase()}@home.example`,
}));

let aheadS = 0;

function setClock(timeMs) {
  aheadS = Math.ceil((timeMs - Date.now()) / 1000);
  writeFileSync(CLOCK, `${aheadS}`.padEnd(20), { flag: process.env.CLOCK === CLOCK ? "r+" : "w" });
}

const morningOf = (day) => Date.parse(`${day}T08:00:00Z`);

/** Whatever starts from now on has the story's clock, also the browser. Returns the lab's options. */
export function prepareLab(day) {
  mkdirSync(dirname(CLOCK), { recursive: true });
  setClock(morningOf(day));
  const environment = {
    CLOCK,
    CLOCK_OFFSET: process.env.CLOCK_OFFSET ?? "0", // the date of the run, from which CLOCK counts
    LD_PRELOAD: join(BUILD, "tests/faulty/wrong_clock.so"),
    ASAN_OPTIONS: `${process.env.ASAN_OPTIONS ?? ""}:verify_asan_link_order=0`,
  };
  // As in tests/runner/on_date.py: jobs inherit no variables, and read only along LD_LIBRARY_PATH.
  const desk = join(dirname(CLOCK), "desk");
  const variables = Object.entries(environment).map(([name, value]) => `'${name}=${value}'`);
  writeFileSync(desk, `#!/bin/sh\nexec env ${variables.join(" ")} '${BUILD}/cli/concordat' "$@"\n`, { mode: 0o755 });
  environment.LD_LIBRARY_PATH = [BUILD, dirname(CLOCK), process.env.LD_LIBRARY_PATH].filter(Boolean).join(delimiter);
  Object.assign(process.env, environment, { CONCORDAT_LAB_DESK: desk });
  // The residents' pages stay open while weeks pass.
  return ["--directory", "--set-gateway=sign_out_s=0", ...Object.entries(environment).map(([name, value]) => `--env=${name}=${value}`)];
}

/** In the page: as on a device that wakes up. Otherwise it would notice the new day within a minute. */
const wakeUp = () => dispatchEvent(new Event("online"));

export class Town {
  /** The number of payments that were compared, by what stated them. */
  compared = {};
  pages = new Map();
  #children = [];
  #replies;
  #messages = [];
  #files = 0;

  constructor(stage, today) {
    this.stage = stage;
    this.today = today;
  }

  /** A path that is not used yet. */
  file(name, content) {
    return this.stage.scratch(`${process.pid}-${this.#files++}-${name}`, content);
  }

  /** `concordat ARGS --json` with this party's profile, which has only her key. */
  async run(party, args, exit = 0) {
    const profile = this.stage.path(`as-${party}`, "profile.json");
    return JSON.parse(
      `[${(await this.stage.run(...args, "--json", { profile, exit })).trim().replace(/\}\n\{/g, "},{")}]`,
    );
  }

  /** With a second signer, the first passes the request on to her. */
  async submit([first, second], contract, event, values, exit = 0) {
    const args = ["submit", contract, event, `--as=${first}`, "--args", this.file("args", JSON.stringify(values))];
    if (second === undefined) return (await this.run(first, args, exit))[0];
    const request = this.file("request");
    await this.run(first, [...args, "--out", request], 1); // a signature is missing
    await this.run(second, ["request", "sign", request, `--as=${second}`]);
    return (await this.run(second, ["submit", request], exit))[0];
  }

  async #enrol(party) {
    const home = this.stage.path(`as-${party}`);
    const key = await this.stage.party(party);
    await this.stage.run("party", "write-profile", party, "--dir", home);
    copyFileSync(key, join(home, `${party}.key`));
    symlinkSync("../directory", join(home, "directory"));
  }

  async deploy(template, settings) {
    const [source, rules] = [this.file("settings.yaml", JSON.stringify(settings)), this.file("contract.rules")];
    await this.stage.run(
      "contract",
      "new",
      join(ROOT, `contracts/${template}.rules`),
      "--settings",
      source,
      "--out",
      rules,
    );
    await this.stage.run("contract", "deploy", rules);
  }

  #python(args, options) {
    this.#children.push(spawn(join(ROOT, "tests/python"), ["-B", ...args], options));
    return this.#children.at(-1);
  }

  /** Calls a method of outside.py. */
  async outside(...call) {
    this.#children[0].stdin.write(`${JSON.stringify(call)}\n`);
    const { value, done } = await this.#replies.next();
    assert.ok(!done, `outside.py has failed at ${call.join(" ")}`);
    return JSON.parse(value);
  }

  /** It sends nothing that precedes its first round. */
  async #startMail(offices) {
    const { stage } = this;
    const { port, library } = await this.outside("start_relay");
    const owners = offices.map(({ clerk }) => `--party=${clerk}`);
    await stage.run(
      "certificate",
      "new",
      "mail",
      "--dir",
      stage.path("mailer"),
      "--institution-dir",
      stage.path("ville/keys"),
      ...owners,
    );
    const keys = { cert: "mailer/client.crt", key: "mailer/client.key", parties: {}, governance: {}, officers: {} };
    writeFileSync(stage.path("mail.json"), JSON.stringify({ ...stage.profile, ...keys }));
    const settings = {
      relay: { host: "127.0.0.1", port, tls: "none" },
      from: "office@ville.example",
      name: "Ville",
      gateway: "https://ledger.ville.example",
      profile: "mail.json",
      contracts: offices.map(({ contract }) => contract),
      directory: "directory",
      delivered: join(ROOT, "contracts"),
      state: "mail",
      interval_s: 1,
    };
    writeFileSync(stage.path("mail.yaml"), JSON.stringify(settings));
    const env = { ...process.env, PYTHONPATH: library, PATH: join(BUILD, "cli") + delimiter + process.env.PATH };
    const { stderr } = this.#python(["-m", "concordat", "mail", stage.path("mail.yaml")], { env });
    this.mailLog = "";
    stderr.on("data", (text) => (this.mailLog += text));
    await stage.until("the mail service's first round", () => this.mailLog.includes("messages waiting"));
  }

  /** The text of the e-mail that has brought her this very file. */
  async emailWith({ email }, pdf) {
    const file = readFileSync(pdf, "base64");
    const message = await this.stage
      .until(`an e-mail to ${email} with ${pdf}`, async () => {
        const arrived = await this.outside("take_messages");
        this.#messages.push(...arrived);
        return this.#messages.findLast(({ to, files }) => to === email && files.includes(file));
      })
      .catch((error) => assert.fail(`${error.message}\n${this.mailLog.slice(-1000)}`));
    return message.text;
  }

  /** In a small window, because drawing is most of the browser's work. */
  async #openPage(party) {
    this.pages.set(party, await this.stage.signIn(party, { at: "#/", viewport: PHONE }));
  }

  async open(offices) {
    const { stdout } = this.#python([join(import.meta.dirname, "outside.py")], { stdio: ["pipe", "pipe", "inherit"] });
    this.#replies = createInterface(stdout)[Symbol.asyncIterator]();
    this.offices = offices;
    for (const party of [...offices.flatMap(({ staff }) => staff), ...RESIDENTS.map(({ party }) => party)]) {
      await this.#enrol(party);
    }
    await Promise.all(offices.map((office) => office.found()));
    await Promise.all([this.#startMail(offices), ...RESIDENTS.map(({ party }) => this.#openPage(party))]);
  }

  /** Due timers run before a request gets its time, so a rejected one shows that they have. */
  async #moveClock(timeMs) {
    const [{ clerk, contract }] = this.offices;
    setClock(timeMs);
    await this.stage.until("the ledger's time follows", async () => {
      const { time } = await this.submit([clerk], contract, "bank_withdraw", { batch: "none", who: clerk }, 1);
      return Date.parse(time) >= timeMs;
    });
  }

  async goTo(day) {
    if (day <= this.today) return;
    await this.#moveClock(morningOf(day));
    this.today = day;
    await Promise.all([...this.pages.values()].map((page) => page.evaluate(wakeUp)));
  }

  now() {
    return Date.now() + aheadS * 1000;
  }

  async letMinutesPass(count) {
    const timeMs = this.now() + count * 60_000;
    assert.equal(isoDay(timeMs), this.today);
    await this.#moveClock(timeMs);
  }

  close() {
    for (const child of this.#children) child.kill();
  }
}
