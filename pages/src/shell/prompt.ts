/** The browser's passkey prompt. It allows one at a time, and leaves an unanswered one open. */
import { useLayoutEffect, useState } from "preact/hooks";

/** The least that WebAuthn recommends, for those who need time to find their key. */
const TIMEOUT_MS = 300_000;

let open: { stop: AbortController; closed: Promise<unknown>; address: string } | undefined;

export function cancelPrompt(): void {
  open?.stop.abort();
}

addEventListener("hashchange", () => open?.address === location.hash || cancelPrompt());

/** Aborts the prompt before it. `ask` must hand the signal to the browser. */
export async function showPrompt<T>(ask: (signal: AbortSignal) => Promise<T>): Promise<T> {
  while (open) {
    cancelPrompt();
    await open.closed;
  }
  const stop = new AbortController();
  const timer = setTimeout(() => stop.abort(), TIMEOUT_MS);
  // A password manager's extension may ignore the signal.
  const answer = new Promise<T>((resolve, reject) => {
    stop.signal.onabort = () => reject(stop.signal.reason);
    ask(stop.signal).then(resolve, reject);
  });
  function close(): void {
    clearTimeout(timer);
    open = undefined;
    dispatchEvent(new Event("prompt"));
  }
  open = { stop, closed: answer.then(close, close), address: location.hash };
  dispatchEvent(new Event("prompt"));
  return answer;
}

export function useIsPromptOpen(): boolean {
  const [, render] = useState({});
  useLayoutEffect(() => {
    const changed = () => render({});
    addEventListener("prompt", changed);
    return () => removeEventListener("prompt", changed);
  }, []);
  return open !== undefined;
}
