// `deploy/demo care` from the invitation to the payment: in Dutch, on phones, by keyboard, under
// strict reads, each role with its own passkey. Nobody types an identifier.
// Corrections, recoveries and budgets follow, unless it is run with --until-paid.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { confirmBookings, decide as decideEntry } from "./bank_entries.mjs";
import { choosePerson } from "./cases_steps.mjs";
import { expect } from "./expect.mjs";
import { comeBack, signUp, step } from "./journey.mjs";
import { PATIENCE_MS } from "./lab.mjs";
import { play } from "./stage.mjs";

const [CARE, DOCUMENTS] = ["rijnstad.pgb", "rijnstad.overeenkomsten"];
const RECOVERY = "rijnstad.terugvordering";
const [NOOR, DAAN, AUNT] = ["p-7c41e9", "p-b20d58", "p-40c8d2"];
const [BRAM, LINDE] = ["z-c3376f", "z-82be14"];
const [OFFICE, PAYER] = ["rijnstad.zorgkantoor", "rijnstad.betaalkantoor"];
const DUTCH = { lang: "nl", zone: "Europe/Amsterdam" };

let stage;

const as = (party) => ({ profile: stage.path(`as-${party}`, "profile.json") });
const enter = (role) => signUp(stage, stage.story.roles[role], DUTCH);
const euros = (value) => new Intl.NumberFormat("nl", { style: "currency", currency: "EUR" }).format(value);
const dutch = (iso, style) => new Date(iso).toLocaleDateString("nl", { timeZone: "UTC", ...style });
const dayName = (iso) => dutch(iso, { weekday: "long", day: "numeric", month: "long" });
const dayOf = (month, no) => `${month.slice(0, 8)}${`${no}`.padStart(2, "0")}`;
const textOf = (pdf) => execFileSync("pdftotext", ["-layout", pdf, "-"], { encoding: "utf8" });
const box = (page, day) => page.getByRole("checkbox", { name: dayName(day), exact: true });

function linkBeside(page, hasText, key) {
  const items = page.locator("li, tr, .care-item").filter({ hasText });
  return items.locator("a", { hasText: page.t(key) }).first();
}

async function rowsOf(party, contract, table) {
  const lines = (await stage.run("row", "list", contract, table, as(party))).trim().split("\n");
  return lines.filter(Boolean).map((line) => JSON.parse(line));
}

const balanceOf = async (account, party) =>
  Number(/-?\d+\.\d\d(?= EUR)/.exec(await stage.run("account", "show", `${CARE}/${account}`, as(party))));

/** Also waits until names have replaced all pseudonyms. */
async function look(page, name) {
  await page.waitForFunction(
    () => !document.querySelector(".waiting") && !/\b[pz]-[0-9a-f]{6}\b|rijnstad\.(?!example)\w/.test(document.querySelector("main").innerText),
  );
  await step(stage, page, `care-${name}`);
}

async function home(page) {
  await page.go("#/");
  await page.openService();
}

async function sign(page, name) {
  await page.sees("forms.would_pass");
  await look(page, `${name}-review`);
  await page.press("confirm");
  await page.sees("forms.accepted");
}

async function send(page, name) {
  await look(page, name);
  await page.press("forms.check");
  await sign(page, name);
}

/** The address is read from the QR code of the printed letter. */
async function byLetter(party) {
  const pdf = stage.scratch("letter.pdf");
  await stage.run("party", "invite", party, "--as", "ville.officer", "--pdf", pdf, "--lang", "nl");
  execFileSync("pdftoppm", ["-png", "-singlefile", "-r", "120", pdf, pdf]);
  const address = `${execFileSync("zbarimg", ["-q", "--raw", "--nodbus", `${pdf}.png`])}`.trim();
  return signUp(stage, { address }, DUTCH);
}

async function usualMonth(mother, father) {
  await father.press("care.check");
  await father.sees("care.forecast");
  await comeBack(mother);
  await mother.sees("care.budget.lasts");
  await look(mother, "01-start");
  await mother.control("care.check").click();
  await mother.sees("care.forecast");
  await look(mother, "02-check");
  await mother.control("care.sign.submit").click();
  await mother.sees("care.done.submit");
  await mother.sees("care.status.approved");
  await look(mother, "03-filed");
  stage.ok("after signing in, a usual month takes two taps and the passkey");

  await father.press("care.sign.submit");
  await father.sees("care.already");
  await expect(father.locator("main")).not.toContainText("REPLAY");
  await look(father, "03-already");
  await report(father, "Dit waren toch twee zaterdagen?");
  stage.ok("the second parent learns that the hours are approved, and reports a mistake");
}

