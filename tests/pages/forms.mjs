// A form from a schema: every type as people type it, signed once, and signed by two. It is a part
// of care.mjs, whose ledger it uses.
import assert from "node:assert/strict";
import { join } from "node:path";
import { Amount } from "concordat";
import { expect } from "./expect.mjs";

const CONTRACT = "lab.forms";
const SUBMIT = "**/concordat.v1.Ledger/Submit";

export const receipt = async (page) =>
  BigInt(await page.locator("[data-receipt]").last().getAttribute("data-receipt"));

export const row = (page, no) =>
  page.getByRole("group", { name: page.t("forms.row", { no }), exact: true }).first();

export const within = (box, label) => box.getByLabel(label).first();

/** What the field itself says is wrong with it. */
export async function complains(field, text) {
  await field.and(field.page().locator("[aria-invalid=true]")).waitFor();
  const said = await field.evaluate((it) => document.getElementById(`${it.id}-error`).textContent);
  assert.match(said, text);
}

async function sheets(ledger) {
  const all = [];
  for await (const sheet of ledger.rows(CONTRACT, "sheet")) all.push(sheet);
  return all;
}

async function mistakes(stage, page, field) {
  const typed = [
    ["Count", "1,5", /whole number/],
    ["Price", "1.250", /Enter 1250 or 1.25/],
    ["First day", "3/4/2026", /3 April 2026 or 4 March 2026/],
    ["Friend", "Léa Martin", /without spaces/],
    ["Note", "é".repeat(13), /no more than 24/],
    ["Mark", "abc", /pairs/],
    ["Moment", "25.10.2026 2:30", /\+02:00 or .* \+01:00/],
    ["Pause", "90", /with its unit/],
    ["Left out", "5 kWh", /units: EUR/],
    ["Day", "30.2.2026", /valid date/],
    ["Worked", "1,1", /multiple of 0.25/],
  ];
  for (const [label, text] of typed) await field(label).fill(text);
  await page.press("forms.check");
  for (const [label, , said] of typed) await complains(field(label), said);
  await complains(field("Size"), /Choose/);
  await field("Count").and(page.locator(":focus")).waitFor();
  await stage.audit(page, "forms-faults");
  stage.ok("what is wrong or can be read in two ways is said at its field");
}

async function fill(page, field) {
  const typed = {
    Count: "1 200",
    Price: "€ 1.250,50",
    "First day": "4 March 2026",
    Day: "2026-03-09",
    Worked: "1,75",
  };
  for (const [label, text] of Object.entries(typed)) await page.enter(field(label), text);
  for (const [index, day] of ["1.1.2000", "9/3/2026"].entries()) {
    await page.press(page.getByRole("button", { name: page.t("forms.add") }).last());
    await within(row(page, index + 2), "Day").and(page.locator(":focus")).waitFor();
    await page.keyboard.insertText(day);
    await page.enter(within(row(page, index + 2), "Worked"), "2");
  }
  await page.press(page.getByRole("button", { name: page.t("forms.remove", { no: 2 }) }));
  await page.press("forms.no");
  await page.choose(field("Size"), "large");
  const rest = { Friend: " Lea.Martin ", Note: "<b>é</b>", Mark: "0A FF", Pause: "1 h 30" };
  Object.assign(rest, { Moment: "25.10.2026 2:30 +01:00", "Left out": "" });
  for (const [label, text] of Object.entries(rest)) await page.enter(field(label), text);
  const second = within(row(page, 2), "Day");
  await page.enter(second, "9.3.2026");
  await page.press("forms.check");
  await complains(second, /already on another line/);
  await page.enter(second, "2 mars 2026");
  await page.press("forms.check");
}

/** The answer is lost, the button is pressed again, and the page is loaded again. */
async function signThrice(page) {
  let arrived;
  const entered = new Promise((resolve) => {
    arrived = resolve;
  });
  await page.route(SUBMIT, (route) => route.fetch().then(arrived, arrived));
  await page.press("confirm");
  await page.keyboard.press("Enter");
  await entered;
  await page.goto("about:blank");
  await page.unrouteAll({ behavior: "ignoreErrors" });
  await page.goBack();
  await page.sees("outbox.recorded");
  return receipt(page);
}

export async function anyEvent(stage, page, party) {
  await stage.run("contract", "deploy", join(stage.root, "tests/pages/forms.rules"));
  const ledger = await stage.ledger();
  await page.reload();
  await page.press("forms.title");
  await page.sees("Every type of argument");
  await expect(page.getByRole("link", { name: /^(Erase sheet|Remind|Set cap)$/ })).toHaveCount(0);
  await stage.audit(page, "forms-all");
  await page.getByRole("link", { name: "Fill", exact: true }).press("Enter");
  const field = (label) => page.getByLabel(new RegExp(`^${label}( \\(optional\\))?$`)).first();
  await mistakes(stage, page, field);

  const bodies = [];
  page.on("request", (it) => /Simulate$/.test(it.url()) && bodies.push(it.postDataJSON()));
  await fill(page, field);
  await page.sees("forms.would_pass");
  await page.sees("<b>é</b>");
  await page.sees(/Rules as of\s*4 March 2026/);
  const isBlank = ({ envelope }) => Buffer.from(envelope, "base64").includes(Buffer.alloc(64));
  assert.ok(bodies.length > 0 && bodies.every(isBlank));
  await page.sees("1 h 30 min");
  await stage.audit(page, "forms-review");
  assert.deepEqual(await sheets(ledger), []);
  const position = await signThrice(page);
  assert.equal((await ledger.explain(position)).outcome.action, "fill");
  const [{ at, pause, ...sheet }] = await sheets(ledger);
  assert.deepEqual([`${at}`, `${pause}`], ["2026-10-25T01:30:00Z", "5400s"]);
  assert.deepEqual(sheet, {
    ...{ who: party, count: 1200n, price: new Amount("1250.50 EUR"), urgent: false, size: "large" },
    ...{ friend: "lea.martin", note: "<b>é</b>", mark: new Uint8Array([10, 255]), times: 1n },
    shifts: [
      { day: "2026-03-02", worked: new Amount("2.00 h") },
      { day: "2026-03-09", worked: new Amount("1.75 h") },
    ],
  });
  stage.ok("every type arrives as it was meant; tried without a signature, and recorded once");
}

export async function signedByTwo(stage, page, party) {
  await page.go(`#/forms/${CONTRACT}/erase_sheet`);
  await page.enter("arg.who", party);
  await page.press("forms.check");
  await page.press("cosign.sign");
  const at = new URL(await page.control("cosign.status").getAttribute("href")).hash;
  await stage.audit(page, "forms-two");
  const payer = await stage.signIn("betaalkantoor", { at });
  await payer.press("confirm");
  await receipt(payer);
  await payer.close();
  assert.deepEqual(await sheets(await stage.ledger()), []);
  stage.ok("an event of two parties is signed by each in her own browser");
}
