/** Values by the types of a schema: checked on their way in, typed on their way out. */
import { Amount, amountOf, amountTold, isInt64 } from "./amount.js";
import { compare, fromHex, hex, isWellFormed, utf8 } from "./bytes.js";
import { BadArgument, BadUnit, nearest, shown } from "./errors.js";
import {
  SchemaType_Kind as Kind,
  type SchemaField,
  type SchemaMeasure,
  type SchemaReply,
  type SchemaType,
} from "./gen/concordat/v1/contracts_pb.js";
import { isObject, type Json, serializable } from "./json.js";
import {
  DURATION_FORM,
  Duration,
  dateOf,
  daysOf,
  instantOf,
  spanOf,
  TIME_FORM,
  Time,
} from "./time.js";

export type IntLike = bigint | number;
/** Bytes, or their hexadecimal digits. */
export type BytesLike = Uint8Array | string;
/** A key of a row or an account. */
export type Key = boolean | IntLike | string | Uint8Array | Date | Duration;
/** What a row holds. A date is a text: "2026-07-01". */
export type Value =
  | boolean
  | bigint
  | string
  | Uint8Array
  | Time
  | Duration
  | Amount
  | Value[]
  | { [name: string]: Value };

/** A value that fits its type; the kinds are the members of concordat.rules.v1.Value. */
export type Checked =
  | { kind: "bool"; value: boolean }
  | { kind: "int" | "date" | "time" | "duration"; value: bigint }
  | { kind: "text"; value: string }
  | { kind: "octets"; value: Uint8Array }
  | { kind: "amount"; value: Amount }
  | { kind: "list"; value: Checked[] }
  | { kind: "record"; value: Map<string, Checked> };

export function integerOf(value: unknown): bigint | undefined {
  if (typeof value === "bigint") return value;
  return typeof value === "number" && Number.isSafeInteger(value) ? BigInt(value) : undefined;
}

export function positionOf(value: IntLike, path: string): bigint {
  const position = integerOf(value);
  if (position === undefined || position < 0n || !isInt64(position)) {
    throw new BadArgument(path, `${shown(value)} is no position`, "give a whole number from 0");
  }
  return position;
}

/** A time for a field of nanoseconds since 1970, in which 0 would mean none. */
export function momentOf(value: unknown, path: string): bigint {
  const ns = instantOf(value);
  if (ns === undefined)
    throw new BadArgument(path, `${shown(value)} is no time`, `give ${TIME_FORM}`);
  return ns < 1n ? 1n : isInt64(ns) ? ns : 2n ** 63n - 1n;
}

/** The order of keys; both are of one type. */
function order(a: Checked, b: Checked): number {
  const [x, y] = [a, b].map(({ kind, value }) => {
    if (kind === "text") return utf8(value);
    if (kind === "amount") return value.count * 10n ** BigInt(9 - value.decimals);
    return kind === "octets" ? value : BigInt(value as bigint | boolean);
  });
  if (x instanceof Uint8Array) return compare(x, y as Uint8Array);
  return Number((x as bigint) - (y as bigint));
}

/** A key as Row.json has it, but always a text. */
export function keyText({ kind, value }: Checked): string {
  if (kind === "date") return dateOf(Number(value));
  if (kind === "time") return `${new Time(value)}`;
  if (kind === "duration") return `${new Duration(value)}`;
  return kind === "octets" ? hex(value) : `${value}`;
}

/** Checks values as the ledger will (docs/reference/language/execution.md, 11.3).
 * Throws BadArgument. */
export class Checker {
  readonly #schema: SchemaReply;

  constructor(schema: SchemaReply) {
    this.#schema = schema;
  }

  fail(path: string, what: string): never {
    const command = `concordat contract schema ${this.#schema.contract?.name}`;
    throw new BadArgument(path, what, `\`${command}\` shows what it takes`);
  }

  /** The event, table or family of a name. */
  named<T extends { name: string }>(what: string, name: string, among: readonly T[]): T {
    const names = among.map((one) => one.name);
    return (
      among[names.indexOf(name)] ??
      this.fail(
        "",
        `${this.#schema.contract?.name} has no ${what} '${shown(name)}'${nearest(name, names)}`,
      )
    );
  }

  /** In declared order; what is optional and undefined is left out. */
  fields(fields: readonly SchemaField[], given: unknown, path: string): Map<string, Checked> {
    if (!isObject(given)) this.fail(path, "an object expected");
    const names = fields.map((field) => field.name);
    const present = new Map(Object.entries(given).filter(([, value]) => value !== undefined));
    const stranger = [...present.keys()].find((name) => !names.includes(name));
    const undeclared = (name: string) =>
      this.fail(`${path}.${name}`, `not declared${nearest(name, names)}`);
    const checked = new Map<string, Checked>();
    for (const { name, type, optional } of fields) {
      if (present.has(name)) {
        checked.set(name, this.value(type, present.get(name), `${path}.${name}`));
      } else if (!optional) {
        // A misspelt name explains the missing one.
        if (stranger !== undefined) undeclared(stranger);
        this.fail(`${path}.${name}`, "missing");
      }
    }
    return stranger === undefined ? checked : undeclared(stranger);
  }