async function report(parent, text) {
  await parent.press("care:event.report_mistake");
  await parent.enter("care:arg.report_mistake.grounds", text);
  await parent.press("forms.check");
  await parent.press("care.report.sign");
  await parent.sees("care:event.report_mistake.next");
  await look(parent, "report");
}

async function agreement(mother, office) {
  const paper = stage.scratch("overeenkomst.txt", "Zorgovereenkomst met Bram\n");
  await home(mother);
  await mother.press("documents:event.register");
  await mother.enter("care.label", "Vrijdagen"); // another holder's agreement has this label
  await mother.enter("arg.since", dutch(stage.story.months[0], { dateStyle: "long" }));
  await mother.upload("care.paper", paper);
  await send(mother, "04-register");
  const salt = readFileSync((await mother.saved("care.salt")).path);
  const hash = createHash("sha256").update("concordat/document/v1\n").update(salt);
  const seal = hash.update(readFileSync(paper)).digest("hex");
  assert.ok((await rowsOf(OFFICE, DOCUMENTS, "document")).some(({ row }) => row.seal === seal));

  await office.sees("Noor de Vries");
  await look(office, "05-office");
  await office.press("documents:event.agree");
  await office.choose("arg.caregiver", "Bram Jansen");
  await office.choose("arg.kind", "informal");
  await office.enter("documents:arg.rate", "20");
  await office.choose("forms.row", "Begeleiding");
  await office.press("forms.add");
  await office.choose(office.getByRole("combobox", { name: office.t("forms.row", { no: 2 }) }), "Verpleging");
  await office.enter("care.field.monthly", "6");
  await send(office, "06-agree");
  stage.ok("an agreement is registered under a label in use, and approved from the work list");
}

async function handOver(bram, { isAbove = false } = {}) {
  await bram.press("forms.check");
  await bram.control("care.sign.hand_over").waitFor();
  if (isAbove) await bram.sees("care.hours.above");
  await bram.press("care.sign.hand_over");
  await bram.sees("care.done.hand_over");
}

async function approve(parent) {
  await parent.press("care.sign.submit");
  await parent.sees("care.done.submit");
}

async function firstMonth(bram, mother) {
  const [month] = stage.story.months;
  await bram.sees("care.todo.send");
  await look(bram, "07-caregiver");
  await bram.press("care.hours.for");
  await bram.choose("care.period", month);
  await bram.enter("care.hours.usual", "3,30");
  for (const no of [10, 17, 18]) await bram.press(box(bram, dayOf(month, no)));
  await bram.press("forms.check");
  await bram.sees("forms.which");
  await bram.enter("care.hours.usual", "3");
  for (const leave of [() => bram.goBack(), () => bram.press("shell.back"), () => bram.reload()]) {
    await bram.control("forms.check").click();
    await bram.control("care.sign.hand_over").waitFor();
    await bram.sees(euros(180));
    await leave();
    await expect(box(bram, dayOf(month, 18))).toBeChecked();
    await bram.sees("care.hours.total", { hours: "9 uur", count: 3 });
  }
  await look(bram, "08-calendar");
  await handOver(bram);
  await look(bram, "09-sent");

  await home(mother);
  await mother.press("care.check");
  await mother.press("care:event.send_back");
  await mother.choose("care:arg.why", "days");
  await send(mother, "10-send-back");
  await home(bram);
  await bram.sees("care:choice.why.days");
  await bram.press(bram.locator("h3 a"));
  await handOver(bram);
  await home(mother);
  await mother.press("care.check");
  await mother.sees(euros(180));
  await home(bram);
  await bram.press("care.hours.for");
  await bram.choose("care.period", month);
  await bram.press(box(bram, dayOf(month, 18)));
  await handOver(bram);
  await mother.press("care.sign.submit"); // on the page that shows the earlier hours
  await mother.sees("care.changed");
  await mother.press("care.changed.show");
  await mother.sees(euros(120));
  await approve(mother);
  stage.ok("ticked days survive Back and a reload; they are sent back, corrected and approved");
}

