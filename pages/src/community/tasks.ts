/** The open steps of an energy community. The home page and the month's checklist both show them. */

import { Amount } from "concordat";
import { written } from "../forms/told";
import { groupsOf } from "../letters/due";
import { byPost, countText, postOf } from "../letters/tasks";
import { monthsOfPeriod, periodOf, periodText } from "../my/periods";
import { href } from "../shell/address";
import * as format from "../shell/format";
import { gather } from "../shell/load";
import { serviceName } from "../shell/presentation";
import type { Task } from "../shell/task";
import { upgradeFor } from "../shell/up-to-date";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { addMonths, todayIn } from "./calendar";
import { type Community, communitiesOf, membersOf, total } from "./contract";
import { readingsOf } from "./gaps";
import { closedPeriods, tryEvent } from "./period";
import { stalePeriods } from "./stale";
import { unsettledOf } from "./unsettled";

export interface Step {
  name:
    | "members"
    | "readings"
    | "settle"
    | "coefficients"
    | "close"
    | "again"
    | "write"
    | "post"
    | "remind";
  /** Absent if it concerns the whole community. */
  period?: string;
  /** The month to show, if that is not the period's first. */
  month?: string;
  detail?: string;
  amount?: string;
}

/** A member who has left is only among the payers of the periods before. */
const REMINDED_PERIODS = 3;

const thisMonth = (of: Community) => todayIn(of).slice(0, 7);

async function firstRow<T>(of: Community, table: string, options: object = {}) {
  const rows = visit().ledger.rows<T>(of.name, table, [], { pageSize: 1, ...options });
  return (await gather(rows, 1))[0];
}

/** The one after the last closed one, and as long. Before the first closing, that of the first reading. */
async function nextPeriod(of: Community): Promise<string> {
  const last = (await closedPeriods(of)).at(-1);
  if (last) return periodOf(addMonths(last.month, 1), monthsOfPeriod(last.period).length);
  const first = await firstRow<{ day: string }>(of, "daily");
  return first?.day.slice(0, 7) ?? addMonths(thisMonth(of), -1);
}

/** A grid operator that has shared out the month before needs this month's coefficients too. */
async function needsCoefficients(of: Community, month: string): Promise<boolean> {
  const upTo = { descending: true, before: `${addMonths(month, 1)}-01` };
  const last = await firstRow<{ day: string }>(of, "allocated", upTo);
  return last?.day.startsWith(addMonths(month, -1)) ?? false;
}

async function stepsToClose(of: Community, period: string, unsettled: string[]): Promise<Step[]> {
  const months = monthsOfPeriod(period);
  const over = months.filter((month) => month < thisMonth(of));
  const readings = await Promise.all(over.map((month) => readingsOf(of, month)));
  const steps: Step[] = [];
  for (const { month, strips, daily } of readings) {
    const count = format.number(strips.filter(({ missing }) => missing > 0).length);
    const detail = t("community.step.meters", { count });
    if (strips.some(({ missing }) => missing > 0)) {
      steps.push({ name: "readings", period, month, detail });
    }
    if (daily.length > 0 && (await needsCoefficients(of, month))) {
      steps.push({ name: "coefficients", period, month });
    }
  }
  const isReady =
    over.length === months.length &&
    readings.some(({ daily }) => daily.length > 0) &&
    !unsettled.some((day) => months.includes(day.slice(0, 7)));
  return isReady ? [...steps, { name: "close", period }] : steps;
}

/** Other gaps were accepted at the closing, but a meter without any reading may have joined since. */
async function newcomerSteps(of: Community, period: string): Promise<Step[]> {
  const readings = await Promise.all(monthsOfPeriod(period).map((month) => readingsOf(of, month)));
  return readings.flatMap(({ month, strips }) => {
    const unread = strips.filter(({ days }) =>
      days.every(({ state }) => ["none", "away"].includes(state)),
    );
    const detail = t("community.step.meters", { count: format.number(unread.length) });
    return unread.length > 0 ? [{ name: "readings", period, month, detail }] : [];
  });
}

/** As on the checklist. */
const ORDER: Step["name"][] = ["readings", "settle", "coefficients", "again", "close"];

