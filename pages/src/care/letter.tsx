/** A decision as a letter: what was decided, why, what you can do, and until when. */
import { href } from "../shell/address";
import { BackLink } from "../shell/back";
import * as format from "../shell/format";
import { Contact } from "../shell/institution";
import { Card, Facts, Notice, Page, Table } from "../shell/layout";
import { contractLabel } from "../shell/presentation";
import { visit } from "../shell/visit";
import { t, UserError } from "../shell/words";
import { addDays } from "../values/days";
import { choiceOf, labelOf, titleOf } from "../values/labels";
import { scheme } from "./contracts";
import { Corrections, Grounds, Reported, ReportLink } from "./corrected";
import { type History, historyOf } from "./corrections";
import { Deadline, mayBeInTime } from "./deadline";
import { mayActFor } from "./dossier";
import { hours, period } from "./durations";
import { timesheetsOf } from "./engagement";
import { filerOf } from "./filers";
import { type Reasoned, withGrounds } from "./grounds";
import { About, useNameOf } from "./names";
import {
  Amounts,
  budgetName,
  Code,
  Go,
  hourlyRate,
  Live,
  Reasons,
  type Screen,
  StatusBadge,
} from "./parts";
import { Progress, paymentsOf } from "./payments";
import { mandatesHeld } from "./people";
import type { Budget, Claim, Line, PaperEntry, Reason, Standing } from "./rows";
import {
  claimsOf,
  follows,
  fundsOf,
  isDecided,
  isOpen,
  lastDay,
  rows,
  rowsIfDeclared,
} from "./rows";

export interface Case {
  claim: Claim;
  reasons: Reason[];
  lines: Line[];
  /** Of the objection. */
  ground?: string;
  /** Of the objection or report, if an officer has entered it. */
  letters: { kind: "objection" | "report"; by: string; received: string }[];
  /** The officers' reason for their latest proposal or decision. */
  note?: string;
  history: History;
  /** The number of its latest proposal, which the second officer signs. */
  proposal: bigint;
}

export async function caseOf(id: string): Promise<Case | undefined> {
  // First, so that a proposal which is replaced while it is read keeps the earlier number.
  const [proposal] = await rowsIfDeclared<{ no: bigint }>(scheme().care, "last_proposal", [id]);
  const [[claim], reasons, lines, [filing], [objection], [note], [paper], letters, history] =
    await Promise.all([
      rows<Claim>(scheme().care, "claim", [id]),
      rows<Reason>(scheme().care, "reason", [id]),
      rows<Line>(scheme().care, "line", [id]),
      rowsIfDeclared<{ caregiver: string; day: string }>(scheme().care, "filing", [id]),
      rowsIfDeclared<{ ground: string }>(scheme().care, "objection", [id]),
      rowsIfDeclared<Reasoned>(scheme().care, "review_note", [id]),
      rowsIfDeclared<PaperEntry>(scheme().care, "paper", [id]),
      rowsIfDeclared<Case["letters"][number]>(scheme().care, "letter", [id]),
      historyOf(id),
    ]);
  if (claim === undefined) return undefined;
  const [actor, explained] = await Promise.all([
    filerOf(claim),
    note && withGrounds(note, ["propose"]),
  ]);
  return {
    claim: { ...claim, actor, caregiver: filing?.caregiver, filed: filing?.day, paper },
    ...{ reasons, lines, letters, history },
    ground: objection?.ground,
    note: explained?.reason,
    proposal: proposal?.no ?? 0n,
  };
}

/** A day that is paid at the maximum rate has no code for that in its row. */
function codesOf({ asked, rate, code }: Line): string[] {
  const isCapped = code !== "R09" && asked.count > rate.count;
  return [code ?? [], isCapped ? "R10" : []].flat();
}

/** A caregiver reads the reasons that concern her own days, not those about the client. */
function LineReasons({ lines }: Case) {
  const codes = new Set(lines.flatMap(codesOf));
  return (
    <>
      {[...codes].sort().map((code) => (
        <Code key={code} code={code} />
      ))}
      <p class="hint">{t("care.letter.private")}</p>
    </>
  );
}

function Days({ claim, lines }: Case) {
  const counted = (line: Line) =>
    line.state !== "held" || claim.first ? hours(line.allowed) : t("care.reason.waits");
  // The maximum usually applies to every day, so its sentence would fill the table.
  const textOf = (code: string) =>
    code === "R10" ? t("care.days.capped") : contractLabel(scheme().care, `code.${code}`);
  return (
    <details>
      <summary>{t("care.days")}</summary>
      <Table
        caption={t("care.days")}
        rows={lines}
        columns={[
          { head: t("arg.day"), cell: ({ day }) => format.day(day, { dateStyle: "medium" }) },
          { head: t("care.days.filed"), cell: ({ filed }) => hours(filed), figures: true },
          { head: t("care.days.counted"), cell: counted, figures: true },
          { head: t("arg.rate"), cell: ({ rate }) => hourlyRate(rate), figures: true },
          { head: t("arg.reason"), cell: (line) => codesOf(line).map(textOf).join(" ") },
        ]}
      />
    </details>
  );
}

