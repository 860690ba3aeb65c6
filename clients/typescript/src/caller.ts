/**
 * Patience. A call goes to one node; when that one does not answer, or says that another may, the
 * same message goes to the next, with growing pauses, until an answer comes or the time is over.
 */
import {
  create,
  type DescMessage,
  type DescMethod,
  type MessageInitShape,
  type MessageShape,
} from "@bufbuild/protobuf";
import { BadArgument, type ConcordatError, refusal, shown, Unavailable } from "./errors.js";
import { serializable } from "./json.js";
import { Limit } from "./limit.js";
import { AWAY, type Link, Miss, only } from "./link.js";

const ATTEMPT_MS = 10_000; // doubles with each round, for calls that do take long
const PAUSE_MS = { least: 20, most: 1000 };

/** They say "later", but asking again within one call does not help. */
const SETTLED = [
  "NOT_FOUND",
  "LEDGER_FORKED",
  "CHANGE_PENDING",
  "QUORUM_AT_RISK",
  "CHANGE_REFUSED",
  "PAUSED",
];
/** INVALID_ARGUMENT, PERMISSION_DENIED, UNAUTHENTICATED: final also without a reason. */
const FINAL_STATUS = [3, 7, 16];
const UNIMPLEMENTED = 12;

/** The nodes of a ledger. */
export interface Nodes {
  /** At least one; they may change between calls. */
  readonly links: readonly Link[];
  /** After each answer: the moment to ask that node what has changed. Never throws. */
  answered?(link: Link): Promise<void> | undefined;
}

export type Method<I extends DescMessage, O extends DescMessage> = DescMethod & {
  input: I;
  output: O;
};

export function checkTimeout(seconds: number): number {
  if (typeof seconds !== "number" || !(seconds > 0)) {
    throw new BadArgument(
      "timeout",
      `${shown(seconds)} is no time to wait`,
      "give seconds, above 0",
    );
  }
  return seconds;
}

/** The course of one call. */
export class Attempts {
  /** An attempt may have reached a node, and nobody has told what became of it. */
  doubt = false;
  /** The call ended because the time was over. */
  late = false;
  readonly #last = new Map<Link, Miss>();
  #count = 0;
  #deadline: number;

  constructor(
    readonly caller: Caller,
    readonly seconds: number,
    private readonly wanted = caller.open,
  ) {
    this.#deadline = performance.now() + checkTimeout(seconds) * 1000;
  }

  get leftMs(): number {
    return this.#deadline - performance.now();
  }

  get #round(): number {
    return Math.floor(this.#count / this.caller.nodes.links.length);
  }

