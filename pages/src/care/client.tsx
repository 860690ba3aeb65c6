/** For officers: one client's budgets, agreements and claims. */
import { href } from "../shell/address";
import { BackLink } from "../shell/back";
import * as format from "../shell/format";
import { Card, Figure, Page } from "../shell/layout";
import { t } from "../shell/words";
import { labelIn, Terms } from "./agreements";
import { PaidBefore } from "./budget";
import { Claims } from "./claims";
import { scheme } from "./contracts";
import { useNameOf } from "./names";
import { budgetName, Go, Live, type Screen } from "./parts";
import { type Agreement, budgetsOf, type Claim, fundsOf, rowsWhere, type Standing } from "./rows";

async function fileOf(holder: string) {
  const [budgets, agreements] = await Promise.all([
    budgetsOf(holder),
    rowsWhere<Agreement>(scheme().documents, "agreement", { holder }),
  ]);
  const ids = budgets.map(({ id }) => id);
  const [funds, claims] = await Promise.all([
    fundsOf(ids),
    ids.length > 0 ? rowsWhere<Claim>(scheme().care, "claim", { budget: ids }) : [],
  ]);
  const caregiverOf = (claim: Claim) =>
    agreements.find(({ id }) => id === claim.agreement)?.caregiver;
  return {
    ...{ holder, agreements, funds },
    budgets: budgets.sort((a, b) => b.before.localeCompare(a.before)),
    claims: claims.map((claim) => ({ ...claim, caregiver: caregiverOf(claim) })),
  };
}

function File(props: Awaited<ReturnType<typeof fileOf>> & { standing: Standing }) {
  const { budgets, agreements, funds, claims, standing } = props;
  const nameOf = useNameOf();
  const name = { holder: nameOf(props.holder) };
  if (budgets.length === 0) return <p>{t("care.unknown")}</p>;
  return (
    <>
      <Card title={t("care.agreements", name)}>
        {agreements.length === 0 && <p>{t("care.client.no_agreement")}</p>}
        {agreements.map((terms) => (
          <div class="care-item" key={terms.id}>
            <h3>
              {nameOf(terms.caregiver)} · {labelIn(terms.id)}
            </h3>
            <Terms terms={terms} />
            {standing.takesPaper && <Go to={["paper", terms.id]} text={t("care.entry")} primary />}
          </div>
        ))}
      </Card>
      {budgets.map((budget) => {
        const its = funds.get(budget.id);
        return (
          <Card key={budget.id} title={t("care.budget", name)}>
            <p class="hint">{budgetName(budget)}</p>
            {its && (
              <Figure
                label={t("care.budget.left")}
                value={format.amount(its.left)}
                note={t("care.budget.of", { amount: format.amount(its.granted) })}
              />
            )}
            <PaidBefore budget={budget} />
          </Card>
        );
      })}
      <Card title={t("care.claims", name)}>
        {claims.length === 0 && <p>{t("care.claims.none")}</p>}
        <Claims
          {...{ claims, budgets }}
          sheets={[]}
          history={{ reports: [], corrections: [] }}
          other="caregiver"
        />
      </Card>
    </>
  );
}

export function Client({ standing, path: [holder = ""] }: Screen) {
  return (
    <Page title={t("care.client")}>
      <Live ask={() => fileOf(holder)}>{(file) => <File {...file} standing={standing} />}</Live>
      <div class="buttons">
        <BackLink href={href("care", "decide")} />
      </div>
    </Page>
  );
}
