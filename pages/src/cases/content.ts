/** Reads what a section shows. */
import { Amount, type Posting } from "concordat";
import { maySign, titleOf } from "../forms/labels";
import { href } from "../shell/area";
import { gather } from "../shell/load";
import { visit } from "../shell/visit";
import { type Cell, cellsOf, heading, sentence } from "./display";
import { type Action, actionName, type Section } from "./format";
import { evaluated } from "./lists";
import type { Transfer } from "./Payment";
import { NO_ROW, rowKey, sectionScope } from "./route";
import type { Scope } from "./scope";
import { Place, tableOf, unlessHidden } from "./source";
import { arrayOf, type Fields, textOf } from "./values";

export const FIRST_ROWS = 10;
const PLOT_ROWS = 500;
/** A scan pauses after this many calls for each wanted row; the reader can continue it. */
const CALLS_PER_ROW = 30;

export interface Button {
  label: string;
  href: string;
}

export interface Line {
  cells: Cell[];
  href: string | undefined;
  buttons: Button[];
}

/** What the reader has asked of a long list. */
export interface Paging {
  limit: number;
  search: string;
}

export const FIRST_PAGE: Paging = { limit: FIRST_ROWS, search: "" };

export async function isOffered(scope: Scope, action: Action): Promise<boolean> {
  const { events } = scope.source.schema;
  const isSignable = (name: string) => events.some((one) => one.name === name && maySign(one));
  const needed = action.event ? [action.event] : action.signs;
  return (!needed?.length || needed.some(isSignable)) && scope.holds(action.if);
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
    return [{ label, href: href(...target.map(textOf)) }];
  });
  return (await Promise.all(buttons)).flat();
}

export interface Match {
  row: Fields;
  scope: Scope;
}

/** The first rows that meet `where` and `test`, and whether there may be more. */
export async function findRows(
  outer: Scope,
  section: Section,
  limit: number,
  test?: (match: Match) => Promise<boolean>,
  effort = Math.max(limit, FIRST_ROWS),
): Promise<{ matches: Match[]; more: boolean }> {
  const budget = outer.source.calls + CALLS_PER_ROW * effort;
  const results = evaluated(await outer.value(section.rows), async (item) => {
    if (item === undefined) return undefined;
    const match = { row: item as Fields, scope: outer.with(item as Fields).define(section.let) };
    return (await match.scope.holds(section.where)) && (!test || (await test(match))) && match;
  });
  const matches: Match[] = [];
  for await (const { result } of results) {
    if (result ? matches.length === limit : outer.source.calls > budget) {
      return { matches, more: true };
    }
    if (result) matches.push(result);
  }
  return { matches, more: false };
}

export async function lineOf(section: Section, path: string[], match: Match): Promise<Line> {
  const own = [...path, section.name, rowKey(match.row)];
  const [cells, buttons] = await Promise.all([
    cellsOf(match.scope, section.name, section.columns),
    buttonsOf(match.scope, own, section.row_actions),
  ]);
  return { cells, buttons, href: section.details && href(...own) };
}

const folded = (text: string) => text.normalize("NFKD").replace(/\p{M}/gu, "").toLowerCase();

/** Every word must occur in the row's keys or columns. */
function searchFor(section: Section, search: string) {
  const words = folded(search).match(/\S+/g);
  if (words === null) return undefined;
  return async ({ row, scope }: Match) => {
    const cells = await cellsOf(scope, section.name, section.columns);
    const keys = tableOf(row)?.keys.filter(({ name }) => typeof row[name] === "string") ?? [];
    const texts = [...keys.map(({ name }) => row[name]), ...cells.map(({ text }) => text)];
    const all = folded(texts.join(" "));
    return words.every((word) => all.includes(word));
  };
}

async function linesOf(scope: Scope, section: Section, path: string[], paging: Paging) {
  if (section.columns === undefined) return { lines: [], more: false };
  const test = searchFor(section, paging.search);
  const { matches, more } = await findRows(scope, section, paging.limit, test);
  return { lines: await Promise.all(matches.map((one) => lineOf(section, path, one))), more };
}

/** For each row: x, the bars, then the lines. */
async function pointsOf(scope: Scope, section: Section): Promise<Cell[][]> {
  if (section.plot === undefined) return [];
  const { x, y, lines = [] } = section.plot;
  const { matches } = await findRows(scope, section, PLOT_ROWS);
  return Promise.all(matches.map((one) => cellsOf(one.scope, section.name, [x, ...y, ...lines])));
}

async function postingsOf(scope: Scope, section: Section, count: number): Promise<Posting[]> {
  const place = await scope.value(section.statement);
  if (!(place instanceof Place)) return [];
  const options = { newestFirst: true, pageSize: Math.min(count, 1000) };
  const all = visit().ledger.statement(scope.source.contract, place.family, place.keys, options);
  return (await gather(all, count).catch(unlessHidden)) ?? [];
}

async function transferOf(scope: Scope, section: Section): Promise<Transfer | undefined> {
  const { name = "", iban, amount, reference = "" } = await scope.record(section.payment);
  if (!iban || !(amount instanceof Amount) || amount.count <= 0n) return undefined;
  return { name: `${name}`, iban: `${iban}`, amount, reference: `${reference}` };
}

const isOnlyText = (section: Section) =>
  Object.keys(section).every((key) => ["name", "tab", "if", "let"].includes(key));

/** Undefined if it has nothing to show. `path` is the address of its page. */
export async function contentOf(outer: Scope, section: Section, path: string[], paging: Paging) {
  const scope = sectionScope(outer, section);
  if (!(await scope.holds(section.if))) return undefined;
  const { name } = section;
  const present = async (names?: string[]) =>
    (await cellsOf(scope, name, names)).filter(({ text }) => text !== "");
  const [hint, empty, figures, facts, buttons, list, points, postings, transfer] =
    await Promise.all([
      sentence(scope, `view.${name}.hint`),
      sentence(scope, `view.${name}.empty`),
      present(section.figures),
      present(section.facts),
      buttonsOf(scope, [...path, name, NO_ROW], section.actions),
      linesOf(scope, section, path, paging),
      pointsOf(scope, section),
      postingsOf(scope, section, paging.limit + 1),
      transferOf(scope, section),
    ]);
  const more = postings.splice(paging.limit).length > 0 || list.more;
  const parts = { figures, facts, buttons, lines: list.lines, points, postings };
  const hasParts = Object.values(parts).some(({ length }) => length > 0);
  if (!(hasParts || transfer || more || empty || paging.search || isOnlyText(section))) {
    return undefined;
  }
  const { schema, contract } = scope.source;
  const title = heading(contract, "view", name);
  return { ...parts, schema, section, title, hint, empty, transfer, more, paging };
}

export type Content = NonNullable<Awaited<ReturnType<typeof contentOf>>>;

export async function showsAny(scope: Scope, sections: Section[]): Promise<boolean> {
  for (const section of sections) {
    if (await contentOf(scope, section, [], { limit: 0, search: "" })) return true;
  }
  return false;
}
