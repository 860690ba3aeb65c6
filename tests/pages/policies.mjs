// The pages under read policies and strict reads, each person with only her own key.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { play } from "./stage.mjs";

const [CARE, MANDATES, DOCUMENTS] = ["care.pgb", "registry.mandates", "documents.care"];
const [RECOVERY, MONEY] = ["care.recovery", "money.cigalon"];
const [OFFICE, CITY, COURT] = ["zorgkantoor.midden", "gemeente.dam", "rechtbank.midden"];
const [BOARD, BANK] = ["association.board", "bank.cooperative"];
const PEOPLE = ["noor", "mother", "father", "agency", "reviewer.z", "reviewer.g"];
const [ZONE, RATE, MEMO] = ["Europe/Amsterdam", "24.50 EUR/h", "<b>Invoice 17</b>"];

function day(later = 0) {
  const today = new Intl.DateTimeFormat("sv", { timeZone: ZONE }).format(new Date());
  return new Date(Date.parse(today) + later * 864e5).toISOString().slice(0, 10);
}

/** Returns the position of a payment with a memo. */
async function prepare(stage) {
  for (const party of [OFFICE, CITY, COURT, BOARD, BANK, ...PEOPLE]) await stage.party(party);
  for (const name of ["mandates", "documents", "care-office", "care", "care-recovery", "local"]) {
    await stage.run("contract", "deploy", join(stage.root, `contracts/${name}.rules`));
  }
  const ledger = await stage.ledger(OFFICE);
  const send = (as, contract, event, args, more) =>
    ledger.submit(contract, event, args, { as, ...more });
  const term = () => ({ type: "parent", since: day(), until: day(99) });
  const entitle = () =>
    send(CITY, MANDATES, "entitle", { who: CITY, ...term() }, { signers: [COURT] });
  await entitle().catch(entitle); // Midnight may have passed.
  const [holder, since, seal] = ["noor", day(-20), "11".repeat(32)];
  const highest = { law: "Wlz", kind: "formal", since, rate: "99 EUR/h" };
  await send(OFFICE, "care.office", "set_cap", highest, { signers: [CITY] });
  for (const agent of ["mother", "father"]) {
    const mandate = { id: agent, holder, agent, scope: "approve", may_pass_on: false };
    await send(CITY, MANDATES, "attest", { ...mandate, ...term(), evidence: seal });
  }
  const paper = { id: "A", no: 1, since };
  await send("mother", DOCUMENTS, "register", { ...paper, type: "agreement", seal, ward: holder });
  const care = { caregiver: "agency", kind: "formal", rate: RATE, functions: ["nursing"] };
  await send(OFFICE, DOCUMENTS, "agree", { ...paper, ...care, holder, top_up: false });
  const rules = { any_period: true, short: "partial", late: "reject", hours: "cut" };
  const budget = { id: "B", holder, law: "Wlz", since, before: day(99), amount: "18000 EUR" };
  await send(OFFICE, CARE, "grant", { ...budget, ...rules });
  await send(OFFICE, CARE, "amend", { id: "B", amount: "6000 EUR" });
  const lines = [{ day: since, minutes: 480, rate: RATE, care: "nursing" }];
  const claim = { agreement_id: "A", budget_id: "B", no: 1, attempt: 1, since, lines };
  await send("mother", CARE, "submit", { ...claim, before: day(-19), handed_over: day() });
  const dear = { ...lines[0], day: day(-15), rate: "30 EUR/h" };
  const second = { no: 2, since: dear.day, before: day(-14), handed_over: day(), lines: [dear] };
  await send("mother", CARE, "submit", { ...claim, ...second });
  await send(OFFICE, "care.office", "appoint", { who: "reviewer.z", until: day(99) });
  await send(CITY, "care.office", "appoint", { who: "reviewer.g", until: day(99) });
  const debt = { ref: "R1", debtor: holder, amount: "150 EUR", why: "error" };
  await send("reviewer.z", RECOVERY, "propose", debt);
  await send("reviewer.g", RECOVERY, "decide", { ref: "R1", yes: true });
  await send(BOARD, MONEY, "admit", { who: "father", kind: "private" });
  await send(BOARD, MONEY, "admit", { who: "agency", kind: "business" });
  await send(BANK, MONEY, "buy", { ref: "r1", who: "father", paid: "200 EUR" });
  const paid = await send("father", MONEY, "pay", { to_who: "agency", coins: "5 CIG", memo: MEMO });
  return paid.position;
}

async function visiting(stage, party, lang, at, work) {
  const page = await stage.signIn(party, { lang, at, zone: ZONE });
  await work(page, (hash) => page.goto(`${stage.url()}/${hash}`));
  await page.context().close();
}

async function object(page, button) {
  for (const key of [button, "confirm"]) await page.press(key);
  await page.sees("forms.accepted");
}

async function test(stage) {
  const payment = await prepare(stage);
  await visiting(stage, "father", "nl", "#/care", async (page, go) => {
    await page.sees(/5\.804,00/);
    await page.sees(/196,00/);
    await stage.audit(page, "policies-parent");
    await object(page, "care-recovery:event.object");
    await go("#/care/claim/A%2F2%2F1");
    await page.locator("[data-code]").first().waitFor();
    await page.press("care:event.object");
    await object(page, "forms.check");
  });
  stage.ok("a parent who filed nothing sees budget, claim and reasons, and objects twice");

  await visiting(stage, "reviewer.z", "en", "", (page) => page.sees("noor"));
  stage.ok("a review officer needs no grant");

  await visiting(stage, "agency", "fr", "#/care", async (page, go) => {
    await page.sees("care.status.objected");
    assert.ok(!(await page.locator("main").innerText()).includes(page.t("care.budget.left")));
    await stage.audit(page, "policies-caregiver");
    await go(`#/my/entry/${payment}`);
    await page.sees(MEMO);
    await stage.audit(page, "policies-memo");
  });
  stage.ok("a caregiver sees the claim but no budget, and a payee the memo");

  await visiting(stage, "noor", "de", "#/looks", async (page) => {
    const { path } = await page.saved("looks.export");
    const lines = readFileSync(path, "utf8")
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line));
    const logs = lines.filter(({ type }) => type === "access_log");
    assert.ok(lines.some(({ family, balance }) => family === "spent" && balance === "196.00 EUR"));
    assert.equal(logs.length, 3);
    assert.ok(logs.flatMap(({ looks }) => looks).some(({ reader }) => reader === "person/father"));
    assert.ok(!lines.some(({ what }) => what === "access_log"));
    const plan = await stage.json(
      "erasure", "new", "party",
      "noor",
      path,
      "--dry-run",
      await stage.officer(),
    );
    assert.ok(plan.erase.includes(lines.find(({ action }) => action === "submit").position));
    await stage.audit(page, "policies-export");
  });
  stage.ok("one button exports her data with all access logs, and `erasure new party` reads the file");

  const key = `ville=${stage.path("ville", "keys/governance.key")}`;
  const file = join(stage.root, "contracts/local.access");
  const { proposal } = await stage.json("proposal", "new", "policy", MONEY, file, "--key", key);
  const council = await stage.staff({ at: `#/council/${proposal.number}` });
  await council.sees("council.policy.adds");
  await council.press("council.policy.exact");
  await council.sees(/argument pay\.\* → .*this\.to_who/);
  await stage.audit(council, "policies-council");
  stage.ok("the council sees the rules of a proposed policy");
}

await play(test);
