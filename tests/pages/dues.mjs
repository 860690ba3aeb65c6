// Reads what a page says about payments: its data attributes, and the text beside them.
import { expect } from "./expect.mjs";

/** Waits until the elements of this case are exactly these, each [method, cents, visible text]. */
export async function showsDues(within, id, ...wanted) {
  const elements = within.locator(`[data-due-case="${id}"]`);
  const read = () => elements.evaluateAll((all) => all.map(({ dataset }) => [dataset.dueMethod, +dataset.dueCents]));
  await expect.poll(read).toEqual(wanted.map(([method, cents]) => [method, cents]));
  await expect(elements).toContainText(wanted.map(([, , text]) => text));
}
