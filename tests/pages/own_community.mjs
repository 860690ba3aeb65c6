// A manager sets up her community and reaches bills, a debit file and booked payments: in German,
// under strict reads and with her key alone. --data FILE takes October 2022 from a table with the
// columns ts (Unix seconds), cNN and pNN (Wh). --only de or --only fr runs one of its two stories.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { appendFileSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { unzipSync } from "fflate";
import { confirmBookings, decide, pressInRow } from "./bank_entries.mjs";
import { expect } from "./expect.mjs";
import { PATIENCE_MS } from "./lab.mjs";
import { lyon } from "./own_community_lyon.mjs";
import { play } from "./stage.mjs";
import { excuseAll } from "./reading_gaps.mjs";

const [NAME, ZONE] = ["sonnental", "Europe/Vienna"];
const [CONTRACT, MANAGER] = [`solar.${NAME}`, `${NAME}.office`];
const GERMAN = { lang: "de", zone: ZONE };
const ENGLISH =
  /(?<=^|\s)(the|is|are|not|no|of|and|with|for|this|by|to|has|or|column|warning|--\w+)(?=[\s:,])/i;
const read = (path) => readFileSync(path, "utf8");
const DAYS = new Intl.DateTimeFormat("de", { timeZone: ZONE, dateStyle: "medium" });
const dayOf = (seconds) => DAYS.format(seconds * 1000);
const timeOf = (seconds) => new Date(seconds * 1000).toISOString().replace(".000", "");
const numberOf = (meter) => Number(meter.slice(1)) + (meter[0] === "p" ? 50 : 0);
const partyOf = (meter) => `${CONTRACT}.m${numberOf(meter)}`;
const pointOf = (meter) => `AT00${meter.length}${`${numberOf(meter)}`.padStart(28, "0")}`;
const sum = (numbers) => numbers.reduce((a, b) => a + b, 0);

function iban(number) {
  const account = `${number}`.padStart(16, "0");
  return `AT${`${98n - (BigInt(`${account}102900`) % 97n)}`.padStart(2, "0")}${account}`;
}

/** A list of [start, {meter: Wh}]. */
function october(path) {
  if (path === undefined) {
    // Member 2 has two meters.
    const wh = { c01: "1000", c02: "1200", c002: "800", c03: "1000", p01: "3000" };
    return Array.from({ length: 16 }, (_, at) => [1664877600 + 900 * at, wh]);
  }
  const [head, ...rows] = read(path)
    .trim()
    .split("\n")
    .map((line) => line.split(","));
  const cells = (row) =>
    head.map((name, at) => [name, row[at]]).filter(([name, wh]) => name.length === 3 && wh);
  return rows
    .filter(([ts]) => dayOf(ts).endsWith("10.2022"))
    .map((row) => [row[0], Object.fromEntries(cells(row))]);
}

async function german(stage, page, name) {
  await expect(page.locator("main [lang=en]").filter({ visible: true })).toHaveText([]);
  const lines = (await page.locator("main").innerText()).split("\n");
  assert.deepEqual(
    lines.filter((line) => ENGLISH.test(line)),
    [],
  );
  if (name) await stage.audit(page, name);
}

async function apply(stage, page) {
  await page.press("entry.staff");
  await page.press("setup.area");
  const typed = {
    title: "EEG Sonnental/Süd <b>",
    name: "Sonnen Tal",
    effective: "2022-10-04",
    vat: "19 %",
    price: "0,12",
    fee: "1,5",
    "surplus-price": "0,075",
  };
  for (const [name, text] of Object.entries(typed)) await page.enter(`setup.${name}`, text);
  await page.press("setup.create");
  for (const error of ["name.bad", "effective.bad", "range"]) await page.sees(`setup.${error}`);
  await german(stage, page, "setup-settings");
  const fixed = { name: "Sonnental", effective: "2022-10-01", fee: "0,01" };
  for (const [name, text] of Object.entries(fixed)) await page.enter(`setup.${name}`, text);
  await page.press("setup.create");
  stage.paperKey = await page.locator("[data-code]").textContent();
  await german(stage, page, "setup-key");
  await page.press("keys.paper.done");
  await page.press("setup.finish");
  await page.sees("setup.wait.key");
  await german(stage, page, "setup-waiting");
  await page.reload();
  const link = await page.locator(".command code").textContent();
  return { at: new URL(link).hash, code: await page.locator("dd").last().textContent() };
}

