/** Files may lack the meters whose readings are recorded already, as a newcomer's file does. */
import { addMonths } from "./calendar";
import type { Community } from "./contract";
import { readingsOf } from "./gaps";
import type { Report } from "./preview";

/** Of the meters that the files lack, those with all readings of the files' days. */
export async function completeMeters(of: Community, report: Report | undefined): Promise<string[]> {
  const { missing = [], missing_from: first, missing_through: last } = report ?? {};
  if (first === undefined || last === undefined) return [];
  const [read, lacking] = [new Set<string>(), new Set<string>()];
  for (let month = first.slice(0, 7); month <= last; month = addMonths(month, 1)) {
    for (const { member, days } of (await readingsOf(of, month)).strips) {
      for (const { state } of days.filter(({ day }) => first <= day && day <= last)) {
        if (state !== "away") (state === "whole" ? read : lacking).add(member.meter);
      }
    }
  }
  return missing.filter((meter) => read.has(meter) && !lacking.has(meter));
}
