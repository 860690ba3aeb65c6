/** The one cache of what the pages have read. Nothing in it outlasts a visit. */
import { QueryClient } from "@tanstack/query-core";

export const cache = new QueryClient({
  defaultOptions: {
    queries: {
      // The library already goes from node to node, and says when none answers.
      retry: false,
      networkMode: "always",
      staleTime: Infinity,
      gcTime: Infinity,
      structuralSharing: false,
    },
  },
});

/** What was read in part is outdated too. */
function askAgain(): void {
  noteChange();
  void cache.refetchQueries(
    { type: "active", predicate: ({ state }) => state.status === "error" },
    { cancelRefetch: false },
  );
}

for (const event of ["online", "recovered"]) addEventListener(event, askAgain);

/** The first part of the keys of `useLoad` and `useLive`, which end with their components. */
export const SCREEN = "screen";
export const LIVE = [SCREEN, "live"];
const CURRENT_KEPT_MS = 60_000;

addEventListener("visit", () =>
  cache.removeQueries({ predicate: ({ queryKey }) => queryKey[0] !== SCREEN }),
);

let changes = 0;

/** How often the ledger was seen to change. */
export const changeCount = (): number => changes;

/** Outdates every `current` result, including those that are still under way. */
export function noteChange(): void {
  changes++;
}

type Key = (string | number)[];

/** Reads once for all callers, for the rest of the visit or for `staleTime` milliseconds. */
export function cached<T>(key: Key, read: () => Promise<T>, staleTime = Infinity): Promise<T> {
  return cache.fetchQuery({ queryKey: key, queryFn: read, staleTime });
}

/** Reads once for all callers. The key names the state that it reads; old entries expire. */
export async function versioned<T>(
  key: Key,
  read: () => Promise<T>,
  staleTime = Infinity,
): Promise<T> {
  const queryKey = ["current", ...key];
  const queryFn = async () => ({ value: await read() }); // the cache refuses undefined
  return (await cache.fetchQuery({ queryKey, queryFn, staleTime, gcTime: CURRENT_KEPT_MS })).value;
}

/** Reads once for all callers, until the ledger changes or for `staleTime` milliseconds. */
export function current<T>(key: Key, read: () => Promise<T>, staleTime = Infinity): Promise<T> {
  return versioned([changes, ...key], read, staleTime);
}

let screens = 0;

addEventListener("hashchange", () => screens++);

/** Like `current`, for what can also change without a record: the next screen reads it again. */
export function oncePerScreen<T>(key: Key, read: () => Promise<T>): Promise<T> {
  return current([...key, screens], read);
}

/** Calls `changed` when an entry under this first key gets a value. Returns the way to stop. */
export function onUpdate(first: string, changed: () => void): () => void {
  return cache.getQueryCache().subscribe((event) => {
    const hasValue = event.type === "updated" && event.action.type === "success";
    if (hasValue && event.query.queryKey[0] === first) changed();
  });
}
