/** Between the text of one field and a value of its type. */

import { Amount, Duration, Time } from "concordat";
import {
  SchemaType_Kind as Kind,
  type SchemaMeasure,
  type SchemaReply,
  type SchemaType,
} from "concordat/proto/contracts";
import * as format from "../shell/format";
import { hex } from "../shell/hex";
import { contractLabel } from "../shell/presentation";
import {
  isMoney,
  spellsCurrencyOf,
  spellsUnit,
  splitTypedAmount,
  unitSymbol,
} from "../shell/units";
import { t, UserError } from "../shell/words";
import { typedDay, typedDuration, typedTime, writtenDuration, writtenTime } from "./days";
import { choiceOf } from "./labels";

export interface Codec {
  /** Throws UserError. */
  read(text: string): unknown;
  /** As a field holds it, so that read() gives it back. */
  write(value: unknown): string;
  /** For the review; default: as it is written. */
  show?(value: unknown): string;
  /** In place of the argument's, if the field takes it in other terms. */
  label?: string;
  hint?: string;
  keyboard?: "decimal" | "numeric";
  /** [text, label]: it is chosen, not typed. */
  choices?: [string, string][];
  /** In place of `choices` that would be too many: those that fit a text. */
  search?(text: string): Promise<{ choices: [string, string][]; more: boolean }>;
  radio?: boolean;
  multiline?: boolean;
  /** A file is chosen, and the text is its SHA-256. */
  file?: boolean;
}

export type Option = string | { value: string; label: string };

export function dayCodec(): Codec {
  const write = (value: unknown) => format.day(`${value}`);
  return { read: typedDay, write, hint: t("forms.day.hint") };
}

function within(type: SchemaType, bytes: number, key: "forms.text" | "forms.bytes"): void {
  const each = key === "forms.bytes" ? 2 : 1;
  const [over, under] = [bytes - type.maxBytes, type.minBytes - bytes];
  if (over > 0) throw new UserError(t(`${key}.long`, { count: type.maxBytes * each }));
  if (under > 0) throw new UserError(t("forms.short", { count: type.minBytes * each }));
}

function readText(type: SchemaType, text: string): string {
  within(type, new TextEncoder().encode(text).length, "forms.text");
  return text;
}

function readParty(text: string): string {
  if (!/^[a-z0-9._:-]{1,64}$/i.test(text)) throw new UserError(t("forms.party.bad"));
  return text.toLowerCase();
}

function readBytes(type: SchemaType, text: string): string {
  const digits = text.replace(/[\s:]/g, "").toLowerCase();
  if (!/^([0-9a-f]{2})+$/.test(digits)) throw new UserError(t("forms.bytes.bad"));
  within(type, digits.length / 2, "forms.bytes");
  return digits;
}

const INT64_DIGITS = 19;

function withinInt64(value: bigint): bigint {
  if (BigInt.asIntN(64, value) !== value) throw new UserError(t("forms.large"));
  return value;
}

function readInt(text: string): bigint {
  return withinInt64(BigInt(format.typedNumber(text, 0, INT64_DIGITS)));
}

const SINGLE_LINE_BYTES_MAX = 200;

function displayUnit({ contract, measures }: SchemaReply, measure: string) {
  const wanted = contractLabel(contract?.name ?? "", `unit.${measure}`);
  return measures.find(({ name }) => name === measure)?.units.find(({ name }) => name === wanted);
}

/** In the unit of the presentation file, if that is a power of ten of its own. */
export function inDisplayUnit(schema: SchemaReply, value: Amount): Amount {
  const unit = displayUnit(schema, value.unit);
  if (unit?.denominator !== 1n || !/^10*$/.test(`${unit.numerator}`)) return value;
  const decimals = value.decimals + `${unit.numerator}`.length - 1;
  return decimals > 9 ? value : new Amount(value.count, decimals, unit.name);
}

/** Without trailing zeros, except for the cents of money and prices. */
export function trimmed({ count, decimals, unit }: Amount): Amount {
  const isShortest = decimals <= (isMoney(unit) ? 2 : 0) || count % 10n !== 0n;
  return isShortest
    ? new Amount(count, decimals, unit)
    : trimmed(new Amount(count / 10n, decimals - 1, unit));
}

export function showAmount(schema: SchemaReply, value: Amount): string {
  return format.amount(trimmed(inDisplayUnit(schema, value)));
}