async function refusedInPart(bram, mother, father) {
  const [first, month] = stage.story.months;
  const copied = new Date(Date.parse(dayOf(first, 17)) + 28 * 864e5).toISOString().slice(0, 10);
  await home(bram);
  await bram.press("care.hours.for");
  await bram.press("care.hours.copy");
  await bram.sees("care.hours.total", { hours: "6 uur", count: 2 });
  await expect(box(bram, copied)).toBeChecked();
  await bram.press(box(bram, dayOf(month, 25)));
  await bram.press("care.hours.exceptions");
  const day = dayName(dayOf(month, 25));
  const textbox = (name) => bram.getByRole("textbox", { name, exact: true });
  const nursing = textbox(bram.t("care.hours.other.field", { care: "Verpleging", day }));
  await bram.enter(textbox(day), "4:30");
  await bram.enter(nursing, "4:30");
  await bram.press("forms.check");
  await bram.sees("care.hours.other.range");
  await bram.enter(nursing, "1");
  await bram.sees("care.hours.above");
  await look(bram, "11-copied");
  await handOver(bram, { isAbove: true });

  await home(mother);
  await mother.press("care.check");
  await mother.sees("care:code.R11");
  await mother.sees("care.hours.other", { day, hours: "1 uur", care: "Verpleging" });
  await look(mother, "12-cut");
  await approve(mother);
  await home(bram);
  await bram.press(bram.locator("h3 a").first());
  await bram.sees("care:code.R11");
  await expect(bram.control("care:event.object")).toHaveCount(0);
  await look(bram, "13-why");

  await father.go("#/");
  await father.press(father.getByRole("link", { name: euros(90) }));
  await father.sees("care.status.approved_cut");
  await father.sees("care.payout.due", { amount: euros(120) });
  await look(father, "14-letter");
  await father.press("care:event.object");
  await father.choose("care:arg.ground", "needed");
  await send(father, "15-object");
  stage.ok("a copied month with extra hours is cut by 90.00, and the second parent objects");
}

async function decide(first, second) {
  await first.sees("Daan Visser");
  await look(first, "16-work-list");
  await first.press(linkBeside(first, "Noor de Vries", "care:event.propose"));
  await first.sees("care:choice.ground.needed");
  await first.enter("care.field.hours", "3");
  await first.enter("care:arg.grounds", "Drie uur was nodig");
  await send(first, "17-propose");
  await home(second);
  await second.press(linkBeside(second, "Noor de Vries", "care:event.confirm"));
  await sign(second, "18-confirm");
  await second.sees("care.status.revised");
  for (const contract of [CARE, DOCUMENTS, RECOVERY]) {
    await first.go(`#/cases/${contract}/check`);
    await first.sees("cases.valid");
  }
  await first.go(`#/cases/${CARE}`);
  await first.sees("care:view.decided");
  await look(first, "18-decided");
  stage.ok("two officers allow three of the hours");
}

/** An order that is withdrawn first: the advice of the next one must still list its claims. */
async function failedOrder(mother) {
  const submit = (event, ...args) =>
    stage.run("submit", CARE, event, "--as", PAYER, ...["batch=A", ...args].map((arg) => `--arg=${arg}`), as(PAYER));
  await submit("bank_order", "way=pay", `due=${stage.story.months[2]}`, `whom=["${BRAM}"]`);
  await submit("bank_withdraw", `who=${BRAM}`);
  await home(mother);
  await mother.sees("care.payout.failed", { amount: euros(180) });
}

function checkAdvice(text) {
  assert.match(text, /Noor de Vries.*\s6:00\s.*120,00/);
  assert.match(text, /Noor de Vries.*\s9:00\s.*180,00/);
  assert.match(text, /Totaal\s.*300,00/);
}

/** The job carries the names and accounts of all clients. */
async function listStaysAtItsInstitution(payer) {
  const origins = new Set();
  payer.on("request", (request) => {
    if (request.url().includes("/desk/")) origins.add(new URL(request.url()).origin);
  });
  async function fails() {
    const message = payer.getByText(payer.t("problem.job_away"));
    await payer.press("community.orders.look");
    await expect(message).toBeHidden();
    await expect(async () => {
      await payer.clock.fastForward(10_000); // the page retries for 30 seconds
      await expect(message.or(payer.control("community.order"))).toBeVisible({ timeout: 1000 });
    }).toPass({ timeout: PATIENCE_MS });
    assert.deepEqual([...origins], [stage.url()]);
    await expect(message).toBeVisible();
    await payer.clock.setSystemTime(Date.now());
  }
  // The clock reads 1970 while it is installed, and a form that appears then keeps that date.
  await payer.control("community.order").waitFor();
  await payer.clock.install();
  const busy = { status: 429, json: { reason: "BUSY" } };
  await payer.route(`${stage.url()}/desk/bank-export`, (route) => route.fulfill(busy));
  await fails();
  await payer.unrouteAll();
  await stage.kill("ville");
  await payer.press("community.orders.look");
  await expect(payer.control("community.order")).toBeVisible({ timeout: PATIENCE_MS });
  assert.deepEqual([...origins], [stage.url()]);
  await stage.start("ville");
  stage.ok("with her gateway busy or its node down, the list goes to no other institution");
}

