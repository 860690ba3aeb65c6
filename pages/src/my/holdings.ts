/** What concerns the visitor, found by the shapes of tables, accounts and events. */

import type { Amount, Key, Row } from "concordat";
import {
  SchemaLegalDate_Kind as Dated,
  SchemaType_Kind as Kind,
  type SchemaFamily,
  type SchemaReply,
} from "concordat/proto/contracts";
import { Query } from "concordat/proto/query";
import { href } from "../shell/address";
import { current } from "../shell/cache";
import { gather } from "../shell/load";
import { contractLabel } from "../shell/presentation";
import { type Visit, visit } from "../shell/visit";
import { isWord, t } from "../shell/words";
import { readable } from "../values/labels";
import type { Zone } from "./calendar";
import { type Way, waysOf } from "./payment";
import { isCommunity, isParty, nameOf } from "./shapes";

export type Side = "used" | "made";

export interface Meter {
  schema: SchemaReply;
  /** Her meters' names. */
  points: string[];
  zone: Zone;
  /** The last day with a reading. */
  last: string;
  sides: Side[];
}

export interface Account {
  schema: SchemaReply;
  family: string;
  /** The visitor, and of a voucher its category. */
  keys: string[];
}

export interface Holdings {
  meters: Meter[];
  accounts: Account[];
  /** The contracts that issue bills and have her account. */
  billers: SchemaReply[];
  ways: Way[];
}

const BALANCES_MAX = 256;

export function sidesOf(rows: readonly { side: Side }[]): Side[] {
  return (["used", "made"] as const).filter((side) => rows.some((row) => row.side === side));
}

async function meterOf({ ledger, party }: Visit, schema: SchemaReply): Promise<Meter[]> {
  const dated = schema.events.find(({ legalDate }) => legalDate?.kind === Dated.DAY_OF_ARGUMENT);
  if (!isCommunity(schema) || dated?.legalDate === undefined) return [];
  const held = await gather(ledger.rows<{ meter: string }>(nameOf(schema), "holding", [party]));
  const points = held.map(({ meter }) => meter);
  if (points.length === 0) return [];
  const newest = ledger.rows<Row>(nameOf(schema), "daily", [], { descending: true, pageSize: 1 });
  const [row] = await gather(newest, 1);
  if (row === undefined) return [];
  // The office sees everybody's rows, so her own are asked for by name.
  const daysAt = (point: string) =>
    gather(
      ledger.rows<{ side: Side; day: string }>(nameOf(schema), "daily", [row.period as Key, point]),
    );
  const own = (await Promise.all(points.map(daysAt))).flat();
  const last = own
    .map(({ day }) => day)
    .sort()
    .at(-1);
  if (last === undefined) return [];
  const zone = { zone: dated.legalDate.zone || "UTC" };
  return [{ schema, points, zone, last, sides: sidesOf(own) }];
}

function holdsMoney({ keys, measure }: SchemaFamily): boolean {
  return isParty(keys[0]) && measure !== "Wh";
}

/** Those that were ever posted to. */
async function accountsOf({ ledger, party }: Visit, schemas: SchemaReply[]): Promise<Account[]> {
  const all = schemas.flatMap((schema) =>
    schema.families
      .filter((family) => holdsMoney(family) && family.keys.length === 1)
      .map(({ name }) => ({ schema, family: name, keys: [party] })),
  );
  const used: Account[] = [];
  for (let from = 0; from < all.length; from += BALANCES_MAX) {
    const some = all.slice(from, from + BALANCES_MAX);
    const accounts = some.map((a) => ({
      contract: nameOf(a.schema),
      place: a.family,
      keys: a.keys,
    }));
    const { balances } = await ledger.call(Query.method.balances, { accounts, partial: true });
    used.push(...some.filter((_, at) => (balances[at]?.postings ?? 0n) > 0n));
  }
  return used;
}

async function find(visitor: Visit): Promise<Holdings> {
  const schemas = await visitor.schemas();
  const [meters, accounts, all] = await Promise.all([
    Promise.all(schemas.map((schema) => meterOf(visitor, schema))),
    accountsOf(visitor, schemas),
    Promise.all(schemas.map((schema) => waysOf(visitor, schema))),
  ]);
  const own = schemas.filter((schema) => accounts.some((account) => account.schema === schema));
  const ways = all.flat().filter((way) => way.member || way.payer || own.includes(way.schema));
  const billers = own.filter(isCommunity);
  const billed = (account: Account) => +billers.includes(account.schema);
  accounts.sort((a, b) => billed(b) - billed(a));
  return { meters: meters.flat(), accounts, billers, ways };
}

/** While this stays the same, no screen has to reload. */
export function outline({ meters, accounts, ways }: Holdings): string {
  return JSON.stringify([
    meters.map(({ schema, last, sides, points }) => [nameOf(schema), last, sides, points]),
    accounts.map(({ schema, family }) => [nameOf(schema), family]),
    ways.map(({ schema, event }) => [nameOf(schema), event]),
  ]);
}

export const holdings = (): Promise<Holdings> => current(["holdings"], () => find(visit()));

/** The keys of "voucher[c01, food]", or of the JSON array that names any other text. */
function keysOf(place: string): string[] {
  if (place.startsWith("[")) return (JSON.parse(place) as string[]).slice(1);
  return place.slice(place.indexOf("[") + 1, -1).split(", ");
}

async function vouchersOf(schema: SchemaReply): Promise<Account[]> {
  const { ledger, party } = visit();
  const families = schema.families
    .filter((family) => holdsMoney(family) && family.keys.length === 2)
    .filter(({ keys }) => keys[1]?.type?.kind === Kind.STRING);
  const found: Account[] = [];
  for (const { name } of families) {
    const query = { contract: nameOf(schema), family: JSON.stringify([name, party]) };
    let pageToken: Uint8Array = new Uint8Array();
    do {
      const page = await ledger.call(Query.method.accounts, { ...query, pageToken });
      found.push(
        ...page.accounts.map(({ place }) => ({ schema, family: name, keys: keysOf(place) })),
      );
      pageToken = page.nextPageToken;
    } while (pageToken.length > 0);
  }
  return found;
}

export async function allAccounts({ accounts, ways }: Holdings): Promise<Account[]> {
  const vouchers = ways.filter((way) => way.earmark).map(({ schema }) => vouchersOf(schema));
  return [...accounts, ...(await Promise.all(vouchers)).flat()];
}

export async function withBalances(accounts: Account[]): Promise<[Account, Amount][]> {
  const named = accounts.map((a) => [nameOf(a.schema), a.family, ...a.keys] as const);
  const balances = await visit().ledger.balances(named);
  return accounts.map((account, at) => [account, balances[at] as Amount]);
}

export const accountId = ({ schema, family, keys }: Account) =>
  [nameOf(schema), family, ...keys.slice(1)].join("/");

export const accountLink = (account: Account) => href("my", "account", accountId(account));

export function accountName({ schema, family, keys: [, category] }: Account): string {
  if (category !== undefined) return t("my.account.voucher", { category });
  if (family === "wallet" && isCommunity(schema)) return t("my.account.energy");
  const word = `my.family.${family}`;
  const unit = schema.families.find(({ name }) => name === family)?.measure ?? "";
  if (isWord(word)) return t(word, { unit });
  return contractLabel(nameOf(schema), `account.${family}`) ?? readable(family);
}
