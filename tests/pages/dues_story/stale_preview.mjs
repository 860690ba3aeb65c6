// The clerk has the preview of the direct debits open, while a colleague changes what is due.
import assert from "node:assert/strict";
import { placeOrders } from "./bank_steps.mjs";
import { compare, dueInNextFile } from "./compare.mjs";
import { euros, sum } from "./office.mjs";
import { amountIn } from "./texts.mjs";

async function totalOn(page) {
  return amountIn(await page.locator(".figure", { hasText: page.t("bank.total") }).first().innerText(), "AMOUNT");
}

/** Confirms until the file's page appears. Returns the totals that she has confirmed. */
async function confirmOrders(page) {
  const [button, download] = [page.control("community.order"), page.control("bank.download")];
  const totals = [await totalOn(page)];
  await page.press(button);
  await download.or(page.getByText(page.t("outbox.changed"))).waitFor();
  if (await download.isVisible()) return totals;
  await page.locator("main [aria-disabled=true], main .waiting").first().waitFor({ state: "detached" });
  // The change may have moved all debits to a later day, which the page then proposes.
  if (!(await button.isVisible())) await page.reload();
  await button.waitFor();
  totals.push(await totalOn(page));
  await page.press(button);
  await download.waitFor();
  return totals;
}

const hasDebits = (office) => dueInNextFile(office).some(({ method }) => method === "debit");

async function confirmInVain(page) {
  await page.press("community.order");
  await page.sees("outbox.changed");
  await page.control("community.order").waitFor({ state: "hidden" });
}

/** `change` is a step that adds to the consumers' debts. It may end a producer's. */
export const orderAfter = (change) => (office, dice) => {
  const changeFacts = hasDebits(office) && change(office, dice);
  if (!changeFacts) return undefined;
  return async () => {
    const page = await office.town.stage.signIn(office.clerk, { at: `#/bank/${office.contract}/collect` });
    await page.control("community.order").waitFor();
    const changed = await changeFacts();
    await compare(office, changed.accounts);
    if (!hasDebits(office)) {
      await confirmInVain(page);
      await page.context().close();
      return { ...changed, text: `${changed.text}; she confirms, and nothing is left to order` };
    }
    const command = await office.nextExport();
    const totals = await confirmOrders(page);
    const recorded = await totalOn(page);
    await page.context().close();

    // The command writes the file that the page has ordered, and adds the payouts.
    const { placed, text, accounts } = await placeOrders(office, command);
    const debited = sum(placed.filter(({ cents }) => cents > 0));
    assert.equal(debited, totals.at(-1), "the bank file and the total that the clerk has confirmed");
    assert.equal(debited, recorded, "the bank file and its page");
    return { text: `${changed.text}; she confirms ${totals.map(euros).join(", then ")}; ${text}`, accounts };
  };
};
