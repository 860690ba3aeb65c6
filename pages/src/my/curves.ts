/**
 * A day's quarter-hours in community.rules, from whichever table has them.
 *
 *     curve       the grid operator's figures as text; they replace all others of that meter
 *     day_curve   readings and shares in mWh, with -1 for a gap
 *     reading     single quarter-hours; until they are collected, they replace those of `day_curve`
 */
import { Amount, Time } from "concordat";
import type { SchemaReply } from "concordat/proto/contracts";
import { current } from "../shell/cache";
import { boundsOf, QUARTER_MS, startOf, type Zone } from "./calendar";
import type { Side } from "./holdings";
import { nameOf, rowsIn } from "./shapes";

export interface Reading {
  start: Time;
  side: Side;
  meter: string;
  energy: Amount;
  /** Absent while the day is not settled. */
  local?: Amount;
  substitute?: boolean;
}

/** What `settle_day` does next. */
export type Stage = "collect" | "share" | "queue" | "price";

type TextCurve = { side: Side; meter: string; values: string };
type DayCurve = {
  side: Side;
  meter: string;
  energy: bigint[];
  local: bigint[];
  substitutes?: boolean[];
};

export interface DayRows {
  curve: TextCurve[];
  day_curve: DayCurve[];
  reading: Reading[];
  /** Absent once the day is settled. */
  stage?: Stage;
}

const fromMwh = (count: bigint) => new Amount(count, 3, "Wh");

/** In these stages the ledger holds zeros or old values as shares. The later ones only price them. */
export const awaitsShares = (stage: Stage | undefined) => stage === "collect" || stage === "share";

export function unsettledDays(schema: SchemaReply): Promise<Map<string, Stage>> {
  return current(["unsettled", nameOf(schema)], async () => {
    const rows = await rowsIn<{ day: string; stage: Stage }>(schema, "unsettled");
    return new Map(rows.map(({ day, stage }) => [day, stage]));
  });
}

const startAt = (midnight: number, slot: number) =>
  new Time(BigInt(midnight + slot * QUARTER_MS) * 1_000_000n);

function readingsInText({ side, meter, values }: TextCurve, midnight: number): Reading[] {
  return values.split(",").flatMap((cell, slot) => {
    const [, energy, local] = /^(\d+(?:\.\d+)?)\/(\d+(?:\.\d+)?)$/.exec(cell) ?? [];
    if (energy === undefined) return [];
    const amounts = { energy: new Amount(`${energy} Wh`), local: new Amount(`${local} Wh`) };
    return { start: startAt(midnight, slot), side, meter, ...amounts };
  });
}

function readingsInCurve(curve: DayCurve, midnight: number): Reading[] {
  const { side, meter, local, substitutes } = curve;
  return curve.energy.flatMap((energy, slot) => {
    if (energy < 0n) return [];
    const amounts = { energy: fromMwh(energy), local: fromMwh(local[slot] ?? 0n) };
    const substitute = substitutes?.[slot];
    return { start: startAt(midnight, slot), side, meter, ...amounts, substitute };
  });
}

/** One reading for each meter and quarter-hour that has one, in the order of time. */
export function mergeDay(rows: DayRows, midnight: number): Reading[] {
  const curved = rows.stage === "collect" ? rows.curve : [...rows.curve, ...rows.day_curve];
  const replaced = new Set(curved.map(({ meter }) => meter));
  const all = [
    ...rows.day_curve.flatMap((curve) => readingsInCurve(curve, midnight)),
    ...rows.reading.filter(({ meter }) => !replaced.has(meter)),
    ...rows.curve.flatMap((curve) => readingsInText(curve, midnight)),
  ];
  const latest = new Map(all.map((one) => [`${one.meter} ${+one.start}`, one]));
  const sorted = [...latest.values()].sort((a, b) => +a.start - +b.start);
  return awaitsShares(rows.stage) ? sorted.map((one) => ({ ...one, local: undefined })) : sorted;
}

/** Without `meters`, those of all that the visitor may read. */
export async function readDay(schema: SchemaReply, zone: Zone, day: string, meters?: string[]) {
  const where = meters && { meter: meters };
  const [curve, day_curve, reading, unsettled] = await Promise.all([
    rowsIn<TextCurve>(schema, "curve", [day], { where }),
    rowsIn<DayCurve>(schema, "day_curve", [day], { where }),
    rowsIn<Reading>(schema, "reading", [], { where, ...boundsOf(zone, day) }),
    unsettledDays(schema),
  ]);
  return mergeDay({ curve, day_curve, reading, stage: unsettled.get(day) }, startOf(day, zone));
}

/** Several meters as one, in each direction. */
export function addUp(readings: readonly Reading[]): Reading[] {
  const sums = new Map<string, Reading>();
  for (const one of readings) {
    const key = `${one.side} ${+one.start}`;
    const { energy = "0 Wh", local = "0 Wh", substitute } = sums.get(key) ?? {};
    sums.set(key, {
      ...one,
      energy: one.energy.add(energy),
      local: one.local?.add(local),
      substitute: substitute || one.substitute,
    });
  }
  return [...sums.values()];
}
