// What the tests of the pages share: a lab, one Chromium, and the checks that every screen passes.
// tests/pages/run.py starts them; docs/internals/testing.md has an example.
import assert from "node:assert/strict";
import { createPrivateKey } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { parseArgs } from "node:util";
import axe from "axe-core";
import { chromium } from "playwright";
import { withKeyboard } from "./keyboard.mjs";
import { Lab, PATIENCE_MS } from "./lab.mjs";
import { brokenTexts, setTextSize } from "./large_text.mjs";

const DESKTOP = { width: 1440, height: 900 };
export const PHONE = { width: 360, height: 740 };
const USUAL_PHONE = { width: 390, height: 844 }; // of screenshots; PHONE is the narrowest
const LOCALES = { en: "en-GB", fr: "fr-FR", nl: "nl-NL", de: "de-DE" };
const RULES = ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa", "best-practice"];
// The whole browser draws its own window for each page, which takes a third more CPU time.
const BROWSER = "chromium-headless-shell";
const FLAGS = ["--disable-gpu", "--disable-quic", "--no-proxy-server"];
const NO_NAMES = "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost";

/** In the page: what axe-core finds, a line each. */
async function violations(values) {
  const options = { runOnly: { type: "tag", values }, resultTypes: ["violations"], preload: false };
  const found = await window.axe.run(document, options);
  return found.violations.flatMap(({ id, nodes }) =>
    nodes.map((node) => `${id}: ${node.html.slice(0, 200)}\n${node.failureSummary}`),
  );
}

/** In the page: what sticks out at the right, once plots have followed the window's size. */
async function tooWide() {
  const { documentElement: root } = document;
  for (let frame = 0; frame < 3 || (frame < 120 && root.scrollWidth > root.clientWidth); frame++) {
    await new Promise(requestAnimationFrame);
  }
  if (root.scrollWidth <= root.clientWidth) return [];
  const wide = (element) => element.getBoundingClientRect().right > root.clientWidth;
  const culprits = [...document.body.querySelectorAll("*")].filter(wide).slice(0, 5);
  return [`${root.scrollWidth} px`, ...culprits.map(({ outerHTML }) => outerHTML.slice(0, 120))];
}

/** In the page: leaves a key where pages/src/shell/store.ts keeps the visitor's. */
async function keepKey({ party, jwk }) {
  const imported = (key, use) => crypto.subtle.importKey("jwk", key, "Ed25519", !key.d, [use]);
  const keys = {
    privateKey: await imported(jwk, "sign"),
    publicKey: await imported({ ...jwk, d: undefined }, "verify"),
  };
  const opening = indexedDB.open("concordat", 1);
  opening.onupgradeneeded = () => {
    opening.result.createObjectStore("kept").put({ party, keys }, "visitor");
  };
  await new Promise((onsuccess, onerror) => Object.assign(opening, { onsuccess, onerror }));
  opening.result.close();
}

class Stage extends Lab {
  #browser;
  #faults = [];
  /** Those of a site's other ledgers, whose gateways the pages may call too. */
  furtherLabs = [];

  constructor(options) {
    super(options.lab);
    this.options = options;
  }

  ok(text) {
    this.check();
    console.log(`ok: ${text}`);
  }

  check() {
    assert.deepEqual(this.#faults, [], "the pages have misbehaved");
  }

  browser() {
    const paths = process.env.PATH.split(delimiter).map((folder) => join(folder, BROWSER));
    const options = { executablePath: paths.find(existsSync), timeout: PATIENCE_MS };
    this.#browser ??= chromium.launch({ ...options, args: [...FLAGS, NO_NAMES] });
    return this.#browser;
  }

  #watch(context) {
    const gateways = [this, ...this.furtherLabs].flatMap(({ profile }) => profile.nodes.map(({ gateway }) => gateway));
    const ours = (url) => gateways.includes(new URL(url).origin) || url.startsWith("data:");
    context.on("request", (request) => {
      if (!ours(request.url())) this.#faults.push(`a request to ${request.url()}`);
    });
    context.on("weberror", (error) => this.#faults.push(`uncaught: ${error.error().stack}`));
    context.on("console", (message) => {
      // Chromium itself reports each call that is refused, and all that finds no gateway.
      const call = /\/(concordat\.v1\.|grpc\.health\.|desk\b|manager\/|health$)/.test(message.location().url);
      const missed = message.text().startsWith(`Failed to load resource${call ? "" : ": net::"}`);
      // A site's proxy answers for a gateway that is down.
      const isProxied = this.furtherLabs.length > 0 && message.text().includes("status of 503");
      if (message.type() !== "error" || missed || isProxied) return;
      this.#faults.push(`console: ${message.text()} (${message.location().url})`);
    });
    return context.addInitScript(() => {
      addEventListener("securitypolicyviolation", ({ violatedDirective, blockedURI }) => {
        console.error(`against the policy's ${violatedDirective}: ${blockedURI}`);
      });
    });
  }

  /** A page in a browser of its own; `prepare` runs at the gateway's origin before it loads. */
  async visit(how = {}, prepare) {
    const { lang = "en", at = "", node = "ville", zone = "Europe/Paris", viewport = DESKTOP } = how;
    const options = { locale: LOCALES[lang], timezoneId: zone, viewport };
    // Without a GPU, a spinner takes the CPU from the work that it waits for.
    const context = await (await this.browser()).newContext({ reducedMotion: "reduce", ...options });
    context.setDefaultTimeout(PATIENCE_MS);
    await this.#watch(context);
    const page = withKeyboard(await context.newPage(), lang);
    if (prepare !== undefined) {
      const blank = { contentType: "text/html", body: '<link rel="icon" href="data:,">' };
      await page.route("**/blank", (route) => route.fulfill(blank));
      await page.goto(`${this.url(node)}/blank`);
      await prepare(page);
      // Not `times: 1`: that turns interception off in the background while `prepare` adds routes.
      await page.unroute("**/blank");
    }
    await page.goto(`${this.url(node)}/${at}`);
    return page;
  }

  /** As if the party had signed up in this browser. Without `at`, she opens her first service. */
  async signIn(party, options = {}, prepare = async () => {}) {
    const jwk = createPrivateKey(readFileSync(await this.party(party))).export({ format: "jwk" });
    const page = await this.visit(options, async (blank) => {
      await blank.evaluate(keepKey, { party, jwk });
      await prepare(blank);
    });
    if (options.at === undefined) await page.openService();
    return page;
  }

  staff({ token = this.token, abroad = true, ...options } = {}) {
    const keep = (text) => sessionStorage.setItem("token", text);
    return this.visit(options, (page) => page.evaluate(keep, JSON.stringify({ token, abroad })));
  }

  async #shoot(page, name) {
    if (this.options.shots === undefined) return;
    const path = join(this.options.shots, `${name}.png`);
    await page.screenshot({ path, fullPage: true, caret: "initial" });
  }

