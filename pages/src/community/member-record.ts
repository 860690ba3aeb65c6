/** What a community records about one member. Only her own rows are read, whatever its size. */
import type { Amount } from "concordat";
import type { SchemaReply } from "concordat/proto/contracts";
import { declaresTable, rowsIn } from "../my/shapes";
import { current } from "../shell/cache";
import { headerParties } from "../shell/roles";
import { visit } from "../shell/visit";
import { addDays } from "../values/days";
import { termsOn } from "../view/functions";
import { Source } from "../view/source";
import { todayIn } from "./calendar";
import { type Community, communitiesOf, type Member, membersOf, total } from "./contract";

export interface Membership {
  of: Community;
  schema: SchemaReply;
  party: string;
  /** None for the buyer of the surplus, who has only an account. */
  meters: Member[];
}

/** Undefined unless the visitor manages that contract, and the party has an account in it. */
export async function membershipOf(
  schema: SchemaReply,
  party: string,
): Promise<Membership | undefined> {
  const name = schema.contract?.name ?? "";
  const found = await current(["membership", name, party], async () => {
    const of = (await communitiesOf(visit())).find((one) => one.name === name);
    if (of?.organiser !== visit().party) return null;
    const [meters, { supplier }] = await Promise.all([membersOf(of, party), headerParties(schema)]);
    return meters.length > 0 || party === supplier ? { of, schema, party, meters } : null;
  });
  return found ?? undefined;
}

/** As the contract's `weekday_before`: the Friday, from Saturday to Monday. */
function weekdayBefore(day: string): string {
  const daysBack = [2, 3][new Date(`${day}T00:00:00Z`).getUTCDay()] ?? 1;
  return addDays(day, -daysBack);
}

/** As the contract's `not_due_yet`. Undefined for a version without terms of payment. */
async function notDueYet({ of, schema, party }: Membership): Promise<Amount | undefined> {
  const today = todayIn(of);
  const { payment_days: days } = await termsOn(new Source(schema), today, ["payment_days"]);
  if (days === undefined || !declaresTable(schema, "charged")) return undefined;
  async function chargedBy(through: string): Promise<Amount> {
    const newest = { through, descending: true };
    const rows = await rowsIn<{ total: Amount }>(schema, "charged", [party], newest, 1);
    return total(
      rows.map((row) => row.total),
      "EUR",
      2,
    );
  }
  const lastDue = addDays(weekdayBefore(today), -Number(days));
  const [all, due] = await Promise.all([chargedBy(today), chargedBy(lastDue)]);
  return all.subtract(due);
}

/** `overdue` is what a reminder would ask for: a direct debit under way is deducted. */
export function accountOf(member: Membership) {
  const { of, schema, party } = member;
  async function amountIn(table: string): Promise<Amount> {
    const rows = await rowsIn<{ amount: Amount }>(schema, table, [party]);
    return total(
      rows.map(({ amount }) => amount),
      "EUR",
      2,
    );
  }
  return current(["member's account", of.name, party], async () => {
    const { ledger } = visit();
    const [balance, deposit, notDue, collecting, paying, prepaid, writtenOff] = await Promise.all([
      ledger.balance(of.name, "wallet", party),
      of.hasDeposits ? ledger.balance(of.name, "deposits", party) : undefined,
      notDueYet(member),
      amountIn("bank_asked"),
      amountIn("transfer_open"),
      amountIn("prepaid"),
      amountIn("written_off"),
    ]);
    const debt = balance.negate();
    const overdue = notDue && debt.subtract(collecting).subtract(notDue);
    const isCreditKept = balance.count > 0n && prepaid.add(writtenOff).count > 0n;
    return { debt, deposit, overdue, collecting, paying, isCreditKept };
  });
}

export type Account = Awaited<ReturnType<typeof accountOf>>;
