/** The records of the ledger in order, each once, from whichever node serves. */
import { create } from "@bufbuild/protobuf";
import { Attempts } from "./caller.js";
import {
  type CheckpointStore,
  filterHash,
  type Progress,
  parseCheckpoint,
  printCheckpoint,
} from "./checkpoint.js";
import { Chunks } from "./chunks.js";
import { abortable, type Context } from "./context.js";
import { ENDS, endOf, jsonOf, type Outcome } from "./done.js";
import { type Effect, EffectNames } from "./effects.js";
import { BadArgument, checkOptions, nearest, Refused, shown, Unavailable } from "./errors.js";
import { Contracts, type SchemaReply } from "./gen/concordat/v1/contracts_pb.js";
import {
  Ledger,
  type WatchEntry,
  type WatchReply,
  type WatchRequest,
  WatchRequestSchema,
} from "./gen/concordat/v1/ledger_pb.js";
import { type Json, parseTold, serializable } from "./json.js";
import { Limit } from "./limit.js";
import { Miss } from "./link.js";
import type { View } from "./listing.js";
import { decodeRecord, type RecordKind } from "./proof/record.js";
import { type Account, accountOf } from "./reads.js";
import { Time } from "./time.js";
import { type IntLike, positionOf } from "./values.js";

type Some<T> = T | readonly T[] | undefined;

/** A record is told if it matches one item of each list; accounts and parties are one list. */
export interface WatchOptions {
  contract?: Some<string>;
  actions?: Some<string>;
  ends?: Some<Outcome["end"]>;
  accounts?: readonly Account[] | undefined;
  parties?: Some<string>;
  /** Where to begin unless the checkpoint says; default 0. */
  fromPosition?: IntLike | undefined;
  /** Of the entry before fromPosition; RECORDS_REPLACED if a recovery has lost it. */
  digest?: Uint8Array | undefined;
  /** Begin at the oldest record if the position was pruned, instead of failing with PRUNED. */
  skipPruned?: boolean | undefined;
  /** A file (Node), or any store. An entry counts as handled when the next one is asked for. */
  checkpoint?: string | CheckpointStore | undefined;
  /** Save it after this many entries, when idle and at the end; default 1. */
  checkpointEvery?: number | undefined;
  /** False omits party, requestId and args, and records that are shown only to their signer. */
  requests?: boolean | undefined;
  /** False leaves the effects empty, so that the entries enter no access log. */
  effects?: boolean | undefined;
  /** False: end behind all that was committed when it began. Default: keep following. */
  follow?: boolean | undefined;
  /** Seconds without any node that serves, until Unavailable; default: the ledger's. */
  timeout?: number | undefined;
  /** Ends the iteration, as closing the ledger does. */
  signal?: AbortSignal | undefined;
}

export interface Entry {
  position: bigint;
  height: bigint;
  time: Time;
  kind: RecordKind;
  contract: string;
  contractVersion: bigint;
  action: string;
  end: Outcome["end"];
  accepted: boolean;
  requestHash: Uint8Array;
  eventIndex: number;
  /** docs/reference/language/execution.md, 10, and cost-and-results.md, 13.3;
   * of the effects, those that the caller may see. */
  outcome: { [name: string]: Json };
  effects: Json[];
  /** The same with named fields. */
  namedEffects: Effect[];
  /** Of the request; empty for a timer, after an erasure, or as far as they are hidden. */
  party: string;
  requestId: Uint8Array;
  args: { [name: string]: Json };
  /** The caller may not read the whole request. */
  requestSifted: boolean;
  erased: boolean;
  /** The caller may read only a part of this decision. */
  sifted: boolean;
  /** The canonical record, and the digest chain after it. */
  record: Uint8Array;
  digest: Uint8Array;
}

const OPTIONS = [
  ...["contract", "actions", "ends", "accounts", "parties", "requests", "effects", "skipPruned"],
  ...["fromPosition", "digest", "checkpoint", "checkpointEvery", "follow", "timeout", "signal"],
];

