/** The documents that the ledger calls for. The archive says which of them are written. */
import type { Amount, Key, RowsOptions } from "concordat";
import { periodOf } from "../my/periods";
import { declaresTable, rowsIn } from "../my/shapes";
import { ledgerToday } from "../shell/live";
import { addDays } from "../values/days";
import type { Office } from "../view/offices";
import { billsEnergy } from "./offices";

export interface Due {
  kind: "invoice" | "notice" | "reminder" | "remittance" | "statement";
  /** KIND-NUMBER, with the number that the archive uses, and perhaps @STATE of a version. */
  name: string;
  day: string;
  /** An invoice's period, the bill of a notice or reminder, an advice's bank file, or a party. */
  of: string;
}

/** These keep the home page cheap, and a job's values within the gateway's limit. */
const DAYS_BACK = 90;
const ROWS_MAX = 1000;
const REMINDERS_MAX = 200;

interface Invoice {
  period: string;
  issued: string;
  months?: bigint;
  number: string;
}

export async function invoicesOf(
  { schema }: Office,
  keys: Key[],
  options: RowsOptions = {},
  most = Infinity,
): Promise<Due[]> {
  const tables = ["document", "sale_document"];
  const rows = await Promise.all(
    tables.map((table) => rowsIn<Invoice>(schema, table, keys, options, most)),
  );
  return rows.flat().map(({ period, months, issued, number }) => ({
    kind: "invoice",
    name: `invoice-${number}`,
    day: issued,
    of: periodOf(period, Number(months ?? 1)),
  }));
}

async function noticesOf({ schema }: Office, options: RowsOptions): Promise<Due[]> {
  type Assessment = { id: string; issued: string };
  const rows = await rowsIn<Assessment>(schema, "assessment", [], options, ROWS_MAX);
  return rows.map(({ id, issued }) => ({
    kind: "notice",
    name: `notice-${id}`,
    day: issued,
    of: id,
  }));
}

/** After a relief or a correction, the notice is due again with its lower amount. */
async function reliefsOf({ schema }: Office, since: string): Promise<Due[]> {
  const recent = { where: { day: { ">=": since } } };
  const rows = await rowsIn<{ id: string; day: string }>(
    schema,
    "last_change",
    [],
    recent,
    ROWS_MAX,
  );
  if (rows.length === 0) return [];
  const lowered = {
    from: rows[0]?.id,
    through: rows.at(-1)?.id,
    where: { relieved: { ">": "0 EUR" } },
  };
  const bills = await rowsIn<{ id: string; relieved: Amount }>(
    schema,
    "bill",
    [],
    lowered,
    ROWS_MAX,
  );
  const days = new Map(rows.map(({ id, day }) => [id, day]));
  return bills.flatMap(({ id, relieved }) => {
    const day = days.get(id);
    return day
      ? { kind: "notice", name: `notice-${id}@relieved=${relieved.count}`, day, of: id }
      : [];
  });
}

/** Of the transfers that the bank has made and not returned. */
async function advicesOf({ schema }: Office, since: string): Promise<Due[]> {
  const made = { where: { state: "paid", day: { ">=": since } }, descending: true };
  const payouts = await rowsIn<{ no: bigint; day: string }>(schema, "payout", [], made, ROWS_MAX);
  const oldest = payouts.at(-1);
  if (oldest === undefined) return [];
  type Item = { batch: string; who: string; payout: bigint };
  const booked = { where: { state: "booked", payout: { ">=": oldest.no } }, descending: true };
  const items = await rowsIn<Item>(schema, "bank_item", [], booked, ROWS_MAX);
  const days = new Map(payouts.map(({ no, day }) => [no, day]));
  return items.flatMap(({ batch, who, payout }) => {
    const [day, file] = [days.get(payout), batch.replace(/~.*/, "")];
    return day ? { kind: "remittance", name: `remittance-${file}-${who}`, day, of: file } : [];
  });
}

/** A bill has one letter, for its last missed instalment, as long as its deadline runs. */
async function remindersOf({ schema }: Office, today: string): Promise<Due[]> {
  type Dunning = { id: string; no: bigint; due: string };
  const where = { pay_by: { ">=": today }, stage: "reminded" };
  const rows = await rowsIn<Dunning>(schema, "dunning", [], { where }, REMINDERS_MAX);
  if (rows.length === 0) return [];
  const range = { from: rows[0]?.id, through: rows.at(-1)?.id };
  const unpaid = { ...range, where: { status: ["reminded", "enforcement"] } };
  const bills = await rowsIn<{ id: string }>(schema, "bill", [], unpaid, ROWS_MAX);
  const last = new Map(rows.map((row) => [row.id, row]));
  return bills.flatMap(({ id }) => {
    const row = last.get(id);
    return row ? { kind: "reminder", name: `reminder-${id}-${row.no}`, day: row.due, of: id } : [];
  });
}

/** A new letter for a case whose last one is outdated. */
export function renewalOf(kind: "notice" | "statement", of: string): Due {
  return { kind, name: `${kind}-${of}@payments`, day: "", of };
}

export function groupsOf<Key extends "kind" | "of">(due: Due[], key: Key): [Due[Key], Due[]][] {
  const values = new Set(due.map((one) => one[key]));
  return [...values].map((value) => [value, due.filter((one) => one[key] === value)]);
}

export async function dueIn(office: Office): Promise<Due[]> {
  const today = await ledgerToday();
  const since = addDays(today, -DAYS_BACK);
  const recent = { descending: true, where: { issued: { ">=": since } } };
  if (billsEnergy(office)) return invoicesOf(office, [], recent, ROWS_MAX);
  if (declaresTable(office.schema, "payout")) return advicesOf(office, since);
  if (!office.schema.events.some(({ name }) => name === "assess")) return [];
  const [notices, reliefs, reminders] = await Promise.all([
    noticesOf(office, recent),
    reliefsOf(office, since),
    remindersOf(office, today),
  ]);
  const relieved = new Set(reliefs.map(({ of }) => of));
  return [...notices.filter(({ of }) => !relieved.has(of)), ...reliefs, ...reminders];
}
