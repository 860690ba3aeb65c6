/** Saves a table that a spreadsheet in the reader's locale opens correctly. */
import { Amount } from "concordat";
import { save } from "./controls";
import * as format from "./format";

/** An amount is written without its unit. */
export type Cell = string | bigint | Amount | undefined;

/** The texts as they are, quoted where a separator could be mistaken. */
export function csv(rows: string[][], separator = ","): string {
  const quote = (text: string) =>
    /[",;|\t\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
  return `\ufeff${rows.map((row) => `${row.map(quote).join(separator)}\r\n`).join("")}`;
}

/** Keeps a spreadsheet from evaluating the text. */
export const escapeFormula = (text: string): string =>
  /^\s*[=+\-@]/.test(text) ? `'${text}` : text;

export function saveCsv(name: string, rows: Cell[][]): void {
  const point = format.number(0.5).charAt(1);
  function write(cell: Cell = ""): string {
    if (cell instanceof Amount) return `${cell}`.replace(/ .*/, "").replace(".", point);
    if (typeof cell === "bigint") return `${cell}`;
    return escapeFormula(cell);
  }
  const texts = rows.map((row) => row.map(write));
  save(name, csv(texts, point === "," ? ";" : ","));
}
