/** What a household was billed, period by period. */
import type { Amount } from "concordat";
import type { SchemaReply } from "concordat/proto/contracts";
import { href } from "../shell/address";
import { visit } from "../shell/visit";
import type { Holdings, Side } from "./holdings";
import { monthsOfPeriod, periodOf } from "./periods";
import { declaresTable, nameOf } from "./shapes";

const DOCUMENT_TABLES = ["document", "sale_document"];

/** A period's documents together, with VAT. */
export interface Month {
  contract: string;
  month: string;
  bought?: Amount;
  sold?: Amount;
}

interface Billed {
  period: string;
  months?: bigint;
  /** She buys from `producer`, or deals with the community. */
  who: string;
  producer?: string;
  side?: Side;
  gross: Amount;
}

/** Newest first. */
export async function monthsIn(schema: SchemaReply, most: number, since = ""): Promise<Month[]> {
  const { ledger, party } = visit();
  const contract = nameOf(schema);
  const months = new Map<string, Month>();
  for (const table of DOCUMENT_TABLES.filter((name) => declaresTable(schema, name))) {
    const seen = new Set<string>();
    const options = { descending: true, pageSize: most === 1 ? 200 : 0 };
    for await (const row of ledger.rows<Billed>(contract, table, [], options)) {
      if (row.period < since) break;
      const { who, side, producer } = row;
      const [payer, seller] = side === "made" ? [undefined, who] : [who, producer];
      if (payer !== party && seller !== party) continue;
      const month = periodOf(row.period, Number(row.months ?? 1));
      if (seen.add(month).size > most) break;
      const one: Month = months.get(month) ?? { contract, month };
      const plus = (sum?: Amount) => sum?.add(row.gross) ?? row.gross;
      if (payer === party) one.bought = plus(one.bought);
      if (seller === party) one.sold = plus(one.sold);
      months.set(month, one);
    }
  }
  return [...months.values()];
}

export async function monthsOf({ billers }: Holdings, most = Infinity): Promise<Month[]> {
  const all = (await Promise.all(billers.map((schema) => monthsIn(schema, most)))).flat();
  return all
    .sort((a, b) => `${monthsOfPeriod(b.month)}`.localeCompare(`${monthsOfPeriod(a.month)}`))
    .slice(0, most);
}

export function billLink({ month, contract }: Month): string {
  return href("my", "bills", month, contract);
}
