/** The built-in names and functions of expressions. */

import { type Json, Time } from "concordat";
import { cache } from "../shell/cache";
import { hex } from "../shell/hex";
import { contractToday, ledgerNow, ledgerSize } from "../shell/live";
import { headerParties } from "../shell/roles";
import { site } from "../shell/site";
import { visit } from "../shell/visit";
import { language } from "../shell/words";
import { dateOf } from "../values/days";
import { argumentFunction } from "./argument";
import { sentence } from "./display";
import { duesFunction } from "./dues";
import type { Scope } from "./scope";
import { Place, Rows, type Source, typed } from "./source";
import { add, arrayOf, compare, type Fields, fieldOf, SECOND_NS, textOf } from "./values";

const HISTORY_RECORDS = 20_000n;
const RANGE_MAX = 4096;

/** `now` and `today` as they were at that moment. */
export const clockAt = ({ schema }: Source, moment: Date) => ({
  now: new Time(moment),
  today: contractToday(schema, moment),
});

export const termsToday = (source: Source) => termsOn(source, contractToday(source.schema));

/** All terms of the source's version, or those that it has of `names`. */
export async function termsOn(source: Source, day: string, names?: string[]): Promise<Fields> {
  const wanted = source.schema.terms.filter(({ name }) => names?.includes(name) ?? true);
  const entries = wanted.map(async ({ name, type, values, parameter }) => {
    const voted = values.findLast(({ fromOpt }) => dateOf(fromOpt.value ?? 0) <= day);
    const range = { from: dateOf(voted?.fromOpt.value ?? 0), through: day, descending: true };
    const changes = parameter ? source.rows(name)?.within(range) : undefined;
    const [latest] = await arrayOf(changes, 1);
    const changed = fieldOf(latest, changes?.table.fields[0]?.name ?? "");
    return [name, changed ?? (voted && typed(type, JSON.parse(voted.json)))];
  });
  return Object.fromEntries(await Promise.all(entries));
}

function byName(named: { name: string }[], make: (name: string) => unknown): Fields {
  return Object.fromEntries(named.map(({ name }) => [name, make(name)]));
}

export const GLOBALS: Record<string, (source: Source) => unknown> = {
  me: () => visit().party,
  now: () => new Time(ledgerNow()),
  today: ({ schema }) => contractToday(schema),
  language,
  contract: ({ contract }) => contract,
  institution: () => site().institution,
  term: termsToday,
  table: (source) => byName(source.schema.tables, (name) => source.rows(name)),
  account: ({ schema }) => byName(schema.families, (name) => new Place(name)),
  async party({ schema, parties }) {
    const byRole = await headerParties(schema);
    for (const party of Object.values(byRole)) parties.add(party);
    return byRole;
  },
};

type Written = { next: bigint; puts: Json[][] };

/** The effects that wrote to a table. A later call reads only the new records. */
async function writesTo({ contract }: Source, table: string): Promise<Json[][]> {
  const key = ["history", contract, table];
  const size = await ledgerSize();
  const first = size > HISTORY_RECORDS ? size - HISTORY_RECORDS : 0n;
  const before = cache.getQueryData<Written>(key) ?? { next: first, puts: [] };
  const puts = before.puts.slice(-Number(HISTORY_RECORDS));
  const filter = { contract, fromPosition: before.next, follow: false, requests: false };
  for await (const { position, effects } of visit().ledger.watch({ ...filter, skipPruned: true })) {
    if (position >= size) break;
    puts.push(
      ...(effects as Json[][]).filter(([kind, , name]) => kind === "put" && name === table),
    );
  }
  cache.setQueryData(key, { next: size, puts });
  return puts;
}

async function history({ source }: Scope, rows: unknown): Promise<Fields[]> {
  if (!(rows instanceof Rows)) return [];
  const { table } = rows;
  const puts = await source.cached(["history", table.name], () => writesTo(source, table.name));
  return puts
    .map(([, , , keys, fields]) => source.rowOf(table, keys as Json[], fields as Fields))
    .filter((row) => rows.includes(row));
}

function range(_: Scope, first: unknown, last: unknown, step: unknown = 1n): unknown[] {
  const items: unknown[] = [];
  for (let item = first; compare(item, last) <= 0; item = add(item, step)) {
    if (items.push(item) > RANGE_MAX) throw new TypeError(`a range has over ${RANGE_MAX} items`);
  }
  return items;
}

/** ISO 11649, as in apps/formats/bank/sepa.h; an identifier that does not fit is kept. */
function reference(_: Scope, id: unknown): unknown {
  const body = typeof id === "string" ? id.replace(/[^A-Za-z0-9]/g, "").toUpperCase() : "";
  if (body === "" || body.length > 21) return id;
  const digits = [...`${body}RF00`].map((one) => Number.parseInt(one, 36)).join("");
  const check = `${98n - (BigInt(digits) % 97n)}`.padStart(2, "0");
  return `RF${check}${body}`.replace(/.{4}(?=.)/g, "$& ");
}

/** The checker takes the number of required arguments from each function's length. */
export const FUNCTIONS: Record<string, (scope: Scope, ...args: unknown[]) => unknown> = {
  argument: argumentFunction,
  dues: duesFunction,
  history,
  range,
  reference,
  has: (_, value) => value !== undefined,
  string: (_, value) => (value === undefined ? undefined : textOf(value)),
  size: async (_, list) => BigInt((typeof list === "string" ? list : await arrayOf(list)).length),
  balance: ({ source }, place) => (place instanceof Place ? source.balance(place) : undefined),
  text: (scope, key) => sentence(scope, `text.${key}`),
  new_id: () => hex(crypto.getRandomValues(new Uint8Array(10))),
  may: ({ source }, event) =>
    source.schema.events.some(
      ({ name, signers }) => name === event && signers?.parties.includes(visit().party),
    ),
  floor(_, time, seconds) {
    if (!(time instanceof Time)) return undefined;
    return new Time(time.ns - (time.ns % ((seconds as bigint) * SECOND_NS)));
  },
  async sha256(_, text) {
    if (text === undefined) return undefined;
    const bytes = new TextEncoder().encode(textOf(text));
    return new Uint8Array(await crypto.subtle.digest("SHA-256", bytes));
  },
};
