/** Finds the rows of a section. The node applies `match`, filters and `search`; the browser the rest. */
import { SchemaType_Kind as Kind } from "concordat/proto/contracts";
import { FIRST_ROWS, hasWords, type ListState } from "../shell/list";
import { searchPeople } from "../shell/names";
import { locale, t } from "../shell/words";
import { cellsOf } from "./display";
import type { Section } from "./format";
import { evaluated } from "./lists";
import { rowKey } from "./route";
import type { Scope } from "./scope";
import { Rows, tableOf } from "./source";
import { arrayOf, compare, type Fields, isDay, lazy, listOf } from "./values";

/** A scan pauses after this many calls for each wanted row; the reader can continue it. */
const CALLS_PER_ROW = 30;
const SORTED_MAX = 1000;
/** For a scan that may end early; the rows that it reads enter their parties' access logs. */
const SCAN_PAGE_ROWS = 100;

export interface Match {
  row: Fields;
  scope: Scope;
}

export function matchOf(outer: Scope, section: Section, row: unknown): Match {
  return { row: row as Fields, scope: outer.with(row as Fields).define(section.let) };
}

interface Wanted extends Partial<ListState> {
  limit: number;
  test?(match: Match): Promise<boolean>;
  /** The scan ends as early as that of a first page. */
  isBrief?: boolean;
  /** The search is for a number, and not also for a name. */
  isByNumber?: boolean;
}

interface Found {
  matches: Match[];
  /** There may be further matches. */
  more: boolean;
  count: number | undefined;
  note?: string | undefined;
}

/** "tf 1001", "1001" and the payment reference "RF86 TF10 01" all mean TF-1001, in a list of TF-. */
export function spellings(text: string, examples: unknown[]): string[] {
  const compact = text
    .toUpperCase()
    .replace(/[\s./-]/g, "")
    .replace(/^RF\d\d(?=.)/, "");
  const digits = /\d+$/.exec(compact)?.[0] ?? "";
  const prefixes = digits ? examples.map((one) => `${one}`.replace(/\d+$/, "")) : [];
  const inSeries = prefixes
    .filter((one) =>
      one
        .toUpperCase()
        .replace(/[\s./-]/g, "")
        .endsWith(compact.slice(0, -digits.length)),
    )
    .map((one) => one + digits);
  const hyphenated = compact.replace(/(?<=\D)(?=\d)/, "-");
  return [
    ...new Set([text, text.toUpperCase(), text.toLowerCase(), compact, hyphenated, ...inSeries]),
  ];
}

/** One query for each way in which the text can name a row. */
async function searchesOf(rows: Rows, fields: string[], text: string) {
  const typed = fields.flatMap((name) => rows.declared(name) ?? []);
  const ofKind = (kind: Kind) => typed.filter(({ type }) => (type?.item ?? type)?.kind === kind);
  const examples = /\d$/.test(text) ? ((await arrayOf(rows, FIRST_ROWS)) as Fields[]) : [];
  const byText = ofKind(Kind.STRING).flatMap(({ name, type }) => {
    const fitting = spellings(
      text,
      examples.map((row) => row[name]),
    ).filter((one) => new TextEncoder().encode(one).length <= (type?.maxBytes ?? 0));
    return fitting.length > 0 ? [rows.matching({ [name]: fitting })] : [];
  });
  const { parties, more } =
    ofKind(Kind.PARTY).length > 0
      ? await searchPeople(rows.source.contract, text)
      : { parties: [], more: false };
  const named = /^[a-z0-9._:-]{1,64}$/i.test(text) ? [text.toLowerCase()] : [];
  const wanted = [...new Set([...parties, ...named])].slice(0, 100);
  const byParty = ofKind(Kind.PARTY).map(({ name }) => rows.matching({ [name]: wanted }));
  return { searches: [...byText, ...byParty], note: more ? t("list.many_names") : undefined };
}

