/** Claims outside the monthly calendar, filing again, objecting, withdrawing, and refunds. */
import type { Values } from "../forms/draft";
import { Card } from "../shell/layout";
import type { Agreement, Budget, Claim, Line } from "./books";
import { isAlive, one, rows, sum } from "./books";
import { CARE, DOCUMENTS } from "./contracts";
import { hoursCodec, lastDayCodec, period } from "./durations";
import { byPeriod, nextNumbers, versionsOf } from "./engagement";
import { Hours } from "./Hours";
import { overlap, periodsOf } from "./months";
import { About } from "./names";
import { Amounts, Asked, budgetName, Doing, type Screen } from "./parts";

/** Without a read policy, a representative sees neither agreement nor budget, and types them. */
export function AnyPeriod({ path: [holder = "", id], given }: Screen & { given?: Values }) {
  async function ask() {
    const [[agreement], budgets, claims] = await Promise.all([
      id ? rows<Agreement>(DOCUMENTS, "agreement", [id]) : [],
      rows<Budget>(CARE, "budget"),
      rows<Claim>(CARE, "claim"),
    ]);
    const choices = budgets
      .filter((it) => it.holder === holder)
      .map((it) => ({ value: it.id, label: budgetName(it) }));
    function complete(args: Values): Values {
      const its = claims.filter((it) => it.agreement === args.agreement_id).sort(byPeriod);
      const span = { from: `${args.since}`, before: `${args.before}` };
      const { no, attempt } = nextNumbers(its, span.from);
      const first = its.find((it) => isAlive(it) && overlap(it, span));
      return { no, attempt, ...args, ...(first && { adds_to: first.id }) };
    }
    return {
      above: <About holder={holder} caregiver={agreement?.caregiver} />,
      options: {
        budget_id: choices.length > 0 ? choices : undefined,
        "lines.care": agreement?.functions,
      },
      codecs: { before: lastDayCodec(), "lines.minutes": hoursCodec() },
      given: { no: 1n, attempt: 1n, lines: [{ rate: agreement?.rate }], ...given },
      fixed: { agreement_id: id },
      carry: ["rate", "care"],
      without: agreement ? ["no", "attempt", "adds_to"] : ["adds_to"],
      hidden: agreement ? ["agreement_id", "no", "attempt", "adds_to"] : [],
      tone: "info" as const,
      complete,
    };
  }
  return <Doing contract={CARE} event="submit" lead="care.file.lead" back={[]} ask={ask} />;
}

export function Again({ standing, path: [id = ""] }: Screen) {
  async function ask() {
    const claim = await one<Claim>(CARE, "claim", [id]);
    const { agreement, holder = "", from, before } = claim;
    const periods = periodsOf(await versionsOf(agreement), standing.today);
    if (periods.some((it) => it.from === from && it.before === before)) {
      return <Hours standing={standing} path={[agreement, from]} />;
    }
    const filed = await rows<Line>(CARE, "line", [id]);
    const lines = filed.map((it) => ({ day: it.day, minutes: it.filed, rate: it.asked }));
    const given = {
      ...nextNumbers([claim], from),
      budget_id: claim.budget,
      since: from,
      before,
      lines,
    };
    return <AnyPeriod standing={standing} path={[holder, agreement]} given={given} />;
  }
  return <Asked ask={ask}>{(screen) => screen}</Asked>;
}

function OnClaim({ event, id }: { event: "object" | "withdraw"; id: string }) {
  async function ask() {
    const claim = await one<Claim>(CARE, "claim", [id]);
    const above = (
      <Card title={period(claim.from, claim.before)}>
        <About holder={claim.holder} />
        <Amounts decision={claim} />
      </Card>
    );
    return { above, fixed: { id }, hidden: ["id"], legalDate: claim.from };
  }
  return (
    <Doing
      contract={CARE}
      event={event}
      lead={`care.${event}.lead`}
      back={["claim", id]}
      ask={ask}
    />
  );
}

export const Objection = ({ path: [id = ""] }: Screen) => <OnClaim event="object" id={id} />;
export const Withdrawal = ({ path: [id = ""] }: Screen) => <OnClaim event="withdraw" id={id} />;

export function Refund({ path: [holder] }: Screen) {
  const ask = async () => ({
    above: <About holder={holder} />,
    fixed: { holder },
    hidden: ["holder"],
    given: { keep: sum([]) },
  });
  return <Doing contract={CARE} event="refund" back={[]} ask={ask} />;
}
