/** A meter's energy: days from the table `daily`, quarter-hours from `reading`. */

import { Amount, type Time } from "concordat";
import { current } from "../shell/cache";
import { gather } from "../shell/load";
import { visit } from "../shell/visit";
import { dayOf, partsOf, startOf, step } from "./calendar";
import type { Meter, Side } from "./holdings";
import { combine } from "./points";
import { isSeller, nameOf } from "./shapes";

export interface Sum {
  energy: Amount;
  local: Amount;
  slots: bigint;
  substitutes?: bigint;
}

export interface Daily extends Sum {
  side: Side;
  day: string;
}

export interface Reading {
  start: Time;
  side: Side;
  meter: string;
  energy: Amount;
  /** Where the contract stores it with the reading. */
  local?: Amount;
  substitute?: boolean;
}

export const NO_ENERGY = new Amount("0 Wh");
export const wh = (energy: Amount) => Number(energy.count) / 10 ** energy.decimals;

export function todayAt({ zone }: Meter): string {
  return dayOf(Date.now(), zone);
}

/** Her meters added up. A day is as complete as its least complete meter. */
async function readMonth({ schema, points }: Meter, month: string): Promise<Daily[]> {
  const rowsAt = (point: string) =>
    gather(visit().ledger.rows<Daily>(nameOf(schema), "daily", [`${month}-01`, point]));
  const days = new Map<string, Daily>();
  for (const row of (await Promise.all(points.map(rowsAt))).flat()) {
    const key = `${row.side} ${row.day}`;
    const other = days.get(key);
    const slots = other && other.slots < row.slots ? other.slots : row.slots;
    if (row.slots > 0n) days.set(key, other ? { ...row, ...sumOf([row, other]), slots } : row);
  }
  return [...days.values()].sort((a, b) => a.day.localeCompare(b.day));
}

/** Month and meter are the first keys of `daily`: no row of a neighbour is passed over. */
export async function daysOf(meter: Meter, span: string): Promise<Daily[]> {
  const wanted = span.length === 4 ? partsOf(span) : [span.slice(0, 7)];
  const read = (month: string) =>
    current(["daily", nameOf(meter.schema), month, ...meter.points], () => readMonth(meter, month));
  return (await Promise.all(wanted.map(read))).flat().filter(({ day }) => day.startsWith(span));
}

export function boundsOf({ zone }: Meter, day: string) {
  return { from: new Date(startOf(day, zone)), before: new Date(startOf(step(day, 1), zone)) };
}

/** One call: the node leaves the neighbours' rows out. */
export async function readingsOf(meter: Meter, day: string): Promise<Reading[]> {
  const rows = visit().ledger.rows<Reading>(
    nameOf(meter.schema),
    "reading",
    [],
    boundsOf(meter, day),
  );
  const own = (await gather(rows)).filter((row) => meter.points.includes(row.meter));
  return isSeller(meter.schema) ? combine(meter, day, own) : own;
}

export function total(amounts: readonly Amount[]): Amount {
  return amounts.reduce((sum, one) => sum.add(one), NO_ENERGY);
}

export function sumOf(days: readonly Sum[]): Sum {
  return {
    energy: total(days.map(({ energy }) => energy)),
    local: total(days.map(({ local }) => local)),
    slots: days.reduce((sum, { slots }) => sum + slots, 0n),
    substitutes: days.reduce((sum, { substitutes = 0n }) => sum + substitutes, 0n),
  };
}

export async function dayAt(meter: Meter, day: string) {
  const [readings, days] = await Promise.all([readingsOf(meter, day), daysOf(meter, day)]);
  return { readings, days };
}
