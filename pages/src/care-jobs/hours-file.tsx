/** A file of visits: a caregiver hands it over, and an officer enters it as paper claims. */

import { Amount } from "concordat";
import { useState } from "preact/hooks";
import { scheme } from "../care/contracts";
import { hours, period, spelled } from "../care/durations";
import { useNameOf } from "../care/names";
import { Code, type Screen } from "../care/parts";
import type { Status } from "../care/rows";
import { filesOf, type Job } from "../jobs/job";
import { layoutFor } from "../jobs/mapping";
import { money } from "../jobs/parts";
import { type Question, suggested } from "../jobs/questions";
import { type Found, JobScreen, type Shown, Upload } from "../jobs/screen";
import { Recording } from "../outbox/recording";
import { type Event, insist } from "../outbox/requests";
import type { Order } from "../shell/desk";
import { suggestedValues } from "../shell/findings";
import * as format from "../shell/format";
import { Card, Facts, Notice } from "../shell/layout";
import { LoadedList } from "../shell/list";
import { t } from "../shell/words";
import { DayField } from "../values/day-field";
import { labelOf, titleOf } from "../values/labels";
import { JobPage, runCareJob } from "./job";
import { flag, funderQuestion, reasonQuestion } from "./questions";

const EVENTS = ["hand_over", "submit", "withdraw", "correct_claim", "drop_correction"];
const UNITS = ["minutes", "decimal-hours", "h.mm"] as const;
const FLAGS = ["allow-overlaps", "allow-after-death", "replace"] as const;
/** The two answers about a further column, and about a value of a status column. */
const ALTERNATIVES = [
  ["ignore-column", "status-column"],
  ["count-status", "skip-status"],
] as const;

interface Period {
  holder: string;
  agreement: string;
  claim: string | null;
  since: string;
  before: string;
  minutes: number;
  claimed: string;
  action:
    | "unchanged"
    | "differs"
    | "refused"
    | "hand_over"
    | "file"
    | "replace"
    | "correct"
    | "drop";
  status: Status | null;
  reasons: string | null;
  paid: string | null;
  waiting: string | null;
  corrected_to: string | null;
  own_at_most: string;
  estate: boolean;
}

interface Report {
  periods: Period[];
  sent: number;
  unchanged: number;
  minutes: number;
  claimed: string;
  waiting: string;
  waits_for: { second_officer: number; review: number };
}

type Args = { id?: string; agreement_id?: string; since?: string; lines?: { minutes: number }[] };

/** What she signs must have the hours that the preview shows. */
export function checkEvents(events: Event<Args>[], periods: Period[]): void {
  for (const { action, args } of events.filter(({ args }) => args.lines)) {
    const minutes = args.lines?.reduce((all, line) => all + Number(line.minutes), 0);
    const isShown = (it: Period) =>
      it.minutes === minutes &&
      (action === "correct_claim"
        ? it.action === "correct" && it.claim === args.id
        : it.agreement === args.agreement_id && it.since === args.since);
    insist(periods.some(isShown), `${action} ${args.id ?? args.agreement_id} ${args.since}`);
  }
}

const codesOf = ({ reasons }: Period) =>
  (reasons?.match(/R\d\d/g) ?? []).filter((it) => it !== "R21");

function resultOf(it: Period): string {
  if (it.action === "differs" || it.action === "refused" || it.action === "hand_over") {
    return t(`care.upload.${it.action}`);
  }
  if (it.action === "drop") return t("care.upload.drop");
  if (it.action === "correct") {
    return it.paid && it.corrected_to
      ? t("care.upload.correct", { before: money(it.paid), after: money(it.corrected_to) })
      : t("care.list.kind.correction");
  }
  const own = t("care.list.own_at_most", { amount: money(it.own_at_most) });
  const estate = it.estate && t("care.list.estate");
  const status = [
    it.status && t(`care.status.${it.status}`),
    parseFloat(it.own_at_most) > 0 && own,
    estate,
  ]
    .filter(Boolean)
    .join(", ");
  return codesOf(it).length > 0 ? `${status} (${codesOf(it).join(", ")})` : status;
}

function Preview({ report, isOfficer }: { report: Report; isOfficer: boolean }) {
  const nameOf = useNameOf();
  const periods = report.periods.filter(({ action }) => action !== "unchanged");
  const counts = { count: format.number(report.sent), unchanged: format.number(report.unchanged) };
  const totals: [string, string][] = [
    [t("care.field.hours"), spelled(BigInt(report.minutes))],
    [t("care.claimed"), money(report.claimed)],
  ];
  // A correction waits too, but sets no money aside.
  if (isOfficer && new Amount(report.waiting).count > 0n) {
    totals.push([t("care.waiting"), money(report.waiting)]);
  }
  return (
    <>
      <Notice tone="info" live="status">
        {t("care.upload.found", counts)}
      </Notice>
      <LoadedList
        name="periods"
        title={t("cases.preview")}
        rows={periods}
        columns={[
          { head: t("arg.holder"), text: ({ holder }) => nameOf(holder) },
          {
            head: t("care.period"),
            text: ({ since, before }) => period(since, before),
            rank: ({ since }) => Date.parse(since),
          },
          { head: t("care.stands"), text: resultOf },
          {
            head: t("care.field.hours"),
            text: ({ minutes }) => hours(BigInt(minutes)),
            rank: ({ minutes }) => minutes,
            figures: true,
          },
          { head: t("care.claimed"), text: ({ claimed }) => money(claimed), figures: true },
        ]}
      />
      {[...new Set(periods.flatMap(codesOf))].sort().map((code) => (
        <Code key={code} code={code} />
      ))}
      {report.sent > 0 && (
        <div class="amounts">
          <Facts items={totals} />
        </div>
      )}
    </>
  );
}