/** Who has filed the claim. */
function Origin({ claim }: Case) {
  const { paper, filed = claim.decided } = claim;
  const values = { period: period(claim.from, claim.before), actor: useNameOf()(claim.actor) };
  if (paper === undefined) return <p>{t("care.letter.about", values)}</p>;
  const days = { day: format.day(filed), received: format.day(paper.received) };
  return (
    <p>
      {t("care.letter.entered", { ...values, ...days })} {paper.estate && t("care.entry.estate")}
    </p>
  );
}

/** An objection to the office's entry has other outcomes than one to a refusal. */
function sentenceOf({ status, decided, paper }: Claim, isCorrected: boolean): string {
  const day = format.day(decided);
  if (paper?.disowned && (status === "objected" || status === "revised")) {
    return t(`care.said.${status}.entry`, { day, amount: format.amount(paper.disowned) });
  }
  if (paper && status === "held") return t("care.said.held.entry");
  return t(`care.said.${isCorrected ? "corrected" : status}`, { day });
}

/** What was decided and why; `cure`: for the one who can do something about it. */
export function Decided(props: Case & { cure?: boolean }) {
  const { claim, reasons, lines, ground, history } = props;
  const nameOf = useNameOf();
  const byLine =
    reasons.length === 0 && claim.status !== "approved" && claim.caregiver === visit().party;
  const isFirst = !["objected", "upheld", "revised"].includes(claim.status);
  const isCorrected =
    isFirst && isDecided(claim) && history.corrections.at(-1)?.day === claim.decided;
  const isProposed = isOpen(claim) && claim.first !== undefined;
  const note = props.note && !isProposed && (
    <Grounds label={t("care.grounds.officers")} text={props.note} />
  );
  return (
    <>
      <About {...claim} />
      <p>
        <StatusBadge status={claim.status} />
      </p>
      <Origin {...props} />
      <h2>{t("care.letter.what")}</h2>
      <p>{sentenceOf(claim, isCorrected)}</p>
      <Amounts decision={claim} isRestated={history.corrections.length > 0} />
      {claim.by.length > 0 && (
        <p>{t("care.letter.by", { officers: format.list(claim.by.map(nameOf)) })}</p>
      )}
      {!isFirst && note}
      {ground && (
        <p>
          {labelOf({ contract: scheme().care, event: "object" }, "ground")}:{" "}
          {choiceOf(scheme().care, "ground", ground)}
        </p>
      )}
      {props.letters.map(({ kind, by, received }) => (
        <p key={kind}>
          {t(`care.by_letter.${kind}`, { who: nameOf(by), day: format.day(received) })}
        </p>
      ))}
      <Corrections corrections={history.corrections} />
      {(reasons.length > 0 || byLine) && (
        <h2>{t(isFirst ? "care.letter.why" : "care.letter.why_first")}</h2>
      )}
      <Reasons
        decision={claim}
        reasons={reasons}
        cure={props.cure && isFirst}
        isPaper={!!claim.paper}
      >
        {isFirst && note}
      </Reasons>
      {byLine && <LineReasons {...props} />}
      {lines.length > 0 && <Days {...props} />}
      {history.reports.map((report) => (
        <Reported key={report.id} report={report} />
      ))}
      {claim.overdue && isOpen(claim) && (
        <Notice tone="warn">
          <Code code="R22" cure={props.cure} />
        </Notice>
      )}
    </>
  );
}

/** The caregiver's term, or the holder's if that ends sooner. */
function fileUntil(standing: Standing, from: string, before: string, handedOver?: string): string {
  const carer = lastDay(standing, "carer_weeks", addDays(before, -1), from);
  const holder = handedOver && lastDay(standing, "holder_weeks", handedOver, from);
  return holder && holder < carer ? holder : carer;
}

function Again({ id, until, standing }: { id: string; until: string; standing: Standing }) {
  return (
    <>
      <Deadline to="again" until={until} contract={scheme().care} standing={standing} />
      <div class="buttons">
        <Go to={["again", id]} text={t("care.again")} primary />
      </div>
    </>
  );
}

const isWithdrawable = ({ status, paid, own }: Claim) =>
  status === "held" && paid.add(own).count === 0n;

function WithdrawLink({ id }: { id: string }) {
  return (
    <Go to={["withdraw", id]} text={titleOf({ contract: scheme().care, event: "withdraw" })} />
  );
}

