/** The contracts of care, their rows, and who the visitor is to them. */
import { Amount, type Key, OthersData, type RowsOptions } from "concordat";
import type { SchemaReply } from "concordat/proto/contracts";
import { Query } from "concordat/proto/query";
import { gather } from "../shell/load";
import { visit } from "../shell/visit";
import { t, UserError } from "../shell/words";
import { addDays, dateOf } from "../values/days";
import { type Scheme, scheme } from "./contracts";

export function sum(amounts: Amount[], currency = scheme().currency): Amount {
  return amounts.reduce((a, b) => a.add(b), new Amount(0n, 2, currency));
}

export type Status =
  | "approved"
  | "approved_cut"
  | "held"
  | "rejected"
  | "withdrawn"
  | "objected"
  | "upheld"
  | "revised";

export interface Decision {
  status: Status;
  claimed: Amount;
  /** From the budget: paid, or set aside. */
  taken: Amount;
  paid: Amount;
  own: Amount;
}

export interface Claim extends Decision {
  /** AGREEMENT/NUMBER/ATTEMPT */
  id: string;
  agreement: string;
  budget: string;
  from: string;
  before: string;
  actor: string;
  holder?: string;
  /** Not in the row: from its agreement or filing. */
  caregiver?: string;
  /** Not in the row: the day of its filing. */
  filed?: string;
  /** Not in the row. */
  paper?: PaperEntry | undefined;
  decided: string;
  by: string[];
  first?: string;
  first_of?: string;
  pay?: Amount;
  overdue?: string;
}

export interface Reason {
  code: string;
  amount: Amount;
  hold: boolean;
}

export interface Line {
  day: string;
  filed: bigint;
  minutes: bigint;
  allowed: bigint;
  asked: Amount;
  rate: Amount;
  state: "free" | "held" | "refused";
  code?: string;
  /** The codes despite which its paid minutes count. */
  despite?: string[];
  /** The most minutes that officers have allowed of a day that had too many. */
  reviewed?: bigint;
}

/** Of a claim that an officer has entered for the holder. */
export interface PaperEntry {
  id: string;
  by: string;
  received: string;
  /** The holder had died. */
  estate: boolean;
  /** She objects to the entry: what is in doubt, and after the review what was paid too much. */
  disowned?: Amount;
}

/** A day of care, as it is handed over and filed. */
export interface Entry {
  day: string;
  minutes: bigint;
  rate: Amount;
  care: string;
  /** Of these minutes, those that were another kind of care. */
  others?: { minutes: bigint; care: string }[];
}

export interface Timesheet {
  agreement: string;
  from: string;
  before: string;
  holder: string;
  caregiver: string;
  handed_over: string;
  lines: Entry[];
  returned?: string;
  claim?: string;
  revision?: bigint | undefined;
}

export interface Budget {
  id: string;
  holder: string;
  law: string;
  from: string;
  before: string;
  hours: "cut" | "hold";
  /** Not in the row: what it paid before this ledger kept it. */
  opening?: { amount: Amount; paid_through: string } | undefined;
}

export interface Award {
  id: string;
  holder: string;
  funder: string;
  amount: Amount;
  role?: "office" | "city";
}

export interface Agreement {
  id: string;
  no: bigint;
  holder: string;
  caregiver: string;
  rate: Amount;
  functions: string[];
  minutes?: bigint;
  from: string;
  until?: string;
}

export interface Paper {
  id: string;
  no: bigint;
  issuer: string;
  type: string;
  from: string;
  recorded: string;
  on_paper?: boolean;
}

export interface Attestation {
  id: string;
  type: string;
  issuer: string;
  holder: string;
  agent: string;
  scope: "approve" | "view";
  from: string;
  until: string;
  limit?: Amount;
  may_pass_on: boolean;
  state: "active" | "revoked";
  effective?: string;
  suspended?: boolean;
  after?: string;
}

/** Those that the visitor may see. */
export function rows<T>(contract: string, table: string, keys: Key[] = []) {
  return gather(visit().ledger.rows<T>(contract, table, keys));
}

/** The node filters them, so that an officer's read does not enter every client's access log. */
export function rowsWhere<T>(contract: string, table: string, where: RowsOptions["where"]) {
  return gather(visit().ledger.rows<T>(contract, table, [], { where }));
}

/** Whether today's version of the contract has this table. */
export async function declares(contract: string, table: string): Promise<boolean> {
  const schema = (await visit().schemas()).find((it) => it.contract?.name === contract);
  return !!schema?.tables.some(({ name }) => name === table);
}

/** Claims can be read before an upgrade, so a table that the version lacks counts as empty. */
export async function rowsIfDeclared<T>(contract: string, table: string, keys: Key[] = []) {
  return (await declares(contract, table)) ? rows<T>(contract, table, keys) : [];
}

/** Whether the visitor may read only part of a table. `key` is any first key that has no row. */
export async function isFiltered(
  place: string,
  key: string,
  contract = scheme().care,
): Promise<boolean> {
  const asked = { contract, place, keys: [key] };
  return (await visit().ledger.call(Query.method.rows, asked)).sifted;
}

