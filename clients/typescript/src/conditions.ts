/** The conditions of a rows query. */
import type { Amount } from "./amount.js";
import { SchemaType_Kind as Kind, type SchemaTable } from "./gen/concordat/v1/contracts_pb.js";
import { Condition_Test as Test } from "./gen/concordat/v1/query_pb.js";
import { type Checker, type Key, keyText } from "./values.js";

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
