/** What `concordat community import readings --dry-run` shows, and whether the requests are what it shows. */
import { Amount } from "concordat";
import type { Job } from "../jobs/job";
import { Fold, kwh, Said, shortDay, withName } from "../jobs/parts";
import { insist } from "../outbox/requests";
import * as format from "../shell/format";
import { Badge, Figure, Notice, Table } from "../shell/layout";
import { t, type Word } from "../shell/words";
import type { Community } from "./contract";

interface Line {
  month: string;
  member: string;
  produces: boolean;
  mwh: number;
  peak_kw: number;
  readings: number;
  missing: number;
  look_at: string;
  differ: number;
  before_mwh: number;
  after_mwh: number;
}

interface Reason {
  clause: string;
  why: string;
  count: number;
}

export interface Report {
  slots: number;
  skipped: number;
  corrected: number;
  differ: number;
  members: Line[];
  missing: string[];
  /** The days of the files, if they lack a meter. */
  missing_from?: string;
  missing_through?: string;
  /** A fault keeps the files from being recorded. */
  stopped?: boolean;
  changes: { start: string; member: string; before_mwh: number | null; after_mwh: number }[];
  reasons: Reason[];
  not_sent: Reason[];
  waiting: Reason[];
  allocation?: Allocation | null;
}

/** The grid operator's own shares, where they differ from the contract's. */
interface Allocation {
  agrees: boolean;
  members: {
    member: string;
    produces: boolean;
    operator_wh: number;
    contract_wh: number;
    days: string[];
  }[];
}

/** An amount, or the mWh of each quarter-hour with -1 for a gap. */
type Energy = string | number[];
type Readings = { meter: string; energy: Energy }[];
type Days = { meter: string; energy: Energy; local: Energy }[];
export type ReadingsJob = Job<
  Report,
  { day?: string; no?: number; made: Readings; used: Readings; meters: Days }
>;

const ALLOCATIONS = ["allocate", "allocate_day"];
export const READING_ACTIONS = [
  "metering",
  "correct",
  "metering_day",
  "settle_day",
  ...ALLOCATIONS,
];

const withReadings = ({ events }: ReadingsJob) =>
  events.filter(({ action }) => action !== "settle_day");

export function isAllocation(job: ReadingsJob): boolean {
  const events = withReadings(job);
  return events.length > 0 && events.every(({ action }) => ALLOCATIONS.includes(action));
}

/** How many quarter-hours are new, and how many corrected. Only the report knows that of curves. */
export function quarterHoursOf(job: ReadingsJob): { fresh: number; corrections: number } {
  const { report } = job;
  const count = (name: string) => job.events.filter(({ action }) => action === name).length;
  if (!report || count("metering_day") === 0) {
    return { fresh: count("metering"), corrections: count("correct") };
  }
  const left = [...report.not_sent, ...report.waiting].reduce((sum, one) => sum + one.count, 0);
  const corrections = report.corrected;
  return { fresh: report.slots - report.skipped - left - corrections, corrections };
}

const REMARKS: Record<string, Word> = {
  "zero throughout": "community.remark.zero",
  "more at night than at noon": "community.remark.night",
};

function milliwattHours(energy: Energy): bigint {
  if (Array.isArray(energy)) return energy.reduce((sum, mwh) => sum + BigInt(Math.max(mwh, 0)), 0n);
  const { count, decimals, unit } = new Amount(energy);
  return (count * 10n ** (unit === "kWh" ? 6n : 3n)) / 10n ** BigInt(decimals);
}

