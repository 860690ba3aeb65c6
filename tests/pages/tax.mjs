// A taxpayer and her tax office, in French, each with her own key.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { confirmBookings, decide } from "./bank_entries.mjs";
import { choosePerson, cosign, link, rowLink, rowsOf, signAndReturn, submit } from "./cases_steps.mjs";
import { showsDues } from "./dues.mjs";
import { expect } from "./expect.mjs";
import { signUp, step } from "./journey.mjs";
import { ROOT, zoneFarFromMidnight } from "./lab.mjs";
import { officeAdds } from "./newcomer.mjs";
import { play } from "./stage.mjs";

const HOME = "#/cases/taxes.annecy";
const REFERENCE = "RF86 TF10 01";
const FRENCH = { lang: "fr" };
const ROLL = "N° de l’avis;Contribuable;Base d’imposition (€)\r\nOM-1;annecy.sci;1 500,00\r\n";
const BANK = `
import datetime, sys, play_bank
bank = play_bank.Bank(play_bank.iban("FR", 1))
debits = bank.take(sys.argv[1])
print(sum(debit.cents for debit in debits))
bank.receive(bank.entries[0].day, 8334, play_bank.iban("FR", 9), "${REFERENCE}")
bank.write(sys.argv[2])
later = bank.entries[0].day + datetime.timedelta(3)
bank.give_back(next(one for one in debits if one.cents == 99681), later, "AC04", fee=300)
bank.receive(later, 99681, play_bank.iban("FR", 8), "impots", "BENALI Omar")
bank.write(sys.argv[2] + ".later")`;

async function printed(page, control = "community.save.file") {
  const { path } = await page.saved(control);
  return execFileSync("pdftotext", [path, "-"], { encoding: "utf8" }).replace(/\s+/g, " ");
}

async function taxpayer(stage, page) {
  await page.sees("tax:task.pay");
  await page.sees("620,00 €");
  await step(stage, page, "tax-start");
  await page.press(link(page, /Taxe foncière/));
  for (const text of ["2 200,00 €", /31\s%/, REFERENCE]) await page.sees(text);
  await page.getByRole("img", { name: page.t("cases.scan") }).waitFor();
  await step(stage, page, "tax-bill");
  await page.press("tax:event.notice");
  await page.press("forms.check");
  const notice = await printed(page);
  for (const text of ["Léa Martin", "620,00", REFERENCE]) assert.ok(notice.includes(text), notice);
  await page.press("shell.back");
  stage.ok("the taxpayer sees amount and calculation; page and PDF have the same reference");

  await page.press("tax:event.spread");
  await page.choose("tax:arg.count", "6");
  await page.press("forms.check");
  await rowsOf(page, "cases.preview").nth(5).getByText("103,33").waitFor();
  await page.sees("dues.plan.transfer");
  await step(stage, page, "tax-instalments");
  await signAndReturn(page);
  await page.locator(".dues-transfer").getByText("103,34").waitFor();
  await page.press("tax:event.object");
  await page.enter("tax:arg.grounds", "La cave <b>n’est pas</b> habitable.");
  await step(stage, page, "tax-object");
  await submit(page);
  await page.sees("tax:choice.state.open");
  stage.ok("she chooses six instalments and objects");
}

async function debited(stage) {
  const page = await stage.signIn("annecy.c1002", { ...FRENCH, at: "#/" });
  const jobs = [];
  page.on("request", (request) => request.url().endsWith("/desk/dues") && jobs.push(request));
  const debit = ["debit", 99681, /Nous prélèverons 996,81\s€ le \d+.* se terminant par 0002/];
  await showsDues(page, "TF-1002", debit);
  await page.sees("home.nothing");
  await step(stage, page, "tax-debit-home");
  jobs.length = 0;
  await page.go(`${HOME}/mine/bill!TF-1002`);
  await page.sees("tax:view.calculation");
  await showsDues(page, "TF-1002", debit);
  await expect(page.locator(".dues-transfer")).toHaveCount(0);
  await step(stage, page, "tax-debit");
  await stage.party("annecy.c1009"); // a record that is not his
  const refreshed = page.waitForResponse("**/concordat.v1.Operator/Status");
  await page.evaluate(() => {
    const now = performance.now.bind(performance);
    performance.now = () => now() + 61_000;
  });
  await refreshed;
  await page.go("#/");
  await page.sees("home.nothing");
  await showsDues(page, "TF-1002", debit);
  assert.equal(jobs.length, 0, "neither another screen nor the minute's refresh runs the job again");
  await page.go(`${HOME}/mine/bill!TF-1002`);
  stage.ok("a taxpayer with a mandate is told of the debit, and has no task and no bank details");

  await page.route("**/desk/dues", (route) => route.fulfill({ status: 404, json: {} }));
  await page.reload();
  await showsDues(page, "TF-1002", ["unknown", 99681, page.t("dues.see_bill")]);
  await page.sees("dues.reason.unavailable");
  await expect(page.locator(".dues-transfer")).toHaveCount(0);
  await step(stage, page, "tax-unknown");
  await page.context().close();
  stage.ok("without the job, the page has the balance, guesses no method and says why");
}

