import * as format from "../shell/format";
import { locale } from "../shell/words";

const UNITS = [
  ["day", 86_400_000],
  ["hour", 3_600_000],
  ["minute", 60_000],
] as const;

/** The largest unit of which there are two. */
const unitOf = (ms: number) =>
  UNITS.find(([, size]) => ms >= 2 * size) ?? (["second", 1000] as const);

/** "90 seconds ago", "2 minutes ago". */
export function ago(ms: number): string {
  const [unit, size] = unitOf(ms);
  const numeric = unit === "second" ? "auto" : "always";
  return new Intl.RelativeTimeFormat(locale(), { numeric }).format(
    -Math.floor(Math.max(ms, 0) / size),
    unit,
  );
}

function inUnit(value: number, unit: string, maximumFractionDigits: number): string {
  return format
    .number(value, { style: "unit", unit, maximumFractionDigits })
    .replace(" ", "\u00a0");
}

export const milliseconds = (us: number): string => inUnit(us / 1000, "millisecond", 1);

/** "90 secs", "2 mins". */
export function duration(ms: number): string {
  const [unit, size] = unitOf(ms);
  return inUnit(Math.floor(ms / size), unit, 0);
}

export const days = (count: number): string => inUnit(count, "day", 0);

export const moment = (iso: string): string =>
  format.time(new Date(iso), { dateStyle: "medium", timeStyle: "medium" });

/** A dash for what is not known. */
export function orDash<T>(value: T | null, show: (value: T) => string = String): string {
  return value === null ? "–" : show(value);
}
