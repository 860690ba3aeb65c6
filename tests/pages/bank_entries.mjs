// The reconciliation screen: deciding on a line that waits or is assigned, and signing.

/** Searches for a name or an identifier, and chooses the result that has `option`, if given. */
async function pick(page, label, text, option) {
  await page.enter(page.getByRole("searchbox", { name: label }), text);
  const results = page.getByRole("radiogroup", { name: label });
  const isName = /^[A-Z]/.test(text);
  await page.press(results.getByRole("radio", { name: option ?? (isName ? text : /./) }).last());
}

/** Presses the button with one of these words in a row, or in the row with that name. */
export async function pressInRow(page, row, ...words) {
  const found = row instanceof RegExp ? page.getByRole("row", { name: row }) : row;
  const name = new RegExp(`^(${words.map((word) => page.t(word)).join("|")}) `);
  await page.press(found.getByRole("button", { name }).first());
}

/** `kind` is a key of pages/words. `audit` runs when the form is filled in. */
export async function decide(page, row, { kind, who, option, shares, audit }) {
  await pressInRow(page, row, "bank.entry.decide", "bank.entry.correct");
  const chosen = shares ? "community.decide.split" : kind;
  if (chosen) await page.choose("bank.entry.kind", page.t(chosen));
  if (who) await pick(page, page.t("bank.entry.for"), who, option);
  for (const [at, [whose, amount]] of (shares ?? []).entries()) {
    const label = (what) => page.t(`community.split.${what}`, { number: at + 1 });
    await pick(page, label("who"), whose);
    await page.enter(page.getByLabel(label("amount")), amount);
  }
  await page.field("bank.entry.kind").waitFor();
  await audit?.();
  await page.press("bank.entry.preview");
}

export async function confirmBookings(page) {
  await page.press("community.book");
  await page.sees("bank.statement.saved");
}
