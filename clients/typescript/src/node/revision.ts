/** Orders a ledger's changes. A recovery from a backup reuses heights, so the epoch comes first. */
export interface Revision {
  epoch: number;
  height: number | bigint;
}

export const GENESIS: Revision = { epoch: 1, height: 0 };

export function isLater(a: Revision, b: Revision = GENESIS): boolean {
  return a.height > 0 && (a.epoch === b.epoch ? a.height > b.height : a.epoch > b.epoch);
}

export function latest(a: Revision, b: Revision): Revision {
  return isLater(b, a) ? b : a;
}