/** New readings add up to the table's energy, or to less where some quarter-hours are not new. */
export function checkReadings(job: ReadingsJob): void {
  const { report } = job;
  const events = withReadings(job);
  if (isAllocation(job)) return; // `Allocated` shows the events themselves
  insist(
    !events.some(({ action }) => ALLOCATIONS.includes(action)),
    "an allocation among readings",
  );
  const rest = new Map<string, bigint>();
  const add = (key: string, mwh: bigint) => rest.set(key, (rest.get(key) ?? 0n) + mwh);
  for (const { member, produces, mwh } of report?.members ?? []) {
    add(`${member} ${produces ? "made" : "used"}`, BigInt(mwh));
  }
  // A later event of a day repeats its recorded readings, which the table does not show.
  const curves = events.filter(({ action }) => action === "metering_day");
  const newDays = new Set(curves.filter(({ args }) => args.no === 1).map(({ args }) => args.day));
  const fresh = events.filter(({ action, args }) => action === "metering" || newDays.has(args.day));
  const isAllNew = fresh.length === events.length && quarterHoursOf(job).fresh === report?.slots;
  for (const { args } of fresh) {
    for (const side of ["made", "used"] as const) {
      for (const { meter, energy } of args[side]) add(`${meter} ${side}`, -milliwattHours(energy));
    }
  }
  for (const [key, mwh] of rest) {
    insist(isAllNew ? mwh === 0n : mwh >= 0n, `${key}: ${mwh} mWh apart`);
  }
  insist(events.length <= (report?.slots ?? 0), "more events than quarter-hours");
  const corrections = events.filter(({ action }) => action === "correct");
  insist(corrections.length <= (report?.corrected ?? 0), "corrections beyond those shown");
}

function remarkOf({ look_at }: Line) {
  const known = REMARKS[look_at];
  return look_at && <Badge tone="warn">{known ? t(known) : look_at}</Badge>;
}

function Meters({ caption, lines }: { caption: string; lines: Line[] }) {
  const peak = { minimumFractionDigits: 1, maximumFractionDigits: 1 };
  const missing = ({ missing }: Line) =>
    missing > 0 ? <Badge tone="warn">{format.number(missing)}</Badge> : "0";
  return (
    <Table
      caption={caption}
      rows={lines}
      columns={[
        { head: t("community.member"), cell: (line) => withName(line.member) },
        {
          head: t("community.does"),
          cell: (line) => t(line.produces ? "community.made" : "community.used"),
        },
        { head: t("community.energy"), cell: (line) => kwh(line.mwh), figures: true },
        {
          head: t("community.peak"),
          cell: (line) => `${format.number(line.peak_kw, peak)}\u00a0kW`,
          figures: true,
        },
        {
          head: t("community.readings"),
          cell: (line) => format.number(line.readings),
          figures: true,
        },
        { head: t("community.missing"), cell: missing, figures: true },
        ...(lines.some((line) => line.look_at)
          ? [{ head: t("community.remark"), cell: remarkOf }]
          : []),
      ]}
    />
  );
}

const linesOf = ({ members }: Report) =>
  members.filter(({ readings, missing }) => readings + missing > 0);

const needsLook = ({ missing, look_at }: Line) => missing > 0 || !!look_at;

function Month({ month, lines }: { month: string; lines: Line[] }) {
  const name = format.month(month);
  const odd = lines.filter(needsLook);
  const count = format.number(lines.length - odd.length);
  return (
    <>
      <h3>{name}</h3>
      {odd.length > 0 && (
        <Meters caption={t("community.preview.odd", { month: name })} lines={odd} />
      )}
      {odd.length < lines.length && (
        <>
          <p>{t("community.preview.plain", { count })}</p>
          <Fold title={t("community.preview.all")}>
            <Meters caption={t("community.preview.table", { month: name })} lines={lines} />
          </Fold>
        </>
      )}
    </>
  );
}

/** What stands above the button that signs. `isDone`: nothing is left to confirm. */
export function Summary({ report, isDone }: { report: Report; isDone: boolean }) {
  const lines = linesOf(report);
  const sum = (field: "mwh" | "missing", some = lines) =>
    some.reduce((all, line) => all + line[field], 0);
  const energy = (produces: boolean) =>
    kwh(
      sum(
        "mwh",
        lines.filter((line) => line.produces === produces),
      ),
      1,
    );
  const hasRemarks =
    lines.some(needsLook) ||
    report.differ > 0 ||
    report.allocation?.agrees === false ||
    leftOut(report).length > 0;
  return (
    <>
      <div class="totals">
        <Figure label={t("community.sum.made")} value={energy(true)} />
        <Figure label={t("community.sum.used")} value={energy(false)} />
        <Figure label={t("community.preview.missing")} value={format.number(sum("missing"))} />
      </div>
      {hasRemarks && !isDone && <Notice tone="warn">{t("community.preview.remarks")}</Notice>}
    </>
  );
}

const leftOut = (report: Report) => [...report.not_sent, ...report.waiting, ...report.reasons];

