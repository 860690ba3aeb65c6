// What the journeys through the case view share.
import { step } from "./journey.mjs";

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

/** Signs the reviewed request; `party` opens its link in her own browser and completes it. */
export async function cosign(stage, page, party, name) {
  await page.press("cosign.sign");
  const at = new URL(await page.control("cosign.status").getAttribute("href")).hash;
  const second = await stage.signIn(party, { lang: page.lang, at });
  await second.control("forms.sign").waitFor();
  await step(stage, second, name);
  await second.press("forms.sign");
  await second.locator("[data-receipt]").waitFor();
  await second.close();
}
