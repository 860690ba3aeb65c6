// The desk of a funder that works alone, under strict reads, each role with its own sign-in: paper
// claims, an objection to one, a recalculation, files of clients, hours and settings, what the
// funder owes, and a move. It and its staff are no `managers`. Last, a scheme of one funder.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "./expect.mjs";
import { step } from "./journey.mjs";
import { play } from "./stage.mjs";

const [CARE, MANDATES, DOCUMENTS, REGISTERS] = ["pgb", "mandates", "agreements", "registers"].map((name) => `regio.${name}`);
const [OFFICE, CITY, COURT, PAYER, AUDITOR, NORTH] = ["office", "city", "court", "payer", "auditor", "north"].map((name) => `regio.${name}`);
const OFFICERS = { "north.o1": "Femke Smit", "north.o2": "Joost Mulder", "north.o3": "Iris Kok", "north.o4": "Wim Bos" };
const CITY_OFFICER = "city.o1";
const [ANNA, PIET, SON, ELS] = ["north.c1", "north.c2", "north.r1", "north.z1"];
const PEOPLE = { [ANNA]: "Anna de Wit", [PIET]: "Piet Visser", [SON]: "Tom de Wit", [ELS]: "Els Bakker" };
const INSTITUTIONS = { [OFFICE]: "Zorgkantoor", [CITY]: "Gemeente Dam", [PAYER]: "Betaalkantoor", [NORTH]: "Gemeente Noord" };
const ZONE = "Europe/Amsterdam";
const VIEWPORT = { width: 1440, height: 900 };
const POLICIES = { any_period: false, short: "partial", late: "hold", hours: "cut" };
const TERMS = { kind: "informal", rate: "20.00 EUR/h", functions: ["guidance"], top_up: false };

const hash = () => randomBytes(32).toString("hex");
const today = () => new Intl.DateTimeFormat("sv", { timeZone: ZONE }).format(new Date());
const TODAY = today();
const [YEAR, MONTH] = TODAY.split("-").map(Number);
const dayOf = (offset, no = 1) => new Date(Date.UTC(YEAR, MONTH - 1 + offset, no)).toISOString().slice(0, 10);
const LOCALES = { en: "en-GB" };
const written = (page, iso, style) => new Date(iso).toLocaleDateString(LOCALES[page.lang] ?? page.lang, { timeZone: "UTC", ...style });
const euros = (page, value, more) => new Intl.NumberFormat(page.lang, { style: "currency", currency: "EUR", ...more }).format(value);

let stage;
let ledger;
let enteredOn; // the day on which the agreements were recorded

const open = (party, lang, at = `#/cases/${CARE}`) => stage.signIn(party, { lang, at, zone: ZONE, viewport: VIEWPORT });
const submit = (signers, contract, event, args) => {
  const [as, ...others] = [signers].flat();
  return ledger.submit(contract, event, args, { as, signers: others });
};
const owed = async () => `${await ledger.balance(CARE, "payable", ELS)}`;
const rowWith = (page, ...texts) => texts.reduce((rows, hasText) => rows.filter({ hasText }), page.locator("tbody tr"));
const linkIn = (page, row, key) => row.locator("a", { hasText: page.t(key) }).first();

/** Also waits until names have replaced the parties. */
async function look(page, name) {
  await page.waitForFunction(() => !document.querySelector(".waiting") && !/north\.[corz]\d/.test(document.querySelector("main").innerText));
  await step(stage, page, `desk-${name}`);
}

async function sign(page) {
  await page.sees("forms.would_pass");
  await page.press("confirm");
  await page.sees("forms.accepted");
}

async function workList(page) {
  await page.go("#/");
  await page.go(`#/cases/${CARE}`);
}

