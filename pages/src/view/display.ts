/** Values and labels in the reader's language. */
import { Amount, Duration } from "concordat";
import { SchemaType_Kind as Kind, type SchemaType } from "concordat/proto/contracts";
import * as format from "../shell/format";
import { partyName } from "../shell/names";
import { contractLabel } from "../shell/presentation";
import { t } from "../shell/words";
import { showAmount } from "../values/codecs";
import { writtenDuration } from "../values/days";
import { choiceOf, firstLabel, labelOf, readable } from "../values/labels";
import { reasonOf } from "../values/return-reason";
import type { Scope } from "./scope";
import type { Source } from "./source";
import { arrayOf, isDay, isList, textOf } from "./values";

export interface Cell {
  name: string;
  label: string;
  value: unknown;
  /** Empty if the value is absent. */
  text: string;
  isParty?: boolean;
  /** For staff, that party's page. */
  href?: string;
}

/** Smaller integers are not grouped, because they may be years. */
const GROUPED_FROM = 10_000n;

export function heading(contract: string, kind: "view" | "tab", name: string): string {
  return contractLabel(contract, `${kind}.${name}`) ?? readable(name);
}

export function fieldLabel(contract: string, section: string, name: string): string {
  const own = firstLabel(contract, [`field.${section}.${name}`, `field.${name}`]);
  return own ?? labelOf({ contract, event: "" }, name);
}

/** A computed text has no type; it is recognized by its form or by where it was read. */
function showText(source: Source, name: string, text: string, type?: Partial<SchemaType>) {
  const { contract, parties } = source;
  if (name.endsWith("return_code")) return reasonOf(text);
  if (type?.kind === Kind.STRING) return type.words?.length ? choiceOf(contract, name, text) : text;
  if (type?.kind === Kind.PARTY) return partyName(contract, text);
  if (isDay(text)) return format.day(text);
  const word = firstLabel(contract, [`choice.${name}.${text}`, `choice.${text}`]);
  return word ?? (parties.has(text) ? partyName(contract, text) : text);
}

export async function show(
  source: Source,
  name: string,
  value: unknown,
  type?: Partial<SchemaType>,
): Promise<string> {
  if (value === undefined) return "";
  if (typeof value === "string") return showText(source, name, value, type);
  if (typeof value === "boolean") return t(value ? "forms.yes" : "forms.no");
  if (typeof value === "bigint") return value < GROUPED_FROM ? `${value}` : format.number(value);
  if (value instanceof Amount) return showAmount(source.schema, value);
  if (value instanceof Date) return format.time(value, { dateStyle: "medium", timeStyle: "short" });
  if (value instanceof Duration) return writtenDuration(value);
  if (value instanceof Uint8Array) return textOf(value);
  const parts = isList(value)
    ? (await arrayOf(value)).map((item) => show(source, name, item, type?.item))
    : Object.entries(value as object).map(([field, item]) => show(source, field, item));
  return (await Promise.all(parts)).filter(Boolean).join(isList(value) ? ", " : " ");
}

export function cellsOf(scope: Scope, section: string, names: string[] = []): Promise<Cell[]> {
  const cells = names.map(async (name) => {
    const value = await scope.get(name);
    const { source } = scope;
    const type = scope.typeOf(name);
    const text = await show(source, name, value, type);
    const isParty = (!type || type.kind === Kind.PARTY) && source.parties.has(value as string);
    return { name, value, text, isParty, label: fieldLabel(source.contract, section, name) };
  });
  return Promise.all(cells);
}

/** A label with its {NAME} filled in. */
export async function sentence(scope: Scope, key: string): Promise<string | undefined> {
  const parts = contractLabel(scope.source.contract, key)?.split(/\{(\w+)\}/);
  const filled = parts?.map(async (part, at) =>
    at % 2 === 0 ? part : (await cellsOf(scope, "", [part]))[0]?.text,
  );
  return filled && (await Promise.all(filled)).join("");
}

export function factsOf(cells: Cell[]): [string, string][] {
  return cells.filter(({ text }) => text !== "").map(({ label, text }) => [label, text]);
}
