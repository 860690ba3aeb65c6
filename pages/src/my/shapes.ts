/** Small questions to a contract's schema. */
import {
  SchemaType_Kind as Kind,
  type SchemaField,
  type SchemaReply,
} from "concordat/proto/contracts";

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

export function positionOf(text = ""): bigint | undefined {
  return /^\d{1,18}$/.test(text) ? BigInt(text) : undefined;
}

/** The community is the seller, and a member holds several meters (community.rules). */
export function isSeller(schema: SchemaReply): boolean {
  return hasTable(schema, "holding", ["owner", "meter"], ["side"]);
}