  /** On a resident's screen, in a window of a phone's size. */
  async #withLargeText(page, name) {
    if (!this.options["large-text"] || (await page.locator("header.office").count()) > 0) return [];
    await page.evaluate(setTextSize, "200%");
    const found = [...(await page.evaluate(tooWide)), ...(await page.evaluate(brokenTexts))];
    await this.#shoot(page, `${name}-${page.lang}-large`);
    await page.evaluate(setTextSize, "");
    if (this.options.shots !== undefined) {
      await page.emulateMedia({ forcedColors: "active" });
      await this.#shoot(page, `${name}-${page.lang}-forced`);
      await page.emulateMedia({ forcedColors: null });
    }
    return found;
  }

  /** axe-core comes in by the debugger, so the page's own policy stays as it is. */
  async audit(page, name) {
    if (!(await page.evaluate(() => "axe" in window))) await page.evaluate(axe.source);
    await page.evaluate(() => scrollTo(0, 0)); // what is under the fixed header would count as covered
    const viewport = page.viewportSize();
    const isWide = viewport.width > PHONE.width;
    const widens = !isWide && this.options.shots !== undefined && (await page.locator("header.office").count()) > 0;
    if (widens) await page.setViewportSize(DESKTOP);
    if (isWide || widens) await this.#shoot(page, `${name}-${page.lang}-desktop`);
    const found = await page.evaluate(violations, RULES);
    await page.setViewportSize(PHONE);
    const wide = await page.evaluate(tooWide);
    const large = await this.#withLargeText(page, name);
    if (this.options.shots !== undefined) {
      await page.setViewportSize(USUAL_PHONE);
      await page.evaluate(tooWide);
      await this.#shoot(page, `${name}-${page.lang}-phone`);
      found.push(...(await page.evaluate(violations, RULES)));
    }
    await page.setViewportSize(viewport);
    assert.ok(found.length === 0, `${name}: axe-core finds\n${found.join("\n")}`);
    assert.ok(wide.length === 0, `${name} scrolls sideways on a phone:\n${wide.join("\n")}`);
    assert.ok(large.length === 0, `${name} with text at 200 %:\n${large.join("\n")}`);
    this.check();
  }

  async #pages() {
    return (await this.#browser)?.contexts().flatMap((context) => context.pages()) ?? [];
  }

  /** For who reads of a failure. */
  async tell() {
    for (const [index, page] of (await this.#pages()).entries()) {
      const text = await page.evaluate(() => document.body.innerText);
      console.error(`--- page ${index}, ${page.url()}\n${text.slice(0, 2000)}`);
      await this.#shoot(page, `failed-${index}`);
    }
    for (const fault of this.#faults) console.error(fault);
  }

  /** The summary of a run keeps only the last lines: they say where the test failed, and why. */
  async summarize(error) {
    for (const page of await this.#pages()) {
      const said = await page.locator(".notice.bad, .notice.warn, .waiting").allTextContents();
      if (said.length > 0) console.error(`${page.url()} says: ${said.join(" / ").slice(0, 400)}`);
    }
    for (const fault of this.#faults) console.error(fault.replaceAll(/\s+/g, " ").slice(0, 400));
    const lines = `${error.stack}`.split("\n").filter(Boolean);
    const places = lines.filter((line) => /^ +at .*\/tests\/\w+\.mjs/.test(line));
    console.error([...lines.slice(0, 2), ...places.slice(0, 4)].join("\n"));
  }

  async close() {
    await (await this.#browser)?.close();
    for (const lab of this.furtherLabs) await lab.close(this.options.lab !== undefined);
    await super.close(this.options.lab !== undefined);
  }
}

/**
 * Runs a test. `options`: its own, for parseArgs; `lab`: more for `deploy/lab up`.
 * `story` starts from `deploy/demo STORY` instead of an empty ledger, with `zone` and in `release`.
 * `largeText`, like --large-text, also audits residents' screens with text at 200 %.
 */
export async function play(test, how = {}) {
  const { options = {}, lab = [], largeText = false, ...start } = how;
  const large = { type: "boolean", default: largeText };
  const common = { "lab": { type: "string" }, "shots": { type: "string" }, "large-text": large };
  const stage = new Stage(parseArgs({ options: { ...common, ...options } }).values);
  let code = 0;
  try {
    await stage.up(lab, start);
    await test(stage);
    stage.check();
  } catch (error) {
    await stage.tell().catch(console.error);
    console.error(error);
    await stage.summarize(error).catch(console.error);
    code = 1;
  }
  await stage.close();
  process.exit(code);
}