export async function withOpening<B extends Budget>(budget: B): Promise<B> {
  type Opening = NonNullable<Budget["opening"]>;
  const [opening] = await rowsIfDeclared<Opening>(scheme().care, "opening", [budget.id]);
  return { ...budget, opening };
}

export async function budgetsOf(holder: string): Promise<Budget[]> {
  const budgets = await rowsWhere<Budget>(scheme().care, "budget", { holder });
  return Promise.all(budgets.map(withOpening));
}

export const claimsOf = (agreement: string) =>
  rowsWhere<Claim>(scheme().care, "claim", { agreement });

export async function one<T>(contract: string, table: string, keys: Key[]) {
  const [row] = await rows<T>(contract, table, keys);
  if (row === undefined) throw new UserError(t("care.unknown"));
  return row;
}

export type Funds = Record<"granted" | "left", Amount>;

const FUNDS = ["granted", "avail"];
const BUDGETS_PER_CALL = 128;

/**
 * The accounts of budgets, if the visitor may read them. Nothing else gives what is granted or left:
 * a row of `awarded` keeps the first amount when the budget is amended.
 */
export async function fundsOf(ids: string[], care = scheme().care): Promise<Map<string, Funds>> {
  const found = new Map<string, Funds>();
  try {
    for (let from = 0; from < ids.length; from += BUDGETS_PER_CALL) {
      const some = ids.slice(from, from + BUDGETS_PER_CALL);
      const accounts = some.flatMap((id) => FUNDS.map((family) => [care, family, id] as const));
      const all = await visit().ledger.balances(accounts);
      for (const id of some) {
        const [source, left] = all.splice(0, 2) as [Amount, Amount];
        found.set(id, { granted: source.negate(), left });
      }
    }
  } catch (error) {
    if (!(error instanceof OthersData)) throw error;
  }
  return found;
}

export type Transfer = { who: string; amount: Amount; ref?: string };

/** What the visitor is still to receive as a caregiver, and the bank orders that she may read. */
export async function unpaidIn({ care, currency }: Scheme) {
  const { party, ledger } = visit();
  const [items, owed] = await Promise.all([
    rowsIfDeclared<Transfer & { batch: string; state: string; payout?: bigint }>(care, "bank_item"),
    ledger.balance(care, "payable", party),
  ]);
  const open = items.filter(({ who, state }) => who === party && state === "open");
  return {
    items,
    owed,
    ordered: sum(
      open.map(({ amount }) => amount),
      currency,
    ),
  };
}

type HasStatus = Pick<Decision, "status">;

export const isOpen = ({ status }: HasStatus): boolean =>
  status === "held" || status === "objected";
export const isDecided = (it: HasStatus): boolean => !isOpen(it) && it.status !== "withdrawn";
export const waiting = (it: Decision): Amount =>
  isOpen(it) ? it.taken.subtract(it.paid) : sum([]);

/** Whether it keeps other claims from covering its days. */
export function isAlive(it: Decision): boolean {
  return isOpen(it) || it.paid.add(it.own).count > 0n;
}

/** Rounded once, as the contract does. */
export function worthOf(entries: Entry[], currency = scheme().currency): Amount {
  const total = entries.reduce((all, { minutes, rate }) => all + minutes * rate.count, 0n);
  return new Amount((total + 30n) / 60n, 2, currency);
}

export function numbersOf(id: string): { no: bigint; attempt: bigint } {
  const [no = "0", attempt = "0"] = id.split("/").slice(-2);
  return { no: BigInt(no), attempt: BigInt(attempt) };
}

/** Whether `other` is a later attempt at the same claim. */
export function follows(other: string, id: string): boolean {
  const stem = (text: string) => text.replace(/[^/]*$/, "");
  return stem(other) === stem(id) && numbersOf(other).attempt > numbersOf(id).attempt;
}

export interface Standing {
  today: string;
  /** By contract, the earliest deadline that may still be met: today, or a pause's first day. */
  openFrom: Record<string, string>;
  schema: SchemaReply;
  /** The institution whose officer she is. */
  officerOf?: string;
  /** Her colleagues confirm what she proposes, and not the officers of the other institution. */
  worksAlone: boolean;
  /** She is the payer or a funder. */
  isInstitution: boolean;
}

/**
 * The last day of one of the contract's terms in weeks. The holidays are closed to a holder, so the
 * true one may be later, but never earlier.
 */
export function lastDay({ schema }: Standing, term: string, from: string, law: string): string {
  const { values = [] } = schema.terms.find(({ name }) => name === term) ?? {};
  const value = values.findLast(({ fromOpt }) => !fromOpt.case || dateOf(fromOpt.value) <= law);
  const day = addDays(from, 7 * Number(value?.json ?? 0));
  return addDays(day, [1, 0, 0, 0, 0, 0, 2][new Date(day).getUTCDay()] ?? 0);
}
