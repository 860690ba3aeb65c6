/** A decision as a letter: what was decided, why, what you can do, and until when. */
import type { Ledger } from "concordat";
import { addDays } from "../forms/days";
import { choiceOf, labelOf, titleOf } from "../forms/labels";
import * as format from "../shell/format";
import { Contact } from "../shell/institution";
import { Card, Notice, Page, Table } from "../shell/layout";
import { visit } from "../shell/visit";
import { t, UserError } from "../shell/words";
import type { Claim, Line, Reason, Standing } from "./books";
import { follows, isOpen, lastDay, rows, rowsIfDeclared } from "./books";
import { CARE } from "./contracts";
import { mandatesHeld, mayActFor } from "./dossier";
import { hours, period } from "./durations";
import { timesheetsOf } from "./engagement";
import { About, useNameOf } from "./names";
import { Progress, paymentsOf } from "./Payments";
import { Amounts, Asked, Code, Go, hourlyRate, Reasons, type Screen, StatusBadge } from "./parts";

export interface Case {
  claim: Claim;
  reasons: Reason[];
  lines: Line[];
  /** Of the objection. */
  ground?: string;
}

export async function caseOf(id: string, by?: Ledger): Promise<Case | undefined> {
  const [[claim], reasons, lines, [filing], [objection]] = await Promise.all([
    rows<Claim>(CARE, "claim", [id], by),
    rows<Reason>(CARE, "reason", [id], by),
    rows<Line>(CARE, "line", [id], by),
    rowsIfDeclared<{ caregiver: string }>(CARE, "filing", [id], by),
    rowsIfDeclared<{ ground: string }>(CARE, "objection", [id], by),
  ]);
  const caregiver = filing?.caregiver;
  return claim && { claim: { ...claim, caregiver }, reasons, lines, ground: objection?.ground };
}

/** A caregiver reads the reasons that concern her own days, not those about the client. */
function LineReasons({ lines }: Case) {
  const capped = ({ asked, rate, code }: Line) => code !== "R09" && asked.count > rate.count;
  const codes = new Set(
    lines.flatMap((line) => [line.code ?? [], capped(line) ? "R10" : []].flat()),
  );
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
  return (
    <details>
      <summary>{t("care.days")}</summary>
      <Table
        caption={t("care.days")}
        rows={lines}
        columns={[
          { head: t("arg.day"), cell: ({ day }) => format.day(day) },
          { head: t("care.days.filed"), cell: ({ filed }) => hours(filed), figures: true },
          { head: t("care.days.counted"), cell: counted, figures: true },
          { head: t("arg.rate"), cell: ({ rate }) => hourlyRate(rate), figures: true },
          { head: t("arg.reason"), cell: ({ code }) => code },
        ]}
      />
    </details>
  );
}

/** What was decided and why; `cure`: for the one who can do something about it. */
export function Decided(props: Case & { cure?: boolean }) {
  const { claim, reasons, lines, ground } = props;
  const nameOf = useNameOf();
  const byLine =
    reasons.length === 0 && claim.status !== "approved" && claim.caregiver === visit().party;
  const isFirst = !["objected", "upheld", "revised"].includes(claim.status);
  const day = format.day(claim.decided);
  return (
    <>
      <About {...claim} />
      <p>
        <StatusBadge status={claim.status} />
      </p>
      <p>
        {t("care.letter.about", {
          period: period(claim.from, claim.before),
          actor: nameOf(claim.actor),
        })}
      </p>
      <h2>{t("care.letter.what")}</h2>
      <p>{t(`care.said.${claim.status}`, { day })}</p>
      <Amounts decision={claim} />
      {claim.by.length > 0 && (
        <p>{t("care.letter.by", { officers: format.list(claim.by.map(nameOf)) })}</p>
      )}
      {ground && (
        <p>
          {labelOf({ contract: CARE, event: "object" }, "ground")}:{" "}
          {choiceOf(CARE, "ground", ground)}
        </p>
      )}
      {(reasons.length > 0 || byLine) && (
        <h2>{t(isFirst ? "care.letter.why" : "care.letter.why_first")}</h2>
      )}
      <Reasons decision={claim} reasons={reasons} cure={props.cure && isFirst} />
      {byLine && <LineReasons {...props} />}
      {lines.length > 0 && <Days {...props} />}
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

function Again({ id, until, today }: { id: string; until: string; today: string }) {
  return (
    <>
      <p>
        {t(until >= today ? "care.can.again" : "care.can.again_late", { day: format.day(until) })}
      </p>
      <div class="buttons">
        <Go to={["again", id]} text={t("care.again")} primary />
      </div>
    </>
  );
}

function Remedies(props: { standing: Standing; claim: Claim; handedOver?: string; later?: Claim }) {
  const { standing, claim, later } = props;
  const { id, status } = claim;
  if (later) return <Go to={["claim", later.id]} text={t("care.can.later")} />;
  const mayObject = status === "approved_cut" || status === "rejected";
  const mayAgain = status === "rejected" || status === "withdrawn";
  const until = lastDay(standing, "objection_weeks", claim.decided, claim.from);
  const objection = until >= standing.today ? "care.can.object" : "care.can.object_late";
  const again = fileUntil(standing, claim.from, claim.before, props.handedOver);
  return (
    <>
      {(status === "approved" || isOpen(claim)) && <p>{t("care.can.nothing")}</p>}
      {(status === "upheld" || status === "revised") && <p>{t("care.can.court")}</p>}
      {mayAgain && <Again id={id} until={again} today={standing.today} />}
      {mayObject && <p>{t(objection, { day: format.day(until) })}</p>}
      <div class="buttons">
        {mayObject && (
          <Go to={["object", id]} text={titleOf({ contract: CARE, event: "object" })} />
        )}
        {status === "held" && claim.paid.add(claim.own).count === 0n && (
          <Go to={["withdraw", id]} text={titleOf({ contract: CARE, event: "withdraw" })} />
        )}
      </div>
    </>
  );
}

async function letterOf(standing: Standing, id: string) {
  const [found, claims, held, payments] = await Promise.all([
    caseOf(id),
    rows<Claim>(CARE, "claim"),
    mandatesHeld(standing.today),
    paymentsOf([{ id }]),
  ]);
  if (found === undefined) throw new UserError(t("care.unknown"));
  const { claim } = found;
  const sheet = (await timesheetsOf(claim.agreement)).find((it) => it.claim === id);
  const later = claims.findLast((other) => follows(other.id, id));
  const mayAct = mayActFor(claim.holder ?? claim.actor, held);
  return () => (
    <>
      <Decided {...found} cure={mayAct && !later} />
      {payments.length > 0 && <h2>{t("care.letter.payment")}</h2>}
      <Progress id={id} payments={payments} />
      <h2>{t("care.letter.can")}</h2>
      {mayAct && <Remedies {...{ standing, claim, later }} handedOver={sheet?.handed_over} />}
      <p>{t("care.letter.ask")}</p>
      <Contact />
      <p class="hint">
        {t("arg.ref")}: {id}
      </p>
    </>
  );
}

export function Letter({ standing, path: [id = ""] }: Screen) {
  return (
    <Page title={t("care.claim")}>
      <div class="letter">
        <Card>
          <Asked ask={() => letterOf(standing, id)}>{(body) => body()}</Asked>
        </Card>
      </div>
      <div class="buttons">
        <Go to={standing.officerOf ? ["decide"] : []} text={t("shell.back")} />
        <button type="button" onClick={() => print()}>
          {t("care.print")}
        </button>
      </div>
    </Page>
  );
}