async function deploy() {
  const roles = { office: OFFICE, city: CITY };
  const uses = { "registry.mandates": MANDATES, "care.office": REGISTERS };
  const contracts = {
    mandates: { name: MANDATES, parties: { council: CITY, court: COURT } },
    "care-office": { name: REGISTERS, parties: { ...roles, auditor: AUDITOR }, uses: { "registry.mandates": MANDATES } },
    documents: { name: DOCUMENTS, parties: { council: CITY, court: COURT, office: OFFICE }, uses },
    care: { name: CARE, parties: { ...roles, payer: PAYER }, terms: { carer_weeks: 14 }, uses: { ...uses, "documents.care": DOCUMENTS } },
  };
  for (const [template, settings] of Object.entries(contracts)) {
    const file = stage.scratch(`${template}.yaml`, JSON.stringify({ effective: dayOf(-12), ...settings }));
    const out = stage.scratch(`${template}.rules`);
    await stage.run("contract", "new", join(stage.root, `contracts/${template}.rules`), "--settings", file, "--out", out);
    await stage.run("contract", "deploy", out);
  }
}

async function setUp() {
  const names = { ...INSTITUTIONS, ...OFFICERS, ...PEOPLE, [CITY_OFFICER]: "Sara Dam" };
  for (const party of [COURT, AUDITOR, ...Object.keys(names)]) await stage.party(party);
  await deploy();
  ledger = await stage.ledger(PAYER);
  const until = dayOf(12);
  await submit([OFFICE, CITY], REGISTERS, "admit_funder", { who: NORTH });
  await submit([OFFICE, CITY], REGISTERS, "set_cap", { law: "Wmo", kind: "informal", since: dayOf(-12), rate: "24.00 EUR/h" });
  for (const who of Object.keys(OFFICERS)) await submit(NORTH, REGISTERS, "appoint", { who, until });
  await submit(CITY, REGISTERS, "appoint", { who: CITY_OFFICER, until });
  for (const [contract, type] of [[DOCUMENTS, "approval of agreements"], [MANDATES, "guardian"]]) {
    const entitle = () => submit([CITY, COURT], contract, "entitle", { type, who: NORTH, since: today(), until });
    await entitle().catch(entitle); // midnight may have come between
  }
  await submit(NORTH, MANDATES, "attest", { id: "M1", type: "guardian", holder: ANNA, agent: SON, scope: "approve", since: dayOf(-6), until, may_pass_on: false, evidence: hash() });
  for (const [no, holder] of [ANNA, PIET].entries()) {
    await submit(NORTH, CARE, "grant", { id: `B${no}`, holder, law: "Wmo", amount: "6000 EUR", since: dayOf(-6), before: dayOf(6), ...POLICIES });
    await submit(NORTH, CARE, "set_opening", { id: `B${no}`, amount: "1200 EUR", paid_through: dayOf(-2, 0) });
    await submit(NORTH, DOCUMENTS, "enter_agreement", { id: `A${no}`, no: 1, holder, caregiver: ELS, since: dayOf(-6), seal: hash(), ...TERMS });
  }
  enteredOn = today();
  await submit(COURT, MANDATES, "note_death", { holder: PIET, died: dayOf(-1, 20) });
  const list = ["party,name,visible to", ...Object.entries(names).map(([party, name]) => `${party},${name},${party in PEOPLE ? "" : "everybody"}`)];
  const file = stage.scratch("people.csv", `${list.join("\n")}\n`);
  for (const [contract, owner] of [[CARE, PAYER], [DOCUMENTS, OFFICE]]) {
    await stage.run("directory", "store", contract, file, "--owner", owner);
  }
}

