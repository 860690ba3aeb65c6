/** Balances, rows and statements, named by typed keys and told as typed values. */
import { type Amount, amountTold } from "./amount.js";
import { conditionsOf, type Where } from "./conditions.js";
import { type Abortable, abortable, type Context } from "./context.js";
import { BadArgument, ConcordatError, checkOptions, shown } from "./errors.js";
import {
  SchemaType_Kind as Kind,
  type SchemaField,
  type SchemaReply,
} from "./gen/concordat/v1/contracts_pb.js";
import { Operator } from "./gen/concordat/v1/operator_pb.js";
import { Query } from "./gen/concordat/v1/query_pb.js";
import { type Json, parseTold, serializable } from "./json.js";
import type { View } from "./listing.js";
import { type DateLike, daysOf, startOfDay, Time, type TimeLike } from "./time.js";
import {
  Checker,
  type IntLike,
  type Key,
  keyText,
  momentOf,
  positionOf,
  typedFields,
  type Value,
} from "./values.js";

export type Account = readonly [contract: string, family: string, ...keys: Key[]];

/** Keys and fields by the contract's own names; absent ones are left out. */
export type Row = Record<string, Value>;

export interface ListOptions extends Abortable {
  /** How many are fetched at a time, at most 1000. */
  pageSize?: number | undefined;
  /** From a node's own state, also without a quorum: it may be behind. */
  local?: boolean | undefined;
}

/** A bound is the key, or the keys, that follow those of the call. */
export interface RowsOptions extends ListOptions {
  descending?: boolean | undefined;
  from?: Key | readonly Key[] | undefined;
  through?: Key | readonly Key[] | undefined;
  before?: Key | readonly Key[] | undefined;
  /** By key or field; all must hold. */
  where?: Where | undefined;
}

export interface StatementOptions extends ListOptions {
  newestFirst?: boolean | undefined;
  /** By the time of the block: days of the ledger's zone, both included, or times, `until` not. */
  since?: DateLike | TimeLike | undefined;
  until?: DateLike | TimeLike | undefined;
  /** fromPosition <= position < toPosition. */
  fromPosition?: IntLike | undefined;
  toPosition?: IntLike | undefined;
}

export interface ListedAccount {
  /** By the contract's own names. */
  keys: Record<string, Value>;
  balance: Amount;
}

export interface Posting {
  /** In its account, from 1 without a gap. */
  number: bigint;
  /** The record that caused it, and which of that record's postings it is. */
  position: bigint;
  ordinal: number;
  time: Time;
  /** Positive: credited. */
  amount: Amount;
  /** After it. */
  balance: Amount;
  /** The account on the other side: "wallet[c01]". */
  counter: string;
  clause: string;
}

const BALANCES_MAX = 256;
const CLOCK_FRESH_MS = 60_000;

/** "wallet[c01]", which every node reads, or the JSON array that can name any text. */
function placeOf(
  checker: Checker,
  { name, keys: declared }: { name: string; keys: SchemaField[] },
  keys: readonly Key[],
  least: number,
): string {
  if (!Array.isArray(keys)) checker.fail("keys", "an array expected");
  if (keys.length < least || keys.length > declared.length) {
    const names = declared.map((key) => key.name).join(", ");
    checker.fail("keys", `${name} has the keys [${names}], and ${keys.length} are given`);
  }
  const texts = Array.from(keys, (key, i) =>
    keyText(checker.value(declared[i]?.type, key, `keys.${declared[i]?.name}`)),
  );
  if (!texts.every((text) => /^[\w.:+-]+$/.test(text))) return JSON.stringify([name, ...texts]);
  return texts.length === 0 ? name : `${name}[${texts.join(",")}]`;
}

export function accountOf(context: Context, account: Account) {
  if (!Array.isArray(account)) {
    throw new BadArgument("account", "an array expected", "give [contract, family, ...keys]");
  }
  const [contract, name, ...keys] = account as Account;
  return context.schemas.use(contract, async (schemaOf) => {
    const schema = await schemaOf("latest");
    const checker = new Checker(schema);
    const family = checker.named("account", name, schema.families);
    return { contract, place: placeOf(checker, family, keys, family.keys.length) };
  });
}