async function pay(bram, mother) {
  const payer = await enter("payer");
  await payer.go(`#/bank/${CARE}`);
  await payer.control("bank.do.pay.sum").waitFor();
  await look(payer, "19-payer");
  await payer.press("bank.do.pay.sum");
  await payer.sees(euros(300));
  await listStaysAtItsInstitution(payer);
  await payer.press("community.orders.look");
  await payer.press("community.order");
  const xml = readFileSync((await payer.saved("bank.download")).path, "utf8");
  assert.match(xml, />300\.00<\/InstdAmt>(?:(?!InstdAmt).)*Bram Jansen/s);
  await step(stage, payer, "care-20-bank-file");
  await home(mother);
  await mother.sees("care.payout.ordered", { amount: euros(180) });

  await payer.go(`#/cases/${CARE}`);
  await payer.press(linkBeside(payer, "CT", "care:event.advice"));
  await payer.press("forms.check");
  const all = textOf((await payer.saved("community.save.file")).path);
  checkAdvice(all);
  assert.match(all, /Zorggroep De Linde/);
  await look(payer, "21-advice");

  await payer.go(`#/bank/${CARE}/statement`);
  await payer.upload("community.statement", statementOf(xml));
  await confirmBookings(payer);
  await step(stage, payer, "care-22-statement");
  for (const page of [mother, bram]) {
    await home(page);
    await page.sees("care.payout.paid", { amount: euros(180) });
  }
  const own = textOf((await bram.saved("care.advice")).path);
  checkAdvice(own);
  assert.doesNotMatch(own, /Linde|Bakker/);
  await look(bram, "23-paid");
  await bram.go("#/my/account");
  await bram.reload(); // the list of his accounts is cached for a minute
  await bram.sees("care.posting", { holder: "Noor de Vries", hours: "6 uur" });
  await look(bram, "24-account");
  stage.ok("300.00 is in the bank file and the advice, and both sides see it paid");
  return { payer, iban: /<IBAN>(\w+)/.exec(xml)[1] };
}

/** The bank's MT940 statement for a file of transfers. */
function statementOf(xml) {
  const day = new Date().toISOString().slice(2, 10).replaceAll("-", "");
  const entries = [...xml.matchAll(/<EndToEndId>(.*?)<.*?"EUR">(.*?)</gs)].flatMap(
    ([, id, sum], no) => [`:61:${day}D${sum.replace(".", ",")}NTRFEREF//B${no}`, `:86:/EREF/${id}/`],
  );
  const [iban, total] = [/<IBAN>(\w+)/, /<CtrlSum>([\d.]+)/].map((it) => it.exec(xml)[1]);
  const head = [":20:1", `:25:${iban}`, ":28C:1", `:60F:C${day}EUR${total.replace(".", ",")}`];
  return stage.scratch("afschrift.sta", [...head, ...entries, `:62F:C${day}EUR0,00`, "-"].join("\n"));
}

/** Funding, a fee and a repaid recovery on the account that care and recoveries share. */
async function sharedAccount({ payer, iban }) {
  const later = Date.now() + 3 * 86_400_000; // today's payouts are on another statement
  const day = new Date(later).toISOString().slice(2, 10).replaceAll("-", "");
  const [debtor] = /p-[0-9a-f]{6}/.exec(await stage.run("row", "list", RECOVERY, "recovery", as(PAYER)));
  const lines = [":20:2", `:25:${iban}`, ":28C:2", `:60F:C${day}EUR0,00`];
  lines.push(`:61:${day}C9000,00NTRFNONREF//F0000001`, ":86:voorschot");
  lines.push(`:61:${day}C5,00NTRFNONREF//F0000002`, `:86:${debtor}`);
  lines.push(`:61:${day}D7,00NCHGNONREF//F0000003`, `:62F:C${day}EUR8998,00`, "-");
  const entry = (value) => payer.getByRole("row", { name: euros(value) });
  async function book() {
    await payer.sees("community.equal");
    await confirmBookings(payer);
  }
  await payer.upload("community.statement", stage.scratch("gedeeld.sta", lines.join("\n")));
  await payer.press(payer.getByRole("checkbox", { name: RECOVERY }));
  await decideEntry(payer, entry(5), { who: debtor, option: RECOVERY });
  await decideEntry(payer, entry(9000), { kind: "community.own.treasury" });
  await book();
  await step(stage, payer, "care-22-shared-account");
  await payer.upload("community.statement", stage.scratch("opnieuw.sta", lines.join("\n")));
  await payer.press("bank.bookings");
  await decideEntry(payer, entry(9000), { kind: "community.own.funding" });
  await book();
  const balance = (account) => stage.run("account", "show", account, as(PAYER));
  assert.match(await balance(`${CARE}/office_money[funding]`), /9000\.00 EUR/);
  assert.match(await balance(`${CARE}/office_money[fees]`), /-7\.00 EUR/);
  assert.match(await balance(`${RECOVERY}/bank`), /-5\.00 EUR/);
  stage.ok("one statement serves care and recoveries; funding is booked and corrected");
}

