/** Runs `bank import`, and checks what it asks to sign against what it reports. */
import { Amount } from "concordat";
import { type Essence, filesOf, type Job, runJob } from "../jobs/job";
import { isCommunity } from "../my/shapes";
import { type Event, insist } from "../outbox/requests";
import { noteChange } from "../shell/cache";
import type { Finding } from "../shell/findings";
import { translateText } from "../shell/messages";
import { visit } from "../shell/visit";
import { UserError } from "../shell/words";
import type { Bank } from "./contract";

/** A bank account, as an import sees it. */
export interface Account {
  of: Bank;
  /** The other contracts that use it. If there are any, every `who` is CONTRACT/WHO. */
  others: string[];
  /** A community's own money and fees are those of its organiser. */
  organiser: string | undefined;
}

export interface Entry {
  ref: string;
  day: string;
  amount: string;
  who?: string;
  /** Of a booked payment. */
  shares?: Entry[];
  /** As the statement has them. */
  name?: string;
  iban?: string;
  text?: string;
  /** The name of the statement's file, for an entry that is not booked. */
  file?: string;
}

export interface Unmatched extends Entry {
  why?: string;
  /** `why` without its advice for the command line. */
  cause?: string;
  /** The direct debit order that the entry may carry out. */
  debit_of?: string;
  duplicate_of?: string | null;
  /** The order or batch that the entry may return. */
  return_of?: string;
  /** Two parties, of different contracts, that the entry fits. */
  choices?: string[];
  likely?: string[];
  /** Its IBAN, if the entry is of another account than the import. */
  account?: string;
}

export interface Booked extends Entry {
  what: "collected" | "paid" | "received" | "charged" | "returned" | "undone";
  reason?: string;
}

export interface Rejection {
  order: string;
  batch: string;
  who: string;
  amount: string;
  return_code: string;
  state: "withdrawn" | "withdrawn_before" | "open" | "booked" | "returned";
}

export interface Report {
  account: string;
  statements: number;
  /** The number of status reports. */
  reports: number;
  there: number;
  booked: Booked[];
  left: Unmatched[];
  kept: Unmatched[];
  left_out: Entry[];
  ledger_only: Entry[];
  correctable: Entry[];
  rejections: Rejection[];
  notes: { kind: string; who?: string; why: string }[];
  other_contracts: string[];
  superfluous: string[];
  not_skipped: string[];
  bank: { in: string; out: string; net: string };
  ledger: { net: string };
  skipped: string;
  /** Of rejected orders whose other entry is on another statement. */
  cancelled: string;
  balance_difference: string;
  equal: boolean;
  /** If not, `equal` goes by the closing balances, or the files are mere notifications. */
  movements_agree: boolean;
}

type Name = "ref" | "booked" | "amount" | "purpose" | "way" | "batch" | "who" | "return_code";
export type Args = Partial<Record<Name | "paid_by", string>>;

export interface Booking extends Job<Report, Args> {
  /** Stores what the ledger does not get: unbooked entries, decisions, rejections and accounts. */
  keep(): Promise<void>;
}

const BOOKINGS = ["bank_received", "bank_paid", "bank_returned", "bank_own"];
const ACTIONS = [...BOOKINGS, "bank_withdraw", "assign_advance"];

export async function accountOf(of: Bank, others: string[]): Promise<Account> {
  const admit = isCommunity(of.schema)
    ? of.schema.events.find(({ name }) => name === "admit")
    : undefined;
  return { of, others, organiser: admit?.signers?.parties[0] };
}

/** A large batch is recorded in parts: NAME, NAME~0001 and so on. */
function checkWithdrawals(shown: Rejection[], events: Event<Args>[], isShared: boolean): void {
  const withdrawn = shown.filter(({ state }) => state === "withdrawn");
  insist(events.length === withdrawn.length, "other withdrawals than those shown");
  for (const [index, { contract, args }] of events.entries()) {
    const { order, batch, who, return_code: code } = withdrawn[index] as Rejection;
    const same =
      who === (isShared ? `${contract}/${args.who}` : args.who) &&
      batch === args.batch?.split("~")[0] &&
      code === (args.return_code ?? code);
    insist(same, `the withdrawal ${order}`);
  }
}

/** A funder's advance is a funding entry, and the event that follows it. */
export function checkBookings(shown: Booked[], all: Event<Args>[], isShared: boolean): void {
  let count = 0;
  for (const [index, { contract, action, args }] of all.entries()) {
    if (action === "assign_advance") {
      const funding = all[index - 1];
      const follows = funding?.action === "bank_own" && funding.contract === contract;
      insist(follows && funding?.args.ref === args.ref, `the advance ${args.ref}`);
      continue;
    }
    insist(count < shown.length, "other bookings than those shown");
    const { ref, day, who = "", amount, what } = shown[count++] as Booked;
    const isOut = action === "bank_paid" || args.way === "out";
    const signed = args.amount && `${isOut ? "-" : ""}${args.amount}`;
    const prefix = isShared ? `${contract}/` : "";
    const next = all[index + 1];
    const funder = next?.action === "assign_advance" ? `:${next.args.paid_by}` : "";
    const name = action === "bank_own" ? `@${args.purpose}${funder}` : args.who;
    const same =
      signed === undefined
        ? who.startsWith(prefix) && (what === "returned" || what === "undone")
        : who === prefix + name && new Amount(amount).equals(signed);
    insist(same && ref === args.ref && day === args.booked, `the booking ${args.ref}`);
  }
  insist(count === shown.length, "other bookings than those shown");
}

export const failureOf = (findings: Finding[]) =>
  new UserError(findings.map(({ text }) => translateText(text)).join(" "));

/** The entries that wait or were booked earlier change with every colleague's decision. */
const essence: Essence<Report, Args> = ({ report, events }) => [report?.booked, events];

/** A preview, which stores nothing. Without statements, it matches the kept entries again. */
export async function runImport(
  { of, others, organiser }: Account,
  options: Record<string, string> = {},
  statements: File[] = [],
): Promise<Booking> {
  const fees = of.booksOwn ? "@fees" : (organiser ?? "");
  const run = (more: Record<string, string>) =>
    runJob<Report, Args>(
      { name: "bank-import", actions: ACTIONS, of, others, as: visit(), essence },
      {
        options: { ...options, ...more, fees: of.mayBook ? fees : "", with: others.join("\n") },
        files: filesOf("statement", statements),
      },
    );
  async function keep(): Promise<void> {
    const { report, findings } = await run({});
    if (!report) throw failureOf(findings);
    noteChange(); // no record on the ledger tells the screens
  }
  const job = await run({ "no-keep": "true" });
  const withdrawals = job.events.filter(({ action }) => action === "bank_withdraw");
  const bookings = job.events.filter(({ action }) => action !== "bank_withdraw");
  checkWithdrawals(job.report?.rejections ?? [], withdrawals, others.length > 0);
  checkBookings(job.report?.booked ?? [], bookings, others.length > 0);
  return { ...job, keep };
}

/** Whether a booking is of the payment: REF#s1 and REF#r1 are of REF, and REF#3s1 is of REF#3. */
export function isOf(payment: string, booking = ""): boolean {
  const rest = booking.startsWith(payment) ? booking.slice(payment.length) : undefined;
  return rest !== undefined && (payment.includes("#") ? /^([a-z]|$)/ : /^(#|$)/).test(rest);
}
