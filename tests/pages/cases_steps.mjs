// What the journeys through the case view share.
import { step } from "./journey.mjs";

export const link = (page, name) => page.getByRole("link", { name }).first();

/** The body rows of the table with this label. */
export const rowsOf = (page, title) =>
  page.getByRole("table", { name: page.t(title), exact: true }).locator("tbody tr");

/** The page of the row that names this person; her name leads to her own. */
export const rowLink = (page, name) =>
  page.locator("tbody tr", { hasText: name }).locator('a:not([href^="#/person/"])').first();

/** In a field that searches people by name. */
export async function choosePerson(page, field, name) {
  await page.enter(field, name);
  await page.press(page.getByRole("radio", { name, exact: true }));
}

/** From an action's review back to the page that offered it. */
export async function signAndReturn(page) {
  await page.sees("forms.would_pass");
  await page.press("confirm");
  await page.sees("forms.accepted");
  await page.press("shell.back");
}

export async function submit(page) {
  await page.press("forms.check");
  await signAndReturn(page);
}

/** Signs the reviewed request; `party` finds it on her home page and completes it. */
export async function cosign(stage, page, party, name, inBothReviews = async () => {}) {
  await inBothReviews(page);
  await page.press("cosign.sign");
  await page.sees("cosign.asked");
  const second = await stage.signIn(party, { lang: page.lang, at: "#/" });
  await second.press(second.locator('.tasks a[href^="#/sign/waiting/"]'));
  await second.sees("forms.would_pass");
  await inBothReviews(second);
  await step(stage, second, name);
  await second.press("confirm");
  await second.locator("[data-receipt]").waitFor();
  await second.getByRole("heading", { name: second.t("cosign.case"), exact: true }).waitFor({ state: "detached" });
  await second.reload(); // as after closing the tab; a co-signer may not look the outcome up
  await second.sees("outbox.recorded");
  await second.go("#/");
  await second.locator(".tasks").first().waitFor();
  await second.locator('.tasks a[href^="#/sign/waiting/"]').waitFor({ state: "detached" });
  await second.getByText(second.t("outbox.recorded")).waitFor({ state: "detached" });
  await second.close();
}
