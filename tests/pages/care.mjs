// The care pages on the delivered files under other names, without a directory; the usual
// journey is in care_story.mjs. The claims are worked examples, moved to the weeks before today:
// approved (A), cut by a highest rate that changes within the period (B), turned away because a
// parent's authority has ended and cured by a mandate (D). --full adds what is off that way.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "./expect.mjs";
import { anyEvent, complains, receipt, row, signedByTwo, within } from "./forms.mjs";
import { play } from "./stage.mjs";

const [CARE, MANDATES] = ["zorg.budget", "zorg.machtigingen"];
const [DOCUMENTS, REGISTERS] = ["zorg.documenten", "zorg.kantoor"];
const RENAMED = {
  "care.pgb": CARE,
  "registry.mandates": MANDATES,
  "documents.care": DOCUMENTS,
  "care.office": REGISTERS,
};
const [OFFICE, CITY, PAYER] = ["zorgkantoor.midden", "gemeente.dam", "betaalkantoor"];
const COURT = "rechtbank.midden";
const OFFICERS = { "officer.z1": OFFICE, "officer.g1": CITY };
const PEOPLE = ["holder.a", "holder.b", "holder.d", "parent.d", "carer.b"];
const PARTIES = [OFFICE, CITY, COURT, PAYER, "checker", ...Object.keys(OFFICERS), ...PEOPLE];
const ZONE = "Europe/Amsterdam";

const today = () => new Intl.DateTimeFormat("sv", { timeZone: ZONE }).format(new Date());
const plus = (iso, days) => new Date(Date.parse(iso) + days * 864e5).toISOString().slice(0, 10);
const FIRST = today();
const day = (back) => plus(FIRST, -back);
const typed = (back) => day(back).split("-").reverse().join(".");

function termEnd(page, from, weeks) {
  let last = plus(from, 7 * weeks);
  while ([0, 6].includes(new Date(last).getUTCDay())) last = plus(last, 1);
  const locale = page.lang === "en" ? "en-GB" : page.lang;
  return new Date(last).toLocaleDateString(locale, { dateStyle: "long", timeZone: "UTC" });
}

let stage;
let ledger;

const first = async (...where) => (await ledger.rows(...where).next()).value;
const open = (party, lang) => stage.signIn(party, { lang, at: "#/care", zone: ZONE });
const close = (...pages) => Promise.all(pages.map((page) => page.context().close()));

/** For screens that were walked by the Tab key before: the focus jumps, except with --full. */
async function again(pages, work) {
  if (stage.options.full) return work();
  const walking = pages.map((page) => page.reach);
  for (const page of pages) {
    page.reach = async (target) => {
      const control = page.control(target);
      await page.unfoldMoreFor(control);
      await control.and(page.locator(":not([aria-disabled=true])")).focus();
      return control;
    };
  }
  await work();
  for (const [index, page] of pages.entries()) page.reach = walking[index];
}

async function balances(expected) {
  const found = {};
  for (const name of Object.keys(expected)) {
    found[name] = `${await ledger.balance(CARE, ...name.split(" "))}`.replace(" EUR", "");
  }
  assert.deepEqual(found, expected);
}

/** Each word of pages/words stands beside exactly this amount, as the page's language writes it. */
async function shows(page, amounts) {
  for (const [key, digits] of Object.entries(amounts)) {
    const money = new Intl.NumberFormat(page.lang, { style: "currency", currency: "EUR" });
    const label = key.includes(" ") ? key : page.t(key);
    const literal = `${label} ${money.format(digits)}`.replace(/[.()]/g, "\\$&");
    await page.sees(new RegExp(`^\\s*${literal.replace(/\s+/g, "\\s*")}`));
  }
}

/** Signs what is under review; the receipt must be that of this event, with this end. */
async function sign(page, action, end = "accepted") {
  await page.press("confirm");
  await page.sees(`forms.${end}`);
  const { outcome } = await ledger.explain(await receipt(page));
  assert.deepEqual([outcome.action, outcome.end], [action, end]);
}

async function send(page, action) {
  await page.press("forms.check");
  await sign(page, action);
}

async function deploy() {
  for (const party of PARTIES) await stage.party(party);
  for (const name of ["mandates", "documents", "care-office", "care"]) {
    const renamed = (ending) => {
      const whole = readFileSync(join(stage.root, "contracts", name + ending), "utf8");
      return whole.replace(/\w+\.\w+/g, (word) => RENAMED[word] ?? word);
    };
    const [text] = renamed(".rules").split('\ntest "'); // its own tests are dated
    const own = `${text.replace("effective 2026-01-01", "effective 2019-01-01")}\n`;
    stage.scratch(`${name}.access`, renamed(".access"));
    await stage.run("contract", "deploy", stage.scratch(`${name}.rules`, own));
  }
  // The pages must pick the register that the care contract uses.
  await stage.run("contract", "deploy", join(stage.root, "contracts/mandates.rules"));
  // Only to check the results: no party may read the accounts `held` and `spent`.
  await grantSight("checker");
  ledger = await stage.ledger(OFFICE);
}

