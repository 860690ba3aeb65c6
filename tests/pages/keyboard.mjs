// What a person does with a page, by keyboard alone. A target is a Locator, a key of pages/words,
// TEMPLATE:KEY for a label of a presentation file, or "confirm" for the button that ends a review.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "./expect.mjs";
import { CATALOGS, ROOT } from "./lab.mjs";

const TABS_MAX = 400;
const FOLDED_MAX = 640;
const IN_ACCOUNT_MENU = ["shell.sign_out", "keys.title", "accounts.title", "looks.title", "forms.title"];
const [HEADING, ...ROWS] = CATALOGS.flatMap((path) => readFileSync(path, "utf8").split("\n"))
  .filter((line) => line !== "" && !line.startsWith("#"))
  .map((line) => line.split("\t"));
const WORDS = new Map(ROWS.map((row) => [row[0], row]));
for (const file of readdirSync(join(ROOT, "contracts")).filter((name) => name.endsWith(".ui.json"))) {
  const { labels } = JSON.parse(readFileSync(join(ROOT, "contracts", file), "utf8"));
  for (const [key, texts] of Object.entries(labels)) {
    WORDS.set(`${file.split(".")[0]}:${key}`, HEADING.map((language) => texts[language]));
  }
}

/** Any blank matches any other, and a placeholder without a value matches anything. */
function pattern(text) {
  const literal = text.replace(/[.*+?^$()|[\]\\]/g, "\\$&").replace(/\s+/g, "\\s+");
  return literal.replace(/\{\w+\}|[{}]/g, (found) => (found.length > 1 ? ".*" : `\\${found}`));
}

const exactly = (text) => new RegExp(`^\\s*${pattern(text)}\\s*$`);

/**
 * In the page: keys that bring the focus nearer to an element; none once it is there. It counts only
 * what is sure to be a tab stop, so the keys may fall short of the element.
 */
function keysTowards(element) {
  const focus = document.activeElement;
  if (focus === element) return [];
  const radios = [element, focus].every((one) => one?.type === "radio");
  if (radios && element.name === focus.name) return ["ArrowDown"];
  // Without a focus, Tab continues from a place that no script can read.
  if (focus === null || focus === document.body) return ["Tab"];
  const isBack = focus.compareDocumentPosition(element) === Node.DOCUMENT_POSITION_PRECEDING;
  const [first, last] = isBack ? [element, focus] : [focus, element];
  const precedes = (one, other) => one.compareDocumentPosition(other) & Node.DOCUMENT_POSITION_FOLLOWING;
  const controls = "a[href], button, input:not([type=radio]), select, summary, textarea";
  const stops = [...document.querySelectorAll(controls)]
    .filter((one) => precedes(first, one) && precedes(one, last))
    .filter((one) => one.tabIndex === 0 && !one.matches(":disabled"))
    .filter((one) => one.checkVisibility({ visibilityProperty: true }));
  return Array(stops.length + 1).fill(isBack ? "Shift+Tab" : "Tab");
}

/** In the page: an object that records whether the next key goes to another element. */
function nextKey(element) {
  const key = { missed: false };
  const record = ({ target }) => Object.assign(key, { missed: target !== element });
  addEventListener("keydown", record, { capture: true, once: true });
  return key;
}

/** In the page: the digits of a date or month in the order in which its field takes them. */
function digitsOf(_, text) {
  const [year, month, day] = text.split("-");
  const parts = new Intl.DateTimeFormat("en-US").formatToParts(new Date());
  return parts.map(({ type }) => ({ year, month, day })[type]).filter(Boolean);
}

