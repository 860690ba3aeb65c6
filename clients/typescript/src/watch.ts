/** The records of the ledger in order, each once, from whichever node serves. */
import { create } from "@bufbuild/protobuf";
import { Attempts, checkRevision } from "./caller.js";
import {
  type CheckpointStore,
  type Progress,
  parseCheckpoint,
  printCheckpoint,
} from "./checkpoint.js";
import type { Context } from "./context.js";
import { ENDS, endOf, jsonOf, type Outcome } from "./done.js";
import { BadArgument, checkOptions, nearest, Unavailable } from "./errors.js";
import { Contracts, type SchemaReply } from "./gen/concordat/v1/contracts_pb.js";
import {
  Ledger,
  type WatchEntry,
  type WatchReply,
  type WatchRequest,
  WatchRequestSchema,
} from "./gen/concordat/v1/ledger_pb.js";
import type { Json } from "./json.js";
import { Limit } from "./limit.js";
import { Miss } from "./link.js";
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
  /** A file (Node), or any store. An entry counts as handled when the next one is asked for. */
  checkpoint?: string | CheckpointStore | undefined;
  /** False: end behind all that was committed when it began. Default: go on for ever. */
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
  /** docs/RULES.md, 10 and 13.3; of the effects, those that the caller may see. */
  outcome: { [name: string]: Json };
  effects: Json[];
  /** The canonical record, and the digest chain after it. */
  record: Uint8Array;
  digest: Uint8Array;
}

const OPTIONS = [
  ...["contract", "actions", "ends", "accounts", "parties"],
  ...["fromPosition", "checkpoint", "follow", "timeout", "signal"],
];

function entryOf(told: WatchEntry): Entry {
  const { position, height, contract, contractVersion, action, requestHash, eventIndex } = told;
  const { kind, digest } = decodeRecord(told.record);
  return {
    ...{ position, height, time: new Time(told.timeNs), kind, contract, contractVersion, action },
    ...{ end: endOf(told.end), accepted: told.end === ENDS.accepted, requestHash, eventIndex },
    outcome: jsonOf<Entry["outcome"]>(told.outcome) ?? {},
    effects: jsonOf<Json[]>(told.effects) ?? [],
    record: told.record,
    digest,
  };
}

/** On the wire an empty list, or an empty name, matches everything. */
function listOf<T>(given: Some<T>, path: string, fits: (item: T) => boolean): T[] {
  const items = given === undefined ? [] : ([] as T[]).concat(given);
  if (given !== undefined && !(items.length >= 1 && items.length <= 64 && items.every(fits))) {
    throw new BadArgument(
      path,
      `${JSON.stringify(`${given}`)} is no filter`,
      "name 1 to 64, or leave it out",
    );
  }
  return items;
}

/** A misspelt one would be waited for in silence, while the checkpoint moves on. */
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
    ...(contracts.length === 1 ? { contract: contracts[0] ?? "" } : { contracts }),
    actions,
    ends: listOf(options.ends, "ends", (end) => Object.hasOwn(ENDS, end)).map((end) => ENDS[end]),
    parties: listOf(options.parties, "parties", isName),
    accounts,
  });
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
  for (;;) {
    const { link } = caller;
    const input = { ...request, fromPosition: progress.next, digest: progress.digest };
    const limit = new Limit(Infinity, wanted);
    let served = false;
    try {
      for await (const reply of link.call(Ledger.method.watch, input, limit)) {
        checkRevision(input, reply);
        served = true;
        await caller.nodes.answered?.(link);
        yield reply as WatchReply;
      }
      if (end === undefined) throw new Miss("it has ended the stream");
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

export async function* watch(context: Context, options: WatchOptions): AsyncGenerator<Entry, void> {
  checkOptions(options, OPTIONS);
  const { checkpoint, signal, timeout = context.caller.seconds } = options;
  const store = typeof checkpoint === "string" ? context.checkpointFile(checkpoint) : checkpoint;
  if (store !== undefined && ![store?.load, store?.save].every((f) => typeof f === "function")) {
    throw new BadArgument("checkpoint", "this is no store", "give a path, or load() and save()");
  }
  if (signal !== undefined && typeof signal?.addEventListener !== "function") {
    throw new BadArgument("signal", "this is no AbortSignal", "give the controller's .signal");
  }
  const saved = await store?.load();
  const progress =
    saved === undefined || saved === null
      ? { next: positionOf(options.fromPosition ?? 0, "fromPosition"), digest: new Uint8Array() }
      : parseCheckpoint(
          saved,
          context.ledgerId,
          store === checkpoint ? "checkpoint" : `${checkpoint}`,
        );
  const reach = async (next: bigint, digest: Uint8Array) => {
    Object.assign(progress, { next, digest });
    await store?.save(printCheckpoint(context.ledgerId, progress));
  };
  const request = await requestOf(context, options);
  const wanted = new Limit(Infinity, context.caller.open);
  const stop = () => wanted.abort("the watch was ended");
  signal?.addEventListener("abort", stop);
  if (signal?.aborted) stop();
  try {
    for await (const reply of replies(context, request, progress, timeout, wanted)) {
      for (const entry of reply.entries.map(entryOf)) {
        if (wanted.signal.aborted) return;
        const [next, digest] = [entry.position + 1n, entry.digest.slice()];
        yield entry;
        await reach(next, digest);
      }
      if (reply.nextPosition > progress.next) await reach(reply.nextPosition, new Uint8Array());
    }
  } catch (error) {
    if (!(wanted.signal.aborted && error instanceof Unavailable)) throw error;
  } finally {
    signal?.removeEventListener("abort", stop);
    wanted.end();
  }
}
