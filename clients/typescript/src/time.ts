/** Dates, instants and durations, exact to the nanosecond. */
import { isInt64 } from "./amount.js";
import { BadArgument, checkTypes, messageOf, shown } from "./errors.js";

/** "2026-07-01". A Date is no date: its day depends on a zone. */
export type DateLike = string;
/** A Date, or a text with its zone: "2026-07-01T12:00:00+02:00". */
export type TimeLike = Date | string;
/** A Duration, or a text: "900s", "1h30m". */
export type DurationLike = Duration | string;

export const SECOND = 1_000_000_000n;
const MILLISECOND = 1_000_000n;
const DAY_MS = 86_400_000;
const FIRST_NS = -62_135_596_800n * SECOND; // years 1 to 9999
const END_NS = 253_402_300_800n * SECOND;
const TIME = new RegExp(
  "^(.{10})[Tt]([01]\\d|2[0-3]):([0-5]\\d):([0-5]\\d)(?:\\.(\\d{1,9}))?" +
    "(?:Z|([+-])([01]\\d|2[0-3]):([0-5]\\d))$",
);
const SPAN = /(?=\.?\d)(\d*)(?:\.(\d*))?(h|ms|m|s|us|ns)/gy;
const SPAN_NS: Record<string, bigint> = {
  h: 3600n * SECOND,
  m: 60n * SECOND,
  s: SECOND,
  ms: MILLISECOND,
  us: 1000n,
  ns: 1n,
};

export function floorDivide(a: bigint, b: bigint): bigint {
  return a / b - (a % b < 0n ? 1n : 0n);
}

function fraction(nanos: bigint): string {
  return `.${`${nanos}`.padStart(9, "0")}`.replace(/\.?0*$/, "");
}

/** Days since 1970-01-01, or undefined if it is no date. */
export function daysOf(date: unknown): number | undefined {
  if (typeof date !== "string" || !/^(?!0000)\d{4}-\d\d-\d\d$/.test(date)) return undefined;
  const days = Date.parse(`${date}T00:00:00Z`) / DAY_MS;
  return Number.isInteger(days) && dateOf(days) === date ? days : undefined;
}

export function dateOf(days: number): string {
  return new Date(days * DAY_MS).toISOString().slice(0, 10);
}

function parseTime(text: string): bigint | undefined {
  const [, date, hour, minute, second, nanos = "", sign, hours = 0, minutes = 0] =
    TIME.exec(text) ?? [];
  const days = daysOf(date);
  if (days === undefined) return undefined;
  const ahead = (sign === "-" ? -60 : 60) * (Number(hours) * 60 + Number(minutes));
  const seconds = days * 86400 + Number(hour) * 3600 + Number(minute) * 60 + Number(second);
  return BigInt(seconds - ahead) * SECOND + BigInt(nanos.padEnd(9, "0"));
}

/** Nanoseconds since 1970, or undefined if it is no instant of the years 1 to 9999. */
export function instantOf(time: unknown): bigint | undefined {
  let ns: bigint | undefined;
  if (typeof time === "string") {
    ns = parseTime(time);
  } else if (time instanceof Date && !Number.isNaN(time.getTime())) {
    ns = time instanceof Time ? time.ns : BigInt(time.getTime()) * MILLISECOND;
  }
  return ns !== undefined && ns >= FIRST_NS && ns < END_NS ? ns : undefined;
}

export const TIME_FORM = 'a Date, or a text with its zone such as "2026-07-01T12:00:00+02:00"';

/** A Date that keeps the nanoseconds, so that a key that was read names its row again. */
export class Time extends Date {
  readonly #beyondMs: bigint;

  /** From nanoseconds since 1970, or a text with its zone. */
  constructor(time: bigint | TimeLike) {
    const ns = typeof time === "bigint" ? time : instantOf(time);
    if (ns === undefined)
      throw new BadArgument("", `${shown(time)} is no time`, `give ${TIME_FORM}`);
    const ms = floorDivide(ns, MILLISECOND);
    super(Number(ms));
    this.#beyondMs = ns - ms * MILLISECOND;
  }

