/** An energy community's contract, known by what it declares, and who takes part in it. */

import { Amount, type Key, type Ledger, type RowsOptions } from "concordat";
import type { SchemaReply } from "concordat/proto/contracts";
import { declaresTable, isCommunity } from "../my/shapes";
import { gather } from "../shell/load";
import { headerParties } from "../shell/roles";
import { type Visit, visit } from "../shell/visit";

export interface Community {
  name: string;
  title: string;
  /** Signs everything but readings. */
  organiser: string;
  /** Signs the readings, and alone sees them all. */
  grid: string;
  zone: string;
}

const BALANCES_MAX = 256;

export function signerOf(schema: SchemaReply, event: string): string {
  return schema.events.find(({ name }) => name === event)?.signers?.parties[0] ?? "";
}

/** Those that this visitor signs for. */
export async function communitiesOf(who: Visit): Promise<Community[]> {
  return (await who.schemas())
    .filter(isCommunity)
    .map((schema) => {
      const dated = schema.events.find(({ name }) => name === "metering")?.legalDate;
      return {
        name: schema.contract?.name ?? "",
        title: schema.contract?.title ?? "",
        organiser: signerOf(schema, "admit"),
        grid: signerOf(schema, "metering"),
        zone: dated?.zone || "UTC",
      };
    })
    .filter(({ organiser, grid }) => [organiser, grid].includes(who.party));
}

/** Accounts can be read before an upgrade, so a table that the version lacks counts as empty. */
export async function rowsOf<T>(
  c: Community,
  table: string,
  keys: Key[] = [],
  options?: RowsOptions,
) {
  const schema = (await visit().schemas()).find(({ contract }) => contract?.name === c.name);
  if (schema && !declaresTable(schema, table)) return [];
  return gather(visit().ledger.rows<T>(c.name, table, keys, { pageSize: 1000, ...options }));
}

export async function balancesOf(ledger: Ledger, contract: string, family: string, of: string[]) {
  const all: Amount[] = [];
  for (let at = 0; at < of.length; at += BALANCES_MAX) {
    const some = of.slice(at, at + BALANCES_MAX);
    all.push(...(await ledger.balances(some.map((who) => [contract, family, who]))));
  }
  return all;
}

export function total(amounts: Amount[], unit: string, decimals = 0): Amount {
  return amounts.reduce((sum, one) => sum.add(one), new Amount(0n, decimals, unit));
}

export interface Member {
  meter: string;
  /** The party that is billed for it. */
  owner: string;
  side: "made" | "used";
  presence: { since: string; inside: boolean }[];
}

/** The ends of a span that is open. */
export const [ALWAYS, NEVER] = ["0001-01-01", "9999-12-31"];

type Span = { meter: string; since: string; until: string };
type Point = Span & Pick<Member, "owner" | "side">;

/** With `owner`, only her rows are read. */
export async function membersOf(c: Community, owner?: string): Promise<Member[]> {
  const held = owner ? await rowsOf<Point>(c, "holding", [owner]) : undefined;
  const read = async <T>(table: string, keysOf: (one: Point) => Key[]) =>
    (
      await Promise.all((held?.map(keysOf) ?? [[]]).map((keys) => rowsOf<T>(c, table, keys)))
    ).flat();
  const [points, stays] = await Promise.all([
    read<Point>("point", ({ side, meter }) => [side, meter]),
    read<Span>("stay", ({ meter }) => [meter]),
  ]);
  return points.map((point) => {
    const earlier = stays.filter(
      ({ meter, since }) => meter === point.meter && since < point.since,
    );
    const changes = [...earlier, point].flatMap(({ since, until }, at, all) => {
      const next = all[at + 1]?.since ?? NEVER;
      const end = since < until && until < next ? [{ since: until, inside: false }] : [];
      return [{ since, inside: since < until }, ...end];
    });
    const presence = [{ since: ALWAYS, inside: false }, ...changes].filter(
      ({ inside }, at, all) => inside !== all[at - 1]?.inside,
    );
    return { ...point, presence };
  });
}

export function ownersOf(members: Member[]): string[] {
  return [...new Set(members.map(({ owner }) => owner))];
}

export async function rolesOf(c: Community): Promise<Record<string, string>> {
  return headerParties(await visit().ledger.schema(c.name));
}

/** Of rows in the order of their days: the one that applies on a day, if any, and the later ones. */
export function applyingFrom<T extends { since: string }>(rows: T[], day: string): T[] {
  return rows.slice(
    Math.max(
      rows.findLastIndex(({ since }) => since <= day),
      0,
    ),
  );
}

export function firstDayOf({ presence }: Member): string {
  return presence.find(({ inside }) => inside)?.since ?? ALWAYS;
}

export function metersOf(members: Member[]): string[] {
  return [...new Set(members.map(({ meter }) => meter))];
}

export function takesPart({ presence }: Member, day: string): boolean {
  return presence.filter(({ since }) => since <= day).at(-1)?.inside ?? true;
}
