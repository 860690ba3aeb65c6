/** What the ledger answers about requests and decisions. */
import { text } from "./bytes.js";
import type { ExplainReply, SimulateReply } from "./gen/concordat/v1/contracts_pb.js";
import { End, type EventOutcome, type SubmitReply } from "./gen/concordat/v1/ledger_pb.js";
import { type Json, parseTold, serializable } from "./json.js";
import { Time } from "./time.js";

export const ENDS = { accepted: End.ACCEPTED, rejected: End.REJECTED, fault: End.FAULT };

/** How the judgement of one event ended. */
export interface Outcome {
  position: bigint;
  end: keyof typeof ENDS;
  /** The clause that decided: "4.2"; "0.x" are the ledger's own. */
  clause: string;
  /** Why it was rejected, in the contract's words. */
  text: string;
  /** Of a fault: "overflow", "divide". */
  kind: string;
  line: number;
  contract: string;
  action: string;
  contractVersion: bigint;
}

/** A request that is recorded. */
export interface Done {
  /** Of its block. */
  height: bigint;
  time: Time;
  /** It had been answered before, and this is that answer. */
  duplicate: boolean;
  /** All its events were. */
  accepted: boolean;
  outcomes: Outcome[];
  /** Of its first event. */
  position: bigint;
  /** Of its first event, if one was asked for and a majority has cosigned in time. */
  receipt: string | undefined;
  requestHash: Uint8Array;
}

export interface Explanation {
  outcome: Outcome;
  height: bigint;
  time: Time;
  /** docs/reference/language/cost-and-results.md, 13.3; null where the node has left them out. */
  effects: Json[] | null;
  trace: Json[] | null;
  /** For people. */
  words: string;
  /** What the caller may not read is left out. */
  sifted: boolean;
}

export interface Simulation {
  accepted: boolean;
  time: Time;
  /** Timers that would fire first, then the request's events. */
  events: (Explanation & { timer: boolean })[];
}

export function endOf(end: End): Outcome["end"] {
  return end === End.ACCEPTED ? "accepted" : end === End.REJECTED ? "rejected" : "fault";
}

export function jsonOf<T extends Json>(bytes: Uint8Array): T | null {
  return bytes.length === 0 ? null : serializable(parseTold(text(bytes)) as T);
}

function outcomeOf({ $typeName, $unknown, end, ...rest }: EventOutcome): Outcome {
  return serializable({ ...rest, end: endOf(end) });
}

export function doneOf(reply: SubmitReply): Done {
  const outcomes = reply.outcomes.map(outcomeOf);
  return serializable({
    height: reply.height,
    time: new Time(reply.timeNs),
    duplicate: reply.duplicate,
    accepted: outcomes.every(({ end }) => end === "accepted"),
    outcomes,
    position: outcomes[0]?.position ?? 0n,
    receipt: reply.receipt || undefined,
    requestHash: reply.requestHash,
  });
}

export function explanationOf(
  told: Pick<
    ExplainReply,
    "outcome" | "height" | "timeNs" | "effects" | "trace" | "words" | "sifted"
  >,
): Explanation {
  return serializable({
    outcome: outcomeOf(told.outcome as EventOutcome),
    height: told.height,
    time: new Time(told.timeNs),
    effects: jsonOf<Json[]>(told.effects),
    trace: jsonOf<Json[]>(told.trace),
    words: told.words,
    sifted: told.sifted,
  });
}

export function simulationOf({ at, accepted, nowNs, events }: SimulateReply): Simulation {
  const block = { height: (at?.height ?? 0n) + 1n, timeNs: nowNs };
  return {
    accepted,
    time: new Time(nowNs),
    events: events.map((one) =>
      serializable({ ...explanationOf({ ...one, ...block }), timer: one.timer }),
    ),
  };
}