async function approve(stage, manager, { at, code }) {
  const page = await stage.visit({ ...GERMAN, at });
  await page.enter("entry.token", stage.token);
  await page.press("entry.token.go");
  await page.sees("setup.register.help", { code });
  await german(stage, page, "setup-review");
  await page.upload("setup.officer.key", stage.path("ville/keys/officer-officer.key"));
  await page.press("event.ledger.party_add");
  await page.upload("council.vote.key", stage.path("ville/keys/governance.key"));
  await page.press("event.ledger.propose");
  await page.press(page.getByRole("link", { name: page.t("council.proposal", { number: "" }) }));
  await page.sees("council.origin.verified", { template: "community" });
  for (const text of ["EEG Sonnental/Süd <b>", ZONE, "19 %", "0,075", "council.origin.policy"])
    await page.sees(text);
  await german(stage, page, "setup-provenance");
  const number = page.url().split("/").at(-1);
  await page.go(at.replace("/0.12/", "/12/"));
  await page.getByText("energy_price <= highest_price").waitFor();
  await page.go(at.replace(/ed25519.*/, `ed25519:${"A".repeat(43)}=`));
  await page.sees("setup.taken");
  await page.context().close();

  await manager.press("setup.finish");
  await manager.sees("setup.wait.vote");
  await stage.run(
    "proposal", "vote",
    number,
    "yes",
    "--key",
    `energie=${stage.path("energie/keys/governance.key")}`,
  );
  await manager.press("setup.finish");
  await manager.waitForURL(/keys/);
  await german(stage, manager);
  stage.ok("the application becomes a registered key and a contract with verified provenance");
}

async function admit(stage, page, slots) {
  await page.press("keys.later");
  await page.openService();
  await page.press("community.go.members");
  await page.press("community.list");
  const [head, own, buyer] = read((await page.saved("community.list.blank")).path).split("\r\n");
  const address = "Feldweg 1;4020;Linz;AT;ATU12345675;123;Kleinunternehmer";
  const rows = Object.keys(slots.at(-1)[1]).map((meter) => {
    const [n, [first]] = [numberOf(meter), slots.find(([, wh]) => meter in wh)];
    const price = meter[0] === "p" ? "0,12" : "";
    return `${n};Huber ${n};${address};${iban(n)};M-${n};15.09.2022;;${pointOf(meter)};${price};${dayOf(first)};;huber${n}@example.org`;
  });
  const list = [
    head,
    `${own};Verein;${address};${iban(99)};;;DE98ZZZ09999999999;;;;;verein@example.org`,
    `${buyer};Strom AG;${address}`,
    ...rows,
  ].join("\r\n");
  const mistakes = [
    [";04.10.2022", ";31.02.2022", "ungültiges Datum"],
    [";0,12;", ";0,1234567;", "Nachkommastellen"],
    [";0,12;", ";7;", "Preis außerhalb der Statuten"],
    [";0,12;", ";billig;", "ein Preis in"],
  ];
  for (const [right, wrong, message] of mistakes) {
    await page.upload(
      "community.list.file",
      stage.scratch("Entwurf.csv", list.replace(right, wrong)),
    );
    await page.sees(message);
    await german(stage, page);
  }
  await page.upload("community.list.file", stage.scratch("Mitglieder.csv", list));
  await page.press("community.list.admit");
  await page.sees("community.recorded", { count: rows.length, all: rows.length });
  await page.sees("community.list.stored");
  await german(stage, page, "setup-members");
  await page.upload("community.list.file", stage.scratch("Eine.csv", `${head}\r\n${rows[0]}`));
  await page.sees("community.list.partial", { count: new Set(rows.map(parseFloat)).size - 1 });
  stage.ok("one list admits the members, and its mistakes are explained in German");
}

/** In no known layout. By its last column, the grid operator allocated nothing to c02. */
function meterFile(stage, name, slots, share = (meter) => (meter === "c02" ? 0 : "")) {
  const rows = slots.flatMap(([start, all]) =>
    Object.entries(all).map(([meter, wh]) =>
      [timeOf(start), pointOf(meter), meter[0] === "c" ? [wh, ""] : ["", wh], share(meter)].join(),
    ),
  );
  return stage.scratch(name, ["Wann,Wo,Rein,Raus,Davon", ...rows].join("\n"));
}

