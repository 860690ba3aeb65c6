// The manager's way in the page, beside the same way with the command in a twin of the contract.
// --all: also the rarer questions and forms. --full: 27 days of 150 consumers and 2 producers.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fromBinary } from "@bufbuild/protobuf";
import { BodySchema, EnvelopeSchema } from "concordat/proto/ledger";
import { confirmBookings, decide } from "./bank_entries.mjs";
import { deployCommunity } from "./community_contract.mjs";
import { expect } from "./expect.mjs";
import { reword } from "./reword.mjs";
import { play } from "./stage.mjs";
import { excuseAll, excusing } from "./reading_gaps.mjs";

const [OWN, GRID] = ["pmo.roquefort", "enedis"];
const RUN = randomBytes(3).toString("hex"); // a kept lab gets new contracts
const [PAGE, TWIN] = [`valley.r${RUN}`, `twin.r${RUN}`];
const dayAt = (days) => new Date(Date.now() + days * 86_400_000).toISOString().slice(0, 10);
const MONTH = dayAt(-40).slice(0, 7); // it is over, and may still be corrected
const DUE = dayAt(20);
const read = (path) => readFileSync(path, "utf8");
const pdfText = (path) => execFileSync("pdftotext", [path, "-"], { encoding: "utf8" });

const BANK = `
import datetime, sys, play_bank
own, order, path, prefix, stated = sys.argv[1:]
bank = play_bank.Bank(own)
debit = bank.take(order)[0]
bank.give_back(debit, bank.entries[0].day, reason="").code = "PMNT RDDT ESDD"
bank.entries[-1].payments[0].cents -= 300
bank.receive(bank.entries[0].day, 1250, play_bank.iban("FR", 999), "thanks", "<b>Unknown</b>")
for entry in bank.entries:
    entry.ref = prefix + entry.ref  # equal references would be one payment in two contracts
bank.iban = stated
bank.write(path)
print(bank.entries[-2].ref, bank.entries[-1].ref)`;

function python(stage, ...args) {
  const options = { cwd: join(stage.root, "tests/lib"), encoding: "utf8" };
  return execFileSync("/usr/bin/python3", ["-B", "-c", ...args], options).trim();
}

/** It names no unit, lacks two hours of c03, and has a meter that is no member. */
function meterFile(stage, name, { meters, days }, change = () => undefined) {
  const columns = [...meters, "c999"];
  const lines = [`start;${columns.join(";")}`];
  const first = Date.parse(`${MONTH}-01T00:00:00Z`);
  for (let slot = 0; slot < days * 96; slot++) {
    const sun = Math.max(0, 24 - Math.abs((slot % 96) - 48));
    const cells = columns.map((meter, at) => {
      if (meter === "c03" && slot >= 72 && slot < 80) return "";
      const wh = meter.startsWith("p") ? sun * 60 : 100 + ((slot * 37 + at * 91) % 300);
      return change(meter, slot) ?? wh;
    });
    const start = new Date(first + slot * 900_000).toISOString().replace(".000", "");
    lines.push([start, ...cells].join(";"));
  }
  return stage.scratch(name, `\ufeff${lines.join("\r\n")}\r\n`);
}

const AT_GRID = { institution: "energie" };

async function prepare(stage) {
  const names = (letter, count) =>
    Array.from({ length: count }, (_, at) => letter + `${at + 1}`.padStart(2, "0"));
  const [consumers, producers, days] = stage.options.full ? [150, 2, 27] : [4, 1, 2];
  const meters = [...names("c", consumers - 1), "lea.martin", ...names("p", producers)];
  for (const name of [PAGE, TWIN]) {
    await deployCommunity(stage, { name, effective: `${MONTH}-01`, parties: { organiser: OWN, grid: GRID } });
  }
  const prices = meters.map((meter) => `${meter};${meter};${meter.startsWith("p") ? "0,10" : ""}`);
  const people = stage.scratch("people.csv");
  const write = "import sys, play_bank as b; print(b.write_people(*sys.argv[1:3], sys.argv[3:])[sys.argv[2]])";
  const iban = python(stage, write, people, OWN, ...meters);
  const [heading, ...rows] = read(people).trim().split("\r\n");
  const details = (row) => `${row.startsWith("c02,") ? ",," : "1 rue Haute,12250,Roquefort"},FR15000000001,000000001,Exempt`;
  const lines = [`${heading},street,postcode,city,vat,register,note`, ...rows.map((row) => `${row},${details(row)}`)];
  stage.scratch("people.csv", `${lines.join("\n")}\n`);
  return {
    meters,
    days,
    people,
    iban,
    members: stage.scratch("members.csv", ["owner;meter;price", ...prices].join("\n")),
  };
}

