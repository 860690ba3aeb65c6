// A manager changes her producers' accounts. Each is paid only after the checker's confirmation or
// seven undisputed days. A household's invoice stays as issued until the manager reissues it.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "./expect.mjs";
import { BUILD } from "./lab.mjs";
import { play } from "./stage.mjs";

const [CONTRACT, MANAGER, CHECKER] = ["solar.roq", "roq.office", "roq.treasurer"];
const CURATOR = "aunt";
const NAMES = ["Soleil", "Lea", "Confirms", "Checked", "Silent", "Disputes", "Unchanged"];
const [OFFICE, HOUSEHOLD, CONFIRMS, CHECKED, SILENT, DISPUTES, UNCHANGED] = NAMES.keys();
const DAY_S = 86_400;
const MONTH = new Date(Date.now() - 45 * DAY_S * 1000).toISOString().slice(0, 7);
const CLOCK = join(tmpdir(), "clock");
const ENVIRONMENT = {
  CLOCK,
  LD_PRELOAD: join(BUILD, "tests/faulty/wrong_clock.so"),
  ASAN_OPTIONS: `${process.env.ASAN_OPTIONS ?? ""}:verify_asan_link_order=0`,
};

const party = (member) => `${CONTRACT}.m${member}`;
const meter = (member) => `0990000000000${member}`;
const grouped = (iban) => iban.match(/.{1,4}/g).join(" ");
const rowOf = (page, member) => page.getByRole("row").filter({ hasText: NAMES[member] });
const textOf = (input) => execFileSync("pdftotext", ["-", "-"], { input }).toString();

function oldIban(member) {
  const account = `${member + 1}`.padStart(18, "0");
  return `DE${`${98n - (BigInt(`${account}131400`) % 97n)}`.padStart(2, "0")}${account}`;
}

const newIban = (member) => oldIban(member + 100);

function listFile(stage, { ibans = {}, street = "rue Haute" } = {}) {
  const rows = NAMES.map((name, member) => [
    member === OFFICE ? "organiser" : member,
    name,
    `1 ${member === HOUSEHOLD ? street : "rue du Pont"};12250;Roquefort`,
    `FR0000000000${member};00000000${member}`,
    member === OFFICE ? "" : meter(member),
    member > HOUSEHOLD ? "0.12;Exempt" : ";",
    ibans[member] ?? oldIban(member),
  ]);
  const heading = "member number;name;street;postcode;city;vat;register;meter;price;note;iban";
  return stage.scratch("members.csv", [heading, ...rows.map((row) => row.join(";")), ""].join("\n"));
}

async function closeMonth(stage) {
  const cwd = stage.path();
  const settings = ["--country=FR", "--zone=UTC", `--effective=${MONTH}-01`, "--title=Soleil"];
  await stage.run("community", "new", "roq", ...settings, { cwd });
  await stage.party(MANAGER);
  await stage.run("contract", "deploy", stage.path("roq/roq.rules"));
  const list = listFile(stage);
  await stage.run("community", "import", "members", CONTRACT, list);
  const lines = [["start", ...[1, 2, 3, 4, 5, 6].map((one) => `${meter(one)} (Wh)`)].join(";")];
  for (let at = new Date(MONTH); at.toISOString().startsWith(MONTH); at = new Date(+at + 900_000)) {
    lines.push(`${at.toISOString()};500${(at.getUTCHours() === 12 ? ";100" : ";0").repeat(5)}`);
  }
  const readings = stage.scratch("readings.csv", `${lines.join("\n")}\n`);
  await stage.run("community", "import", "readings", CONTRACT, readings, "--points", list, "--as", MANAGER);
  await stage.run("community", "close", CONTRACT, MONTH);
}

async function store(manager, file, review) {
  await manager.go("#/directory");
  await manager.upload("directory.file", file);
  await manager.sees("directory.preview");
  await review?.();
  await manager.press("directory.sign");
  await manager.sees("directory.stored", { count: NAMES.length });
}

async function makeBills(manager) {
  await manager.go(`#/community/${CONTRACT}/month/${MONTH}`);
  await manager.press("community.bills.make");
  await manager.sees("community.bills.documents", { count: 6 });
}

async function reissue(stage, manager) {
  const household = await stage.signIn(party(HOUSEHOLD), { at: `#/my/bills/${MONTH}/${CONTRACT}` });
  async function download() {
    await household.reload();
    return readFileSync((await household.saved("my.bill.pdf")).path);
  }
  const ledger = await stage.ledger(MANAGER);
  async function sealCount() {
    let count = 0;
    for await (const _ of ledger.rows("registry.directory", "issued")) count++;
    return count;
  }
  await makeBills(manager);
  assert.equal(await sealCount(), 6);
  const original = await download();
  assert.match(textOf(original), /rue Haute/);
  await store(manager, listFile(stage, { street: "rue Basse" }));
  assert.ok(original.equals(await download()), "the issued invoice has changed");
  await makeBills(manager);
  await manager.press("archive.reissue");
  await manager.sees("archive.reissued");
  assert.equal(await sealCount(), 7);
  assert.match(textOf(await download()), /rue Basse/);
  await household.context().close();
  stage.ok("invoices are sealed; a new address changes the download only after a reissue");
}

