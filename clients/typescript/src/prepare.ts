/** From events with plain arguments to a signed request, by the schemas of their contracts. */

import { create, fromBinary } from "@bufbuild/protobuf";
import { encodeArgs } from "./args.js";
import { fromHex, hex } from "./bytes.js";
import { type Abortable, abortable, type Context } from "./context.js";
import { primitives } from "./crypto.js";
import { dayByDryRun, dayBySchema, legalDay } from "./dating.js";
import { type Id, requestId, saltOf, seal } from "./envelope.js";
import { BadArgument, checkOptions, messageOf, refusal } from "./errors.js";
import {
  SchemaLegalDate_Kind as Dated,
  type SchemaEvent,
  type SchemaReply,
  SchemaSigners_Kind as Signed,
} from "./gen/concordat/v1/contracts_pb.js";
import {
  BodySchema,
  type Event as Encoded,
  EnvelopeSchema,
  EventSchema,
} from "./gen/concordat/v1/ledger_pb.js";
import { Operator } from "./gen/concordat/v1/operator_pb.js";
import { Request } from "./request.js";
import { checkSigner, type Signer } from "./signer.js";
import type { DateLike, TimeLike } from "./time.js";
import { Checker, momentOf } from "./values.js";

/** By the contract's own names; what is undefined is left out. */
export type Args = object;

export interface Event {
  contract: string;
  event: string;
  args?: Args | undefined;
}

export interface Options extends Abortable {
  /** The same id with the same content is recorded once. Default: random. */
  id?: Id | undefined;
  /** Whose request it is; default: the ledger's. */
  as?: string | undefined;
  /** Who signs besides: names in the profile, or Signers. */
  signers?: readonly (string | Signer)[] | undefined;
  /** The day whose rules apply; default: what the contract says. */
  legalDate?: DateLike | undefined;
  /** After this it can never enter. */
  notAfter?: TimeLike | undefined;
  /** All events are accepted, or none has an effect. */
  atomic?: boolean | undefined;
}

const EVENTS_MAX = 4096;
const SIGNERS_MAX = 8;
const BODY_BYTES_MAX = 1 << 20;

interface Planned {
  encoded: Encoded;
  declared: SchemaEvent;
}

function plan(context: Context, event: Event, given: number | undefined): Promise<Planned> {
  return context.schemas.use(event.contract, async (schemaOf) => {
    let day = given;
    if (day === undefined) {
      // An event may be dated for a version that is still to come.
      const find = (schema: SchemaReply) => schema.events.find(({ name }) => name === event.event);
      const today = await schemaOf("today");
      const first = find(today) ? today : await schemaOf("latest");
      const declared = find(first);
      day = declared && (await dayBySchema(context, first, declared, event.args));
    }
    const schema = await schemaOf(day ?? "today");
    const checker = new Checker(schema);
    const declared = checker.named("event", event.event, schema.events);
    if (declared.signers?.kind === Signed.CLOCK) {
      checker.fail("", `'${event.event}' is a timer: no request can ask for it`);
    }
    const encoded = create(EventSchema, {
      contract: event.contract,
      action: event.event,
      args: encodeArgs(checker.fields(declared.arguments, event.args ?? {}, "args")),
    });
    if (day !== undefined) encoded.legalOpt = { case: "legalDate", value: day };
    return { encoded, declared };
  });
}

/** Body.signers: who signs, and without whom no event is accepted (clients/core/cosigners.h). */
async function namedSigners(context: Context, signers: Signer[], all: Planned[], atomic: boolean) {
  const needs = all.map(({ declared }) => declared.signers?.parties ?? []);
  const needed = atomic ? needs.flat() : needs[0]?.filter((p) => needs.every((n) => n.includes(p)));
  const names = [...new Set([...signers.map(({ party }) => party), ...(needed ?? [])])].sort();
  if (names.length > SIGNERS_MAX) {
    throw new BadArgument("signers", `${names.length} parties would sign`, "at most 8 can");
  }
  if (names.length > 1 && context.known.level < 2) {
    context.known.level = (await context.caller.call(Operator.method.status, {})).level;
  }
  return names.length > 1 && context.known.level >= 2 ? names : [];
}