/** Everything that the two contracts must have alike. */
async function compare(stage, { meters }, tables) {
  const [page, twin] = await Promise.all(
    [PAGE, TWIN].map(async (contract) => {
      const all = {};
      for (const table of tables) {
        all[table] = [];
        const reader = table === "day_curve" ? stage.grid : stage.books;
        for await (const row of reader.rows(contract, table, [], { pageSize: 1000 })) {
          const { issued, due, since, ...timeless } = row; // midnight may lie between the two
          all[table].push(Object.values(timeless).join());
        }
        assert.ok(all[table].length > 0, `${contract} has no ${table}`);
      }
      all.wallet = (await stage.books.balances(meters.map((meter) => [contract, "wallet", meter]))).join();
      return all;
    }),
  );
  assert.deepEqual(page, twin);
}

async function receiptOf(stage, page, action) {
  const position = await page.locator("[data-receipt]").last().getAttribute("data-receipt");
  const reader = ["metering_day", "settle_day"].includes(action) ? stage.grid : stage.books;
  const { outcome } = await reader.explain(BigInt(position));
  assert.deepEqual([outcome.contract, outcome.action, outcome.end], [PAGE, action, "accepted"]);
}

async function cellsOf(page, caption, values) {
  const table = page.getByRole("table", { name: page.t(caption, values).split("{")[0] });
  await table.waitFor();
  return table.locator("tbody tr").evaluateAll((rows) => {
    return rows.map((row) => [...row.children].map((cell) => cell.textContent));
  });
}

const digits = (text) => text.replace(/\D/g, "");

async function admit(stage, page, data) {
  await page.sees("community.no_members");
  await page.control("community.go.members").waitFor();
  await stage.audit(page, "community-empty");
  await page.press("community.go.members");
  await page.press("community.list");
  await page.upload("community.list.file", stage.scratch("bad.csv", "owner;meter;price\np01;p01;7 EUR/kWh\n"));
  await page.sees(/bad\.csv:2: .*prix hors des statuts/);
  await stage.run("community", "import", "members", TWIN, data.members, "--same-person", "*");
  await page.upload("community.list.file", data.members);
  await page.sees("community.taken");
  await expect(page.control("community.list.admit")).toHaveCount(0);
  for (const name of data.meters) {
    await page.press(page.getByLabel(page.t("community.ask.same-person", { name })));
  }
  await page.press("community.check_again");
  await page.sees("community.list.says", { fresh: data.meters.length });
  await page.press("community.list.admit");
  await receiptOf(stage, page, "admit");
  await stage.audit(page, "community-members");
  await compare(stage, data, ["point", "tariff"]);
  stage.ok("members come from a list; a bad one is refused with its line");
}

async function answer(page) {
  await page.choose("community.ask.unit", "Wh");
  await page.press("community.check_again");
  await page.press(page.getByLabel(page.t("community.ask.leave-out", { name: "c999" })));
  await page.press("community.check_again");
}

/** The command must go on where a request with its id, and with a page's expiry, was rejected. */
async function rejectedElsewhere(stage, file) {
  await stage.run(...command(file, TWIN, "--out", stage.scratch("twin-requests")));
  const { id, events } = JSON.parse(read(stage.scratch("twin-requests")).split("\n")[0]);
  const request = await stage.grid.prepareMany(
    events.map(({ contract, action, args }) => ({ contract, event: action, args })),
    { id: Buffer.from(id, "hex"), notAfter: new Date(Date.now() + 300_000), legalDate: dayAt(-1) },
  );
  await assert.rejects(request.send(), { name: "Rejected" });
}

function command(file, contract, ...more) {
  const answers = ["--unit", "Wh", "--leave-out", "c999"];
  return ["community", "import", "readings", contract, file, ...answers, ...more, AT_GRID];
}

