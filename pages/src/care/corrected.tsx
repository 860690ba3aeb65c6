import * as format from "../shell/format";
import { Badge, Facts, Notice, type Tone } from "../shell/layout";
import { t } from "../shell/words";
import { titleOf } from "../values/labels";
import { scheme } from "./contracts";
import type { Change, Correction, History, Report } from "./corrections";
import { useNameOf } from "./names";
import { Go } from "./parts";

/** A text that somebody has typed, in whatever language. It is empty if it is erased or hidden. */
export function Grounds({ label, text }: { label: string; text: string }) {
  if (text === "") return null;
  return (
    <p class="care-grounds">
      {label} <q translate={false}>{text}</q>
    </p>
  );
}

function directionOf({ before, after }: Change): string {
  const difference = after.subtract(before);
  if (difference.count === 0n) return t("care.change.none");
  return difference.count > 0n
    ? t("care.change.more", { amount: format.amount(difference) })
    : t("care.change.less", { amount: format.amount(difference.negate()) });
}

export function Difference({ change }: { change: Change }) {
  const { before, after, overpaid } = change;
  return (
    <>
      <div class="amounts">
        <Facts
          items={[
            [t("care.change.before"), format.amount(before)],
            [t("care.change.after"), format.amount(after)],
          ]}
        />
      </div>
      <p>
        <strong>{directionOf(change)}</strong>
      </p>
      {overpaid === undefined && after.count < before.count && <p>{t("care.change.unsettled")}</p>}
      {overpaid && overpaid.count > 0n && (
        <p>{t("care.change.overpaid", { amount: format.amount(overpaid) })}</p>
      )}
      {overpaid && overpaid.count < 0n && (
        <p>{t("care.change.offset", { amount: format.amount(overpaid.negate()) })}</p>
      )}
    </>
  );
}

/** Newest first. */
export function Corrections({ corrections }: { corrections: Correction[] }) {
  return (
    <>
      {corrections.toReversed().map((it) => (
        <section key={it.no}>
          <h2>{t("care.correction", { no: it.no, day: format.day(it.day) })}</h2>
          <Grounds label={t("care.grounds.officers")} text={it.reason} />
          <Difference change={it} />
        </section>
      ))}
    </>
  );
}

const REPORT_TONES: Record<Report["state"], Tone> = {
  open: "info",
  corrected: "good",
  declined: "warn",
};

export function Reported({ report }: { report: Report }) {
  const { by, day, reason, state, answer, answered = day } = report;
  const who = useNameOf()(by);
  return (
    <Notice tone={REPORT_TONES[state]}>
      <Grounds label={t("care.report.by", { who, day: format.day(day) })} text={reason} />
      <p>
        <strong>{t(`care.report.${state}`, { day: format.day(answered) })}</strong>
      </p>
      {answer && <Grounds label={t("care.grounds.officer")} text={answer} />}
    </Notice>
  );
}

/** For a claim in a list. */
export function HistoryBadges({ id, history }: { id: string; history: History }) {
  const state = history.reports.find((it) => it.id === id)?.state;
  return (
    <>
      {history.corrections.some((it) => it.id === id) && (
        <Badge tone="info">{t("care.status.corrected")}</Badge>
      )}{" "}
      {(state === "open" || state === "declined") && (
        <Badge tone={REPORT_TONES[state]}>{t(`care.status.report_${state}`)}</Badge>
      )}
    </>
  );
}

export function ReportLink({ id }: { id: string }) {
  return (
    <Go to={["report", id]} text={titleOf({ contract: scheme().care, event: "report_mistake" })} />
  );
}