function Remedies(props: Case & { standing: Standing; handedOver?: string; later?: Claim }) {
  const { standing, claim, later, history } = props;
  const { id, status } = claim;
  if (later) return <Go to={["claim", later.id]} text={t("care.can.later")} />;
  const mayObject = status === "approved_cut" || status === "rejected";
  const mayDisown = !!claim.paper && (status === "approved" || status === "approved_cut");
  const mayStop = !!claim.paper && isWithdrawable(claim);
  const mayAgain = status === "rejected" || status === "withdrawn";
  const mayReport = isDecided(claim) && history.reports[0]?.state !== "open";
  const until = lastDay(standing, "objection_weeks", claim.decided, claim.from);
  const isInTime = mayBeInTime(until, scheme().care, standing);
  const again = fileUntil(standing, claim.from, claim.before, props.handedOver);
  return (
    <>
      {(status === "approved" || isOpen(claim)) && !mayDisown && !mayStop && (
        <p>{t("care.can.nothing")}</p>
      )}
      {mayStop && <p>{t("care.can.stop")}</p>}
      {mayDisown && isInTime && <p>{t("care.can.disown")}</p>}
      {(status === "upheld" || status === "revised") && <p>{t("care.can.court")}</p>}
      {mayAgain && <Again id={id} until={again} standing={standing} />}
      {(mayObject || mayDisown) && (
        <Deadline to="object" until={until} contract={scheme().care} standing={standing} />
      )}
      {mayReport && <p>{t("care.can.report")}</p>}
      <div class="buttons">
        {mayReport && <ReportLink id={id} />}
        {mayObject && isInTime && (
          <Go to={["object", id]} text={titleOf({ contract: scheme().care, event: "object" })} />
        )}
        {mayDisown && isInTime && <Go to={["disown", id]} text={t("care.disown")} />}
        {isWithdrawable(claim) && <WithdrawLink id={id} />}
      </div>
    </>
  );
}

/** Nothing for a caregiver, who may not read the budget. */
async function budgetFacts(id: string): Promise<() => [string, string][]> {
  const [budget] = await rows<Budget>(scheme().care, "budget", [id]);
  const funds = budget && (await fundsOf([id])).get(id);
  return () =>
    budget && funds
      ? [
          [t("care.letter.budget"), budgetName(budget)],
          [t("care.letter.left"), format.amount(funds.left)],
        ]
      : [];
}

function officerSteps(claim: Case["claim"], mayAct: boolean) {
  const steps = [];
  if (isDecided(claim)) {
    const text = titleOf({ contract: scheme().care, event: "correct_claim" });
    steps.push(<Go to={["correct", claim.id]} text={text} />);
  }
  if (!mayAct && claim.status === "objected") {
    steps.push(<Go to={["decide"]} text={t("care.decide.waits")} />);
  }
  if (!mayAct && claim.paper && isWithdrawable(claim)) steps.push(<WithdrawLink id={claim.id} />);
  return steps;
}

async function letterOf(standing: Standing, id: string) {
  const [found, held, payments] = await Promise.all([
    caseOf(id),
    mandatesHeld(standing.today),
    paymentsOf([{ id }]),
  ]);
  if (found === undefined) throw new UserError(t("care.unknown"));
  const { claim } = found;
  const [claims, sheets, budget] = await Promise.all([
    claimsOf(claim.agreement),
    timesheetsOf(claim.agreement),
    budgetFacts(claim.budget),
  ]);
  const sheet = sheets.find((it) => it.claim === id);
  const later = claims.findLast((other) => follows(other.id, id));
  const mayAct = mayActFor(claim.holder ?? claim.actor, held);
  const isCaregiver = claim.caregiver === visit().party;
  const isStaff = (standing.officerOf || standing.isInstitution) && !mayAct && !isCaregiver;
  const steps = () => (standing.officerOf ? officerSteps(claim, mayAct) : []);
  return () => (
    <>
      <Decided {...found} cure={mayAct && !later} />
      {payments.length > 0 && <h2>{t("care.letter.payment")}</h2>}
      <Progress id={id} payments={payments} />
      {budget().length > 0 && <Facts items={budget()} />}
      {(!isStaff || steps().length > 0) && <h2>{t("care.letter.can")}</h2>}
      {mayAct && <Remedies {...found} {...{ standing, later }} handedOver={sheet?.handed_over} />}
      {!mayAct && isCaregiver && isDecided(claim) && <p>{t("care.can.tell")}</p>}
      {steps().length > 0 && <div class="buttons">{steps()}</div>}
      {/* Staff may print the letter for the client. */}
      <div class={isStaff ? "on-paper" : undefined}>
        <p>{t("care.letter.ask")}</p>
        <Contact />
        <p class="hint">{t("care.letter.quote", { id })}</p>
      </div>
      {isStaff && <p class="hint on-screen">{t("care.letter.number", { id })}</p>}
    </>
  );
}

export function Letter({ standing, path: [id = ""] }: Screen) {
  return (
    <Page title={t("care.claim")}>
      <div class="letter">
        <Card>
          <Live ask={() => letterOf(standing, id)}>{(body) => body()}</Live>
        </Card>
      </div>
      <div class="buttons">
        <BackLink href={standing.officerOf ? href("care", "decide") : href("care")} />
        <button type="button" onClick={() => print()}>
          {t("care.print")}
        </button>
      </div>
    </Page>
  );
}