  get ns(): bigint {
    return BigInt(this.getTime()) * MILLISECOND + this.#beyondMs;
  }

  /** As the ledger writes it: "2026-07-01T10:00:00.5Z". */
  override toString(): string {
    const nanos = this.ns - floorDivide(this.ns, SECOND) * SECOND;
    return `${this.toISOString().slice(0, 19)}${fraction(nanos)}Z`;
  }

  override toJSON(): string {
    return this.toString();
  }
}

function parseSpan(text: string): bigint | undefined {
  const unsigned = text.replace(/^[+-]/, "");
  const parts = [...unsigned.matchAll(SPAN)];
  if (unsigned === "0") return 0n;
  if (parts.length === 0 || parts.map(([all]) => all).join("") !== unsigned) return undefined;
  const decimals = parts.reduce((most, part) => Math.max(most, part[2]?.length ?? 0), 0);
  let sum = 0n;
  for (const [, whole = "", digits = "", unit = ""] of parts) {
    sum += BigInt(whole + digits.padEnd(decimals, "0")) * (SPAN_NS[unit] ?? 0n);
  }
  return (text.startsWith("-") ? -sum : sum) / 10n ** BigInt(decimals);
}

/** Nanoseconds, or undefined if it is no duration. */
export function spanOf(span: unknown): bigint | undefined {
  if (span instanceof Duration) return span.ns;
  const ns = typeof span === "string" ? parseSpan(span) : undefined;
  return ns !== undefined && isInt64(ns) ? ns : undefined;
}

export const DURATION_FORM = 'a Duration, or a text such as "900s" or "1h30m"';

export class Duration {
  readonly ns: bigint;

  /** From nanoseconds, or a text. */
  constructor(span: bigint | string) {
    const ns = typeof span === "bigint" ? span : spanOf(span);
    if (ns === undefined || !isInt64(ns)) {
      throw new BadArgument("", `${shown(span)} is no duration`, `give ${DURATION_FORM}`);
    }
    this.ns = ns;
    Object.freeze(this);
  }

  /** As the ledger writes it: "-1.5s". */
  toString(): string {
    const size = this.ns < 0n ? -this.ns : this.ns;
    return `${this.ns < 0n ? "-" : ""}${size / SECOND}${fraction(size % SECOND)}s`;
  }

  toJSON(): string {
    return this.toString();
  }
}

const offsetFormats = new Map<string, Intl.DateTimeFormat>();

function offsetName(timeZone: string, ms: number): string {
  const format =
    offsetFormats.get(timeZone) ??
    new Intl.DateTimeFormat("en", { timeZone, timeZoneName: "longOffset" });
  offsetFormats.set(timeZone, format);
  return format.format(ms);
}

/** How far a zone is ahead of UTC at an instant, in milliseconds. */
export function offsetMs(zone: string, ms: number): number {
  checkTypes({ zone, ms });
  let name = zone;
  try {
    if (!/^[+\d-]/.test(zone)) name = offsetName(zone, ms);
  } catch (error) {
    throw new BadArgument("", messageOf(error), 'give a valid time and a zone like "Europe/Paris"');
  }
  const [, sign, hours = 0, minutes = 0] = /([+-]?)(\d\d):(\d\d)(?::\d\d)?$/.exec(name) ?? [];
  return (sign === "-" ? -60_000 : 60_000) * (Number(hours) * 60 + Number(minutes));
}

export function dayOf(ns: bigint, zone: string): number {
  return dayIn(new Date(Number(floorDivide(ns, MILLISECOND))), zone);
}

export function dayIn(time: Date, zone: string): number {
  return Math.floor((time.getTime() + offsetMs(zone, time.getTime())) / DAY_MS);
}

/** When a day begins in a zone: "Europe/Paris", "UTC", "+05:30". */
export function startOfDay(days: number, zone: string): Date {
  checkTypes({ days });
  const midnight = days * DAY_MS;
  // Where the clocks change at midnight, 00:00 occurs twice or never.
  const starts = [-DAY_MS, DAY_MS].map((side) => midnight - offsetMs(zone, midnight + side));
  return new Date(Math.min(...starts.filter((ms) => dayIn(new Date(ms), zone) >= days)));
}