async function openAlert(stage, who, lang, alert) {
  const page = await stage.signIn(who, { lang });
  await page.sees(alert);
  await page.press("accounts.review");
  return page;
}

async function dispute(stage, member, lang) {
  const page = await openAlert(stage, party(member), lang, "accounts.alert.changed");
  for (const iban of [newIban(member), oldIban(member)]) await page.sees(grouped(iban));
  await page.sees("accounts.state.waiting");
  await stage.audit(page, "account-waiting");
  await expect(page.control("accounts.confirm")).toHaveCount(0);
  await page.press("accounts.dispute");
  await page.sees("accounts.state.disputed");
  return page;
}

/** `left` has the cause for each member who must not be paid. */
async function preview(manager, left) {
  await manager.go(`#/bank/${CONTRACT}/pay`);
  await manager.reload();
  await manager.sees("bank.own");
  const table = manager.getByRole("table", { name: manager.t("community.not_ordered") });
  await expect(table.locator("tbody tr")).toHaveCount(Object.keys(left).length);
  for (const [member, cause] of Object.entries(left)) {
    await expect(rowOf(table, member)).toContainText(manager.t(`bank.cause.${cause}`));
  }
}

async function pay(manager, ibans) {
  for (const iban of ibans) await manager.sees(grouped(iban));
  await manager.press("community.order");
  const file = readFileSync((await manager.saved("bank.download")).path, "utf8");
  const paid = [...file.matchAll(/<CdtrAcct>\s*<Id>\s*<IBAN>(\w+)/g)].map(([, iban]) => iban);
  assert.deepEqual(paid, ibans);
}

/** The gateway shows a payee her old account while the ledger holds the new one. */
async function falseDetails(stage) {
  const page = await stage.signIn(party(SILENT), { lang: "nl" });
  await page.route("**/desk/directory-*", async (route) => {
    const response = await route.fetch();
    const body = (await response.text()).replaceAll(newIban(SILENT), oldIban(SILENT));
    await route.fulfill({ response, body });
  });
  await page.press("accounts.review");
  await page.sees("accounts.unverified");
  await expect(page.control("accounts.confirm")).toHaveCount(0);
  await page.unrouteAll({ behavior: "ignoreErrors" });
  await page.context().close();
  stage.ok("details that differ from the ledger cannot be confirmed");
}

async function changeAccounts(stage, manager) {
  const changed = [CONFIRMS, CHECKED, SILENT, DISPUTES];
  const ibans = Object.fromEntries(changed.map((member) => [member, newIban(member)]));
  ibans[HOUSEHOLD] = newIban(DISPUTES);
  await store(manager, listFile(stage, { ibans, street: "rue Basse" }), async () => {
    const change = `${grouped(oldIban(SILENT))} → ${grouped(newIban(SILENT))}`;
    await expect(rowOf(manager, SILENT)).toContainText(change);
    for (const text of ["directory.waits", "directory.shared"]) await manager.sees(text);
    await manager.sees(`${grouped(newIban(DISPUTES))}: Lea, Disputes`);
    await stage.audit(manager, "list-changes");
  });
  await preview(manager, Object.fromEntries(changed.map((member) => [member, "waiting"])));
  await stage.audit(manager, "bank-waiting");
  await pay(manager, [oldIban(UNCHANGED)]);
  stage.ok("changed accounts are shown and wait; the other producer is paid");
}

/** Neither must look like "nothing to do". */
async function failedReads(stage, manager) {
  const refuse = (status, reason) => (route) => route.fulfill({ status, json: { reason } });
  const checker = await stage.signIn(CHECKER, { at: "#/" }, (page) =>
    page.route("**/desk/directory-waiting", refuse(400, "BAD_REQUEST")),
  );
  await checker.sees("accounts.alert.unchecked");
  await stage.audit(checker, "accounts-unchecked");
  await checker.unroute("**/desk/directory-waiting");
  await checker.press("shell.again");
  await checker.sees("accounts.alert.checker");
  await checker.context().close();
  stage.ok("a checker is told if changed accounts cannot be listed");

  let denials = 0;
  await manager.go(`#/bank/${CONTRACT}/pay`);
  await manager.route("**/manager/*", refuse(503, "NO_QUORUM"));
  await manager.route("**/desk/bank-export", (route) => {
    denials++;
    return refuse(403, "DENIED")(route);
  });
  await manager.reload();
  await stage.until("the page asks again", () => denials > 3);
  await expect(manager.getByText(manager.t("problem.managers"))).toHaveCount(0);
  await manager.unrouteAll({ behavior: "ignoreErrors" });
  await manager.sees("bank.cause.waiting");
  stage.ok("a manager whom the gateway could not check is not told that she is none");
}