/** Two days of three hours, at 20.00 an hour. */
async function enter(officer, client, offset, shot) {
  await workList(officer);
  await officer.go(`#/person/${client}`);
  await rowWith(officer, euros(officer, 6000), euros(officer, 1200)).waitFor();
  if (shot) {
    await look(officer, `${shot}-file`);
    await expect(officer.locator("main a", { hasText: officer.t("care:event.check_paid") })).toHaveCount(0); // she has no claim yet
  }
  await officer.press("care:event.paper_claim");
  await officer.control("forms.check").waitFor();
  const months = officer.field("care.period");
  if (await months.count()) {
    await expect(months.locator("option")).toHaveCount(2); // the earlier ones were paid before
    await officer.choose(months, dayOf(offset));
  }
  await officer.enter("care.hours.usual", "3");
  for (const no of [10, 17]) {
    const name = written(officer, dayOf(offset, no), { weekday: "long", day: "numeric", month: "long" });
    const box = officer.getByRole("checkbox", { name, exact: true });
    if (!(await box.isChecked())) await officer.press(box); // a withdrawn claim fills the form
  }
  await officer.enter("care:arg.received", dayOf(offset + 1));
  if (shot) await look(officer, `${shot}-hours`);
  await officer.press("forms.check");
  await officer.sees("care.entry.next", { amount: euros(officer, 120) });
  await officer.sees("care:code.PAPER");
  if (client === PIET) {
    await officer.sees("care.entry.estate");
    await expect(officer.locator("main")).not.toContainText("the client will see");
  }
  if (shot) await look(officer, `${shot}-review`);
  await officer.press("care.sign.paper");
  await officer.sees("care.done.paper");
}

async function paperClaims(first, second, son) {
  await enter(first, ANNA, -2, "01");
  await workList(first);
  const own = rowWith(first, first.t("care:text.own_entry"));
  await own.waitFor();
  await expect(linkIn(first, own, "care:event.confirm")).toHaveCount(0);
  await look(first, "02-own-entry");
  await first.press(linkIn(first, own, "care:event.withdraw"));
  await sign(first);
  stage.ok("an officer enters a paper claim, cannot confirm it, and withdraws it");

  await enter(first, ANNA, -2);
  await son.go("#/");
  await son.sees("care.news.entered");
  await look(son, "03-home");
  await son.press("care.title");
  await son.sees("care.budget.before", { amount: euros(son, 1200) });
  await son.sees("care.status.entered");
  await look(son, "04-overview");
  await son.go("#/");
  await son.press(son.getByRole("link", { name: son.t("care.news.entered").split("{")[0] }));
  const received = written(son, dayOf(-1), { dateStyle: "long" });
  await son.sees("care.letter.entered", { actor: OFFICERS["north.o1"], received });
  await son.sees("care:code.PAPER");
  await son.control("care:event.withdraw").waitFor();
  await look(son, "05-letter");

  await workList(second);
  await second.press(linkIn(second, rowWith(second, PEOPLE[ANNA]), "care:event.confirm"));
  await second.sees("care.proposed.first", { amount: euros(second, 120) });
  await look(second, "06-confirm");
  await sign(second);
  assert.equal(await owed(), "120.00 EUR");
  await second.go(new URL(son.url()).hash);
  await second.control("care:event.correct_claim").waitFor();
  assert.equal(await second.getByText(second.t("care.letter.ask")).isVisible(), false, "an officer is not sent to her own office");
  stage.ok("her guardian sees who entered it; an officer of the same funder confirms 120.00");
}

async function objection(son, third, fourth) {
  await son.sees("care.can.disown");
  await look(son, "07-approved");
  await son.press("care.disown");
  await son.sees("forms.would_pass");
  await look(son, "08-object");
  await sign(son);
  await son.press("shell.back");
  await son.sees("care.said.objected.entry");

  await workList(third);
  await third.press(linkIn(third, rowWith(third, third.t("care:text.disowned")), "care:event.propose"));
  await third.enter("care.field.hours", "0");
  await third.enter("care:arg.grounds", "Die dag was er geen zorg");
  await third.press("forms.check");
  await third.sees("care.proposed.excess", { amount: euros(third, 60) });
  await sign(third);
  await workList(fourth);
  await fourth.press(linkIn(fourth, rowWith(fourth, PEOPLE[ANNA]), "care:event.confirm"));
  await fourth.sees("care.proposed.less", { amount: euros(fourth, 60) });
  await sign(fourth);
  await son.sees("care.said.revised.entry", { amount: euros(son, 60) });
  await workList(fourth);
  await fourth.sees("care:view.disowned");
  await look(fourth, "09-too-much");
  stage.ok("he objects to the entry, and two other officers find 60.00 paid too much");
}

