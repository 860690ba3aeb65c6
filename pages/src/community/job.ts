/** What a job of the desk has found, and the requests that it gives to be signed. */
import { desk, type Order, type Work } from "../shell/desk";
import type { Finding } from "../shell/findings";
import type { Visit } from "../shell/visit";
import { t, UserError } from "../shell/words";
import type { Community } from "./contract";
import type { Mapping } from "./mapping";

export type Actor = Pick<Visit, "party" | "ledger">;

/** Arguments are as JSON has them: an amount is "12.50 EUR". */
export interface Event<Args> {
  contract: string;
  action: string;
  args: Args;
}

/** A line of the command's --unsigned. */
export interface Unsigned<Args = object> {
  id: string;
  as: string;
  atomic: boolean;
  events: Event<Args>[];
}

export interface Job<Report, Args> {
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

const REQUESTS = "requests.jsonl";

export function linesOf(text: string): string[] {
  return text.split("\n").filter((line) => line.trim() !== "");
}

export function filesOf(role: string, files: (File | undefined)[]) {
  return files.flatMap((file) => (file ? [{ role, file }] : []));
}

/** The desk is one institution's program: its requests are trusted no further than this. */
export function insist(holds: boolean, what: string): void {
  if (!holds) throw new UserError(t("community.mismatch"), { cause: what });
}

/** Options without a value are left out. */
export async function runJob<Report, Args>(
  job: { name: string; actions: string[]; of: Community; others?: string[]; as: Actor },
  order: Order,
): Promise<Job<Report, Args>> {
  const given = Object.entries(order.options ?? {}).filter(([, value]) => value !== "");
  const options = { ...Object.fromEntries(given), contract: job.of.name };
  const work = await desk(job.name, { ...order, options });
  const text = new TextDecoder().decode(work.files.find(({ name }) => name === REQUESTS)?.content);
  const requests = linesOf(text).map((line): Unsigned<Args> => JSON.parse(line));
  const events = requests.flatMap((request) => request.events);
  for (const { id, as } of requests) {
    insist(as === job.as.party && /^[0-9a-f]{32}$/.test(id), `a request ${id} of ${as}`);
  }
  for (const { contract, action } of events) {
    insist(
      [job.of.name, ...(job.others ?? [])].includes(contract) && job.actions.includes(action),
      `${contract} ${action}`,
    );
  }
  const { mapping, ...report } = JSON.parse(work.output.trim() || "{}");
  return {
    exit: work.exit,
    report: Object.keys(report).length === 0 ? undefined : report,
    mapping,
    findings: work.findings,
    files: work.files.filter(({ name }) => name !== REQUESTS),
    requests,
    events,
  };
}