const person = {
  t(key, values = {}) {
    assert.ok(WORDS.has(key), `pages/words has no ${key}`);
    const text = WORDS.get(key)[HEADING.indexOf(this.lang)];
    const hasVowel = (name) => /^[AEIOU]/.test(`${values[name]}`.normalize("NFD"));
    const elided = text.replace(/\bde \{(name|who)\}/g, (whole, name) =>
      this.lang === "fr" && hasVowel(name) ? `d’{${name}}` : whole,
    );
    return elided.replace(/\{(\w+)\}/g, (whole, name) => values[name] ?? whole);
  },

  control(target) {
    if (typeof target !== "string") return target;
    if (target === "confirm") return this.locator("[data-action=confirm]").first();
    const name = exactly(this.t(target));
    const roles = ["button", "link", "tab", "checkbox", "radio"];
    const summary = this.locator("summary").filter({ hasText: name, visible: true });
    const folded = this.locator(".more-list > *").filter({ hasText: name });
    return roles.reduce((all, role) => all.or(this.getByRole(role, { name })), summary.or(folded)).first();
  },

  /** An action of one record, be it the main one or under "More". A row's name may follow its label. */
  actionIn(record, word) {
    const label = new RegExp(`^\\s*${pattern(this.t(word))}\\s*(:|$)`);
    return record.locator(".action-menu :is(a, button)").filter({ hasText: label }).first();
  },

  /** Waits for a control, which may be under "More". */
  async offers(target) {
    await this.control(target).waitFor({ state: "attached" });
  },

  field(target) {
    if (typeof target !== "string") return target;
    const label = new RegExp(`^\\s*${pattern(this.t(target))}`);
    // In Dutch and German, the label of the search on every page begins with "Person".
    const input = target === "search.label" ? "input" : "input:not(.find *)";
    return this.getByLabel(label).and(this.locator(`${input}, select, textarea`)).first();
  },

  /** A phone folds the main menu away, so it is opened if the target is one of its links. */
  async unfoldMenuFor(target) {
    const opener = this.locator(".opener[aria-expanded=false]:visible");
    const isWord = typeof target === "string" && target !== "confirm";
    if (!isWord || this.viewportSize().width > FOLDED_MAX) return;
    const link = this.locator(".menu a").filter({ hasText: exactly(this.t(target)) });
    await this.control(target).or(link).first().waitFor({ state: "attached" });
    if ((await link.count()) > 0 && (await opener.count()) > 0) await this.press(opener);
  },

  async unfoldMoreFor(control) {
    await control.waitFor({ state: "attached" });
    const opener = control.locator("xpath=parent::*[@class='more-list'][@hidden]/preceding-sibling::button[1]");
    if ((await opener.count()) > 0) await this.press(opener);
  },

  async reach(target) {
    await this.unfoldMenuFor(target);
    const control = this.control(target);
    await this.unfoldMoreFor(control);
    await control.and(this.locator(":not(:disabled, [aria-disabled=true])")).waitFor();
    // Finding the control costs many times more than a key, so it is not repeated for each.
    for (let count = 0; count < TABS_MAX; ) {
      const keys = await control.evaluate(keysTowards);
      if (keys.length === 0) return control;
      for (const key of keys) await this.keyboard.press(key);
      count += keys.length;
    }
    assert.fail(`the keyboard does not reach ${control}`);
  },

  async isSignedIn() {
    await this.locator(".account").waitFor();
  },

  /** From the home page to the first service of the menu. */
  async openService() {
    const service = this.locator(".menu a[data-place=services]").first();
    await service.or(this.getByText(this.t("home.no_services"))).waitFor({ state: "attached" });
    if (await service.count()) await this.go(await service.getAttribute("href"));
  },

  async press(target) {
    if (IN_ACCOUNT_MENU.includes(target) && !(await this.locator(".account[open]").count())) {
      await this.press(this.locator(".account > summary"));
    }
    const control = await this.reach(target);
    const [type, inMain] = await control.evaluate((one) => [one.type, !!one.closest("main")]);
    // A screen that finishes loading moves the focus from outside <main> to its heading.
    const key = inMain ? undefined : await control.evaluateHandle(nextKey);
    await this.keyboard.press(["checkbox", "radio"].includes(type) ? "Space" : "Enter");
    if (await key?.evaluate(({ missed }) => missed).catch(() => false)) await this.press(target);
  },

  async enter(target, text) {
    const field = await this.reach(this.field(target));
    if (["date", "month"].includes(await field.getAttribute("type"))) {
      for (const key of ["ArrowLeft", "ArrowLeft"]) await this.keyboard.press(key);
      const parts = await field.evaluate(digitsOf, text);
      await this.keyboard.type(parts[0]);
      if (parts.length === 2) await this.keyboard.press("ArrowRight");
      await this.keyboard.type(parts.slice(1).join(""));
      return expect(field).toHaveValue(text);
    }
    await this.keyboard.press("ControlOrMeta+A");
    await (text === "" ? this.keyboard.press("Delete") : this.keyboard.insertText(text));
  },

  async choose(target, wanted) {
    const select = await this.reach(this.field(target));
    const distance = ({ options, selectedIndex }, text) => {
      const index = [...options].findIndex(({ label, value }) => [label, value].includes(text));
      return index < 0 ? null : index - selectedIndex;
    };
    const steps = await select.evaluate(distance, wanted);
    assert.notEqual(steps, null, `${select} does not offer ${wanted}`);
    for (let count = 0; count < Math.abs(steps); count++) {
      await this.keyboard.press(steps > 0 ? "ArrowDown" : "ArrowUp");
    }
  },

  async upload(target, paths) {
    const named = typeof target === "string";
    await this.reach(named ? this.field(target).or(this.control(target)).first() : target);
    const chooser = this.waitForEvent("filechooser");
    await this.keyboard.press("Space");
    await (await chooser).setFiles(paths);
  },

  async saved(target) {
    const [download] = await Promise.all([this.waitForEvent("download"), this.press(target)]);
    const name = download.suggestedFilename();
    const path = join(tmpdir(), "downloads", name);
    await download.saveAs(path);
    return { name, path };
  },

  async sees(what, values) {
    const text = WORDS.has(what) ? this.t(what, values) : what;
    const maybeOne = WORDS.has(`${what}.one`) && Number(values?.count ?? 1) === 1;
    const texts = maybeOne ? [text, this.t(`${what}.one`, values)] : [text];
    const found = this.getByText(typeof text === "string" ? new RegExp(texts.map(pattern).join("|")) : text);
    await found.filter({ visible: true }).first().waitFor();
  },

  async go(address) {
    await this.goto(new URL(address, this.url()).href);
  },
};

export function withKeyboard(page, lang) {
  // With a listener from the start the chooser is always caught, however soon it opens.
  page.on("filechooser", () => {});
  return Object.assign(page, person, { lang });
}
