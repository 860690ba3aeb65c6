// With only the links of `deploy/demo energy`: a household and a producer download their
// documents, the manager produces the bank file, and the operator sees the nodes.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { collect } from "./energy_bank.mjs";
import { meters } from "./energy_meters.mjs";
import { month } from "./energy_month.mjs";
import { signUp, step } from "./journey.mjs";
import { managerAdmits } from "./newcomer.mjs";
import { play } from "./stage.mjs";

const DESKTOP = { viewport: { width: 1100, height: 800 } };

/** The text of the last month's PDF file. */
async function download(stage, page, role) {
  const style = { month: "long", year: "numeric", timeZone: "UTC" };
  const name = new Date(stage.story.months.at(-1)).toLocaleDateString("en-GB", style);
  await page.getByRole("link", { name }).first().waitFor();
  await step(stage, page, `${role}-overview`);
  await page.press("my.bills");
  await page.getByRole("heading", { level: 1, name: page.t("my.bills") }).waitFor();
  await page.press(page.getByRole("link", { name }));
  const { path } = await page.saved("my.bill.pdf");
  const issued = join(stage.story.documents, stage.story.months.at(-1).slice(0, 7), basename(path));
  assert.ok(readFileSync(path).equals(readFileSync(issued)), `${path} differs from the issued file`);
  await step(stage, page, `${role}-bill`);
  return execFileSync("pdftotext", ["-layout", path, "-"], { encoding: "utf8" });
}

async function changeAddress(stage, page) {
  await page.enter("search.label", "haddad");
  await page.keyboard.press("Enter");
  await page.sees("search.title", { text: "haddad" });
  await page.press(page.getByRole("link", { name: "Noor Haddad" }));
  await page.press("details.edit");
  await page.enter("directory.field.street", "7 impasse des Caves");
  await page.press("details.save");
  await page.sees("details.saved");
  await page.go("#/directory");
  const list = readFileSync((await page.saved("directory.download")).path, "utf8");
  assert.match(list, /Noor Haddad.*7 impasse des Caves/);
  stage.ok("the manager changes a member's address on her page");
}

async function manage(stage, announced) {
  const page = await signUp(stage, stage.story.roles.manager, { viewport: { width: 1440, height: 900 } });
  for (const way of ["collect", "pay"]) {
    await page.locator(".community-steps").getByRole("link", { name: page.t(`bank.do.${way}`), exact: true }).waitFor();
  }
  await step(stage, page, "manager-month");
  const debits = await collect(stage, page, announced);
  await month(stage); // before the newcomer, whose readings change the last month too
  await managerAdmits(stage, page, "solar.roq", 135);
  await meters(stage, page);
  await changeAddress(stage, page);
  await page.context().close();
  return debits;
}

async function operate(stage) {
  const { address, hint } = stage.story.roles.operator;
  const page = await stage.visit({ at: new URL(address).hash });
  await page.enter("entry.token", readFileSync(hint.split(" in ").at(-1), "utf8").trim());
  await page.press("entry.token.go");
  for (const node of ["energie", "social"]) await page.sees(node);
}

await play(
  async (stage) => {
    const [household, producer] = [
      await signUp(stage, stage.story.roles.household, DESKTOP),
      await signUp(stage, stage.story.roles.producer, DESKTOP),
    ];
    const overview = household.url();
    const invoice = await download(stage, household, "household");
    assert.match(invoice, /Soleil de Roquefort.*Léa Martin.*Invoice FA-.*IBAN: FR76/s);
    const [, amount] = invoice.match(/We will collect €([\d.]+) by SEPA direct debit/);
    assert.match(await download(stage, producer, "producer"), /AF-\d{4}-\d{4}/);
    await producer.context().close();
    stage.ok(`the household has its invoice for ${amount} EUR, and the producer its credit note`);

    const [day] = invoice.slice(invoice.indexOf("We will collect")).match(/\d+\s+[A-Z][a-z]+\s+\d{4}/);
    const debits = await manage(stage, new Date(`${day} UTC`).toISOString().slice(0, 10));
    assert.equal(debits.length, 28);
    const hers = debits.find((debit) => debit.includes("Lea Martin"));
    assert.ok(hers.includes(`"EUR">${amount}<`), hers);
    stage.ok("the manager's bank file debits that amount, and all other households");

    await operate(stage);
    stage.ok("the operator sees the nodes");

    const relay = () => fetch(`${stage.url()}/via/energie/health`);
    assert.equal((await relay()).status, 429, "no other node is trusted while the own one runs");
    await stage.kill("ville");
    const jobOrigins = new Set();
    household.on("request", (request) => {
      if (request.url().includes("/desk/")) jobOrigins.add(new URL(request.url()).origin);
    });
    await household.goto(overview);
    await household.reload();
    assert.equal(await download(stage, household, "household"), invoice);
    assert.equal((await relay()).status, 200);
    assert.deepEqual([...jobOrigins], [stage.url()]);
    stage.ok("while the city's node is down, its own gateway still delivers the invoice");
  },
  { story: "energy" },
);
