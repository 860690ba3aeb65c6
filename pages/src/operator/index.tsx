/** The installation as `concordat status` judges it, and what fixes it. It must work on a phone. */
import "./operator.css";
import { Refused } from "concordat";
import { useState } from "preact/hooks";
import { Command } from "../shell/controls";
import { Columns, Figure, Notice, Nowhere, Page, type Tone, Totals } from "../shell/layout";
import { Waiting } from "../shell/load";
import { site } from "../shell/site";
import { t, type Word } from "../shell/words";
import { Misses, Problems } from "./alarms";
import { ago, duration, milliseconds } from "./figures";
import { Elections, Latencies, LedgerFacts, Paused, Records } from "./ledger";
import { Nodes } from "./nodes";
import { Backups, Gateways, MailServices } from "./services";
import type { Health, Status } from "./status";
import { type Survey, useNow, useSurvey } from "./survey";

const STALE_MS = 30_000;

const VERDICTS: Record<Health, [Tone, Word]> = {
  good: ["good", "operator.good"],
  degraded: ["warn", "operator.degraded"],
  "no quorum": ["bad", "operator.no_quorum"],
};

const isStale = ({ last }: Survey, now: number) => last !== undefined && now - last.at > STALE_MS;

/** The command's verdict, unless there is none or it is old. */
function verdictOf(survey: Survey, now: number): [Tone, Word] {
  const { last, silent, misses } = survey;
  if (silent || last === undefined) {
    const refused = misses.every(([, error]) => error instanceof Refused);
    return ["bad", refused ? "operator.refused" : "operator.silent"];
  }
  if (isStale(survey, now)) return ["info", "operator.stale"];
  return VERDICTS[last.status.installation.verdict];
}

/** Only the verdict is read out when it changes; its age changes all the time. */
function Verdict({ survey }: { survey: Survey }) {
  const now = useNow();
  const [tone, verdict] = verdictOf(survey, now);
  const { last, silent } = survey;
  return (
    <Notice tone={tone}>
      <p class="verdict" role="status">
        {t(verdict)}
      </p>
      {(silent || verdict === "operator.stale") && <p>{t("operator.unknown")}</p>}
      {last && (
        <p class="hint">
          {t(silent ? "operator.age.last" : "operator.age", {
            node: last.status.nodes.find(({ self }) => self)?.name ?? "–",
            ago: ago(now - last.at),
          })}
        </p>
      )}
    </Notice>
  );
}

function receiptsOf({ receipts, installation }: Status): string | undefined {
  if (receipts === null) return undefined;
  const { cosigners, institutions, needed, failures_survived: count } = receipts;
  return cosigners < needed || installation.verdict === "no quorum"
    ? t("operator.receipts.none")
    : t("operator.receipts.spare", { count, cosigners, institutions, needed });
}

function Figures({ status }: { status: Status }) {
  const { voters, voters_reachable, quorum, commit_latency: latency } = status;
  const newest = status.installation.backups.toSorted((a, b) => a.age_s - b.age_s)[0];
  const idle = latency === null ? undefined : t("operator.latency.idle");
  return (
    <Totals>
      <Figure
        label={t("operator.voters")}
        value={`${voters_reachable} / ${voters}`}
        note={t("operator.voters.needed", { quorum })}
      />
      <Figure
        label={t("operator.spare")}
        value={`${status.failures_survived}`}
        note={receiptsOf(status)}
      />
      <Figure
        label={t("operator.latency")}
        value={latency?.requests ? milliseconds(latency.p50_us) : "–"}
        note={
          latency?.requests
            ? t("operator.latency.tail", { p99: milliseconds(latency.p99_us) })
            : idle
        }
      />
      <Figure
        label={t("operator.backup.last")}
        value={newest ? duration(newest.age_s * 1000) : t("operator.backup.none")}
        note={newest?.node}
      />
    </Totals>
  );
}

function Details({ status, old }: { status: Status; old: boolean }) {
  const { gateways } = status.installation;
  return (
    <div class="installation">
      <Figures status={status} />
      <Nodes status={status} old={old} />
      <Columns>
        <Gateways gateways={gateways} old={old} />
        <MailServices gateways={gateways} />
      </Columns>
      <div class="tiles">
        <Backups status={status} />
        <Paused status={status} />
        <Elections status={status} />
      </div>
      <div class="tiles">
        <Records status={status} />
        <Latencies status={status} />
      </div>
      <LedgerFacts status={status} />
    </div>
  );
}

function LastStatus({ survey, status }: { survey: Survey; status: Status }) {
  const now = useNow();
  const old = survey.silent || isStale(survey, now);
  return (
    <>
      {old && <p class="lead last">{t("operator.last_known")}</p>}
      {!survey.silent && <Problems status={status} />}
      <Details status={status} old={old} />
    </>
  );
}

function Screen() {
  const [running, setRunning] = useState(true);
  const survey = useSurvey(running);
  const status = survey?.last?.status;
  return (
    <Page title={t("operator.title")}>
      {survey ? <Verdict survey={survey} /> : <Waiting />}
      {survey?.silent && <Misses misses={survey.misses} />}
      {status && <LastStatus survey={survey} status={status} />}
      <label>
        <input type="checkbox" checked={running} onChange={() => setRunning(!running)} />
        {t("operator.refresh")}
      </label>
    </Page>
  );
}

function WithoutJobs() {
  return (
    <Page title={t("operator.title")} lead={t("operator.no_jobs")}>
      <Command text="concordat status" />
    </Page>
  );
}

export function OperatorPage({ path }: { path: string[] }) {
  if (path.length > 0) return <Nowhere />;
  return site().desk.includes("status") ? <Screen /> : <WithoutJobs />;
}