async function masterData() {
  const caps = [
    ["Wmo", 20, "20.73"], // the later one first: what is known of the past cannot change
    ["Wmo", 70, "20.00"],
    ["Wlz", 70, "24.44"],
  ];
  for (const [law, back, rate] of caps) {
    const cap = { law, kind: "informal", since: day(back), rate: `${rate} EUR/h` };
    await ledger.submit(REGISTERS, "set_cap", cap, { signers: [CITY] });
  }
  for (const [who, as] of Object.entries(OFFICERS)) {
    await ledger.submit(REGISTERS, "appoint", { who, until: day(-100) }, { as });
  }
  const entitle = () => {
    const args = { type: "parent", who: COURT, since: today(), until: day(-100) };
    return ledger.submit(MANDATES, "entitle", args, { as: CITY, signers: [COURT] });
  };
  await entitle().catch(entitle); // midnight may have come between
  const parent = { id: "M1", type: "parent", holder: "holder.d", agent: "parent.d" };
  const terms = { scope: "approve", since: day(3000), until: day(-100), may_pass_on: false };
  const by = { as: COURT };
  await ledger.submit(MANDATES, "attest", { ...parent, ...terms, evidence: "11".repeat(32) }, by);
  await ledger.submit(MANDATES, "revoke", { id: "M1", from_day: day(20), reason: "end" }, by);
  for (const [id, law, amount, rate] of [
    ["A", "Wlz", "30000 EUR", "22.50 EUR/h"],
    ["B", "Wmo", "10000 EUR", "20.73 EUR/h"],
    ["D", "Wlz", "30000 EUR", "21.00 EUR/h"],
  ]) {
    const holder = `holder.${id.toLowerCase()}`;
    const policies = { any_period: true, short: "full", late: "reject", hours: "cut" };
    const budget = { id, holder, law, amount, since: day(100), before: day(-100), ...policies };
    await ledger.submit(CARE, "grant", budget);
    await agreement(id.toLowerCase(), rate);
  }
}

async function grantSight(party) {
  const key = (name) => ["--key", `${name}=${stage.path(name, "keys/governance.key")}`];
  const args = [`party=${party}`, `contract=${CARE}`, "place=*", `until=${day(-100)}`];
  const flags = args.flatMap((arg) => ["--arg", arg]);
  const said = await stage.run("proposal", "new", "action", "sight_grant", ...flags, ...key("ville"));
  await stage.run("proposal", "vote", /proposal (\d+)/i.exec(said)[1], "yes", ...key("energie"));
}

async function agreement(who, rate) {
  const [holder, paper] = [`holder.${who}`, { id: `AG-${who}`, no: 1, since: day(50) }];
  const sealed = { ...paper, type: "agreement", seal: who.repeat(64) };
  await ledger.submit(DOCUMENTS, "register", sealed, { as: holder });
  const terms = { kind: "informal", rate, functions: ["personal_care"], top_up: who === "b" };
  await ledger.submit(DOCUMENTS, "agree", { ...paper, ...terms, holder, caregiver: `carer.${who}` });
}

async function newClaim(page) {
  await page.press("care.hours");
  await page.press("care.file.other");
}

/** Lines are days back, and hours as they are typed; `more` is typed into the first. */
async function enterClaim(page, [since, last], lines, more = {}) {
  await page.enter("arg.since", typed(since));
  await page.enter("care.field.last_day", typed(last));
  await page.enter("care:arg.handed_over", typed(0));
  for (const [index, [back, hours]] of lines.entries()) {
    if (index > 0) await page.press("forms.add");
    const fields = { "arg.day": typed(back), "care.field.hours": hours, ...(index === 0 && more) };
    for (const [key, text] of Object.entries(fields)) {
      await page.enter(within(row(page, index + 1), page.t(key)), text);
    }
  }
  await page.press("forms.check");
}

