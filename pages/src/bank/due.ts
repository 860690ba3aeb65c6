/** What `bank export` would order, and for which day, as the job `bank-due` finds it. */

import { hasStoredList } from "../directory/list";
import { type Job, runJob } from "../jobs/job";
import { storedFileOf } from "../jobs/parts";
import { cache, changeCount, LIVE } from "../shell/cache";
import type { Finding } from "../shell/findings";
import { sent } from "../shell/receipt";
import { site } from "../shell/site";
import { visit } from "../shell/visit";
import type { Bank, Way } from "./contract";

export interface Proposal {
  due: string;
  /** The day that the invoices or notices name. A bank may be unable to meet it. */
  announced?: string;
  /** The first day on which banks take the file, if that is still to come. */
  upload_from?: string;
  /** These are missing for a contract with more than BILLS_MAX bills. */
  sum?: string;
  orders?: number;
  left?: number;
  /** In their place: there is at least one. */
  has_orders?: boolean;
  left_sum?: string;
  /** Those of them that somebody can help, as by confirming an account. */
  blocked?: number;
  blocked_sum?: string;
}

type Report = Partial<Record<Way, Proposal>> & { related?: string[] };

export interface Due extends Report {
  exit: number;
  findings: Finding[];
}

/** The command tries every bill, which for more would hold up the home page. */
const BILLS_MAX = 5000;
const REST_MIN_MS = 5000;
/** After a run, the job rests this many times as long as it took. */
const REST_FACTOR = 10;

/** A job can read only the folders of the contracts that its request names. */
export async function withRelated<T extends { report: { related?: string[] } | undefined }>(
  run: (related: string[]) => Promise<T>,
  known: string[] = [],
): Promise<T> {
  const first = await run(known);
  const related = first.report?.related ?? [];
  return related.length > known.length ? run(related) : first;
}

async function askWithoutList(of: Bank): Promise<Due> {
  const { report, exit, findings } = await runJob<Report, never>(
    { name: "bank-owed", actions: [], of, as: visit() },
    { options: { "max-bills": `${BILLS_MAX}` } },
  );
  return { ...report, exit, findings };
}

async function ask(of: Bank, known?: string[]): Promise<Due> {
  const run = (related: string[]): Promise<Job<Report, never>> =>
    runJob(
      { name: "bank-due", actions: [], of, as: visit() },
      {
        options: { with: related.join("\n"), "max-bills": `${BILLS_MAX}` },
      },
    );
  const { report, exit, findings } = await withRelated(run, known);
  return { ...report, exit, findings };
}

interface Run {
  result: Promise<Due>;
  related?: string[] | undefined;
  /** The list that it has read: whether there is one, or the file that she has just stored. */
  list: File | boolean;
  /** When it began: the changes of the ledger, and this page's own requests. */
  changes: number;
  requests: number;
  restsUntil: number;
  refresh?: ReturnType<typeof setTimeout>;
}

/** One at a time: a party may run only three jobs, and the screens have their own. */
let queue: Promise<unknown> = Promise.resolve();

function start(of: Bank, list: Run["list"], related?: string[]): Run {
  async function timed(): Promise<Due> {
    const began = performance.now();
    run.restsUntil = Infinity;
    try {
      const due = await (list ? ask(of, related) : askWithoutList(of));
      const now = performance.now();
      run.related = due.related;
      run.restsUntil = now + Math.max(REST_MIN_MS, REST_FACTOR * (now - began));
      return due;
    } catch (error) {
      run.restsUntil = 0;
      throw error;
    }
  }
  const result = queue.then(timed);
  const run: Run = {
    result,
    list,
    changes: changeCount(),
    requests: sent.size,
    restsUntil: Infinity,
  };
  queue = result.catch(() => undefined);
  return run;
}

/** The screens show an earlier result, and ask again when the job has rested. */
async function refreshAfterRest(run: Run): Promise<void> {
  await run.result;
  const refresh = () => void cache.invalidateQueries({ queryKey: LIVE });
  run.refresh ??= setTimeout(refresh, run.restsUntil - performance.now() + 1);
}

/**
 * Without a people list, it also counts those who lack an account or a mandate.
 * It follows the visitor's own requests at once, and the changes of others after a rest, because
 * the job examines every account.
 */
export async function dueOf(of: Bank): Promise<Due | undefined> {
  if (!of.mayOrder) return undefined;
  const list = storedFileOf(of.name) ?? (await hasStoredList(of.name));
  if (!site().desk.includes(list ? "bank-due" : "bank-owed")) return undefined;
  const key = ["bank due", of.name];
  const last = cache.getQueryData<Run>(key);
  if (
    last !== undefined &&
    last.list === list &&
    last.requests === sent.size &&
    performance.now() < last.restsUntil
  ) {
    if (last.changes !== changeCount()) await refreshAfterRest(last);
    return last.result;
  }
  const run = start(of, list, last?.related);
  cache.setQueryData(key, run);
  return run.result;
}
