/** For officers: correcting a decided claim, confirming that, and declining a report. */
import { Amount, Refused } from "concordat";
import type { ComponentChildren } from "preact";
import type { Values } from "../forms/draft";
import { type Told, written } from "../forms/told";
import * as format from "../shell/format";
import { Card, Notice, Table } from "../shell/layout";
import { labelKeys } from "../shell/presentation";
import { t, UserError } from "../shell/words";
import { choiceOf, titleOf } from "../values/labels";
import { scheme } from "./contracts";
import { Difference, Grounds } from "./corrected";
import type { Draft, DraftLine } from "./corrections";
import { changeOf, kindsAgreed, kindsFiled, unchangedDays } from "./corrections";
import { hours, hoursCodec } from "./durations";
import { PROPOSING_EVENTS, type Reasoned, withGrounds } from "./grounds";
import { type Case, caseOf, Decided } from "./letter";
import { useNameOf } from "./names";
import { Code, careName, Doing, Go, hourlyRate, type Screen, tell } from "./parts";
import { type Agreement, type Budget, type Entry, type Line, rows, rowsIfDeclared } from "./rows";

const BACK = ["decide"];

const titleFor = (event: string) => titleOf({ contract: scheme().care, event });

async function fileOf(id: string) {
  const found = await caseOf(id); // before the draft, because it has the draft's number
  const [[draft], days] = await Promise.all([
    rowsIfDeclared<Draft>(scheme().care, "draft", [id]),
    rowsIfDeclared<DraftLine>(scheme().care, "draft_line", [id]),
  ]);
  if (found === undefined) throw new UserError(t("care.unknown"));
  return { found, draft: draft && (await withGrounds(draft, PROPOSING_EVENTS)), days };
}

function CaseCard({ found }: { found: Case }) {
  return (
    <Card>
      <Decided {...found} />
    </Card>
  );
}

/** Why some of the corrected days are not paid in full. */
function Cuts({ days }: { days: { code?: unknown; asked?: unknown; rate?: unknown }[] }) {
  const isCapped = (day: (typeof days)[number]) =>
    !day.code && new Amount(`${day.rate}`).count < new Amount(`${day.asked}`).count;
  const codes = new Set(days.flatMap((day) => (isCapped(day) ? "R10" : (day.code ?? []))));
  return (
    <>
      {[...codes].sort().map((code) => (
        <Code key={code} code={`${code}`} />
      ))}
    </>
  );
}

function tellDraft(told: Told) {
  const [draft] = written(told, "draft");
  if (draft === undefined) return tell(told);
  return (
    <>
      <p>{t("care.correct.effect")}</p>
      <Difference change={changeOf(draft.row)} />
      <Cuts days={written(told, "draft_line").map(({ row }) => row)} />
    </>
  );
}

function tellCorrection(told: Told) {
  const [correction] = written(told, "correction");
  return correction ? <Difference change={changeOf(correction.row)} /> : tell(told);
}

/** An exception never gives a day more hours than its line has. */
function withinLines(args: Values): Values {
  type Hours = Pick<Entry, "day" | "minutes">;
  const lines = args.lines as Hours[];
  const allow = (args.allow as Hours[] | undefined)?.flatMap((allowed) => {
    const line = lines.find(({ day }) => day === allowed.day);
    if (line === undefined) return [];
    return line.minutes < allowed.minutes ? { day: line.day, minutes: line.minutes } : allowed;
  });
  return { ...args, allow };
}

/** More hours on these days change nothing unless they are an exception. */
function ReviewedDays({ lines }: { lines: Line[] }) {
  const days = lines.flatMap(({ day, filed, reviewed }) =>
    reviewed !== undefined && reviewed < filed ? `${format.day(day)} (${hours(reviewed)})` : [],
  );
  if (days.length === 0) return null;
  return <Notice tone="info">{t("care.correct.reviewed", { days: format.list(days) })}</Notice>;
}

function noneIfDenied(error: unknown): never[] {
  if (error instanceof Refused && error.reason === "OTHERS_DATA") return [];
  throw error;
}

export function Correct({ standing, path: [id = ""] }: Screen) {
  async function ask() {
    const { found, draft } = await fileOf(id);
    const [filed, [budget], [agreement]] = await Promise.all([
      kindsFiled(found.claim),
      rows<Budget>(scheme().care, "budget", [found.claim.budget]),
      rows<Agreement>(scheme().documents, "agreement", [found.claim.agreement]).catch(noneIfDenied),
    ]);
    const agreed = agreement?.functions ?? [];
    const kinds = filed.size > 0 ? filed : kindsAgreed(found.lines, agreed);
    const known = labelKeys(scheme().care, "choice.care.");
    const offered = new Set([...known, ...agreed, ...kinds.values()]);
    return {
      above: (
        <>
          <CaseCard found={found} />
          {draft && <Notice tone="info">{t("care.correct.replaces")}</Notice>}
          {kinds.size === 0 && <Notice tone="info">{t("care.correct.kinds")}</Notice>}
          <ReviewedDays lines={found.lines} />
        </>
      ),
      fixed: { id, no: BigInt(found.history.corrections.length + 1) },
      hidden: ["id", "no"],
      given: unchangedDays({ ...found, kinds, cutsHours: budget?.hours !== "hold" }),
      options: { "lines.care": [...offered].map((value) => ({ value, label: careName(value) })) },
      codecs: { "lines.minutes": hoursCodec(), "allow.minutes": hoursCodec() },
      carry: ["rate", "care"],
      complete: withinLines,
      action: t("care.correct.sign"),
      tell: tellDraft,
    };
  }
  return (
    <Doing
      contract={scheme().care}
      event="correct_claim"
      lead={standing.worksAlone ? "care.correct.lead.alone" : "care.correct.lead"}
      back={BACK}
      ask={ask}
    />
  );
}

