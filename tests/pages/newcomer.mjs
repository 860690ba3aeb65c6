// The form that adds, admits and invites a person, as each kind of office uses it.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { expect } from "./expect.mjs";
import { signUp, step } from "./journey.mjs";

/** The card of her online account is loaded only once it is in view. */
async function seesAccount(page, word, values) {
  await page.control("details.edit").waitFor();
  const scroll = () => page.locator(".when-seen").evaluateAll((all) => all.map((one) => one.scrollIntoView()).length);
  await expect.poll(scroll).toBe(0);
  await page.sees(word, values);
}

const DESKTOP = { width: 1440, height: 900 };
const [USED, MADE, MISTYPED] = ["09900000000777", "09900000000778", "09900000000787"];

async function fill(page, fields) {
  for (const [field, text] of Object.entries(fields)) await page.enter(field, text);
}

/** The text of her letter, and the address that its code belongs to. */
async function letterOf(stage, page, party) {
  const text = execFileSync("pdftotext", ["-layout", (await page.saved("invite.letter")).path, "-"]);
  const [code] = `${text}`.match(/(\w{5}-){5}\w{5}/);
  return { text: `${text}`, address: `${stage.url()}/#/join/${party}/${code}` };
}

/** The admission's request is refused once, after the list has been stored. */
async function interrupted(stage, page, contract, notice = "adding.stored") {
  const refuse = (route) =>
    route.request().postDataBuffer() && isAdmission(route.request())
      ? route.fulfill({ status: 400, json: { code: "invalid_argument", message: "cut off" } })
      : route.fallback();
  const isAdmission = (request) => {
    const body = request.postDataBuffer();
    const envelope = body[0] === 0x7b ? Buffer.from(JSON.parse(body).envelope, "base64") : body;
    return envelope.includes("admit") && envelope.includes(contract);
  };
  await page.route("**/Submit", refuse);
  await page.press("confirm");
  await page.sees(notice);
  await page.getByRole("alert").waitFor();
  await page.unroute("**/Submit", refuse);
}

export async function boardAdmits(stage, page, contract, party) {
  await page.setViewportSize(DESKTOP);
  await page.go(`#/cases/${contract}`);
  await page.press("local:tab.members");
  await page.press("local:event.admit");
  await fill(page, { "directory.field.name": "Garnier Paul", "directory.field.email": "kiosque@example.org", "local:arg.category": "Presse" });
  await page.press("local:choice.business");
  await page.choose(page.locator("main").getByLabel(page.t("directory.field.language")), "nl");
  await step(stage, page, "add-form");
  await page.getByLabel("IBAN").fill("FR7630006000011234567890188");
  await page.press("forms.check");
  await page.locator("[aria-invalid=true]").waitFor();
  await page.getByLabel("IBAN").fill("FR7630006000011234567890189");
  await page.press("forms.check");
  for (const text of ["adding.similar", party]) await page.sees(text);
  await step(stage, page, "add-review");
  stage.ok("the review has the next free number, and warns of a namesake");

  await interrupted(stage, page, contract);
  await page.go(`#/person/${party}`);
  await page.sees("adding.only_listed");
  await step(stage, page, "add-unfinished");
  await page.go(`#/people/add/${contract}`);
  await page.reload();
  await page.sees("adding.unfinished");
  await page.enter("directory.field.name", "Kiosque du Quai");
  await page.press("forms.check");
  await page.sees(party);
  await page.press("confirm");
  await page.sees("adding.admitted", { name: "Kiosque du Quai" });
  stage.ok("an interrupted admission shows on her page, and is corrected under the same number");

  await step(stage, page, "add-done");
  const first = await letterOf(stage, page, party);
  assert.match(first.text, /Kiosque du Quai/);
  const draft = decodeURIComponent(await page.control("invite.mail").getAttribute("href"));
  assert.ok(draft.startsWith("mailto:kiosque@example.org?") && draft.includes(first.address), draft);
  assert.match(draft, /Beste Kiosque du Quai,.*geldig tot en met \d+ [a-z]+ \d{4}/s);
  await page.press("adding.open");
  await seesAccount(page, "invite.state.invited");
  await page.press("invite.again");
  const second = await letterOf(stage, page, party);
  assert.notEqual(second.address, first.address);
  await step(stage, page, "add-invited-again");
  const shop = await signUp(stage, second, { lang: "fr" });
  await shop.reach("till.title");
  await shop.context().close();
  await page.reload();
  await seesAccount(page, "invite.state.signed-up");
  await expect(page.control("invite.again")).toHaveCount(0);
  stage.ok("the board invites without a key file, and the newcomer signs in to her till");
}