async function objections(stage, office, page) {
  await link(office, /Léa Martin/).waitFor();
  await step(stage, office, "tax-office-start");
  await office.press(link(office, /Léa Martin/));
  await office.sees("<b>n’est pas</b>");
  await step(stage, office, "tax-objection");
  await office.press("tax:event.uphold");
  await office.enter("tax:arg.relieve.amount", "20");
  await office.enter("arg.reason", "Cave déduite");
  await office.press("forms.check");
  await cosign(stage, office, "annecy.controle", "tax-relief", async (signer) => {
    if (signer === office) return;
    const objection = signer.locator("h3", { hasText: signer.t("tax:view.objection") }).locator("+ .facts");
    await expect(objection).toContainText("<b>n’est pas</b>");
  });
  await page.sees("tax:choice.state.upheld");
  await page.locator(".dues-transfer").getByText("83,34").waitFor();
  const later = [10334, 10333, 10333, 10333, 10333].map((cents) => ["transfer", cents, `103,${cents % 100}`]);
  await showsDues(page, "TF-1001", ["transfer", 8334, /Merci de virer 83,34/], ...later);
  await step(stage, page, "tax-relieved");

  await office.go(HOME);
  await office.press(rowLink(office, /Inès Favre/));
  await office.press("tax:event.reject_objection");
  await office.enter("tax:arg.answer", "La taxe est due par le propriétaire au 1er janvier.");
  await submit(office);
  await office.go(HOME);
  await office.sees("tax:view.objections.empty");
  await step(stage, office, "tax-office");
  stage.ok("the office upholds one objection with the controller, and rejects another alone");
}

async function post(stage, office) {
  const task = (key) => office.locator(".tasks a", { hasText: office.t(key) });
  const args = ["id=OM-2", "payer=annecy.c1003", "kind=waste", `base_day=${stage.story.new_year}`, "base=1000 EUR"];
  await stage.run("submit", "taxes.annecy", "assess", "--as=annecy.fisc", ...args.map((arg) => `--arg=${arg}`));
  await office.go("#/");
  await task("letters.post").waitFor();
  await office.press(task("letters.write.notice"));
  await office.sees("letters.unwritten");
  await office.press("letters.write.notice");
  await office.getByRole("cell", { name: "OM-2" }).waitFor();
  await office.sees("OM-1: incomplet"); // the list lacks its payer's address
  await office.sees("letters.unwritten.help", { count: 1 });
  await step(stage, office, "tax-letters");
  assert.match(await printed(office, "letters.print"), /OM-2.*85,00.*TF-1001.*Surface mesurée/); // as corrected
  await office.press("letters.mark");
  await office.sees("letters.posted", { count: 2 });
  // The other three were paid after they had been written.
  await office.press(office.getByRole("button", { name: office.t("letters.outdated.renew", { count: 3 }) }));
  const renewed = office.getByRole("row", { name: /TF-1003/ }).filter({ hasText: office.t("archive.reissued") });
  await renewed.filter({ hasNotText: office.t("letters.outdated") }).waitFor();
  await office.getByText(office.t("letters.outdated.help")).waitFor({ state: "detached" });
  await step(stage, office, "tax-posted");
  stage.ok("a new notice is a task until it is written, and a letter until it is posted; outdated ones are renewed");
}

