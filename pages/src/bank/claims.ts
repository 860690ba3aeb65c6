/**
 * Lets only the first of two decisions on one entry through.
 *
 * The contract accepts a reference once, but the shares of a split have references of their own,
 * and a shared account has several contracts. So the request for an entry gets an id that follows
 * from the entry: the ledger records a party's request id once, whichever of its keys signs.
 */
import type { Unsigned } from "../outbox/requests";
import { hex } from "../shell/hex";
import { visit } from "../shell/visit";
import { t, UserError } from "../shell/words";
import { type Args, type Entry, isOf, type Report } from "./booking";

const ID_BYTES = 16;

export const decidedMeanwhile = () => new UserError(t("bank.entry.meanwhile"));

/** A request that the contract has rejected has used its id, and booked nothing. */
async function claimOf(account: string, { ref, day }: Entry): Promise<string> {
  for (let attempt = 1; ; attempt++) {
    const text = `concordat/bank-entry/v1\n${account}\n${day}\n${ref}\n${attempt}\n`;
    const digest = await crypto.subtle.digest("SHA-256", new TextEncoder().encode(text));
    const id = new Uint8Array(digest).slice(0, ID_BYTES);
    const done = await visit().ledger.outcome(id);
    if (!done) return hex(id);
    if (done.outcomes.every(({ end }) => end === "accepted")) throw decidedMeanwhile();
  }
}

type Part = Unsigned<Args> & { entry: Entry | undefined };

/** Gives each of these entries a request of its own, and keeps the order of the events. */
function separate(request: Unsigned<Args>, entries: Entry[]): Part[] {
  const parts: Part[] = [];
  for (const event of request.events) {
    const entry = entries.find(({ ref }) => isOf(ref, event.args.ref));
    const last = parts.at(-1);
    if (last && (request.atomic || last.entry === entry)) last.events.push(event);
    else {
      const id = last ? hex(crypto.getRandomValues(new Uint8Array(ID_BYTES))) : request.id;
      parts.push({ ...request, id, events: [event], entry });
    }
  }
  return parts;
}

/** `entries` were not booked when the visitor decided on them. Throws UserError if one now is. */
export async function claimed(report: Report, requests: Unsigned<Args>[], entries: Entry[]) {
  const isCorrected = ({ ref }: Entry) =>
    report.booked.some((one) => one.what === "undone" && isOf(ref, one.ref));
  if (entries.some(isCorrected)) throw decidedMeanwhile();
  const parts = requests.flatMap((request) => separate(request, entries));
  for (const entry of entries) {
    const [only, ...more] = parts.filter((part) => part.entry === entry);
    // A batch in several requests must be able to go on after an interruption.
    if (only && more.length === 0) only.id = await claimOf(report.account, entry);
  }
  return parts;
}