export async function boardAdmitsResident(stage, page, contract) {
  await stage.party("ville.r7");
  await page.go(`#/people/add/${contract}`);
  await fill(page, { "directory.field.name": "Rose Vidal", "adding.own": "ville.r8" });
  await page.enter("adding.own.again", "ville.r8");
  await page.press("forms.check");
  await page.sees("adding.own.unknown");
  await page.enter("adding.own", "ville.r7");
  await page.press("forms.check");
  await page.sees("adding.own.differs");
  await page.enter("adding.own.again", "ville.r7");
  await page.press("forms.check");
  await page.sees("adding.own.warning");
  await page.press("confirm");
  await page.sees("adding.admitted");
  await page.press("adding.open");
  await seesAccount(page, "invite.elsewhere", { party: "ville.r7" });
  await (await stage.signIn("ville.r7", { lang: "fr" })).sees("till.top_up");
  stage.ok("a resident of another service is admitted under the name that she has");
}

/** Where the form asks only for her details. It ends on her page, and returns her invitation. */
export async function officeAdds(stage, page, party, outcome) {
  const name = "Nadia Perrin";
  await fill(page, { "directory.field.name": name, "directory.field.street": "2 rue du Lac" });
  await page.press("forms.check");
  await page.sees(party);
  await page.press("confirm");
  await page.sees(outcome, { name });
  const letter = await letterOf(stage, page, party);
  assert.match(letter.text, /Nadia Perrin.*2 rue du Lac/s);
  await page.press("adding.open");
  await page.getByRole("heading", { level: 1, name }).waitFor();
  await seesAccount(page, "invite.state.invited");
  return letter;
}

/** An hour of the story's last day, with columns for her meters. */
function lastHour(stage) {
  const [head, ...rows] = readFileSync(stage.path("readings.csv"), "utf8").trim().split("\n");
  const hour = rows.slice(-48, -44);
  const lines = [`${head},${USED},${MADE}`, ...hour.map((row) => `${row},250,0`)];
  const day = new Date(Number.parseInt(hour[0], 10) * 1000).toISOString().slice(0, 10);
  return { day, file: stage.scratch("newcomer.csv", lines.join("\n")) };
}

export async function managerAdmits(stage, page, contract, number) {
  const party = `${contract}.m${number}`;
  const { day } = lastHour(stage);
  await page.setViewportSize(DESKTOP);
  await page.go(`#/people/add/${contract}`);
  await fill(page, {
    "directory.field.name": "Odile Cazal",
    "directory.field.street": "9 rue des Lilas",
    "adding.meter.made": MADE,
    "adding.price": "12",
    "community.first_day": day,
  });
  await page.press("forms.check");
  await page.sees("adding.rejected");
  await step(stage, page, "add-member-form");
  await page.enter("adding.price", "0.12");
  await page.press("forms.check");
  await page.sees(new RegExp(`^${number}$`));
  await step(stage, page, "add-member-review");
  stage.ok("a price outside the statutes is refused before anything is stored");

  await page.press("confirm");
  const letter = await letterOf(stage, page, party);
  assert.match(letter.text, /Odile Cazal.*9 rue des Lilas/s);
  assert.match(letter.text, /Soleil de Roquefort/);
  const member = await signUp(stage, letter);
  await member.reach("my.title.energy");
  await member.context().close();
  stage.ok("the manager adds and invites a member, who signs in with her letter");

  await page.go(`#/people/add/${contract}/${party}`);
  await page.enter("adding.meter.used", MISTYPED);
  await page.enter("community.first_day", day);
  await page.press("forms.check");
  await interrupted(stage, page, contract, "forms.review");
  await page.press("forms.change");
  await page.enter("adding.meter.used", USED);
  await page.press("forms.check");
  await page.press("confirm");
  await page.sees("adding.admitted");
  await page.go("#/directory");
  const list = readFileSync((await page.saved("directory.download")).path, "utf8");
  assert.ok(list.includes(USED) && !list.includes(MISTYPED), "the list has the corrected meter");
  await importReadings(stage, page, contract, party);
}

async function importReadings(stage, page, contract, party) {
  const { day, file } = lastHour(stage);
  await page.go(`#/community/${contract}/import`);
  await page.upload("community.files", file);
  await page.enter("community.ask.reason", "A new member's meter");
  await page.press("community.check_again");
  await page.press("community.record.corrections");
  await page.sees("community.recorded");
  const ledger = await stage.ledger(stage.story.roles.manager.party);
  const read = [];
  for await (const { meter } of ledger.rows(contract, "holding", [party])) {
    const keys = [`${day.slice(0, 7)}-01`, meter, "used", day];
    for await (const { energy } of ledger.rows(contract, "daily", keys)) read.push(`${energy}`);
  }
  assert.deepEqual(read.map(Number.parseFloat), [1000]);
  stage.ok("she gets a further meter, whose readings import by its number");
}
