/** How corrections and reports of mistakes are shown. */
import type { ComponentChildren } from "preact";
import { titleOf } from "../forms/labels";
import * as format from "../shell/format";
import { Badge, Card, Facts, Notice, type Tone } from "../shell/layout";
import { t } from "../shell/words";
import { type Claim, lastDay, type Standing } from "./books";
import { CARE } from "./contracts";
import type { Change, Correction, History, Report } from "./corrections";
import type { Dossier } from "./dossier";
import { period } from "./durations";
import { About, useNameOf } from "./names";
import { Go } from "./parts";

/** A text that somebody has typed, in whatever language. */
export function Grounds({ label, text }: { label: string; text: string }) {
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
  return <Go to={["report", id]} text={titleOf({ contract: CARE, event: "report_mistake" })} />;
}

function NewsCard(props: { claim: Claim; title: string; children: ComponentChildren }) {
  return (
    <Card title={props.title}>
      <About {...props.claim} />
      {props.children}
      <Go to={["claim", props.claim.id]} text={t("care.news.open")} />
    </Card>
  );
}

/** Corrections and declined reports stay on the first screen for as long as a refusal does. */
export function News({ dossier, standing }: { dossier: Dossier; standing: Standing }) {
  const { corrections, reports } = dossier.history;
  const isRecent = (day: string) =>
    lastDay(standing, "objection_weeks", day, day) >= standing.today;
  function newsOf(claim: Claim) {
    const named = { period: period(claim.from, claim.before) };
    const correction = corrections.findLast(({ id }) => id === claim.id);
    const { answer, answered = "" } = reports.find(({ id }) => id === claim.id) ?? {};
    return [
      correction && isRecent(correction.day) && (
        <NewsCard key={claim.id} claim={claim} title={t("care.news.corrected", named)}>
          <Grounds label={t("care.grounds.officers")} text={correction.reason} />
          <Difference change={correction} />
        </NewsCard>
      ),
      answer && isRecent(answered) && (
        <NewsCard key={`${claim.id} report`} claim={claim} title={t("care.news.declined", named)}>
          <Grounds label={t("care.grounds.officer")} text={answer} />
        </NewsCard>
      ),
    ];
  }
  return <>{dossier.claims.flatMap(newsOf)}</>;
}
