/** Waiting lines, gaps and unsettled rejections, as `bank list-waiting` has them. */
import { Amount } from "concordat";
import { runJob } from "../jobs/job";
import { versioned } from "../shell/cache";
import { NotManager, runCount } from "../shell/desk";
import * as format from "../shell/format";
import { ledgerSize } from "../shell/live";
import { site } from "../shell/site";
import type { Task } from "../shell/task";
import { visit } from "../shell/visit";
import { t, UserError } from "../shell/words";
import { type Bank, bankHref, type Way } from "./contract";
import type { Obstacle } from "./payees";
import type { Balance, Line } from "./report";

/** An order that the bank has rejected or returned. */
export interface Failure {
  order: string;
  way: Way;
  due: string;
  who: string;
  holder: string;
  amount: string;
  open: string;
  state: "open" | "booked" | "due" | "ordered";
  return_code?: string;
  fee?: string;
  /** Known only with the people list. */
  held?: boolean;
  /** What else in that list stops the next order. */
  obstacle?: Obstacle;
}

/** A coming direct debit that takes more than she now owes. */
export interface Excess {
  order: string;
  batch: string;
  due: string;
  who: string;
  holder: string;
  amount: string;
  owed: string;
}

interface Waiting {
  accounts: Balance[];
  entries: Line[];
  rejections: Failure[];
  excess_orders: Excess[];
}

const JOB = "bank-waiting";
/** A colleague's import may store a rejection without a record, so the next idle refresh asks again. */
const FRESH_MS = 30_000;

/** Holds need the stored list. */
export async function listWaiting(of: Bank, withHolds = false): Promise<Waiting> {
  const { report, findings } = await runJob<Waiting, object>(
    { name: JOB, actions: [], of, as: visit() },
    { options: { "no-holds": `${!withHolds}` } },
  );
  if (report) return report;
  const cause = findings.map(({ text }) => text).join(" ");
  throw new UserError(t("bank.waiting.failed"), { cause });
}

/**
 * Reads no people list. At a gateway that does not work for the visitor, nothing waits.
 * Screens refresh several times after each request, but only a record or an import changes this.
 */
export async function waitingOf(of: Bank): Promise<Waiting> {
  const nothing = { accounts: [], entries: [], rejections: [], excess_orders: [] };
  if (!site().desk.includes(JOB)) return nothing;
  const key = ["bank waiting", of.name, `${await ledgerSize()}`, runCount("bank-import")];
  const read = () =>
    listWaiting(of).catch((error) =>
      error instanceof NotManager ? nothing : Promise.reject(error),
    );
  return versioned(key, read, FRESH_MS);
}

/** Money in and money out both wait, so they do not cancel. */
function figureOf(amounts: string[]) {
  const sizes = amounts.map((amount) => new Amount(amount.replace("-", "")));
  const sum = sizes.reduce((all, one) => all.add(one), new Amount("0.00 EUR"));
  return { count: amounts.length, sum: format.amount(sum) };
}

/** What is ordered again needs nobody's action. */
export function figuresOf({ entries, rejections, excess_orders: excess }: Waiting) {
  const failed = rejections.filter(({ state }) => state !== "ordered");
  return {
    excess: figureOf(excess.map(({ amount }) => amount)),
    unbooked: figureOf(entries.map(({ amount }) => amount)),
    failed: figureOf(failed.map(({ open }) => open)),
  };
}

export const entryFigures = (of: Bank) => waitingOf(of).then(figuresOf);

export async function entryTasks(of: Bank): Promise<Task[]> {
  const waiting = await waitingOf(of);
  const figures = figuresOf(waiting);
  const reconciling = bankHref(of, "statement");
  const gaps = waiting.accounts
    .filter(({ stops_debits }) => stops_debits && of.mayBook)
    .map(({ account, gap }) => ({
      href: reconciling,
      title: t("bank.task.gap"),
      subject: of.title(),
      row: account,
      amount: format.amount(new Amount(gap)),
    }));
  const others = (["excess", "unbooked", "failed"] as const)
    .filter((kind) => figures[kind].count > 0)
    .map((kind) => ({
      href: kind === "unbooked" ? reconciling : bankHref(of),
      title: t(`bank.task.${kind}`, { count: figures[kind].count }),
      subject: of.title(),
      row: of.name,
      amount: figures[kind].sum,
    }));
  return [...gaps, ...others];
}
