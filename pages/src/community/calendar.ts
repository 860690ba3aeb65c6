/** Days as "2026-07-01" and months as "2026-07", in the contract's zone. */
import type { Community } from "./contract";

const at = (day: string) => new Date(`${day}T00:00:00Z`);

export function addDays(day: string, count: number): string {
  return new Date(at(day).getTime() + count * 86_400_000).toISOString().slice(0, 10);
}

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

export function todayIn({ zone }: Community): string {
  const options = { timeZone: zone, year: "numeric", month: "2-digit", day: "2-digit" } as const;
  const parts = new Intl.DateTimeFormat("en", options).formatToParts();
  const part = (name: string) => parts.find(({ type }) => type === name)?.value;
  return `${part("year")}-${part("month")}-${part("day")}`;
}

/** Summer time begins on the last Sunday of March, and ends on that of October. */
export function quarterHoursOf({ summerTime }: Community, day: string): number {
  const date = at(day);
  if (!summerTime || date.getUTCDay() !== 0 || date.getUTCDate() < 25) return 96;
  return { "03": 92, "10": 100 }[day.slice(5, 7)] ?? 96;
}

/** The days 1, 2, 3 and 7 as "1–3, 7"; no line ends within a range. */
export function ranges(days: string[]): string {
  const numbers = days.map((day) => Number(day.slice(8)));
  const firsts = numbers.filter((one) => !numbers.includes(one - 1));
  const lasts = numbers.filter((one) => !numbers.includes(one + 1));
  return firsts.map((one, i) => (one === lasts[i] ? one : `${one}–\u2060${lasts[i]}`)).join(", ");
}
