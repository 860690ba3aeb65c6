/** A list that this browser derives from the ledger's records and keeps between visits. */
import { type Entry, Refused, type WatchOptions } from "concordat";
import { recall } from "./store";
import { visit } from "./visit";

export interface Mirror<T> {
  items: T[];
  next: bigint;
  /** Of the record before `next`. Without it, a recovery that lost records would go unnoticed. */
  digest?: Uint8Array;
}

/** Applies new records to the stored list, or rebuilds it after a recovery. The caller stores it. */
export async function catchUp<T>(
  name: string,
  filter: WatchOptions,
  apply: (items: T[], entry: Entry) => void,
): Promise<Mirror<T>> {
  async function advance(mirror: Mirror<T>): Promise<Mirror<T>> {
    const from = { fromPosition: mirror.next, digest: mirror.digest, follow: false };
    for await (const entry of visit().ledger.watch({ ...filter, ...from, requests: false })) {
      apply(mirror.items, entry);
      mirror.next = entry.position + 1n;
      mirror.digest = entry.digest;
    }
    return mirror;
  }
  const stored = await recall<Mirror<T>>(name);
  try {
    if (stored?.digest) return await advance(stored);
  } catch (error) {
    if (!(error instanceof Refused && error.reason === "RECORDS_REPLACED")) throw error;
  }
  return advance({ items: [], next: 0n });
}
