/** Translates what a command prints, by matching it against the formats in pages/messages. */
import { LANGUAGES } from "../gen/words";
import * as format from "./format";
import { phraseOf } from "./presentation";
import { fetchJson } from "./site";
import { language } from "./words";

interface Format {
  /** The text around the conversions. */
  literals: string[];
  /** Captures what precedes the message, each conversion, and what follows. */
  pattern: RegExp;
  /** By language. */
  texts: string[];
}

const LINE_LENGTH_MAX = 2000;
/** Longest first, so that a message wins over a phrase within it. */
let formats: Format[] = [];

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
}

/** A line may join several messages. Quoted text comes from the user's file and stays as it is. */
export function translate(line: string): string {
  if (language() === "en" || line === "" || line.length > LINE_LENGTH_MAX) return line;
  const phrase = phraseOf(undefined, line);
  if (phrase !== line) return phrase;
  for (const { literals, pattern, texts } of formats) {
    const found = literals.every((part) => line.includes(part)) && pattern.exec(line);
    if (!found) continue;
    const [, before = "", ...values] = found;
    const after = values.pop() ?? "";
    const value = (index: number) => {
      const given = values[index] ?? "";
      // In three of the languages, 12.000 kWh would be twelve thousand.
      if (literals[index + 1]?.startsWith(" kWh"))
        return given.replace(".", format.number(0.5).charAt(1));
      return literals[index]?.endsWith("'") ? given : translate(given);
    };
    const text = texts[LANGUAGES.indexOf(language())] ?? line;
    const [, place = "", cell = ""] = /^(.*?)('.*': )?$/.exec(before) ?? [];
    const message = text.replace(/\{(\d+)\}/g, (_, number) => value(number - 1));
    return translate(place) + cell + message + translate(after);
  }
  return line;
}
