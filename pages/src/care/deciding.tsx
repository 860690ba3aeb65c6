/** For officers: proposing, and confirming another's proposal. */

import type { Amount } from "concordat";
import { type Shape, shapeOf, type Values } from "../forms/draft";
import * as format from "../shell/format";
import { Card, Notice } from "../shell/layout";
import { visit } from "../shell/visit";
import { t, UserError } from "../shell/words";
import { Calendar, dayName } from "./calendar";
import { scheme } from "./contracts";
import { Grounds } from "./corrected";
import { hours, hoursCodec, typedMinutes } from "./durations";
import { type Case, caseOf, Decided } from "./letter";
import { useNameOf } from "./names";
import { Doing, Go, type Screen } from "./parts";
import { type Claim, isOpen, type Line, numbersOf } from "./rows";

async function reviewed(id: string): Promise<Case> {
  const found = await caseOf(id);
  if (found === undefined) throw new UserError(t("care.unknown"));
  return found;
}

export function proposalText({ paid }: Claim, officer: string, pay: Amount): string {
  if (pay.count < 0n)
    return t("care.proposed.less", { officer, amount: format.amount(pay.negate()) });
  return t(paid.count > 0n ? "care.proposed" : "care.proposed.first", {
    officer,
    amount: format.amount(pay),
  });
}

function File({ found, mayDiffer }: { found: Case; mayDiffer?: boolean }) {
  const { id, first, pay } = found.claim;
  const nameOf = useNameOf();
  return (
    <Card>
      <Decided {...found} />
      {first && pay && isOpen(found.claim) && (
        <Notice tone="info">
          <p>{proposalText(found.claim, nameOf(first), pay)}</p>
          {found.note && <Grounds label={t("care.grounds.officer")} text={found.note} />}
          {mayDiffer && <Go to={["propose", id]} text={t("care.propose.other")} />}
        </Notice>
      )}
    </Card>
  );
}

/** One field for the hours of each held day, in place of the event's list. */
function hoursFields(held: Line[]): Shape[] {
  const codec = {
    ...hoursCodec(),
    read: (text: string) => (/^0+([:.,]0+)?$/.test(text) ? 0n : typedMinutes(text)),
  };
  const labelOf = (day: string) => `${t("care.field.hours")}: ${dayName(day)}`;
  return held.map(({ day }) => ({
    is: "leaf",
    name: day,
    label: labelOf(day),
    optional: false,
    codec,
  }));
}

export function Propose({ standing, path: [id = ""] }: Screen) {
  async function ask() {
    const found = await reviewed(id);
    const { claim, lines } = found;
    const held = lines.filter(({ state }) => state === "held");
    const where = { contract: scheme().care, event: "propose" };
    const schema = await visit().ledger.schema(where.contract, { legalDate: claim.from });
    const grounds = (schema.events.find(({ name }) => name === where.event)?.arguments ?? [])
      .filter(({ name }) => name === "grounds")
      .map((field) => shapeOf(schema, where, field));
    async function expand(typed: Values): Promise<Values[]> {
      const allow = held.map(({ day }) => ({ day, minutes: typed[day] as bigint }));
      const isCut = held.some(({ day, minutes }) => (typed[day] as bigint) < minutes);
      if (isCut && !typed.grounds) throw new UserError(t("care.propose.reason"));
      const reason = typed.grounds ? { grounds: typed.grounds } : {};
      return [{ id, allow: allow.filter(({ minutes }) => minutes > 0n), ...reason }];
    }
    const typed = [...hoursFields(held), ...grounds];
    const filed = new Map(lines.map(({ day, filed }) => [day, hours(filed)]));
    return {
      above: (
        <>
          <File found={found} />
          <Card>
            <Calendar span={claim} textOf={(day) => filed.get(day)} />
          </Card>
        </>
      ),
      legalDate: claim.from,
      given: Object.fromEntries(held.map(({ day, minutes }) => [day, minutes])),
      plan: { typed, shown: typed, expand, batch: typed.length > 0 ? undefined : await expand({}) },
    };
  }
  return (
    <Doing
      contract={scheme().care}
      event="propose"
      lead={standing.worksAlone ? "care.propose.lead.alone" : "care.propose.lead"}
      back={["decide"]}
      ask={ask}
    />
  );
}

export function Confirm({ path: [id = ""] }: Screen) {
  async function ask() {
    const found = await reviewed(id);
    const { from, pay } = found.claim;
    if (pay === undefined) throw new UserError(t("care.confirm.nothing"));
    return {
      above: <File found={found} mayDiffer />,
      legalDate: from,
      fixed: { id, proposal: found.proposal, pay },
      hidden: ["id", "proposal"],
    };
  }
  return (
    <Doing
      contract={scheme().care}
      event="confirm"
      lead="care.confirm.lead"
      back={["decide"]}
      ask={ask}
    />
  );
}

export function Excuse({ path: [id = ""] }: Screen) {
  async function ask() {
    const found = await reviewed(id);
    const fixed = { agreement: found.claim.agreement, no: numbersOf(id).no };
    return { above: <File found={found} />, fixed, hidden: ["agreement", "no"] };
  }
  return <Doing contract={scheme().office} event="excuse_delay" back={["decide"]} ask={ask} />;
}
