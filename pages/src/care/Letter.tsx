/** A decision as a letter: what was decided, why, what you can do, and until when. */
import type { Ledger } from "concordat";
import { addDays } from "../forms/days";
import { titleOf } from "../forms/labels";
import { go } from "../shell/area";
import { Action } from "../shell/controls";
import * as format from "../shell/format";
import { Badge, Card, Notice, Page, Table } from "../shell/layout";
import { Receipt } from "../shell/receipt";
import { visit } from "../shell/visit";
import { Told, t } from "../shell/words";
import type { Award, Claim, Line, Reason, Standing } from "./books";
import { isOpen, lastDay, rows } from "./books";
import { CARE } from "./contracts";
import { claimedBy, type Filing, follows, forgetFiling, recallFiling } from "./filings";
import { hours, period } from "./hours";
import { Amounts, Asked, Code, codeOf, Go, Reasons, type Screen, StatusBadge } from "./parts";

export interface Case {
  claim: Claim;
  reasons: Reason[];
  lines: Line[];
}

export async function caseOf(id: string, by?: Ledger): Promise<Case | undefined> {
  const [[claim], reasons, lines] = await Promise.all([
    rows<Claim>(CARE, "claim", [id], by),
    rows<Reason>(CARE, "reason", [id], by),
    rows<Line>(CARE, "line", [id], by),
  ]);
  return claim && { claim, reasons, lines };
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
          { head: t("arg.rate"), cell: ({ rate }) => format.amount(rate), figures: true },
          { head: t("arg.reason"), cell: ({ code }) => code },
        ]}
      />
    </details>
  );
}

/** What was decided and why; `cure`: for the one who can do something about it. */
export function Decided(props: Case & { cure?: boolean }) {
  const { claim, reasons, lines } = props;
  const isFirst = !["objected", "upheld", "revised"].includes(claim.status);
  const day = format.day(claim.decided);
  return (
    <>
      <p>
        <StatusBadge status={claim.status} />
      </p>
      <p>
        {t("care.letter.about", { period: period(claim.from, claim.before), actor: claim.actor })}
      </p>
      <h2>{t("care.letter.what")}</h2>
      <p>{t(`care.said.${claim.status}`, { day })}</p>
      <Amounts decision={claim} />
      {claim.by.length > 0 && <p>{t("care.letter.by", { officers: format.list(claim.by) })}</p>}
      {reasons.length > 0 && <h2>{t(isFirst ? "care.letter.why" : "care.letter.why_first")}</h2>}
      <Reasons decision={claim} reasons={reasons} cure={props.cure && isFirst} />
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

function Remedies(props: { standing: Standing; claim: Claim; filing?: Filing; later?: Claim }) {
  const { standing, claim, later } = props;
  const { id, status } = claim;
  if (later) return <Go to={["claim", later.id]} text={t("care.can.later")} />;
  const mayObject = status === "approved_cut" || status === "rejected";
  const mayAgain = status === "rejected" || status === "withdrawn";
  const until = lastDay(standing, "objection_weeks", claim.decided, claim.from);
  const objection = until >= standing.today ? "care.can.object" : "care.can.object_late";
  const again = fileUntil(standing, claim.from, claim.before, props.filing?.args.handed_over);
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

function TurnedAway({ standing, filing }: { standing: Standing; filing: Filing }) {
  const { id, args, refusal: { text = "", position, request } = {} } = filing;
  const code = codeOf(text);
  const until = fileUntil(standing, args.since, args.before, args.handed_over);
  return (
    <>
      <p>
        <Badge tone="bad">{t("care.status.turned_away")}</Badge>
      </p>
      <p>
        {t("care.letter.about", { period: period(args.since, args.before), actor: visit().party })}
      </p>
      <h2>{t("care.letter.what")}</h2>
      <p>{t("care.said.turned_away")}</p>
      <h2>{t("care.letter.why")}</h2>
      {code && <Code code={code} cost={format.amount(claimedBy(filing))} cure />}
      <p class="hint">{t("forms.why", { text })}</p>
      <h2>{t("care.letter.can")}</h2>
      <Again id={id} until={until} today={standing.today} />
      <p>{t("care.letter.ask")}</p>
      {position !== undefined && <Receipt position={position} request={request} />}
      <Action label={t("care.forget")} run={() => forgetFiling(id).then(() => go("care"))} />
    </>
  );
}

async function letterOf(standing: Standing, id: string) {
  const [found, filing, claims, awards] = await Promise.all([
    caseOf(id),
    recallFiling(id),
    rows<Claim>(CARE, "claim"),
    rows<Award>(CARE, "awarded"),
  ]);
  if (found === undefined && filing?.refusal) {
    return () => <TurnedAway standing={standing} filing={filing} />;
  }
  if (found === undefined) throw new Told(t("care.unknown"));
  const { funder } = awards.find((award) => award.id === found.claim.budget) ?? {};
  const later = claims.findLast((other) => follows(other.id, id));
  return () => (
    <>
      <Decided {...found} cure={!later} />
      <h2>{t("care.letter.can")}</h2>
      <Remedies standing={standing} claim={found.claim} filing={filing} later={later} />
      <p>{funder ? t("care.letter.ask_funder", { funder }) : t("care.letter.ask")}</p>
    </>
  );
}

export function Letter({ standing, path: [id = ""] }: Screen) {
  return (
    <Page title={t("care.letter", { id })}>
      <div class="letter">
        <Card>
          <Asked ask={() => letterOf(standing, id)}>{(body) => body()}</Asked>
        </Card>
      </div>
      <div class="buttons">
        <Go to={[]} text={t("shell.back")} />
        <button type="button" onClick={() => print()}>
          {t("care.print")}
        </button>
      </div>
    </Page>
  );
}
