/** Which contracts the institutions have paused, and which are in the grace period after a pause. */
import { contractVersions, ledgerNow } from "./live";

export type Pause = { since: Date } | { graceEnd: Date };

/** From Unix seconds, where 0 means none. */
export function pauseOf(sinceS: number, graceEndS: number): Pause | undefined {
  if (sinceS > 0) return { since: new Date(sinceS * 1000) };
  return graceEndS * 1000 > +ledgerNow() ? { graceEnd: new Date(graceEndS * 1000) } : undefined;
}

/** By contract. */
export async function loadPauses(): Promise<Map<string, Pause>> {
  const pauses = new Map<string, Pause>();
  for (const { name, pausedSinceS, graceEndS } of await contractVersions()) {
    const pause = pauseOf(Number(pausedSinceS), Number(graceEndS));
    if (pause) pauses.set(name, pause);
  }
  return pauses;
}

/**
 * During a pause and its grace period, when the outage began. A deadline that was open then may
 * still be met, so a page offers the action and lets the dry run decide.
 */
export async function deadlinesAsOf(contract: string): Promise<Date | undefined> {
  const found = (await contractVersions()).find(({ name }) => name === contract);
  const isExtended = found && pauseOf(Number(found.pausedSinceS), Number(found.graceEndS));
  return isExtended && new Date(Number(found.outageBeginS) * 1000);
}
