/** Keeps screens current while records arrive. */
import type { Entry, WatchOptions } from "concordat";
import { Contracts } from "concordat/proto/contracts";
import { useEffect, useState } from "preact/hooks";
import { type Load, useLoad } from "../shell/load";
import { visit } from "../shell/visit";

const ACTIVITY = "my-activity";
const RETRY_MS = 2000;
const OUTAGE_SECONDS = 10;
/** An import writes thousands of records, which must not each cause a reload. */
const SETTLE_MS = 300;

export async function ledgerSize(): Promise<bigint> {
  return (await visit().ledger.call(Contracts.method.list, { pageSize: 1 })).at?.size ?? 0n;
}

function useIsVisible(): boolean {
  const [isVisible, setVisible] = useState(!document.hidden);
  useEffect(() => {
    const changed = () => setVisible(!document.hidden);
    document.addEventListener("visibilitychange", changed);
    return () => document.removeEventListener("visibilitychange", changed);
  }, []);
  return isVisible;
}

/**
 * Delivers each record once, from `fromPosition` or else from now, and returns the error while no
 * node serves. A hidden tab pauses, since browsers allow only six HTTP/1.1 connections per host.
 */
export function useFollow(filter: WatchOptions, onEntry: (entry: Entry) => void): unknown {
  const [next] = useState<WatchOptions>({ ...filter, timeout: OUTAGE_SECONDS });
  const [error, setError] = useState<unknown>();
  const isVisible = useIsVisible();
  async function follow(signal: AbortSignal): Promise<void> {
    const size = await ledgerSize();
    next.fromPosition ??= size;
    setError(undefined);
    for await (const entry of visit().ledger.watch({ ...next, signal })) {
      Object.assign(next, { fromPosition: entry.position + 1n, digest: entry.digest });
      onEntry(entry);
    }
  }
  async function retry(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await follow(signal).catch(setError);
      await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
    }
  }
  useEffect(() => {
    const stop = new AbortController();
    if (isVisible) void retry(stop.signal);
    return () => stop.abort();
  }, [isVisible]);
  return error;
}

/** While it is mounted, the visitor's new records refresh every `useLiveLoad`. */
export function Activity({ before }: { before(): Promise<unknown> }) {
  const [count, setCount] = useState(0);
  useFollow({ parties: visit().party, requests: false }, () => setCount((old) => old + 1));
  useEffect(() => {
    if (count === 0) return;
    const announce = () => dispatchEvent(new Event(ACTIVITY));
    const timer = setTimeout(() => before().then(announce, announce), SETTLE_MS);
    return () => clearTimeout(timer);
  }, [count]);
  return null;
}

export function useLiveLoad<T>(ask: () => Promise<T>, inputs: readonly unknown[]): Load<T> {
  const load = useLoad(ask, inputs);
  useEffect(() => {
    addEventListener(ACTIVITY, load.again);
    return () => removeEventListener(ACTIVITY, load.again);
  }, []);
  return load;
}
