/** What is left of a budget, and whether it will last. */
import type { Amount } from "concordat";
import * as format from "../shell/format";
import { Card, Facts, Figure, Notice } from "../shell/layout";
import { t, type Word } from "../shell/words";
import type { Dossier } from "./dossier";
import { forecast } from "./months";
import { useNameOf } from "./names";
import { budgetName } from "./parts";
import { type Award, type Budget, type Claim, sum, waiting } from "./rows";

/** What is left is the empty part of the bar. Its amount stands above. */
function Purse(props: { spent: Amount; held: Amount; left: Amount }) {
  const parts: [Word, string, Amount][] = [
    ["care.budget.spent", "sky", props.spent],
    ["care.budget.held", "sun", props.held],
  ];
  const counts = [props.spent, props.held, props.left].map(({ count }) =>
    Math.max(Number(count), 0),
  );
  const upTo = (end: number) => counts.slice(0, end).reduce((a, b) => a + b, 0);
  const share = (count: number) => `${(100 * count) / (upTo(3) || 1)}%`;
  return (
    <>
      <svg class="purse" aria-hidden="true">
        {parts.map(([name, colour], at) => (
          <rect
            key={name}
            class={colour}
            x={share(upTo(at))}
            width={share(counts[at] ?? 0)}
            height="100%"
          />
        ))}
      </svg>
      <ul class="legend">
        {parts.map(([name, colour, amount]) => (
          <li key={name} class={colour}>
            {t(name)} <b>{format.amount(amount)}</b>
          </li>
        ))}
      </ul>
    </>
  );
}

export function totalsOf(claims: Claim[], opening?: Budget["opening"]) {
  const paid = [...claims.map(({ paid }) => paid), ...(opening ? [opening.amount] : [])];
  return { spent: sum(paid), held: sum(claims.map(waiting)) };
}

function PaidBefore({ budget: { opening } }: { budget: Budget }) {
  if (opening === undefined) return null;
  const values = { amount: format.amount(opening.amount), day: format.day(opening.paid_through) };
  return <p class="hint">{t("care.budget.before", values)}</p>;
}

export function Totals({
  claims,
  labels,
}: {
  claims: Claim[];
  labels: "care.budget" | "care.for";
}) {
  const { spent, held } = totalsOf(claims);
  return (
    <Facts
      items={[
        [t(`${labels}.spent`), format.amount(spent)],
        [t(`${labels}.held`), format.amount(held)],
      ]}
    />
  );
}

/** Without its accounts, the holder's claims give what is spent and held, but not what is left. */
export function BudgetCard({ budget, dossier }: { budget: Award & Budget; dossier: Dossier }) {
  const nameOf = useNameOf();
  const claims = dossier.claims.filter((claim) => claim.budget === budget.id);
  const funds = dossier.funds.get(budget.id);
  const outlook = funds && forecast(budget, funds.left.count, claims, dossier.agreements);
  const funder = nameOf(budget.funder);
  return (
    <Card title={t("care.budget", { holder: nameOf(budget.holder) })}>
      <p class="hint">{budgetName(budget)}</p>
      {funds ? (
        <>
          <Figure
            label={t("care.budget.left")}
            value={format.amount(funds.left)}
            note={t("care.budget.of", { amount: format.amount(funds.granted) })}
          />
          <Purse {...totalsOf(claims, budget.opening)} left={funds.left} />
          <PaidBefore budget={budget} />
        </>
      ) : (
        <>
          <Totals claims={claims} labels="care.budget" />
          <p>{t("care.budget.unknown", { funder })}</p>
        </>
      )}
      {outlook && dossier.today < budget.before && (
        <Notice tone={outlook.runsOut ? "warn" : "good"}>
          {outlook.runsOut
            ? t("care.budget.runs_out", { month: format.month(outlook.runsOut), funder })
            : t("care.budget.lasts")}
        </Notice>
      )}
    </Card>
  );
}
