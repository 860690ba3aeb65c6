/** A household's energy, accounts and wallet on the home page. */

import type { Amount } from "concordat";
import type { SchemaReply } from "concordat/proto/contracts";
import { href } from "../shell/address";
import * as format from "../shell/format";
import type { Service, Task } from "../shell/task";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { taskRows } from "../view/tasks";
import { type Holdings, holdings, type Side } from "./holdings";
import { isAmongMembers } from "./payment";
import { periodOf, periodText } from "./periods";
import { isCommunity, isSeller, nameOf, rowsIn } from "./shapes";

/** Named after what she has. */
export function titleOf({ meters, billers, ways }: Holdings): string {
  const hasEnergy = meters.length + billers.length > 0;
  if (ways.some(isAmongMembers)) return t(hasEnergy ? "my.title.both" : "my.title.wallet");
  return t(hasEnergy ? "my.title.energy" : "my.title");
}

/** The communities that have a meter of hers, which a newcomer has before any reading. */
async function admittedTo(): Promise<string[]> {
  const { party } = visit();
  const found = (await visit().schemas()).filter(isCommunity).map(async (schema) => {
    const tables = isSeller(schema) ? ["holding"] : ["member", "producer"];
    const rows = await Promise.all(tables.map((table) => rowsIn(schema, table, [party], {}, 1)));
    return rows.flat().length > 0 ? [nameOf(schema)] : [];
  });
  return (await Promise.all(found)).flat();
}

export async function myServices(): Promise<Service[]> {
  const held = await holdings();
  const all = [...held.meters, ...held.accounts, ...held.ways];
  if (all.length === 0) {
    const contracts = await admittedTo();
    const title = () => t("my.title.energy");
    return contracts.length > 0 ? [{ href: href("my"), title, contracts }] : [];
  }
  const scan = { href: href("my", "scan"), title: () => t("my.scan.pay") };
  const contracts = all.map(({ schema }) => nameOf(schema));
  const shortcut = held.ways.some(isAmongMembers) ? scan : undefined;
  return [{ href: href("my"), title: () => titleOf(held), contracts, shortcut }];
}

type Invoice = {
  period: string;
  months: bigint;
  issued: string;
  gross: Amount;
  side: Side;
  cites?: string;
};
/** A sum of documents: invoices, only notes that correct earlier ones, or both. */
type Issued = Invoice & { is: "billed" | "correction" | "corrected" };
type Reminder = { pay_by: string };

/** Only after a reminder: until then a direct debit may settle it. */
async function toPay(schema: SchemaReply, reminders: Reminder[]): Promise<Task[]> {
  const { ledger, party } = visit();
  const last = reminders.at(-1);
  const balance = last && (await ledger.balance(nameOf(schema), "wallet", party));
  if (!last || !balance || balance.count >= 0n) return [];
  const amount = format.amount(balance.negate());
  return [{ href: href("my", "bills"), title: t("my.reminded"), amount, due: last.pay_by }];
}

type Payment = { amount: Amount; booked: string; undone: boolean; return_code?: string };

/** Until she has paid its amount, owes nothing, or the debt is being collected again. */
async function returnedDebit(schema: SchemaReply, recent: Payment[]): Promise<Task[]> {
  const { ledger, party } = visit();
  const received = recent.filter(({ amount }) => amount.count > 0n);
  const returned = received.filter(({ return_code: code }) => code !== undefined);
  const last = returned.toSorted((a, b) => a.booked.localeCompare(b.booked)).at(-1);
  if (last === undefined) return [];
  const paid = received.filter(({ undone, booked }) => !undone && booked >= last.booked);
  const unpaid = paid.reduce((rest, { amount }) => rest.subtract(amount), last.amount);
  const [balance, [asked]] = await Promise.all([
    ledger.balance(nameOf(schema), "wallet", party),
    rowsIn<{ amount: Amount }>(schema, "bank_asked", [party]),
  ]);
  const owed = (asked ? balance.add(asked.amount) : balance).negate();
  if (unpaid.count <= 0n || owed.count <= 0n) return [];
  const [title, subject] = [t("my.returned"), t("my.returned.help")];
  return [{ href: href("my", "bills"), title, subject, amount: format.amount(owed) }];
}

/** A period's documents of one day are one amount, whoever has issued them. */
async function newInvoices(schema: SchemaReply): Promise<Issued[]> {
  const [own, bought, sold] = await Promise.all([
    taskRows<Invoice>(schema, "invoice"),
    taskRows<Invoice>(schema, "purchase"),
    taskRows<Invoice>(schema, "sale"),
  ]);
  const onSide = (rows: Invoice[], side: Side) => rows.map((row) => ({ ...row, side }));
  const sums = new Map<string, Issued>();
  for (const one of [...own, ...onSide(bought, "used"), ...onSide(sold, "made")]) {
    const key = `${one.period} ${one.side} ${one.issued}`;
    const own = one.cites ? "correction" : "billed";
    const before = sums.get(key);
    const is = before && before.is !== own ? "corrected" : own;
    sums.set(key, { ...one, is, gross: before?.gross.add(one.gross) ?? one.gross });
  }
  return [...sums.values()];
}

export async function myTasks(): Promise<Promise<Task[]>[]> {
  return (await holdings()).billers.map(async (schema) => {
    const [invoices, reminders, payments] = await Promise.all([
      newInvoices(schema),
      taskRows<Reminder>(schema, "reminder"),
      taskRows<Payment>(schema, "payment"),
    ]);
    const issued = invoices.map(({ period, months, issued, gross, side, is }): Task => {
      const billed = periodOf(period, Number(months));
      return {
        href: href("my", "bills", billed, nameOf(schema)),
        title: t(`my.why.${is}`, { month: periodText(billed) }),
        subject: t(side === "used" ? "my.bill.bought" : "my.bill.sold"),
        amount: format.amount(gross),
        decided: issued,
      };
    });
    const open = await Promise.all([returnedDebit(schema, payments), toPay(schema, reminders)]);
    return [...issued, ...open.flat()];
  });
}
