/** Reads what a section shows. */

import { Amount, type Posting } from "concordat";
import type { Transfer } from "../dues/transfer";
import { fromPerson, href } from "../shell/address";
import type { Cell as CsvCell } from "../shell/csv";
import { isNarrowed, type ListState } from "../shell/list";
import { gather } from "../shell/load";
import { contractLabel } from "../shell/presentation";
import { headerParties } from "../shell/roles";
import { visit } from "../shell/visit";
import { choiceOf, maySign, titleOf } from "../values/labels";
import { type Cell, cellsOf, fieldLabel, heading, sentence } from "./display";
import { duesIn } from "./dues";
import { type Action, actionName, isOnlyText, type Section } from "./format";
import { evaluated } from "./lists";
import { findRows, listRows, type Match, sortBy } from "./matches";
import { officesWithPeople } from "./offices";
import { NO_ROW, rowKey, sectionScope } from "./route";
import type { Scope } from "./scope";
import { Place, Rows, unlessHidden } from "./source";
import { arrayOf, isDay, isList, textOf } from "./values";

const PLOT_ROWS = 500;

export interface Button {
  label: string;
  href: string;
}

export interface Line {
  cells: Cell[];
  href: string | undefined;
  buttons: Button[];
}

export async function isOffered(scope: Scope, action: Action): Promise<boolean> {
  const { events } = scope.source.schema;
  const isSignable = (name: string) => events.some((one) => one.name === name && maySign(one));
  const needed = action.event ? [action.event] : action.signs;
  return (!needed?.length || needed.some(isSignable)) && scope.allows(action.if);
}

export async function buttonsOf(
  scope: Scope,
  path: string[],
  actions: Action[] = [],
): Promise<Button[]> {
  const buttons = actions.map(async (action) => {
    if (!(await isOffered(scope, action))) return [];
    const event = actionName(action);
    const target = action.link ? await arrayOf(await scope.value(action.link)) : [...path, event];
    const label = titleOf({ contract: scope.source.contract, event });
    const origin = action.link && path[0] === "person" ? fromPerson(path[1] ?? "") : "";
    return [{ label, href: href(...target.map(textOf)) + origin }];
  });
  return (await Promise.all(buttons)).flat();
}

export async function lineOf(section: Section, path: string[], match: Match): Promise<Line> {
  const own = [...path, section.name, rowKey(match.row)];
  const [cells, buttons] = await Promise.all([
    cellsOf(match.scope, section.name, section.columns),
    buttonsOf(match.scope, own, section.row_actions),
  ]);
  return { cells, buttons, href: section.details && href(...own) };
}

/** For staff, a person's name leads to her page. */
export async function withLinks(
  { source }: Scope,
  section: Section,
  cells: Cell[],
): Promise<Cell[]> {
  const isOther = ({ name, isParty, value }: Cell) =>
    isParty && value !== visit().party && !section.devices?.includes(name);
  if (!cells.some(isOther) || (await officesWithPeople()).length === 0) return cells;
  const institutions = Object.values(await headerParties(source.schema));
  return cells.map((cell) =>
    isOther(cell) && !institutions.includes(`${cell.value}`)
      ? { ...cell, href: href("person", `${cell.value}`) }
      : cell,
  );
}

async function linesOf(scope: Scope, section: Section, path: string[], state: ListState) {
  if (section.columns === undefined) return { lines: [], more: false, count: 0 };
  const { matches, ...found } = await listRows(scope, section, state);
  const lines = matches.map(async (one) => {
    const line = await lineOf(section, path, one);
    return { ...line, cells: await withLinks(scope, section, line.cells) };
  });
  return { ...found, lines: await Promise.all(lines) };
}

/** The columns that the node can filter by a stored word, which a `let` may show more precisely. */
async function filtersOf(scope: Scope, section: Section) {
  const rows = section.columns && (await scope.value(section.rows));
  if (!(rows instanceof Rows)) return [];
  const { contract } = scope.source;
  const matching = rows.matching(section.match)?.range?.where;
  return (section.columns ?? []).flatMap((name) => {
    const all = rows.declared(name)?.type?.words ?? [];
    const words = all.filter((word) => [matching?.[name] ?? all].flat().includes(word));
    const options = words.map((word) => [word, choiceOf(contract, name, word)] as const);
    return words.length > 1
      ? [{ name, label: fieldLabel(contract, section.name, name), options }]
      : [];
  });
}

/** The heading and all matches. */
async function exported(scope: Scope, section: Section, state: ListState): Promise<CsvCell[][]> {
  const { name, columns = [] } = section;
  const { matches } = await findRows(scope, section, { ...state, limit: Infinity });
  const rows: CsvCell[][] = [columns.map((one) => fieldLabel(scope.source.contract, name, one))];
  const plain = ({ value, text }: Cell) =>
    value instanceof Amount || typeof value === "bigint" ? value : isDay(value) ? `${value}` : text;
  for await (const { result } of evaluated(await sortBy(section, matches, state.sort), (one) =>
    cellsOf((one as Match).scope, name, columns),
  )) {
    rows.push(result.map(plain));
  }
  return rows;
}