async function entryOf(told: WatchEntry, names: EffectNames): Promise<Entry> {
  const { position, height, contract, contractVersion, action, requestHash, eventIndex } = told;
  const { kind, digest } = decodeRecord(told.record);
  const { party, requestId, requestSifted, erased } = told;
  const effects = jsonOf<Json[][]>(told.effects) ?? [];
  return serializable({
    ...{ position, height, time: new Time(told.timeNs), kind, contract, contractVersion, action },
    ...{ end: endOf(told.end), accepted: told.end === ENDS.accepted, requestHash, eventIndex },
    outcome: jsonOf<Entry["outcome"]>(told.outcome) ?? {},
    effects,
    namedEffects: serializable(await names.of(told, effects)),
    ...{ party, requestId, requestSifted, erased },
    args: serializable(parseTold(told.args || "{}") as Entry["args"]),
    sifted: told.sifted,
    record: told.record,
    digest,
  });
}

/** On the wire an empty list, or an empty name, matches everything. */
function listOf<T>(given: Some<T>, path: string, fits: (item: T) => boolean): T[] {
  const items = given === undefined ? [] : ([] as T[]).concat(given);
  if (given !== undefined && !(items.length >= 1 && items.length <= 64 && items.every(fits))) {
    throw new BadArgument(
      path,
      `${JSON.stringify(shown(given))} is no filter`,
      "name 1 to 64, or leave it out",
    );
  }
  return items;
}

/** Gives a misspelt name its own kind of error, with a suggestion. */
async function checkNames({ caller, schemas }: Context, contracts: string[], actions: string[]) {
  const known: string[] = [];
  const learn = ({ events }: SchemaReply) => known.push(...events.map(({ name }) => name));
  const stranger = () => actions.find((action) => !known.includes(action));
  for (const one of contracts) learn(await schemas.use(one, (schemaOf) => schemaOf("today")));
  if (contracts.length === 0 || contracts.includes("ledger") || !stranger()) return;
  let pageToken: Uint8Array = new Uint8Array();
  do {
    const page = await caller.call(Contracts.method.list, { pageToken });
    for (const { name, version } of page.contracts) {
      if (contracts.includes(name)) learn(await schemas.ask(name, version, undefined, false));
    }
    pageToken = page.nextPageToken;
  } while (pageToken.length > 0);
  const action = stranger();
  if (action === undefined) return;
  throw new BadArgument(
    "actions",
    `no version of ${contracts.join(" or ")} has an event '${action}'${nearest(action, known)}`,
    `\`concordat contract schema ${contracts[0]}\` shows its events`,
  );
}

async function requestOf(context: Context, options: WatchOptions): Promise<WatchRequest> {
  const isName = (name: string) => typeof name === "string" && name !== "";
  const contracts = listOf(options.contract, "contract", isName);
  const actions = listOf(options.actions, "actions", isName);
  await checkNames(context, contracts, actions);
  const accounts = [];
  for (const account of listOf<Account>(options.accounts, "accounts", Array.isArray)) {
    const { contract, place } = await accountOf(context, account);
    accounts.push(`${contract}/${place}`);
  }
  return create(WatchRequestSchema, {
    untilNow: options.follow === false,
    chunks: true,
    requests: options.requests ?? true,
    omitEffects: options.effects === false,
    skipPruned: options.skipPruned ?? false,
    ...(contracts.length === 1 ? { contract: contracts[0] ?? "" } : { contracts }),
    actions,
    ends: listOf(options.ends, "ends", (end) => isName(end) && Object.hasOwn(ENDS, end)).map(
      (end) => ENDS[end],
    ),
    parties: listOf(options.parties, "parties", isName),
    accounts,
  });
}

function startOf({ fromPosition, digest: given }: WatchOptions): Progress {
  const next = positionOf(fromPosition ?? 0, "fromPosition");
  const digest = Uint8Array.from(given ?? []);
  if (digest.length !== 0 && digest.length !== 32) {
    throw new BadArgument("digest", `32 bytes expected, not ${digest.length}`, "give entry.digest");
  }
  if (digest.length > 0 && next === 0n) {
    const remedy = "give fromPosition: entry.position + 1n with it";
    throw new BadArgument("digest", "no record comes before position 0", remedy);
  }
  return { next, digest };
}