/** The desk's answer with other requests, as a gateway that was tampered with might give it. */
async function tamper(page, change) {
  const altered = async (route) => {
    const json = await (await route.fetch()).json();
    const text = Buffer.from(json.files[0].content, "base64").toString();
    json.files[0].content = Buffer.from(change(text)).toString("base64");
    await route.fulfill({ json });
  };
  await page.route("**/desk/import-readings", altered, { times: 1 });
  await page.press("community.check_again");
  await page.sees("community.mismatch");
  await expect(page.control("community.record")).toHaveCount(0);
  await page.press("shell.again");
  await page.control("community.record").waitFor();
}

async function importReadings(stage, page, data) {
  const file = meterFile(stage, "month.csv", data);
  await page.press("community.tab.import");
  const dataTransfer = await page.evaluateHandle((text) => {
    const dropped = new DataTransfer();
    dropped.items.add(new File([text], "month.csv"));
    return dropped;
  }, read(file));
  const restore = await reword(page, "import-readings");
  await page.field("community.files").dispatchEvent("drop", { dataTransfer });
  await page.sees("community.asks");
  await stage.audit(page, "community-questions");
  await answer(page);
  await page.control("community.record").waitFor();
  await expect(page.field("community.ask.stamped")).toHaveCount(0);
  await expect(page.getByLabel(page.t("community.ask.leave-out", { name: "nobody" }))).toHaveCount(0);
  await restore();
  stage.ok("reworded messages leave the questions unchanged");

  await page.choose("community.ask.unit", "kWh");
  await page.press("community.record");
  await page.sees("community.unchecked");
  await page.choose("community.ask.unit", "Wh");
  stage.ok("a preview is not signed beside answers that it was not made with");

  assert.deepEqual((await cellsOf(page, "community.preview.odd")).map(([who]) => who), ["c03"]);
  await page.press("community.preview.all");
  const table = (await stage.run(...command(file, PAGE, "--dry-run"))).split("\n");
  const lines = table.filter((line) => line.startsWith(MONTH)).map((line) => line.split(/ +/));
  assert.deepEqual(
    (await cellsOf(page, "community.preview.table")).map(([who, , ...rest]) => [who, ...rest.map(digits)]),
    lines.map(([, who, , ...rest]) => [who, ...rest.map(digits)]),
  );
  await stage.audit(page, "community-preview");
  stage.ok("the files' questions are answered, and the preview is the command's");

  if (!stage.options.full) {
    await tamper(page, (text) => text.replace(PAGE, TWIN));
    await tamper(page, (text) => text.replace('"metering_day"', '"leave"'));
    await tamper(page, (text) => text.replace(/"energy":\[[^\]]*?[1-9]\d{3}/, "$&0"));
    stage.ok("requests of another contract, event or energy are not signed");
  }

  await stage.run(...command(file, PAGE, "--out", stage.scratch("requests")));
  // The leader dies only after the job's second run, which needs the gateway's own node.
  let killed;
  const killLeader = (route) => {
    killed = stage.killLeader();
    return killed.then(() => route.continue());
  };
  await page.route("**/Submit", killLeader, { times: 1 });
  const [sent] = await Promise.all([page.waitForRequest("**/Submit"), page.press("community.record")]);
  const { body } = fromBinary(EnvelopeSchema, Buffer.from(sent.postDataJSON().envelope, "base64"));
  assert.notEqual(fromBinary(BodySchema, body).notAfterNs, 0n);
  await page.locator("[data-receipt]").waitFor({ timeout: 1_000_000 });
  await page.sees("community.recorded");
  await stage.start(await killed);
  await receiptOf(stage, page, "metering_day");
  const { id } = JSON.parse(read(stage.scratch("requests")).split("\n")[0]);
  assert.ok((await stage.grid.outcome(Buffer.from(id, "hex"), { as: GRID })).accepted);
  await rejectedElsewhere(stage, file);
  await stage.run(...command(file, TWIN, "--as", GRID));
  await compare(stage, data, ["day_curve", "daily", "monthly"]);
  assert.equal((await stage.json(...command(file, PAGE, "--as", GRID))).requests, 0);
  await page.press("community.check_again");
  await page.sees("community.all_there");
  stage.ok("without the leader the readings are recorded as by the command, and only once");
}

async function closeMonth(stage, page, data, notice = "community.period.open") {
  await excuseAll(page);
  await page.sees(notice);
  await page.press("community.period.close");
  await page.sees("community.period.closed");
  await stage.run("community", "close", TWIN, MONTH, ...excusing(data.meters));
  await compare(stage, data, ["document", "line"]);
}