export async function balance(context: Context, account: Account): Promise<Amount> {
  const fields = { account: await accountOf(context, account) };
  return amountTold((await context.caller.call(Query.method.balance, fields)).amount);
}

export async function balances(context: Context, named: readonly Account[], local: boolean) {
  if (named.length > BALANCES_MAX) {
    throw new BadArgument("accounts", `${named.length} are too many`, "ask for 256 at a time");
  }
  if (named.length === 0) return [];
  const accounts = [];
  for (const account of named) accounts.push(await accountOf(context, account));
  const reply = await context.caller.call(Query.method.balances, { accounts, local });
  return reply.balances.map(({ amount }) => amountTold(amount));
}

function paging({ pageSize = 0, local = false }: ListOptions) {
  if (!Number.isInteger(pageSize) || pageSize < 0 || pageSize > 1000) {
    throw new BadArgument("pageSize", `${shown(pageSize)} is out of range`, "give 1 to 1000");
  }
  return { pageSize, local, pageToken: new Uint8Array() as Uint8Array };
}

/** The inverse of `placeOf`. */
function keysIn(schema: SchemaReply, declared: SchemaField[], place: string) {
  const plain = () => place.slice(place.indexOf("[") + 1, -1).split(",");
  const told = place.startsWith("[") ? (parseTold(place) as Json[]).slice(1) : plain();
  const named = declared.map(({ name, type }, i): [string, Json] => [
    name,
    type?.kind === Kind.BOOL ? `${told[i]}` === "true" : (told[i] as Json),
  ]);
  return typedFields(schema, declared, named) ?? {};
}

export async function* accounts(
  shared: Context,
  [contract, name, ...keys]: Account,
  options: ListOptions,
  view: View,
): AsyncGenerator<ListedAccount, void> {
  checkOptions(options, ["pageSize", "local", "signal"]);
  const context = abortable(shared, options);
  const page = paging(options);
  const { schema, found, family } = await context.schemas.use(contract, async (schemaOf) => {
    const schema = await schemaOf("latest");
    const checker = new Checker(schema);
    const found = checker.named("account", name, schema.families);
    return { schema, found, family: placeOf(checker, found, keys, 0) };
  });
  do {
    const reply = await context.caller.call(Query.method.accounts, { contract, family, ...page });
    view.sifted ||= reply.sifted;
    for (const { place, amount } of reply.accounts) {
      yield serializable({ keys: keysIn(schema, found.keys, place), balance: amountTold(amount) });
    }
    page.pageToken = reply.nextPageToken;
  } while (page.pageToken.length > 0);
}

function rowOf(schema: SchemaReply, name: string, json: string): Row | undefined {
  const { key, row } = parseTold(json) as { key: Json[]; row: Record<string, Json> };
  const { keys = [], fields = [] } = schema.tables.find((table) => table.name === name) ?? {};
  const keyed = key.map((value, i): [string, Json] => [keys[i]?.name ?? "", value]);
  return typedFields(schema, [...keys, ...fields], [...keyed, ...Object.entries(row)]);
}

