/** A contract's data for one rendering of a page. Reads are cached and batched. */

import { type Account, Amount, type Key, OthersData, type RowsOptions, Time } from "concordat";
import {
  SchemaType_Kind as Kind,
  type SchemaField,
  type SchemaReply,
  type SchemaTable,
  type SchemaType,
} from "concordat/proto/contracts";
import { isOutage } from "../shell/outage";
import { deadlinesAsOf } from "../shell/pauses";
import { visit } from "../shell/visit";
import type { Filter } from "./format";
import { arrayOf, compare, type Fields, textOf } from "./values";

const PAGE_ROWS = 1000;
const LOOKUPS_PER_CALL = 32;
const BALANCES_MAX = 256;
/** Of one condition of a filter. */
const VALUES_MAX = 100;

const tables = new WeakMap<object, SchemaTable>();

/** Undefined for a record that an expression has built. */
export const tableOf = (row: unknown): SchemaTable | undefined => tables.get(row as object);

export function unlessHidden(error: unknown): undefined {
  if (!(error instanceof OthersData)) throw error;
}

/** From its form in JSON or in an address. */
export function typed(type: SchemaType | undefined, json: unknown): unknown {
  if (json === undefined) return undefined;
  if (type?.kind === Kind.INT) return BigInt(`${json}`);
  if (type?.kind === Kind.AMOUNT) return new Amount(`${json}`);
  if (type?.kind === Kind.TIMESTAMP) return new Time(`${json}`);
  return type?.kind === Kind.BOOL ? `${json}` === "true" : json;
}

/** An account family, or with all its keys an account. */
export class Place {
  constructor(
    readonly family: string,
    readonly keys: Key[] = [],
  ) {}
}

/** The rows of a table that start with `keys`. */
export class Rows {
  constructor(
    readonly source: Source,
    readonly table: SchemaTable,
    readonly keys: Key[] = [],
    readonly range?: RowsOptions,
  ) {}

  within(range: RowsOptions): Rows {
    return new Rows(this.source, this.table, this.keys, { ...this.range, ...range });
  }

  declared(name: string): SchemaField | undefined {
    return [...this.table.keys, ...this.table.fields].find((field) => field.name === name);
  }

  /** Undefined if none can match: an earlier contract version may lack a field or a word. */
  matching(filter: Filter = {}): Rows | undefined {
    const where = { ...this.range?.where };
    for (const [name, wanted] of Object.entries(filter)) {
      const field = this.declared(name);
      if (field === undefined && wanted !== null) return undefined;
      const words = field?.type?.words ?? [];
      const isWords = words.length > 0 && (typeof wanted === "string" || Array.isArray(wanted));
      const earlier = [where[name] ?? words].flat();
      const value = isWords ? [wanted].flat().filter((word) => earlier.includes(word)) : wanted;
      if (Array.isArray(value) && value.length === 0) return undefined;
      if (field) where[name] = value as (typeof where)[string];
    }
    return this.within({ where });
  }

  /** With all keys, the row. */
  async at(more: Key[]): Promise<unknown> {
    const range = this.range?.where && { where: this.range.where };
    const rows = new Rows(this.source, this.table, [...this.keys, ...more], range);
    return rows.keys.length < this.table.keys.length ? rows : (await arrayOf(rows, 1))[0];
  }

  includes(row: Fields): boolean {
    return this.keys.every((key, at) => compare(row[this.table.keys[at]?.name ?? ""], key) === 0);
  }

  [Symbol.asyncIterator](): AsyncGenerator<Fields> {
    return this.source.read(this);
  }
}

export class Source {
  readonly contract: string;
  /** Calls to a node so far. */
  calls = 0;
  /** The texts that were read as party names. */
  readonly parties = new Set([visit().party]);
  readonly #ledger = visit().ledger;
  readonly #cache = new Map<string, unknown>();
  #batch: { accounts: Account[]; amounts: Promise<(Amount | undefined)[]> } | undefined;

  /** `person`: whom the page is about. */
  constructor(
    readonly schema: SchemaReply,
    readonly person = visit().party,
  ) {
    this.contract = schema.contract?.name ?? "";
  }

