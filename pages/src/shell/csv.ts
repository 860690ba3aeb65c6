/** Saves a table that a spreadsheet in the reader's locale opens correctly. */
import { Amount } from "concordat";
import { save } from "./controls";
import * as format from "./format";

/** An amount is written without its unit. */
export type Cell = string | bigint | Amount | undefined;

export function saveCsv(name: string, rows: Cell[][]): void {
  const point = format.number(0.5).charAt(1);
  function write(cell: Cell = ""): string {
    if (cell instanceof Amount) return `${cell}`.replace(/ .*/, "").replace(".", point);
    if (typeof cell === "bigint") return `${cell}`;
    const text = /^\s*[=+\-@]/.test(cell) ? `'${cell}` : cell; // never a formula
    return /[",;\t\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
  }
  const lines = rows.map((row) => row.map(write).join(point === "," ? ";" : ","));
  save(name, `\ufeff${lines.join("\r\n")}\r\n`);
}
