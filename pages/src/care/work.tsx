/** A caregiver's clients, months and payments. */
import type { Amount } from "concordat";
import { Action, save } from "../shell/controls";
import { desk } from "../shell/desk";
import * as format from "../shell/format";
import { Card, Facts } from "../shell/layout";
import { site } from "../shell/site";
import { visit } from "../shell/visit";
import { language, t, UserError } from "../shell/words";
import { titleOf } from "../values/labels";
import { Terms } from "./agreements";
import { Claims } from "./claims";
import { scheme } from "./contracts";
import type { Dossier } from "./dossier";
import { period } from "./durations";
import { enteredOn, periodDue } from "./engagement";
import { useNameOf } from "./names";
import { Go, Live } from "./parts";
import { type Deduction, deductionNote, deductions, progressOf } from "./payments";
import { type Agreement, rowsIfDeclared, type Standing, type Transfer, unpaidIn } from "./rows";

type Props = { dossier: Dossier; standing: Standing };

function Client({ terms, dossier, standing }: Props & { terms: Agreement }) {
  const { id } = terms;
  const holder = useNameOf()(terms.holder);
  const entered = enteredOn(id, dossier.entered);
  const due = periodDue(terms, standing, dossier.claims, dossier.sheets, entered);
  const mayBePaid = periodDue(terms, standing, dossier.claims, dossier.sheets)?.from !== due?.from;
  return (
    <div class="care-item">
      <h3>{holder}</h3>
      <Terms terms={terms} />
      {due && (
        <p>
          {t("care.todo.send", {
            period: period(due.from, due.before),
            day: format.day(due.until),
          })}
        </p>
      )}
      {entered && mayBePaid && (
        <p class="hint">{t("care.todo.before", { day: format.day(entered) })}</p>
      )}
      <Go
        to={["hours", id, ...(due ? [due.from] : [])]}
        text={t("care.hours.for", { holder })}
        primary={!!due}
      />
    </div>
  );
}

export function Work(props: Props) {
  const { agreements, claims, sheets, history } = props.dossier;
  const isOwn = ({ caregiver }: { caregiver?: string }) => caregiver === visit().party;
  return (
    <>
      <Card title={t("care.clients")}>
        {agreements.filter(isOwn).map((terms) => (
          <Client key={terms.id} {...props} terms={terms} />
        ))}
        {site().desk.includes("import-hours") && (
          <Go to={["upload"]} text={titleOf({ contract: scheme().care, event: "upload_hours" })} />
        )}
      </Card>
      {[...claims, ...sheets].some(isOwn) && (
        <Card title={t("care.work")}>
          <Claims
            claims={claims.filter(isOwn)}
            sheets={sheets.filter(isOwn)}
            history={history}
            other="holder"
          />
        </Card>
      )}
    </>
  );
}

/** A transfer that was made, or a payout that was wholly set off. `batch` selects its advice. */
type Settled = { key: string; amount: Amount; day: string; batch?: string; deduction?: Deduction };

export async function loadIncome() {
  const { party } = visit();
  const [entries, { items, owed, ordered }, deducted] = await Promise.all([
    rowsIfDeclared<Transfer & { booked: string; undone: boolean }>(scheme().care, "bank_entry"),
    unpaidIn(scheme()),
    deductions(),
  ]);
  const paid = entries
    .filter(({ who, amount, undone }) => who === party && amount.count < 0n && !undone)
    .map(({ ref, amount, booked }): Settled => {
      const order = items.find((it) => it.ref === ref && it.payout);
      const deduction = deducted.find(({ payout }) => payout === order?.payout);
      return {
        key: `${ref}`,
        amount: amount.negate(),
        day: booked,
        batch: order?.batch,
        deduction,
      };
    });
  const whole = deducted.filter((it) => it.caregiver === party && it.whole);
  const setOff = await Promise.all(
    whole.map(async (deduction): Promise<Settled> => {
      const { progress } = await progressOf(deduction.payout);
      const batch = `set-off-${deduction.payout}`;
      return { key: batch, amount: deduction.amount, day: progress?.day ?? "", batch, deduction };
    }),
  );
  return {
    owed,
    ordered,
    paid: [...paid, ...setOff].sort((a, b) => b.day.localeCompare(a.day)),
  };
}

async function saveAdvice(batch: string): Promise<void> {
  const options = { contract: scheme().care, selection: batch, lang: language() };
  const { files, messages } = await desk("remittance", { options });
  if (files[0] === undefined) throw new UserError(t("care.advice.failed"), { cause: messages });
  save(`${batch}.pdf`, files[0].content);
}

export function Income() {
  return (
    <Live ask={loadIncome}>
      {({ owed, ordered, paid }) =>
        (paid.length > 0 || owed.add(ordered).count > 0n) && (
          <Card title={t("care.mine")}>
            <div class="amounts">
              <Facts
                items={[
                  [t("care.mine.owed"), format.amount(owed)],
                  [t("care.mine.ordered"), format.amount(ordered)],
                ]}
              />
            </div>
            {paid.map(({ key, amount, day, batch, deduction }) => (
              <div class="care-item" key={key}>
                <p>
                  {t(deduction?.whole ? "care.payout.set_off" : "care.payout.paid", {
                    amount: format.amount(amount),
                    day: format.day(day),
                  })}
                  {deductionNote(deduction)}
                </p>
                {batch && <Action label={t("care.advice")} run={() => saveAdvice(batch)} />}
              </div>
            ))}
          </Card>
        )
      }
    </Live>
  );
}