async function importReadings(stage, page, slots) {
  await page.reload();
  await page.press("community.tab.import");
  await page.upload("community.files", meterFile(stage, "Anfang.csv", slots.slice(0, -8)));
  const columns = {
    time: "Wann",
    meter: "Wo",
    value: "",
    consumption: "Rein",
    production: "Raus",
    allocation: "Davon",
  };
  for (const [field, heading] of Object.entries(columns))
    await page.choose(`community.column.${field}`, heading);
  await german(stage, page, "setup-mapping");
  await page.press("community.mapping.confirm");
  await page.choose("community.ask.unit", "Wh");
  await page.choose("community.ask.stamped", "start");
  await german(stage, page);
  await page.press("community.check_again");
  await page
    .getByRole("table", { name: page.t("community.allocation") })
    .getByText("Huber 2 (")
    .waitFor();
  await page.press("community.record");
  await page.sees("community.recorded");
  await page.sees("0,000 kWh laut Netzbetreiber");
  await german(stage, page, "setup-readings");
  assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), "a meter number is too wide");

  await page.upload("community.files", meterFile(stage, "Rest.csv", slots.slice(4)));
  await page.press("community.record");
  await page.sees("community.recorded");
  await page.sees(new RegExp(`^${page.t("community.fresh")}\\s*8$`));
  stage.ok("columns and answers are confirmed once, and the operator's allocation is compared");
}

const pdfText = ({ path }) =>
  execFileSync("pdftotext", ["-layout", path, "-"], { encoding: "utf8" });
const documentOf = (page, name) => page.locator("tr", { hasText: name }).getByRole("button");

function isAt(page, step, status) {
  const item = page.locator(".community-steps > li", { hasText: page.t(`community.step.${step}`) });
  return item.getByText(page.t(`community.step.${status}`), { exact: true }).waitFor();
}

async function bill(stage, page, slots) {
  await page.press("community.to_month");
  await isAt(page, "close", "open");
  await page.press("community.drafts.make");
  await page.sees("community.drafts.files");
  assert.match(pdfText(await page.saved(documentOf(page, "Huber 2 ("))), /Entwurf/i);
  await german(stage, page, "setup-draft");
  await excuseAll(page);
  await page.press("community.period.close");
  await isAt(page, "close", "done");
  await isAt(page, "write", "open");
  await page.press("community.bills.make");
  const lines = read((await page.saved("community.bills.csv")).path)
    .trim()
    .split("\r\n")
    .map((line) => line.split(";"));
  await german(stage, page);
  const side = (all, letter) =>
    sum(Object.entries(all).map(([meter, wh]) => (meter[0] === letter ? +wh : 0)));
  const shared = sum(slots.map(([, all]) => Math.min(side(all, "c"), side(all, "p")))) / 1000;
  const local = lines.filter((line) => /RE-.*Lokale Energie/.test(line.join()));
  const billed = sum(
    local.map((line) => +line[lines[0].indexOf("Energie (kWh)")].replace(",", ".")),
  );
  assert.equal(billed.toFixed(6), shared.toFixed(6));
  assert.match(pdfText(await page.saved("community.bills.all")), /Huber 2.*19\s%/s);
  const invoice = await page.saved(documentOf(page, "Huber 2 ("));
  stage.invoice = pdfText(invoice);
  const archive = unzipSync(readFileSync((await page.saved("community.bills.mail")).path));
  assert.ok(invoice.name in archive);
  assert.match(`${Buffer.from(archive[invoice.name.replace(".pdf", ".eml")])}`, /huber2@example/);
  await isAt(page, "post", "open");
  await page.press("letters.mark");
  await isAt(page, "post", "done");
  await german(stage, page, "setup-month");

  await page.go(`#/bank/${CONTRACT}/pay`);
  await page.sees("übersteigen die eingegangenen");
  await page.press("shell.back");
  await page.press("bank.do.collect.sum");
  await page.field("community.due").fill(timeOf(Date.now() / 1000 + 7 * 86_400).slice(0, 10));
  await page.press("community.orders.look");
  await page.sees("bank.cause.later");
  await german(stage, page);
  await page.field("community.due").fill(timeOf(Date.now() / 1000 + 30 * 86_400).slice(0, 10));
  await page.press("community.orders.look");
  await page.press("community.order");
  const debits = read((await page.saved("bank.download")).path);
  for (const text of ["pain.008", "Huber 2", iban(2), iban(99)])
    assert.ok(debits.includes(text), text);
  // 24 kWh at 0.12 + 0.01 EUR, with 19 % VAT.
  if (stage.options.data === undefined) assert.match(debits, /"EUR">3\.71</);
  await german(stage, page);
  stage.ok(`bills for ${shared.toFixed(3)} kWh and the debit file carry her list and her VAT`);
}

