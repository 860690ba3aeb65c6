/** Translates a command's messages with the formats in pages/messages. For display only. */
import { Amount } from "concordat";
import { LANGUAGES } from "../gen/words";
import { withFixedSpaces } from "./fill";
import type { Finding } from "./findings";
import * as format from "./format";
import { phraseOf } from "./presentation";
import { fetchJson } from "./site";
import { language } from "./words";

interface Format {
  /** The text around the conversions. */
  literals: string[];
  /** Captures what precedes the message, each conversion, and what follows. */
  pattern: RegExp;
  /** By language, and last the pages' own English, where the command's does not suit them. */
  texts: string[];
}

const LINE_LENGTH_MAX = 2000;
/** A month, a day, or a day with a time. */
const DATE = /(\d{4}-\d\d)(?:(-\d\d)(?:[T ](\d\d:\d\d(?::\d\d)?)(Z| ?[+-]\d\d:\d\d| UTC)?)?)?/g;
/** Within other text, what looks like a date may be part of a file name or a reference. */
const ONLY_DATES = new RegExp(`^(?:${DATE.source}(?:, | to |: |$))+$`);
/** Longest first, so that a message wins over a phrase within it. */
let formats: Format[] = [];
/** By the format of a finding. */
const catalog = new Map<string, Format>();

function compile(texts: string[]): Format {
  const [english = ""] = texts;
  const body = english
    .replace(/[.*+?^${}()|[\]\\]/g, "\\$&")
    .replace(/%s(?=%s)/g, "()")
    .replace(/%s$/, "(.*)")
    .replace(/%s/g, "(.*?)")
    .replace(/%d/g, "(-?\\d+)");
  // A value at the start may be a list with commas.
  const before = english.startsWith("%s") ? ".*[:;] " : ".*(?:[:;,×] | \\()";
  const pattern = new RegExp(`^(${before})?${body}((?:[:;,] | \\(|\\)).*)?$`);
  return { literals: english.split(/%[sd]/), pattern, texts };
}

export async function loadMessages(): Promise<void> {
  if (formats.length > 0) return;
  const size = ({ literals }: Format) => literals.join("").length;
  const rows = await fetchJson<string[][]>("messages.json");
  formats = rows.map(compile).sort((a, b) => size(b) - size(a));
  for (const entry of formats) catalog.set(entry.literals.join("%s"), entry);
}

function textOf({ literals, texts }: Format): string {
  const own = texts[language() === "en" ? LANGUAGES.length : LANGUAGES.indexOf(language())];
  if (own !== undefined) return withFixedSpaces(own, language());
  return literals.reduce((text, literal, index) => `${text}{${index}}${literal}`);
}

/** The time stays in the command's zone, in which the reader finds it in her file. */
function localDate(given: string, month: string, day?: string, time?: string, zone = ""): string {
  const iso = month + (day ?? "-01");
  if (!new Date(iso).toJSON()?.startsWith(iso)) return given;
  if (day === undefined) return format.month(iso);
  return [format.day(iso), time, zone.trim().replace("Z", "UTC")].filter(Boolean).join(" ");
}

/** Quoted values come from the user's file and stay as they are. Others may be messages. */
function fill(entry: Format, values: string[]): string {
  const { literals } = entry;
  const value = (index: number) => {
    const given = values[index] ?? "";
    // In three of the languages, 12.000 kWh would be twelve thousand.
    if (literals[index + 1]?.startsWith(" kWh"))
      return given.replace(".", format.number(0.5).charAt(1));
    if (literals[index]?.endsWith("'")) return given;
    return /^-?\d+(\.\d\d EUR|(\.\d+)? EUR\/h)$/.test(given)
      ? format.amount(new Amount(given))
      : translateText(given);
  };
  return textOf(entry).replace(/\{(\d+)\}/g, (_, number) => value(number - 1));
}

function translateFormat(english: string, values: string[]): string {
  const entry = catalog.get(english);
  if (entry) return fill(entry, values);
  const rest = [...values];
  return translateText(english.replace(/%s/g, () => rest.shift() ?? ""));
}

function repetitions({ count, line = 0, last_line: last = 0 }: Finding): string {
  if (count === undefined) return "";
  const parts = [translateFormat("%s times", [`${count}`])];
  if (last > line) parts.push(translateFormat("the last in line %s", [`${last}`]));
  return ` (${parts.join(", ")})`;
}

export function translate(finding: Finding): string {
  if (language() === "en" || finding.format === undefined) return translateText(finding.text);
  const { place, detail } = finding;
  const message = translateFormat(finding.format, finding.arguments ?? []);
  return (
    [place, detail && `'${detail}'`, message].filter(Boolean).join(": ") + repetitions(finding)
  );
}

/**
 * For text that arrives without its format, such as a node's reason or a nested error: finds the
 * formats that match it. A line may join several messages.
 */
export function translateText(line: string): string {
  if (line === "" || line.length > LINE_LENGTH_MAX) return line;
  if (ONLY_DATES.test(line)) return line.replaceAll(" to ", " – ").replace(DATE, localDate);
  const phrase = phraseOf(undefined, line);
  if (phrase !== line) return phrase;
  for (const entry of formats) {
    const found = entry.literals.every((part) => line.includes(part)) && entry.pattern.exec(line);
    if (!found) continue;
    const [, before = "", ...values] = found;
    const after = values.pop() ?? "";
    const [, place = "", cell = ""] = /^(.*?)('.*': )?$/.exec(before) ?? [];
    return translateText(place) + cell + fill(entry, values) + translateText(after);
  }
  return line;
}