async function confirmAndDispute(stage, manager) {
  const payee = await dispute(stage, CONFIRMS, "fr");
  await payee.press("accounts.confirm");
  await payee.sees("accounts.state.waiting");
  await payee.context().close();
  await (await dispute(stage, DISPUTES, "de")).context().close();
  const checker = await openAlert(stage, CHECKER, "en", "accounts.alert.checker");
  for (const member of [CONFIRMS, CHECKED]) {
    const card = checker.locator(".card").filter({ hasText: grouped(newIban(member)) });
    await checker.press(card.getByRole("button", { name: checker.t("accounts.confirm") }));
    await expect(card).toContainText(checker.t("accounts.state.payable"));
  }
  await checker.context().close();
  await preview(manager, { [SILENT]: "waiting", [DISPUTES]: "disputed" });
  await pay(manager, [newIban(CONFIRMS), newIban(CHECKED)]);
  stage.ok("the checker's confirmation releases the payment, and a payee's only ends her dispute");
}

async function guardian(stage) {
  const settings = `name: registry.mandates\nzone: UTC\nparties: {council: ${CHECKER}, court: ${CHECKER}}\n`;
  const mandates = stage.path("mandates.rules");
  await stage.run("contract", "new", "mandates", "--settings", stage.scratch("mandates.yaml", settings), "--out", mandates);
  await stage.run("contract", "deploy", mandates);
  const day = (ahead) => new Date(Date.now() + ahead * DAY_S * 1000).toISOString().slice(0, 10);
  await stage.run("proposal", "new", "upgrades", "directory", "--uses=registry.mandates", `--effective=${day(0)}`);
  const period = { type: "curator", since: day(0), until: day(1) };
  const curator = { id: "G", holder: party(HOUSEHOLD), agent: CURATOR, scope: "approve", may_pass_on: false };
  const court = await stage.ledger(CHECKER);
  await court.submit("registry.mandates", "entitle", { ...period, who: CHECKER });
  await court.submit("registry.mandates", "attest", { ...period, ...curator, evidence: new Uint8Array(32) });

  await stage.party(CURATOR);
  const page = await openAlert(stage, CURATOR, "nl", "accounts.alert.ward");
  for (const text of [NAMES[HOUSEHOLD], grouped(newIban(DISPUTES))]) await page.sees(text);
  await page.press("accounts.dispute");
  await page.sees("accounts.state.disputed");
  await page.press("accounts.confirm");
  await page.sees("accounts.state.waiting");
  await page.context().close();
  stage.ok("a curator is warned of her ward's changed account, and disputes and confirms it");
}

const runAhead = (seconds) => writeFileSync(CLOCK, `${seconds}`.padEnd(20), { flag: "r+" });

async function waitSevenDays(stage, manager) {
  runAhead(7 * DAY_S - 3600);
  await preview(manager, { [SILENT]: "waiting", [DISPUTES]: "disputed" });
  runAhead(7 * DAY_S);
  await preview(manager, { [DISPUTES]: "disputed" });
  await pay(manager, [newIban(SILENT)]);
  stage.ok("seven days release an undisputed account, but not a disputed one");

  const payee = await openAlert(stage, party(DISPUTES), "en", "accounts.alert.disputed");
  await payee.press("accounts.withdraw");
  await payee.sees("accounts.state.unconfirmed");
  await preview(manager, {});
  await manager.sees("bank.shared");
  await payee.press("accounts.dispute");
  await payee.sees("accounts.state.disputed");
  await preview(manager, { [DISPUTES]: "disputed" });
  stage.ok("a dispute can be withdrawn, and also stops payments after the seven days");
}

async function latePayer(stage, manager) {
  const task = (key) => manager.locator(".tasks > li", { hasText: manager.t(key) });
  await manager.go("#/");
  await task("community.step.post").waitFor();
  await expect(task("community.step.remind")).toHaveCount(0);
  runAhead(21 * DAY_S);
  await manager.reload();
  await expect(task("community.step.remind")).toContainText(/Late payers: 1\s*€\d/);
  stage.ok("the household's invoice becomes a task once it is overdue");
}

async function test(stage) {
  await closeMonth(stage);
  await stage.party(CHECKER);
  const manager = await stage.signIn(MANAGER);
  await store(manager, listFile(stage), () => manager.enter("directory.checker", CHECKER));
  await reissue(stage, manager);
  await changeAccounts(stage, manager);
  await falseDetails(stage);
  await failedReads(stage, manager);
  await confirmAndDispute(stage, manager);
  await guardian(stage);
  await waitSevenDays(stage, manager);
  await latePayer(stage, manager);
}

writeFileSync(CLOCK, "0".padEnd(20));
const environment = Object.entries(ENVIRONMENT).map(([name, value]) => `--env=${name}=${value}`);
await play(test, { lab: ["--zone=UTC", "--directory", "--manager", MANAGER, ...environment] });
