/** The one watch. Any record that the visitor may see refreshes every `useLive`. */

import { offsetMs } from "concordat";
import { type Contract, Contracts, type SchemaReply } from "concordat/proto/contracts";
import type { StatusReply } from "concordat/proto/operator";
import { cache, cached, changeCount, current, LIVE, noteChange } from "./cache";
import { beat, untilServed } from "./heartbeat";
import { RETRY_MS, sleep } from "./outage";
import { currentVisit, type Visit, visit } from "./visit";

const POLL_MS = 100;
/** Deadlines pass and read rights change without a record that the visitor sees. */
const MAX_AGE_MS = 60_000;
const OUTAGE_SECONDS = 10;

/** By the node's clock, as of the last ledgerSize(): a device's clock may be wrong. */
export function ledgerNow(): Date {
  return new Date(Date.now() + (cache.getQueryData<number>(["clock offset"]) ?? 0));
}

/** In which a contract counts its days. If no event names one, it is the ledger's. */
export function contractZone({ events }: Pick<SchemaReply, "events">): string {
  const named = events.map(({ legalDate }) => legalDate?.zone).find(Boolean);
  return named || cache.getQueryData<string>(["ledger zone"]) || "UTC";
}

/** On a contract's calendar, whatever the device's is. A schema's `today` ages in an open page. */
export function contractToday(schema: SchemaReply, moment = ledgerNow()): string {
  return new Date(+moment + offsetMs(contractZone(schema), +moment)).toISOString().slice(0, 10);
}

function status(): Promise<StatusReply> {
  return current(["status"], async () => {
    const reply = await visit().ledger.status();
    const aheadMs = Number(reply.clockNs / 1_000_000n) - Date.now();
    if (reply.clockNs > 0n) cache.setQueryData(["clock offset"], aheadMs);
    cache.setQueryData(["ledger zone"], reply.zone);
    return reply;
  });
}

/** What is read after this includes all records below the result. */
export async function ledgerSize(): Promise<bigint> {
  return (await status()).at?.size ?? 0n;
}

/** The feature level. */
export async function ledgerLevel(): Promise<number> {
  return (await status()).level;
}

/** Not from the visit's schemas, which are kept for as long as their versions are in force. */
export function contractVersions(): Promise<Contract[]> {
  return current(["contract versions"], () => visit().contracts());
}

/** `today` is the schema of the version in force. */
export function schemaOfVersion(today: SchemaReply, version: bigint): Promise<SchemaReply> {
  if (version === today.contract?.version) return Promise.resolve(today);
  const contract = today.contract?.name ?? "";
  const read = () => visit().ledger.call(Contracts.method.schema, { contract, version });
  return cached(["schema", contract, `${version}`], read);
}

/** The legal date of an event that names none, now or at that moment. */
export async function ledgerToday(moment?: Date): Promise<string> {
  const timeZone = (await status()).zone || "UTC";
  return new Intl.DateTimeFormat("sv", { timeZone }).format(moment ?? ledgerNow());
}

/** A hidden tab holds no connection, since browsers allow only six per host in HTTP/1.1. */
const isWanted = () =>
  !document.hidden && !!cache.getQueryCache().find({ queryKey: LIVE, exact: false });

/** Ends at the next record, after a request of this page, or when the screens are old. */
async function nextChange({ ledger }: Visit, seen: number): Promise<void> {
  const [stop, until] = [new AbortController(), performance.now() + MAX_AGE_MS];
  const timer = setInterval(() => {
    if (changeCount() !== seen || document.hidden || performance.now() > until) stop.abort();
  }, POLL_MS);
  try {
    const filter = { fromPosition: await ledgerSize(), requests: false, effects: false };
    await ledger.watch({ ...filter, timeout: OUTAGE_SECONDS, signal: stop.signal }).next();
  } finally {
    clearInterval(timer);
    stop.abort();
  }
}

async function follow(visitor: Visit): Promise<void> {
  const waitWhile = async (holds: () => boolean) => {
    while (holds() && visitor === currentVisit()) await sleep(POLL_MS);
    return visitor === currentVisit();
  };
  let seen = changeCount();
  while (await waitWhile(() => !isWanted())) {
    await nextChange(visitor, seen).catch(() => sleep(RETRY_MS));
    await untilServed();
    await visitor.noticeDeployments().catch(() => undefined); // the next round tries again
    // A read that is under way may have missed the record, and cannot be restarted.
    if (!(await waitWhile(() => document.hidden || cache.isFetching({ queryKey: LIVE }) > 0)))
      return;
    const began = performance.now();
    noteChange();
    seen = changeCount();
    await cache.invalidateQueries({ queryKey: LIVE });
    // An import writes thousands of records, so a page rests for as long as it has read.
    await sleep(performance.now() - began);
  }
}

export function followVisits(): void {
  addEventListener("visit", () => {
    const visitor = currentVisit();
    if (visitor) void Promise.all([follow(visitor), beat(visitor)]);
  });
}