function readAmount(measure: SchemaMeasure, usual: string, text: string): Amount {
  const { figure, unit: said } = splitTypedAmount(text);
  const isUsual = said === "" || spellsCurrencyOf(said, usual);
  const unit = measure.units.find(({ name }) =>
    isUsual ? name === usual : spellsUnit(said, name),
  );
  if (unit === undefined) {
    format.typedNumber(figure.replace(/[.,]/g, ""), 0);
    throw new UserError(
      t("forms.unit", { units: measure.units.map(({ name }) => name).join(", ") }),
    );
  }
  const decimals = unit.name === measure.name ? measure.decimals : 9;
  const digits = format.typedNumber(
    figure.replace(/([.,])-\s*$/, (_, mark) => `${mark}0`),
    decimals,
    INT64_DIGITS,
  );
  const over = BigInt(digits.replace(".", "")) * unit.numerator * 10n ** BigInt(measure.decimals);
  const under = 10n ** BigInt(decimals) * unit.denominator;
  if (over % (under * measure.step) !== 0n) {
    const step = format.amount(new Amount(measure.step, measure.decimals, measure.name));
    throw new UserError(t("forms.step", { step }));
  }
  return new Amount(withinInt64(over / under), measure.decimals, measure.name);
}

function amountCodec(schema: SchemaReply, measure: SchemaMeasure): Codec {
  const usual = displayUnit(schema, measure.name)?.name ?? measure.name;
  const amountOf = (value: unknown) => (value instanceof Amount ? value : new Amount(`${value}`));
  function write(value: unknown): string {
    const [digits = "", unit] = `${trimmed(inDisplayUnit(schema, amountOf(value)))}`.split(" ");
    const plain = digits.replace(/\.\d{3}$/, "$&0"); // or it would be asked whether it is a thousand
    const text = plain.replace(".", format.number(0.5).charAt(1));
    return unit === usual ? text : `${text} ${unit}`;
  }
  return {
    read: (text) => readAmount(measure, usual, text),
    write,
    show: (value) => showAmount(schema, amountOf(value)),
    hint: t("forms.in_unit", { unit: unitSymbol(usual) }),
    keyboard: "decimal",
  };
}

export function choiceCodec(contract: string, name: string, options: readonly Option[]): Codec {
  const choices = options.map((one): [string, string] =>
    typeof one === "string" ? [one, choiceOf(contract, name, one)] : [one.value, one.label],
  );
  const show = (value: unknown) => choices.find(([text]) => text === value)?.[1] ?? `${value}`;
  return { read: (text) => text, write: String, show, choices };
}

export function codecOf(schema: SchemaReply, name: string, type: SchemaType): Codec {
  if (type.words.length > 0) return choiceCodec(schema.contract?.name ?? "", name, type.words);
  const measure = schema.measures.find((one) => one.name === type.measure);
  if (measure) return amountCodec(schema, measure);
  switch (type.kind) {
    case Kind.BOOL:
      return {
        read: (text) => text === "true",
        write: String,
        show: (value) => t(value ? "forms.yes" : "forms.no"),
        choices: [
          ["true", t("forms.yes")],
          ["false", t("forms.no")],
        ],
        radio: true,
      };
    case Kind.INT:
      return { read: readInt, write: String };
    case Kind.PARTY:
      return { read: readParty, write: String };
    case Kind.BYTES:
      return {
        read: (text) => readBytes(type, text),
        write: (value) => (value instanceof Uint8Array ? hex(value) : `${value}`),
        hint: t("forms.bytes.hint"),
      };
    case Kind.DATE:
      return dayCodec();
    case Kind.TIMESTAMP:
      return {
        read: typedTime,
        write: (value) => writtenTime(new Time(value as Date)),
        show: (value) =>
          format.time(new Time(value as Date), { dateStyle: "long", timeStyle: "long" }),
        hint: t("forms.time.hint"),
      };
    case Kind.DURATION:
      return {
        read: typedDuration,
        write: (value) => writtenDuration(new Duration(`${value}`)),
        hint: t("forms.duration.hint"),
      };
    default:
      return {
        read: (text) => readText(type, text),
        write: String,
        multiline: type.maxBytes > SINGLE_LINE_BYTES_MAX,
      };
  }
}
