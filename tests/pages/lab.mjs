// A lab of three nodes whose gateways serve the pages, and the command beside it.
import { spawn } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Ledger } from "concordat";

export const PATIENCE_MS = Number(process.env.PATIENCE_MS ?? 120_000);
export const { CONCORDAT_ROOT: ROOT, CONCORDAT_BUILD: BUILD, CONCORDAT_PAGES: PAGES } = process.env;
export const CATALOGS = readdirSync(join(ROOT, "pages/words")).map((name) => join(ROOT, "pages/words", name));

const read = (path) => readFileSync(path, "utf8");

/** The standard output of a program; an `exit` of null takes any exit code. */
export function execute(program, args, { input = "", exit = 0, env = {}, cwd, stderr } = {}) {
  return new Promise((done, failed) => {
    const child = spawn(program, args, { cwd, env: { ...process.env, ...env } });
    const [out, err] = [[], []];
    child.stdout.on("data", (part) => out.push(part));
    child.stderr.on("data", (part) => err.push(part));
    child.stdin.on("error", () => {}).end(input);
    child.on("error", failed).on("close", (code) => {
      const [output, messages] = [out, err].map((parts) => Buffer.concat(parts).toString());
      if (exit === null || code === exit) return done(stderr ? messages : output);
      failed(new Error(`${program} ${args.join(" ")}: exit code ${code}\n${output}${messages}`));
    });
  });
}

/** A time zone in which the date stays the same for longer than a test may run. */
export function zoneFarFromMidnight() {
  const time = new Date().toLocaleTimeString("fr", { timeZone: "Europe/Paris" });
  return time >= "23:00" ? "Europe/London" : "Europe/Paris";
}

export class Lab {
  root = ROOT;
  build = BUILD;
  #folder;
  #ledgers = [];
  #killed = new Set();

  /** Without a folder it lies where run.py removes it. */
  constructor(folder) {
    this.#folder = resolve(folder ?? join(tmpdir(), "lab"));
  }

  /** With `story`, the lab is that of `deploy/demo STORY`, in `release` if one is given. */
  async up(options, { story, zone, release } = {}) {
    if (existsSync(this.path("lab.json"))) return this.#resume();
    const quick = ["--election-ms", "500", "--head-interval-ms", "100"];
    const site = join(PAGES, "served");
    const common = ["--build", BUILD, "--apart", "--gateways", "--pages", site];
    if (story === undefined) await this.#lab("up", ...common, ...quick, ...options);
    else await this.#runStory(story, ["--pages", release?.site ?? site, "--set-gateway=job_failover=true", ...quick, ...options], zone, release);
    writeFileSync(this.path("served"), read(join(PAGES, "built")));
  }

  #runStory(name, options, zone, { source = ROOT, build = BUILD } = {}) {
    // Release 0.6 starts a story through a link.
    const program = source === ROOT ? [join(ROOT, "deploy/run_story.py"), name] : [join(source, "deploy/stories", `${name}.py`)];
    const args = ["--json", "--no-build", "--build", build, "--dir", this.#folder];
    args.push(...options.map((option) => `--lab-option=${option}`));
    if (zone) args.push("--zone", zone);
    return execute("/usr/bin/python3", [...program, ...args], { env: { TMPDIR: dirname(tmpdir()) } });
  }

  /** What `deploy/demo STORY --json` printed. */
  get story() {
    return JSON.parse(read(this.path("story.json")));
  }

