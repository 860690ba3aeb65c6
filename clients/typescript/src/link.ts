/** One node, or its gateway: a connection, a session on it, and signs of life. */
import { create, type DescMethod, type Message } from "@bufbuild/protobuf";
import { concat } from "./bytes.js";
import { type CertificateError, messageOf } from "./errors.js";
import { Operator, type StatusReply } from "./gen/concordat/v1/operator_pb.js";
import { type ChallengeReply, type OpenReply, Persons } from "./gen/concordat/v1/persons_pb.js";
import {
  Health,
  type HealthCheckResponse,
  HealthCheckResponse_ServingStatus as Serving,
} from "./gen/grpc/health/v1/health_pb.js";
import { Limit } from "./limit.js";
import { type Signer, signWith } from "./signer.js";

const LIFE_MS = 3000; // for a sign of life
const LOGIN_MS = 10_000; // for each call that opens a session
const LISTS = ["WatchRequest", "RowsRequest", "TrialBalanceRequest", "TimersRequest"];

/** The reason of an attempt at a node that would shorten an officer's list. */
export const AWAY = "AWAY";

export interface MissFacts {
  /** The trailers `concordat-reason` and `concordat-retry`. */
  reason?: string | undefined;
  retry?: string | undefined;
  /** The gRPC status, if the node itself has answered. */
  status?: number | undefined;
  pushbackMs?: number | undefined;
  /** The call has not left this process. */
  unsent?: boolean;
  /** Another node may answer what this one refuses. */
  elsewhere?: boolean;
  certificate?: CertificateError;
}

/** An attempt that brought no reply. It never leaves the library. */
export class Miss extends Error {
  constructor(
    text: string,
    readonly facts: MissFacts = {},
  ) {
    super(text);
  }
}

/** A way to one node. */
export interface Channel {
  /** How OpenRequest.node names who is at the other end. */
  readonly node: string;
  readonly closed: boolean;
  /** The institution of an officer who is a guest at this node. */
  readonly home?: string | undefined;
  /** The replies; throws Miss, also once the signal aborts. */
  call(method: DescMethod, input: Message, session: string, signal: AbortSignal): Replies;
  close(): void;
}

export type Replies = AsyncGenerator<Message, void, undefined>;

/** Who reads by a party's key (persons.proto). */
export interface Person {
  ledgerId: string;
  auditor: boolean;
  signer: Signer;
}

export function sessionText(person: Person, node: string, challenge: string): string {
  const role = person.auditor ? "auditor" : "person";
  const lines = [person.ledgerId, node, person.signer.party, role, challenge];
  return `concordat/session/v1\n${lines.join("\n")}\n`;
}

/** Stops waiting at the limit; the work itself goes on. */
function awaited<T>(work: Promise<T>, limit: Limit): Promise<T> {
  const late = limit.reached().then(() => Promise.reject(new Miss(limit.signal.reason)));
  return limit.during(() => Promise.race([work, late]));
}

/** The one reply of a call, which counts only once the call has ended well. */
export async function only<T extends Message>(replies: Replies): Promise<T> {
  const all = [];
  for await (const reply of replies) if (all.push(reply) > 1) break;
  if (all.length !== 1) throw new Miss("its answer is not one message");
  return all[0] as T;
}

/** It becomes a header, or a line of what is signed. */
function word(text: string): string {
  if (!/^[!-~]{1,1024}$/.test(text)) throw new Miss("its answer is none");
  return text;
}

interface Session {
  channel: Channel;
  token: Promise<string>;
  renewAt: number;
}

export class Link {
  #channel: Channel | undefined;
  #connecting: Promise<Channel> | undefined;
  #session: Session | undefined;
  #party = "";
  #probe: Promise<"well" | "cut off" | "hung"> | undefined;
  readonly #closing = new Limit();

  /** `silenceMs`: after so long without a word the node is asked for a sign of life. */
  constructor(
    readonly name: string,
    private readonly connect: (closing: Limit) => Promise<Channel>,
    private readonly person: Person | undefined,
    private readonly silenceMs: number,
  ) {}

  /** One attempt. Throws Miss; what an external signer throws passes through. */
  async *call(method: DescMethod, input: Message, limit: Limit): Replies {
    const [channel, session] = await this.#ready(limit);
    const home = LISTS.includes(method.input.name) ? channel.home : undefined;
    if (home) await this.#checkSight(home, limit);
    const replies = channel.call(method, input, session, limit.signal);
    try {
      for (;;) {
        const stop = this.#watchOver(channel, session, method, limit);
        const next = await replies.next().finally(stop);
        if (next.done) return;
        if (home) await this.#checkSight(home, limit);
        yield next.value;
      }
    } catch (error) {
      if (error instanceof Miss && error.facts.reason === "SESSION_ENDED")
        this.#session = undefined;
      throw limit.signal.aborted ? new Miss(limit.signal.reason) : error;
    } finally {
      await replies.return();
    }
  }