/** The commands find the lists where the gateway has stored them. */
const withLists = (stage) => ({ env: { CONCORDAT_DIRECTORY: stage.path("ville/gateway/directory") } });

async function storeList(stage, page, data) {
  await page.upload("community.people", data.people);
  await page.press("community.list.store");
  await page.field("community.people").waitFor({ state: "detached" });
  await stage.run("directory", "store", TWIN, data.people, "--owner", OWN, withLists(stage));
}

async function bills(stage, page, data) {
  await page.press("community.tab.month");
  await page.sees("community.gaps.some");
  const lacking = async (meter) => {
    const row = page.locator(".community-gaps > li", { hasText: new RegExp(`^${meter} `) });
    return Number(digits((await row.locator(".community-lacks").textContent()).split("(")[0]));
  };
  await expect.poll(async () => (await lacking("c03")) - (await lacking("c01"))).toBe(8);
  await closeMonth(stage, page, data);
  await storeList(stage, page, data);
  await page.press("community.bills.make");
  await page.sees("community.left_out_lines"); // c02 has no address
  await page.sees("community.bills.documents");
  const saved = await page.saved(page.getByRole("row", { name: /\bc01\b/ }).locator(".document > button"));
  await stage.run("invoice", "write", PAGE, MONTH, "--member=c01", "--lang", page.lang, "--out", stage.scratch("bills"), withLists(stage));
  const amounts = (path) => pdfText(path).split("\n").filter((line) => /€/.test(line));
  assert.ok(amounts(saved.path).length > 3);
  assert.deepEqual(amounts(saved.path), amounts(stage.scratch(`bills/${saved.name}`)));
  await stage.audit(page, "community-month");
  stage.ok("the month shows its gaps, is closed, and its invoices have the command's amounts");
}

async function correct(stage, page, manager, data) {
  const higher = (meter, slot) => (meter === "c02" && slot === 48 ? 950 : undefined);
  const file = meterFile(stage, "corrected.csv", data, higher);
  const restore = await reword(page, "import-readings", { keepFormats: true });
  await page.upload("community.files", file);
  await page.sees("community.mapping.saved");
  await expect(page.locator(".community-lines").first()).toContainText(`c999 n’est pas dans ${PAGE}`);
  await restore();
  await page.press(page.getByLabel(page.t("community.ask.leave-out", { name: "c999" })));
  await expect(page.field("community.ask.unit")).toHaveCount(0);
  await page.press("community.check_again");
  await page.enter("community.ask.reason", "Relevé rectifié");
  await page.press("community.check_again");
  await page.control("community.record.corrections").waitFor();
  const [, ...said] = /c02 +([\d.]+) -> ([\d.]+) kWh/.exec(
    await stage.run(...command(file, PAGE, "--dry-run", "--reason=Corrected")),
  );
  const shown = await cellsOf(page, "community.differ.table");
  assert.deepEqual(shown.map(([, who, ...kwh]) => [who, ...kwh.map(digits)]), [["c02", ...said.map(digits)]]);
  await page.press("community.record.corrections");
  await receiptOf(stage, page, "settle_day");
  await stage.audit(page, "community-correction");
  await stage.run(...command(file, TWIN, "--as", GRID));
  await manager.sees("community.key.readings", { party: GRID });
  await manager.press("community.tab.month");
  await manager.control("community.step.again").waitFor();
  await closeMonth(stage, manager, data, "community.period.stale");
  await manager.getByText(manager.t("community.period.stale")).waitFor({ state: "detached" });
  stage.ok("a corrected file shows what differs, is recorded, and the month is closed again");
}

