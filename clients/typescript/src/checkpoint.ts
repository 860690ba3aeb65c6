/** Where a watch goes on: {"ledger_id": hex, "next_position": N, "digest": hex or ""}. */
import { fromHex, hex } from "./bytes.js";
import { messageOf, ProfileError } from "./errors.js";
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
  /** Of the record before `next`; empty if that one was not seen. */
  digest: Uint8Array;
}

/** A checkpoint in localStorage or sessionStorage. */
export function storageCheckpoint(
  storage: { getItem(key: string): string | null; setItem(key: string, value: string): void },
  key: string,
): CheckpointStore {
  return { load: () => storage.getItem(key), save: (text) => storage.setItem(key, text) };
}

export function printCheckpoint(ledgerId: string, { next, digest }: Progress): string {
  return `{"ledger_id": "${ledgerId}", "next_position": ${next}, "digest": "${hex(digest)}"}\n`;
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
    return { next, digest };
  } catch (error) {
    const remedy = "name another checkpoint, or remove it to begin anew";
    throw new ProfileError(`${where}: no checkpoint of this ledger (${messageOf(error)})`, remedy);
  }
}