function union(lists: unknown[]) {
  return lazy(async function* () {
    const seen = new Set<string>();
    await Promise.all(lists.map((list) => arrayOf(list, 1))); // so that they share a call
    for (const list of lists) {
      for await (const row of listOf(list)) {
        if (seen.size < seen.add(rowKey(row as Fields)).size) yield row;
      }
    }
  });
}

/** Every word must occur in the row's keys or columns. */
async function contains(section: Section, { row, scope }: Match, search: string) {
  const cells = await cellsOf(scope, section.name, section.columns);
  const keys = tableOf(row)?.keys.filter(({ name }) => typeof row[name] === "string") ?? [];
  const texts = [...keys.map(({ name }) => row[name]), ...cells.map(({ text }) => text)];
  return hasWords(texts.join(" "), search);
}

export async function findRows(outer: Scope, section: Section, wanted: Wanted): Promise<Found> {
  const { limit, test, search = "", filters = {} } = wanted;
  const effort = wanted.isBrief ? FIRST_ROWS : Math.max(limit, FIRST_ROWS);
  const budget = outer.source.calls + CALLS_PER_ROW * effort;
  let list = await outer.value(section.rows);
  let [words, note]: [string, string?] = [search];
  if (list instanceof Rows) {
    const isScan = section.where !== undefined || test || (search !== "" && !section.search);
    const pageSize = Math.min(Math.max(limit + 1, isScan ? SCAN_PAGE_ROWS : 0), SORTED_MAX);
    list = list.within({ pageSize }).matching(section.match)?.matching(filters);
  }
  if (list instanceof Rows && section.search && search !== "") {
    const rows = list;
    const isWanted = (name: string) =>
      !wanted.isByNumber || rows.declared(name)?.type?.kind === Kind.STRING;
    const found = await searchesOf(rows, section.search.filter(isWanted), search);
    [list, words, note] = [union(found.searches), "", found.note];
  }
  const isExact = section.where === undefined && !test && words === "";
  const results = evaluated(isExact ? await arrayOf(list, limit + 1) : list, async (item) => {
    const match = item !== undefined && matchOf(outer, section, item);
    if (!match || !(await match.scope.holds(section.where))) return false;
    return (
      (words === "" || (await contains(section, match, words))) &&
      (!test || (await test(match))) &&
      match
    );
  });
  const matches: Match[] = [];
  for await (const { result } of results) {
    if (result ? matches.length === limit : outer.source.calls > budget) {
      return { matches, more: true, count: undefined, note };
    }
    if (result) matches.push(result);
  }
  return { matches, more: false, count: matches.length, note };
}

export async function sortBy(section: Section, matches: Match[], sort: string): Promise<Match[]> {
  const name = sort.replace("-", "");
  if (!section.columns?.includes(name)) return matches;
  const collator = new Intl.Collator(locale(), { numeric: true });
  const cellOf = async (one: unknown) =>
    (await cellsOf((one as Match).scope, section.name, [name]))[0];
  const all = [];
  for await (const { item, result } of evaluated(matches, cellOf))
    all.push({ match: item as Match, ...result });
  all.sort((a, b) => {
    if (!a.text || !b.text) return +!a.text - +!b.text;
    const isText = typeof a.value === "string" && !isDay(a.value);
    const order = isText ? collator.compare(a.text, b.text) : compare(a.value, b.value);
    return sort.startsWith("-") ? -order : order;
  });
  return all.map(({ match }) => match);
}

/** The rows that a list shows in this state. Only a thousand can be sorted. */
export async function listRows(outer: Scope, section: Section, state: ListState): Promise<Found> {
  if (!section.columns?.includes(state.sort.replace("-", "")))
    return findRows(outer, section, state);
  const all = await findRows(outer, section, { ...state, limit: SORTED_MAX });
  if (all.more) {
    const note = t("list.many_rows", { count: SORTED_MAX });
    return { ...(await findRows(outer, section, state)), note };
  }
  const sorted = await sortBy(section, all.matches, state.sort);
  return { ...all, matches: sorted.slice(0, state.limit), more: sorted.length > state.limit };
}
