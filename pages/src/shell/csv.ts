/** Saves a table that a spreadsheet in the reader's locale opens correctly. */
import { Amount } from "concordat";
import { save } from "./controls";
import * as format from "./format";

/** An amount is written without its unit. */
export type Cell = string | bigint | Amount | undefined;

const quote = (text: string): string => `"${text.replaceAll('"', '""')}"`;

function join<T>(rows: T[][], write: (cell: T) => string, separator: string): string {
  return `\ufeff${rows.map((row) => `${row.map(write).join(separator)}\r\n`).join("")}`;
}

/** Keeps a spreadsheet from evaluating the text. The commands remove this one apostrophe again. */
const escapeFormula = (text: string): string =>
  /^[' \t-\r]*[=+\-@]/.test(text) ? `'${text}` : text;

/** For the commands, whatever the reader's locale. */
export const csv = (rows: string[][]): string =>
  join(rows, (text) => quote(escapeFormula(text)), ",");

export function saveCsv(name: string, rows: Cell[][]): void {
  const point = format.number(0.5).charAt(1);
  function write(cell: Cell = ""): string {
    if (cell instanceof Amount) return `${cell}`.replace(/ .*/, "").replace(".", point);
    if (typeof cell === "bigint") return `${cell}`;
    const text = escapeFormula(cell);
    return /[",;\t\r\n]/.test(text) ? quote(text) : text;
  }
  save(name, join(rows, write, point === "," ? ";" : ","));
}