async function agreements(north, son) {
  await son.go("#/care");
  await son.press("documents:event.register");
  await son.upload("care.paper", stage.scratch("paper.txt", "Zorgovereenkomst\n"));
  await son.press("forms.check");
  await sign(son);
  await north.go(`#/cases/${DOCUMENTS}`);
  await north.sees("documents:view.approved");
  await look(north, "10-agreements");
  await north.press("documents:event.agree");
  await north.choose("arg.caregiver", PEOPLE[ELS]);
  await north.choose("arg.kind", "informal");
  await north.enter("documents:arg.rate", "21");
  await north.choose("forms.row", "guidance");
  await north.press("forms.check");
  await sign(north);
  await north.go(`#/cases/${DOCUMENTS}`);
  await north.press(linkIn(north, rowWith(north, PEOPLE[PIET]), "documents:event.amend_agreement"));
  await north.enter("documents:arg.rate", "18");
  await north.enter("arg.reason", "Tarief verkeerd overgenomen");
  await look(north, "11-correct-agreement");
  await north.press("forms.check");
  await sign(north);
  await north.sees("documents:event.amend_agreement.next");
  stage.ok("a registered agreement goes to the client's funder, which approves one and corrects another");
}

async function confirmList(officer, shot, total) {
  await workList(officer);
  await officer.press("care:event.confirm_list");
  await expect(officer.locator(".amounts strong")).toHaveText(euros(officer, total, { signDisplay: "always" }));
  await look(officer, shot);
  await officer.press("confirm");
  await officer.sees("community.recorded");
}

async function estate(first, second) {
  await enter(first, PIET, -1, "12-estate");
  await first.go(`#/care/list`);
  await first.sees("care.obstacle.own_entry");
  await first.sees("care.list.none");
  await confirmList(second, "12-list", 120);
  assert.equal(await owed(), "180.00 EUR");
  stage.ok("an estate's last month is confirmed as a list, but not by who entered it");
}

async function propose(officer, shot) {
  await workList(officer);
  await officer.press("care:event.check_paid");
  await officer.enter("care:arg.correct_claim.grounds", "Tarif 18 €");
  if (shot) await look(officer, shot);
  await officer.press("forms.check");
  await officer.press("care.recalculate.sign");
  await officer.sees("care.recalculate.next");
}

/** Piet's rate has fallen to 18.00, and half of Anna's claim was paid too much. */
async function recalculation(first, second) {
  await first.go("#/care/recalculate");
  await expect(rowWith(first, PEOPLE[PIET], first.t("care:choice.cause.agreement"))).toContainText(euros(first, 108));
  await expect(rowWith(first, PEOPLE[ANNA], first.t("care:choice.cause.review"))).toContainText(euros(first, 60));
  await propose(first, "14-recalculate");
  assert.equal(await owed(), "180.00 EUR");

  await second.go("#/care/list");
  await second.control("care.list.confirm").waitFor();
  await submit([OFFICE, CITY, AUDITOR], REGISTERS, "correct_cap", { law: "Wmo", kind: "informal", since: dayOf(-12), rate: "17.00 EUR/h" });
  await second.press("confirm");
  await second.sees("outbox.changed");
  await second.sees("care.obstacle.stale");
  await look(second, "15-stale");
  assert.equal(await owed(), "180.00 EUR");
  stage.ok("a list whose facts change while it is shown is not booked");

  await propose(first);
  await confirmList(second, "16-confirm-list", -87);
  assert.equal(await owed(), "153.00 EUR");
  stage.ok("two officers recalculate nine hours at the corrected maximum of 17.00");
}

