// One person's devices over time, in a seeded random order, with failures. After each step the
// ledger must have exactly the keys that a model predicts; at the end each is tried in a browser.
// By hand: tests/pages/run.py key_sequences --seed 7 --count 10 --steps 25
import assert from "node:assert/strict";
import { addAuthenticator, evict } from "./journey.mjs";
import { PHONE, play } from "./stage.mjs";

const DEVICES_MAX = 4;

function generator(seed) {
  let state = BigInt(seed);
  return (count) => {
    state = (state * 6364136223846793005n + 1442695040888963407n) % 2n ** 64n;
    return Number(state >> 33n) % count;
  };
}

class Person {
  /** Each has a page, and `passkey` or `browser` while that key is valid. */
  devices = [];
  lost = [];
  paper = undefined;
  endedCodes = [];
  /** Keys whose only copy was in storage that is gone. They stay valid until they are revoked. */
  orphans = 0;

  constructor(stage, seed) {
    Object.assign(this, { stage, below: generator(seed), party: `p${seed}.${Date.now().toString(36)}` });
  }

  pick = (items) => items[this.below(items.length)];
  valid = (devices) => devices.filter(({ passkey, browser }) => passkey || browser);

  async check() {
    const held = this.valid([...this.devices, ...this.lost]);
    const expected = [
      ...held.map(({ passkey }) => (passkey ? "passkey" : "browser")),
      ...Array(this.orphans).fill("browser"),
      ...(this.paper ? ["paper"] : []),
    ].sort();
    await this.stage.until(`her keys are ${expected}`, async () => {
      const { keys } = await this.stage.json("key", "list", this.party);
      return `${keys.map(({ purpose }) => purpose).sort()}` === `${expected}`;
    });
  }

  /** The next submission is dropped, or its answer is, or it meets a dying leader. */
  async withFailure(page, work) {
    const kind = this.pick(["none", "none", "request", "answer", "answer", "leader"]);
    if (kind === "leader") return this.stage.withoutLeader(work);
    let pending = kind !== "none";
    await page.route("**/*.Ledger/Submit", async (route) => {
      if (!pending) return route.fallback();
      pending = false;
      if (kind === "answer") await route.fetch();
      await route.abort();
    });
    await work();
    await page.unroute("**/*.Ledger/Submit");
  }

  async open(code) {
    const node = this.pick(["ville", "energie", "social"]);
    const page = await this.stage.visit({ node, at: `#/join/${this.party}/${code}`, viewport: PHONE });
    await addAuthenticator(page);
    return page;
  }

  async enter(device) {
    const { page } = device;
    await this.withFailure(page, async () => {
      await page.press("entry.code.go");
      await page.reach("passkey.create");
    });
    device.browser = true;
    if (this.below(3) === 0) return;
    await this.withFailure(page, async () => {
      await page.press("passkey.create");
      await page.sees("passkey.created");
    });
    Object.assign(device, { browser: false, passkey: true });
  }

  async join(code) {
    const device = { page: await this.open(code) };
    await this.enter(device);
    this.devices.push(device);
  }

  async invite(...options) {
    const { code } = await this.stage.json("party", "invite", this.party, "--as", "ville.officer", ...options);
    await this.join(code);
    this.endedCodes.push(code);
  }

  addDevice() {
    return this.paper ? this.join(this.paper) : this.invite();
  }

  async newPaper({ page }) {
    await page.go("#/keys/paper");
    await page.reload();
    await this.withFailure(page, async () => {
      await page.press("keys.paper.make");
      await page.locator("[data-code]").waitFor();
    });
    if (this.paper) this.endedCodes.push(this.paper);
    this.paper = await page.locator("[data-code]").innerText();
  }

  async clearStorage(device) {
    const { page } = device;
    if (device.passkey) {
      await evict(page);
      await page.press("passkey.sign_in");
      return page.isSignedIn();
    }
    this.orphans++;
    device.browser = false;
    if (this.paper === undefined) return evict(page);
    await evict(page, `#/join/${this.party}/${this.paper}`);
    await this.enter(device);
  }

  async loseDevice(device) {
    this.devices = this.devices.filter((one) => one !== device);
    this.lost.push(device);
  }

  endAll(except) {
    for (const device of [...this.devices, ...this.lost].filter((one) => one !== except)) {
      Object.assign(device, { hadPasskey: device.hadPasskey || device.passkey, passkey: false, browser: false });
    }
    this.orphans = 0;
  }

  async signOutOthers(device) {
    if (this.valid([...this.devices, ...this.lost]).length + this.orphans < 2) return;
    const { page } = device;
    await page.go("#/keys/devices");
    await page.reload();
    await this.withFailure(page, async () => {
      await page.press("keys.devices");
      await page.sees("keys.devices.done");
    });
    this.endAll(device);
  }

  async loseEverything() {
    this.endAll();
    if (this.paper) this.endedCodes.push(this.paper);
    this.paper = undefined;
    await this.invite("--lost");
  }

  async step() {
    const held = this.valid(this.devices);
    const isCrowded = this.valid([...this.devices, ...this.lost]).length + this.orphans >= DEVICES_MAX;
    const steps = ["addDevice", "invite", "newPaper", "newPaper", "clearStorage", "clearStorage"];
    steps.push("loseDevice", "signOutOthers", "loseEverything");
    let name = held.length === 0 ? "addDevice" : this.pick(steps);
    if (isCrowded && held.length > 0 && ["addDevice", "invite"].includes(name)) name = "signOutOthers";
    await this[name](...(name === "invite" ? [] : [this.pick(held)].filter(Boolean)));
    await this.check();
    return name;
  }

  async tryEverything() {
    for (const { page, passkey, browser, hadPasskey } of [...this.devices, ...this.lost]) {
      if (passkey || hadPasskey) {
        await evict(page);
        await page.press("passkey.sign_in");
        await (passkey ? page.isSignedIn() : page.sees("passkey.unknown"));
      } else {
        await page.go("#/keys");
        await page.reload();
        await page.sees(browser ? "keys.kind.browser" : "entry.code.help");
      }
      await page.context().close();
    }
    for (const code of [...this.endedCodes, this.paper].filter(Boolean)) {
      const page = await this.open(code);
      await page.press("entry.code.go");
      await (code === this.paper ? page.reach("passkey.create") : page.sees("entry.code.used"));
      await page.context().close();
    }
  }
}

const number = (fallback) => ({ type: "string", default: `${fallback}` });

await play(
  async (stage) => {
    const [first, count, length] = ["seed", "count", "steps"].map((name) => Number(stage.options[name]));
    for (let seed = first; seed < first + count; seed++) {
      const person = new Person(stage, seed);
      const steps = [];
      while (steps.length < length) steps.push(await person.step());
      await person.tryEverything();
      stage.ok(`seed ${seed}: ${steps.join(" ")}`);
    }
  },
  {
    options: { seed: number(1), count: number(1), steps: number(8) },
    lab: ["--invitation-days=30", "--gateway-host=localhost", "--set=person_quota_mib=8"],
  },
);
