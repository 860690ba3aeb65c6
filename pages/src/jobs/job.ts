/** What a job of the desk has found, and the requests that it gives to be signed. */

import { findPerson } from "../directory/person";
import { REGISTRY } from "../directory/registry";
import { confirmSigning } from "../entry/passkey";
import { LANGUAGES } from "../gen/words";
import {
  type Actor,
  type Event,
  insist,
  type Previewed,
  REQUESTS,
  requestsOf,
  submitAll,
  type Unsigned,
} from "../outbox/requests";
import { noteChange } from "../shell/cache";
import { desk, type Order, type Work } from "../shell/desk";
import type { Finding } from "../shell/findings";
import { atThisGateway } from "../shell/names";
import { visit } from "../shell/visit";
import type { Mapping } from "./mapping";

interface Result<Report, Args> {
  exit: number;
  /** The command's --json; none if it could not read the files. */
  report: Report | undefined;
  /** Of a table in no known layout. */
  mapping?: Mapping;
  findings: Finding[];
  files: Work["files"];
  requests: Unsigned<Args>[];
  events: Event<Args>[];
}

export interface Job<Report, Args> extends Result<Report, Args>, Previewed<Args> {}

/** The part of a result that must not change between its preview and her signature. */
export type Essence<Report, Args> = (result: Result<Report, Args>) => unknown;

interface Definition<Report, Args> {
  name: string;
  actions: string[];
  of: { name: string };
  /** Contracts that it may also change. */
  others?: string[];
  as: Actor;
  /** For a job whose runs differ although no fact has changed. Default: report and events. */
  essence?: Essence<Report, Args> | undefined;
}

export function filesOf(role: string, files: (File | undefined)[]) {
  return files.flatMap((file) => (file ? [{ role, file }] : []));
}

/** They read a stored list. Its signed version and the archive are only at this gateway. */
const LIST_JOBS = [
  ...["bills", "invoices", "invoice-list", "invoice-mail", "letters", "community-books"],
  ...["bank-export", "bank-file", "bank-due", "bank-import", "bank-waiting", "community-keys"],
];

function runWithStoredList(name: string, order: Order): Promise<Work> {
  const readsList = LIST_JOBS.includes(name) || order.options?.stored === "true";
  return desk(name, order, readsList ? atThisGateway() : {});
}

/** A letter to somebody without a language is in her office's, whichever the clerk's screen has. */
async function inOfficeLanguage(name: string, order: Order, { party }: Actor): Promise<Order> {
  const { contract, lang } = order.options ?? {};
  if (!["letters", "invoices", "bills"].includes(name) || !contract || !lang) return order;
  const language = (await findPerson(contract, party))?.fields.language;
  const known = LANGUAGES.find((one) => one === language?.slice(0, 2).toLowerCase());
  return { ...order, options: { ...order.options, lang: known ?? lang } };
}

/** Records the documents that a job issues before they can be saved. Returns its other requests. */
export async function runAndSeal<Args>(name: string, order: Order, as: Actor = visit()) {
  const work = await runWithStoredList(name, await inOfficeLanguage(name, order, as));
  const all = requestsOf<Args & { list_of?: string }>(work, as.party);
  const isSeal = ({ contract, action, args }: Event<{ list_of?: string }>) =>
    contract === REGISTRY && action === "seal" && args.list_of === order.options?.contract;
  const seals = all.filter(({ events }) => events.every(isSeal));
  if (seals.length > 0) await confirmSigning();
  await submitAll(seals);
  return {
    ...work,
    files: work.files.filter((file) => file.name !== REQUESTS),
    requests: all.filter((request) => !seals.includes(request)),
  };
}

async function runOnce<Report, Args>(
  job: Definition<Report, Args>,
  order: Order,
): Promise<Result<Report, Args>> {
  const given = Object.entries(order.options ?? {}).filter(([, value]) => value !== "");
  const options = { ...Object.fromEntries(given), contract: job.of.name };
  const { requests, ...work } = await runAndSeal<Args>(job.name, { ...order, options }, job.as);
  const events = requests.flatMap((request) => request.events);
  const { mapping, ...report } = JSON.parse(work.output.trim() || "{}");
  if (report.issued > 0) noteChange(); // the archive has new letters to post
  const { others = [] } = job;
  for (const { contract, action } of events) {
    insist(
      [job.of.name, ...others].includes(contract) && job.actions.includes(action),
      `${contract} ${action}`,
    );
  }
  return {
    exit: work.exit,
    report: Object.keys(report).length === 0 ? undefined : report,
    mapping,
    findings: work.findings,
    files: work.files,
    requests,
    events,
  };
}

/** An import of readings also reports how long it took, and how often it repeated a call. */
function reportAndEvents({ report, events }: Result<unknown, unknown>) {
  return [{ ...(report as object), seconds: undefined, sent_again: undefined }, events];
}

/** Options without a value are left out. */
export async function runJob<Report, Args>(
  job: Definition<Report, Args>,
  order: Order,
): Promise<Job<Report, Args>> {
  const { essence = reportAndEvents } = job;
  const textOf = (result: Result<Report, Args>) => JSON.stringify([result.exit, essence(result)]);
  const first = await runOnce(job, order);
  const shown = textOf(first);
  return { ...first, isCurrent: async () => textOf(await runOnce(job, order)) === shown };
}