async function book(stage, page) {
  const statement = (row) =>
    stage.scratch("Umsätze.csv", `Buchungstag;Betrag;Name;IBAN;Verwendungszweck\n${row}\n`);
  await page.go(`#/bank/${CONTRACT}/statement`);
  await page.upload("community.statement", statement(`15.11.2022;15,00;Oma;${iban(77)};für beide`));
  await page.press("community.mapping.confirm");
  const shares = (second) => [[partyOf("c01"), "10,50"], [partyOf("c02"), second]];
  await decide(page, /15,00/, { shares: shares("4") });
  await page.sees(/14[.,]50/);
  await german(stage, page);
  await pressInRow(page, /15,00/, "bank.entry.drop");
  await decide(page, /15,00/, { shares: shares("4,50") });
  await confirmBookings(page);
  assert.equal(await page.getByText(/14[.,]50/).count(), 0);
  await german(stage, page, "setup-split");
  await page.upload("community.statement", statement(`16.11.2022;2,00;Huber 3;${iban(3)};Strom`));
  await confirmBookings(page);
  const mt940 = [
    ":20:1",
    `:25:${iban(99)}`,
    ":28C:1",
    ":60F:C221115EUR15,00",
    ":61:2211161116C2,00NTRFNONREF",
    `:86:166?20Strom?31${iban(3)}?32Huber 3`,
    ":62F:C221116EUR17,00",
    "-",
  ];
  await page.upload("community.statement", stage.scratch("Auszug.sta", mt940.join("\r\n")));
  await page.sees("bank.statement.there", { number: 1 });
  await expect(page.control("community.book")).toHaveCount(0);
  await german(stage, page);
  await page.go(`#/community/${CONTRACT}/month`);
  stage.ok(
    "a payment is split, the bank's columns are confirmed once, and MT940 adds no duplicate",
  );
}

async function nextMonth(stage, first, slots) {
  const days = slots.slice(-16).map(([, all], at) => [1667559600 + 900 * at, all]);
  const file = meterFile(stage, "November.csv", days, (meter) => (meter[0] === "c" ? 250 : ""));
  await first.press("community.tab.import");
  await first.upload("community.files", file);
  await first.press("community.ask.shares");
  await first.press("community.check_again");
  await first.getByRole("table", { name: first.t("community.to_record") }).waitFor();
  await first.press("community.record");
  await first.sees("community.recorded");
  await german(stage, first, "setup-allocation");
  await first.press("community.tab.members");
  await first.press(first.getByRole("link", { name: "Huber 2", exact: true }));
  const meter = first.locator(".community-meter", { hasText: pointOf("c02") });
  await first.press(first.actionIn(meter, "member.leave"));
  await first.field("arg.last_day").waitFor();
  await german(stage, first, "setup-leave");
  await first.go(`#/community/${CONTRACT}/members`);

  const page = await stage.visit({ ...GERMAN, at: `#/join/${MANAGER}/${stage.paperKey}` });
  await page.press("entry.code.go");
  await page.isSignedIn();
  await page.go(`#/community/${CONTRACT}/month/2022-10`);
  await isAt(page, "post", "done");
  await page.sees("Huber 2");
  await page.control("community.bills.make").waitFor();
  await expect(page.field("community.people"), "the stored list serves").toHaveCount(0);
  await page.go(`#/bank/${CONTRACT}`);
  await page.sees("bank.state.downloaded");
  await german(stage, page, "setup-bank");
  await page.context().close();
  stage.ok("the operator's shares are recorded, and the printed key finds the list elsewhere");
}

async function household(stage) {
  const page = await stage.signIn(partyOf("c02"), { ...GERMAN, at: "#/my" });
  const row = async (word) => {
    const cells = page.getByRole("row", { name: page.t(word) }).getByRole("cell");
    await cells.first().waitFor();
    return (await cells.allTextContents()).join().replace(/\s/g, "");
  };
  // November, not billed: 8 of 32 kWh. October: 24. Both at 0.13 EUR with 19 % VAT.
  await expect.poll(() => row("my.used.share")).toEqual("25%,75%");
  await expect.poll(() => row("my.used.money")).toEqual("≈1,24€,3,71€");
  await page.press("my.price.used");
  await expect(page.locator("details[open] li").first()).toHaveText(/kWh × 0,\d+\s€\/kWh/);
  await page.press("my.saving.basis");
  await page.enter("my.saving.price", "0,30");
  await page.press("my.saving.apply");
  await page.sees("3,49");
  await expect.poll(() => row("my.saving")).toEqual("≈1,16€,3,49€");
  await page.sees("my.best_hours", { from: 12, to: 15 });
  await german(stage, page, "household-overview");
  for (const [day, local] of [
    ["2022-11-04", "0,5"],
    ["2022-10-04", "1,5"],
  ]) {
    await page.go(`#/my/energy/${day}`);
    await page.sees(new RegExp(`4\\. ${day.includes("-11-") ? "November" : "Oktober"}`));
    await page.locator(".legend .sun").waitFor();
    const [, ...lines] = read((await page.saved("my.export")).path)
      .trim()
      .split("\r\n");
    assert.equal(lines.length, 16);
    assert.match(lines[0], new RegExp(`^${day} 12:00;.*;2,0+;${local}0*$`));
  }
  await german(stage, page, "household-day");
  await page.press("my.bills");
  await page.press(page.getByRole("link", { name: "Oktober 2022" }));
  assert.equal(pdfText(await page.saved("my.bill.pdf")), stage.invoice);
  assert.match(stage.invoice, /Huber 2/);
  await german(stage, page, "household-bill");
  stage.household = page;
  stage.ok("a household sees cost and saving beside last month's, and gets the manager's invoice");
}

