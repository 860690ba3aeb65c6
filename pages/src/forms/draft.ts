/** The shape of a form, what has been typed into it, and the arguments that this makes. */
import { Amount, type Time } from "concordat";
import {
  SchemaType_Kind as Kind,
  type SchemaField,
  type SchemaReply,
  type SchemaType,
} from "concordat/proto/contracts";
import { t, UserError } from "../shell/words";
import { type Codec, choiceCodec, codecOf, type Option } from "../values/codecs";
import { hintOf, labelOf, type Where } from "../values/labels";

export type Values = Record<string, unknown>;

export type Shape = { name: string; label: string; hint?: string; optional: boolean } & (
  | { is: "leaf"; codec: Codec; kind?: Kind }
  | { is: "record"; fields: Shape[] }
  | { is: "list"; item: Shape; most: number; by: string }
);

/** A text for a leaf; else one draft for each item, or for each field in its order. */
export type Draft = string | Draft[];

/** By the indices that lead to the field: "/7/0/2". */
export type Faults = Map<string, string>;

/** Both are by names, without the indices of lists: "lines.care". */
export interface Tailoring extends Where {
  options?: Record<string, readonly Option[] | undefined>;
  codecs?: Record<string, Codec>;
}

export function shapeOf(
  schema: SchemaReply,
  how: Tailoring,
  field: SchemaField,
  above = "",
): Shape {
  const { name, optional } = field;
  const type = field.type as SchemaType;
  const path = above + name;
  const named = { name, optional, label: labelOf(how, name), hint: hintOf(how, name) };
  if (type.kind === Kind.LIST) {
    const item = shapeOf(schema, how, { ...field, type: type.item, optional: false }, above);
    const rest = { most: type.maxItems, by: type.ascendingBy };
    return { ...named, is: "list", item: { ...item, hint: undefined }, ...rest };
  }
  if (type.kind === Kind.RECORD) {
    const { fields = [] } = schema.records.find((one) => one.name === type.record) ?? {};
    const shapes = fields.map((one) => shapeOf(schema, how, one, `${path}.`));
    return { ...named, is: "record", fields: shapes };
  }
  const options = how.options?.[path];
  const codec =
    how.codecs?.[path] ??
    (options ? choiceCodec(how.contract, name, options) : codecOf(schema, name, type));
  return { ...named, is: "leaf", codec, kind: type.kind, label: codec.label ?? named.label };
}

export function draftOf(shape: Shape, value?: unknown): Draft {
  if (shape.is === "record") {
    return shape.fields.map((one) => draftOf(one, (value as Values | undefined)?.[one.name]));
  }
  if (shape.is === "list") {
    const items = (value as unknown[] | undefined) ?? (shape.optional ? [] : [undefined]);
    return items.map((item) => draftOf(shape.item, item));
  }
  if (value !== undefined) return shape.codec.write(value);
  const [only, other] = shape.codec.choices ?? [];
  return only && !other && !shape.optional ? only[0] : "";
}

/** Names a field in a saved draft. It changes when a new contract version changes the field. */
export function keyOf(shape: Shape): string {
  if (shape.is === "leaf") return `${shape.name}:${shape.kind}`;
  if (shape.is === "list") return `[${keyOf(shape.item)}]`;
  return `${shape.name}{${shape.fields.map(keyOf)}}`;
}

/** Bytes may be a salt or a key. */
export function withoutSecrets(shape: Shape, draft: Draft): Draft {
  if (shape.is === "leaf") return shape.kind === Kind.BYTES ? "" : draft;
  if (shape.is === "list") return (draft as Draft[]).map((row) => withoutSecrets(shape.item, row));
  return shape.fields.map((field, at) => withoutSecrets(field, draft[at] ?? ""));
}

function isBlank(draft: Draft): boolean {
  return typeof draft === "string" ? draft.trim() === "" : draft.every(isBlank);
}

/** Sorts as the ledger does: figures by value, texts by their bytes. */
function order(a: unknown, b: unknown): number {
  if (a instanceof Amount) return a.compare(b as Amount);
  if (typeof a === "string") {
    const [x, y] = [a, b].map((text) => new TextEncoder().encode(`${text}`));
    return indexedDB.cmp(x, y);
  }
  const figure = (one: unknown) => (one as Partial<Time>).ns ?? BigInt(one as bigint | boolean);
  return Number(figure(a) - figure(b));
}

function readList(shape: Shape & { is: "list" }, rows: Draft[], at: string, faults: Faults) {
  const before = faults.size;
  const items = rows.flatMap((row, index) =>
    isBlank(row) ? [] : [{ index, value: read(shape.item, row, `${at}/${index}`, faults) }],
  );
  if (shape.by && shape.item.is === "record" && faults.size === before) {
    const column = shape.item.fields.findIndex(({ name }) => name === shape.by);
    const key = (item?: { value: unknown }) => (item?.value as Values | undefined)?.[shape.by];
    items.sort((a, b) => order(key(a), key(b)));
    for (const [place, item] of items.entries()) {
      if (place === 0 || order(key(items[place - 1]), key(item)) < 0) continue;
      faults.set(`${at}/${item.index}/${column}`, t("forms.twice"));
    }
  }
  return items.map(({ value }) => value);
}

/** The value counts only if nothing was added to `faults`. Rows that are left blank are none. */
export function read(shape: Shape, draft: Draft, at: string, faults: Faults): unknown {
  if (shape.optional && isBlank(draft)) return undefined;
  if (shape.is === "list") return readList(shape, draft as Draft[], at, faults);
  if (shape.is === "record") {
    const values = shape.fields.map((one, index) => [
      one.name,
      read(one, draft[index] ?? "", `${at}/${index}`, faults),
    ]);
    return Object.fromEntries(values);
  }
  try {
    const text = (draft as string).trim();
    const { choices } = shape.codec;
    if (choices && !choices.some(([one]) => one === text)) throw new UserError(t("forms.choose"));
    if (text === "") throw new UserError(t("forms.missing"));
    return shape.codec.read(text);
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    faults.set(at, error.message);
    return undefined;
  }
}
