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
import { BadArgument, checkOptions, Unavailable } from "./errors.js";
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
  /** False: end behind what is recorded now. Default: go on for ever. */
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

async function requestOf(context: Context, options: WatchOptions): Promise<WatchRequest> {
  const isName = (name: string) => typeof name === "string" && name !== "";
  const contracts = listOf(options.contract, "contract", isName);
  const accounts = [];
  for (const account of listOf<Account>(options.accounts, "accounts", Array.isArray)) {
    const { contract, place } = await accountOf(context, account);
    accounts.push(`${contract}/${place}`);
  }
  return create(WatchRequestSchema, {
    untilNow: options.follow === false,
    ...(contracts.length === 1 ? { contract: contracts[0] ?? "" } : { contracts }),
    actions: listOf(options.actions, "actions", isName),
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
      if (request.untilNow) return;
      throw new Miss("it has ended the stream");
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
