/**
 * The neighbours' share of each quarter-hour of a day.
 *
 * A contract with the table `cell` keeps it. In one without, it cannot be computed from what a
 * member sees, as the community's sums name no party. But each record shows her own row of `daily`
 * as it left it, and what that row gains is the share that the record's quarter-hour first had.
 */
import { Amount, type Entry, type Time, type WatchOptions } from "concordat";
import { Contracts } from "concordat/proto/contracts";
import { gather } from "../shell/load";
import { visit } from "../shell/visit";
import { boundsOf, QUARTER_MS } from "./calendar";
import type { Reading } from "./curves";
import type { Meter, Side } from "./holdings";
import { NO_ENERGY } from "./metered";
import { hasTable, isSeller, nameOf } from "./shapes";

/** By side and start. */
export type Shares = Map<string, Amount>;

/** The search reads whole records at the node, so it is bounded. */
const SEARCH_MS = 60_000;
const STRANGERS_MAX = 3100;

export function placeOf(side: Side, start: number): string {
  return `${side} ${start}`;
}

function add(shares: Shares, place: string, more: Amount): void {
  shares.set(place, more.add(shares.get(place) ?? NO_ENERGY));
}

async function fromCells(meter: Meter, day: string): Promise<Shares> {
  type Cell = { start: Time; producer: string; member: string; energy: Amount };
  const { ledger, party } = visit();
  const shares: Shares = new Map();
  const cells = ledger.rows<Cell>(nameOf(meter.schema), "cell", [], boundsOf(meter.zone, day));
  for await (const { start, producer, member, energy } of cells) {
    if (member === party) add(shares, placeOf("used", +start), energy);
    if (producer === party) add(shares, placeOf("made", +start), energy);
  }
  return shares;
}

type Put = ["put", unknown, string, string[], Record<string, unknown>];

function written({ effects }: Entry, table: string, partyAt: number): Put[] {
  return (effects as Put[]).filter(
    ([kind, , name, keys]) => kind === "put" && name === table && keys[partyAt] === visit().party,
  );
}

function readingIn(entry: Entry): number {
  return Date.parse(written(entry, "reading", 2)[0]?.[3][0] ?? "");
}

/**
 * The position at which to begin reading for a quarter-hour. Readings are mostly recorded in order
 * and side by side, so a guess by their distance hits; where it does not, the range is halved.
 */
async function seek(start: number, filter: WatchOptions): Promise<bigint> {
  const { ledger } = visit();
  const { at } = await ledger.call(Contracts.method.list, { pageSize: 1 });
  let [low, high, guess] = [0n, at?.size ?? 0n, 0n];
  for (let round = 1; low < high; round++) {
    const from = guess >= low && guess < high && round % 4 !== 0 ? guess : (low + high) / 2n;
    const [entry] = await gather(ledger.watch({ ...filter, fromPosition: from }), 1);
    const ahead = entry ? Math.round((start - readingIn(entry)) / QUARTER_MS) : Number.NaN;
    if (entry && ahead === 0) return entry.position;
    if (entry && ahead > 0) low = entry.position + 1n;
    else high = from;
    if (entry && ahead) guess = entry.position + BigInt(ahead);
  }
  const around = BigInt(STRANGERS_MAX / 2); // they are out of order, but may be near
  return low > around ? low - around : 0n;
}

/** Corrections behind the day's last reading are not looked for: they may stand anywhere. */
async function fromRecords(meter: Meter, day: string, readings: Reading[]) {
  const { ledger, party } = visit();
  const signal = AbortSignal.timeout(SEARCH_MS);
  const contract = nameOf(meter.schema);
  const filter = {
    contract,
    parties: party,
    follow: false,
    requests: false,
    signal,
    skipPruned: true,
  };
  const fromPosition = await seek(+(readings[0]?.start ?? 0), { ...filter, actions: meter.event });
  const shares: Shares = new Map();
  const sums = new Map<Side, Amount>();
  let strangers = 0;
  for await (const entry of ledger.watch({ ...filter, fromPosition })) {
    const rows = written(entry, "daily", 1).filter(([, , , keys]) => keys[3] === day);
    for (const [, , , keys, fields] of rows) {
      const [side, local] = [keys[2] as Side, new Amount(`${fields.local}`)];
      const place = placeOf(side, readingIn(entry));
      const first = entry.action === meter.event;
      if (first) shares.set(place, local.subtract(sums.get(side) ?? NO_ENERGY));
      sums.set(side, local);
    }
    if (shares.size === readings.length) return shares;
    if (rows.length === 0 && ++strangers > STRANGERS_MAX) break;
  }
  return undefined;
}

/** Undefined: the day is not settled, or its records were not found together. */
export async function sharesOf(meter: Meter, day: string, readings: Reading[]) {
  if (isSeller(meter.schema)) {
    if (readings.some(({ local }) => local === undefined)) return undefined;
    return new Map(readings.map((one) => [placeOf(one.side, +one.start), one.local ?? NO_ENERGY]));
  }
  const kept = hasTable(meter.schema, "cell", ["start", "producer", "member"], ["energy"]);
  return kept ? fromCells(meter, day) : fromRecords(meter, day, readings);
}