  /** A lab that was kept: whatever does not run is started, and gateways get a new site. */
  async #resume() {
    const built = read(join(PAGES, "built"));
    const stale = !existsSync(this.path("served")) || read(this.path("served")) !== built;
    for (const { name } of this.profile.nodes) {
      if (stale) await this.#lab("kill", `${name}/gateway`).catch(() => {});
      for (const one of [name, `${name}/gateway`]) await this.#lab("start", one).catch(() => {});
    }
    writeFileSync(this.path("served"), built);
    await this.#well();
  }

  /** A lab that is kept gets its nodes back. */
  async close(kept) {
    for (const ledger of this.#ledgers) ledger.close();
    for (const node of kept ? this.#killed : []) await this.#lab("start", node);
  }

  #lab(...args) {
    const env = { TMPDIR: dirname(tmpdir()) }; // for the desk: a kept lab outlives the run's own
    return execute(join(ROOT, "deploy/lab"), [...args, "--dir", this.#folder], { env });
  }

  path(...parts) {
    return join(this.#folder, ...parts);
  }

  scratch(name, content) {
    const path = join(tmpdir(), "scratch", name);
    mkdirSync(dirname(path), { recursive: true });
    if (content !== undefined) writeFileSync(path, content, { mode: 0o600 });
    return path;
  }

  get profile() {
    return JSON.parse(read(this.path("profile.json")));
  }

  get token() {
    return read(this.path("gateway.token")).trim();
  }

  url(node = "ville") {
    return this.profile.nodes.find(({ name }) => name === node).gateway;
  }

  /** `concordat ARGS`; a last object holds institution or profile, input, exit, env and cwd. */
  run(...args) {
    const options = typeof args.at(-1) === "object" ? args.pop() : {};
    const env = { CONCORDAT_PROFILE: this.#profileOf(options), ...options.env };
    return execute(join(BUILD, "cli/concordat"), args.map(String), { ...options, env });
  }

  async json(...args) {
    const options = typeof args.at(-1) === "object" ? args.pop() : {};
    return JSON.parse(await this.run(...args, "--json", options));
  }

  /** The key file of a party, which is registered if the profile lacks it. */
  async party(name, { institution = "ville" } = {}) {
    if (this.profile.parties[name] === undefined) {
      const key = this.path("parties", `${name}.key`);
      await this.run("key", "new", name, "--out", key);
      await this.run("party", "add", name, "--key", `${key}.pub`, "--as", `${institution}.officer`);
      const { profile } = this;
      profile.parties[name] = key;
      writeFileSync(this.path("profile.json"), JSON.stringify(profile, null, 2));
    }
    return resolve(this.#folder, this.profile.parties[name]);
  }

  /** By default ville's plain client. Each institution's client sees only its own parties. */
  #profileOf({ institution, profile = this.path("profile.json") }) {
    if (institution === undefined) return profile;
    const [cert, key] = ["crt", "key"].map((ending) => `${institution}/client/client.${ending}`);
    const path = this.path(`client-${institution}.json`);
    writeFileSync(path, JSON.stringify({ ...this.profile, cert, key }));
    return path;
  }

  /** The path of a profile whose certificate names these parties of ville, and so reads as them. */
  async reader(...parties) {
    const name = `reader-${parties[0]}`;
    const places = ["--institution-dir", this.path("ville", "keys"), "--dir", this.path(name)];
    await this.run("certificate", "new", "reader", ...places, ...parties.map((p) => `--party=${p}`));
    const [cert, key] = ["client.crt", "client.key"].map((file) => this.path(name, file));
    const profile = this.path(`${name}.json`);
    writeFileSync(profile, JSON.stringify({ ...this.profile, cert, key }));
    return profile;
  }

  /** An officer of ville, who sees everything at its node. */
  async officer() {
    const places = ["--institution-dir", this.path("ville", "keys"), "--dir", this.path("night")];
    await this.once("night", () => this.run("certificate", "new", "night", "--officer", ...places));
    const [cert, key] = ["officer.crt", "officer.key"].map((name) => this.path("night", name));
    const profile = this.path("night.json");
    writeFileSync(profile, JSON.stringify({ ...this.profile, cert, key }));
    return { cert, key, profile };
  }

  async ledger(as, where = {}) {
    const options = { as, timeout: PATIENCE_MS / 1000 };
    const ledger = await Ledger.open(this.#profileOf(where), options);
    this.#ledgers.push(ledger);
    return ledger;
  }

  /** Work that a kept lab needs only the first time. */
  async once(name, work) {
    if (existsSync(this.path(`${name}.done`))) return;
    await work();
    writeFileSync(this.path(`${name}.done`), "");
  }

  /** The condition's first value that is true. */
  async until(what, condition) {
    for (const end = performance.now() + PATIENCE_MS; performance.now() < end; await sleep(100)) {
      const value = await condition();
      if (value) return value;
    }
    throw new Error(`waited in vain: ${what}`);
  }

  #status() {
    return this.json("status", { exit: null }).catch(() => ({}));
  }

  async #well() {
    await this.until("all nodes and gateways answer", async () => {
      const health = ({ gateway }) => fetch(`${gateway}/health`).catch(() => ({ ok: false }));
      const answers = await Promise.all(this.profile.nodes.filter(({ gateway }) => gateway).map(health));
      const status = await this.#status();
      return answers.every(({ ok }) => ok) && status.leader_id && status.failures_survived > 0;
    });
  }

  leader() {
    return this.until("a leader", async () => {
      const status = await this.#status();
      const name = status.nodes?.find(({ id }) => id === status.leader_id)?.name;
      return !this.#killed.has(name) && name;
    });
  }

  async kill(node) {
    await this.#lab("kill", node);
    this.#killed.add(node);
  }

  async start(node) {
    await this.#lab("start", node);
    this.#killed.delete(node);
    if (this.#killed.size === 0) await this.#well();
  }

  async killLeader() {
    const node = await this.leader();
    await this.kill(node);
    return node;
  }

  async withoutLeader(work) {
    const node = await this.killLeader();
    const result = await work(node);
    await this.start(node);
    return result;
  }
}