/** The file is as the mail service writes it, which tests/integration/apps/directory/mail_service.py checks. */
async function unsentMail(stage, office) {
  const task = (key) => office.locator(".tasks a", { hasText: office.t(key) });
  const folder = stage.path("directory", "@mailed", "taxes.annecy");
  const queued = Math.floor(Date.parse((await stage.json("status", { exit: null })).clock) / 1000) - 7200;
  const warnings = ["a", "b"].map((id) => ({ document: `warning-${id}`, kind: "account", who: "annecy.c1003", queued }));
  const ledger = stage.profile.ledger_id;
  const queue = { format: 1, ledger, waiting: 3, oldest_queued: queued, failing_since: queued, warnings };
  mkdirSync(folder, { recursive: true });
  writeFileSync(`${folder}/queue.json`, JSON.stringify(queue));
  await office.go("#/");
  await office.reload();
  await task("letters.mail.stuck").waitFor();
  await office.press(task("letters.warn"));
  await office.sees("letters.mail.help");
  await step(stage, office, "tax-unsent-mail");
  await office.press("letters.warn.done");
  await office.getByText(office.t("letters.warn.help")).waitFor({ state: "detached" });
  rmSync(`${folder}/queue.json`);
  stage.ok("delayed mail is a task, and so is an unsent warning until its recipient is told");
}

async function roll(stage, office) {
  await office.press("tax:tab.rates");
  await office.press("tax:event.set_rate");
  await office.press("tax:choice.waste");
  await office.enter("arg.since", stage.story.new_year);
  await office.enter("tax:arg.part", "8,5");
  await office.enter("tax:arg.free", "0");
  await office.press("forms.check");
  await office.sees("forms.replaced.before", { value: office.t("forms.replaced.none") });
  await cosign(stage, office, "annecy.conseil", "tax-rate");

  await office.go(HOME);
  await office.press("tax:tab.rates");
  await office.press("tax:event.set_rate");
  await office.press("tax:choice.land");
  await office.enter("arg.since", `${Number(stage.story.new_year.slice(0, 4)) + 2}-01-01`);
  await office.enter("tax:arg.part", "3,2");
  await office.enter("tax:arg.free", "200");
  await office.press("forms.check");
  await cosign(stage, office, "annecy.conseil", "tax-rate-replaced", async (page) => {
    await page.sees(/Jusque-là\s: 31(,0+)?\s%/);
    await page.sees(/Nouveau\s: 3,20*\s%/);
    assert.equal(await page.getByText(/Jusque-là/).count(), 1); // the allowance stays
  });
  stage.ok("both reviews of a new rate show the one that applies until then");

  const listed = stage.scratch("sci.csv", "party,name\nannecy.sci,SCI du Lac\n");
  await stage.run("directory", "store", "taxes.annecy", listed, "--merge", "--owner", "annecy.fisc");
  await office.go(HOME);
  await office.press("tax:event.import");
  await office.upload("tax:arg.list", stage.scratch("rôle.csv", ROLL));
  await office.press("tax:choice.waste");
  await office.enter("tax:arg.base_day", stage.story.new_year);
  await office.press("forms.check");
  await office.sees("cases.job.rows", { count: 1 });
  await step(stage, office, "tax-import");
  await office.press("confirm");
  await office.sees("community.recorded", { count: 1, all: 1 });
  await office.press("shell.back");
  await office.press("tax:event.notices");
  await office.enter("tax:arg.selection", stage.story.new_year);
  await office.press("forms.check");
  assert.match(await printed(office), /OM-1.*127,50.*Omar Benali.*a été rejetée/);
  await step(stage, office, "tax-print");
  await office.press("shell.back");
  stage.ok("it sets a rate for the whole year, imports a roll and prints the notices");
}

