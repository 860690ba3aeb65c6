/** A contract's data for one rendering of a page. Reads are cached and batched. */
import { type Account, Amount, type Key, OthersData, type RowsOptions, Time } from "concordat";
import {
  SchemaType_Kind as Kind,
  type SchemaReply,
  type SchemaTable,
  type SchemaType,
} from "concordat/proto/contracts";
import { visit } from "../shell/visit";
import { arrayOf, compare, type Fields, textOf } from "./values";

const PAGE_ROWS = 1000;
const BALANCES_MAX = 256;
/** After this many lookups in a table, one call tries to read all of it. */
const LOOKUPS_BEFORE_SCAN = 4;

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

  /** With all keys, the row. */
  async at(more: Key[]): Promise<unknown> {
    const rows = new Rows(this.source, this.table, [...this.keys, ...more]);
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
  readonly #lookups = new Map<SchemaTable, number>();
  #batch: { accounts: Account[]; amounts: Promise<(Amount | undefined)[]> } | undefined;

  constructor(readonly schema: SchemaReply) {
    this.contract = schema.contract?.name ?? "";
  }

  cached<T>(key: unknown[], make: () => T): T {
    const name = JSON.stringify(key.map(textOf));
    if (!this.#cache.has(name)) this.#cache.set(name, make());
    return this.#cache.get(name) as T;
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

  /** The whole table, if it is looked up often and fits one call. */
  #whole(table: SchemaTable): Promise<Fields[] | undefined> | undefined {
    const lookups = (this.#lookups.get(table) ?? 0) + 1;
    this.#lookups.set(table, lookups);
    if (lookups <= LOOKUPS_BEFORE_SCAN) return undefined;
    return this.cached(["whole", table.name], async () => {
      const rows = await arrayOf(this.#fetch(new Rows(this, table)), PAGE_ROWS).catch(unlessHidden);
      return rows && rows.length < PAGE_ROWS ? (rows as Fields[]) : undefined;
    });
  }

  async *#fetch({ table, keys, range }: Rows): AsyncGenerator<Fields> {
    const options = { ...range, pageSize: PAGE_ROWS };
    const owner = table.owner || this.contract;
    this.calls++;
    for await (const row of this.#ledger.rows(owner, table.name, keys, options)) {
      this.calls += 1 / PAGE_ROWS;
      yield this.#register(table, row);
    }
  }

  async *read(rows: Rows): AsyncGenerator<Fields> {
    const { table, keys, range } = rows;
    const whole = keys.length > 0 && !range && (await this.#whole(table));
    if (whole) return yield* whole.filter((row) => rows.includes(row));
    const name = ["rows", table.name, range?.from, range?.before, range?.descending, ...keys];
    const { rest, seen } = this.cached(name, () => ({
      rest: this.#fetch(rows),
      seen: [] as Promise<Fields | undefined>[],
    }));
    for (let at = 0; ; at++) {
      seen[at] ??= rest.next().then(({ value }) => value, unlessHidden);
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
