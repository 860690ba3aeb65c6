/**
 * An outage is never an answer: what fails because of one is not kept and not replaced by a
 * default, but asked again. The window gets "outage" when one begins, and "recovered" at its end.
 */
import { Unavailable } from "concordat";

/** Longer than an election of a leader usually takes. */
const PATIENCE_MS = 2500;
export const RETRY_MS = 2000;

export const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

/** Whether asking again may help. */
export function isOutage(error: unknown): boolean {
  return error instanceof Unavailable || (error instanceof Error && isOutage(error.cause));
}

/** For `catch`: the fallback stands in for any failure but an outage. */
export function orElse<T>(fallback: T): (error: unknown) => T {
  return (error) => {
    if (isOutage(error)) throw error;
    return fallback;
  };
}

const waiters = new Set<unknown>();

export const isOutageOn = (): boolean => waiters.size > 0;

/** The outage lasts for as long as anything waits for its end. */
export function noteOutage(waiter: unknown, waits: boolean): void {
  const wasOn = isOutageOn();
  if (waits) waiters.add(waiter);
  else waiters.delete(waiter);
  if (wasOn !== isOutageOn()) dispatchEvent(new Event(wasOn ? "recovered" : "outage"));
}

/** For calls that are quick unless no node serves: the library would try for 30 s in silence. */
export async function outageIfSlow<T>(work: Promise<T>): Promise<T> {
  const timer = setTimeout(() => noteOutage(work, true), PATIENCE_MS);
  try {
    return await work;
  } finally {
    clearTimeout(timer);
    noteOutage(work, false);
  }
}

/** Repeats the work until it ends otherwise than by an outage. */
export async function outlast<T>(work: () => Promise<T>): Promise<T> {
  try {
    for (;;) {
      try {
        return await work();
      } catch (error) {
        if (!isOutage(error)) throw error;
      }
      noteOutage(work, true);
      await sleep(RETRY_MS);
    }
  } finally {
    noteOutage(work, false);
  }
}
