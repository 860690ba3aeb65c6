/** Finds the waiting letters whose amounts or payments have changed since they were written. */
import type { Key } from "concordat";
import { rowsIn } from "../my/shapes";
import { gather } from "../shell/load";
import { visit } from "../shell/visit";
import type { Office } from "../view/offices";
import { type Letter, listOutdated } from "./jobs";

const TAX_PARTS = ["principal", "costs", "penalty"];
const LETTERS_AT_ONCE = 8;
/** The archive's times are cut to seconds. */
const SECOND_MS = 1000;

/** Whose orders and which accounts the letter states. A tax reminder's number is BILL-NO. */
function subjectOf({ kind, number, who }: Letter): { who: string; accounts: [string, Key[]][] } {
  if (kind === "statement") return { who, accounts: [["wallet", [who]]] };
  const bill = number.replace(/-\d+$/, "");
  return { who: bill, accounts: TAX_PARTS.map((part) => ["owed", [bill, part]]) };
}

async function isOutdated({ contract, schema }: Office, letter: Letter): Promise<boolean> {
  const { who, accounts } = subjectOf(letter);
  const lastPostings = accounts.map(([family, keys]) =>
    gather(visit().ledger.statement(contract, family, keys, { newestFirst: true, pageSize: 1 }), 1),
  );
  // Ordering a direct debit posts nothing.
  const where = { who, state: "open" };
  const orders = rowsIn<{ batch: string }>(schema, "bank_item", [], { where }).then((open) =>
    Promise.all(open.map(({ batch }) => rowsIn<{ made: Date }>(schema, "bank_batch", [batch]))),
  );
  const [postings, batches] = await Promise.all([Promise.all(lastPostings), orders]);
  const times = [
    ...postings.flat().map(({ time }) => time),
    ...batches.flat().map(({ made }) => made),
  ];
  return times.some((time) => time.getTime() >= Date.parse(letter.archived) + SECOND_MS);
}

/** Their keys in the archive. An invoice never changes, so it is sent even if it is paid by now. */
export async function outdatedOf(office: Office, letters: Letter[]): Promise<string[]> {
  const stating = letters.filter(({ kind }) => kind === "statement" || kind === "reminder");
  const hasPayments = stating.length > 0 || letters.some(({ kind }) => kind === "notice");
  const found = hasPayments ? await listOutdated(office.contract) : [];
  for (let at = 0; at < stating.length; at += LETTERS_AT_ONCE) {
    const some = stating.slice(at, at + LETTERS_AT_ONCE);
    const flags = await Promise.all(some.map((letter) => isOutdated(office, letter)));
    found.push(...some.filter((_, index) => flags[index]).map(({ document }) => document));
  }
  return letters.map(({ document }) => document).filter((document) => found.includes(document));
}
