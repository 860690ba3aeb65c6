/** A view's function `argument`, for a text that is kept in its request, where it can be erased. */
import type { Json } from "concordat";
import { SchemaType_Kind as Kind } from "concordat/proto/contracts";
import { visit } from "../shell/visit";
import type { Scope } from "./scope";
import { type Source, tableOf } from "./source";
import { arrayOf, compare, type Fields, fieldOf } from "./values";

interface Recorded {
  args: Fields;
  effects: Json[][];
}

/** The accepted requests whose rows or postings refer to the party, oldest first. */
async function recordedAbout({ contract }: Source, party: string): Promise<Recorded[]> {
  const filter = { contract, parties: party, follow: false, skipPruned: true };
  const all: Recorded[] = [];
  for await (const { args, effects } of visit().ledger.watch(filter)) {
    all.push({ args: args ?? {}, effects: effects as Json[][] });
  }
  return all;
}

/**
 * One of the named arguments, from the latest request that wrote the row and has one. Absent if the
 * row names no party, or the request is hidden, erased or pruned.
 */
export async function argumentFunction({ source }: Scope, row: unknown, names: unknown) {
  const table = tableOf(row);
  if (table === undefined) return undefined;
  const party = [...table.keys, ...table.fields]
    .filter(({ type }) => type?.kind === Kind.PARTY)
    .map(({ name }) => fieldOf(row, name))
    .find((value) => value !== undefined);
  if (party === undefined) return undefined;

  const isWritten = ([kind, , name, keys, fields]: Json[]) => {
    if (kind !== "put" || name !== table.name) return false;
    const written = source.rowOf(table, keys as Json[], fields as Fields);
    return table.keys.every((key) => compare(written[key.name], fieldOf(row, key.name)) === 0);
  };
  const wanted = await arrayOf(names);
  const recorded = await source.cached(["about", party], () => recordedAbout(source, `${party}`));
  return recorded
    .filter(({ effects }) => effects.some(isWritten))
    .flatMap(({ args }) => wanted.map((name) => args[`${name}`]))
    .findLast((value) => value !== undefined);
}