async function bank(stage, office, page) {
  await office.go(HOME.replace("cases", "bank"));
  await office.press("bank.do.collect.sum");
  await office.control("community.order").waitFor();
  const day = (ahead) => new Date(Date.now() + ahead * 864e5).toISOString().slice(0, 10);
  await office.enter("community.due", day(50));
  await office.press("community.orders.look");
  await office.press("community.order");
  await office.saved("bank.download");
  await office.press("shell.back");
  await office.press("bank.withdraw");
  await office.press("confirm");
  await office.sees("community.recorded");
  await office.go("#/");
  await office.press(office.locator(".tasks a", { hasText: office.t("bank.do.collect") }));
  await office.control("community.order").waitFor();
  await office.enter("community.due", day(5));
  await office.press("community.orders.look");
  await office.sees("bank.day.not_due");
  await office.reload();
  await office.control("community.order").waitFor();
  await office.enter("community.due", day(50));
  await office.press("community.orders.look");
  await office.press("community.order");
  const { path } = await office.saved("bank.download");
  await step(stage, office, "tax-debits");
  const statement = stage.scratch("relevé.xml");
  const options = { cwd: join(ROOT, "tests/lib"), encoding: "utf8" };
  const debited = execFileSync("/usr/bin/python3", ["-Bc", BANK, path, statement], options);
  assert.equal(Number(debited), 99681 + 48980 + 7905);

  await office.press("shell.back");
  await office.press("bank.reconcile");
  await office.upload("community.statement", statement);
  await office.sees("community.equal");
  await step(stage, office, "tax-statement");
  await confirmBookings(office);
  await rowsOf(page, "tax:view.payments").getByText("83,34").waitFor();
  await page.sees("516,66 €");
  await step(stage, page, "tax-paid");
  await office.go(`${HOME}/bills`);
  await rowsOf(office, "tax:view.bills").filter({ hasText: /Omar Benali.*Payé/ }).waitFor();
  await step(stage, office, "tax-bills");
  stage.ok("it collects by direct debit and books the statement; the taxpayer sees her payment");
}

async function correctTax(stage, office, page) {
  await page.press("tax:event.report_mistake");
  await page.enter("tax:arg.grounds", "La base est de 2 000 €.");
  await submit(page);
  await office.go(HOME);
  await office.press(rowLink(office, /Léa Martin/));
  await office.press("tax:event.correct_bill");
  await office.enter("tax:arg.base", "2000");
  await office.enter("arg.reason", "Surface mesurée");
  await office.press("forms.check");
  await cosign(stage, office, "annecy.controle", "tax-correction");
  await rowsOf(page, "tax:view.corrections").filter({ hasText: /Surface mesurée.*538,00/ }).waitFor();
  await page.sees("454,66 €");
  await step(stage, page, "tax-corrected");
  stage.ok("the taxpayer reports a mistake, and sees the corrected tax with its reason");
}

async function writeOff(stage, office, page) {
  await office.go(`${HOME}/bills`);
  await office.press(link(office, /Léa Martin/));
  await rowsOf(office, "bank:view.bank_entries").getByText("83,34").waitFor();
  await rowsOf(office, "person.history").filter({ hasText: "Surface mesurée" }).waitFor();
  await rowsOf(office, "person.history").filter({ hasText: /Paiement de l’avis.*-83,34/ }).waitFor();
  await office.locator(".totals").getByText("454,66").waitFor();
  await step(stage, office, "tax-person");
  await office.press(rowsOf(office, "tax:view.notices").getByRole("link", { name: "TF-1001" }));
  await office.sees("tax:view.plan");
  const dueDate = office.locator(".figure", { hasText: office.t("tax:field.due") });
  await expect(dueDate).toHaveCount(0); // her instalments have replaced it
  await office.press("bank:event.write_off");
  await office.enter("bank:arg.write_off.grounds", "Surendettement");
  await office.press("forms.check");
  await cosign(stage, office, "annecy.controle", "tax-write-off", async (signer) => {
    if (signer === office) return;
    await signer.sees(/^\d{4}-\d\d-\d\d\/1$/);
    await signer.locator(".card", { hasText: signer.t("cosign.case") }).getByText("Léa Martin").first().waitFor();
  });
  await rowsOf(page, "tax:view.write_offs").filter({ hasText: /Surendettement.*454,66/ }).waitFor();
  await page.locator(".dues-transfer").waitFor({ state: "detached" });
  await step(stage, page, "tax-written-off");
  await office.go(`${HOME}/bills`);
  await rowsOf(office, "tax:view.bills").filter({ hasText: /Léa Martin.*non-valeur/ }).waitFor();
  stage.ok("the office writes off the rest; she is no longer asked to pay, and the list says why");

  await office.go(`${HOME}/bills/bill!TF-1001`);
  await office.press("bank:event.write_off");
  await office.enter("arg.amount", "-50");
  await office.enter("bank:arg.write_off.grounds", "Erreur");
  await office.press("forms.check");
  await cosign(stage, office, "annecy.controle", "tax-write-off-reversed", async (signer) => {
    await signer.sees("tax:account.uncollectable.out");
    await step(stage, signer, "tax-write-off-reversal");
    const limit = signer.t("forms.replaced.after", { value: "404,66" });
    await expect(signer.locator("main")).not.toContainText(limit);
  });
  stage.ok("the review of a reversal does not present the contract's own total as a replaced amount");
}