async function approved(page) {
  await newClaim(page);
  const lines = [[36, "10,25"], [29, "10,5"], [22, "10,75"], [15, "10:15"], [8, "10 h 30"]];
  await enterClaim(page, [40, 5], lines);
  const hours = within(row(page, 1), page.t("care.field.hours"));
  await complains(hours, /10:15 or 10:25/);
  await stage.audit(page, "care-file");
  await page.enter(hours, "10:15");
  await page.press("forms.check");
  await shows(page, { "care.claimed": "1175.63", "care.paid": "1175.63" });
  await stage.audit(page, "care-review");
  for (const leave of [() => page.goBack(), () => page.press("shell.back"), () => page.reload()]) {
    await leave();
    await page.control("forms.check").click();
    await shows(page, { "care.claimed": "1175.63" });
  }
  stage.ok("the claim's lines survive the browser's Back, the page's Back and a reload");
  await sign(page, "submit");
  await page.press("shell.back");
  await shows(page, { "care.budget.spent": "1175.63" });
  await balances({ "avail A": "28824.37", "held A": "0.00", "spent A": "1175.63" });
  stage.ok("A: 52.25 hours at 22.50 are 1175.63, and 28824.37 is left");
}

async function cut(page) {
  const deposit = { ref: "own-1", holder: "holder.b", amount: "5 EUR" };
  await ledger.submit(CARE, "pay_in", deposit, { as: PAYER });
  await newClaim(page);
  const lines = [[30, "4"], [26, "4"], [21, "4"], [20, "5"], [15, "5"]];
  await again([page], () => enterClaim(page, [40, 5], lines));
  await page.sees("forms.would_pass");
  await stage.withoutLeader(async () => {
    await page.press("confirm");
    await receipt(page);
  });
  await stage.audit(page, "care-filed");
  await page.press("care.read");
  const { decided } = await first(CARE, "claim", ["AG-b/1/1"]);
  await page.sees("care.can.object", { day: termEnd(page, decided, 6) });
  await shows(page, { "care.claimed": "456.06", "care.paid": "447.30", "care.own": "5.00" });
  await shows(page, { "care.unpaid": "3.76", "care:code.R10": "8.76" });
  await page.press("care.days");
  await expect(page.locator("details tbody tr", { hasText: page.t("care.days.capped") })).toHaveCount(3);
  await stage.audit(page, "care-letter");
  await balances({ "spent B": "447.30", "deposit holder.b": "0.00", "payable carer.b": "452.30" });
  assert.equal(`${(await first(CARE, "reason", ["AG-b/1/1", "R10"])).amount}`, "8.76 EUR");
  stage.ok("B, without the leader: 447.30 of 456.06, R10 8.76, own money 5.00, unpaid 3.76");
}

async function cured(parent, holder) {
  await parent.sees("care.for.lapsed");
  await parent.go("#/care/file/holder.d");
  await parent.enter("care:arg.agreement_id", "AG-d");
  await parent.enter("care:arg.budget_id", "D");
  const more = { "care:arg.rate": "21", "care:arg.care": "personal_care" };
  const lines = [36, 29].map((back) => [back, "10"]);
  await again([parent], () => enterClaim(parent, [40, 20], lines, more));
  await parent.sees("forms.would_fail");
  await parent.sees("care:cure.R17");
  await parent.sees("care:choice.care.personal_care");
  await stage.audit(parent, "care-turned-away");
  await balances({ "avail D": "30000.00", "payable carer.d": "0.00" });

  await holder.press("care.tab.mandates");
  await holder.sees("care.mandate.ended");
  await holder.press("mandates:event.attest");
  await holder.enter("mandates:arg.agent", "parent.d");
  await holder.enter("arg.since", typed(20));
  await holder.enter("mandates:arg.until", typed(-100));
  await stage.audit(holder, "care-give");
  await send(holder, "attest");
  await holder.press("shell.back");
  await holder.getByText(holder.t("care.mandate.runs"), { exact: true }).waitFor();
  await stage.audit(holder, "care-mandates");

  await parent.reload();
  await send(parent, "submit");
  await parent.press("care.read");
  await parent.sees("care.said.approved");
  await parent.press("shell.back");
  await shows(parent, { "care.budget.spent": "420.00" });
  await expect(parent.locator("main")).not.toContainText(parent.t("care.agreements.none"));
  await stage.audit(parent, "care-representative");
  const { status, mandate } = await first(CARE, "claim", ["AG-d/1/1"]);
  const { id } = await first(MANDATES, "latest", ["holder.d", "parent.d"]);
  assert.deepEqual([status, mandate], ["approved", id]);
  await balances({ "avail D": "29580.00", "payable carer.d": "420.00" });
  stage.ok("D: turned away with R17, nothing moved; after the mandate the draft is paid 420.00");

  await holder.press("care.end");
  await send(holder, "revoke");
  assert.equal((await first(MANDATES, "attestation", [id])).state, "revoked");
  await holder.go("#/care/claim/AG-b%2F1%2F1");
  await holder.sees("care.unknown");
  stage.ok("the holder ends the mandate; another's claim is not shown to her");
}