  /** The session at this node, or "" for who needs none. Throws Miss. */
  async session(limit: Limit, fresh: boolean): Promise<string> {
    if (fresh) this.#session = undefined;
    return (await this.#ready(limit))[1];
  }

  /** Whose session it is, as this node has said. Throws Miss. */
  async party(limit: Limit): Promise<string> {
    await this.#ready(limit);
    return this.#party;
  }

  /** Ends the key's sessions at this node, if it has one here. An unreachable node is left. */
  async signOut(): Promise<void> {
    const session = this.#session;
    if (session === undefined) return;
    const { close } = Persons.method;
    await new Limit(LIFE_MS, this.#closing)
      .during(async (limit) => {
        const token = await awaited(session.token, limit);
        await only(session.channel.call(close, create(close.input), token, limit.signal));
      })
      .catch(() => {});
  }

  close(): void {
    this.#closing.abort("the connection was closed");
    this.#channel?.close();
  }

  /**
   * With closed books another institution's node silently shortens an officer's lists. For before
   * the call and after each reply: the books may be closed meanwhile.
   */
  async #checkSight(home: string, limit: Limit): Promise<void> {
    const { status } = Operator.method;
    if ((await only<StatusReply>(this.call(status, create(status.input), limit))).closedBooks) {
      const text = `access control: an officer reads this only at a node of ${home}`;
      throw new Miss(text, { reason: AWAY });
    }
  }

  /** A slow connection is left for the next node, but goes on being made. */
  async #ready(limit: Limit): Promise<[Channel, string]> {
    try {
      if (limit.signal.aborted) throw new Miss(limit.signal.reason);
      if (this.#channel === undefined || this.#channel.closed) {
        this.#connecting ??= this.connect(this.#closing)
          .then((channel) => {
            this.#channel = channel;
            return channel;
          })
          .finally(() => {
            this.#connecting = undefined;
          });
        await awaited(this.#connecting, new Limit(this.silenceMs, limit));
      }
      const channel = this.#channel as Channel;
      if (this.person === undefined) return [channel, ""];
      const token = this.#sessionOn(channel, this.person);
      return [channel, await awaited(token, new Limit(LIFE_MS, limit))];
    } catch (error) {
      if (!(error instanceof Miss)) throw error;
      // One node may not have heard of the key yet.
      const elsewhere = error.facts.retry === "never";
      throw new Miss(error.message, { ...error.facts, unsent: true, elsewhere });
    }
  }

  #sessionOn(channel: Channel, person: Person): Promise<string> {
    if (this.#session?.channel === channel && Date.now() < this.#session.renewAt) {
      return this.#session.token;
    }
    const session: Session = {
      channel,
      renewAt: Infinity,
      token: this.#login(channel, person).then(
        (opened) => {
          session.renewAt = Date.now() + Number(opened.lastsMs) * 0.75;
          return opened.session;
        },
        (error) => {
          session.renewAt = 0;
          throw error;
        },
      ),
    };
    this.#session = session;
    return session.token;
  }

  async #login(channel: Channel, person: Person): Promise<OpenReply> {
    const ask = <T extends Message>(method: DescMethod, fields: Record<string, unknown>) =>
      Limit.background(LOGIN_MS, this.#closing).during(({ signal }) =>
        only<T>(channel.call(method, create(method.input, fields), "", signal)),
      );
    const { challenge } = await ask<ChallengeReply>(Persons.method.challenge, {});
    const { signer, auditor } = person;
    const { node } = channel;
    const signature = await signWith(signer, concat(sessionText(person, node, word(challenge))));
    const { party, publicKey } = signer;
    const fields = { challenge, node, party, auditor, publicKey, signature };
    const opened = await ask<OpenReply>(Persons.method.open, fields);
    word(opened.session);
    this.#party = party || word(opened.party);
    return opened;
  }

  /** Until it is stopped: gives up the call at a node that hangs, a stream also at one cut off. */
  #watchOver(channel: Channel, session: string, method: DescMethod, limit: Limit): () => void {
    let waiting = true;
    const timer = setInterval(async () => {
      this.#probe ??= this.#askForLife(channel, session).finally(() => {
        this.#probe = undefined;
      });
      const state = await this.#probe;
      if (waiting && state === "hung") {
        limit.abort("connected, but it gives no sign of life");
        channel.close();
      } else if (waiting && state === "cut off" && method.methodKind !== "unary") {
        limit.abort("it is cut off from the other nodes");
      }
    }, this.silenceMs);
    return () => {
      waiting = false;
      clearInterval(timer);
    };
  }

  async #askForLife(channel: Channel, session: string): Promise<"well" | "cut off" | "hung"> {
    const { check } = Health.method;
    const input = create(check.input, { service: "concordat.v1.Ledger" });
    try {
      const { status } = await Limit.background(LIFE_MS, this.#closing).during(({ signal }) =>
        only<HealthCheckResponse>(channel.call(check, input, session, signal)),
      );
      return status === Serving.SERVING ? "well" : "cut off";
    } catch (error) {
      return error instanceof Miss && error.facts.status !== undefined ? "well" : "hung";
    }
  }
}

/** Whatever broke in a channel, as a Miss. */
export function missOf(error: unknown): Miss {
  return error instanceof Miss ? error : new Miss(messageOf(error));
}

/** A status other than OK, with its trailers. */
export function statusMiss(
  status: number | undefined,
  text: string,
  trailer: (name: string) => string | undefined,
): Miss {
  return new Miss(text, {
    status,
    reason: trailer("concordat-reason"),
    retry: trailer("concordat-retry"),
    pushbackMs: Number(trailer("grpc-retry-pushback-ms")) || 0,
  });
}