/** For each row: x, the bars, then the lines. */
async function pointsOf(scope: Scope, section: Section): Promise<Cell[][]> {
  if (section.plot === undefined) return [];
  const { x, y, lines = [] } = section.plot;
  const { matches } = await findRows(scope, section, { limit: PLOT_ROWS });
  return Promise.all(matches.map((one) => cellsOf(one.scope, section.name, [x, ...y, ...lines])));
}

/** The newest of one account or several. */
export async function postingsOf(scope: Scope, section: Section, count: number) {
  const value = await scope.value(section.statement);
  const options = { newestFirst: true, pageSize: Math.min(count, 1000) };
  const each = (isList(value) ? await arrayOf(value) : [value]).map(async (place) => {
    if (!(place instanceof Place)) return [];
    const all = visit().ledger.statement(scope.source.contract, place.family, place.keys, options);
    const found = (await gather(all, count).catch(unlessHidden)) ?? [];
    return found.map((posting) => ({ ...posting, family: place.family }));
  });
  const postings: (Posting & { family: string })[] = (await Promise.all(each)).flat();
  return postings.sort((a, b) => Number(b.position - a.position)).slice(0, count);
}

async function transferOf(scope: Scope, section: Section): Promise<Transfer | undefined> {
  const { name = "", iban, amount, reference = "" } = await scope.record(section.payment);
  if (!iban || !(amount instanceof Amount) || amount.count <= 0n) return undefined;
  return { name: `${name}`, iban: `${iban}`, amount, reference: `${reference}` };
}

/** Undefined if it has nothing to show. `path` is the address of its page. */
export async function contentOf(outer: Scope, section: Section, path: string[], state: ListState) {
  const scope = sectionScope(outer, section);
  if (!(await scope.allows(section.if))) return undefined;
  const { name } = section;
  const present = async (names?: string[]) =>
    (await cellsOf(scope, name, names)).filter(({ text }) => text !== "");
  const [hint, empty, figures, facts, buttons, list, points, postings, transfer, dues] =
    await Promise.all([
      sentence(scope, `view.${name}.hint`),
      sentence(scope, `view.${name}.empty`),
      present(section.figures),
      present(section.facts).then((cells) => withLinks(scope, section, cells)),
      buttonsOf(scope, [...path, name, NO_ROW], section.actions),
      linesOf(scope, section, path, state),
      pointsOf(scope, section),
      postingsOf(scope, section, state.limit + 1),
      transferOf(scope, section),
      section.rows ? undefined : duesIn(scope, section),
    ]);
  const more = postings.splice(state.limit).length > 0 || list.more;
  const parts = { figures, facts, buttons, lines: list.lines, points, postings };
  const hasParts = Object.values(parts).some(({ length }) => length > 0);
  const hasPayment = transfer || (dues && (dues.isOwn || dues.payments.length > 0));
  if (!(hasParts || hasPayment || more || empty || isNarrowed(state) || isOnlyText(section))) {
    return undefined;
  }
  const { schema, contract } = scope.source;
  const title = heading(contract, "view", name);
  const sortable = (section.columns ?? []).map(
    (one) => [one, fieldLabel(contract, name, one)] as const,
  );
  return {
    ...{ ...parts, schema, section, title, hint, empty, transfer, dues },
    list: {
      ...{ ...list, name, title, state, more, sortable },
      shown: list.lines.length,
      filters: await filtersOf(scope, section),
      exported: () => exported(scope, section, state),
    },
  };
}

export type Content = NonNullable<Awaited<ReturnType<typeof contentOf>>>;

/** Whether it shows something whatever its rows are. */
async function isAlwaysShown(outer: Scope, section: Section): Promise<boolean> {
  const scope = sectionScope(outer, section);
  if (!(await scope.allows(section.if))) return false;
  const hasEmptyText = contractLabel(scope.source.contract, `view.${section.name}.empty`);
  return !!hasEmptyText || (await buttonsOf(scope, [], section.actions)).length > 0;
}

/** Rows are read only if they decide it, because that enters their parties' access logs. */
export async function showsAny(scope: Scope, sections: Section[]): Promise<boolean> {
  if ((await Promise.all(sections.map((one) => isAlwaysShown(scope, one)))).includes(true))
    return true;
  const state = { search: "", sort: "", limit: 0, filters: {} };
  return (await Promise.all(sections.map((one) => contentOf(scope, one, [], state)))).some(Boolean);
}