/** The replies of node after node, each from where `progress` stands when it is asked. */
async function* replies(
  { caller }: Context,
  request: WatchRequest,
  progress: Progress,
  seconds: number,
  wanted: Limit,
): AsyncGenerator<WatchReply, void> {
  // A node tells what it has, which may be less than was committed.
  const listed = request.untilNow && (await caller.call(Contracts.method.list, { pageSize: 1 }));
  const end = listed ? (listed.at?.size ?? 0n) : undefined;
  const attempts = new Attempts(caller, seconds, wanted);
  const start = progress.next;
  for (;;) {
    const { link } = caller;
    const input = { ...request, fromPosition: progress.next, digest: progress.digest };
    const limit = new Limit(Infinity, wanted);
    const chunks = new Chunks();
    let served = false;
    try {
      for await (const reply of link.call(Ledger.method.watch, input, limit)) {
        chunks.complete(reply as WatchReply);
        served = true;
        await caller.nodes.answered?.(link);
        yield reply as WatchReply;
      }
      if (end === undefined) throw new Miss("it has ended the stream");
      if (progress.next === start && start > end) {
        // Nodes below revision 2 accept it.
        const what = `fromPosition: ${start} is beyond the end of the ledger, which has ${end} records`;
        throw new Refused("BAD_REQUEST", what, "watch from an earlier position");
      }
      if (progress.next >= end) return;
      served = false;
      throw new Miss("it is behind the other nodes");
    } catch (error) {
      if (served) attempts.served();
      await attempts.missed(link, error);
    } finally {
      limit.end();
    }
  }
}

export async function* watch(
  context: Context,
  options: WatchOptions,
  view: View,
): AsyncGenerator<Entry, void> {
  checkOptions(options, OPTIONS);
  const { checkpoint, signal, timeout = context.caller.seconds } = options;
  const store = typeof checkpoint === "string" ? context.checkpointFile(checkpoint) : checkpoint;
  if (store !== undefined && ![store?.load, store?.save].every((f) => typeof f === "function")) {
    throw new BadArgument("checkpoint", "this is no store", "give a path, or load() and save()");
  }
  const saved = await store?.load();
  const where = store === checkpoint ? "checkpoint" : `${checkpoint}`;
  const progress =
    saved === undefined || saved === null
      ? startOf(options)
      : parseCheckpoint(saved, context.ledgerId, where);
  const request = await requestOf(context, options);
  // A page that is served by plain HTTP can watch with a token, but has no SHA-256.
  const filter = store && (await filterHash(request).catch(() => undefined));
  let unsaved = 0;
  const save = async () => {
    if (unsaved === 0) return;
    unsaved = 0;
    await store?.save(printCheckpoint(context.ledgerId, progress));
  };
  const reach = async (next: bigint, digest: Uint8Array) => {
    Object.assign(progress, { next, digest, filter });
    if (++unsaved >= (options.checkpointEvery ?? 1)) await save();
  };
  if (filter && progress.filter && progress.filter !== filter) {
    throw new BadArgument(
      "checkpoint",
      `${where} was written by a watch with another filter`,
      `give each filter its own checkpoint, and start a new one at position ${progress.next} ` +
        "to go on from there",
    );
  }
  const wanted = new Limit(Infinity, context.caller.open);
  const stop = () => wanted.abort("the watch was ended");
  signal?.addEventListener("abort", stop);
  if (signal?.aborted) stop();
  const names = new EffectNames(abortable(context, options).schemas);
  try {
    for await (const reply of replies(context, request, progress, timeout, wanted)) {
      view.sifted ||= reply.sifted;
      for (const told of reply.entries) {
        const entry = await entryOf(told, names);
        if (wanted.signal.aborted) return;
        const [next, digest] = [entry.position + 1n, entry.digest.slice()];
        yield entry;
        await reach(next, digest);
      }
      const { nextPosition, digest } = reply;
      const gainsDigest = nextPosition === progress.next && digest.length > progress.digest.length;
      if (nextPosition > progress.next || gainsDigest) await reach(nextPosition, digest);
      if (reply.entries.length === 0 || nextPosition >= reply.size) await save();
    }
  } catch (error) {
    const ended = error instanceof Unavailable || error === signal?.reason;
    if (!(wanted.signal.aborted && ended)) throw error;
  } finally {
    signal?.removeEventListener("abort", stop);
    wanted.end();
    await save();
  }
}
