/** The reader's language, and the texts of pages/words in it. */

import { LANGUAGES, type WORDS } from "../gen/words";
import { fill } from "./fill";
import { fetchJsonOnce } from "./site";
import { siteStorage } from "./web-storage";

export type Word = keyof typeof WORDS;
export type Language = (typeof LANGUAGES)[number];

const known = (tag: string | null): Language | undefined =>
  LANGUAGES.find((one) => one === tag?.slice(0, 2));

let chosen: Language =
  known(siteStorage.getItem("language")) ?? navigator.languages.map(known).find(Boolean) ?? "en";

const catalogs: Partial<Record<Language, Record<string, string>>> = {};

/** `first` has only the texts that the code of the first load names (pages/first_words.py). */
async function addWords(file: "first" | "whole-site" | "words", tag: Language): Promise<void> {
  const texts = await fetchJsonOnce<Record<string, string>>(`${file}.${tag}.json`);
  catalogs[tag] = Object.assign(catalogs[tag] ?? {}, texts);
}

export const loadFirstWords = (tag: Language) => addWords("first", tag);
export const loadSiteWords = (tag: Language) => addWords("whole-site", tag);
export const loadWords = (tag: Language) => addWords("words", tag);

export function language(): Language {
  return chosen;
}

/** With the browser's region where it has one, so that Belgians and Swiss read their own forms. */
export function locale(): string {
  const own = navigator.languages.find((tag) => known(tag) === chosen);
  return own ?? (chosen === "en" ? "en-GB" : chosen);
}

/** Its words must be loaded. */
export function chooseLanguage(tag: Language): void {
  chosen = tag;
  siteStorage.setItem("language", chosen);
}

/**
 * For a text to somebody else: `write` gets her language from `t` and from all formats, or the
 * reader's if the pages lack it. It must not be asynchronous.
 */
export async function inLanguageOf<T>(wanted: string | undefined, write: () => T): Promise<T> {
  const tag = known(wanted?.toLowerCase() ?? null) ?? chosen;
  await loadWords(tag);
  const own = chosen;
  chosen = tag;
  try {
    return write();
  } finally {
    chosen = own;
  }
}

export function languageNames(): [Language, string][] {
  return LANGUAGES.map((tag) => {
    const name = new Intl.DisplayNames(tag, { type: "language" }).of(tag) ?? tag;
    return [tag, name.replace(/^./, (letter) => letter.toUpperCase())];
  });
}

export function isWord(key: string): key is Word {
  return Object.hasOwn(catalogs[chosen] ?? {}, key);
}

/** With a `count` that is singular in this language, the row KEY.one is taken if there is one. */
export function t(key: Word, values: Record<string, string | number | bigint> = {}): string {
  const one = `${key}.one`;
  const singular =
    isWord(one) && new Intl.PluralRules(chosen).select(Number(values.count)) === "one";
  // Browser tests fail on it.
  if (!isWord(key)) console.error(`the text ${key} is not loaded`);
  const text = catalogs[chosen]?.[singular ? one : key] ?? key;
  return fill(text, values, chosen);
}

/** An error whose message is for the reader, and in her language. */
export class UserError extends Error {}