/** De Linde owes more than its new claims: the bank has taken back a payment that was refunded. */
async function setOff({ payer }, linde) {
  const credit = euros(await balanceOf(`payable[${LINDE}]`, PAYER));
  const booked = `booked=${new Date().toISOString().slice(0, 10)}`;
  const book = (event, ...args) =>
    stage.run("submit", RECOVERY, event, "--as", PAYER, ...[booked, ...args].map((arg) => `--arg=${arg}`), as(PAYER));
  for (const event of ["bank_received", "bank_paid"]) await book(event, `ref=${event}`, `who=${LINDE}`, "amount=9000 EUR");
  await book("bank_returned", "ref=back", "of=bank_received");
  await payer.go(`#/bank/${CARE}/pay`);
  const record = payer.control("bank.set_off.record").or(payer.control("community.order"));
  await expect(record).toBeVisible();
  // A direct debit takes the debt after the preview, so the set-off is not signed.
  const order = (event, ...args) =>
    stage.run("submit", RECOVERY, event, "--as", PAYER, "--arg=batch=race", ...args.map((arg) => `--arg=${arg}`), as(PAYER));
  await order("bank_order", "way=collect", booked.replace("booked", "due"), `whom=["${LINDE}"]`);
  await payer.press(record);
  await payer.sees("outbox.changed");
  await order("bank_withdraw", `who=${LINDE}`);
  await payer.press("community.orders.look");
  await payer.press(record);
  await payer.sees("community.recorded");
  await payer.context().close();
  await home(linde);
  const item = linde.locator(".care-item").filter({ hasText: "met uw schuld verrekend" });
  const settled = item.filter({ has: linde.getByRole("button", { name: linde.t("care.advice") }) });
  await expect(settled).toContainText(credit);
  const advice = await linde.saved(settled.getByRole("button"));
  assert.match(textOf(advice.path), /Verrekend met uw schuld/);
  await linde.context().close();
  stage.ok("the payer's page sets a recovery off, and the caregiver sees it with its advice");
}

/** Daan's claim falls under another budget from the 15th. */
async function splitClaim([first, second]) {
  const change = dayOf(stage.story.months[0], 15);
  const submit = (event, ...args) =>
    stage.run("submit", CARE, event, "--as", OFFICE, ...args.map((arg) => `--arg=${arg}`), as(OFFICE));
  const terms = ["any_period=false", "short=partial", "late=hold", "hours=cut", "amount=5000 EUR"];
  await submit("amend", "id=B-1042", "amount=9000 EUR", `before=${change}`);
  await submit("grant", "id=B-1045", `holder=${DAAN}`, "law=Wlz", `since=${change}`, "before=2039-01-01", ...terms);
  await first.go(`#/cases/${CARE}`);
  await first.press(linkBeside(first, "Daan Visser", "care:event.split_claim"));
  await first.enter("care:arg.split_claim.no", "7");
  await first.enter("care:arg.budget_id", "B-1045");
  await first.enter("care:arg.grounds", "Nieuw budget vanaf de 15e");
  await send(first, "45-split");
  await second.go(`#/cases/${CARE}`);
  await second.press("care:event.confirm_split");
  await second.sees("Nieuw budget vanaf de 15e");
  await second.sees("care:account.spent.out"); // not the sum of both budgets' transfers, which is twice the amount
  await sign(second, "45-split-confirm");
  assert.ok((await balanceOf("spent[B-1045]", OFFICE)) > 0);
  stage.ok("two officers move the later days of a claim to another budget");
}

async function removeDay(first, second) {
  await home(first);
  await first.press(linkBeside(first, "Daan Visser", "care:event.propose"));
  await first.enter("care.field.hours", "0");
  await first.press("forms.check");
  await first.sees("care.propose.reason");
  await first.enter("care:arg.grounds", "Die dag was de opvang dicht");
  await send(first, "33-remove-day");
  await home(second);
  await second.press(linkBeside(second, "Daan Visser", "care:event.confirm"));
  await second.sees("Die dag was de opvang dicht");
  await sign(second, "33-confirm");
  const daan = await byLetter(DAAN);
  await daan.go("#/");
  await daan.press(daan.getByRole("link", { name: euros(144) }));
  await expect(daan.locator(".code:visible")).toHaveText([daan.t("care.review.refused") + euros(144)]);
  await daan.sees("Die dag was de opvang dicht");
  await look(daan, "34-reason");
  await daan.context().close();
  stage.ok("the letter gives the officers' reason for the 144.00 that they refuse");
}