async function caseload(north, payer) {
  await workList(north);
  await north.press("care:event.caseload");
  const [headings] = readFileSync((await north.saved("care.caseload.blank")).path, "utf8").split("\r\n");
  const cells = {
    "Client number": 7, "Client name": "Mia Bos", "Budget number": "id:B7", Law: "Wmo", "Budget amount (EUR)": 3000,
    "Budget first day": dayOf(-6), "Budget last day": dayOf(6, 0), "Already spent (EUR)": 500, "Paid through": dayOf(-2, 0),
    "Agreement number": "Z7", "Caregiver number": 8, "Caregiver name": "Lot Dekker", "Caregiver IBAN": "NL93TEST0000005001",
    "Formal/informal": "informal", "Hourly rate (EUR)": 15, "Kinds of care": "guidance", "Agreement first day": dayOf(-6),
  };
  const fileOf = (name, row) =>
    stage.scratch(name, `${headings}\n${headings.replace("\ufeff", "").split(";").map((one) => row[one] ?? "").join(";")}\n`);
  await north.upload("care.caseload.file", fileOf("clients.csv", cells));
  await north.sees(euros(north, 2500));
  await north.press("confirm");
  await north.sees("care.caseload.save_first");
  const save = (name) => north.saved(north.getByRole("button", { name: north.t("community.save.file", { name }) }));
  const people = await save("people.csv");
  await save("people-salts.csv");
  await expect(north.locator("main")).not.toContainText(north.t("care.caseload.save_first"));
  await look(north, "17-caseload");
  await north.press("confirm");
  await north.sees("community.recorded", { count: 3, all: 3 });
  await north.upload("care.caseload.file", fileOf("again.csv", cells));
  await north.sees("care.caseload.nothing");
  await north.upload("care.caseload.file", fileOf("raised.csv", { ...cells, "Budget amount (EUR)": 3500 }));
  await expect(rowWith(north, north.t("care.caseload.name.amount"))).toContainText(euros(north, 3500));
  await expect(north.control("confirm")).toHaveCount(0); // until she gives a reason
  await look(north, "18-changes");
  await expect(rowWith(north, north.t("care.caseload.past"))).toContainText("betaalde dagen");
  await north.upload("care.caseload.file", fileOf("rate.csv", { ...cells, "Hourly rate (EUR)": 16 }));
  await north.getByLabel(north.t("care.ask.terms_from")).fill(dayOf(1));
  await north.press("community.check_again");
  await expect(rowWith(north, north.t("care.caseload.name.rate"))).toContainText(north.t("care.caseload.name.new_wording_from"));
  await north.upload("care.caseload.file", fileOf("next.csv", { ...cells, "Agreement number": "Z8", "Agreement first day": dayOf(1) }));
  await north.getByLabel(north.t("care.ask.ended", { name: "" }).trim()).fill(dayOf(1, 0));
  await north.press("community.check_again");
  await expect(rowWith(north, north.t("care.caseload.name.last_day"))).toContainText(".z7");
  const renamed = readFileSync(fileOf("renamed.csv", cells), "utf8").replace("Client number", "Dossier");
  await north.upload("care.caseload.file", stage.scratch("renamed.csv", renamed));
  await north.choose("community.column.client", "Dossier");
  await look(north, "18-columns");
  await north.press("community.mapping.confirm");
  await north.sees("care.caseload.nothing");
  await step(stage, north, "desk-18-mapped", { allow: headings.split(";") });

  await payer.go("#/directory");
  await payer.choose("directory.mode", "true");
  await payer.upload("directory.file", people.path);
  await payer.sees("directory.preview", { added: 2, removed: 0 });
  await step(stage, payer, "desk-19-merge");
  await payer.press("directory.sign");
  await payer.sees("directory.stored");
  stage.ok("a funder imports a client once, and the payer adds her to its list");
}

