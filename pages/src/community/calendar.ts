/** Days as "2026-07-01" and months as "2026-07", in the contract's zone. */

import { dayOf } from "../my/calendar";
import { addDays } from "../values/days";
import type { Community } from "./contract";

const at = (day: string) => new Date(`${day}T00:00:00Z`);

export function addMonths(month: string, count: number): string {
  const first = at(`${month}-01`);
  first.setUTCMonth(first.getUTCMonth() + count);
  return first.toISOString().slice(0, 7);
}

export function isMonth(text: string): boolean {
  return /^[12]\d{3}-(0[1-9]|1[0-2])$/.test(text);
}

export function daysOf(month: string): string[] {
  const days = Array.from({ length: 31 }, (_, index) => addDays(`${month}-01`, index));
  return days.filter((day) => day.startsWith(month));
}

export function earlier(day: string, other: string): string {
  return at(day).getTime() < at(other).getTime() ? day : other;
}

export function todayIn(community: Community): string {
  return dayOf(Date.now(), community);
}

/** The next day on which a price or tax can change without a reason. */
export function nextFirstIn(community: Community): string {
  return `${addMonths(todayIn(community).slice(0, 7), 1)}-01`;
}

/** The days 1, 2, 3 and 7 as "1–3, 7"; no line ends within a range. */
export function ranges(days: string[]): string {
  const numbers = days.map((day) => Number(day.slice(8)));
  const firsts = numbers.filter((one) => !numbers.includes(one - 1));
  const lasts = numbers.filter((one) => !numbers.includes(one + 1));
  return firsts.map((one, i) => (one === lasts[i] ? one : `${one}–\u2060${lasts[i]}`)).join(", ");
}
