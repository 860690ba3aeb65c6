/** Asking for something, and showing that it comes, that it failed, or what it is. */
import { QueryObserver } from "@tanstack/query-core";
import type { ComponentChildren } from "preact";
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { cache, LIVE, onUpdate, SCREEN } from "./cache";
import { Notice } from "./layout";
import { ledgerSize } from "./live";
import { isOutage, noteOutage, RETRY_MS } from "./outage";
import { Details, Problem } from "./problem";
import { currentVisit, isKeyRefused, signOut } from "./visit";
import { t } from "./words";

export interface Load<T> {
  state: "loading" | "failed" | "ready";
  value?: T;
  error?: unknown;
  /** Asks again; what is shown stays until the answer is there. */
  again(): void;
}

const RETRY_MAX_MS = 30_000;

let questions = 0;

function useQuery<T>(
  kind: string[],
  ask: (before: T | undefined) => Promise<T>,
  inputs: readonly unknown[],
): Load<T> {
  const queryKey = useMemo(() => [...kind, ++questions], inputs);
  const latest = useRef(ask);
  latest.current = ask;
  const [answer, setAnswer] = useState<Omit<Load<T>, "again"> & { to: unknown }>();
  async function queryFn(): Promise<{ value: T }> {
    const asker = currentVisit();
    try {
      return { value: await latest.current(cache.getQueryData<{ value: T }>(queryKey)?.value) };
    } catch (error) {
      if (isKeyRefused(error) && asker?.signer && asker === currentVisit()) void signOut(error);
      throw error;
    }
  }
  useEffect(() => {
    const observer = new QueryObserver(cache, { queryKey, queryFn, gcTime: 0 });
    let retry: ReturnType<typeof setTimeout> | undefined;
    let pauseMs = RETRY_MS;
    const unsubscribe = observer.subscribe(({ isFetching, isError, data, error }) => {
      clearTimeout(retry);
      if (isFetching || !(isError || data)) return;
      const isAway = isError && isOutage(error);
      if (isAway) retry = setTimeout(() => observer.refetch(), pauseMs);
      pauseMs = isAway ? Math.min(2 * pauseMs, RETRY_MAX_MS) : RETRY_MS;
      // The last answer stays, and with it what she has typed; the notice says that it is old.
      const isKept = isAway && data !== undefined;
      noteOutage(queryKey, isKept);
      const to = queryKey;
      const hasFailed = isError && !isKept;
      setAnswer(hasFailed ? { to, state: "failed", error } : { to, state: "ready", ...data });
    });
    return () => {
      unsubscribe();
      clearTimeout(retry);
      noteOutage(queryKey, false);
    };
  }, [queryKey]);
  // An answer that is under way may predate what she has just done.
  const again = () =>
    void cache.cancelQueries({ queryKey }).then(() => cache.refetchQueries({ queryKey }));
  return answer?.to === queryKey ? { ...answer, again } : { state: "loading", again };
}

/** Asks again after an outage and when `inputs` change. Never shows another question's answer. */
export function useLoad<T>(ask: () => Promise<T>, inputs: readonly unknown[]): Load<T> {
  return useQuery([SCREEN, "once"], () => ask(), inputs);
}

/** Also asks again when the ledger changes; `before` is the last answer. Not for a form's data. */
export function useLive<T>(
  ask: (before: T | undefined) => Promise<T>,
  inputs: readonly unknown[],
): Load<T> {
  return useQuery(LIVE, (before: T | undefined) => ledgerSize().then(() => ask(before)), inputs);
}

/** Renders again when an entry of the cache under this first key gets a value. */
export function useUpdates(first: string): void {
  const [, render] = useState({});
  useLayoutEffect(() => onUpdate(first, () => render({})), [first]);
}

/** For what shows a part while the rest is unavailable, and so does not fail. */
export function useRecovery(askAgain: () => void): void {
  useEffect(() => {
    addEventListener("recovered", askAgain);
    return () => removeEventListener("recovered", askAgain);
  }, [askAgain]);
}

export function Waiting({ text = t("shell.loading") }: { text?: string }) {
  return (
    <p class="waiting" role="status">
      {text} {navigator.onLine || t("shell.offline")}
    </p>
  );
}

export function Loaded<T>(props: {
  load: Load<T>;
  waiting?: string;
  children: (value: T) => ComponentChildren;
}) {
  const { state, value, error, again } = props.load;
  if (state === "loading") return <Waiting text={props.waiting} />;
  if (state === "ready") return <>{props.children(value as T)}</>;
  return (
    <Problem error={error}>
      <button type="button" onClick={again}>
        {t("shell.again")}
      </button>
    </Problem>
  );
}

/**
 * For what shows nothing unless there is something to tell. Without this, a failed load would look
 * like "all is well".
 */
export function Incomplete({ load, text }: { load: Load<unknown>; text?: string }) {
  if (load.state !== "failed") return null;
  return (
    <Notice tone="warn" live="status">
      <p>{text ?? t("shell.incomplete")}</p>
      <Details error={load.error} />
      <button type="button" onClick={load.again}>
        {t("shell.again")}
      </button>
    </Notice>
  );
}

/** The first `most` of a list of the library. */
export async function gather<T>(items: AsyncIterable<T>, most = Infinity): Promise<T[]> {
  const all: T[] = [];
  for await (const item of items) if (all.push(item) >= most) break;
  return all;
}
