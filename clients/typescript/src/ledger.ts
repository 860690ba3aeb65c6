/** A ledger as a program sees it, wherever the program runs. */
import {
  create,
  type DescMessage,
  type DescMethod,
  type Message,
  type MessageInitShape,
  type MessageShape,
  toBinary,
} from "@bufbuild/protobuf";
import type { Amount } from "./amount.js";
import { fromHex } from "./bytes.js";
import { Caller, type Method, type Nodes } from "./caller.js";
import { fetchExplanation } from "./chunks.js";
import { type Abortable, abortable, type Context, type Platform } from "./context.js";
import { legalDay } from "./dating.js";
import { type Done, doneOf, type Explanation, explanationOf } from "./done.js";
import { type Id, requestId } from "./envelope.js";
import {
  BadArgument,
  checkOptions,
  checkTypes,
  messageOf,
  NoQuorum,
  NotFound,
  nearest,
  Paused,
  Unavailable,
} from "./errors.js";
import { Archive } from "./gen/concordat/v1/archive_pb.js";
import { Contracts, type SchemaReply } from "./gen/concordat/v1/contracts_pb.js";
import { Ledger } from "./gen/concordat/v1/ledger_pb.js";
import { Operator, type StatusReply } from "./gen/concordat/v1/operator_pb.js";
import { Persons } from "./gen/concordat/v1/persons_pb.js";
import { Proposals } from "./gen/concordat/v1/proposals_pb.js";
import { Query } from "./gen/concordat/v1/query_pb.js";
import { Health } from "./gen/grpc/health/v1/health_pb.js";
import { isObject } from "./json.js";
import { type Listing, listing } from "./listing.js";
import { type Args, type Event, type Options, prepare, restore } from "./prepare.js";
import type { Profile } from "./profile.js";
import * as reads from "./reads.js";
import { type Request, SEND_AGAIN, type SendOptions } from "./request.js";
import { RowsBatch } from "./rows-batch.js";
import { Schemas } from "./schemas.js";
import type { Signer } from "./signer.js";
import type { DateLike } from "./time.js";
import { type IntLike, type Key, positionOf } from "./values.js";
import { type Entry, type WatchOptions, watch } from "./watch.js";

export interface LedgerOptions {
  /** For whom requests are made; default: the signer's party, or the profile's person. */
  as?: string | undefined;
  /** Signs for its party, in place of a key file of the profile. */
  signer?: Signer | undefined;
  /** Seconds that a call goes from node to node; default 30. */
  timeout?: number | undefined;
  /** Sends `rows` calls that begin together as one request; each then waits for the slowest. */
  batch?: boolean | undefined;
}

const SERVICES = [Ledger, Query, Contracts, Operator, Proposals, Archive, Persons, Health];

function methodOf(name: string): DescMethod {
  const all = SERVICES.flatMap((service) => service.methods);
  const short = all.map((method) => `${method.parent.name}/${method.name}`);
  const found = all[short.indexOf(`${name}`.replace(/^\/?([a-z0-9]+\.)*/, ""))];
  if (found === undefined) {
    const what = `there is no ${name}${nearest(name, short)}`;
    throw new BadArgument("method", what, 'name one of the .proto files, as "Ledger/GetPolicy"');
  }
  return found;
}

/** Protobuf passes over a misspelt field, and the node would answer another question. */
function checkFields(type: DescMessage, fields: unknown, path: string): void {
  const names = type.members.map((member) => member.localName);
  for (const [name, value] of Object.entries(isObject(fields) ? fields : {})) {
    const member = type.members[names.indexOf(name)];
    if (member === undefined && !name.startsWith("$")) {
      const what = `${type.name} has no such field${nearest(name, names)}`;
      throw new BadArgument(`${path}.${name}`, what, "write a member of a oneof as {case, value}");
    }
    if (member?.kind === "field" && member.message !== undefined) {
      for (const item of [value].flat()) checkFields(member.message, item, `${path}.${name}`);
    }
  }
}

export class BaseLedger {
  readonly #context: Context;

