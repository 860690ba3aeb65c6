/** Where a watch goes on (docs/how-to/use/watch-the-ledger.md). */
import { compare, fromHex, hex, utf8 } from "./bytes.js";
import { sha256 } from "./crypto.js";
import { checkTypes, messageOf, ProfileError } from "./errors.js";
import type { WatchRequest } from "./gen/concordat/v1/ledger_pb.js";
import { isObject, parseJson } from "./json.js";
import { integerOf } from "./values.js";

/** Keeps one text: in a file, in IndexedDB, in the database that the entries go to. */
export interface CheckpointStore {
  /** Null or undefined while nothing was saved. */
  load(): string | null | undefined | Promise<string | null | undefined>;
  save(checkpoint: string): unknown;
}

export interface Progress {
  next: bigint;
  /** Of the record before `next`; empty if that is not known. */
  digest: Uint8Array;
  /** The hash of the watch's filter; older checkpoints have none. */
  filter?: unknown;
}

export async function filterHash(request: WatchRequest): Promise<string> {
  const { actions: action, ends: end, accounts: account, parties: party } = request;
  const contract = [request.contract, ...request.contracts].filter(Boolean);
  const lines = Object.entries({ contract, action, end, account, party }).flatMap(([kind, items]) =>
    items.map((item) => `${kind} ${item}\n`),
  );
  return hex(await sha256(...[...new Set(lines)].map(utf8).sort(compare)));
}

/** A checkpoint in localStorage or sessionStorage. */
export function storageCheckpoint(
  storage: { getItem(key: string): string | null; setItem(key: string, value: string): void },
  key: string,
): CheckpointStore {
  checkTypes({ storage, key });
  return { load: () => storage.getItem(key), save: (text) => storage.setItem(key, text) };
}

export function printCheckpoint(ledgerId: string, { next, digest, filter }: Progress): string {
  const place = `"next_position": ${next}, "digest": "${hex(digest)}"`;
  return `{"ledger_id": "${ledgerId}", ${place}${filter ? `, "filter": "${filter}"` : ""}}\n`;
}

export function parseCheckpoint(text: string, ledgerId: string, where: string): Progress {
  try {
    const saved = parseJson(text);
    if (!isObject(saved)) throw new Error("it is no JSON object");
    const [next, digest] = [integerOf(saved.next_position), fromHex(saved.digest)];
    if (next === undefined || next < 0n || next >= 2n ** 63n)
      throw new Error("it has no next_position");
    if (digest?.length !== 0 && digest?.length !== 32) throw new Error("it has no digest");
    if (`${saved.ledger_id}`.toLowerCase() !== ledgerId) throw new Error("it is another ledger's");
    return { next, digest, filter: saved.filter };
  } catch (error) {
    const remedy = "name another checkpoint, or remove it to start over";
    throw new ProfileError(`${where}: no checkpoint of this ledger (${messageOf(error)})`, remedy);
  }
}
