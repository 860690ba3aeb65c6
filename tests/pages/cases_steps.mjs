// What the journeys through the case view share.

export const link = (page, name) => page.getByRole("link", { name }).first();

/** The body rows of the table with this label. */
export const rowsOf = (page, title) =>
  page.getByRole("table", { name: page.t(title), exact: true }).locator("tbody tr");

/** From an action's review back to the page that offered it. */
export async function signAndReturn(page) {
  await page.sees("forms.would_pass");
  await page.press("forms.sign");
  await page.sees("forms.accepted");
  await page.press("shell.back");
}

export async function submit(page) {
  await page.press("forms.check");
  await signAndReturn(page);
}
