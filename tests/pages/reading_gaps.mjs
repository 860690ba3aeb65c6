// Most tests have readings for only a few quarter-hours, which are billed only with an excuse.

/** The options of `community close` that excuse these meters or members. */
export const excusing = (names) => names.map((name) => `--excuse=${name}`);

/** Ticks every meter in the month's card of closing. */
export async function excuseAll(page) {
  await page.control("community.issues.apply").waitFor();
  for (const box of await page.getByRole("checkbox").all()) await box.check();
  await page.press("community.issues.apply");
}