function signersOf(context: Context, options: Options, first: SchemaEvent | undefined): Signer[] {
  const { signers = [] } = options;
  if (!Array.isArray(signers)) throw new BadArgument("signers", "no array", "give [party, ...]");
  const given = signers.map((one) =>
    typeof one === "string" ? context.keyOf(one) : checkSigner(one),
  );
  const parties = first?.signers?.parties ?? [];
  const party = options.as ?? context.party ?? (parties.length === 1 ? parties[0] : undefined);
  if (party === undefined) {
    throw new BadArgument("as", "whose request is it?", "name the party in the option `as`");
  }
  const own = given.find((one) => one.party === party) ?? context.keyOf(party);
  return [own, ...given.filter((one) => one.party !== party)];
}

const inAnHour = () => BigInt(Date.now() + 3_600_000) * 1_000_000n;

export async function prepare(shared: Context, events: readonly Event[], options: Options) {
  checkOptions(options, ["id", "as", "signers", "legalDate", "notAfter", "atomic", "signal"]);
  options.signal?.throwIfAborted();
  const context = abortable(shared, options);
  if (!Array.isArray(events) || events.length < 1 || events.length > EVENTS_MAX) {
    throw new BadArgument("events", "a request has 1 to 4096 events", "make several requests");
  }
  for (const [i, event] of events.entries()) {
    checkOptions(event, ["contract", "event", "args"], `events[${i}]`);
  }
  const body = create(BodySchema, {
    ledgerId: fromHex(context.ledgerId) as Uint8Array,
    requestId: options.id === undefined ? primitives.random(16) : await requestId(options.id),
    notAfterNs: options.notAfter === undefined ? 0n : momentOf(options.notAfter, "notAfter"),
    atomic: options.atomic ?? false,
    salt: primitives.random(32),
  });
  const day = legalDay(options.legalDate);
  const planned: Planned[] = [];
  for (const event of events) planned.push(await plan(context, event, day));
  const signers = signersOf(context, options, planned[0]?.declared);
  const own = signers[0] as Signer;
  body.onBehalf = own.party;
  for (const [i, { encoded, declared }] of planned.entries()) {
    const alone = { ...body, requestId: primitives.random(16), notAfterNs: 0n, events: [encoded] };
    const found = day === undefined ? await dayByDryRun(context, alone, declared) : undefined;
    if (found !== undefined) planned[i] = await plan(context, events[i] as Event, found);
  }
  body.events = planned.map(({ encoded }) => encoded);
  body.signers = await namedSigners(context, signers, planned, body.atomic);
  // A request that waits for other signers may be sent on another day.
  if (day === undefined && body.signers.length > signers.length && body.notAfterNs > inAnHour()) {
    for (const { encoded, declared } of planned) {
      if (declared.legalDate?.kind === Dated.TODAY) encoded.legalOpt = { case: undefined };
    }
  }
  if (options.id !== undefined) body.salt = await saltOf(body, own);
  const envelope = await seal(body, signers);
  if (envelope.body.length > BODY_BYTES_MAX) {
    throw refusal("TOO_LARGE", `the request has ${envelope.body.length} bytes, over 1 MiB`);
  }
  return new Request(shared, envelope, body, false);
}

export function restore(context: Context, bytes: Uint8Array): Request {
  try {
    if (!(bytes instanceof Uint8Array)) throw new Error("a Uint8Array is expected");
    const envelope = fromBinary(EnvelopeSchema, Uint8Array.from(bytes));
    const body = fromBinary(BodySchema, envelope.body);
    if (body.requestId.length !== 16 || envelope.signatures.length === 0) {
      throw new Error("it has no id, or no signature");
    }
    if (hex(body.ledgerId) !== context.ledgerId) throw new Error("it is for another ledger");
    return new Request(context, envelope, body, envelope.signatures.length >= body.signers.length);
  } catch (error) {
    const what = `no request of this ledger (${messageOf(error)})`;
    throw new BadArgument("bytes", what, "give request.bytes as they were saved");
  }
}