  value(type: SchemaType | undefined, given: unknown, path: string): Checked {
    const expect = <T>(value: T | undefined, what: string): T =>
      value ?? this.fail(path, `${what} expected`);
    switch (type?.kind) {
      case Kind.BOOL:
        return {
          kind: "bool",
          value: expect(typeof given === "boolean" ? given : undefined, "bool"),
        };
      case Kind.INT: {
        const value = expect(integerOf(given), "int (a bigint, or a whole number below 2^53)");
        return isInt64(value) ? { kind: "int", value } : this.fail(path, "out of range");
      }
      case Kind.STRING:
      case Kind.PARTY:
        return { kind: "text", value: this.#text(type, given, path) };
      case Kind.BYTES: {
        const bytes = given instanceof Uint8Array ? given : fromHex(given);
        const lower = typeof given !== "string" || given === given.toLowerCase();
        const value = expect(lower ? bytes : undefined, "bytes (a Uint8Array, or lower-case hex)");
        this.#length(type, value, path);
        return { kind: "octets", value };
      }
      case Kind.DATE:
        return { kind: "date", value: BigInt(expect(daysOf(given), 'date ("2026-07-01")')) };
      case Kind.TIMESTAMP:
        return { kind: "time", value: expect(instantOf(given), `timestamp (${TIME_FORM})`) };
      case Kind.DURATION:
        return { kind: "duration", value: expect(spanOf(given), `duration (${DURATION_FORM})`) };
      case Kind.AMOUNT: {
        const measure = this.named("measure", type.measure, this.#schema.measures);
        return { kind: "amount", value: this.#amount(measure, given, path) };
      }
      case Kind.LIST:
        return { kind: "list", value: this.#list(type, given, path) };
      case Kind.RECORD: {
        const { fields } = this.named("record", type.record, this.#schema.records);
        return { kind: "record", value: this.fields(fields, given, path) };
      }
      default:
        throw new BadArgument(path, "its type is newer than this library", "upgrade the library");
    }
  }

  #length(type: SchemaType, { length }: Uint8Array, path: string): void {
    if (length > type.maxBytes) this.fail(path, `longer than ${type.maxBytes} bytes`);
    if (length < type.minBytes) this.fail(path, `shorter than ${type.minBytes} bytes`);
  }

  #text(type: SchemaType, given: unknown, path: string): string {
    const party = type.kind === Kind.PARTY;
    if (typeof given !== "string" || !isWellFormed(given)) {
      this.fail(path, `${party ? "party" : "string"} expected`);
    }
    if (party && !/^[a-z0-9._:-]{1,64}$/.test(given)) {
      this.fail(path, "not a party name (1 to 64 of a-z 0-9 . _ : -)");
    }
    if (type.words.length > 0 && !type.words.includes(given)) {
      this.fail(path, `not one of ${type.words.join(", ")}`);
    }
    this.#length(type, utf8(given), path);
    return given;
  }

  #list(type: SchemaType, given: unknown, path: string): Checked[] {
    if (!Array.isArray(given)) this.fail(path, "list expected");
    if (given.length > type.maxItems) this.fail(path, `more than ${type.maxItems} items`);
    let last: Checked | undefined;
    return Array.from(given, (one, i) => {
      const item = this.value(type.item, one, `${path}[${i}]`);
      const key = item.kind === "record" ? item.value.get(type.ascendingBy) : undefined;
      if (last !== undefined && key !== undefined && order(last, key) >= 0) {
        this.fail(`${path}[${i}]`, `not in ascending order of ${type.ascendingBy}`);
      }
      last = key;
      return item;
    });
  }

  /** The same amount in the measure's own unit and decimals. */
  #amount(measure: SchemaMeasure, given: unknown, path: string): Amount {
    let amount: Amount;
    try {
      amount = amountOf(given as string);
    } catch {
      this.fail(
        path,
        `${measure.name} expected (an Amount, or a text such as "12 ${measure.name}")`,
      );
    }
    const unit = measure.units.find(({ name }) => name === amount.unit);
    if (unit === undefined) {
      const units = measure.units.map(({ name }) => name).join(" or ");
      const what = `${measure.name} expected, not ${amount.unit}`;
      throw new BadUnit(path, what, `give the amount in ${units}`);
    }
    const over = amount.count * unit.numerator * 10n ** BigInt(measure.decimals);
    const under = 10n ** BigInt(amount.decimals) * unit.denominator * measure.step;
    if (over % under !== 0n) this.fail(path, `finer than ${measure.name} is measured`);
    let [count, decimals] = [(over / under) * measure.step, measure.decimals];
    while (!isInt64(count) && decimals > 0 && count % 10n === 0n) {
      [count, decimals] = [count / 10n, decimals - 1];
    }
    if (!isInt64(over / under) || !isInt64(count)) this.fail(path, "out of range");
    return new Amount(count, decimals, measure.name);
  }
}

/** The members of a row or record as values; undefined if the schema does not know them all. */
export function typedFields(
  schema: SchemaReply,
  fields: readonly SchemaField[],
  members: [string, Json][],
): Record<string, Value> | undefined {
  const values: [string, Value][] = [];
  for (const [name, json] of members) {
    const value = typed(schema, fields.find((field) => field.name === name)?.type, json);
    if (value === undefined) return undefined;
    values.push([name, value]);
  }
  return serializable(Object.fromEntries(values));
}

function typed(schema: SchemaReply, type: SchemaType | undefined, json: Json): Value | undefined {
  switch (type?.kind) {
    case undefined:
      return undefined;
    case Kind.INT:
      return BigInt(json as number);
    case Kind.BYTES:
      return fromHex(json);
    case Kind.TIMESTAMP:
      return new Time(json as string);
    case Kind.DURATION:
      return new Duration(json as string);
    case Kind.AMOUNT:
      return amountTold(json as string);
    case Kind.LIST: {
      const items = (json as Json[]).map((item) => typed(schema, type.item, item));
      return items.every((item) => item !== undefined) ? items : undefined;
    }
    case Kind.RECORD: {
      const fields = schema.records.find(({ name }) => name === type.record)?.fields ?? [];
      return typedFields(schema, fields, Object.entries(json as object));
    }
    default:
      return json as Value;
  }
}
