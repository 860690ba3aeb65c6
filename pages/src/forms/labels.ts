/** What a contract's names are called: by words.tsv where it has a row, else made readable. */
import { isWord, t } from "../shell/words";

export interface Where {
  contract: string;
  event: string;
}

function first(keys: string[]): string | undefined {
  const key = keys.find(isWord);
  return key && t(key);
}

export function readable(name: string): string {
  return name.replace(/_/g, " ").replace(/^./, (letter) => letter.toUpperCase());
}

function keysOf({ contract, event }: Where, name: string): string[] {
  return [`arg.${contract}.${event}.${name}`, `arg.${contract}.${name}`, `arg.${name}`];
}

export function labelOf(where: Where, name: string): string {
  return first(keysOf(where, name)) ?? readable(name);
}

/** That of the label in use: the hint of a more general one may speak of something else. */
export function hintOf(where: Where, name: string): string | undefined {
  return first([`${keysOf(where, name).find(isWord)}.hint`]);
}

export function choiceOf(name: string, word: string): string {
  return first([`choice.${name}.${word}`, `choice.${word}`]) ?? readable(word);
}

export function titleOf({ contract, event }: Where): string {
  return first([`event.${contract}.${event}`]) ?? readable(event);
}