type Hours = Job<Report, Args>;

async function runChecked(name: string, order: Order): Promise<Hours> {
  const job = await runCareJob<Report, Args>(name, EVENTS, order);
  checkEvents(job.events, job.report?.periods ?? []);
  return job;
}

function Result({ job, signing, isOfficer }: Shown<Hours> & { isOfficer: boolean }) {
  return (
    <>
      {job.report && <Preview report={job.report} isOfficer={isOfficer} />}
      {job.requests.length > 0 && isOfficer && <p>{t("care.upload.second")}</p>}
      <Recording {...signing} label={t(isOfficer ? "care.upload.sign" : "care.sign.hand_over")} />
    </>
  );
}

function furtherColumnQuestions({ findings }: Found<Hours>): Question[] {
  return ALTERNATIVES.flatMap((options) =>
    suggestedValues(findings, options[0]).flatMap((name) =>
      options.map((option) => ({ option, ticked: name, label: t(`care.ask.${option}`, { name }) })),
    ),
  );
}

function fileQuestions(found: Found<Hours>): Question[] {
  const { findings } = found;
  const choices = UNITS.map((one) => [one, t(`care.ask.unit.${one}`)] as const);
  const unit = { option: "unit", label: t("care.ask.unit"), choices };
  const correct = flag("correct");
  return [
    ...furtherColumnQuestions(found),
    ...suggested(findings, ["dates", "decimal", unit, funderQuestion(), ...FLAGS.map(flag)]),
    // The command takes a correction only together with its reason.
    ...suggested(findings, [correct]).flatMap(() => [
      correct,
      { ...reasonQuestion(true), follows: correct },
    ]),
    ...suggestedValues(findings, "correct-again").map((claim) => ({
      option: "correct-again",
      ticked: claim,
      label: t("care.ask.correct-again", { claim }),
      follows: correct,
    })),
  ];
}

function waitingQuestions({ findings }: Found<Hours>): Question[] {
  return [
    { option: "older-than", ticked: "0", label: t("care.waiting_hours.recent"), isOffer: true },
    ...suggested(findings, [flag("replace")]),
  ];
}

/** The hours that caregivers have handed over, and that no client has filed. */
export function WaitingHours({ standing }: Screen) {
  const title = titleOf({ contract: scheme().care, event: "enter_hours" });
  return (
    <JobPage {...{ standing, title }} lead={t("care.waiting_hours.lead")} needs="officer">
      <Card>
        <JobScreen
          run={(options) => runChecked("enter-timesheets", { options })}
          questionsOf={waitingQuestions}
        >
          {(shown) => <Result {...shown} isOfficer />}
        </JobScreen>
      </Card>
    </JobPage>
  );
}

function Import(props: { file: File; received: string; isOfficer: boolean }) {
  const { file, received, isOfficer } = props;
  const files = filesOf("list", [file]);
  return (
    <JobScreen
      files={[file]}
      layout={{ ...layoutFor("hours", scheme().care), lasting: ALTERNATIVES.flat() }}
      run={(options) => runChecked("import-hours", { files, options: { ...options, received } })}
      inputs={[received]}
      questionsOf={fileQuestions}
    >
      {(shown) => <Result {...shown} isOfficer={isOfficer} />}
    </JobScreen>
  );
}

export function HoursFile({ standing }: Screen) {
  const isOfficer = standing.officerOf !== undefined;
  const [received, setReceived] = useState(isOfficer ? standing.today : "");
  const { care } = scheme();
  return (
    <JobPage
      standing={standing}
      title={titleOf({ contract: care, event: "upload_hours" })}
      lead={t(isOfficer ? "care.entry.lead.file" : "care.upload.lead")}
      needs={isOfficer ? "officer" : undefined}
    >
      <Card>
        {isOfficer && (
          <DayField
            required
            max={standing.today}
            label={labelOf({ contract: care, event: "submit" }, "received")}
            value={received}
            onValue={setReceived}
          />
        )}
        <Upload label={t("care.upload.file")} hint={t("care.upload.file.hint")}>
          {(file) => (received || !isOfficer) && <Import {...{ file, received, isOfficer }} />}
        </Upload>
      </Card>
    </JobPage>
  );
}