export async function* rows(
  shared: Context,
  contract: string,
  name: string,
  keys: readonly Key[],
  options: RowsOptions,
  view: View = {},
): AsyncGenerator<Row, void> {
  checkOptions(options, [
    "descending",
    "from",
    "through",
    "before",
    "where",
    "pageSize",
    "local",
    "signal",
  ]);
  const context = abortable(shared, options);
  const page = paging(options);
  let { schema, ...places } = await context.schemas.use(contract, async (schemaOf) => {
    const schema = await schemaOf("latest");
    const checker = new Checker(schema);
    const table = checker.named("table", name, schema.tables);
    if (table.owner) checker.fail("", `the rows of '${name}' are those of ${table.owner}`);
    const place = placeOf(checker, table, keys, 0);
    const [fromPlace = "", throughPlace = "", beforePlace = ""] = [
      options.from,
      options.through,
      options.before,
    ].map((bound) => (bound === undefined ? "" : placeOf(checker, table, keys.concat(bound), 0)));
    const where = conditionsOf(checker, table, options.where ?? {});
    return { schema, place, fromPlace, throughPlace, beforePlace, where };
  });
  const descending = options.descending ?? false;
  do {
    const fields = { contract, ...places, descending, ...page };
    const batch = options.local ? undefined : context.batch;
    const reply = await (batch?.call(fields) ?? context.caller.call(Query.method.rows, fields));
    view.sifted ||= reply.sifted;
    for (const { json } of reply.rows) {
      let row = rowOf(schema, name, json);
      if (row === undefined) {
        schema = await context.schemas.fresh(contract)("latest"); // a new version has more fields
        row = rowOf(schema, name, json);
      }
      if (row === undefined)
        throw new ConcordatError(`${json} fits no schema`, "upgrade the library");
      yield row;
    }
    page.pageToken = reply.nextPageToken;
  } while (page.pageToken.length > 0);
}

async function askClock({ caller, known }: Context) {
  const { zone, clockNs } = await caller.call(Operator.method.status, {});
  const atMs = Date.now();
  const clock = { aheadMs: clockNs > 0n ? Number(clockNs / 1_000_000n) - atMs : 0, atMs };
  Object.assign(known, { zone, clock });
  return { zone, clock };
}

export async function zoneOf(context: Context): Promise<string> {
  return context.known.zone ?? (await askClock(context)).zone;
}

/** By a node's clock, because this device's may be wrong. */
export async function ledgerNow(context: Context): Promise<Time> {
  const { clock } = context.known;
  const isFresh = clock && Math.abs(Date.now() - clock.atMs) < CLOCK_FRESH_MS;
  const { aheadMs } = isFresh ? clock : (await askClock(context)).clock;
  return new Time(new Date(Date.now() + aheadMs));
}

/** `after`: 1 for the end of a day. */
async function boundOf(context: Context, bound: unknown, path: string, after: number) {
  if (bound === undefined) return 0n;
  const day = daysOf(bound);
  if (day === undefined) return momentOf(bound, path);
  const within = Math.min(Math.max(day + after, -1), 200_000); // the ledger's times end in 2262
  return momentOf(startOfDay(within, await zoneOf(context)), path);
}

export async function* statement(
  shared: Context,
  account: Account,
  options: StatementOptions,
): AsyncGenerator<Posting, void> {
  const names = [
    "newestFirst",
    "since",
    "until",
    "fromPosition",
    "toPosition",
    "pageSize",
    "local",
    "signal",
  ];
  checkOptions(options, names);
  const context = abortable(shared, options);
  const page = paging(options);
  const range = {
    newestFirst: options.newestFirst ?? false,
    toPosition: positionOf(options.toPosition ?? 0, "toPosition"),
    fromTimeNs: await boundOf(context, options.since, "since", 0),
    untilTimeNs: await boundOf(context, options.until, "until", 1),
  };
  const from = {
    account: await accountOf(context, account),
    fromPosition: positionOf(options.fromPosition ?? 0, "fromPosition"),
  };
  // On the wire 0 means no bound.
  if (options.toPosition !== undefined && range.toPosition === 0n) return;
  do {
    const fields = { ...from, ...range, ...page };
    const reply = await context.caller.call(Query.method.statement, fields);
    for (const posting of reply.postings) {
      const { number, position, ordinal, clause } = posting;
      yield serializable({
        number,
        position,
        ordinal,
        time: new Time(posting.timeNs),
        amount: amountTold(posting.amount),
        balance: amountTold(posting.balance),
        counter: posting.counterPlace || posting.counter,
        clause,
      });
    }
    page.pageToken = reply.nextPageToken;
  } while (page.pageToken.length > 0);
}
