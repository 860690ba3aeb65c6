/** Closing a month, quarter or year: a dry run, then an event a party. */

import { useState } from "preact/hooks";
import type { Values } from "../forms/draft";
import { prepareUnsigned, trialOf } from "../forms/trial";
import { type Job, runJob } from "../jobs/job";
import { MemberLink, shortDay, withName } from "../jobs/parts";
import { JobResult, type Shown } from "../jobs/screen";
import { euros } from "../my/euros";
import { monthsOfPeriod, periodOf, periodText } from "../my/periods";
import { Recording } from "../outbox/recording";
import { insist } from "../outbox/requests";
import { current } from "../shell/cache";
import { Choice } from "../shell/controls";
import * as format from "../shell/format";
import { Card, Facts, Notice, Table } from "../shell/layout";
import type { Load } from "../shell/load";
import { visit } from "../shell/visit";
import { t, type Word } from "../shell/words";
import { todayIn } from "./calendar";
import { type Community, rowsOf } from "./contract";
import { withNames } from "./named-findings";

interface ReadingIssue {
  meter: string;
  issue: "gaps" | "substitutes" | "outside" | "idle";
  days: number;
  first: string;
  last: string;
}

type Report = {
  documents: number;
  invoiced_cents: number;
  credited_cents: number;
  producer_documents?: number;
  producer_invoiced_cents?: number;
  readings?: ReadingIssue[];
  /** The members who are not billed, and how many documents they would get. */
  left_out: string[];
  withheld_documents: number;
};
type DryRun = Job<Report, { period: string; months: number }>;

/** Each closed month with its period, oldest first. */
export function closedPeriods(of: Community): Promise<{ month: string; period: string }[]> {
  return current(["closed", of.name], async () => {
    const rows = await rowsOf<{ period: string; months?: bigint }>(of, "closed");
    return rows.map(({ period, months }) => ({
      month: period.slice(0, 7),
      period: periodOf(period, Number(months ?? 1)),
    }));
  });
}

/** An open month is proposed with the length of the last period. */
export async function periodAround(of: Community, month: string) {
  const closed = await closedPeriods(of);
  const own = closed.find((one) => one.month === month);
  const length = monthsOfPeriod(closed.at(-1)?.period ?? month).length;
  return { isClosed: own !== undefined, period: own?.period ?? periodOf(month, length) };
}

/** What the event would do. Undefined if it would be rejected, or cannot be tried at present. */
export async function tryEvent(of: Community, event: string, args: Values) {
  const { signer } = visit();
  if (signer === undefined) return undefined;
  const request = await prepareUnsigned({ contract: of.name, event, args, signer });
  const { told } = await trialOf(request, args);
  return told?.end === "accepted" ? told : undefined;
}

/** Whether closing would issue a document, also to members whom it leaves out for now. */
export function hasDocuments(job: DryRun | undefined): boolean {
  return !!(job?.report?.documents || job?.report?.withheld_documents);
}

/** Undefined while the period is not over. The `excused` meters are billed as they are. */
export async function dryRun(
  of: Community,
  period: string,
  excused: string[] = [],
): Promise<DryRun | undefined> {
  const months = monthsOfPeriod(period);
  if (months.some((month) => month >= todayIn(of).slice(0, 7))) return undefined;
  const job: DryRun = await runJob(
    { name: "community-close", actions: ["close_sale", "close_part"], of, as: visit() },
    { options: { month: period, excuse: excused.join("\n") } },
  );
  for (const { args } of job.events) {
    insist(args.period === `${months[0]}-01` && +args.months === months.length, "another period");
  }
  return { ...job, findings: withNames(of, job.findings) };
}

interface Excusing {
  excused: string[];
  onExcused(meters: string[]): void;
}

