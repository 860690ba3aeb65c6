/** Claim periods, copying one to the next, and how long a budget lasts. */
import { addDays } from "../values/days";
import { type Agreement, type Budget, type Claim, type Entry, isAlive, waiting } from "./rows";

/** Last year's claims can still be filed in spring. */
const DAYS_OFFERED = 460;
const FORECAST_DAYS_MAX = 3660;
/** Care is not given every day, so fewer days say little about the pace. */
const PACE_DAYS_MIN = 14;

export interface Span {
  from: string;
  before: string;
}

export const monthOf = (day: string) => `${day.slice(0, 7)}-01`;
export const nextMonth = (day: string) => monthOf(addDays(monthOf(day), 31));
export const overlap = (a: Span, b: Span) => a.from < b.before && b.from < a.before;
const earliest = (...days: string[]) => days.sort()[0] ?? "";
const latest = (...days: string[]) => days.sort().at(-1) ?? "";
const lengthOf = ({ from, before }: Span) => (Date.parse(before) - Date.parse(from)) / 864e5;

export function daysOf(span: Span): string[] {
  return Array.from({ length: lengthOf(span) }, (_, index) => addDays(span.from, index));
}

export type Period = Span & { terms: Agreement };

/** Past months, split where a new version of the agreement begins. Newest first. */
export function periodsOf(versions: Agreement[], today: string): Period[] {
  const periods: Period[] = [];
  for (const [index, terms] of versions.entries()) {
    const end = versions[index + 1]?.from ?? nextMonth(today);
    let from = latest(terms.from, monthOf(addDays(today, -DAYS_OFFERED)));
    for (; from < end && from <= (terms.until ?? today); from = nextMonth(from)) {
      const before = earliest(nextMonth(from), end);
      if (before <= today) periods.unshift({ from, before, terms });
    }
  }
  return periods;
}

/**
 * Where one budget follows another, the days that each pays; a day outside all goes to the first.
 * Empty if budgets run side by side, since then the holder chooses.
 */
export function sharesOf<B extends Span>(budgets: B[], entries: Entry[]) {
  const covers = ({ from, before }: Span, day: string) => from <= day && day < before;
  const used = budgets
    .filter((budget) => entries.some(({ day }) => covers(budget, day)))
    .sort((a, b) => a.from.localeCompare(b.from));
  if (used.some((a) => used.some((b) => a !== b && overlap(a, b)))) return [];
  const payerOf = (day: string) => used.find((budget) => covers(budget, day)) ?? used[0];
  return used.map((budget) => ({
    budget,
    lines: entries.filter(({ day }) => payerOf(day) === budget),
  }));
}

/** Whether all its days were paid before their budgets came to this ledger. */
export function isPaidBefore(budgets: Budget[], span: Span): boolean {
  const paidUntil = ({ from, opening }: Budget) =>
    opening ? addDays(opening.paid_through, 1) : from;
  const its = budgets.filter((budget) => overlap(budget, span));
  return its.length > 0 && its.every((it) => paidUntil(it) >= earliest(it.before, span.before));
}

/** Each day takes the hours of a multiple of four weeks earlier, so weekdays stay the same. */
export function copyEntries(entries: Entry[], source: Span, target: Span): Entry[] {
  return daysOf(target).flatMap((day) => {
    let model = day;
    while (model >= source.before) model = addDays(model, -28);
    while (model < source.from) model = addDays(model, 7);
    return entries.filter((entry) => entry.day === model).map((entry) => ({ ...entry, day }));
  });
}

/**
 * Assumes that each agreement keeps its average daily cost; before the first claim, that the budget
 * keeps that of its opening amount. Undefined if neither covers enough days.
 */
export function forecast(budget: Budget, left: bigint, claims: Claim[], agreements: Agreement[]) {
  const { opening } = budget;
  const start = opening ? addDays(opening.paid_through, 1) : budget.from;
  const paces = agreements.flatMap(({ id, until }) => {
    const its = claims.filter((claim) => claim.agreement === id && isAlive(claim));
    if (its.length === 0) return [];
    const before = latest(...its.map((claim) => claim.before));
    const claimed = earliest(...its.map((claim) => claim.from));
    // The first month may have begun under the previous budget.
    const from = start < before ? latest(start, claimed) : claimed;
    if (lengthOf({ from, before }) < PACE_DAYS_MIN) return [];
    const cost = its.reduce((all, claim) => all + claim.paid.add(waiting(claim)).count, 0n);
    return [{ from: before, until, daily: Number(cost) / lengthOf({ from, before }) }];
  });
  const openingDays = lengthOf({ from: budget.from, before: start });
  if (paces.length === 0 && opening && openingDays >= PACE_DAYS_MIN) {
    const daily = Number(opening.amount.count) / openingDays;
    paces.push({ from: start, until: undefined, daily });
  }
  if (paces.length === 0) return undefined;
  const from = earliest(...paces.map((pace) => pace.from));
  const before = earliest(budget.before, addDays(from, FORECAST_DAYS_MAX));
  let rest = Number(left);
  for (const day of daysOf({ from, before })) {
    for (const pace of paces)
      if (pace.from <= day && day <= (pace.until ?? day)) rest -= pace.daily;
    if (rest < 0) return { runsOut: day };
  }
  return {};
}
