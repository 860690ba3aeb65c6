// Two clerks edit one person of their list at once; then an older sheet and an erasure.
import assert from "node:assert/strict";
import { cpSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect } from "./expect.mjs";
import { step } from "./journey.mjs";

const PARTY = "annecy.controle";

/** axe-core takes a control that has scrolled under the header for a small one. */
async function stepFromTop(stage, page, name) {
  await page.evaluate(() => {
    document.activeElement.blur();
    scrollTo(0, 0);
  });
  await step(stage, page, name);
}

async function beginEdit(page) {
  await page.go(`#/person/${PARTY}`);
  await page.press("details.edit");
}

async function save(page) {
  await page.press("details.save");
  await page.sees("details.saved");
}

/** Holds back the answer of her first edit job until `meanwhile` is done. */
async function saveAround(page, meanwhile) {
  const hold = async (route) => {
    const response = await route.fetch();
    await meanwhile();
    await route.fulfill({ response });
  };
  await page.route("**/desk/directory-edit", hold, { times: 1 });
  await save(page);
}

async function atOnce(stage, page, other) {
  const factsOn = (one) =>
    one.locator(".facts").filter({ hasText: one.t("directory.field.address") });
  await Promise.all([beginEdit(page), beginEdit(other)]);
  await page.enter("directory.field.city", "Seynod");
  await other.enter("directory.field.email", "controle@annecy.example");
  await saveAround(page, async () => {
    await save(other);
    // Her page reads the person again after saving. Her next form must open before the new city is
    // signed, or it could already show that city and have no conflict.
    await expect(factsOn(other)).toContainText("controle@annecy.example");
    await other.press("details.edit");
  });
  await expect(factsOn(page)).toContainText(/Seynod.*controle@annecy\.example/s);
  stage.ok("of two edits that await their signatures, neither is lost");

  await other.enter("directory.field.city", "Pringy");
  await other.press("details.save");
  await other.getByRole("alert").filter({ hasText: "Seynod" }).waitFor();
  stage.ok("an edit of a value that a colleague has changed shows hers");

  await page.press("details.edit");
  await page.getByLabel("IBAN").fill("FR0020041010050500013M02606");
  await page.press("details.save");
  await expect(page.getByLabel("IBAN")).toHaveAttribute("aria-invalid", "true");
  await page.getByLabel("IBAN").fill("FR1420041010050500013M02606");
  await page.sees("or until the checker confirms"); // the payee cannot end the wait
  await stepFromTop(stage, page, "details-edit");
  await save(page);
  await page.locator(".notice.warn").filter({ hasText: /\d{4}/ }).waitFor();
  await page.getByText(page.t("details.versions")).click();
  await page.press("details.remove");
  await page.sees("details.remove.help");
  await stepFromTop(stage, page, "details");
  await page.press("shell.cancel");
  stage.ok("an invalid IBAN is marked, and a valid one waits");
}

async function successor(stage, page) {
  await page.press("details.edit");
  await page.enter("directory.field.name", "Tom Martin");
  await page.getByLabel("IBAN").fill("AT611904300234573201");
  await page.press("details.save");
  await page.sees("details.successor.help");
  await page.control("details.successor.same").waitFor();
  await page.press("shell.cancel");
  stage.ok("a new name with a new account may be somebody else, so the form asks");
}

async function afterRestore(stage, page) {
  const [folder, backup] = [join(stage.path("directory"), stage.story.contracts.tax), stage.path("copy")];
  async function enterAccount() {
    await page.press("details.edit");
    await page.getByLabel("IBAN").fill("DE89370400440532013000");
    await save(page);
  }
  cpSync(folder, backup, { recursive: true });
  await page.go("#/person/annecy.c1003");
  await page.sees("Inès Favre");
  await enterAccount();
  rmSync(folder, { recursive: true });
  cpSync(backup, folder, { recursive: true });
  await page.reload();
  await page.sees("details.lost.account");
  await stepFromTop(stage, page, "details-lost");
  await enterAccount();
  await expect(page.getByText(page.t("details.lost.account"))).toHaveCount(0);
  stage.ok("after a restore, her page names the lost change and takes it again");
}

export async function editDetails(stage, page, owner) {
  const other = await stage.signIn(owner, { at: "#/directory" });
  const sheet = readFileSync((await other.saved("directory.download")).path, "utf8");
  await atOnce(stage, page, other);

  await other.go("#/directory");
  await other.upload("directory.file", stage.scratch("older.csv", sheet));
  await other.getByRole("table", { name: other.t("details.kept") }).getByText("Seynod").waitFor();
  await step(stage, other, "details-kept");
  assert.match(readFileSync((await other.saved("directory.download")).path, "utf8"), /Seynod/);
  await other.context().close();
  stage.ok("an older sheet keeps the edits, and a download has them");

  await page.press("details.erase");
  await page.press("details.erase.yes");
  await page.getByText(page.t("details.erased")).or(page.getByText(page.t("person.unknown.help"))).waitFor();
  stage.ok("a person is erased from her page");
  await afterRestore(stage, page);
  await successor(stage, page);
}
