/** Asking for something, and showing that it comes, that it failed, or what it is. */
import type { ComponentChildren } from "preact";
import { useEffect, useLayoutEffect, useMemo, useState } from "preact/hooks";
import { Problem } from "./problem";
import { currentVisit, isKeyRefused, signOut } from "./visit";
import { t } from "./words";

export interface Load<T> {
  state: "loading" | "failed" | "ready";
  value?: T;
  error?: unknown;
  /** Asks again; what is shown stays until the answer is there. */
  again(): void;
}

/** Asks again when one of `inputs` changes, and never shows the answer to another question. */
export function useLoad<T>(ask: () => Promise<T>, inputs: readonly unknown[]): Load<T> {
  const question = useMemo(() => ({}), inputs);
  const [round, setRound] = useState(0);
  const [answer, setAnswer] = useState<Omit<Load<T>, "again"> & { question: object }>();
  useEffect(() => {
    let wanted = true;
    const asker = currentVisit();
    ask().then(
      (value) => wanted && setAnswer({ question, state: "ready", value }),
      (error) => {
        if (wanted) setAnswer({ question, state: "failed", error });
        if (isKeyRefused(error) && asker?.signer && asker === currentVisit()) void signOut(error);
      },
    );
    return () => {
      wanted = false;
    };
  }, [question, round]);
  const again = () => setRound((before) => before + 1);
  useLayoutEffect(() => {
    if (answer?.state !== "failed") return;
    addEventListener("online", again);
    return () => removeEventListener("online", again);
  }, [answer]);
  return answer?.question === question ? { ...answer, again } : { state: "loading", again };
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

/** The first `most` of a list of the library. */
export async function gather<T>(items: AsyncIterable<T>, most = Infinity): Promise<T[]> {
  const all: T[] = [];
  for await (const item of items) if (all.push(item) >= most) break;
  return all;
}
