/**
 * What a party has confirmed in this browser, shared by its tabs. An item is stored before it is
 * signed and again before it is sent, so one without `signed` has never left the device.
 */

import { fromBinary } from "@bufbuild/protobuf";
import { type Done, Expired, Paused, Refused, Rejected, type Request } from "concordat";
import { BodySchema, EnvelopeSchema } from "concordat/proto/ledger";
import { noteChange } from "../shell/cache";
import { type DraftVersion, discardVersion } from "../shell/drafts";
import { retryUnknownNames } from "../shell/names";
import { sent } from "../shell/receipt";
import { site } from "../shell/site";
import { forget, keep, recall, recallAll } from "../shell/store";
import { isKeyRefused, visit } from "../shell/visit";
import { tabStorage } from "../shell/web-storage";
import { hasPassed } from "./clock";
import { type Subject, subjectOfBody } from "./subject";

export interface Item {
  /** Its key in the store, and the name of the lock that the form which sends it holds. */
  name: string;
  subject: Subject;
  /** By the device's clock, and only for display. */
  confirmedAt?: Date;
  /** Equal for requests that would do the same. */
  fingerprint?: string;
  draft?: DraftVersion;
  /** `notAfter` is 0 only for what an earlier release has signed. */
  signed?: { bytes: Uint8Array; notAfter: bigint };
  /** It is certain that it was not recorded and never will be. */
  failed?: boolean;
  /** Its outcome has arrived once, so sending it again can only fetch that. */
  isRecorded?: boolean;
  /** When its acceptance was shown, in milliseconds. */
  seenAt?: number;
}

export type Result =
  { is: "recorded"; done: Done } | { is: "unsent" | "pending" | "failed"; error?: unknown };

/** An accepted request by its position, or one without an answer, which has no time. */
export interface Duplicate {
  id: string;
  time?: Date;
}

type Accepted = Duplicate & { name: string; fingerprint: string; storedAt: number };

export const DUPLICATE_WINDOW_MS = 86_400_000;

export function folder(kind: "journal" | "accepted" | "outbox"): string {
  return `${kind}/${site().profile.ledger_id}/${visit().party}/`;
}

/** Earlier releases kept bare envelopes under `outbox/`, and sent them at the next visit. */
async function migrate(from: string, to: string): Promise<void> {
  for (const bytes of await recallAll<Uint8Array>(from)) {
    const body = fromBinary(BodySchema, fromBinary(EnvelopeSchema, bytes).body);
    const id = `${body.onBehalf}/${body.requestId.join()}`;
    const signed = { bytes, notAfter: body.notAfterNs };
    await keep(to + id, { name: to + id, subject: subjectOfBody(body), signed } satisfies Item);
    await forget(from + id);
  }
}

export async function listItems(): Promise<Item[]> {
  const journal = folder("journal");
  await migrate(folder("outbox"), journal);
  const items = await recallAll<Item>(journal);
  const isOld = ({ seenAt = Infinity }: Item) => Date.now() - seenAt > DUPLICATE_WINDOW_MS;
  await Promise.all(items.filter(isOld).map(({ name }) => forget(name)));
  return items.filter((item) => !isOld(item));
}

/** Its beginning: an address may hold a whole request. */
const addressNow = () => location.hash.slice(0, 100);
const seenKey = ({ name }: Item) => `seen/${name.slice(name.lastIndexOf("/") + 1)}`;

/** She may close the tab at this screen, and must not be told the same at her next visit. */
export async function noteSeen(item: Item): Promise<void> {
  if (document.hidden) return;
  tabStorage.setItem(seenKey(item), addressNow());
  const stored = await recall<Item>(item.name);
  if (stored) await keep(item.name, { ...stored, seenAt: Date.now() });
}

/** An acceptance that was shown is shown again only by a reload of that screen. */
export function isNews(item: Item): boolean {
  return item.seenAt === undefined || tabStorage.getItem(seenKey(item)) === addressNow();
}

export async function duplicatesOf(fingerprint: string): Promise<Duplicate[]> {
  const items = await listItems();
  const accepted = await recallAll<Accepted>(folder("accepted"));
  const isOld = ({ storedAt }: Accepted) => Math.abs(Date.now() - storedAt) > DUPLICATE_WINDOW_MS;
  await Promise.all(accepted.filter(isOld).map(({ name }) => forget(name)));
  return [
    ...items
      .filter((item) => item.fingerprint === fingerprint && item.signed && !item.failed)
      .map(({ name }) => ({ id: name })),
    ...accepted.filter((one) => one.fingerprint === fingerprint && !isOld(one)),
  ];
}

async function recorded(item: Item, request: Request, done: Done): Promise<Result> {
  const { fingerprint, ...rest } = item;
  noteChange();
  retryUnknownNames();
  sent.set(done.position, { party: request.party, requestId: request.id });
  if (done.accepted && item.draft) discardVersion(item.draft);
  if (done.accepted && fingerprint) {
    const name = item.name.replace("journal", "accepted");
    const duplicate = { id: `${done.position}`, time: new Date(+done.time) };
    await keep(name, { ...duplicate, name, fingerprint, storedAt: Date.now() } satisfies Accepted);
  }
  if (!item.isRecorded) await keep(item.name, { ...rest, isRecorded: true });
  return { is: "recorded", done };
}

async function failed(item: Item, error?: unknown): Promise<Result> {
  await keep(item.name, { ...item, failed: true });
  return { is: "failed", error };
}

/** `first`: the request as it was just signed; without it the stored bytes are sent again. */
export async function transmit(item: Item, first?: Request): Promise<Result> {
  if (item.signed === undefined) return { is: "unsent" };
  const request = first ?? visit().ledger.restore(item.signed.bytes);
  let done: Done;
  try {
    done = await request.send();
  } catch (error) {
    if (error instanceof Rejected) return recorded(item, request, error.done);
    // A refused login or a pause says nothing about a copy that was sent earlier.
    const isPassing = isKeyRefused(error) || error instanceof Paused;
    const isFinal = error instanceof Refused && (first || !isPassing);
    if (!isFinal) return { is: "pending" };
    return failed(item, error instanceof Expired ? undefined : error);
  }
  return recorded(item, request, done);
}

/** Finds out what became of it, without giving it another chance to be recorded. */
export async function lookUp(item: Item): Promise<Result> {
  if (item.signed === undefined) return { is: "unsent" };
  if (item.failed) return { is: "failed" };
  const { ledger } = visit();
  const { bytes, notAfter } = item.signed;
  const request = ledger.restore(bytes);
  // In this order: "not found" is final only if it was read after the expiry.
  const expired = notAfter !== 0n && (await hasPassed(ledger, notAfter));
  try {
    const done = await ledger.outcome(request.id, { as: request.party });
    if (done) return recorded(item, request, done);
    if (item.isRecorded) return transmit(item);
    return expired ? failed(item) : { is: "pending" };
  } catch (error) {
    if (!(error instanceof Refused)) throw error;
    // A co-signer may not read the outcome, nor may staff of another institution. A copy that has
    // expired or is recorded can only fetch it.
    return expired || item.isRecorded ? transmit(item) : { is: "pending" };
  }
}

const POLL_MS = 3000;

/** Reports each result until one is final, or the returned function is called. */
export function follow(item: Item, report: (result: Result) => void): () => void {
  let wanted = true;
  async function poll(): Promise<void> {
    if (!wanted) return;
    const result = await lookUp(item).catch((error): Result => ({ is: "pending", error }));
    if (wanted) report(result);
    if (result.is === "pending") setTimeout(poll, POLL_MS);
  }
  void poll();
  return () => {
    wanted = false;
  };
}
