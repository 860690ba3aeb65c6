/** What happened to a person in all applications, in one list by day. */
import { Amount } from "concordat";
import * as format from "../shell/format";
import { Card, type Column, Table } from "../shell/layout";
import { extendList, listState } from "../shell/list";
import { contractLabel } from "../shell/presentation";
import { t } from "../shell/words";
import { showAmount } from "../values/codecs";
import { postingReason } from "../values/labels";
import { postingsOf } from "../view/content";
import { heading, sentence } from "../view/display";
import type { PersonSection } from "../view/format";
import { findRows, type Match } from "../view/matches";
import { sectionScope } from "../view/route";
import type { Scope } from "../view/scope";
import { isDay } from "../view/values";

/** The list's name in the address. */
export const HISTORY = "history";

/** Of a section that shows only some clauses. */
const SEARCHED_POSTINGS = 1000;

export interface Entry {
  day: string;
  text: string;
  amount: string | undefined;
}

export const isHistory = ({ happened, statement }: PersonSection) => !!(happened ?? statement);

/** On the reader's calendar. */
const dayOf = (time: Date) =>
  new Date(+time - new Date(+time).getTimezoneOffset() * 60_000).toISOString().slice(0, 10);

async function entryOf(section: PersonSection, { scope }: Match): Promise<Entry[]> {
  const { contract, schema } = scope.source;
  const [when, amount] = await Promise.all([
    scope.value(section.happened),
    scope.value(section.amount),
  ]);
  if (!(when instanceof Date || isDay(when))) return [];
  const text = await sentence(scope, `view.${section.name}`);
  return [
    {
      day: when instanceof Date ? dayOf(when) : `${when}`,
      text: text ?? heading(contract, "view", section.name),
      amount: amount instanceof Amount ? showAmount(schema, amount) : undefined,
    },
  ];
}

/** Of postings the newest `count`; of rows all, since keys do not order them by day. */
export async function entriesOf(outer: Scope, section: PersonSection, count: number) {
  const scope = sectionScope(outer, section);
  if (!(await scope.holds(section.if))) return [];
  const { contract, schema } = scope.source;
  const [postings, found] = await Promise.all([
    postingsOf(scope, section, section.clauses ? SEARCHED_POSTINGS : count),
    section.happened ? findRows(scope, section, { limit: Infinity }) : { matches: [] },
  ]);
  const { clauses, debt } = section;
  const shown = postings
    .filter(({ clause }) => clauses?.includes(clause) ?? true)
    .filter(({ counter }) => !debt?.some((family) => counter.startsWith(`${family}[`)));
  const posted = shown.map(({ time, clause, family, amount }): Entry => {
    const text =
      contractLabel(contract, `history.${clause}.${family}`) ??
      contractLabel(contract, `history.${clause}`) ??
      postingReason(schema, clause);
    return { day: dayOf(time), text, amount: showAmount(schema, debt ? amount.negate() : amount) };
  });
  const dated = await Promise.all(found.matches.map((match) => entryOf(section, match)));
  return [...posted, ...dated.flat()];
}

/** Entries of one day stay in their order. */
export function History({ entries, onChange }: { entries: Entry[]; onChange(): void }) {
  if (entries.length === 0) return null;
  const state = listState(HISTORY);
  const rows = entries.toSorted((a, b) => b.day.localeCompare(a.day)).slice(0, state.limit);
  const columns: Column<Entry>[] = [
    { head: t("arg.day"), cell: ({ day }) => format.day(day, { dateStyle: "medium" }) },
    { head: t("person.history.what"), cell: ({ text }) => text },
    { head: t("arg.amount"), cell: ({ amount }) => amount, figures: true },
  ];
  function extend(): void {
    extendList(HISTORY, state);
    onChange();
  }
  return (
    <Card title={t("person.history")}>
      <Table caption={t("person.history")} columns={columns} rows={rows} />
      {entries.length > rows.length && (
        <button type="button" onClick={extend}>
          {t("list.more")}
        </button>
      )}
    </Card>
  );
}
