/**
 * The billed periods that have to be closed again.
 *
 * Only a dry run can tell, and one for each period would be too slow for the home page. So the
 * contract's records first say which periods were changed after their last closing. The browser
 * remembers how far it has read them; one that remembers nothing comes to the same result.
 */
import type { Entry } from "concordat";
import { periodOf } from "../my/periods";
import { cached, current } from "../shell/cache";
import { NotManager } from "../shell/desk";
import { ledgerSize } from "../shell/live";
import { gather } from "../shell/load";
import { site } from "../shell/site";
import { visit } from "../shell/visit";
import { browserStorage } from "../shell/web-storage";
import { type Community, NEVER } from "./contract";
import { closedPeriods, dryRun, hasDocuments } from "./period";

const CLOSINGS = ["close_part", "close_sale"];
/** They concern the month of their legal date. */
const OF_A_MONTH = ["metering_day", "correct", "allocate", "allocate_day", "settle_day", "charge"];
/** They concern all months from the day in one of these arguments. */
const FIRST_DAYS = ["since", "period", "last_day"];
const FROM_A_DAY = [
  ...["admit", "leave", "correct_price", "set_prices", "set_meter_price", "set_pair_price"],
  ...["set_time_price", "set_schedule", "set_vat", "set_meter_tax", "set_seller"],
  ...["set_key", "withdraw_key"],
];

interface Progress {
  /** The first position that is not read yet. */
  next: number;
  /** That position when something last concerned the bills. */
  changed: number;
  suspects: string[];
}

const START: Progress = { next: 0, changed: 0, suspects: [] };

const itemOf = ({ name }: Community) => `community.changes/${name}/${site().profile.ledger_id}`;

function remembered(of: Community): Progress {
  try {
    return { ...START, ...JSON.parse(browserStorage.getItem(itemOf(of)) ?? "{}") };
  } catch {
    return START;
  }
}

const remember = (of: Community, progress: Progress) =>
  browserStorage.setItem(itemOf(of), JSON.stringify(progress));

/** Without effects, so that they enter no access log. */
async function recordsOf(of: Community, from: number) {
  function read(actions: string[], requests: boolean, most?: number): Promise<Entry[]> {
    const filter = { contract: of.name, actions, ends: "accepted", fromPosition: from } as const;
    const how = { requests, effects: false, follow: false, skipPruned: true };
    return gather(visit().ledger.watch({ ...filter, ...how }), most);
  }
  const [dated, terms, quarterHours] = await Promise.all([
    read([...CLOSINGS, ...OF_A_MONTH], false),
    read(FROM_A_DAY, true),
    read(["metering"], false, 1), // a month has 3,000 of them
  ]);
  const changes = [...dated, ...terms].sort((a, b) => Number(a.position - b.position));
  return { changes, hasQuarterHours: quarterHours.length > 0 };
}

/** The first and last month. One that hides its date may concern any. */
function monthsOf({ action, args, outcome }: Entry): [string, string] {
  const day = [...FIRST_DAYS.map((name) => args[name]), outcome.legal].find(Boolean);
  if (typeof day !== "string") return ["", NEVER];
  return [day.slice(0, 7), FROM_A_DAY.includes(action) ? NEVER : day.slice(0, 7)];
}

async function readOn(of: Community): Promise<Progress> {
  const size = Number(await ledgerSize());
  // A disaster recovery can shorten the ledger.
  const before = remembered(of).next > size ? START : remembered(of);
  if (before.next === size) return before;
  const { changes, hasQuarterHours } = await recordsOf(of, before.next);
  const closed = await closedPeriods(of);
  const suspects = new Set(before.suspects);
  let lastClosed: string | undefined;
  for (const change of changes) {
    const [first, last] = monthsOf(change);
    const isClosing = CLOSINGS.includes(change.action);
    for (const { month, period } of closed) {
      if (month < first || month > last) continue;
      if (isClosing) lastClosed = period;
      if (isClosing) suspects.delete(period);
      else suspects.add(period);
    }
  }
  // The last closing may have been interrupted, and late quarter-hours are of the latest period.
  for (const period of [lastClosed, hasQuarterHours ? closed.at(-1)?.period : undefined]) {
    if (period) suspects.add(period);
  }
  const changed = changes.length > 0 || hasQuarterHours ? size : before.changed;
  const progress = { next: size, changed, suspects: [...suspects] };
  remember(of, progress);
  return progress;
}

/** Whether closing the period again would issue a document. */
async function isStale(of: Community, period: string): Promise<boolean> {
  return hasDocuments(await dryRun(of, period));
}

/** Periods with unsettled days cannot be tried yet. A closed period `also` is tried in any case. */
export async function stalePeriods(of: Community, unsettled: string[], also?: string) {
  const { changed, suspects } = await current(["changes", of.name], () => readOn(of));
  const closed = await closedPeriods(of);
  const waits = (period: string) =>
    unsettled.some((day) => [1, 3, 12].some((months) => periodOf(day, months) === period));
  const stale: string[] = [];
  for (const period of new Set(closed.map((one) => one.period))) {
    if (!(suspects.includes(period) || period === also) || waits(period)) continue;
    const verdict = await cached(["stale", of.name, period, changed], () =>
      isStale(of, period),
    ).catch((error) => (error instanceof NotManager ? undefined : Promise.reject(error)));
    const now = remembered(of);
    if (verdict) stale.push(period);
    if (verdict === false && now.changed === changed) {
      remember(of, { ...now, suspects: now.suspects.filter((one) => one !== period) });
    }
  }
  return stale;
}