function Changes({ of, report }: { of: Community; report: Report }) {
  const when = { dateStyle: "medium", timeStyle: "short", timeZone: of.zone } as const;
  const [before, after] = [t("community.before"), t("community.after")];
  return (
    <>
      <h3>{t("community.differ", { count: report.differ })}</h3>
      <Table
        caption={t("community.differ.table")}
        rows={report.changes}
        columns={[
          { head: t("community.slot"), cell: (one) => format.time(new Date(one.start), when) },
          { head: t("community.member"), cell: (one) => withName(one.member) },
          {
            head: before,
            cell: (one) => (one.before_mwh === null ? t("shell.missing") : kwh(one.before_mwh, 6)),
            figures: true,
          },
          { head: after, cell: (one) => kwh(one.after_mwh, 6), figures: true },
        ]}
      />
      {report.differ > report.changes.length && (
        <>
          <p>{t("community.differ.more", { count: report.changes.length })}</p>
          <Table
            caption={t("community.differ.sums")}
            rows={report.members.filter((line) => line.differ > 0)}
            columns={[
              { head: t("community.member"), cell: (line) => withName(line.member) },
              { head: t("community.month"), cell: (line) => format.month(line.month) },
              { head: t("community.readings"), cell: (line) => line.differ, figures: true },
              { head: before, cell: (line) => kwh(line.before_mwh), figures: true },
              { head: after, cell: (line) => kwh(line.after_mwh), figures: true },
            ]}
          />
        </>
      )}
    </>
  );
}

function Comparison({ agrees, members }: Allocation) {
  if (agrees) return <Notice tone="good">{t("community.allocation.agrees")}</Notice>;
  const energy = (wh: number) => kwh(Math.round(wh * 1000));
  const days = (all: string[]) =>
    all.slice(0, 3).map(shortDay).join(", ") + (all.length > 3 ? `, … (${all.length})` : "");
  return (
    <>
      <h3>{t("community.allocation")}</h3>
      <Notice tone="warn">{t("community.allocation.differs")}</Notice>
      <Table
        caption={t("community.allocation")}
        rows={members}
        columns={[
          { head: t("community.member"), cell: (one) => withName(one.member) },
          {
            head: t("community.does"),
            cell: (one) => t(one.produces ? "community.made" : "community.used"),
          },
          { head: t("community.allocation.days"), cell: (one) => days(one.days) },
          {
            head: t("community.allocation.operator"),
            cell: (one) => energy(one.operator_wh),
            figures: true,
          },
          {
            head: t("community.allocation.own"),
            cell: (one) => energy(one.contract_wh),
            figures: true,
          },
        ]}
      />
    </>
  );
}

/** The days that the grid operator's figures will replace, added up by meter. */
export function Allocated(job: ReadingsJob) {
  const sums = new Map<string, { meter: string; days: number; energy: number; local: number }>();
  for (const { meter, energy, local } of withReadings(job).flatMap(({ args }) => args.meters)) {
    const sum = sums.get(meter) ?? { meter, days: 0, energy: 0, local: 0 };
    sum.days++;
    sum.energy += Number(milliwattHours(energy));
    sum.local += Number(milliwattHours(local));
    sums.set(meter, sum);
  }
  return (
    <Table
      caption={t("community.to_record")}
      rows={[...sums.values()]}
      columns={[
        { head: t("community.member"), cell: ({ meter }) => withName(meter) },
        { head: t("community.allocation.days"), cell: ({ days }) => days, figures: true },
        { head: t("community.energy"), cell: ({ energy }) => kwh(energy), figures: true },
        { head: t("community.sum.local"), cell: ({ local }) => kwh(local), figures: true },
      ]}
    />
  );
}

/** `isDone`: the readings are saved, so they no longer differ from the saved ones. */
export function Preview(props: { of: Community; report: Report; isDone?: boolean }) {
  const { of, report, isDone } = props;
  const [lines, left] = [linesOf(report), leftOut(report)];
  const told = ({ count, clause, why }: Reason) => ({
    text: `${count} × ${clause && `clause ${clause}: `}${why}`,
  });
  return (
    <>
      {[...new Set(lines.map(({ month }) => month))].map((month) => (
        <Month key={month} month={month} lines={lines.filter((line) => line.month === month)} />
      ))}
      {report.differ > 0 && !isDone && <Changes of={of} report={report} />}
      {report.allocation && <Comparison {...report.allocation} />}
      {left.length > 0 && <Said tone="warn" title={t("community.left")} lines={left.map(told)} />}
    </>
  );
}