/** Changes the first day in a filled form. Both officers see `effect` before they sign. */
async function correct([first, second], name, { hours, reason, effect }) {
  await expect(first.field("care.field.hours")).toHaveValue("3:00");
  await first.enter("care.field.hours", hours);
  await first.enter("care:arg.correct_claim.grounds", reason);
  await look(first, `${name}-form`);
  await first.press("forms.check");
  await first.sees(effect);
  await look(first, `${name}-first`);
  await first.press("care.correct.sign");
  await first.sees("forms.accepted");
  await home(second);
  await look(second, `${name}-work-list`);
  await second.press("care:event.confirm_correction");
  await expect(second.locator(".review .notice")).toContainText(effect);
  await look(second, `${name}-second`);
  await second.press(second.getByRole("button", { name: second.t("care:event.confirm_correction") }));
  await second.sees("forms.accepted");
}

/** De Linde's two claims, at 48.00 an hour, have gone to the bank. */
async function corrections(officers, mother) {
  const [first] = officers;
  const [earlier, later] = stage.story.months.map((month) => dutch(month, { month: "long", year: "numeric" }));
  const claimOf = (page, month, name) => page.getByRole("link", { name: `${month} · ${name}` });
  const left = await balanceOf("avail[B-1041]", OFFICE);
  await home(first);
  await expect(first.locator("tr").filter({ hasText: first.t("care:event.decline_report") })).toContainText("Zorggroep De Linde");
  await look(first, "35-reports");
  await first.press("care:event.decline_report");
  await first.sees("Dit waren toch twee zaterdagen?");
  await first.enter("care:arg.grounds", "Alle zaterdagen kloppen");
  await first.press("forms.check");
  await first.press(first.getByRole("button", { name: first.t("care:event.decline_report") }));
  await first.sees("forms.accepted");
  await mother.go("#/");
  await mother.sees("care.news.declined", { period: later });
  await expect(mother.getByRole("link", { name: mother.t("care.news.declined", { period: later }) })).toContainText("De Linde");
  await home(mother);
  await mother.press(claimOf(mother, later, "Zorggroep De Linde"));
  await mother.sees("Alle zaterdagen kloppen");
  await look(mother, "36-declined");
  await report(mother, "De eerste zaterdag was 5 uur");

  const more = first.t("care.change.more", { amount: euros(96) });
  const payable = await balanceOf(`payable[${LINDE}]`, LINDE); // Daan's claim was decided later
  await home(first);
  await first.press("care:event.correct_claim");
  await correct(officers, "37-up", { hours: "5", reason: "Twee uur te weinig ingevuld", effect: more });
  assert.equal(await balanceOf(`payable[${LINDE}]`, LINDE), payable + 96);

  const less = first.t("care.change.less", { amount: euros(24) });
  const claims = await rowsOf(OFFICE, CARE, "claim");
  const filers = await rowsOf(OFFICE, CARE, "filer");
  const filed = filers.find((it) => it.key[1] === "claim" && it.row.who === stage.story.roles["second parent"].party);
  const { row } = claims.find((it) => it.key[0] === filed.key[0]);
  await first.go(`#/cases/${CARE}`);
  const listed = first.locator("tr").filter({ hasText: dutch(row.from, { dateStyle: "long" }) });
  const paid = listed.filter({ hasText: "Noor" }).filter({ hasText: euros(Number.parseFloat(row.paid)) });
  await first.press(first.actionIn(paid, "care:event.correct_claim"));
  await correct(officers, "38-down", { hours: "2:30", reason: "Half uur eerder opgehaald", effect: less });

  const now = await balanceOf("avail[B-1041]", OFFICE);
  assert.equal(now.toFixed(2), (left - 96 + 24).toFixed(2));
  const linde = await byLetter(LINDE);
  await home(mother);
  for (const [page, other] of [[mother, "Zorggroep De Linde"], [linde, "Noor de Vries"]]) {
    await page.go("#/");
    await page.press(page.getByRole("link", { name: page.t("care.news.corrected", { period: later }) }));
    await page.sees(more);
    if (page === mother) await page.sees("Twee uur te weinig ingevuld");
    await page.sees("care.payout.due", { amount: euros(96) });
    await home(page);
    await look(page, page === mother ? "39-parent" : "39-caregiver");
    if (page === mother) await expect(page.locator(".figure strong")).toHaveText(euros(now));
    await page.press(claimOf(page, earlier, other));
    await page.sees("care.said.corrected");
    if (page === mother) await page.sees("Half uur eerder opgehaald");
    await page.sees("care.payout.excess", { amount: euros(24) });
    await look(page, page === mother ? "40-parent-letter" : "40-caregiver-letter");
  }
  await mother.sees(euros(now));
  for (const hidden of [euros(now), "Half uur eerder"]) await expect(linde.locator("main")).not.toContainText(hidden);
  await home(mother);
  await mother.press(claimOf(mother, later, "Zorggroep De Linde"));
  await mother.sees("care.report.corrected");
  stage.ok(`paid claims are corrected by +96.00 and -24.00; the parent sees why, and ${now} left`);
  return linde;
}

