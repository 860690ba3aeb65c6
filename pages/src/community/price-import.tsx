/** Calendars, price series and prices between members: read by a job, previewed and signed. */

import { Amount } from "concordat";
import { useState } from "preact/hooks";
import { filesOf, type Job, runJob } from "../jobs/job";
import { usePoints } from "../jobs/parts";
import { type Options, type Question, suggested } from "../jobs/questions";
import { type Found, hasFailed, JobScreen, type Shown } from "../jobs/screen";
import { Recording } from "../outbox/recording";
import { Files, Form } from "../shell/controls";
import * as format from "../shell/format";
import { Card, Notice, Table } from "../shell/layout";
import { visit } from "../shell/visit";
import { t, UserError } from "../shell/words";
import { DayField } from "../values/day-field";
import { CloseAgain } from "./close-again";
import type { Community } from "./contract";
import { perKwh } from "./price-text";
import { ScheduleDay } from "./schedule-day";
import { type TermArgs, TermEvents } from "./term-events";
import { Unsettled } from "./unsettled";

const ACTIONS = ["set_schedule", "set_time_price", "set_pair_price", "settle_day"];
const UNITS = ["EUR/kWh", "ct/kWh", "EUR/MWh"];

/** docs/reference/price-files.md. */
type Report = {
  schedules: { schedule: string; month: string; added: number; changed: number }[];
  close_again: string[];
};
type Schedule = {
  name: string;
  period: string;
  bands: string[];
  days: { day: string; prices: string[]; bands: number[] }[];
};
type PricesJob = Job<Report, TermArgs & Schedule>;

export function priceRange({ days }: Schedule): string {
  const distinct = new Set(days.flatMap(({ prices }) => prices));
  const sorted = [...distinct].map((text) => new Amount(text)).sort((a, b) => a.compare(b));
  return [...new Set([...sorted.slice(0, 1), ...sorted.slice(-1)])].map(perKwh).join(" – ");
}

/** Months, bands and prices come from the events; only the counts of days are the report's. */
function NewSchedules(props: { of: Community; months: Schedule[]; report: Report }) {
  const { of, months, report } = props;
  const counted = (field: "added" | "changed") => ({
    head: t(`community.schedule.${field}`),
    cell: ({ name, period }: Schedule) =>
      report.schedules.find((one) => one.schedule === name && period.startsWith(one.month))?.[
        field
      ],
    figures: true,
  });
  async function read(name: string, day: string) {
    const days = months.flatMap((month) => (month.name === name ? month.days : []));
    const found = days.find((one) => one.day === day);
    const prices = found?.prices.map((text) => new Amount(text)) ?? [];
    return found && { prices, bands: found.bands.map(BigInt) };
  }
  if (months.length === 0) return null;
  return (
    <>
      <Table
        caption={t("community.schedules.new")}
        rows={months}
        columns={[
          { head: t("community.month"), cell: ({ period }) => format.month(period) },
          { head: t("community.schedule"), cell: ({ name }) => name },
          { head: t("community.schedule.bands"), cell: ({ bands }) => bands.join(", ") },
          { head: t("community.price"), cell: priceRange },
          counted("added"),
          counted("changed"),
        ]}
      />
      <ScheduleDay
        of={of}
        months={months.map(({ name, period, bands }) => ({ name, period, names: bands }))}
        read={read}
      />
    </>
  );
}

function Preview({ of, job, signing, isDone }: Shown<PricesJob> & { of: Community }) {
  const { report, events } = job;
  if (report === undefined) return null;
  const isRecorded = events.every(({ action }) => action === "settle_day");
  const months = events.filter(({ action }) => action === "set_schedule").map(({ args }) => args);
  return (
    <>
      {!isDone && <NewSchedules of={of} months={months} report={report} />}
      {!isDone && <TermEvents events={events} />}
      {isRecorded ? (
        <Notice tone="good" live="status">
          {t("community.all_there")}
        </Notice>
      ) : (
        <Recording {...signing} label={t("community.prices.record")} />
      )}
      {(isDone || isRecorded) && <Unsettled of={of} />}
      {isDone && <CloseAgain of={of} only={report.close_again} />}
    </>
  );
}

/** A stored list is left out: it need not have meters, and those that it admitted need no mapping. */
function readPrices(of: Community, files: File[], points: File | undefined, options: Options) {
  return runJob<Report, TermArgs & Schedule>(
    { name: "import-prices", actions: ACTIONS, of, as: visit() },
    { options, files: [...filesOf("prices", files), ...filesOf("points", [points])] },
  );
}

function questionsOf(of: Community, { findings }: Found<PricesJob>): Question[] {
  function ask(option: "schedule" | "column" | "reason" | "unit" | "zone", values?: string[]) {
    const choices = values?.map((one) => [one, one] as const);
    return { option, label: t(`community.prices.${option}`), choices };
  }
  const zones = [...new Set([of.zone, "UTC", "+01:00", "+02:00"])];
  return suggested(findings, [
    ...[ask("schedule"), ask("column"), ask("reason"), ask("unit", UNITS)],
    ...["dates", "decimal", "stamped", "step", ask("zone", zones)],
  ]);
}

export function PriceImport({ of }: { of: Community }) {
  const [files, setFiles] = useState<File[]>([]);
  const points = usePoints(of.name);
  const [range, setRange] = useState({ from: "", through: "" });
  const [asked, setAsked] = useState<{ files: File[]; range: typeof range }>();
  async function run(): Promise<void> {
    if (files.length === 0) throw new UserError(t("community.prices.no_file"));
    setAsked({ files, range });
  }
  const field = (end: keyof typeof range) => ({
    label: t(`community.prices.${end}`),
    hint: t(`community.prices.${end}.hint`),
    value: range[end],
    onValue: (day: string) => setRange({ ...range, [end]: day }),
  });
  return (
    <>
      <Card title={t("community.prices.import")}>
        <Form label={t("community.prices.preview")} run={run}>
          <Files
            multiple
            label={t("community.prices.files")}
            hint={t("community.prices.files.hint")}
            onFiles={setFiles}
          />
          <div class="community-pairs">
            <DayField {...field("from")} />
            <DayField {...field("through")} />
          </div>
        </Form>
      </Card>
      {asked?.files === files && asked.range === range && (
        <Card title={t("community.preview")}>
          <JobScreen
            files={files}
            run={(options) => readPrices(of, files, points, { ...range, ...options })}
            inputs={[asked]}
            questionsOf={(job) => questionsOf(of, job)}
            isFaulty={hasFailed}
          >
            {(shown) => <Preview {...shown} of={of} />}
          </JobScreen>
        </Card>
      )}
    </>
  );
}