async function returnedDebit(stage, office) {
  const row = (name) => office.getByRole("row", { name }).first();
  await office.go("#/bank/taxes.annecy/statement");
  await office.upload("community.statement", stage.scratch("relevé.xml.later"));
  await row(/Omar Benali.*Le compte est clôturé/).waitFor();
  await step(stage, office, "tax-return");
  await confirmBookings(office);
  await office.press("shell.back");
  await row(/Omar Benali TF-1002.*Le compte est clôturé.*Bloqué.*996,81/).waitFor();
  await step(stage, office, "tax-waiting");
  const omar = await stage.signIn("annecy.c1002", { ...FRENCH, at: "#/" });
  await showsDues(omar.locator(".tasks"), "TF-1002", ["transfer", 99681, /996,81.*Le compte est clôturé/]);
  await step(stage, omar, "tax-returned-home");
  const { path } = await office.saved("bank.failed.letter");
  assert.match(execFileSync("pdftotext", [path, "-"], { encoding: "utf8" }), /RF\d\d TF10 02/);
  await office.press("bank.reconcile");
  await row(/BENALI Omar.*Omar Benali TF-1002/).waitFor();
  await step(stage, office, "tax-suggestion");
  const audit = () => step(stage, office, "tax-entry");
  await decide(office, /BENALI Omar/, { who: "Benali", option: "TF-1002", audit });
  await confirmBookings(office);
  await office.press("shell.back");
  await office.locator(".figure", { hasText: /Rejets à traiter\s+0,00/ }).waitFor();
  await omar.sees("dues.say.nothing");
  await omar.context().close();
  stage.ok("a returned debit is on hold, a new notice asks for a transfer, and that settles it");
}

async function correctList(stage, office) {
  const list = readFileSync(join(ROOT, "apps/tax/demo/people.csv"), "utf8")
    .replace("18 avenue de Genève", "81 avenue de Genève")
    .replace("RUM-1003", "RUM-2003");
  await office.go("#/directory");
  await office.upload("directory.file", stage.scratch("people.csv", list));
  await office.press("directory.sign");
  await office.sees("directory.stored");
  await office.go(HOME);
  await office.press("tax:event.notices");
  await office.enter("tax:arg.selection", stage.story.new_year);
  await office.press("forms.check");
  assert.match(await printed(office), /18 avenue de Genève/);
  await choosePerson(office, "archive.recipient", "Omar Benali");
  await step(stage, office, "tax-reissue");
  await office.press("archive.reissue");
  await office.control("archive.reissue").waitFor({ state: "detached" });
  assert.match(await printed(office), /81 avenue de Genève/);

  const page = await stage.signIn("annecy.c1003", FRENCH);
  await page.press("accounts.review");
  await page.sees("RUM-2003");
  await page.sees("accounts.state.waiting");
  await page.context().close();
  const checker = await stage.signIn("annecy.controle", FRENCH);
  await checker.press("accounts.review");
  await checker.sees("accounts.lead.staff");
  await checker.press("accounts.confirm");
  await checker.sees("accounts.state.payable");
  await checker.context().close();
  await office.press("shell.back");
  stage.ok("it reissues a notice to a corrected address; the checker confirms a new mandate");
}

async function addTaxpayer(stage, office) {
  await office.go("#/people");
  await office.press("adding.title");
  await officeAdds(stage, office, "annecy.c1004", "adding.listed");
  await step(stage, office, "tax-newcomer");
  stage.ok("the office adds and invites a taxpayer, who gets the next number");
}

await play(
  async (stage) => {
    const page = await signUp(stage, stage.story.roles.taxpayer, { ...FRENCH, at: "#/" });
    await taxpayer(stage, page);
    await debited(stage);
    const office = await stage.signIn("annecy.fisc", { ...FRENCH, at: "#/" });
    await objections(stage, office, page);
    await roll(stage, office);
    await correctList(stage, office);
    await bank(stage, office, page);
    await correctTax(stage, office, page);
    await writeOff(stage, office, page);
    await returnedDebit(stage, office);
    await post(stage, office);
    await unsentMail(stage, office);
    await addTaxpayer(stage, office);
    await office.go(`${HOME}/check`);
    await office.sees("cases.valid");
  },
  { story: "tax", zone: zoneFarFromMidnight() }, // a rate cannot be set for last year
);
