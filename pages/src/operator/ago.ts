import { locale } from "../shell/words";

const UNITS = [
  ["day", 86_400_000],
  ["hour", 3_600_000],
  ["minute", 60_000],
] as const;

/** "90 seconds ago", "2 minutes ago": in the largest unit of which there are two. */
export function ago(ms: number): string {
  const [unit, size] = UNITS.find(([, size]) => ms >= 2 * size) ?? ["second", 1000];
  const numeric = unit === "second" ? "auto" : "always";
  return new Intl.RelativeTimeFormat(locale(), { numeric }).format(
    -Math.floor(Math.max(ms, 0) / size),
    unit,
  );
}

export const msOf = (ns: bigint): number => Number(ns / 1_000_000n);
