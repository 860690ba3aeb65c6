// The carer's way in the pages: mandate, claim, refusal with its reason, objection, decision and
// payment. The claims are worked examples, moved to the weeks before today: approved (A), cut by a
// highest rate that changes within the period (B), turned away because a parent's authority has
// ended and cured by a mandate (D). --full adds what is off that way.
// The command only deploys, and enters what the offices keep in their registers.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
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
const link = (page, name) => page.getByRole("link", { name, exact: true });

/** For screens that were walked by the Tab key before: the focus jumps, except with --full. */
async function again(pages, work) {
  if (stage.options.full) return work();
  const walking = pages.map((page) => page.reach);
  for (const page of pages) {
    page.reach = async (target) => {
      const control = page.control(target);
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

/** Each word of words.tsv stands beside exactly this amount, as the page's language writes it. */
async function shows(page, amounts) {
  for (const [key, digits] of Object.entries(amounts)) {
    const money = new Intl.NumberFormat(page.lang, { style: "currency", currency: "EUR" });
    const label = key.includes(" ") ? key : page.t(key);
    const code = key.startsWith("care:code.") ? `(${key.slice(-3)})` : "";
    const literal = `${label} ${code} ${money.format(digits)}`.replace(/[.()]/g, "\\$&");
    await page.sees(new RegExp(`^\\s*${literal.replace(/\s+/g, "\\s*")}`));
  }
}

/** Signs what is under review; the receipt must be that of this event, with this end. */
async function sign(page, action, end = "accepted") {
  await page.press("forms.sign");
  await page.sees(`forms.${end}`);
  const { outcome } = await ledger.explain(await receipt(page));
  assert.deepEqual([outcome.action, outcome.end], [action, end]);
}

async function send(page, action) {
  await page.press("forms.check");
  await sign(page, action);
}

async function deploy() {
  const parties = [OFFICE, CITY, COURT, PAYER, ...Object.keys(OFFICERS), ...PEOPLE];
  for (const party of parties) await stage.party(party);
  for (const name of ["mandates", "documents", "care-office", "care"]) {
    const whole = readFileSync(join(stage.root, `contracts/${name}.rules`), "utf8");
    const [text] = whole.split('\ntest "'); // its own tests are dated
    const early = `${text.replace("effective 2026-01-01", "effective 2019-01-01")}\n`;
    const own = early.replace(/\w+\.\w+/g, (word) => RENAMED[word] ?? word);
    await stage.run("contract", "deploy", stage.scratch(`${name}.rules`, own));
  }
  // The pages must pick the register that the care contract uses.
  await stage.run("contract", "deploy", join(stage.root, "contracts/mandates.rules"));
  // Only to check the results: no party may read the accounts `held` and `spent`.
  ledger = await stage.ledger(OFFICE, await stage.officer());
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
  for (const [id, law, amount] of [
    ["B", "Wmo", "10000 EUR"],
    ["D", "Wlz", "30000 EUR"],
  ]) {
    const holder = `holder.${id.toLowerCase()}`;
    const policies = { any_period: true, short: "full", late: "reject", hours: "cut" };
    const budget = { id, holder, law, amount, since: day(100), before: day(-100), ...policies };
    await ledger.submit(CARE, "grant", budget);
  }
}

async function grantSight(party) {
  const key = (name) => ["--key", `${name}=${stage.path(name, "keys/governance.key")}`];
  const args = [`party=${party}`, `contract=${CARE}`, "place=*", `until=${day(-100)}`];
  const flags = args.flatMap((arg) => ["--arg", arg]);
  const said = await stage.run("propose", "action", "sight_grant", ...flags, ...key("ville"));
  await stage.run("vote", /proposal (\d+)/i.exec(said)[1], "yes", ...key("energie"));
}

/** `audit`: this is the first time that these screens are seen. */
async function agreement(holder, office, who, rate, audit) {
  const paper = stage.scratch(`agreement-${who}.txt`, `The agreement with carer.${who}\n`);
  await holder.press("documents:event.register");
  await holder.enter("documents:arg.id", `AG-${who}`);
  await holder.enter("arg.since", typed(50));
  await holder.upload("care.paper", paper);
  if (audit) await stage.audit(holder, "care-register");
  await send(holder, "register");
  const salt = readFileSync((await holder.saved("care.salt")).path);
  const hash = createHash("sha256").update("concordat/document/v1\n").update(salt);
  const { seal } = await first(DOCUMENTS, "document", [`AG-${who}`]);
  assert.deepEqual(Buffer.from(seal), hash.update(readFileSync(paper)).digest());

  await office.press("shell.back");
  if (audit) await office.sees(`AG-${who}`).then(() => stage.audit(office, "care-fund"));
  await office.press("care.agree");
  await office.enter("arg.caregiver", `carer.${who}`);
  await office.choose("arg.kind", "informal");
  await office.enter("documents:arg.rate", rate);
  await office.enter("forms.row", "personal_care");
  await office.press(who === "b" ? "forms.yes" : "forms.no");
  if (audit) await stage.audit(office, "care-agree");
  await send(office, "agree");
  await holder.press("shell.back");
}

async function grant(office) {
  await office.press("care:event.grant");
  await office.enter("care:arg.grant.id", "A");
  await office.enter("arg.holder", "holder.a");
  await office.choose("care:arg.law", "Wlz");
  await office.enter("arg.since", typed(100));
  await office.enter("care.field.last_day", typed(-100));
  await office.enter("arg.amount", "30.000,-");
  await office.press("forms.yes");
  const policies = { short: "full", late: "reject", hours: "cut" };
  for (const [name, word] of Object.entries(policies)) {
    await office.choose(`care:arg.${name}`, word);
  }
  await send(office, "grant");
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
  await page.press("care.file.of");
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

async function cut(page, payer) {
  await payer.press("care:event.bank_received");
  await payer.enter("care:arg.ref", "own-1");
  await payer.enter("arg.who", "holder.b");
  await payer.enter("arg.amount", "5");
  await send(payer, "bank_received");
  await page.press("care.file.of");
  const lines = [[30, "4"], [26, "4"], [21, "4"], [20, "5"], [15, "5"]];
  await again([page], () => enterClaim(page, [40, 5], lines));
  await page.sees("forms.would_pass");
  await stage.withoutLeader(async () => {
    await page.press("forms.sign");
    await receipt(page);
  });
  await stage.audit(page, "care-filed");
  await page.press("care.read");
  const { decided } = await first(CARE, "claim", ["AG-b/1/1"]);
  await page.sees("care.can.object", { day: termEnd(page, decided, 6) });
  await shows(page, { "care.claimed": "456.06", "care.paid": "447.30", "care.own": "5.00" });
  await shows(page, { "care.unpaid": "3.76", "care:code.R10": "8.76" });
  await page.press("care.days");
  await stage.audit(page, "care-letter");
  await balances({ "spent B": "447.30", "deposit holder.b": "0.00", "payable carer.b": "452.30" });
  assert.equal(`${(await first(CARE, "reason", ["AG-b/1/1", "R10"])).amount}`, "8.76 EUR");
  stage.ok("B, without the leader: 447.30 of 456.06, R10 8.76, own money 5.00, unpaid 3.76");
}

async function cured(parent, holder) {
  await parent.sees("care.for.none");
  await parent.press("care.file.for");
  await parent.enter("care:arg.agreement_id", "AG-d");
  await parent.enter("care:arg.budget_id", "D");
  const more = { "care:arg.rate": "21", "care:arg.care": "personal_care" };
  const lines = [36, 29].map((back) => [back, "10"]);
  await again([parent], () => enterClaim(parent, [40, 20], lines, more));
  await parent.sees("forms.would_fail");
  await sign(parent, "submit", "rejected");
  await parent.press("care.read");
  await parent.sees("care.can.again", { day: termEnd(parent, day(20), 6) });
  await shows(parent, { "care:code.R17": "420.00" });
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
  await receipt(parent);
  await parent.press("care.again");
  await send(parent, "submit");
  await parent.press("care.read");
  await parent.sees("care.said.approved");
  await parent.press("shell.back");
  await shows(parent, { "care.for.spent": "420.00" });
  assert.equal(await parent.getByText(parent.t("care.status.turned_away")).count(), 0);
  await stage.audit(parent, "care-representative");
  const { status, mandate } = await first(CARE, "claim", ["AG-d/1/2"]);
  const { id } = await first(MANDATES, "latest", ["holder.d", "parent.d"]);
  assert.deepEqual([status, mandate], ["approved", id]);
  await balances({ "avail D": "29580.00", "payable carer.d": "420.00" });
  stage.ok("D: turned away with R17, nothing moved; after the mandate attempt 2 is paid 420.00");

  await holder.press("care.end");
  await send(holder, "revoke");
  assert.equal((await first(MANDATES, "attestation", [id])).state, "revoked");
  await holder.go("#/care/claim/AG-b%2F1%2F1");
  await holder.sees("care.unknown");
  stage.ok("the holder ends the mandate; another's claim is not shown to her");
}

async function objected(page) {
  await page.press("care.file.of");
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

async function decide(proposer, confirmer, hours, pay) {
  await proposer.press("care.propose");
  if (hours) {
    await proposer.enter("care.field.hours", hours);
    await stage.audit(proposer, "care-propose");
    await proposer.press("forms.check");
  }
  await sign(proposer, "propose");
  await proposer.press("shell.back");
  await proposer.sees("care.decide.second");
  await confirmer.reload();
  await confirmer.sees("care.decide.second");
  if (hours) await stage.audit(confirmer, "care-waiting");
  await confirmer.press("care.confirm");
  await shows(confirmer, { "care:arg.pay": pay });
  await sign(confirmer, "confirm");
  if (hours) await stage.audit(confirmer, "care-confirmed");
  await confirmer.press("shell.back");
  await confirmer.sees("care.decide.none");
}

async function decided(a, b) {
  const proposer = await open("officer.z1", "fr");
  await proposer.sees("care.no_grant");
  for (const party of Object.keys(OFFICERS)) await grantSight(party);
  await proposer.press("shell.again");
  const confirmer = await open("officer.g1", "nl");
  await decide(proposer, confirmer, "3", "67.50");
  await a.press(link(a, "AG-a/2/1"));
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
  await proposer.reload();
  await decide(proposer, confirmer, undefined, "0.00");
  await b.press("shell.back");
  await b.sees("care.said.upheld");
  await shows(b, { "care.paid": "447.30", "care.own": "5.00", "care.unpaid": "3.76" });
  await balances({ "spent B": "447.30", "held B": "0.00", "payable carer.b": "452.30" });
  stage.ok("B: the objection to the highest rate is dismissed");
}

async function paid(payer) {
  const owed = { "carer.a ": "1243.13", "carer.b ": "452.30", "carer.d ": "420.00" };
  await payer.press("shell.back");
  await shows(payer, { ...owed, "care.total": "2115.43" });
  await payer.press("care:event.bank_order");
  await send(payer, "bank_order");
  await balances({ under_way: "2115.43", "payable carer.a": "0.00" });
  for (const [who, amount] of Object.entries(owed)) {
    await payer.press("shell.back");
    await payer.sees("care.pay.due.none");
    if (who === "carer.a ") await stage.audit(payer, "care-pay");
    await payer.press("care.pay.book");
    await payer.enter("care:arg.ref", `bank-${who}`);
    await send(payer, "bank_paid");
    const entry = await first(CARE, "bank_entry", [`bank-${who.trim()}`]);
    assert.deepEqual([entry.who, `${entry.amount}`], [who.trim(), `-${amount} EUR`]);
  }
  await balances({ under_way: "0.00", bank: "2110.43" });
  const carer = await open("carer.b", "fr");
  await shows(carer, { "care.mine.owed": "0.00", "care.mine.ordered": "0.00" });
  await carer.sees("452,30 €");
  await stage.audit(carer, "care-caregiver");
  await close(carer);
  stage.ok("1243.13, 452.30 and 420.00 are ordered and booked; the caregiver sees it");
}

async function amended(holder, office) {
  await office.press("shell.back");
  await office.press("care:event.amend");
  await office.enter("arg.amount", "6 000");
  await stage.audit(office, "care-amend");
  await send(office, "amend");
  await balances({ "granted A": "-6000.00", "avail A": "4756.87" });
  await office.press("shell.back");
  const listed = await office.getByRole("row", { name: /holder\.a/ }).innerText();
  assert.deepEqual(listed.match(/[\d.]+,\d\d/g), ["6.000,00", "4.756,87"]);
  await stage.audit(office, "care-budgets");
  await holder.go("#/care");
  const card = await holder.locator(".card", { hasText: "Budget A" }).innerText();
  assert.deepEqual(card.match(/€[\d,.]+/g), ["€1,243.13", "€0.00"]);
  await holder.sees("care.budget.unknown", { funder: OFFICE });
  stage.ok("after a cut the office sees the new amounts, and the holder no outdated one");
}

/** What is off the main way: a claim that is held, an order withdrawn. */
async function byways(holder, payer) {
  const stay = { holder: "holder.a", what: "admission", since: day(44), until: day(42) };
  await ledger.submit(REGISTERS, "note", stay);
  await holder.go("#/care");
  await holder.press("care.file.of");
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
  await holder.enter("arg.day", typed(45));
  await send(holder, "submit");
  await balances({ "held A": "0.00", "payable carer.a": "45.00" });
  assert.equal((await first(CARE, "claim", ["AG-a/3/2"])).status, "approved");

  await payer.press("shell.back");
  await payer.press("care:event.bank_order");
  await send(payer, "bank_order");
  await payer.press("shell.back");
  await payer.press("care.pay.recall");
  await sign(payer, "bank_withdraw");
  await payer.press("shell.back");
  await shows(payer, { "carer.a ": "45.00" });
  stage.ok("a held claim is withdrawn and filed again; an order is withdrawn");
}

async function way(given) {
  stage = given;
  await deploy();
  await masterData();
  const office = await open(OFFICE, "nl");
  const a = await open("holder.a", "en");
  await a.sees("care.budget.none");
  await grant(office);
  await agreement(a, office, "a", "22,50", true);
  await approved(a);
  const [b, payer] = [await open("holder.b", "nl"), await open(PAYER, "en")];
  await again([b, office], () => agreement(b, office, "b", "€ 20,73"));
  await cut(b, payer);
  const [d, parent] = [await open("holder.d", "fr"), await open("parent.d", "de")];
  await again([d, office], () => agreement(d, office, "d", "21"));
  await cured(parent, d);
  await close(d, parent);
  await objected(a);
  await decided(a, b);
  await paid(payer);
  await amended(a, office);
  if (stage.options.full) await byways(a, payer);
  await close(b, payer);
  await anyEvent(stage, a, "holder.a");
  await office.reload();
  await signedByTwo(stage, office, "holder.a");
}

await play(way, {
  options: { full: { type: "boolean" } },
  lab: ["--zone", ZONE],
  strictReads: false,
});