async function recover(first, second) {
  const open = async () => {
    await first.go(`#/cases/${CARE}`);
    await first.press("care:event.recover");
  };
  await open();
  await expect(first.field("arg.amount")).toHaveValue(/^24\b/);
  await first.choose("care-recovery:arg.debtor", "Noor de Vries");
  await first.choose("care-recovery:arg.why", "error");
  await first.enter("arg.amount", "25");
  await first.press("forms.check");
  await first.sees("te veel is betaald");
  await first.press("forms.change");
  await first.enter("arg.amount", "24");
  await send(first, "41-recovery");
  await second.go(`#/cases/${RECOVERY}`);
  await second.press("care-recovery:event.decide");
  await second.press("forms.yes");
  await send(second, "41-recovery-decision");
  await open();
  await first.sees("care.recover.done");
  stage.ok("two officers ask back the overpaid 24.00, and no more");
}

async function budgets(office, parents) {
  await home(office);
  await office.press("care:title");
  await office.press("care:event.budgets");
  const columns = ["care:arg.grant.id", "arg.holder", "care:arg.law", "arg.amount", "arg.since", "arg.before"];
  const list = [columns.map((key) => office.t(key)).join(";"), `B-1043;${DAAN};Wmo;1.200,50;15-1-2040;15-1-2041`];
  await office.upload(office.locator("input[type=file]"), stage.scratch("budgetten.csv", list.join("\r\n")));
  await office.press("forms.check");
  await office.press("confirm");
  await office.sees("community.recorded");
  await look(office, "25-import");
  await office.press("shell.back");
  await office.press("care:event.grant");
  await choosePerson(office, "arg.holder", "Daan Visser");
  await office.press(office.getByRole("radio", { name: "Zvw" }));
  const typed = { amount: "30.000,-", since: "15-1-2040", last_day: "31-12-2040" };
  for (const [name, text] of Object.entries(typed)) await office.enter(`arg.${name}`, text);
  await send(office, "25-grant");
  await office.press("shell.back");
  for (const text of [euros(1200.5), euros(30000), "31 december 2040"]) await office.sees(text);
  await look(office, "26-budgets");
  await office.press(linkBeside(office, "Noor de Vries", "care:event.amend"));
  await office.enter("care:arg.amend.amount", "6000");
  await send(office, "27-amend");
  const [left] = /\d+\.\d\d(?= EUR)/.exec(await stage.run("account", "show", `${CARE}/avail[B-1041]`, as(OFFICE)));
  const texts = [];
  for (const page of parents) {
    await home(page);
    await page.sees("care.budget.runs_out");
    await page.sees("care.recovery");
    await page.sees("care.payout.paid");
    await look(page, "28-after-cut");
    await expect(page.locator(".figure strong")).toHaveText(euros(left));
    texts.push(await page.locator("main").innerText());
  }
  assert.equal(texts[0], texts[1]);
  stage.ok(`budgets are imported; after a cut both parents see the ledger's ${left}`);
  return left;
}

async function predictedRefusal(mother, left) {
  const spent = `amount=${(6000 - left).toFixed(2)} EUR`;
  await stage.run("submit", CARE, "amend", "--as", OFFICE, "--arg=id=B-1041", "--arg", spent, as(OFFICE));
  await mother.press(linkBeside(mother, "Els Bakker", "care.hours"));
  await mother.press("care.hours.copy");
  await mother.sees("care.hours.total");
  await mother.press("forms.check");
  await mother.sees("care:code.R14");
  const primary = mother.locator("main .primary").filter({ visible: true });
  await expect(primary).toHaveText([mother.t("forms.change")]);
  await look(mother, "29-refusal");
  stage.ok("after a predicted refusal, the primary button changes the claim");
}