async function hoursFile(first, second) {
  const visits = [[3, 20], [3, 40], [4, 40]].map(([no, minutes]) => `7;${dayOf(-1, no)};${minutes};done`).concat(`7;${dayOf(-1, 5)};60;missed`);
  await workList(first);
  await first.press("care:event.upload_hours");
  await first.upload("care.upload.file", stage.scratch("visits.csv", `Client number;Date;Duration;Status\n${visits.join("\n")}\n`));
  const tick = (option, name) => first.getByRole("checkbox", { name: first.t(`care.ask.${option}`, { name }) }).check();
  await tick("status-column", "Status");
  await first.press("community.check_again");
  await tick("count-status", "Status=done");
  await tick("skip-status", "Status=missed");
  await first.press("community.check_again");
  await first.choose("care.ask.unit", "minutes");
  await first.press("community.check_again");
  await expect(rowWith(first, "Mia Bos")).toContainText(euros(first, 25));
  await look(first, "20-hours-file");
  await first.press("confirm");
  await first.sees("community.recorded", { count: 1, all: 1 });
  await confirmList(second, "20-hours-list", 25);
  stage.ok("three visits of 100 minutes in all become a paper claim of 25.00");
}

async function rejectedCorrection(first, second) {
  await workList(first);
  await first.press("care:event.upload_hours");
  await first.upload("care.upload.file", stage.scratch("less.csv", `Client number;Date;Minutes\n7;${dayOf(-1, 3)};60\n7;${dayOf(-1, 4)};20\n`));
  await first.press(first.getByRole("checkbox", { name: first.t("care.ask.correct") }));
  await first.enter("care:arg.correct_claim.grounds", "Misread");
  await first.press("community.check_again");
  await first.sees("care.upload.correct", { before: euros(first, 25), after: euros(first, 20) });
  await expect(first.locator("main")).not.toContainText("Nothing is paid"); // 25.00 are approved already
  await look(first, "22-correct");
  await first.press("confirm");
  await first.sees("community.recorded", { count: 1, all: 1 });
  await workList(second);
  await second.press("care:event.confirm_list");
  await second.choose("care.list.action", "drop");
  await second.sees("care.list.drop.effect");
  await look(second, "23-reject");
  await second.press("confirm");
  await second.sees("community.recorded", { count: 1, all: 1 });
  await second.press("care.list.reload");
  await second.sees("care.list.none");
  stage.ok("a file corrects a decided month, and the second officer rejects that list");
}

async function caregiver() {
  const els = await open(ELS, "nl", "#/care");
  await els.sees("care.todo.before", { day: written(els, enteredOn, { dateStyle: "long" }) });
  await expect(els.locator("main")).not.toContainText(els.t("care.todo.send").split("{")[0]);
  await look(els, "24-caregiver");
  stage.ok("a caregiver is not asked for months from before the import");
  await els.press("care:event.upload_hours");
  const [year, month] = dayOf(-1).split("-");
  const day = month === "10" ? "11" : "10";
  await els.upload("care.upload.file", stage.scratch("mine.csv", `Case;Date;Length\nA0;${day}/${month}/${year};90\n`));
  await els.choose("community.column.agreement", "Case");
  await els.choose("community.column.duration", "Length");
  await look(els, "25-columns");
  await els.press("community.mapping.confirm");
  await els.choose("community.ask.dates", "dmy");
  await els.choose("care.ask.unit", "minutes");
  await els.press("community.check_again");
  await expect(rowWith(els, PEOPLE[ANNA])).toContainText(euros(els, 30));
  await look(els, "26-own-hours");
  await els.press("confirm");
  await els.sees("community.recorded", { count: 1, all: 1 });
  await els.context().close();
  stage.ok("she uploads hours, and chooses their columns, order of dates and unit");
}

async function waitingHours(officer) {
  await workList(officer);
  await officer.press("care:event.enter_hours");
  await officer.sees("care.upload.found", { count: 0, unchanged: 0 });
  await officer.getByLabel(officer.t("care.waiting_hours.recent")).check();
  await officer.press("community.check_again");
  await expect(rowWith(officer, PEOPLE[ANNA])).toBeVisible();
  await officer.control("care.upload.sign").waitFor();
  await expect(officer.locator("main")).not.toContainText("a week ago");
  await look(officer, "27-waiting-hours");
  stage.ok("an officer can enter the hours that wait, without a file");
}

