/** Billing periods as the commands name them: "2026-07", "2026-Q3" or "2026". */
import * as format from "../shell/format";
import { t } from "../shell/words";
import { partsOf } from "./calendar";

export const isPeriod = (text: string) => /^2\d{3}(-(0[1-9]|1[0-2]|Q[1-4]))?$/.test(text);

/** The period of 1, 3 or 12 months that contains a month or day. */
export function periodOf(date: string, months: number): string {
  if (months === 3) return `${date.slice(0, 4)}-Q${Math.ceil(Number(date.slice(5, 7)) / 3)}`;
  return date.slice(0, months === 12 ? 4 : 7);
}

export function monthsOfPeriod(period: string): string[] {
  const isInside = (month: string) => month.startsWith(period) || periodOf(month, 3) === period;
  return partsOf(period.slice(0, 4)).filter(isInside);
}

export function periodText(period: string): string {
  const [year = "", quarter] = period.split("-Q");
  if (quarter) return t("my.quarter", { quarter, year });
  return period.length === 4 ? period : format.month(period);
}

/** Those of two days or periods and all between them, newest first. */
export function yearsBetween(first: string, last: string): string[] {
  const newest = Number(last.slice(0, 4));
  const count = newest - Number(first.slice(0, 4)) + 1;
  return Array.from({ length: Math.max(count, 1) }, (_, back) => `${newest - back}`);
}
