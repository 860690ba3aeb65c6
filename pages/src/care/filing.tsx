/** Claims outside the monthly calendar, filing again, objecting, withdrawing, and refunds. */
import type { Values } from "../forms/draft";
import { Card } from "../shell/layout";
import { t } from "../shell/words";
import type { Codec } from "../values/codecs";
import { titleOf } from "../values/labels";
import { scheme } from "./contracts";
import { hoursCodec, lastDayCodec, period } from "./durations";
import { byPeriod, isClaimed, nextNumbers, versionsOf } from "./engagement";
import { Hours } from "./hours";
import { overlap, periodsOf } from "./months";
import { About } from "./names";
import { Amounts, Asked, budgetName, careName, Doing, type Screen } from "./parts";
import type { Agreement, Budget, Claim, Line } from "./rows";
import { isAlive, one, rows, sum } from "./rows";

const TYPED_CARE: Codec = { read: String, write: String, show: (kind) => careName(`${kind}`) };

/** Without a read policy, a representative sees neither agreement nor budget, and types them. */
export function AnyPeriod({ path: [holder = "", id], given }: Screen & { given?: Values }) {
  async function ask() {
    const [[agreement], budgets, claims] = await Promise.all([
      id ? rows<Agreement>(scheme().documents, "agreement", [id]) : [],
      rows<Budget>(scheme().care, "budget"),
      rows<Claim>(scheme().care, "claim"),
    ]);
    const choices = budgets
      .filter((it) => it.holder === holder)
      .map((it) => ({ value: it.id, label: budgetName(it) }));
    async function complete(args: Values): Promise<Values> {
      const its = claims.filter((it) => it.agreement === args.agreement_id).sort(byPeriod);
      const span = { from: `${args.since}`, before: `${args.before}` };
      const { no, attempt } = nextNumbers(its, span.from);
      const spanOf = (budget: unknown) => budgets.find((it) => it.id === budget) ?? span;
      const covering = its.filter((it) => isAlive(it) && overlap(it, span));
      // The claim of a budget that has ended, or not begun, shares the period with this one.
      const first = covering.find((it) => overlap(spanOf(it.budget), spanOf(args.budget_id)));
      return { no, attempt, ...args, ...(first && { adds_to: first.id }) };
    }
    return {
      above: <About holder={holder} caregiver={agreement?.caregiver} />,
      options: {
        budget_id: choices.length > 0 ? choices : undefined,
        "lines.care": agreement?.functions,
      },
      codecs: {
        before: lastDayCodec(),
        "lines.minutes": hoursCodec(),
        ...(!agreement && { "lines.care": TYPED_CARE }),
      },
      given: { no: 1n, attempt: 1n, lines: [{ rate: agreement?.rate }], ...given },
      fixed: { agreement_id: id },
      carry: ["rate", "care"],
      without: ["adds_to", "received", ...(agreement ? ["no", "attempt"] : [])],
      hidden: agreement ? ["agreement_id", "no", "attempt", "adds_to"] : [],
      tone: "info" as const,
      complete,
    };
  }
  return (
    <Doing contract={scheme().care} event="submit" lead="care.file.lead" back={[]} ask={ask} />
  );
}

export function Again({ standing, path: [id = ""] }: Screen) {
  async function ask() {
    const claim = await one<Claim>(scheme().care, "claim", [id]);
    const { agreement, holder = "", from, before } = claim;
    const periods = periodsOf(await versionsOf(agreement), standing.today);
    const isShared = isClaimed(agreement, claim, await rows<Claim>(scheme().care, "claim"));
    if (!isShared && periods.some((it) => it.from === from && it.before === before)) {
      return <Hours standing={standing} path={[agreement, from]} />;
    }
    const filed = await rows<Line>(scheme().care, "line", [id]);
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

function OnClaim(props: {
  event: "object" | "withdraw" | "report_mistake";
  id: string;
  /** The objection is to what an officer has entered, and not to what was refused. */
  disowns?: boolean;
  /** An officer enters the client's letter, by default as received on this day. */
  received?: string;
}) {
  const { event, id, disowns, received } = props;
  const entering = event === "object" ? "enter_objection" : "enter_report";
  async function ask() {
    const claim = await one<Claim>(scheme().care, "claim", [id]);
    const above = (
      <Card title={period(claim.from, claim.before)}>
        <About holder={claim.holder} />
        <Amounts decision={claim} />
      </Card>
    );
    if (received) {
      const legalDate = event === "object" ? claim.from : undefined;
      return { above, fixed: { id }, given: { received }, hidden: ["id"], legalDate };
    }
    const without = ["disowns", "received", ...(disowns ? ["ground"] : [])];
    const form = { above, fixed: { id, disowns }, hidden: ["id", "disowns", "received"], without };
    if (event !== "report_mistake") return { ...form, legalDate: claim.from };
    return { ...form, action: t("care.report.sign") };
  }
  return (
    <Doing
      contract={scheme().care}
      event={event}
      title={received ? titleOf({ contract: scheme().care, event: entering }) : undefined}
      lead={received ? "care.by_letter.lead" : disowns ? "care.disown.lead" : `care.${event}.lead`}
      back={["claim", id]}
      ask={ask}
    />
  );
}

export const Objection = ({ path: [id = ""] }: Screen) => <OnClaim event="object" id={id} />;
export const Disowning = ({ path: [id = ""] }: Screen) => (
  <OnClaim event="object" id={id} disowns />
);
export const ObjectionByLetter = ({ path: [id = ""], standing }: Screen) => (
  <OnClaim event="object" id={id} received={standing.today} />
);
export const MistakeByLetter = ({ path: [id = ""], standing }: Screen) => (
  <OnClaim event="report_mistake" id={id} received={standing.today} />
);
export const Withdrawal = ({ path: [id = ""] }: Screen) => <OnClaim event="withdraw" id={id} />;
export const Mistake = ({ path: [id = ""] }: Screen) => <OnClaim event="report_mistake" id={id} />;

export function Refund({ path: [holder] }: Screen) {
  const ask = async () => ({
    above: <About holder={holder} />,
    fixed: { holder },
    hidden: ["holder"],
    given: { keep: sum([]) },
  });
  return <Doing contract={scheme().care} event="refund" back={[]} ask={ask} />;
}