  cached<T>(key: unknown[], make: () => T): T {
    const name = JSON.stringify(key.map(textOf));
    if (!this.#cache.has(name)) {
      const value = make();
      this.#cache.set(name, value);
      this.#forgetOnOutage(value);
    }
    return this.#cache.get(name) as T;
  }

  /** A screen that asks again after an outage may have kept its source. */
  #forgetOnOutage(read: unknown): void {
    if (read instanceof Promise) read.catch((error) => isOutage(error) && this.#cache.clear());
  }

  deadlinesAsOf(): Promise<Date | undefined> {
    return this.cached(["deadlines as of"], () => deadlinesAsOf(this.contract));
  }

  rows(name: string): Rows | undefined {
    const table = this.schema.tables.find((one) => one.name === name);
    return table && new Rows(this, table);
  }

  /** From the keys and fields of an effect. */
  rowOf(table: SchemaTable, keys: unknown[], fields: Fields): Fields {
    const values = [
      ...table.keys.map(({ name, type }, at) => [name, typed(type, keys[at])]),
      ...table.fields.map(({ name, type }) => [name, typed(type, fields[name])]),
    ];
    return this.#register(table, Object.fromEntries(values));
  }

  #register(table: SchemaTable, row: Fields): Fields {
    tables.set(row, table);
    for (const { name, type } of [...table.keys, ...table.fields]) {
      if ((type?.item ?? type)?.kind !== Kind.PARTY) continue;
      for (const party of [row[name] ?? []].flat()) this.parties.add(`${party}`);
    }
    return row;
  }

  async *#fetch(rows: Rows): AsyncGenerator<Fields> {
    const { table, keys, range } = rows;
    for (const [name, values] of Object.entries(range?.where ?? {})) {
      if (!Array.isArray(values) || values.length <= VALUES_MAX) continue;
      for (const part of [values.slice(0, VALUES_MAX), values.slice(VALUES_MAX)])
        yield* this.#fetch(rows.within({ where: { ...range?.where, [name]: part } }));
      return;
    }
    const options = { ...range, pageSize: range?.pageSize ?? PAGE_ROWS };
    const owner = table.owner || this.contract;
    this.calls += keys.length > 0 ? 1 / LOOKUPS_PER_CALL : 1;
    for await (const row of this.#ledger.rows(owner, table.name, keys, options)) {
      this.calls += 1 / options.pageSize;
      yield this.#register(table, row);
    }
  }

  async *read(rows: Rows): AsyncGenerator<Fields> {
    const { table, keys, range } = rows;
    const { from, before, descending, where } = range ?? {};
    const name = ["rows", table.name, from, before, descending, JSON.stringify(where), ...keys];
    const { rest, seen } = this.cached(name, () => ({
      rest: this.#fetch(rows),
      seen: [] as Promise<Fields | undefined>[],
    }));
    for (let at = 0; ; at++) {
      seen[at] ??= rest.next().then(({ value }) => value, unlessHidden);
      this.#forgetOnOutage(seen[at]);
      const row = await seen[at];
      if (row === undefined) return;
      yield row;
    }
  }

  /** One hidden account fails a whole call. */
  async #balances(accounts: Account[]): Promise<(Amount | undefined)[]> {
    this.calls++;
    const amounts = await this.#ledger.balances(accounts).catch(unlessHidden);
    if (amounts || accounts.length === 1) return amounts ?? [undefined];
    return (await Promise.all(accounts.map((one) => this.#balances([one])))).flat();
  }

  balance({ family, keys }: Place): Promise<Amount | undefined> {
    return this.cached(["balance", family, ...keys], async () => {
      if (this.#batch === undefined || this.#batch.accounts.length === BALANCES_MAX) {
        const accounts: Account[] = [];
        const amounts = new Promise((resolve) => setTimeout(resolve)).then(() => {
          this.#batch = undefined;
          return this.#balances(accounts);
        });
        this.#batch = { accounts, amounts };
      }
      const at = this.#batch.accounts.push([this.contract, family, ...keys]) - 1;
      return (await this.#batch.amounts)[at];
    });
  }
}