async function billingSteps(of: Community, shown: string | undefined): Promise<Step[]> {
  if ((await membersOf(of)).length === 0) return [{ name: "members" }];
  const [closed, next, days] = await Promise.all([
    closedPeriods(of),
    nextPeriod(of),
    unsettledOf(of),
  ]);
  const unsettled = days.map(({ day }) => day);
  const open = shown && !closed.some(({ period }) => period === shown) ? [shown] : [];
  const isCovered = open.some((one) =>
    monthsOfPeriod(one).some((month) => monthsOfPeriod(next).includes(month)),
  );
  const [stale, ...toClose] = await Promise.all([
    stalePeriods(of, unsettled, shown),
    ...(isCovered ? open : [next, ...open]).map((period) => stepsToClose(of, period, unsettled)),
  ]);
  const billed = closed.map(({ period }) => period);
  const watched = billed.filter((one) => [billed.at(-1), shown, ...stale].includes(one));
  const late = await Promise.all([...new Set(watched)].map((period) => newcomerSteps(of, period)));
  const past = unsettled.filter((day) => day < todayIn(of));
  const detail = t("community.step.days", { count: format.number(past.length) });
  const steps: Step[] = [
    ...late.flat(),
    ...(past.length > 0 ? [{ name: "settle", month: past[0]?.slice(0, 7), detail } as const] : []),
    ...stale.map((period) => ({ name: "again", period }) as const),
    ...toClose.flat(),
  ];
  return steps.sort((a, b) => ORDER.indexOf(a.name) - ORDER.indexOf(b.name));
}

async function letterSteps(of: Community): Promise<Step[]> {
  const post = await postOf(of.name);
  if (post === undefined) return [];
  const toWrite = groupsOf(
    post.unwritten.filter(({ kind }) => kind === "invoice"),
    "of",
  ).map(
    ([period, { length }]): Step => ({
      name: "write",
      period,
      detail: t("letters.count", { count: format.number(length) }),
    }),
  );
  return byPost(post).length > 0
    ? [...toWrite, { name: "post", detail: countText(post) }]
    : toWrite;
}

/** The contract decides who is reminded, so this tries its event. */
async function reminderSteps(of: Community): Promise<Step[]> {
  const periods = [...new Set((await closedPeriods(of)).map(({ period }) => period))];
  for (const period of periods.slice(-REMINDED_PERIODS).reverse()) {
    const told = await tryEvent(of, "remind", { period: `${monthsOfPeriod(period)[0]}-01` });
    const rows = told ? written(told, "reminder") : [];
    if (rows.length === 0) continue;
    const debts = rows.map(({ row }) => new Amount(`${row.overdue}`));
    const detail = t("community.step.late", { count: format.number(rows.length) });
    return [{ name: "remind", period, detail, amount: format.amount(total(debts, "EUR", 2)) }];
  }
  return [];
}

/**
 * In the order in which they are done, as parts that may fail by themselves. Of the periods that
 * are not closed it looks at the oldest, and at the one that is `shown`.
 */
export function openSteps(of: Community, shown?: string): Promise<Step[]>[] {
  return [billingSteps(of, shown), letterSteps(of), reminderSteps(of)];
}

/** Those that come before a direct debit. */
export async function unbilledSteps(of: Community): Promise<Step[]> {
  if (await upgradeFor({ contract: of.name })) return [];
  const parts = await Promise.all([billingSteps(of, undefined), letterSteps(of)]);
  return parts.flat().filter(({ name }) => ["settle", "again", "write"].includes(name));
}

export function taskOf(of: Community, step: Step): Task {
  const { name, period, detail, amount } = step;
  const month = step.month ?? (period && monthsOfPeriod(period)[0]);
  const when = step.month ? format.month(step.month) : period && periodText(period);
  const path = name === "members" ? ["members"] : month ? ["month", month] : ["month"];
  return {
    href: href("community", of.name, ...path),
    title: t(name === "members" ? "community.go.members" : `community.step.${name}`),
    subject: [when, detail].filter(Boolean).join(" · "),
    amount,
    precedes: name === "remind" ? undefined : href("bank", of.name),
  };
}

export async function communityTasks(): Promise<Promise<Task[]>[]> {
  const all = (await communitiesOf(visit())).filter(({ organiser }) => organiser === visit().party);
  const named = (of: Community, task: Task) =>
    all.length > 1 ? { ...task, subject: `${task.subject} · ${of.name}` } : task;
  async function partsOf(of: Community): Promise<Promise<Task[]>[]> {
    if (await upgradeFor({ contract: of.name })) {
      const task = { href: href("community", of.name), title: t("upgrade.task") };
      return [Promise.resolve([{ ...task, subject: serviceName(of.name) }])];
    }
    return openSteps(of).map(async (part) =>
      (await part).map((step) => named(of, taskOf(of, step))),
    );
  }
  return (await Promise.all(all.map(partsOf))).flat();
}
