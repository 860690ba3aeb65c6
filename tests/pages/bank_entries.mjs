// Deciding on a bank entry: one that waits, one of a statement's preview, or a booked one.

/** Searches for a name or an identifier, and chooses the result that has `option`, if given. */
async function pick(page, label, text, option) {
  await page.enter(page.getByRole("searchbox", { name: label }), text);
  const results = page.getByRole("radiogroup", { name: label });
  const isName = /^[A-Z]/.test(text);
  await page.press(results.getByRole("radio", { name: option ?? (isName ? text : /./) }).last());
}

/**
 * `row` is a row, or its name. `kind` is a key of pages/words, or "=ORDER". Without `kind`, `who` and
 * `shares`, the suggestion stands. `audit` runs when the form is filled in.
 */
export async function decide(page, row, { kind, who, option, shares, audit }) {
  const found = row instanceof RegExp ? page.getByRole("row", { name: row }) : row;
  const name = new RegExp(`^(${page.t("bank.entry.decide")}|${page.t("bank.entry.correct")}) `);
  await page.press(found.getByRole("button", { name }).or(found.getByRole("link", { name })).first());
  const chosen = shares ? "community.decide.split" : kind;
  if (chosen) await page.choose("bank.entry.kind", chosen[0] === "=" ? chosen : page.t(chosen));
  if (who) await pick(page, page.t("bank.entry.for"), who, option);
  for (const [at, [whose, amount]] of (shares ?? []).entries()) {
    const label = (what) => page.t(`community.split.${what}`, { number: at + 1 });
    await pick(page, label("who"), whose);
    await page.enter(page.getByLabel(label("amount")), amount);
  }
  await page.field("bank.entry.kind").waitFor();
  await audit?.();
  await page.press(kind === "community.decide.skip" ? "bank.entry.leave_out" : "bank.entry.preview");
}
