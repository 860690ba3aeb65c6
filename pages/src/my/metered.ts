/** A household's energy: days from the table `daily`, and their quarter-hours. */

import { Amount } from "concordat";
import { current } from "../shell/cache";
import { gather } from "../shell/load";
import { visit } from "../shell/visit";
import { dayOf, partsOf } from "./calendar";
import { addUp, awaitsShares, type Reading, readDay, unsettledDays } from "./curves";
import type { Meter, Side } from "./holdings";
import { nameOf } from "./shapes";

export interface Sum {
  energy: Amount;
  local: Amount;
  slots: bigint;
  substitutes?: bigint;
  /** The energy of the days whose shares are not settled, if there are any. None of it is `local`. */
  pending?: Amount;
}

export interface Daily extends Sum {
  side: Side;
  day: string;
  meter: string;
}

export const NO_ENERGY = new Amount("0 Wh");
export const wh = (energy: Amount) => Number(energy.count) / 10 ** energy.decimals;

export function todayAt({ zone }: Meter): string {
  return dayOf(Date.now(), zone);
}

/** Month and meter are the first keys of `daily`: no row of a neighbour is passed over. */
function rowsOfMonth({ schema, points }: Meter, month: string): Promise<Daily[]> {
  const rowsAt = (point: string) =>
    gather(visit().ledger.rows<Daily>(nameOf(schema), "daily", [`${month}-01`, point]));
  return current(["daily", nameOf(schema), month, ...points], async () => {
    const [unsettled, ...rows] = await Promise.all([unsettledDays(schema), ...points.map(rowsAt)]);
    const marked = (row: Daily) =>
      awaitsShares(unsettled.get(row.day))
        ? { ...row, local: NO_ENERGY, pending: row.energy }
        : row;
    return rows
      .flat()
      .filter(({ slots }) => slots > 0n)
      .map(marked);
  });
}

async function rowsOfSpan(meter: Meter, span: string): Promise<Daily[]> {
  const months = span.length === 4 ? partsOf(span) : [span.slice(0, 7)];
  const rows = await Promise.all(months.map((month) => rowsOfMonth(meter, month)));
  return rows.flat().filter(({ day }) => day.startsWith(span));
}

/** Her meters added up. A day is as complete as its least complete meter. */
export async function daysOf(meter: Meter, span: string): Promise<Daily[]> {
  const days = new Map<string, Daily>();
  for (const row of await rowsOfSpan(meter, span)) {
    const key = `${row.side} ${row.day}`;
    const other = days.get(key);
    const slots = other && other.slots < row.slots ? other.slots : row.slots;
    days.set(key, other ? { ...row, ...sumOf([row, other]), slots } : row);
  }
  return [...days.values()].sort((a, b) => a.day.localeCompare(b.day));
}

/** Only the community's list has the number behind a pseudonym, so her meters are counted. */
export function meterName(points: string[], point: string): string {
  const isPseudonym = /\.m[^.]+\.[0-9a-f]{6,}$/.test(point);
  return isPseudonym && points.includes(point) ? `${points.indexOf(point) + 1}` : point;
}

export async function metersReadIn(meter: Meter, span: string): Promise<Record<Side, string[]>> {
  const rows = await rowsOfSpan(meter, span);
  const of = (side: Side) => [
    ...new Set(rows.flatMap((row) => (row.side === side ? row.meter : []))),
  ];
  return { used: of("used"), made: of("made") };
}

export async function readingsOf({ schema, zone, points }: Meter, day: string): Promise<Reading[]> {
  return addUp(await readDay(schema, zone, day, points));
}

export function total(amounts: readonly Amount[]): Amount {
  return amounts.reduce((sum, one) => sum.add(one), NO_ENERGY);
}

export function sumOf(days: readonly Sum[]): Sum {
  const pending = days.flatMap((day) => day.pending ?? []);
  return {
    energy: total(days.map(({ energy }) => energy)),
    local: total(days.map(({ local }) => local)),
    slots: days.reduce((sum, { slots }) => sum + slots, 0n),
    substitutes: days.reduce((sum, { substitutes = 0n }) => sum + substitutes, 0n),
    pending: pending.length > 0 ? total(pending) : undefined,
  };
}

/** Whether none of its shares is known yet. */
export const isAllPending = ({ energy, pending }: Sum) => !!pending?.equals(energy);

/** What came from her supplier, or was surplus. */
export const restOf = ({ energy, local, pending = NO_ENERGY }: Sum) =>
  energy.subtract(local).subtract(pending);

/** The local part of the settled energy, from 0 to 1. */
export const localPartOf = (sum: Sum) => wh(sum.local) / wh(sum.local.add(restOf(sum))) || 0;

export async function dayAt(meter: Meter, day: string) {
  const [readings, days] = await Promise.all([readingsOf(meter, day), daysOf(meter, day)]);
  return { readings, days };
}
