// An installation of the previous release gets today's programs and contracts. No balance changes,
// everybody still gets in, and the work that was open is finished. A member of a community whose
// template is no longer delivered still reads her account and her invoices.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { signUp, step } from "./journey.mjs";
import { ROOT } from "./lab.mjs";
import { enrol, Release } from "./released.mjs";
import { play } from "./stage.mjs";
import { CARE, Installation, MANAGER, MONTH, OFFICE, PAYER, PRODUCER_IBAN, RETIRED, SOLAR, TEMPLATES } from "./upgrade_town.mjs";

const old = new Release();
let stage, town;

async function upgradeContracts() {
  await town.adopt("proposal", "new", "upgrades", "community", "--repair", "--effective", "2000-01-01");
  await stage.run("care", "new", "next", "--from", CARE, town.as(OFFICE));
  await town.adopt("care", "apply", "next.yaml");
}

async function everybodyGetsIn(people) {
  await town.passkeysSignIn(people);
  for (const { page } of [people.father, people.household]) {
    await page.goto(`${stage.url()}/`);
    await page.openService();
  }
  await people.father.page.sees("care.budget.lasts");
  await people.household.page.reach("my.bills");
  await (await signUp(stage, stage.story.roles.caregiver)).sees("Noor de Vries");
  stage.ok("passkeys, stored keys and an unused invitation of the previous release sign in");
}

async function readRetired({ page, party }, owed) {
  await page.goto(`${stage.url()}/#/my/account`);
  await page.sees(`€${(-owed / 100).toFixed(2)}`);
  await page.locator(".my-lines a").first().waitFor();
  const invoices = page.getByRole("button", { name: page.t("letters.kind.invoice", { number: "" }) });
  const { path } = await page.saved(invoices.first());
  assert.match(execFileSync("pdftotext", [path, "-"], { encoding: "utf8" }), /Léa Martin/);
  await step(stage, page, "upgrade-retired");
  const asStranger = ["directory", "list-documents", RETIRED, party, "--owner=old.office", "--directory", town.directory()];
  await stage.run(...asStranger, { ...town.as(MANAGER), exit: 1 });
  stage.ok(`a member of ${RETIRED} reads her balance, her transactions and her archived invoice`);
}

await play(
  async (given) => {
    [stage, town] = [given, new Installation(given, old)];
    town.billCommunity(SOLAR);
    town.billCommunity(RETIRED, "--seller=producers", "--template=solar");
    town.appointAuditor({ ...TEMPLATES, [RETIRED]: "solar" });
    const people = await town.enrolPeople();
    const member = await enrol(stage, old.invite(stage, `${RETIRED}.m1`), false);

    await old.replace(stage);
    const balances = await town.balances(TEMPLATES, old.source);
    const owed = await town.quanta(`${RETIRED}/wallet[${member.party}]`);
    assert.ok(balances.length > 0 && owed < 0);
    await readRetired(member, owed);
    await upgradeContracts();
    await stage.run("community", "close", SOLAR, MONTH, town.as(MANAGER));
    assert.deepEqual(await town.balances(TEMPLATES, ROOT), balances);
    stage.ok(`none of ${balances.length} balances has changed, also after closing the month again`);

    await everybodyGetsIn(people);
    await town.approveWaitingHours(people.mother);
    await town.downloadInvoice(people.household);
    await town.checkPays(CARE, PAYER, "NL42TEST0000000002");
    await town.checkPays(SOLAR, MANAGER, PRODUCER_IBAN);
  },
  { story: "care", release: old, lab: [`--manager=${MANAGER}`] },
);
