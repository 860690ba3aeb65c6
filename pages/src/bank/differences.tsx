/** The bank's balances beside the ledger's, and where the statements and the ledger differ. */
import { Amount } from "concordat";
import { Fragment } from "preact";
import { useState } from "preact/hooks";
import { groupedIban } from "../directory/iban";
import { Fold, money, NOTHING, shortDay } from "../jobs/parts";
import { Form } from "../shell/controls";
import { Card, Figure, Notice, Totals } from "../shell/layout";
import { t } from "../shell/words";
import { DayField } from "../values/day-field";
import { Lines } from "./lines";
import type { Balance, Conflict, Line, Report } from "./report";

const hasGap = ({ gap }: Balance) => !new Amount(gap).equals("0 EUR");

function Figures({
  balance,
  name,
  isPreview,
}: {
  balance: Balance;
  name: string;
  isPreview: boolean;
}) {
  const { bank, ledger, waiting, gap, day } = balance;
  return (
    <Totals>
      <Figure
        label={day ? t("bank.balance.bank.on", { day: shortDay(day) }) : t("bank.balance.bank")}
        value={bank ? money(bank) : NOTHING}
        note={bank ? name : `${name} · ${t("bank.balance.none")}`}
      />
      <Figure
        label={t("bank.balance.ledger")}
        value={ledger ? money(ledger) : NOTHING}
        note={ledger && isPreview ? t("bank.balance.preview") : undefined}
      />
      <Figure label={t("bank.balance.waiting")} value={money(waiting)} />
      {hasGap(balance) && (
        <Figure
          label={t(balance.stops_debits ? "bank.balance.gap" : "bank.balance.gap.skipped")}
          value={money(gap)}
        />
      )}
    </Totals>
  );
}

/** An import reads one account, so only that account's gap can be skipped. */
export function Balances(props: { report: Report; isPreview: boolean; onSkipGap(): void }) {
  const { report, isPreview } = props;
  return (
    <>
      {report.accounts.map((balance) => {
        const { account, gap, first_day: first = "", day = "" } = balance;
        const isOwn = account === report.account;
        const name = isOwn ? groupedIban(account) : t("bank.balance.other");
        return (
          <Fragment key={account}>
            <Figures {...{ balance, name, isPreview }} />
            {balance.stops_debits && (
              <Notice tone="warn" live="status">
                <p>
                  {t("bank.gap", { first: shortDay(first), last: shortDay(day), sum: money(gap) })}
                </p>
                {isOwn && (
                  <button type="button" onClick={props.onSkipGap}>
                    {t("bank.gap.skip")}
                  </button>
                )}
              </Notice>
            )}
          </Fragment>
        );
      })}
    </>
  );
}

type Replace = (day: string) => void;

function Replacing({ proposed = "", onReplace }: { proposed?: string; onReplace: Replace }) {
  const [day, setDay] = useState(proposed);
  return (
    <Fold title={t("bank.replace")}>
      <Form label={t("bank.replace.preview")} run={async () => onReplace(day)} isSecondary>
        <DayField
          required
          label={t("bank.replace.from")}
          hint={t("bank.replace.hint")}
          value={day}
          onValue={setDay}
        />
      </Form>
    </Fold>
  );
}

export function ConflictCard({ conflict, onReplace }: { conflict: Conflict; onReplace: Replace }) {
  const { kind, file, day } = conflict;
  const sides = (["recorded", "rows"] as const).filter((side) => conflict[side].length > 0);
  return (
    <Card title={t("bank.conflict")}>
      <Notice tone="bad" live="alert">
        <p>{t(`bank.conflict.${kind}`, { file, day: shortDay(day) })}</p>
      </Notice>
      {sides.map((side) => (
        <Fragment key={side}>
          <h3>{t(`bank.conflict.${side}`)}</h3>
          <Lines name={side} title={t(`bank.conflict.${side}`)} rows={conflict[side]} />
        </Fragment>
      ))}
      {kind !== "part_of_day" && (
        <Replacing proposed={conflict.replace_from} onReplace={onReplace} />
      )}
    </Card>
  );
}

export function NotRecorded({ rows, onReplace }: { rows: Line[]; onReplace: Replace }) {
  const title = t("bank.not_recorded");
  if (rows.length === 0) return null;
  return (
    <Card title={title}>
      <p>{t("bank.not_recorded.hint")}</p>
      <Lines name="unrecorded" {...{ title, rows }} />
      <Replacing onReplace={onReplace} />
    </Card>
  );
}
