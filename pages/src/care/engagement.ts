/** One agreement with its timesheets and claims, as far as the visitor may read them. */

import { t, UserError } from "../shell/words";
import { addDays } from "../values/days";
import { scheme } from "./contracts";
import { isPaidBefore, overlap, type Period, periodsOf, type Span } from "./months";
import type { Agreement, Budget, Claim, Entry, Line, Paper, Timesheet } from "./rows";
import {
  budgetsOf,
  claimsOf,
  isAlive,
  lastDay,
  numbersOf,
  rows,
  rowsIfDeclared,
  type Standing,
} from "./rows";

export interface Engagement {
  terms: Agreement;
  /** Periods that can still be claimed, newest first. */
  open: Period[];
  sheets: Timesheet[];
  /** By period, then attempt. */
  claims: Claim[];
  budgets: Budget[];
}

/** All versions of one or all agreements; those of one agreement are in order. */
export async function versionsOf(...id: string[]): Promise<Agreement[]> {
  const newest = await rows<Agreement>(scheme().documents, "agreement", id);
  const earlier = await rowsIfDeclared<Agreement & { since: string }>(
    scheme().documents,
    "earlier",
    id,
  );
  return [...earlier.map((terms) => ({ ...terms, from: terms.since })), ...newest];
}

export type SheetRow = Timesheet & {
  since: string;
  again?: string;
  other_care?: Omit<Entry, "rate">[];
};

export function asTimesheet({ other_care = [], ...sheet }: SheetRow): Timesheet {
  return {
    ...sheet,
    from: sheet.since,
    handed_over: sheet.again ?? sheet.handed_over, // the holder's term runs from the latest one
    lines: sheet.lines.map((line) => ({
      ...line,
      others: other_care.filter(({ day }) => day === line.day),
    })),
  };
}

export async function timesheetsOf(...agreement: string[]): Promise<Timesheet[]> {
  return (await rowsIfDeclared<SheetRow>(scheme().care, "timesheet", agreement)).map(asTimesheet);
}

/** The day on which the funder entered an agreement that it had on paper. */
export function enteredOn(id: string, papers: Paper[]): string | undefined {
  return papers.find((it) => it.id === id && it.no === 1n && it.on_paper)?.recorded;
}

/**
 * The oldest period whose hours a caregiver can still send in time. Those that ended before the day
 * `entered` may have been paid elsewhere, which only the budget shows, so she is not asked for them.
 */
export function periodDue(
  terms: Agreement,
  standing: Standing,
  claims: Claim[],
  sheets: Timesheet[],
  entered = "",
) {
  const sent = sheets.filter((sheet) => sheet.agreement === terms.id && !sheet.returned);
  return periodsOf([terms], standing.today)
    .filter(({ before }) => before > entered)
    .filter((it) => !isClaimed(terms.id, it, claims) && !sent.some(({ from }) => from === it.from))
    .map((it) => ({
      ...it,
      until: lastDay(standing, "carer_weeks", addDays(it.before, -1), it.from),
    }))
    .findLast(({ until }) => until >= standing.today);
}

/** The days as arguments of `hand_over` and `submit`. */
export function daysAsArguments(entries: Entry[]) {
  const lines = entries.map(({ day, minutes, rate, care }) => ({ day, minutes, rate, care }));
  const parts = entries.flatMap(({ day, others = [] }) =>
    others.map(({ minutes, care }) => ({ day, minutes, care })),
  );
  return parts.length > 0 ? { lines, other_care: parts } : { lines };
}

export function isClaimed(agreement: string, span: Span, claims: Claim[]): boolean {
  return claims.some((it) => it.agreement === agreement && isAlive(it) && overlap(it, span));
}

export const isPending = (sheet: Timesheet, claims: Claim[]) =>
  sheet.claim === undefined && !isClaimed(sheet.agreement, sheet, claims);

export const byPeriod = (a: Claim, b: Claim) =>
  a.from.localeCompare(b.from) || a.id.localeCompare(b.id, "en", { numeric: true });

export async function engagementOf(id: string, standing: Standing): Promise<Engagement> {
  const { today } = standing;
  const [versions, sheets, all] = await Promise.all([
    versionsOf(id),
    timesheetsOf(id),
    claimsOf(id),
  ]);
  const terms = versions.at(-1);
  if (terms === undefined) throw new UserError(t("care.unknown"));
  const budgets = await budgetsOf(terms.holder);
  const claims = all.sort(byPeriod);
  const isOpen = (span: Span) => !isClaimed(id, span, claims) && !isPaidBefore(budgets, span);
  return {
    terms,
    sheets,
    claims,
    open: periodsOf(versions, today).filter(isOpen),
    budgets,
  };
}

/** The hours last claimed or handed over for a period. Only a timesheet has the kinds of care. */
export async function entriesOf({ sheets, claims }: Engagement, { from }: Span): Promise<Entry[]> {
  const sheet = sheets.find((it) => it.from === from);
  const claim = claims.findLast((it) => it.from === from);
  if (claim === undefined || (sheet && isPending(sheet, claims))) return sheet?.lines ?? [];
  // A month that two budgets pay has a claim for each.
  const alive = claims.filter((it) => it.from === from && isAlive(it)).map(({ id }) => id);
  const ids = alive.length > 0 ? alive : [sheet?.claim ?? claim.id];
  const lines = await Promise.all(ids.map((id) => rows<Line>(scheme().care, "line", [id])));
  const byDay = new Map(lines.flat().map((line) => [line.day, line]));
  return [...byDay.values()].map(({ day, filed, asked }) => {
    const { care = "", others } = sheet?.lines.find((entry) => entry.day === day) ?? {};
    return { day, minutes: filed, rate: asked, care, others };
  });
}

/** A period that is filed again keeps its number, which samples and excuses refer to. */
export function nextNumbers(claims: Claim[], from: string): { no: bigint; attempt: bigint } {
  const used = claims.map(({ id }) => numbersOf(id));
  const after = (all: bigint[]) => all.reduce((next, no) => (no < next ? next : no + 1n), 1n);
  const last = claims.findLast((claim) => claim.from === from);
  const no = last && !isAlive(last) ? numbersOf(last.id).no : after(used.map((it) => it.no));
  return { no, attempt: after(used.filter((it) => it.no === no).map((it) => it.attempt)) };
}

/** The numbers of `count` claims that are filed together for one period. */
export function numbersFor(claims: Claim[], from: string, count: number) {
  const highest = claims.reduce((most, { id }) => Math.max(most, Number(numbersOf(id).no)), 0);
  const first = nextNumbers(claims, from);
  const free = Math.max(highest, Number(first.no)) + 1;
  const others = Array.from({ length: count - 1 }, (_, index) => BigInt(free + index));
  return [first, ...others.map((no) => ({ no, attempt: 1n }))];
}
