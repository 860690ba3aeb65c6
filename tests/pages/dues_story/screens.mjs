// What a resident's open page shows. The attributes only say where to look.
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { PATIENCE_MS } from "../lab.mjs";
import { paymentInTask, paymentOnPage } from "./texts.mjs";

/** In the page: by selector, [case, visible text] of each element that states a payment. */
function statementsIn(selectors) {
  const read = (selector) => [...document.querySelectorAll(`${selector}[data-due-case]`)];
  return selectors.map((selector) => read(selector).map((one) => [one.dataset.dueCase, one.innerText]));
}

/** Goes there, and tries `check` until it passes: the page follows the ledger by itself. */
async function eventually(page, address, selectors, check) {
  await page.evaluate((hash) => Object.assign(location, { hash }) && undefined, address);
  for (const end = performance.now() + PATIENCE_MS; ; await sleep(100)) {
    try {
      return check(...(await page.evaluate(statementsIn, selectors)));
    } catch (error) {
      if (performance.now() > end) throw error;
    }
  }
}

/** Returns the payments on the page of one case, once they pass `check`. */
export function readPage(page, address, id, check) {
  return eventually(page, address, [".dues "], (all) => {
    const texts = all.filter(([its]) => its === id).map(([, text]) => text);
    assert.ok(texts.length > 0, `${address} says nothing about ${id}`);
    const payments = texts.map(paymentOnPage).filter(Boolean);
    check(payments);
    return payments;
  });
}

/** `check` gets the figures and the tasks of these cases, each [case, payment]. */
export function readHome(page, cases, check) {
  return eventually(page, "#/", [".services .figure", ".tasks li"], (figures, tasks) => {
    const read = (all, parse) => all.filter(([id]) => cases.has(id)).map(([id, text]) => [id, parse(text)]);
    check(read(figures, paymentOnPage), read(tasks, paymentInTask));
  });
}
