/** Reloads a page's data when its contracts get new records. */
import { useEffect, useMemo } from "preact/hooks";
import { type Load, useLoad } from "../shell/load";
import { visit } from "../shell/visit";

const TICK_MS = 250;
/** Deadlines pass and read rights change without a record that the reader sees. */
const MAX_AGE_MS = 60_000;
const RECONNECT_MS = 3000;

let clockOffsetMs = 0;

/** By the node's clock, as of the last ledgerSize(): a device's clock may be wrong. */
export const ledgerNow = (): Date => new Date(Date.now() + clockOffsetMs);

export async function ledgerSize(): Promise<bigint> {
  const { at, clockNs } = await visit().ledger.status();
  if (clockNs > 0n) clockOffsetMs = Number(clockNs / 1_000_000n) - Date.now();
  return at?.size ?? 0n;
}

interface Progress {
  /** The ledger's size before the latest load. */
  loaded?: bigint;
  /** The position after the latest record of the watch. */
  seen: bigint;
  /** A slow page pauses for as long as its load took. */
  idleAt: number;
}

/** Returns the function that stops it. A hidden tab holds no connection. */
function follow(contract: string[], progress: Progress, reload: () => void): () => void {
  const { ledger } = visit();
  let watching: AbortController | undefined;
  async function watch({ signal }: AbortController): Promise<void> {
    const filter = { contract, fromPosition: progress.loaded, requests: false, signal };
    try {
      for await (const { position } of ledger.watch(filter)) progress.seen = position + 1n;
    } catch {
      await new Promise((resolve) => setTimeout(resolve, RECONNECT_MS)); // a reload reports it
    }
    watching = undefined;
  }
  const timer = setInterval(() => {
    if (document.hidden || progress.loaded === undefined) return watching?.abort();
    if (watching === undefined && contract.length > 0) {
      watching = new AbortController();
      void watch(watching);
    }
    const idle = performance.now() - progress.idleAt;
    if (idle < (progress.seen > progress.loaded ? 0 : MAX_AGE_MS)) return;
    Object.assign(progress, { idleAt: Infinity, seen: 0n });
    reload();
  }, TICK_MS);
  return () => {
    clearInterval(timer);
    watching?.abort();
  };
}

export function useLive<T>(contracts: string[], ask: () => Promise<T>, inputs: unknown[]): Load<T> {
  const progress = useMemo((): Progress => ({ seen: 0n, idleAt: Infinity }), inputs);
  const load = useLoad(async () => {
    const began = performance.now();
    progress.idleAt = Infinity;
    try {
      progress.loaded = await ledgerSize();
      return await ask();
    } finally {
      progress.idleAt = 2 * performance.now() - began;
    }
  }, [progress]);
  useEffect(() => follow(contracts, progress, load.again), [progress]);
  return load;
}
