/** Everything that the first screen shows of the visitor and the people she represents. */
import { visit } from "../shell/visit";
import { scheme } from "./contracts";
import { historyOf } from "./corrections";
import { isPending, timesheetsOf, versionsOf } from "./engagement";
import { awardsOf, mandatesAhead } from "./people";
import { recoveriesOf } from "./recoveries";
import type { Attestation, Claim, Paper, PaperEntry } from "./rows";
import { fundsOf, rows, rowsIfDeclared, withOpening } from "./rows";

export function mayActFor(holder: string | undefined, held: Attestation[]): boolean {
  return (
    holder === visit().party || held.some((it) => it.holder === holder && it.scope === "approve")
  );
}

export async function loadDossier(today: string) {
  const [filed, versions, ahead] = await Promise.all([
    rows<Claim>(scheme().care, "claim"),
    versionsOf(),
    mandatesAhead(today),
  ]);
  const held = ahead.filter((it) => it.from <= today);
  const people = [...new Set([visit().party, ...held.map(({ holder }) => holder)])];
  const [budgets, papers, sheets, recoveries, links, history, entries] = await Promise.all([
    Promise.all(people.map((holder) => awardsOf(holder))).then((each) =>
      Promise.all(each.flat().map(withOpening)),
    ),
    rows<Paper>(scheme().documents, "document"),
    timesheetsOf(),
    recoveriesOf(people),
    rows<{ holder: string; agent: string }>(scheme().mandates, "latest"),
    historyOf(),
    rowsIfDeclared<PaperEntry>(scheme().care, "paper"),
  ]);
  const newest = new Map(versions.map((terms) => [terms.id, terms]));
  const claims = filed.map((claim): Claim => {
    const its = versions.filter(({ id }) => id === claim.agreement);
    const terms = its.findLast(({ from }) => from <= claim.from) ?? its[0];
    const holder = claim.holder ?? terms?.holder;
    const paper = entries.find(({ id }) => id === claim.id);
    return { ...claim, holder, caregiver: terms?.caregiver, paper };
  });
  const firstDayFor = (holder: string) =>
    ahead.flatMap((it) => (it.holder === holder ? it.from : [])).sort()[0];
  return {
    ...{ today, held, people, budgets, claims, recoveries, history },
    /** Those for whom she cannot act today, with the day on which a mandate begins. */
    lapsed: links
      .filter((it) => it.agent === visit().party && !people.includes(it.holder))
      .map(({ holder }) => ({ holder, begins: firstDayFor(holder) })),
    agreements: [...newest.values()],
    funds: await fundsOf(budgets.map(({ id }) => id)),
    sheets: sheets.filter((sheet) => isPending(sheet, claims)),
    entered: papers.filter((it) => it.on_paper),
    papers: papers.filter((it) => it.type === "agreement" && it.no > (newest.get(it.id)?.no ?? 0n)),
  };
}

export type Dossier = Awaited<ReturnType<typeof loadDossier>>;