async function signSettings(page, settings, count, shot) {
  await page.upload("care.settings.file", stage.scratch(`${shot}.yaml`, JSON.stringify(settings)));
  await page.control("confirm").waitFor();
  await step(stage, page, `desk-${shot}`); // it shows parties beside their names
  await page.press("confirm");
  await page.sees("community.recorded", { count, all: count });
  await page.press("community.check_again");
}

const SCHEME_TERMS = { "care-recovery": { free_part: "1.5 pct" } };

async function settings(north) {
  const officers = Object.fromEntries(Object.keys(OFFICERS).map((party) => [party, dayOf(12)]));
  await workList(north);
  await north.press("care:event.scheme_settings");
  await signSettings(north, {
    name: "regio", zone: ZONE, effective: dayOf(-12), laws: ["Wlz", "Wmo", "Jw", "Zvw"], office: OFFICE, city: CITY, payer: PAYER,
    contracts: { care: CARE, "care-office": REGISTERS, documents: DOCUMENTS, mandates: MANDATES },
    funders: {
      [OFFICE]: { attests: [] }, [CITY]: { attests: [] },
      [NORTH]: { attests: ["guardian"], officers: { ...officers, "north.o4": dayOf(24) } },
    },
    terms: SCHEME_TERMS,
    rates: { Wmo: { informal: [`17 EUR/h from ${dayOf(-12)}`, `25 EUR/h from ${dayOf(2)}`] } },
  }, 1, "27-settings");
  await north.sees("care.settings.none");
  await north.sees(`${INSTITUTIONS[OFFICE]} heeft te weinig`);
  await north.sees(`te ondertekenen door ${INSTITUTIONS[OFFICE]}`);
  stage.ok("a funder signs its own step of a settings file, and sees whose the others are");
}

async function move(first) {
  const holder = `${NORTH}.c7`;
  await submit(NORTH, CARE, "amend", { id: "B7", amount: "3000 EUR", before: dayOf(-1, 4) });
  await submit(NORTH, CARE, "refer", { holder, to_funder: CITY, referred: true });
  await submit(CITY, CARE, "grant", { id: "C7", holder, law: "Wmo", amount: "900 EUR", since: dayOf(-1, 4), before: dayOf(6), ...POLICIES });
  await propose(first);
  const other = await open(CITY_OFFICER, "en");
  await other.press("care:event.confirm_list");
  await other.sees("care.list.moves", { amount: euros(other, 10), budget: "C7" });
  await step(stage, other, "desk-28-move");
  await other.press("confirm");
  await other.sees("community.recorded", { count: 1, all: 1 });
  assert.equal(`${await (await stage.ledger(CITY)).balance(CARE, "spent", "C7")}`, "10.00 EUR");
  await other.context().close();
  stage.ok("an officer of the receiving funder confirms that a paid day moves to it");
}