/** The days on which the draft differs from the claim. */
function ChangedDays({ found, days }: { found: Case; days: DraftLine[] }) {
  function describe(all: DraftLine[], day: string): string {
    const line = all.find((it) => it.day === day);
    return line?.minutes ? `${hours(line.minutes)}, ${hourlyRate(line.rate)}` : "–";
  }
  const changed = [...new Set([...found.lines, ...days].map(({ day }) => day))]
    .sort()
    .map((day) => ({ day, before: describe(found.lines, day), after: describe(days, day) }))
    .filter(({ before, after }) => before !== after);
  if (changed.length === 0) return null;
  return (
    <Table
      caption={t("care.days")}
      rows={changed}
      columns={[
        { head: t("arg.day"), cell: ({ day }) => format.day(day) },
        { head: t("care.change.before"), cell: ({ before }) => before },
        { head: t("care.change.after"), cell: ({ after }) => after },
      ]}
    />
  );
}

export const causesText = (causes: string[]) =>
  format.list(causes.map((cause) => choiceOf(scheme().care, "cause", cause)));

function Proposal(props: {
  found: Case;
  draft: Draft;
  days: DraftLine[];
  children?: ComponentChildren;
}) {
  const { found, draft, days } = props;
  const officer = useNameOf()(draft.first);
  return (
    <Card title={t("care.correct.by", { officer })}>
      <Grounds label={t("care.grounds.officer")} text={draft.reason} />
      {draft.causes && <p>{t("care.correct.causes", { causes: causesText(draft.causes) })}</p>}
      <ChangedDays found={found} days={days} />
      <Cuts days={days} />
      {draft.budget !== found.claim.budget && (
        <p>{t("care.correct.budget", { budget: draft.budget })}</p>
      )}
      {props.children}
    </Card>
  );
}

export function ConfirmCorrection({ path: [id = ""] }: Screen) {
  async function ask() {
    const { found, draft, days } = await fileOf(id);
    if (draft === undefined) throw new UserError(t("care.confirm.nothing"));
    return {
      above: (
        <>
          <CaseCard found={found} />
          <Proposal found={found} draft={draft} days={days}>
            <div class="buttons">
              <Go to={["correct", id]} text={t("care.propose.other")} />
              <Go to={["drop", id]} text={titleFor("drop_correction")} />
            </div>
          </Proposal>
        </>
      ),
      fixed: { id, no: draft.no, proposal: found.proposal, after: draft.after },
      hidden: ["id", "no", "proposal"],
      action: titleFor("confirm_correction"),
      tell: tellCorrection,
    };
  }
  const lead = "care.confirm.lead";
  return (
    <Doing contract={scheme().care} event="confirm_correction" lead={lead} back={BACK} ask={ask} />
  );
}

/** Days of a claim that are proposed to go to another budget. */
interface Split extends Reasoned {
  first: string;
  budget: string;
  amount: Amount;
}

function ProposedSplit({ first, reason, budget, amount }: Split) {
  return (
    <Card title={t("care.correct.by", { officer: useNameOf()(first) })}>
      <Grounds label={t("care.grounds.officer")} text={reason} />
      <p>{t("care.list.moves", { amount: format.amount(amount), budget })}</p>
    </Card>
  );
}

export function ConfirmSplit({ path: [id = ""] }: Screen) {
  async function ask() {
    const { found } = await fileOf(id);
    const [split] = await rows<Split>(scheme().care, "split", [id]);
    if (split === undefined) throw new UserError(t("care.confirm.nothing"));
    const explained = await withGrounds(split, PROPOSING_EVENTS);
    return {
      above: (
        <>
          <CaseCard found={found} />
          <ProposedSplit {...explained} />
        </>
      ),
      fixed: { id, proposal: found.proposal, amount: split.amount },
      hidden: ["id", "proposal"],
      tell: () => undefined,
    };
  }
  const lead = "care.confirm.lead";
  return <Doing contract={scheme().care} event="confirm_split" lead={lead} back={BACK} ask={ask} />;
}

function OnCase({ event, id }: { event: string; id: string }) {
  async function ask() {
    const { found, draft, days } = await fileOf(id);
    const above = (
      <>
        <CaseCard found={found} />
        {draft && event === "drop_correction" && <Proposal {...{ found, draft, days }} />}
      </>
    );
    return { above, fixed: { id }, hidden: ["id"], action: titleFor(event) };
  }
  return <Doing contract={scheme().care} event={event} back={BACK} ask={ask} />;
}

export const Decline = ({ path: [id = ""] }: Screen) => <OnCase event="decline_report" id={id} />;
export const Drop = ({ path: [id = ""] }: Screen) => <OnCase event="drop_correction" id={id} />;
