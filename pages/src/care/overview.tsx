/** The first screen of a holder, representative or caregiver: what to do, then each person's case. */
import { OthersData } from "concordat";
import { holdsCards } from "../card/access";
import { href } from "../shell/address";
import * as format from "../shell/format";
import { Card, Notice } from "../shell/layout";
import { useLive, useLoad } from "../shell/load";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { titleOf } from "../values/labels";
import { Agreements } from "./agreements";
import { BudgetCard, Totals } from "./budget";
import { totalOf } from "./calendar";
import { Claims } from "./claims";
import { scheme } from "./contracts";
import { type Dossier, loadDossier, mayActFor } from "./dossier";
import { period } from "./durations";
import { About, useNameOf } from "./names";
import { Go, Live, type Screen } from "./parts";
import { RecoveryCard } from "./recoveries";
import { lastDay, type Standing, type Timesheet, worthOf } from "./rows";
import { Income, Work } from "./work";

function ToApprove({ sheet, standing }: { sheet: Timesheet; standing: Standing }) {
  const until = lastDay(standing, "holder_weeks", sheet.handed_over, sheet.from);
  return (
    <Card title={t("care.todo.approve", { period: period(sheet.from, sheet.before) })}>
      <About {...sheet} />
      <p>
        {totalOf(sheet.lines)}: <strong>{format.amount(worthOf(sheet.lines))}</strong>
      </p>
      <p>{t("care.todo.until", { day: format.day(until) })}</p>
      <Go to={["approve", sheet.agreement, sheet.from]} text={t("care.check")} primary />
    </Card>
  );
}

function Attention({ dossier, standing }: { dossier: Dossier; standing: Standing }) {
  const { held, sheets, recoveries } = dossier;
  const isHers = (it: Timesheet) => mayActFor(it.holder, held) && it.caregiver !== visit().party;
  return (
    <>
      {sheets
        .filter((sheet) => isHers(sheet) && !sheet.returned)
        .map((sheet) => (
          <ToApprove key={sheet} sheet={sheet} standing={standing} />
        ))}
      {recoveries.map((it) => (
        <RecoveryCard
          key={it.ref}
          recovery={it}
          standing={standing}
          mayAct={mayActFor(it.debtor, held)}
        />
      ))}
    </>
  );
}

function Person({ dossier, holder }: { dossier: Dossier; holder: string }) {
  const name = { holder: useNameOf()(holder) };
  const hers = <T extends { holder?: string }>(all: T[]) =>
    all.filter((it) => it.holder === holder);
  const [budgets, claims, sheets] = [
    hers(dossier.budgets),
    hers(dossier.claims),
    hers(dossier.sheets),
  ];
  const deposit = useLive(() => visit().ledger.balance(scheme().care, "deposit", holder), []);
  // Only the read policy opens a holder's accounts and claims to her representative.
  const isClosed = deposit.error instanceof OthersData;
  const mayAct = mayActFor(holder, dossier.held);
  return (
    <>
      {budgets.map((budget) => (
        <BudgetCard key={budget.id} budget={budget} dossier={dossier} />
      ))}
      {budgets.length === 0 && deposit.value && <p>{t("care.budget.none", name)}</p>}
      {!!deposit.value?.count && (
        <p>
          {t("care.deposit", { amount: format.amount(deposit.value) })}{" "}
          {mayAct && (
            <Go
              to={["refund", holder]}
              text={titleOf({ contract: scheme().care, event: "refund" })}
            />
          )}
        </p>
      )}
      <Card title={t("care.claims", name)}>
        {isClosed && (
          <>
            <p class="hint">{t("care.for.closed", name)}</p>
            <Totals claims={claims} labels="care.for" />
          </>
        )}
        {claims.length + sheets.length === 0 && deposit.value && <p>{t("care.claims.none")}</p>}
        <Claims {...{ claims, sheets, budgets }} history={dossier.history} other="caregiver" />
        {isClosed && mayAct && <Go to={["file", holder]} text={t("care.file.for", name)} primary />}
      </Card>
      <Agreements {...{ dossier, holder, mayAct }} seesAll={deposit.value !== undefined} />
    </>
  );
}

function Shown({ dossier, standing }: { dossier: Dossier; standing: Standing }) {
  const { party } = visit();
  const nameOf = useNameOf();
  const { agreements, budgets, held, lapsed } = dossier;
  const hasCards = useLoad(holdsCards, []).value;
  const isCaregiver = agreements.some(({ caregiver }) => caregiver === party);
  const isHolder =
    [...budgets, ...agreements].some(({ holder }) => holder === party) ||
    (held.length + lapsed.length === 0 && !isCaregiver);
  return (
    <>
      <Attention dossier={dossier} standing={standing} />
      {hasCards && held.length > 0 && (
        <p>
          <a class="button" href={href("card")}>
            {t("care.card", { holder: format.list(dossier.people.slice(1).map(nameOf)) })}
          </a>
        </p>
      )}
      {dossier.people.slice(isHolder ? 0 : 1).map((holder) => (
        <Person key={holder} dossier={dossier} holder={holder} />
      ))}
      {isCaregiver && <Work dossier={dossier} standing={standing} />}
      {lapsed.map(({ holder, begins }) => (
        <Notice key={holder} tone="info">
          {begins
            ? t("care.for.coming", { holder: nameOf(holder), day: format.day(begins) })
            : t("care.for.lapsed", { holder: nameOf(holder) })}
        </Notice>
      ))}
      <Income />
    </>
  );
}

export function Overview({ standing }: Screen) {
  return (
    <Live ask={() => loadDossier(standing.today)}>
      {(dossier) => <Shown dossier={dossier} standing={standing} />}
    </Live>
  );
}
