/** Reports of mistakes and corrections of claims. Earlier versions of the contract have neither. */
import { Amount, Refused, type Time } from "concordat";
import { gather } from "../shell/load";
import { visit } from "../shell/visit";
import { scheme } from "./contracts";
import { representativeOf } from "./filers";
import { groundsOf, PROPOSING_EVENTS, type Reasoned, withGrounds } from "./grounds";
import { type Claim, type Entry, type Line, rowsIfDeclared } from "./rows";

export interface Report extends Reasoned {
  by: string;
  day: string;
  state: "open" | "corrected" | "declined";
  /** Why it was declined. */
  answer?: string;
  answer_at?: Time;
  answered?: string;
}

/** What the caregiver is due for a claim, from the budget and own money together. */
export interface Change {
  before: Amount;
  after: Amount;
  /** The part of a decrease that had gone to the bank. Below zero: an increase that offsets it. */
  overpaid?: Amount;
}

export interface Correction extends Change, Reasoned {
  no: bigint;
  day: string;
}

/** A correction that waits for a second officer. */
export interface Draft extends Change, Reasoned {
  no: bigint;
  first: string;
  budget: string;
  /** Of a recalculation. */
  causes?: string[];
}

export type DraftLine = Pick<Line, "day" | "filed" | "minutes" | "rate" | "code">;

export interface History {
  reports: Report[];
  /** Those of one claim are in order. */
  corrections: Correction[];
}

async function completed(report: Report): Promise<Report> {
  const { id, by, answer, answer_at } = report;
  return {
    ...(await withGrounds(report, ["report_mistake"])),
    by: (await representativeOf(id, "report")) ?? by,
    answer: answer ?? (await groundsOf(id, ["decline_report"], answer_at)),
  };
}

/** Of one claim with its texts, or without them of all that the visitor may read. */
export async function historyOf(id?: string): Promise<History> {
  const keys = id === undefined ? [] : [id];
  const [reports, corrections] = await Promise.all([
    rowsIfDeclared<Report>(scheme().care, "report", keys),
    rowsIfDeclared<Correction>(scheme().care, "correction", keys),
  ]);
  if (id === undefined) return { reports, corrections };
  return {
    reports: await Promise.all(reports.map(completed)),
    corrections: await Promise.all(corrections.map((one) => withGrounds(one, PROPOSING_EVENTS))),
  };
}

/** From a row among the effects of an event. */
export function changeOf({ before, after, overpaid }: Record<string, unknown>): Change {
  return {
    before: new Amount(`${before}`),
    after: new Amount(`${after}`),
    overpaid: overpaid === undefined ? undefined : new Amount(`${overpaid}`),
  };
}

/** The codes that a correction applies again. */
const REPEATED_CODES = ["R07", "R08", "R09", "R11", "R13"];

interface Known {
  claim: Pick<Claim, "by" | "status">;
  lines: Line[];
  /** Of an objection. */
  ground?: string;
  /** The budget cuts hours above those agreed, instead of having them reviewed. */
  cutsHours: boolean;
  /** The kind of care by day. */
  kinds: Map<string, string>;
}

/**
 * The arguments of a correction that changes nothing. A correction does not repeat a review, so
 * hours that officers have removed are left out, and their exceptions are listed in `allow`.
 * A day that has their limit marked on it keeps its hours: the contract applies that limit again.
 */
export function unchangedDays({ claim, lines, ground, cutsHours, kinds }: Known) {
  const isReviewed = claim.by.length > 0;
  const wasContested = claim.status === "revised" || ground !== undefined;
  const cuts = (code = "") => REPEATED_CODES.includes(code) && (code !== "R11" || cutsHours);
  const isCutAgain = ({ code, minutes, reviewed }: Line) => cuts(code) || reviewed === minutes;
  const isException = ({ code, minutes, despite = [] }: Line) =>
    minutes > 0n &&
    (despite.some(cuts) || (isReviewed && cuts(code) && (code !== "R11" || wasContested)));
  const [usualKind] = kinds.values();
  const days: Partial<Entry>[] = lines.map((line) => ({
    day: line.day,
    minutes: isReviewed && !isCutAgain(line) ? line.minutes : line.filed,
    rate: line.asked,
    care: kinds.get(line.day) ?? usualKind,
  }));
  return {
    lines: days.filter(({ minutes }) => minutes !== 0n),
    allow: lines.filter(isException).map(({ day, minutes }) => ({ day, minutes })),
  };
}

/** Stands in for `kindsFiled`: if only one kind of care is agreed, each day must have had that. */
export function kindsAgreed(lines: Line[], agreed: string[]): Map<string, string> {
  const [only, ...others] = agreed;
  return new Map(only && others.length === 0 ? lines.map(({ day }) => [day, only]) : []);
}

/**
 * The kind of care by day. Only the record of the filing has it, and the budget's postings of that
 * day lead to the record. Empty if the filing took nothing from this budget, or was pruned.
 */
export async function kindsFiled(claim: Claim): Promise<Map<string, string>> {
  const { ledger } = visit();
  const day = claim.filed ?? claim.decided;
  const days = { since: day, until: day };
  const postings = await gather(
    ledger.statement(scheme().care, "held", [claim.budget], days),
  ).catch((error: unknown) => {
    if (error instanceof Refused && error.reason === "PRUNED") return [];
    throw error;
  });
  const accounts = [[scheme().care, "held", claim.budget] as const];
  for (const { position, amount } of postings) {
    if (amount.count <= 0n) continue;
    const range = { accounts, fromPosition: position, follow: false };
    const [entry] = await gather(ledger.watch(range), 1);
    const { agreement_id, no, attempt, lines } = entry?.args ?? {};
    if (`${agreement_id}/${no}/${attempt}` !== claim.id) continue;
    return new Map((lines as { day: string; care: string }[]).map((it) => [it.day, it.care]));
  }
  return new Map();
}
