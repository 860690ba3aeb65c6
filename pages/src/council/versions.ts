/** Which deployed versions of a contract are still to come. */
import type { Contract } from "concordat/proto/contracts";

/** As for `concordat contract list`: a later date can wait. */
const HORIZON_DAYS = 731;

export interface Pending {
  day: number;
  /** It lacks the changes of a newer version with an earlier date, which would end on its day. */
  outdated: boolean;
}

/** In order of date. The contract's first day is left out: there is nothing to return to. */
export function pendingVersions(all: Contract[], contract: string, today: number): Pending[] {
  const versions = all.filter(({ name }) => name === contract);
  const days = [...new Set(versions.map(({ effectiveDate }) => effectiveDate))];
  const isOutdated = (day: number) =>
    versions.findLast(({ effectiveDate }) => effectiveDate <= day)?.effectiveDate !== day;
  return days
    .sort((a, b) => a - b)
    .filter((day, index) => index > 0 && day > today)
    .map((day) => ({ day, outdated: day <= today + HORIZON_DAYS && isOutdated(day) }));
}
