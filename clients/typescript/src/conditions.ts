/** The conditions of a rows query, for the node, and for rows of a node that ignores them. */
import { Amount } from "./amount.js";
import { hex } from "./bytes.js";
import { SchemaType_Kind as Kind, type SchemaTable } from "./gen/concordat/v1/contracts_pb.js";
import { Condition_Test as Test } from "./gen/concordat/v1/query_pb.js";
import { Duration, Time } from "./time.js";
import { type Checker, type Key, keyText, type Value } from "./values.js";

export const WHERE_REVISION = 4;

type Scalar = Key | Amount;

/** A value, any of several, null for an absent field, or bounds. */
export type Wanted =
  | Scalar
  | readonly Scalar[]
  | null
  | { ">="?: Scalar; "<="?: Scalar; "<"?: Scalar; ">"?: Scalar; present?: boolean };

/** What is undefined is left out. */
export type Where = Record<string, Wanted | undefined>;

interface Condition {
  field: string;
  test: Test;
  values: string[];
}

const TESTS: Record<string, Test> = {
  "=": Test.ONE_OF,
  ">=": Test.AT_LEAST,
  "<=": Test.AT_MOST,
  "<": Test.BELOW,
  ">": Test.ABOVE,
};

function typeOf({ keys, fields }: SchemaTable, name: string) {
  const type = [...keys, ...fields].find((one) => one.name === name)?.type;
  return type?.kind === Kind.LIST ? type.item : type;
}

const isBounds = (wanted: unknown) => Object.getPrototypeOf(wanted) === Object.prototype;

export function conditionsOf(checker: Checker, table: SchemaTable, where: Where): Condition[] {
  return Object.entries(where).flatMap(([field, wanted]) => {
    if (wanted === undefined) return [];
    const path = `where.${field}`;
    const type = typeOf(table, field) ?? checker.fail(path, `${table.name} has no such field`);
    const isPlain = type.kind === Kind.AMOUNT || (type.kind === Kind.STRING && !type.words.length);
    const textOf = (one: unknown) => (isPlain ? `${one}` : keyText(checker.value(type, one, path)));
    const tests =
      wanted === null ? { present: false } : isBounds(wanted) ? wanted : { "=": wanted };
    return Object.entries(tests).flatMap(([sign, value]): Condition[] => {
      if (value === undefined) return [];
      if (sign === "present") {
        return [{ field, test: value ? Test.PRESENT : Test.ABSENT, values: [] }];
      }
      const test = TESTS[sign] ?? checker.fail(path, `${sign} is none of >=, <=, <, > and present`);
      return [{ field, test, values: [value].flat().map(textOf) }];
    });
  });
}

/** Something that < and === order as the node does. */
function comparable(kind: Kind | undefined, value: unknown): bigint | string {
  const text = value instanceof Uint8Array ? hex(value) : `${value}`;
  if (kind === Kind.INT) return BigInt(text);
  if (kind === Kind.TIMESTAMP) return new Time(text).ns;
  if (kind === Kind.DURATION) return new Duration(text).ns;
  return kind === Kind.STRING ? hex(new TextEncoder().encode(text)) : text;
}

function orderOf(kind: Kind | undefined, value: unknown, text: string): number {
  if (value instanceof Amount) return value.compare(new Amount(text));
  const [a, b] = [comparable(kind, value), comparable(kind, text)];
  return a < b ? -1 : Number(a > b);
}

const ORDERS: Partial<Record<Test, number[]>> = {
  [Test.ONE_OF]: [0],
  [Test.AT_LEAST]: [0, 1],
  [Test.AT_MOST]: [-1, 0],
  [Test.BELOW]: [-1],
  [Test.ABOVE]: [1],
};

export function meetsAll(row: Record<string, Value>, table: SchemaTable, all: Condition[]) {
  return all.every(({ field, test, values }) => {
    const orders = ORDERS[test];
    if (orders === undefined) return (row[field] !== undefined) === (test === Test.PRESENT);
    const { kind } = typeOf(table, field) ?? {};
    const items: unknown[] = [row[field] ?? []].flat();
    return items.some((item) => values.some((text) => orders.includes(orderOf(kind, item, text))));
  });
}