/** Els's month is under review on the mother's screen. Its days from the 15th get a new budget. */
async function twoBudgets(mother) {
  const change = dayOf(stage.story.months[1], 15);
  const submit = (event, ...args) =>
    stage.run("submit", CARE, event, "--as", OFFICE, ...args.map((arg) => `--arg=${arg}`), as(OFFICE));
  await submit("amend", "id=B-1041", "amount=9000 EUR", `before=${change}`);
  const terms = ["any_period=false", "short=partial", "late=hold", "hours=cut", "amount=5000 EUR"];
  await submit("grant", "id=B-1044", `holder=${NOOR}`, "law=Wlz", `since=${change}`, "before=2040-01-01", ...terms);
  await mother.reload();
  await mother.press("forms.check");
  await mother.sees("care.split");
  await mother.sees("care.forecast");
  await look(mother, "29-two-budgets");
  await approve(mother);
  const lines = await rowsOf(OFFICE, CARE, "line");
  const claims = (await rowsOf(OFFICE, CARE, "claim")).filter(({ key }) => key[0].includes("Na school"));
  const parts = claims.filter(({ row }) => row.from === stage.story.months[1]);
  assert.deepEqual(parts.map(({ row }) => `${row.budget} ${row.status}`), ["B-1041 approved", "B-1044 approved"]);
  const days = parts.map((claim) => lines.filter(({ key }) => key[0] === claim.key[0]));
  assert.deepEqual(days.map((some) => [...new Set(some.map(({ key }) => key[1] < change))]), [[true], [false]]);
  const left = [await balanceOf("avail[B-1044]", OFFICE), await balanceOf("avail[B-1041]", OFFICE)];
  await home(mother);
  await expect(mother.locator(".figure strong")).toHaveText(left.map(euros));
  await look(mother, "29-both-budgets");
  stage.ok("a month in which a budget ends is approved once, and each budget pays its own days");
}

async function inAdvance(mother, aunt) {
  const day = dutch(new Date(Date.now() + 40 * 864e5), { dateStyle: "long" });
  await mother.press("care.end");
  await mother.enter("mandates:arg.revoke.from_day", day);
  await send(mother, "41-end-later");
  await mother.press("shell.back");
  const leila = mother.locator(".care-item").filter({ hasText: "Leila Amrani" });
  await expect(leila).toContainText(mother.t("care.mandate.ends_on", { day }));
  await mother.press("mandates:event.attest");
  await mother.press(mother.getByRole("link", { name: "Noor de Vries" }));
  await mother.choose("mandates:arg.agent", "Leila Amrani");
  await mother.enter("arg.since", day);
  await send(mother, "42-give-later");
  await mother.press("shell.back");
  await expect(leila.locator(".badge")).toHaveText(["coming", "runs"].map((it) => mother.t(`care.mandate.${it}`)));
  await look(mother, "43-in-advance");

  await aunt.press("care.tab.mandates");
  const running = aunt.locator(".care-item").filter({ hasText: aunt.t("care.mandate.ends_on", { day }) });
  await expect(running.locator(".badge")).toHaveText(aunt.t("care.mandate.runs"));
  await aunt.press(running.getByRole("link"));
  await send(aunt, "44-resign");
  await home(aunt);
  await aunt.sees("care.for.coming", { day });
  stage.ok("a mandate runs until its revocation's day, and one entered in advance waits for its own");
}

async function delegate(mother) {
  await home(mother);
  await mother.press("care.tab.mandates");
  await mother.press("mandates:event.attest");
  await mother.sees("care.give.whom");
  await look(mother, "30-for-whom");
  await mother.press(mother.getByRole("link", { name: "Noor de Vries" }));
  await mother.choose("mandates:arg.agent", "Leila Amrani");
  assert.doesNotMatch(await mother.field("mandates:arg.agent").innerText(), /Daan/);
  await mother.choose("mandates:arg.scope", "view");
  await send(mother, "31-delegate");
  await mother.press("shell.back");
  await mother.sees("care.end", { agent: "Leila Amrani" });
  await look(mother, "32-mandates");
  const aunt = await byLetter(AUNT);
  await aunt.sees("care.budget", { holder: "Noor de Vries" });
  await expect(aunt.control("care.hours")).toHaveCount(0);
  stage.ok("a relative who may only view sees the budget, and no action");
  await inAdvance(mother, aunt);
}

async function test(given) {
  stage = given;
  const mother = await byLetter(stage.story.roles.parent.party);
  const father = await enter("second parent");
  await usualMonth(mother, father);
  const office = await enter("office");
  await agreement(mother, office);
  const bram = await byLetter(BRAM);
  await firstMonth(bram, mother);
  await refusedInPart(bram, mother, father);
  const officers = [await enter("officer"), await enter("second officer")];
  await decide(...officers);
  await failedOrder(mother);
  const bank = await pay(bram, mother);
  if (stage.options["until-paid"]) return;
  await removeDay(...officers.toReversed());
  assert.deepEqual(await rowsOf("rijnstad.gemeente", CARE, "claim"), [], "the city reads the office's claims");
  const linde = await corrections(officers, mother);
  await recover(...officers);
  await sharedAccount(bank);
  await setOff(bank, linde);
  await splitClaim(officers);
  for (const page of officers) await page.context().close();
  await predictedRefusal(mother, await budgets(office, [mother, father]));
  await twoBudgets(mother);
  await delegate(mother);
}

await play(test, { story: "care", options: { "until-paid": { type: "boolean" } } });