async function bank(stage, page, data) {
  await page.go(`#/bank/${PAGE}`);
  await page.press(page.locator("main a[href$='/collect']"));
  await page.enter("community.due", DUE);
  await page.press("community.orders.look");
  await page.press("community.order");
  const file = await page.saved("bank.download");
  await receiptOf(stage, page, "bank_order");
  await stage.audit(page, "community-orders");
  const order = ["--due", DUE, "--only", "collect", "--out", stage.scratch("bank"), withLists(stage)];
  const [again] = (await stage.json("bank", "export", PAGE, ...order)).batches;
  assert.deepEqual([again.new, read(again.file)], [false, read(file.path)]);
  const [twin] = (await stage.json("bank", "export", TWIN, ...order)).batches;

  const [statement, other] = [stage.scratch("page.xml"), stage.scratch("twin.xml")];
  python(stage, BANK, data.iban, file.path, statement, "P", data.iban);
  const twinAccount = "DE89370400440532013000"; // only one contract records an account's lines
  const [back, ref] = python(stage, BANK, data.iban, twin.file, other, "T", twinAccount).split(" ");
  await page.go(`#/bank/${PAGE}/statement`);
  await page.upload("community.statement", statement);
  await page.sees("<b>Unknown</b>");
  await decide(page, /12[.,]50/, { who: "c02" });
  // A debit quotes the first order and is 3 EUR higher, without a return code.
  const returned = again.orders[0].id;
  const audit = () => page.enter("bank.entry.order", returned);
  await decide(page, page.getByRole("row").filter({ hasText: returned }), { kind: "bank.entry.kind.order", audit });
  await page.sees("community.equal");
  await confirmBookings(page);
  await receiptOf(stage, page, "bank_returned"); // of the last decision
  await stage.audit(page, "community-statement");
  const answers = ["--assign", `${ref}=c02`, "--assign", `${back}=${twin.orders[0].id}`];
  await stage.run("bank", "import", TWIN, other, ...answers, "--own", twinAccount, "--fees", OWN, withLists(stage));
  await compare(stage, data, ["bank_asked"]);
  assert.equal(`${await stage.books.balance(PAGE, "wallet", "c02")}`, "12.50 EUR");
  assert.deepEqual((await stage.json("bank", "import", PAGE, statement, withLists(stage))).booked, []);
  stage.ok("direct debits are the command's file, and a statement is booked as by the command");

  const debtor = again.orders[0].who;
  const { left } = await stage.json("bank", "export", PAGE, ...order);
  assert.equal(left.find(({ who }) => who === debtor)?.cause, "held", JSON.stringify(left)); // no reason was given
  const [repeated] = (await stage.json("bank", "export", PAGE, "--release", debtor, ...order)).batches;
  const report = stage.scratch("status.xml");
  const group = `<OrgnlMsgId>${repeated.batch}</OrgnlMsgId><GrpSts>RJCT</GrpSts>`;
  const body = `<CstmrPmtStsRpt><OrgnlGrpInfAndSts>${group}</OrgnlGrpInfAndSts></CstmrPmtStsRpt>`;
  writeFileSync(report, `<Document>${body}</Document>`);
  await page.upload("community.statement", report);
  await page.sees("community.rejected.withdrawn");
  await confirmBookings(page);
  await receiptOf(stage, page, "bank_withdraw");
  await page.go(`#/community/${PAGE}/members`);
  stage.ok("a status report withdraws the orders that it rejects");
}

/** Each member is in the twin too, so her page has both communities. */
const buttonIn = (page, word) => page.actionIn(page.locator(`[data-community="${PAGE}"]`), word);

async function leave(stage, page) {
  await page.go(`#/community/${PAGE}/members`);
  await page.press(page.getByRole("link", { name: "Holder c03", exact: true }));
  await page.getByRole("heading", { level: 2, name: `(${TWIN})` }).first().waitFor();
  await page.press(buttonIn(page, "member.leave"));
  await page.enter("arg.last_day", dayAt(-5));
  await page.press("forms.check");
  await page.press("confirm");
  await receiptOf(stage, page, "leave");
  await page.sees("member.has_left");
  const { path } = await page.saved(page.locator(".document > button").first());
  assert.match(pdfText(path), /Holder c03/);
  await stage.audit(page, "community-person");
  await page.go(`#/community/${PAGE}/members`);
  await page.sees("community.has_left");
  stage.ok("a member leaves");
}

