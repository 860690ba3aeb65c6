/** The texts that people give as reasons. They stay in their requests, where an erasure reaches them. */
import type { Time } from "concordat";
import { gather } from "../shell/load";
import { visit } from "../shell/visit";
import { scheme } from "./contracts";

/** So many records are read one by one. */
const SCANNED_MAX = 1000n;

export const PROPOSING_EVENTS = ["correct_claim", "split_claim", "recalculate"];

const watching = () => ({
  contract: scheme().care,
  effects: false,
  follow: false,
  skipPruned: true,
});

/** A position shortly before the first record of that time. A watch cannot begin at a time. */
async function positionBefore(at: Time): Promise<bigint> {
  const { ledger } = visit();
  let [low, high] = [0n, (await ledger.status()).at?.size ?? 0n];
  while (high - low > SCANNED_MAX) {
    const middle = (low + high) / 2n;
    const options = { ...watching(), fromPosition: middle, requests: false };
    const [entry] = await gather(ledger.watch(options), 1);
    if (entry && entry.time.ns < at.ns) low = entry.position + 1n;
    else high = middle;
  }
  return low;
}

const agreementOf = (id: string) => id.replace(/\/[^/]*\/[^/]*$/, "");

/**
 * The argument `grounds` of one of these events, for that claim and at that time. Empty if the
 * request was erased, or the visitor may not read it.
 */
export async function groundsOf(id: string, events: string[], at?: Time): Promise<string> {
  if (at === undefined) return "";
  const options = { ...watching(), fromPosition: await positionBefore(at) };
  const texts = new Map<string, string>();
  for await (const { time, accepted, action, args } of visit().ledger.watch(options)) {
    if (time.ns > at.ns) break;
    if (time.ns === at.ns && accepted && events.includes(action) && args.grounds) {
      texts.set(`${args.id}`, `${args.grounds}`);
    }
  }
  // A claim that was split off has the reason that was given for the claim of which it was a part.
  const origin = [...texts.keys()].find((other) => agreementOf(other) === agreementOf(id));
  return texts.get(id) ?? texts.get(origin ?? "") ?? "";
}

/** Earlier versions of the contract kept the text in the row. */
export interface Reasoned {
  id: string;
  reason: string;
  grounds_at?: Time;
}

export async function withGrounds<R extends Reasoned>(row: R, events: string[]): Promise<R> {
  return { ...row, reason: row.reason || (await groundsOf(row.id, events, row.grounds_at)) };
}
