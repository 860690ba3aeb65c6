/** Days and their quarter-hours in a contract's zone, whatever the browser's is. */
import { offsetMs, startOfDay } from "concordat";
import { t } from "../shell/words";

export interface Zone {
  zone: string;
}

export const QUARTER_MS = 900_000;
const DAY_MS = 86_400_000;

const iso = (ms: number) => new Date(ms).toISOString().slice(0, 10);

export function dayOf(ms: number, zone: Zone): string {
  return iso(ms + offsetMs(zone.zone, ms));
}

/** "13:45" */
export function clockOf(ms: number, zone: Zone): string {
  return new Date(ms + offsetMs(zone.zone, ms)).toISOString().slice(11, 16);
}

export function startOf(day: string, zone: Zone): number {
  return startOfDay(Date.parse(day) / DAY_MS, zone.zone).getTime();
}

/** A span is a year, a month or a day: "2026", "2026-07", "2026-07-01". */
export function isSpan(text: string): boolean {
  const ms = Date.parse(text);
  return /^2\d{3}(-\d\d){0,2}$/.test(text) && !Number.isNaN(ms) && iso(ms).startsWith(text);
}

export function step(span: string, by: number): string {
  const [year = 0, month, day] = span.split("-").map(Number);
  if (month === undefined) return `${year + by}`;
  if (day === undefined) return iso(Date.UTC(year, month - 1 + by)).slice(0, 7);
  return iso(Date.UTC(year, month - 1, day + by));
}

/** The months of a year, or the days of a month. */
export function partsOf(span: string): string[] {
  const parts = [];
  for (let part = `${span}-01`; part.startsWith(span); part = step(part, 1)) parts.push(part);
  return parts;
}

/** The quarter-hours of a span that lie before a day: a day has 92, 96 or 100. */
export function quartersOf(span: string, zone: Zone, before = "9999-01-01"): number {
  const end = Math.min(startOf(step(span, 1), zone), startOf(before, zone));
  return Math.max(0, end - startOf(span, zone)) / QUARTER_MS;
}

export function boundsOf(zone: Zone, day: string) {
  return { from: new Date(startOf(day, zone)), before: new Date(startOf(step(day, 1), zone)) };
}

/** Of each quarter-hour of a day. */
export function startsOf(day: string, zone: Zone): number[] {
  const midnight = startOf(day, zone);
  return Array.from({ length: quartersOf(day, zone) }, (_, at) => midnight + at * QUARTER_MS);
}

/** The hour that an autumn night has twice is told apart. */
export function quarterLabels(starts: number[], zone: Zone): string[] {
  const clocks = starts.map((start) => clockOf(start, zone));
  return clocks.map((clock, at) => (clocks.indexOf(clock) < at ? t("my.again", { clock }) : clock));
}