async function oneFunder() {
  const [funder, one, two] = ["office", "o1", "o2"].map((name) => `solo.${name}`);
  for (const party of [funder, one, two]) await stage.party(party);
  ledger = await stage.ledger(PAYER); // with their keys
  const file = { name: "solo", zone: ZONE, effective: dayOf(-12), laws: ["Wlz", "Wmo"], payer: PAYER, terms: SCHEME_TERMS, funders: { [funder]: { officers: { [one]: dayOf(12) } } } };
  const apply = () => stage.run("care", "apply", stage.scratch("solo.yaml", JSON.stringify(file)));
  await apply().catch(apply); // entitlements begin today, and midnight may have come between
  const office = await open(funder, "en", "#/care/in/solo.care/settings");
  file.funders[funder].officers[two] = dayOf(12);
  const rates = { Wmo: { informal: [`24 EUR/h from ${dayOf(-12)}`] } };
  await signSettings(office, { ...file, rates }, 2, "29-one-funder");
  await office.sees("care.settings.same");
  await submit(funder, "solo.care", "grant", { id: "S", holder: ANNA, law: "Wmo", amount: "900 EUR", since: dayOf(-6), before: dayOf(6), ...POLICIES });
  await submit(funder, "solo.agreements", "enter_agreement", { id: "S", no: 1, holder: ANNA, caregiver: ELS, since: dayOf(-6), seal: hash(), ...TERMS });
  const first = await open(one, "en", "#/care/in/solo.care/upload");
  await first.upload("care.upload.file", stage.scratch("solo.csv", `Agreement;Date;Minutes\nS;${dayOf(-1, 20)};60\n`));
  await first.press("confirm");
  await first.sees("community.recorded", { count: 1, all: 1 });
  const second = await open(two, "en", "#/cases/solo.care");
  await second.press("care:event.confirm_list");
  await second.press("confirm");
  await second.sees("community.recorded", { count: 1, all: 1 });
  assert.equal(`${await ledger.balance("solo.care", "payable", ELS)}`, "20.00 EUR");
  stage.ok("one funder in all roles sets a rate and an officer, and its two officers pay a claim");
}

async function report(payer, north) {
  await submit(PAYER, CARE, "bank_own", { ref: "F1", purpose: "funding", way: "in", amount: "100 EUR", booked: today() });
  await workList(payer);
  await payer.press("care:event.assign_advance");
  await payer.choose("care:arg.paid_by", NORTH);
  await payer.press("forms.check");
  await sign(payer);
  for (const page of [payer, north]) {
    await workList(page);
    await page.press("care:event.owed");
    await expect(page.locator(".figure")).toContainText(euros(page, 153 + 25 - 100));
    await look(page, "21-owed");
  }
  stage.ok("payer and funder see the cost of care less the advance");
}

async function strangers() {
  const other = await open(CITY_OFFICER, "en");
  await other.sees("care:view.reviews.empty");
  await expect(other.locator("main")).not.toContainText(PEOPLE[ANNA]);
  for (const contract of [CARE, DOCUMENTS]) {
    await other.go(`#/cases/${contract}/check`);
    await other.sees("cases.valid");
  }
  await other.go(`#/person/${ANNA}`);
  await other.sees("person.unknown");
  await other.context().close();
  stage.ok("another funder's officer finds none of these clients");
}

async function way(given) {
  stage = given;
  await setUp();
  const languages = ["en", "nl", "de", "fr"];
  const officers = [];
  for (const [at, party] of Object.keys(OFFICERS).entries()) officers.push(await open(party, languages[at]));
  const [first, second, third, fourth] = officers;
  const son = await open(SON, "nl", "#/");
  await paperClaims(first, second, son);
  await objection(son, third, fourth);
  await fourth.context().close();
  await estate(first, second);
  await second.context().close();
  const north = await open(NORTH, "nl");
  const figures = [6000, 1200 + 120, 0, 4680].map((amount) => euros(north, amount)); // granted, spent, set aside, left
  await expect(rowWith(north, PEOPLE[PIET]).locator("td", { hasText: "€" })).toHaveText(figures);
  await look(north, "13-budgets");
  await agreements(north, son);
  await son.context().close();
  await recalculation(first, third);
  const payer = await open(PAYER, "fr");
  await caseload(north, payer);
  await hoursFile(first, third);
  await report(payer, north);
  await payer.context().close();
  await rejectedCorrection(first, third);
  await third.context().close();
  await caregiver();
  await waitingHours(first);
  await settings(north);
  await north.context().close();
  await strangers();
  await move(first);
  await first.context().close();
  await oneFunder();
}

await play(way, { lab: ["--zone", ZONE, "--directory", ...[PAYER, CITY, "solo.office"].map((party) => `--manager=${party}`)] });