  protected constructor(
    profile: Profile,
    nodes: Nodes,
    platform: Platform,
    options: LedgerOptions,
  ) {
    const caller = new Caller(nodes, options.timeout ?? 30);
    const party = options.as ?? options.signer?.party ?? profile.person;
    const schemas = new Schemas(caller);
    this.#context = {
      ...platform,
      caller,
      schemas,
      batch: options.batch ? new RowsBatch(caller) : undefined,
      party,
      ledgerId: profile.ledger_id,
      known: { level: 0 },
    };
  }

  /** Checks the options of a call, and applies its signal. */
  #with(options: Abortable, ...names: string[]): Context {
    checkOptions(options, [...names, "signal"]);
    return abortable(this.#context, options);
  }

  /** prepare() and send() in one. Give an `id`, and calling it again cannot do it twice. */
  async submit(contract: string, event: string, args?: Args, options: Options & SendOptions = {}) {
    checkOptions(options, [
      "id",
      "as",
      "signers",
      "legalDate",
      "notAfter",
      "atomic",
      "timeout",
      "receipt",
      "signal",
    ]);
    const { timeout, receipt, ...rest } = options;
    const request = await this.prepare(contract, event, args, rest).catch((error) => {
      if (!(error instanceof Unavailable) || this.#context.caller.open.signal.aborted) throw error;
      throw new NoQuorum(undefined, `nothing was sent: ${error.what}`, SEND_AGAIN);
    });
    return request.send({ timeout, receipt, signal: options.signal });
  }

  /** Checks the arguments by the contract's schema, and signs. Nothing enters the ledger. */
  prepare(contract: string, event: string, args?: Args, options: Options = {}): Promise<Request> {
    return prepare(this.#context, [{ contract, event, args }], options);
  }

  prepareMany(events: readonly Event[], options: Options = {}): Promise<Request> {
    return prepare(this.#context, events, options);
  }

  /** A request from its `bytes`. */
  restore(bytes: Uint8Array): Request {
    return restore(this.#context, bytes);
  }

  /** What became of a request, accepted or not; null if the ledger has none of that id. */
  async outcome(id: Id, options: { as?: string } & Abortable = {}): Promise<Done | null> {
    const { caller } = this.#with(options, "as");
    const party = options.as ?? this.#context.party;
    if (party === undefined) {
      throw new BadArgument("as", "whose request is it?", "name the party in the option `as`");
    }
    const fields = { party, requestId: await requestId(id) };
    try {
      return doneOf(await caller.call(Ledger.method.getOutcome, fields));
    } catch (error) {
      // Paused: a copy met a pause in its block, so it is not recorded and may be sent again.
      if (!(error instanceof NotFound || error instanceof Paused)) throw error;
    }
    // Messages and the command show ids so; null would invite paying again.
    const bytes = typeof id === "string" ? fromHex(id.toLowerCase()) : undefined;
    if (bytes?.length === 16 && (await this.outcome(bytes, options))) {
      const what = `no request is named '${id}', but one with these 16 bytes is recorded`;
      throw new BadArgument("id", what, "give the bytes, as a Uint8Array");
    }
    return null;
  }

  /** Of the version in force today, or on a legal date. */
  async schema(
    contract: string,
    options: { legalDate?: DateLike } & Abortable = {},
  ): Promise<SchemaReply> {
    const { schemas } = this.#with(options, "legalDate");
    return schemas.ask(contract, 0n, legalDay(options.legalDate), false);
  }

  /** Today's schema of every contract, by name. */
  async schemas(options: Abortable = {}): Promise<SchemaReply[]> {
    return this.#with(options).schemas.all();
  }

  /** The party that has each role in the contract version of that schema. */
  async roles(schema: SchemaReply, options: Abortable = {}): Promise<Record<string, string>> {
    checkOptions(options, ["signal"]);
    options.signal?.throwIfAborted();
    if (schema?.$typeName !== "concordat.v1.SchemaReply") {
      throw new BadArgument("schema", "a schema is expected", "pass the result of schema()");
    }
    const roles = schema.names?.roles ?? [];
    return Object.fromEntries(roles.map(({ name, party }) => [name, party]));
  }

  async balance(
    contract: string,
    family: string,
    ...rest: Key[] | [...Key[], Abortable]
  ): Promise<Amount> {
    const last = rest.at(-1);
    const options = isObject(last) && "signal" in last ? (rest.pop() as Abortable) : {};
    return reads.balance(this.#with(options), [contract, family, ...(rest as Key[])]);
  }

  /** Up to 256, all at one height. */
  async balances(
    accounts: readonly reads.Account[],
    options: { local?: boolean } & Abortable = {},
  ) {
    checkTypes({ accounts });
    return reads.balances(this.#with(options, "local"), accounts, options.local ?? false);
  }

  /** The accounts that were ever posted to and whose keys begin with `keys`, in key order. */
  accounts(
    contract: string,
    family: string,
    keys: readonly Key[] = [],
    options: reads.ListOptions = {},
  ): Listing<reads.ListedAccount> {
    const prefix: reads.Account = [contract, family, ...([] as Key[]).concat(keys)];
    return listing((view) => reads.accounts(this.#context, prefix, options, view));
  }

  /** The rows whose keys begin with `keys`, in key order. */
  rows<T = reads.Row>(
    contract: string,
    table: string,
    keys: readonly Key[] = [],
    options: reads.RowsOptions = {},
  ): Listing<T> {
    return listing((view) =>
      reads.rows(this.#context, contract, table, keys, options, view),
    ) as Listing<T>;
  }

  statement(
    contract: string,
    family: string,
    keys: readonly Key[] = [],
    options: reads.StatementOptions = {},
  ): AsyncGenerator<reads.Posting, void> {
    return reads.statement(
      this.#context,
      [contract, family, ...([] as Key[]).concat(keys)],
      options,
    );
  }

  watch(options: WatchOptions = {}): Listing<Entry> {
    return listing((view) => watch(this.#context, options, view));
  }

  async explain(
    position: IntLike,
    options: { language?: string } & Abortable = {},
  ): Promise<Explanation> {
    const { caller } = this.#with(options, "language");
    const at = positionOf(position, "position");
    return explanationOf(await fetchExplanation(caller, at, options.language ?? "en"));
  }

  /** For verifyReceipt(); waits until a majority has cosigned the record. */
  async receipt(position: IntLike, options: Abortable = {}): Promise<string> {
    const positionOpt = { case: "position", value: positionOf(position, "position") } as const;
    return (await this.#with(options).caller.call(Ledger.method.getReceipt, { positionOpt }))
      .receipt;
  }

  /** For verifyReceipt(). It is one node's word: compare its seal once, and keep it. */
  async policy(options: Abortable = {}): Promise<string> {
    return (await this.#with(options).caller.call(Ledger.method.getPolicy, {})).policy;
  }

  async status(options: Abortable = {}): Promise<StatusReply> {
    return this.#with(options).caller.call(Operator.method.status, {});
  }

  /** Any unary method, with the same patience: "Ledger/GetPolicy", or one of concordat/proto. */
  call<I extends DescMessage, O extends DescMessage>(
    method: Method<I, O>,
    fields?: MessageInitShape<I>,
    options?: Abortable,
  ): Promise<MessageShape<O>>;
  call(
    method: string,
    fields?: object,
    options?: Abortable,
  ): Promise<Message & Record<string, unknown>>;
  async call(
    given: string | DescMethod,
    fields: object = {},
    options: Abortable = {},
  ): Promise<Message> {
    checkTypes({ method: given, fields: fields ?? {} });
    const method = typeof given === "string" ? methodOf(given) : given;
    if (method.methodKind !== "unary") {
      throw new BadArgument("method", `${method.name} is a stream`, "use watch() for records");
    }
    checkFields(method.input, fields, "message");
    let input: Message;
    try {
      input = create(method.input, fields as Record<string, unknown>);
      toBinary(method.input, input);
    } catch (error) {
      throw new BadArgument(
        "message",
        messageOf(error),
        `see ${method.input.name} in the .proto files`,
      );
    }
    return this.#with(options).caller.call(method, input);
  }

  /**
   * Like `close`, and also ends this key's sessions at the nodes that were used, so that a copied
   * session reads nothing. At an unreachable node they last until they expire.
   */
  signOut(): Promise<void> {
    return this.#context.caller.signOut();
  }

  /** Ends connections, calls and watches. */
  close(): void {
    this.#context.caller.close();
  }
}
