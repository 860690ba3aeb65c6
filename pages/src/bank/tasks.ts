/** What waits at the bank, for the home page, the bank's own page and a month's checklist. */
import { money } from "../jobs/parts";
import * as format from "../shell/format";
import type { Task } from "../shell/task";
import { t } from "../shell/words";
import { BANK_ZONE, type Bank, bankHref, banks, bankToday, type Way } from "./contract";
import { type Due, dueOf } from "./due";
import { type BankFile, batchesOf, filesOf, hasAny, openFiles } from "./files";
import { entryTasks } from "./waiting";

/** A step is done when it has no task. */
export interface BankSteps {
  /** Ordering, and downloading the file. */
  collect: Task[];
  pay: Task[];
  /** Files whose day has passed without a statement. */
  book: Task[];
  /** The files with orders that are not booked, downloaded or not. */
  open: BankFile[];
  /** Undefined unless the visitor orders. */
  due: Due | undefined;
}

const EXIT_REFUSED = 1;

const subjectOf = (of: Bank, way: Way, count: number | undefined) =>
  [count ? t(`bank.count.${way}`, { count, number: format.number(count) }) : [], of.title()]
    .flat()
    .join(" · ");

/** Without amounts, direct debits are due if the notices' day has no file. */
export function isToOrder(way: Way, due: Due | undefined, open: BankFile[]): boolean {
  const proposal = due?.[way];
  if (proposal === undefined) return false;
  if (proposal.orders !== undefined) return proposal.orders > 0;
  if (proposal.has_orders) return true;
  if (proposal.announced === undefined) return false;
  return !open.some((file) => file.way === way && file.due >= `${proposal.announced}`);
}

/**
 * A notice precedes its debit by months, in which the payer may still choose instalments. But an
 * office that has withdrawn early orders must not forget to replace them.
 */
export async function isTooEarly(of: Bank, way: Way, due: Due | undefined): Promise<boolean> {
  if (of.isByParty || !due?.[way]?.upload_from) return false;
  const coming = (await batchesOf(of)).filter((one) => one.way === way && one.due >= bankToday());
  return !(await filesOf(of, coming)).some(({ withdrawn }) => hasAny(withdrawn));
}

function fileTask(of: Bank, file: BankFile, title: string, href: string): Task {
  return {
    href,
    title,
    subject: subjectOf(of, file.way, file.open?.count),
    row: file.name,
    amount: file.open && format.amount(file.open.sum),
    due: { day: file.due, zone: BANK_ZONE },
  };
}

async function wayTasks(of: Bank, way: Way, due: Due | undefined, open: BankFile[]) {
  const tasks = open
    .filter((file) => of.mayOrder && file.way === way && file.state === "to_download")
    .map((file) => fileTask(of, file, t("bank.task.download"), bankHref(of, "file", file.name)));
  const proposal = due?.[way];
  if (proposal && isToOrder(way, due, open) && !(await isTooEarly(of, way, due))) {
    const day = proposal.announced ?? proposal.due;
    tasks.push({
      href: bankHref(of, way),
      title: t(`bank.do.${way}`),
      subject: subjectOf(of, way, proposal.orders),
      amount: proposal.sum && money(proposal.sum),
      due: day ? { day, zone: BANK_ZONE } : undefined,
    });
  }
  return tasks;
}

export async function bankSteps(of: Bank): Promise<BankSteps> {
  const [due, open] = await Promise.all([dueOf(of), openFiles(of)]);
  const atBank = open.filter(({ state }) => state !== "to_download");
  const late = atBank.filter((file) => of.mayBook && file.due < bankToday());
  return {
    collect: await wayTasks(of, "collect", due, open),
    pay: await wayTasks(of, "pay", due, open),
    book: late.map((file) => fileTask(of, file, t("bank.import"), bankHref(of, "statement"))),
    open,
    due,
  };
}

function blockedTasks(of: Bank, due: Due | undefined): Task[] {
  return of.ways.flatMap((way) => {
    const { blocked, blocked_sum: sum } = due?.[way] ?? {};
    if (!blocked || !sum) return [];
    const title = t(`bank.task.blocked.${way}`);
    return {
      href: bankHref(of, way),
      title,
      subject: subjectOf(of, way, blocked),
      amount: money(sum),
    };
  });
}

async function tasksOf(of: Bank): Promise<Task[]> {
  const { collect, pay, book, due } = await bankSteps(of);
  // As when the list differs from the ledger, or has a faulty row. One without accounts has none.
  const isStuck =
    due?.exit === EXIT_REFUSED ||
    due?.findings.some(({ severity, line }) => severity === "error" && !!line);
  const stuck = { href: bankHref(of), title: t("bank.task.stuck"), subject: of.title() };
  return [...collect, ...pay, ...book, ...blockedTasks(of, due), ...(isStuck ? [stuck] : [])];
}

export async function bankTasks(): Promise<Promise<Task[]>[]> {
  return (await banks()).flatMap((of) => [tasksOf(of), entryTasks(of)]);
}
