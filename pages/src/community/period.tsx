/** Closing a month, quarter or year of a community that sells: a dry run, then an event a party. */

import { type Job, runJob } from "../jobs/job";
import { Said, shortDay, withName } from "../jobs/parts";
import { euros } from "../my/euros";
import { monthsOfPeriod, periodOf, periodText } from "../my/periods";
import { Recording } from "../outbox/recording";
import { insist } from "../outbox/requests";
import { Choice } from "../shell/controls";
import * as format from "../shell/format";
import { Card, Facts, Notice, Table } from "../shell/layout";
import { gather, type Load, Loaded } from "../shell/load";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { todayIn } from "./calendar";
import { type Community, rowsOf } from "./contract";

interface ReadingIssue {
  meter: string;
  issue: "gaps" | "substitutes" | "outside";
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
};
type DryRun = Job<Report, { period: string; months: number }>;

/** An open month is proposed with the length of the last period. */
export async function periodAround(of: Community, month: string) {
  type Closed = { months: bigint };
  const newest = visit().ledger.rows<Closed>(of.name, "closed", [], {
    descending: true,
    pageSize: 1,
  });
  const [[own], [last]] = await Promise.all([
    rowsOf<Closed>(of, "closed", [`${month}-01`]),
    gather(newest, 1),
  ]);
  return {
    isClosed: own !== undefined,
    period: periodOf(month, Number((own ?? last)?.months ?? 1)),
  };
}

/** Undefined while the period is not over. */
export async function dryRun(of: Community, period: string): Promise<DryRun | undefined> {
  const months = monthsOfPeriod(period);
  if (months.some((month) => month >= todayIn(of).slice(0, 7))) return undefined;
  const job: DryRun = await runJob(
    { name: "community-close", actions: ["close_sale", "close_part"], of, as: visit() },
    { options: { month: period } },
  );
  for (const { args } of job.events) {
    insist(args.period === `${months[0]}-01` && +args.months === months.length, "another period");
  }
  return job;
}

function ReadingIssues({ issues }: { issues: ReadingIssue[] }) {
  if (issues.length === 0) return null;
  const span = ({ first, last }: ReadingIssue) =>
    first === last ? shortDay(first) : `${shortDay(first)} – ${shortDay(last)}`;
  return (
    <>
      <h3>{t("community.issues")}</h3>
      <Table
        caption={t("community.issues")}
        rows={issues}
        columns={[
          { head: t("community.member"), cell: (one) => withName(one.meter) },
          { head: t("community.what"), cell: (one) => t(`community.issues.${one.issue}`) },
          { head: t("community.books.period"), cell: span },
          { head: t("community.issues.days"), cell: (one) => one.days, figures: true },
        ]}
      />
    </>
  );
}

function invoicedOf(report: Report): [string, string][] {
  const own = euros(report.invoiced_cents);
  if (!report.producer_documents) return [[t("community.period.invoiced"), own]];
  return [
    [t("community.period.invoiced.producers"), euros(report.producer_invoiced_cents ?? 0)],
    [t("community.period.invoiced.community"), own],
  ];
}

function Outcome({
  job,
  period,
  isClosed,
  onDone,
}: {
  job: DryRun;
  period: string;
  isClosed: boolean;
  onDone(): void;
}) {
  const { report, findings, requests } = job;
  if (!report) return <Said tone="bad" title={t("community.faults")} lines={findings} />;

  return (
    <>
      {findings.length > 0 && <Said tone="warn" title={t("community.warnings")} lines={findings} />}
      <ReadingIssues issues={report.readings ?? []} />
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
              ...invoicedOf(report),
              [t("community.period.credited"), euros(report.credited_cents)],
            ]}
          />
          <Recording
            key={job}
            as={visit()}
            requests={requests}
            label={t("community.period.close", { period: periodText(period) })}
            onDone={onDone}
          />
        </>
      )}
    </>
  );
}

export function ClosePeriod(props: {
  month: string;
  period: string;
  isClosed: boolean;
  hasGaps: boolean;
  isSettled: boolean;
  trial: Load<DryRun | undefined>;
  onPeriod(period: string): void;
  onDone(): void;
}) {
  const { month, period, isClosed } = props;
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
      {!isClosed && props.hasGaps && <Notice tone="warn">{t("community.close.gaps")}</Notice>}
      <Loaded load={props.trial}>
        {(job) =>
          job ? (
            <Outcome {...props} job={job} />
          ) : (
            <p>{t(props.isSettled ? "community.period.early" : "community.period.unsettled")}</p>
          )
        }
      </Loaded>
    </Card>
  );
}
