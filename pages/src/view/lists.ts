/** The list operations of expressions. */
import type { Key } from "concordat";
import { Rows } from "./source";
import { add, arrayOf, compare, type Fields, isList, lazy, listOf, textOf } from "./values";

type Body = (item: unknown) => Promise<unknown>;

const CHUNK_MIN = 25;
const CHUNK_MAX = 250;

/** Each item with its result. Items are evaluated in chunks, so that their reads share calls. */
export async function* evaluated<T>(list: unknown, body: (item: unknown) => Promise<T>) {
  const chunk: unknown[] = [];
  const flush = () =>
    Promise.all(chunk.splice(0).map(async (item) => ({ item, result: await body(item) })));
  let size = CHUNK_MIN;
  for await (const item of listOf(list)) {
    if (chunk.push(item) < size) continue;
    yield* await flush();
    size = Math.min(size * 2, CHUNK_MAX);
  }
  yield* await flush();
}

const filter = (list: unknown, body: Body) =>
  lazy(async function* () {
    for await (const { item, result } of evaluated(list, body)) if (result) yield item;
  });

const map = (list: unknown, body: Body) =>
  lazy(async function* () {
    for await (const { result } of evaluated(list, body)) yield result;
  });

/** These take a variable and an expression. */
export const MACROS: Record<string, (list: unknown, body: Body) => unknown> = {
  filter,
  map,
  exists: async (list, body) => (await arrayOf(filter(list, body), 1)).length > 0,
  sum: async (list, body) => (await arrayOf(map(list, body))).reduce(add, 0n),
  async sort(list, body) {
    const all = [];
    for await (const one of evaluated(list, body)) all.push(one);
    return all.sort((a, b) => compare(a.result, b.result)).map(({ item }) => item);
  },
};

const bounded = (bound: "from" | "before") => (rows: unknown, key: unknown) => {
  if (rows === undefined || key === undefined) return undefined;
  if (rows instanceof Rows) return rows.within({ [bound]: key as Key });
  throw new TypeError(`${bound}() applies to a table, before other list operations`);
};

/** No row equals an absent value. */
async function matching(rows: unknown, wanted: unknown): Promise<Rows | undefined> {
  if (rows === undefined) return undefined;
  if (!(rows instanceof Rows))
    throw new TypeError("matching() applies to a table, before other list operations");
  const conditions = Object.entries(wanted as Fields).map(async ([name, value]) => {
    const values = isList(value) ? await arrayOf(value) : [value];
    return [name, [...new Set(values.filter((one) => one !== undefined).map(textOf))]];
  });
  return rows.matching(Object.fromEntries(await Promise.all(conditions)));
}

export const METHODS: Record<string, (list: unknown, ...args: unknown[]) => unknown> = {
  matching,
  from: bounded("from"),
  before: bounded("before"),
  take: (list, count) => arrayOf(list, Number(count)),
  first: async (list) => (await arrayOf(list, 1))[0],
  async reverse(list) {
    if (list instanceof Rows) return list.within({ descending: !list.range?.descending });
    return (await arrayOf(list)).reverse();
  },
};
