/** The day of the direct debit that the invoices have announced. */
import type { Amount } from "concordat";
import { todayIn } from "../community/calendar";
import type { Community } from "../community/contract";
import { documentTables } from "../my/holdings";
import { visit } from "../shell/visit";
import { addDays } from "../values/days";
import { Source } from "../view/source";
import { arrayOf } from "../view/values";

type Invoice = { due: string; gross: Amount; side?: string };

const INVOICES_MAX = 20_000;

function weekdayFrom(day: string): string {
  const isWeekend = new Date(`${day}T00:00:00Z`).getUTCDay() % 6 === 0;
  return isWeekend ? weekdayFrom(addDays(day, 1)) : day;
}

/** The latest one, so that nobody is debited early. None if the bank could not meet it any more. */
export async function announcedDay(of: Community): Promise<string | undefined> {
  const schema = await visit().ledger.schema(of.name);
  // The bank needs the file one business day before.
  const earliest = addDays(weekdayFrom(todayIn(of)), 1);
  const days: string[] = [];
  for (const table of documentTables(schema)) {
    const rows = new Source(schema).rows(table);
    if (!rows?.declared("due")) continue;
    const coming = await arrayOf(rows.matching({ due: { ">=": earliest } }), INVOICES_MAX);
    const owed = (coming as Invoice[]).filter(
      ({ gross, side }) => gross.count > 0n && side !== "made",
    );
    days.push(...new Set(owed.map(({ due }) => due)));
  }
  return days.sort().at(-1);
}