async function quarter(stage, page, slots) {
  const days = slots.map(([, all], at) => [1675508400 + 900 * at, all]);
  await page.press("community.tab.import");
  await page.upload("community.files", meterFile(stage, "Februar.csv", days));
  await page.press("community.record");
  await page.press("community.to_month");
  await page.choose("community.period", "2023-Q1");
  await stage.household.go("#/my");
  await stage.household.sees("my.summary");
  await page.press(page.getByRole("button", { name: "1. Quartal 2023" }));
  await isAt(page, "close", "done");
  await stage.household.press(stage.household.getByRole("link", { name: "1. Quartal 2023" }));
  assert.match(pdfText(await stage.household.saved("my.bill.pdf")), /3,71/);
  await stage.household.context().close();
  stage.ok("a quarter is closed, and its invoice reaches the household without a reload");
}

async function corrections(stage, page) {
  const upload = (name, rows) =>
    page.upload(
      "community.list.file",
      stage.scratch(name, ["Mitgliedsnummer;Zählpunkt;Beitritt;Austritt", ...rows].join("\n")),
    );
  await page.press("community.tab.members");
  await page.press("community.list");
  await upload("Tausch.csv", [
    `1;${pointOf("c03")};04.10.2022;`,
    `3;${pointOf("c01")};04.10.2022;`,
  ]);
  await page.press("community.change.remove");
  await page.press("community.check_again");
  await expect(page.getByRole("cell", { name: "nimmt nicht teil" })).toHaveCount(2);
  await upload("Auszug.csv", [`3;${pointOf("c03")};04.10.2022;31.01.2023`]);
  await expect(page.getByRole("row", { name: /unbefristet.*31.*2023/ })).toHaveCount(1);
  await german(stage, page);
  await page.press("community.past.confirm");
  await page.press("community.change.sign");
  await page.sees("community.recorded", { count: 1, all: 1 });
  stage.ok("swapped meters need a decision, and a last day is shown beside the old value");
}

async function ownPresentation(stage, page) {
  await page.go("#/forms");
  await page.sees("community:event.close_part");
  await german(stage, page);
  const write = (text) => {
    const file = { match: { contracts: [CONTRACT] }, labels: { "event.close_part": text } };
    return stage.scratch("presentations/own.ui.json", `\ufeff${JSON.stringify(file)}`);
  };
  const config = stage.path("ville/gateway/gateway.yaml");
  appendFileSync(config, `presentations: ${dirname(write("Abschluss"))}\n`);
  await stage.kill("ville/gateway");
  const refused = spawnSync(join(stage.build, "gateway/concordat-gateway"), ["--config", config], {
    timeout: PATIENCE_MS,
  });
  assert.match(
    `${refused.stderr}`,
    /own\.ui\.json: labels: 'event.close_part': expected texts by language/,
  );
  write({ de: "Unser <i>Abschluss</i>" });
  await stage.start("ville/gateway");
  await page.reload();
  for (const text of ["Unser <i>Abschluss</i>", "community:event.pay_vat", "bank:event.bank_order"])
    await page.sees(text);
  stage.ok("the contract has its template's translations, and a local file overrides them");
}

async function sonnental(stage) {
  const slots = october(stage.options.data);
  const page = await stage.visit(GERMAN);
  await approve(stage, page, await apply(stage, page));
  const later = stage.options.data ? [] : [nextMonth, household, quarter, corrections];
  for (const step of [admit, importReadings, bill, book, ...later, ownPresentation])
    await step(stage, page, slots);
  await page.context().close();
}

await play(
  async (stage) => {
    for (const [language, story] of Object.entries({ de: sonnental, fr: lyon }))
      if ((stage.options.only ?? language) === language) await story(stage);
  },
  { options: { data: { type: "string" }, only: { type: "string" } } },
);
