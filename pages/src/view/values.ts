/** The values of expressions and their operators. Undefined is an absent value. */

import { Amount, Time } from "concordat";
import { hex } from "../shell/hex";
import { addDays } from "../values/days";

export type Fields = Record<string, unknown>;
export type List = Iterable<unknown> | AsyncIterable<unknown>;

export const SECOND_NS = 1_000_000_000n;

export function isDay(value: unknown): boolean {
  return typeof value === "string" && /^\d{4}-\d\d-\d\d$/.test(value) && !!Date.parse(value);
}

export function isList(value: unknown): value is List {
  return Array.isArray(value) || Symbol.asyncIterator in Object(value);
}

export function listOf(value: unknown): List {
  if (value === undefined) return [];
  if (isList(value)) return value;
  throw new TypeError(`expected a list, not ${textOf(value)}`);
}

export async function arrayOf(value: unknown, most = Infinity): Promise<unknown[]> {
  const items: unknown[] = [];
  for await (const item of most > 0 ? listOf(value) : []) if (items.push(item) >= most) break;
  return items;
}

/** A list that is computed only as far as it is read. */
export const lazy = (items: () => AsyncGenerator<unknown>): List => ({
  [Symbol.asyncIterator]: items,
});

export function fieldOf(record: unknown, name: string): unknown {
  return Object.hasOwn(Object(record), name) ? (record as Fields)[name] : undefined;
}

/** As the ledger writes it. */
export function textOf(value: unknown): string {
  return value instanceof Uint8Array ? hex(value) : `${value}`;
}

export function negate(value: unknown): unknown {
  if (value === undefined) return undefined;
  if (typeof value === "bigint") return -value;
  return (value instanceof Amount ? value : new Amount(textOf(value))).negate();
}

export function add(a: unknown, b: unknown): unknown {
  if (a === undefined || b === undefined) return undefined;
  if (a instanceof Amount) return b === 0n ? a : a.add(b as Amount);
  if (a === 0n && b instanceof Amount) return b;
  if (typeof b === "bigint") {
    if (typeof a === "bigint") return a + b;
    if (a instanceof Time) return new Time(a.ns + b * SECOND_NS);
    if (isDay(a)) return addDays(`${a}`, Number(b));
  }
  if (typeof a === "string" || typeof b === "string") return textOf(a) + textOf(b);
  if (!isList(a) || !isList(b)) throw new TypeError(`cannot add ${a} and ${b}`);
  return lazy(async function* () {
    yield* a;
    yield* b;
  });
}

function multiply(a: unknown, b: unknown): unknown {
  if (a === undefined || b === undefined) return undefined;
  const [value, factor] = typeof b === "bigint" ? [a, b] : [b, a];
  if (typeof factor === "bigint" && typeof value === "bigint") return value * factor;
  if (typeof factor === "bigint" && value instanceof Amount) {
    return new Amount(value.count * factor, value.decimals, value.unit);
  }
  throw new TypeError(`cannot multiply ${a} and ${b}; one must be a whole number`);
}

/** NaN if one is absent. */
export function compare(a: unknown, b: unknown): number {
  if (a === undefined || b === undefined) return Number.NaN;
  if (a instanceof Amount) return b === 0n ? Number(a.count) : a.compare(b as Amount);
  if (b instanceof Amount) return -compare(b, a);
  if (a instanceof Time && b instanceof Time) return Number(a.ns - b.ns);
  if (typeof a === "bigint" && typeof b === "bigint") return Number(a - b);
  if (typeof a !== typeof b) throw new TypeError(`cannot compare ${a} and ${b}`);
  return textOf(a) < textOf(b) ? -1 : +(textOf(a) > textOf(b));
}

export const OPERATORS: Record<string, (a: unknown, b: unknown) => unknown> = {
  "+": add,
  "-": (a, b) => add(a, negate(b)),
  "*": multiply,
  "==": (a, b) => compare(a, b) === 0,
  "!=": (a, b) => compare(a, b) !== 0,
  "<": (a, b) => compare(a, b) < 0,
  "<=": (a, b) => compare(a, b) <= 0,
  ">": (a, b) => compare(a, b) > 0,
  ">=": (a, b) => compare(a, b) >= 0,
};