/** A file that leaves open whatever it can. */
async function questions(stage, page, data) {
  const [year, month] = MONTH.split("-");
  const rows = [15, 30, 45].map((minute) => `02/${month}/${year} 10:${minute},1.250,2`);
  const file = stage.scratch("open.csv", ["time,09900000000001,09900000000002", ...rows].join("\n"));
  const points = stage.scratch("meters.csv", "PRM;Point\n09900000000001;c01\n09900000000002;p01\n");
  await page.press("community.tab.import");
  await page.upload("community.files", file);
  await page.press("community.points.if");
  await page.upload("community.points", points);
  const answers = { unit: "kWh", stamped: "end", dates: "dmy" };
  const others = data.meters.filter((meter) => !["c01", "p01"].includes(meter));
  const asked = new Set();
  await stage.until("all is answered", async () => {
    await page.getByText(page.t("community.reading")).waitFor({ state: "detached" });
    if (await page.control("community.record.corrections").count()) return true;
    for (const [option, value] of Object.entries(answers)) {
      if (asked.has(option) || !(await page.field(`community.ask.${option}`).count())) continue;
      await page.choose(`community.ask.${option}`, value);
      asked.add(option);
    }
    const reason = page.field("community.ask.reason");
    if (await reason.count()) await reason.fill("Relevé rectifié");
    for (const box of await page.getByRole("checkbox").all()) await box.check();
    await page.press("community.check_again");
  });
  const options = [...asked].flatMap((option) => [`--${option}`, answers[option]]);
  const without = others.flatMap((meter) => ["--without", meter]);
  const check = ["--points", points, "--dry-run", ...options, ...without];
  const { changes } = await stage.json("community", "import", "readings", PAGE, file, ...check, AT_GRID);
  assert.deepEqual(
    (await cellsOf(page, "community.differ.table")).map((row) => [row[1], Number(digits(row[3]))]),
    changes.map(({ member, after_mwh }) => [member, after_mwh]),
  );
  assert.equal(changes.find(({ member }) => member === "c01").after_mwh, 1_250_000);
  stage.ok(`a list of meters, and the questions of ${[...asked].join(", ")} and missing members`);
}

async function addMember(stage, page) {
  await page.go(`#/people/add/${PAGE}`);
  await page.enter("directory.field.name", "Bäckerei Roth");
  await page.enter("adding.meter.used", "09900000000555");
  await page.press("forms.check");
  await page.sees("adding.unnumbered");
  await page.press("confirm");
  for (const text of ["adding.admitted", "invite.obstacle.off"]) await page.sees(text);
  await stage.audit(page, "community-admit");
  await page.press("adding.open");
  await buttonIn(page, "member.leave").waitFor({ state: "attached" });
}

async function smallForms(stage, page) {
  const fill = async (fold, action, fields) => {
    await page.press(fold);
    for (const [name, value] of Object.entries(fields)) {
      const isChoice = await page.field(name).evaluate(({ tagName }) => tagName === "SELECT");
      await (isChoice ? page.choose(name, value) : page.enter(name, value));
    }
    if (Object.keys(fields).length > 0) await page.press("forms.check");
    await page.press("confirm");
    await receiptOf(stage, page, action);
    await stage.audit(page, `community-${action}`);
    await page.press(fold);
    await page.locator("[data-receipt]").waitFor({ state: "detached" });
  };
  await page.press("community.tab.month");
  await fill("community.vat", "pay_vat", { "arg.amount": "0,50" });
  await fill("community.remind", "remind", {});
  await addMember(stage, page);
  await page.go("#/person/p01");
  const price = { "arg.since": `${MONTH}-01`, "arg.price": "0,11", "arg.reason": "typo" };
  await fill(buttonIn(page, "member.price.change"), "correct_price", price);
  await page.go(`#/bank/${PAGE}/pay`);
  await page.press("community.order");
  await page.control("bank.download").waitFor();
  await page.press("shell.back");
  await page.press("bank.withdraw");
  await page.press("confirm");
  await receiptOf(stage, page, "bank_withdraw");
  await page.press("shell.back");
  await page.sees("bank.state.withdrawn");
  await expect(page.control("bank.download")).toHaveCount(0);
  stage.ok("VAT, reminders, one admission, a corrected price, a withdrawn transfer");
}

await play(
  async (stage) => {
    stage.books = await stage.ledger();
    stage.grid = await stage.ledger(GRID, AT_GRID);
    const data = await prepare(stage);
    const french = await stage.signIn(OWN, { lang: "fr", at: `#/community/${PAGE}` });
    await admit(stage, french, data);
    const grid = await stage.signIn(GRID, { lang: "fr", at: `#/community/${PAGE}` });
    await importReadings(stage, grid, data);
    await bills(stage, french, data);
    const german = await stage.signIn(OWN, { lang: "de", at: `#/community/${PAGE}/import` });
    await correct(stage, grid, german, data);
    await bank(stage, german, data);
    await leave(stage, german);
    if (stage.options.all) {
      await questions(stage, grid, data);
      await smallForms(stage, german);
    }
  },
  { options: { full: { type: "boolean" }, all: { type: "boolean" } } },
);
