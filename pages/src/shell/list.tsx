/** A long list: search, filters, order, paging and export. Its state is in the address. */
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import { currentQuery, replaceQuery } from "./address";
import { Action, Choice, Field } from "./controls";
import { type Cell, saveCsv } from "./csv";
import * as format from "./format";
import { type Column, Table } from "./layout";
import { Waiting } from "./load";
import { locale, t } from "./words";

export const FIRST_ROWS = 10;
export const MORE_ROWS = 50;

export interface ListState {
  search: string;
  /** A column's name, after "-" if descending. Empty: the list's own order. */
  sort: string;
  limit: number;
  /** The one value that a column must have. */
  filters: Record<string, string>;
}

/** `list` tells the lists of one page apart. */
export function listState(list: string): ListState {
  const query = currentQuery();
  const prefix = `${list}.only.`;
  const filters = [...query].filter(([name]) => name.startsWith(prefix));
  return {
    search: query.get(`${list}.search`) ?? "",
    sort: query.get(`${list}.sort`) ?? "",
    limit: Math.max(Number.parseInt(query.get(`${list}.rows`) ?? "", 10) || 0, FIRST_ROWS),
    filters: Object.fromEntries(filters.map(([name, value]) => [name.slice(prefix.length), value])),
  };
}

/** Any other change returns to the first rows. */
function changeList(list: string, key: string, value: string): void {
  const query = currentQuery();
  query.delete(`${list}.rows`);
  if (value === "") query.delete(`${list}.${key}`);
  else query.set(`${list}.${key}`, value);
  replaceQuery(query);
}

export function extendList(list: string, { limit }: ListState): void {
  changeList(list, "rows", `${limit + MORE_ROWS}`);
}

export const isNarrowed = ({ search, filters }: ListState): boolean =>
  search !== "" || Object.keys(filters).length > 0;

/** For comparing texts whatever their accents and case. */
export const folded = (text: string) => text.normalize("NFKD").replace(/\p{M}/gu, "").toLowerCase();

export function hasWords(text: string, search: string): boolean {
  const all = folded(text);
  return (folded(search).match(/\S+/g) ?? []).every((word) => all.includes(word));
}

type Options = (readonly [value: string, text: string])[];

interface ListProps {
  name: string;
  title: string;
  /** Of the rows that are shown. */
  state: ListState;
  shown: number;
  more: boolean;
  /** Of all matches, if it is known. */
  count: number | undefined;
  sortable: Options;
  filters?: { name: string; label: string; options: Options }[];
  /** Why the result is not quite what was asked for. */
  note?: string | undefined;
  /** The heading, then every match. */
  exported(): Promise<Cell[][]>;
  /** The address has a new state. */
  onChange(): void;
  /** The rows. */
  children: ComponentChildren;
}

type Change = (key: string, value: string) => void;

function Controls({
  title,
  wanted,
  change,
  ...list
}: ListProps & { wanted: ListState; change: Change }) {
  const [text, setText] = useState(wanted.search);
  useLayoutEffect(() => setText(wanted.search), [wanted.search]);
  function submit(event: Event): void {
    event.preventDefault();
    change("search", text.trim());
  }
  const orders = list.sortable.flatMap(
    ([name, label]): Options => [
      [name, t("list.ascending", { label })],
      [`-${name}`, t("list.descending", { label })],
    ],
  );
  return (
    <form class="list-controls" onSubmit={submit}>
      <div class="list-search">
        <Field
          type="search"
          label={t("list.search.in", { title })}
          value={text}
          onValue={setText}
        />
        <button type="submit">{t("list.search")}</button>
      </div>
      {list.filters?.map(({ name, label, options }) => (
        <Choice
          key={name}
          label={label}
          options={[["", t("list.all")], ...options]}
          value={wanted.filters[name] ?? ""}
          onValue={(value) => change(`only.${name}`, value)}
        />
      ))}
      <Choice
        label={t("list.sort")}
        options={[["", "–"], ...orders]}
        value={wanted.sort}
        onValue={(value) => change("sort", value)}
      />
    </form>
  );
}

function summaryOf({ shown, count, state }: ListProps): string {
  if (count === undefined) return t("list.first", { count: format.number(shown) });
  if (count === 0 && isNarrowed(state)) return t("list.none");
  const numbers = { shown: format.number(shown), all: format.number(count) };
  return t("list.count", numbers);
}

/** A short list shows only its rows. */
export function List(props: ListProps) {
  const { name, title, state, shown, more, note } = props;
  const [, render] = useState({});
  const wanted = listState(name);
  const change: Change = (key, value) => {
    changeList(name, key, value);
    render({});
    props.onChange();
  };
  if (!more && shown <= FIRST_ROWS && !isNarrowed(state) && state.sort === "") {
    return <>{props.children}</>;
  }
  const isOutdated = JSON.stringify(wanted) !== JSON.stringify(state);
  const save = async () => saveCsv(`${title}.csv`, await props.exported());
  return (
    <>
      <Controls {...props} wanted={wanted} change={change} />
      {isOutdated ? (
        <Waiting />
      ) : (
        <p class="hint" role="status">
          {summaryOf(props)} {note}
        </p>
      )}
      <div aria-busy={isOutdated}>{props.children}</div>
      <div class="buttons">
        {more && (
          <button type="button" onClick={() => change("rows", `${state.limit + MORE_ROWS}`)}>
            {t(shown < state.limit ? "list.continue" : "list.more")}
          </button>
        )}
        {shown > 0 && <Action label={t("list.export")} run={save} />}
      </div>
    </>
  );
}

export interface ListColumn<T> extends Omit<Column<T>, "cell"> {
  /** It is searched, sorted and exported by this. Without it, the column is only shown. */
  text?(row: T): string;
  /** Sorts in place of the text. */
  rank?(row: T): number;
  /** Default: the text. */
  cell?: Column<T>["cell"];
}

/** For rows that are all loaded. */
export function LoadedList<T>(props: {
  name: string;
  title: string;
  columns: ListColumn<T>[];
  rows: readonly T[];
  /** As in Table. */
  isWide?: boolean;
}) {
  const { name, title, columns } = props;
  const [, render] = useState({});
  const state = listState(name);
  const withText = columns.filter(({ text }) => text);
  const textsOf = (row: T) => withText.map(({ text }) => text?.(row) ?? "");
  const matches = props.rows.filter((row) => hasWords(textsOf(row).join(" "), state.search));
  const { text, rank } = (state.sort && withText[Number(state.sort.replace("-", ""))]) || {};
  if (text) {
    const { compare } = new Intl.Collator(locale(), { numeric: true });
    const sign = state.sort.startsWith("-") ? -1 : 1;
    matches.sort((a, b) => sign * (rank ? rank(a) - rank(b) : compare(text(a), text(b))));
  }
  const rows = matches.slice(0, state.limit + MORE_ROWS - FIRST_ROWS);
  return (
    <List
      {...{ name, title, state }}
      shown={rows.length}
      count={matches.length}
      more={rows.length < matches.length}
      sortable={withText.map(({ head }, at) => [`${at}`, head])}
      exported={async () => [withText.map(({ head }) => head), ...matches.map(textsOf)]}
      onChange={() => render({})}
    >
      {rows.length > 0 && (
        <Table
          caption={title}
          rows={rows}
          isWide={props.isWide}
          columns={columns.map((one) => ({
            ...one,
            cell: one.cell ?? ((row: T) => one.text?.(row)),
          }))}
        />
      )}
    </List>
  );
}
