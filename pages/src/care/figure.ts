/** The figures of care on the home page. */
import type { Amount } from "concordat";
import { contractsWith } from "../proofs/contracts";
import * as format from "../shell/format";
import { partyName } from "../shell/names";
import type { Figure } from "../shell/task";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { awardsOf, mandatesHeld } from "./people";
import { fundsOf, rowsWhere, unpaidIn } from "./rows";
import type { Ranked } from "./standing";

const total = (amounts: Amount[]) => amounts.reduce((a, b) => a.add(b));

/** Her own running budgets, or else those of the first person whom she represents. */
async function budgetLeft({ scheme, standing: { today } }: Ranked): Promise<Figure | undefined> {
  const { party } = visit();
  const held = await mandatesHeld(today, scheme.mandates);
  const people = [...new Set([party, ...held.map(({ holder }) => holder)])];
  const awards = await Promise.all(people.map((holder) => awardsOf(holder, scheme.care)));
  const running = awards.flat().filter(({ from, before }) => from <= today && today < before);
  const holder = running[0]?.holder;
  const ids = running.filter((it) => it.holder === holder).map(({ id }) => id);
  const funds = [...(await fundsOf(ids, scheme.care)).values()];
  if (holder === undefined || funds.length === 0) return undefined;
  return {
    label:
      holder === party
        ? t("home.care.left")
        : t("home.care.left_for", { holder: await partyName(scheme.care, holder) }),
    value: format.amount(total(funds.map(({ left }) => left))),
    note: t("care.budget.of", { amount: format.amount(total(funds.map((it) => it.granted))) }),
  };
}

async function dueToCaregiver({ scheme }: Ranked): Promise<Figure | undefined> {
  const where = { caregiver: visit().party };
  const agreements = scheme.documents ? await rowsWhere(scheme.documents, "agreement", where) : [];
  if (agreements.length === 0) return undefined;
  const { owed, ordered } = await unpaidIn(scheme);
  const amount = format.amount(ordered);
  return {
    label: t("home.care.due"),
    value: format.amount(owed.add(ordered)),
    note: ordered.count > 0n ? t("home.care.ordered", { amount }) : t("home.care.approved"),
  };
}

export async function careFigure(own: Ranked[]): Promise<Figure | undefined> {
  for (const of of own) {
    const figure = (await budgetLeft(of)) ?? (await dueToCaregiver(of));
    if (figure) return figure;
  }
  return undefined;
}

/** For mandate cards: the last day of the mandate that ends first. */
export async function mandateFigure(): Promise<Figure | undefined> {
  const registers = await contractsWith("make_card");
  const held = await Promise.all(registers.map((one) => mandatesHeld(one.today, one.contract)));
  const ends = held.flat().map(({ until }) => until);
  const [first] = ends.toSorted();
  if (first === undefined) return undefined;
  return { label: t("home.card.until", { count: ends.length }), value: format.day(first) };
}
