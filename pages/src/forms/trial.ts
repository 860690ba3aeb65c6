/** An event is tried before anybody signs it. */
import { fromBinary } from "@bufbuild/protobuf";
import { Paused, Refused, type Request, type Signer, type Time } from "concordat";
import { BodySchema, EnvelopeSchema } from "concordat/proto/ledger";
import { visit } from "../shell/visit";
import { language } from "../shell/words";
import { dateOf } from "../values/days";
import { type Balances, balancesAfter } from "./balances";
import type { Values } from "./draft";
import { type Told, toldOf } from "./told";

export type OtherEvent = Pick<Act, "contract" | "event" | "args">;

export interface Act {
  contract: string;
  event: string;
  args: Values;
  /** The arguments of the events of one atomic request; `args` is then only shown. */
  batch?: Values[];
  /** Other events that come first in its atomic request. */
  preceding?: OtherEvent[];
  signer: Signer;
  /** Default: what the contract says. */
  legalDate?: string;
}

export function prepare(act: Act, others: Signer[] = [], notAfter?: Time) {
  const { contract, event, args, signer, legalDate } = act;
  const options = { as: signer.party, signers: [signer, ...others], legalDate, notAfter };
  const own = (act.batch ?? [args]).map((one) => ({ contract, event, args: one }));
  const events = [...(act.preceding ?? []), ...own];
  return visit().ledger.prepareMany(events, { ...options, atomic: events.length > 1 });
}

export interface Tried {
  /** Absent: the ledger's day. */
  legalDate?: string;
  /** Absent: this signer may not try it. */
  told?: Told;
  /** Of each event of a batch, as far as it came. */
  each: Told[];
  /** Of those whom a correction affects. */
  balances: Balances[];
  /** Why nobody can try it at present. */
  paused?: Paused;
}

/** For dry runs. With a true signature, the node that is asked could record the request. */
export function prepareUnsigned(act: Act) {
  const { party, publicKey } = act.signer;
  return prepare({ ...act, signer: { party, publicKey, sign: () => new Uint8Array(64) } });
}

/** Throws Paused, so that nothing is offered for signing. */
export async function trial(act: Act): Promise<Tried> {
  const tried = await trialOf(await prepareUnsigned(act), act.args);
  if (tried.paused) throw tried.paused;
  return tried;
}

/** The request must still lack a signature. */
export async function trialOf(request: Request, args: Values): Promise<Tried> {
  const { events } = fromBinary(BodySchema, fromBinary(EnvelopeSchema, request.bytes).body);
  const day = events[0]?.legalOpt.value;
  let paused: Paused | undefined;
  const tried = await request.simulate({ language: language() }).catch((error) => {
    if (!(error instanceof Refused)) throw error;
    if (error instanceof Paused) paused = error;
  });
  const own = tried?.events.filter(({ timer }) => !timer) ?? [];
  const each = own.map((event) => toldOf(event.outcome, args, true, event));
  return {
    legalDate: day === undefined ? undefined : dateOf(day),
    told: each.at(-1), // a batch ends at its rejection
    each,
    balances: await balancesAfter(each),
    paused,
  };
}
