/** The unsigned requests that a job returns: reading, signing and submitting them. */

import { type Done, Expired, OutcomeUnknown, Rejected, type Request, ReusedId } from "concordat";
import { noteChange } from "../shell/cache";
import type { Work } from "../shell/desk";
import { rejectionText, ruleOf } from "../shell/problem";
import { sent } from "../shell/receipt";
import { type Recordable, requireUpToDate } from "../shell/up-to-date";
import { type Visit, visit } from "../shell/visit";
import { t, UserError } from "../shell/words";
import { isStale, nextExpiry } from "./clock";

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

/** Requests whose effects a screen shows before they are signed. */
export interface Previewed<Args = object> {
  requests: Unsigned<Args>[];
  /** Computes the preview again, and tells whether it is still the same. */
  isCurrent(): Promise<boolean>;
}

export const REQUESTS = "requests.jsonl";

export function linesOf(text: string): string[] {
  return text.split("\n").filter((line) => line.trim() !== "");
}

/** The desk is one institution's program: its requests are trusted no further than this. */
export function insist(holds: boolean, what: string): void {
  if (!holds) throw new UserError(t("community.mismatch"), { cause: what });
}

export function requestsOf<Args>({ files }: Work, signer = visit().party): Unsigned<Args>[] {
  const text = new TextDecoder().decode(files.find(({ name }) => name === REQUESTS)?.content);
  const requests = linesOf(text).map((line): Unsigned<Args> => JSON.parse(line));
  for (const { id, as } of requests) {
    insist(as === signer && /^[0-9a-f]{32}$/.test(id), `a request ${id} of ${as}`);
  }
  return requests;
}

const bytesOf = (id: string) =>
  Uint8Array.from(id.match(/../g) ?? [], (pair) => Number.parseInt(pair, 16));

export async function isRecorded({ ledger }: Actor, { id }: Unsigned): Promise<boolean> {
  return Boolean(await ledger.outcome(bytesOf(id)));
}

export async function prepare(
  { ledger }: Actor,
  { id, atomic, events }: Unsigned,
): Promise<Request> {
  const named = events.map(({ contract, action, args }) => ({ contract, event: action, args }));
  return ledger.prepareMany(named, { id: bytesOf(id), atomic, notAfter: await nextExpiry(ledger) });
}

/** A used id is of the same events, signed earlier or in another window. */
async function outcomeOf({ ledger }: Actor, request: Request): Promise<Done> {
  try {
    return await request.send({ timeout: 60 }).finally(noteChange);
  } catch (error) {
    if (error instanceof Rejected) return error.done;
    if (error instanceof Expired || error instanceof OutcomeUnknown) {
      throw new UserError(t("community.interrupted"), { cause: error });
    }
    const before = error instanceof ReusedId && (await ledger.outcome(request.id));
    if (!before) throw error;
    return before;
  }
}

/** A record may have no effect, as a spare `settle_day`; then only its request finds its receipt. */
export async function answerOf(as: Actor, request: Request): Promise<Done> {
  const done = await outcomeOf(as, request);
  sent.set(done.position, { party: request.party, requestId: request.id });
  return done;
}

/** Each kind of event in the requests, once. */
export function worksOf(requests: Unsigned[]): Recordable[] {
  const events = requests.flatMap((request) => request.events);
  const works = events.map(({ contract, action: event }) => ({ contract, event }));
  return [...new Map(works.map((one) => [`${one.contract} ${one.event}`, one])).values()];
}

/** Signs as the visitor, in order. Throws UserError at the first rejection. */
export async function submitAll(requests: Unsigned[], onProgress?: (fraction: number) => void) {
  const signer = visit();
  await requireUpToDate(...worksOf(requests));
  for (const [index, request] of requests.entries()) {
    const began = Date.now();
    const signed = await prepare(signer, request);
    if (isStale(began)) throw new UserError(t("community.interrupted"));
    const { outcomes } = await answerOf(signer, signed);
    const rejected = outcomes.find(({ end }) => end !== "accepted");
    if (rejected) throw new UserError(rejectionText(rejected), { cause: ruleOf(rejected) });
    onProgress?.((index + 1) / requests.length);
  }
}
