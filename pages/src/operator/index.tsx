/** One screen for a phone at night: whether the ledger is well, and what fixes it. */
import "./operator.css";
import { Refused, Time } from "concordat";
import { Health, type StatusReply } from "concordat/proto/operator";
import { useState } from "preact/hooks";
import * as format from "../shell/format";
import { Card, Facts, Notice, Nowhere, Page, type Tone } from "../shell/layout";
import { Waiting } from "../shell/load";
import { Plot } from "../shell/plot";
import { site } from "../shell/site";
import { t } from "../shell/words";
import { ago, msOf } from "./ago";
import { Alarms, Misses, WithCode } from "./alarms";
import { Nodes } from "./nodes";
import { type Answer, type Survey, useNow, useSurvey } from "./survey";

const STALE_MS = 30_000;

/** Empty unless receipts are more at risk than commits. Older nodes report nothing about them. */
function receiptsOf(status: Answer["status"]): string {
  const { cosigners, cosignersNeeded, receiptFailuresSurvived: count } = status;
  if (cosigners < cosignersNeeded) return ` ${t("operator.receipts.none")}`;
  const isLower = cosignersNeeded > 0 && count < status.failuresSurvived;
  return isLower ? ` ${t("operator.receipts.spare", { count })}` : "";
}

function verdictOf({ best, silent, misses }: Survey, now: number): [Tone, string, string] {
  if (silent || best === undefined) {
    const refused = misses.every(([, error]) => error instanceof Refused);
    return ["bad", t(refused ? "operator.refused" : "operator.silent"), t("operator.unknown")];
  }
  if (now - best.at > STALE_MS) return ["info", t("operator.stale"), t("operator.unknown")];
  const { health, voters, votersReachable: reachable, quorum, failuresSurvived } = best.status;
  const count = t("operator.count", { reachable, voters, quorum });
  if (health !== Health.GOOD && health !== Health.DEGRADED) {
    return ["bad", t(reachable < quorum ? "operator.no_quorum" : "operator.no_leader"), count];
  }
  const spare = failuresSurvived > 0 ? "operator.spare" : "operator.no_spare";
  const more = `${count} ${t(spare, { count: failuresSurvived })}${receiptsOf(best.status)}`;
  return health === Health.GOOD
    ? ["good", t("operator.good"), more]
    : ["warn", t("operator.degraded"), more];
}

/** Only the verdict is read out when it changes; its age changes all the time. */
function Verdict({ survey }: { survey: Survey }) {
  const now = useNow();
  const [tone, verdict, more] = verdictOf(survey, now);
  const { best } = survey;
  return (
    <Notice tone={tone}>
      <p class="verdict" role="status">
        {verdict}
      </p>
      <p>{more}</p>
      {best && (
        <p class="hint">
          {t(survey.silent ? "operator.age.last" : "operator.age", {
            node: best.node,
            ago: ago(now - best.at),
          })}
        </p>
      )}
    </Notice>
  );
}

function backupOf(answer: Answer | undefined): string {
  if (answer === undefined) return t("operator.backup.unasked");
  const { backupProvedNs, backupRecords, clockNs } = answer.status;
  if (backupProvedNs === 0n) return t("operator.backup.none");
  return t("operator.backup", {
    ago: ago(msOf(clockNs - backupProvedNs) + Date.now() - answer.at),
    records: format.number(backupRecords),
  });
}

function Backups({ survey: { answers } }: { survey: Survey }) {
  const { nodes } = site().profile;
  const own = nodes.filter(({ institution }) => institution === nodes[0]?.institution);
  return (
    <Card title={t("operator.backups")}>
      <Facts items={own.map(({ name }) => [name, backupOf(answers[name])])} />
      <p class="hint">
        <WithCode text={t("operator.backups.help")} />
      </p>
    </Card>
  );
}

function LastDay({ status: { hours, at } }: { status: StatusReply }) {
  const starts = hours.map(({ fromNs }) => new Time(fromNs));
  const values = hours.map(({ records }) => Number(records));
  const facts: [string, string][] = [
    [t("operator.records.all"), format.number(at?.size ?? 0)],
    [t("operator.last_block"), format.time(new Time(at?.timeNs ?? 0n))],
  ];
  return (
    <Card title={t("operator.day")}>
      {hours.length === 0 ? (
        <p>{t("operator.day.untold")}</p>
      ) : (
        <Plot
          title={t("operator.day.plot", { count: format.number(values.reduce((a, b) => a + b)) })}
          head={t("operator.hour")}
          labels={starts.map((start) => format.time(start, { weekday: "short", ...CLOCK }))}
          ticks={starts.map((start) => format.time(start, CLOCK))}
          steps={[2, 3, 4, 6, 12]}
          unit=""
          series={[{ label: t("operator.records"), colour: "sky", values }]}
        />
      )}
      <Facts items={facts} />
    </Card>
  );
}

const CLOCK = { hour: "2-digit", minute: "2-digit" } as const;

function Screen() {
  const [running, setRunning] = useState(true);
  const survey = useSurvey(running);
  const status = survey?.best?.status;
  return (
    <Page title={t("operator.title")}>
      {survey ? <Verdict survey={survey} /> : <Waiting />}
      {survey && <Misses survey={survey} />}
      {status && survey.silent && <p class="lead last">{t("operator.last_known")}</p>}
      {status && !survey.silent && <Alarms status={status} />}
      {status && <Nodes status={status} old={survey.silent} />}
      {status && <Backups survey={survey} />}
      {status && <LastDay status={status} />}
      <label>
        <input type="checkbox" checked={running} onChange={() => setRunning(!running)} />
        {t("operator.refresh")}
      </label>
    </Page>
  );
}

export function OperatorPage({ path }: { path: string[] }) {
  return path.length === 0 ? <Screen /> : <Nowhere />;
}