async function objected(page) {
  await newClaim(page);
  await again([page], () => enterClaim(page, [4, 1], [[3, "4"]], { "care:arg.rate": "25" }));
  await sign(page, "submit");
  await page.press("care.read");
  await page.sees("care.said.rejected");
  await shows(page, { "care:code.R09": "100.00", "care.paid": "0.00" });
  await page.press("care:event.object");
  await sign(page, "object");
  await page.go("#/care");
  await shows(page, { "care.budget.held": "90.00" });
  await stage.audit(page, "care-overview");
  await balances({ "avail A": "28734.37", "held A": "90.00" });
  stage.ok("a claim at another rate is refused with R09; the objection sets 90.00 aside");
}

async function decide(proposer, confirmer, claim, hours, pay) {
  await proposer.go(`#/care/propose/${encodeURIComponent(claim)}`);
  if (hours) {
    await proposer.enter("care.field.hours", hours);
    await stage.audit(proposer, "care-propose");
  }
  await proposer.enter("care:arg.grounds", "As the agreement says");
  await proposer.press("forms.check");
  await sign(proposer, "propose");
  await confirmer.go(`#/care/confirm/${encodeURIComponent(claim)}`);
  await shows(confirmer, { "care:arg.pay": pay });
  await sign(confirmer, "confirm");
  if (hours) await stage.audit(confirmer, "care-confirmed");
}

async function decided(a, b) {
  const proposer = await open("officer.z1", "fr");
  const confirmer = await open("officer.g1", "nl");
  await decide(proposer, confirmer, "AG-a/2/1", "3", "67.50");
  await a.go("#/care/claim/AG-a%2F2%2F1");
  await a.sees("care.said.revised");
  await shows(a, { "care.paid": "67.50", "care.unpaid": "32.50" });
  await balances({ "avail A": "28756.87", "held A": "0.00", "payable carer.a": "1243.13" });
  stage.ok("two officers allow three of the four hours: revised, 67.50");

  if (stage.options.full) await dismissed(b, proposer, confirmer);
  await close(proposer, confirmer);
}

async function dismissed(b, proposer, confirmer) {
  await b.press("care:event.object");
  await sign(b, "object");
  await decide(proposer, confirmer, "AG-b/1/1", undefined, "0.00");
  await b.press("shell.back");
  await b.sees("care.said.upheld");
  await shows(b, { "care.paid": "447.30", "care.own": "5.00", "care.unpaid": "3.76" });
  await balances({ "spent B": "447.30", "held B": "0.00", "payable carer.b": "452.30" });
  stage.ok("B: the objection to the highest rate is dismissed");
}

async function amended(holder) {
  await ledger.submit(CARE, "amend", { id: "A", amount: "6000 EUR" });
  await holder.go("#/care");
  const card = holder.locator(".card", { hasText: holder.t("care.budget", { holder: "holder.a" }) });
  await expect(card).toContainText("€4,756.87");
  stage.ok("after a cut the holder sees what is left of the lower amount");
}

/** What is off the main way: a claim that is held. */
async function byways(holder) {
  const stay = { holder: "holder.a", what: "admission", since: day(44), until: day(42) };
  await ledger.submit(REGISTERS, "note", stay);
  await holder.go("#/care");
  await newClaim(holder);
  await enterClaim(holder, [45, 41], [[43, "2"]]);
  await sign(holder, "submit");
  await holder.press("care.read");
  await holder.sees("care:cure.R19");
  await shows(holder, { "care.waiting": "45.00" });
  await stage.audit(holder, "care-held");
  await holder.press("care:event.withdraw");
  await sign(holder, "withdraw");
  await holder.press("shell.back");
  await holder.press("care.again");
  await holder.enter("care:arg.handed_over", typed(0));
  await holder.enter("arg.day", typed(45));
  await send(holder, "submit");
  await balances({ "held A": "0.00", "payable carer.a": "1288.13" });
  assert.equal((await first(CARE, "claim", ["AG-a/3/2"])).status, "approved");
  stage.ok("a held claim is withdrawn and filed again");
}

async function way(given) {
  stage = given;
  await deploy();
  await masterData();
  const office = await open(OFFICE, "nl");
  const a = await open("holder.a", "en");
  await approved(a);
  const b = await open("holder.b", "nl");
  await cut(b);
  const [d, parent] = [await open("holder.d", "fr"), await open("parent.d", "de")];
  await cured(parent, d);
  await close(d, parent);
  await objected(a);
  await decided(a, b);
  await amended(a);
  if (stage.options.full) await byways(a);
  await close(b);
  await anyEvent(stage, a, "holder.a");
  await office.reload();
  await signedByTwo(stage, office, "holder.a");
}

await play(way, {
  options: { full: { type: "boolean" } },
  lab: ["--zone", ZONE, ...PARTIES.map((party) => `--manager=${party}`)],
});