  /** Whether nodes said that they have no leader, or no majority of them said anything. */
  get noQuorum(): boolean {
    const reasons = [...this.#last.values()].map((miss) => miss.facts.reason).filter(Boolean);
    return reasons.includes("NO_LEADER") || 2 * reasons.length <= this.caller.nodes.links.length;
  }

  /** What each node said last. */
  get summary(): string {
    return [...this.#last].map(([link, miss]) => `${link.name}: ${miss.message}`).join("; ");
  }

  /** For the next attempt of a unary call. */
  limit(): Limit {
    return new Limit(Math.min(this.leftMs, ATTEMPT_MS * 2 ** this.#round), this.wanted);
  }

  /** A stream has been served until now: its timeout restarts. */
  served(): void {
    this.#last.clear();
    this.#count = 0;
    this.#deadline = performance.now() + this.seconds * 1000;
  }

  /** Waits until the next attempt is due, or throws what ends the call. */
  async missed(link: Link, miss: unknown): Promise<void> {
    if (!(miss instanceof Miss)) throw miss;
    const { reason, unsent, pushbackMs = 0 } = miss.facts;
    if (!unsent && (reason === undefined || reason === "UNKNOWN_OUTCOME")) this.doubt = true;
    this.#checkWanted();
    // An attempt that the deadline cut short says less than the one before it.
    if (this.leftMs > 1 || !this.#last.has(link)) this.#last.set(link, miss);
    this.#count++;
    const final = this.#final(link, miss);
    if (final !== undefined) throw final;
    this.caller.leave(link);
    const grown = this.#round === 0 ? 0 : PAUSE_MS.least * 2 ** (this.#round - 1);
    const pause = Math.max(Math.min(grown, PAUSE_MS.most) * (0.5 + Math.random() / 2), pushbackMs);
    await new Limit(Math.min(pause, this.leftMs), this.wanted).during(
      (wait) => wait.reached(),
      this.caller.signal,
    );
    this.#checkWanted();
    if (this.leftMs <= 1) throw this.#timeIsOver();
  }

  #checkWanted(): void {
    this.caller.signal?.throwIfAborted();
    if (this.wanted.signal.aborted)
      throw new Unavailable("this Ledger is closed", "open another one");
  }

  #final(link: Link, miss: Miss): ConcordatError | undefined {
    const { links } = this.caller.nodes;
    const misses = links.map((one) => this.#last.get(one));
    const distrusted = misses.filter((one) => one?.facts.certificate);
    if (2 * distrusted.length > links.length) return distrusted[0]?.facts.certificate;
    const { reason, retry, status = 0 } = miss.facts;
    const settled = reason
      ? retry === "never" || SETTLED.includes(reason)
      : FINAL_STATUS.includes(status);
    if (settled && !isElsewhere(miss)) return refusedBy(link, miss);
    const hopeless = misses.every(
      (one) => one && (isElsewhere(one) || !one.facts.reason || one.facts.reason === AWAY),
    );
    const [by, why] = [...this.#last].find(([, one]) => isElsewhere(one)) ?? [];
    return hopeless && by && why ? refusedBy(by, why) : undefined;
  }

  #timeIsOver(): ConcordatError {
    const misses = [...this.#last.values()];
    const certificate = misses.find((miss) => miss.facts.certificate)?.facts.certificate;
    if (certificate && !misses.some((miss) => miss.facts.reason)) return certificate;
    this.late = true;
    const what = `no answer in ${this.seconds} s (${this.summary})`;
    const remedy = misses.some((miss) => miss.facts.reason === AWAY)
      ? "bring a node of your institution back, or read as a client"
      : "try again later; `concordat status` shows how the nodes are";
    return new Unavailable(what, remedy);
  }
}

function isElsewhere({ facts }: Miss): boolean {
  return facts.elsewhere || facts.reason === "OTHERS_DATA" || facts.status === UNIMPLEMENTED;
}

function refusedBy(link: Link, { facts, message }: Miss): ConcordatError {
  const reason = facts.status === UNIMPLEMENTED ? "OUTDATED" : (facts.reason ?? "");
  return refusal(reason, `refused by ${link.name}: ${reason && `${reason}: `}${message}`);
}

export class Caller {
  #current = { at: 0 };

  constructor(
    readonly nodes: Nodes,
    readonly seconds: number,
    /** The parent of all its waiting. */
    readonly open = new Limit(),
    readonly signal?: AbortSignal,
  ) {
    checkTimeout(seconds);
  }

  /** The same nodes, for calls that the signal ends. */
  until(signal: AbortSignal): Caller {
    const caller = new Caller(this.nodes, this.seconds, this.open, signal);
    caller.#current = this.#current;
    return caller;
  }

  /** Calls stay with a node until it fails one. */
  get link(): Link {
    return this.nodes.links[this.#current.at % this.nodes.links.length] as Link;
  }

  leave(link: Link): void {
    if (link === this.link) this.#current.at++;
  }

  async call<I extends DescMessage, O extends DescMessage>(
    method: Method<I, O>,
    fields: MessageInitShape<I>,
    attempts = new Attempts(this, this.seconds),
  ): Promise<MessageShape<O>> {
    const input = create<I>(method.input, fields);
    for (;;) {
      this.signal?.throwIfAborted();
      const { link } = this;
      try {
        const reply = await attempts
          .limit()
          .during((limit) => only<MessageShape<O>>(link.call(method, input, limit)), this.signal);
        await this.nodes.answered?.(link);
        return serializable(reply);
      } catch (error) {
        await attempts.missed(link, error);
      }
    }
  }

  /** Calls end first, or they would open new sessions. */
  async signOut(): Promise<void> {
    this.open.abort("the Ledger was closed");
    await Promise.all(this.nodes.links.map((link) => link.signOut()));
    this.close();
  }

  close(): void {
    this.open.abort("the Ledger was closed");
    for (const link of this.nodes.links) link.close();
  }
}
