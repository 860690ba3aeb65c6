/** Small questions to a contract's schema. */
import type { Key, RowsOptions } from "concordat";
import {
  SchemaType_Kind as Kind,
  type SchemaField,
  type SchemaReply,
} from "concordat/proto/contracts";
import { gather } from "../shell/load";
import { visit } from "../shell/visit";

export function nameOf(schema: SchemaReply): string {
  return schema.contract?.name ?? "";
}

export function isParty(field: SchemaField | undefined): boolean {
  return field?.type?.kind === Kind.PARTY;
}

/** A table of its own, with exactly these keys and at least these fields. */
export function hasTable(schema: SchemaReply, name: string, keys: string[], fields: string[]) {
  const table = schema.tables.find((one) => one.name === name && !one.owner);
  return (
    table?.keys.map((key) => key.name).join() === keys.join() &&
    fields.every((wanted) => table.fields.some((field) => field.name === wanted))
  );
}

export function declaresTable({ tables }: SchemaReply, name: string): boolean {
  return tables.some((table) => table.name === name && !table.owner);
}

/** The first `most` rows; none if this version of the contract lacks the table. */
export async function rowsIn<T>(
  schema: SchemaReply,
  table: string,
  keys: Key[] = [],
  options: RowsOptions = {},
  most = Infinity,
): Promise<T[]> {
  if (!declaresTable(schema, table)) return [];
  const pageSize = Math.min(most, 1000);
  return gather(
    visit().ledger.rows<T>(nameOf(schema), table, keys, { pageSize, ...options }),
    most,
  );
}

export function positionOf(text = ""): bigint | undefined {
  return /^\d{1,18}$/.test(text) ? BigInt(text) : undefined;
}

/** An energy community, in which a member holds several meters (community.rules). */
export function isCommunity(schema: SchemaReply): boolean {
  return hasTable(schema, "holding", ["owner", "meter"], ["side"]);
}