function ReadingIssues({ issues, excused, onExcused }: Excusing & { issues: ReadingIssue[] }) {
  const [ticked, setTicked] = useState(excused);
  if (issues.length === 0) return null;
  const toggle = (meter: string) =>
    setTicked(ticked.includes(meter) ? ticked.filter((one) => one !== meter) : [...ticked, meter]);
  const box = ({ meter }: ReadingIssue) => (
    <input
      type="checkbox"
      aria-label={`${t("community.issues.excuse")}: ${withName(meter)}`}
      checked={ticked.includes(meter)}
      onChange={() => toggle(meter)}
    />
  );
  const span = ({ first, last }: ReadingIssue) =>
    first === last ? shortDay(first) : `${shortDay(first)} – ${shortDay(last)}`;
  return (
    <>
      <h3>{t("community.issues")}</h3>
      <p>{t("community.issues.help")}</p>
      <Table
        caption={t("community.issues")}
        rows={issues}
        columns={[
          { head: t("community.member"), cell: (one) => <MemberLink party={one.meter} /> },
          { head: t("community.what"), cell: (one) => t(`community.issues.${one.issue}`) },
          { head: t("community.books.period"), cell: span },
          { head: t("community.issues.days"), cell: (one) => one.days, figures: true },
          { head: t("community.issues.excuse"), cell: box },
        ]}
      />
      <div class="buttons">
        <button type="button" onClick={() => onExcused(ticked)}>
          {t("community.issues.apply")}
        </button>
      </div>
    </>
  );
}

function invoicedOf(report: Report): [Word, number][] {
  if (!report.producer_documents) return [["community.period.invoiced", report.invoiced_cents]];
  return [
    ["community.period.invoiced.producers", report.producer_invoiced_cents ?? 0],
    ["community.period.invoiced.community", report.invoiced_cents],
  ];
}

/** Those of a closed period are differences, and stand below its totals. */
export function amountsOf(report: Report, isClosed: boolean): [string, string][] {
  const amounts = invoicedOf(report);
  if (report.credited_cents !== 0) {
    amounts.push(["community.period.credited", report.credited_cents]);
  }
  return amounts.map(([word, cents]) => [
    isClosed ? t("community.period.difference", { what: t(word) }) : t(word),
    euros(cents),
  ]);
}

function Outcome(
  props: Shown<DryRun> & Excusing & { period: string; isClosed: boolean; onChange(): void },
) {
  const { period, isClosed, onChange, excused, onExcused } = props;
  const { report } = props.job;
  if (report === undefined) return null;
  const issues = <ReadingIssues issues={report.readings ?? []} {...{ excused, onExcused }} />;
  if (report.documents === 0 && report.left_out.length > 0) return issues;
  return (
    <>
      {report.documents === 0 ? (
        <Notice tone={isClosed ? "good" : "info"} live="status">
          {t(isClosed ? "community.period.closed" : "community.period.empty", {
            period: periodText(period),
          })}
        </Notice>
      ) : (
        <>
          {isClosed ? (
            <Notice tone="warn">{t("community.period.stale")}</Notice>
          ) : (
            <p>{t("community.period.open")}</p>
          )}
          <Facts
            items={[
              [t("community.period.documents"), format.number(report.documents)],
              ...amountsOf(report, isClosed),
            ]}
          />
          <Recording
            {...props.signing}
            label={t("community.period.close", { period: periodText(period) })}
            onChanged={onChange}
            onAccepted={onChange}
          />
        </>
      )}
      {report.documents > 0 && issues}
    </>
  );
}

export function ClosePeriod(props: {
  month: string;
  period: string;
  isClosed: boolean;
  isSettled: boolean;
  trial: Load<DryRun | undefined>;
  onPeriod(period: string): void;
  excused: string[];
  onExcused(meters: string[]): void;
  /** Loads the whole month again, with its draft bills. */
  onChange(): void;
}) {
  const { month, period, isClosed, trial } = props;
  const periods = [1, 3, 12].map((months) => periodOf(month, months));
  return (
    <Card title={t("community.closing")}>
      {!isClosed && (
        <Choice
          label={t("community.period")}
          options={periods.map((one) => [one, periodText(one)])}
          value={period}
          onValue={props.onPeriod}
        />
      )}
      {trial.state === "ready" && !trial.value && (
        <p>{t(props.isSettled ? "community.period.early" : "community.period.unsettled")}</p>
      )}
      <JobResult load={trial}>{(shown) => <Outcome {...props} {...shown} />}</JobResult>
    </Card>
  );
}
