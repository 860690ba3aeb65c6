/** A signed request: save its bytes, and send them until the one true answer comes. */
import { toBinary } from "@bufbuild/protobuf";
import { equal, hex } from "./bytes.js";
import { Attempts } from "./caller.js";
import { type Abortable, abortable, type Context } from "./context.js";
import { type Done, doneOf, type Simulation, simulationOf } from "./done.js";
import { addSignature, requestHash } from "./envelope.js";
import {
  checkOptions,
  messageOf,
  NoQuorum,
  OutcomeUnknown,
  Refused,
  Rejected,
  ReusedId,
  Unavailable,
} from "./errors.js";
import { Contracts } from "./gen/concordat/v1/contracts_pb.js";
import {
  type Body,
  type Envelope,
  EnvelopeSchema,
  Ledger,
  type SubmitReply,
  Wait,
} from "./gen/concordat/v1/ledger_pb.js";
import { checkSigner, type Signer } from "./signer.js";

export interface SendOptions extends Abortable {
  /** Seconds; default: the ledger's. */
  timeout?: number | undefined;
  /** Also wait until a majority has cosigned, for `done.receipt`. */
  receipt?: boolean | undefined;
}

/** Refusals that hold for every copy of these bytes, also for one that is still on its way. */
const FOR_EVERY_COPY = [
  ...["MALFORMED", "TOO_LARGE", "TOO_COSTLY", "WRONG_LEDGER", "EXPIRED", "CHANGE_REFUSED"],
  ...["UNSIGNED", "BAD_SIGNATURE", "SIGNED_TWICE", "NOT_A_SIGNER", "UNKNOWN_KEY", "KEY_REVOKED"],
];

export const SEND_AGAIN =
  "send the same request again (it is recorded once), or ask ledger.outcome(id); " +
  "`concordat status` shows how the nodes are";

function rejected(done: Done): Rejected | undefined {
  const outcome = done.outcomes.find(({ end }) => end !== "accepted");
  if (outcome === undefined) return undefined;
  const { contract, action, position, clause, text, kind } = outcome;
  const how = outcome.end === "fault" ? `ended in a fault (${kind})` : "was rejected";
  const partly = done.outcomes.some(({ end }) => end === "accepted")
    ? ", without the accepted events, which would be recorded twice"
    : "";
  return new Rejected(
    done,
    `${contract} ${action} ${how} by clause ${clause}${text && `: ${text}`}`,
    `this is recorded: fix the cause and use another id${partly}; ledger.explain(${position}) tells more`,
  );
}

export class Request {
  readonly #context: Context;
  readonly #envelope: Envelope;
  readonly #body: Body;
  /** A copy may have entered, or be on its way. */
  #doubt: boolean;

  /** Ledger.prepare() and Ledger.restore() make them. */
  constructor(context: Context, envelope: Envelope, body: Body, sentBefore: boolean) {
    this.#context = context;
    this.#envelope = envelope;
    this.#body = body;
    this.#doubt = sentBefore;
  }

  /** 16 bytes. With `party` it is the idempotency key. */
  get id(): Uint8Array {
    return Uint8Array.from(this.#body.requestId);
  }

  get party(): string {
    return this.#body.onBehalf;
  }

  /** The envelope, as `concordat submit --out` writes it. */
  get bytes(): Uint8Array {
    return toBinary(EnvelopeSchema, this.#envelope);
  }

  /** Without the bytes, which a log should not hold. */
  toJSON(): { party: string; id: string } {
    return { party: this.party, id: hex(this.id) };
  }

  /** Adds the signature of another party: a Signer, or a name in the profile. */
  async sign(signer: Signer | string): Promise<this> {
    const own = typeof signer === "string" ? this.#context.keyOf(signer) : checkSigner(signer);
    await addSignature(this.#envelope, own);
    return this;
  }

  /** What would become of it, if all whom it names had signed. Nothing is recorded. */
  async simulate(options: { language?: string } & Abortable = {}): Promise<Simulation> {
    checkOptions(options, ["language", "signal"]);
    const { signers: named } = this.#body;
    const missing = named.length > this.#envelope.signatures.length;
    const signers = missing ? named.map((party) => ({ party })) : [];
    const fields = { envelope: this.bytes, signers, language: options.language ?? "en" };
    return simulationOf(
      await abortable(this.#context, options).caller.call(Contracts.method.simulate, fields),
    );
  }

  /**
   * Resolves when it is recorded and accepted. Throws Rejected (recorded, not accepted), Refused
   * (it has not entered), or OutcomeUnknown (send it again).
   */
  async send(options: SendOptions = {}): Promise<Done> {
    checkOptions(options, ["timeout", "receipt", "signal"]);
    const { caller, schemas } = abortable(this.#context, options);
    const attempts = new Attempts(caller, options.timeout ?? caller.seconds);
    const reply = await this.#submit(Wait.COMMITTED, attempts).catch((error) =>
      this.#settle(error, attempts),
    );
    this.#doubt = true;
    const done = doneOf(reply);
    for (const outcome of done.outcomes)
      schemas.judgedBy(outcome.contract, outcome.contractVersion);
    if (options.receipt) done.receipt ??= await this.#receipt(attempts);
    const no = rejected(done);
    if (no !== undefined) throw no;
    return done;
  }

  #submit(wait: Wait, attempts: Attempts): Promise<SubmitReply> {
    const fields = { envelope: this.bytes, wait, matchEvents: true };
    return attempts.caller.call(Ledger.method.submit, fields, attempts);
  }

  get #name() {
    return { party: this.party, requestId: this.id };
  }

  /**
   * A separate call, so that a timeout cannot make the outcome unknown. It repeats the submission
   * first, because GetReceipt needs read permission, which a sender may lack.
   */
  async #receipt(attempts: Attempts): Promise<string | undefined> {
    const { caller } = attempts;
    try {
      const { receipt } = await this.#submit(Wait.COSIGNED, attempts);
      return receipt || (await caller.call(Ledger.method.getReceipt, this.#name, attempts)).receipt;
    } catch {
      return undefined;
    }
  }

  /** A refusal speaks of one attempt: after an unknown end it counts only if it speaks for all. */
  async #settle(error: unknown, attempts: Attempts): Promise<SubmitReply> {
    this.#doubt ||= attempts.doubt;
    if (!this.#doubt && !(error instanceof Unavailable)) throw error;
    if (error instanceof Refused && FOR_EVERY_COPY.includes(error.reason)) throw error;
    if (error instanceof ReusedId) {
      const recorded = await attempts.caller
        .call(Ledger.method.getOutcome, this.#name, attempts)
        .catch(() => undefined);
      if (recorded && equal(recorded.requestHash, await requestHash(this.#envelope)))
        return recorded;
      if (recorded) throw error;
    }
    const why = attempts.late
      ? `after ${attempts.seconds} s (${attempts.summary})`
      : `(${messageOf(error)})`;
    const what = `it is not known what became of request ${hex(this.id)} of ${this.party} ${why}`;
    const unknown =
      attempts.late && attempts.noQuorum
        ? new NoQuorum(this, `the nodes have no quorum, and ${what}`, SEND_AGAIN)
        : new OutcomeUnknown(this, what, SEND_AGAIN);
    throw Object.assign(unknown, { cause: error });
  }
}
