/** A member's account: her balance, what changes it without an invoice, and letters about it. */
import type { Amount } from "concordat";
import { useRef, useState } from "preact/hooks";
import { Form } from "../forms/form";
import { balanceText, nameOfMember } from "../jobs/parts";
import { yearsBetween } from "../my/periods";
import { rowsIn } from "../my/shapes";
import { Choice } from "../shell/controls";
import * as format from "../shell/format";
import { Card, Facts, Figure } from "../shell/layout";
import { Incomplete, useLive, useLoad } from "../shell/load";
import { t, type Word } from "../shell/words";
import { choiceOf } from "../values/labels";
import type { RecordAction } from "./actions";
import { AdjustForm, type Adjustment, AdjustmentList } from "./adjustments";
import { todayIn } from "./calendar";
import { LetterForm } from "./letters";
import type { Account, Membership } from "./member-record";
import { firstBilledDay, periodChoices } from "./range";
import { optionsOf, termAction } from "./terms";

const OTHER_KINDS = ["donation", "sale", "purchase"] as const;

const isPositive = (amount: Amount | undefined): amount is Amount => !!amount && amount.count > 0n;

export function AccountFigures({ account, note }: { account: Account; note: string | undefined }) {
  const figure = (label: Word, amount: Amount | undefined) =>
    isPositive(amount) && <Figure label={t(label)} value={format.amount(amount)} note={note} />;
  return (
    <>
      <Figure label={t("community.balance")} value={balanceText(account.debt)} note={note} />
      {figure("community.overdue", account.overdue)}
      {figure("member.deposit", account.deposit)}
    </>
  );
}

function Statement({ of, party }: Membership) {
  const today = todayIn(of);
  const billed = useLoad(() => firstBilledDay(of), [of.name]);
  const first = billed.value ?? today;
  const [year, setYear] = useState(today.slice(0, 4));
  const [part, setPart] = useState("");
  const isCurrent = part === "" && today.startsWith(year);
  const years = yearsBetween(first, today).map((one) => [one, one] as const);
  return (
    <LetterForm of={of} kind="statements" to={party} period={isCurrent ? undefined : year + part}>
      <Incomplete load={billed} />
      <div class="community-pairs">
        <Choice
          label={t("community.books.period")}
          options={periodChoices(year)}
          value={part}
          onValue={setPart}
        />
        <Choice label={t("community.books.year")} options={years} value={year} onValue={setYear} />
      </div>
    </LetterForm>
  );
}

function Reminder({ of, party }: Membership) {
  return (
    <>
      <p>{t("member.remind.help")}</p>
      <Form
        contract={of.name}
        event="remind"
        name={party}
        fixed={{ period: `${todayIn(of).slice(0, 7)}-01`, who: party }}
        hidden={["period"]}
        options={{ who: optionsOf([party]) }}
        action={t("member.remind.deadline")}
      />

      <LetterForm of={of} kind="reminders" to={party} />
    </>
  );
}

function OtherAdjustment({ of, party }: Membership) {
  const items = OTHER_KINDS.map((kind): [string, string] => [
    choiceOf(of.name, "kind", kind),
    t(`community.adjust.${kind}`),
  ]);
  return (
    <>
      <Facts items={items} />
      <AdjustForm
        of={of}
        who={party}
        given={{ day: todayIn(of) }}
        options={{ kind: OTHER_KINDS }}
        without={["additional"]}
      />
    </>
  );
}

export function actionsOf(
  member: Membership,
  { debt, deposit, overdue, collecting, isCreditKept }: Account,
) {
  const { of, party: who, meters } = member;
  const [name, day] = [nameOfMember(who), todayIn(of)];
  const action = (label: string, form: RecordAction["form"]) => ({
    label,
    title: `${label} · ${name}`,
    form,
  });
  function adjustment(kind: "opening" | "write_off", without: string[], amount?: Amount) {
    return action(choiceOf(of.name, "kind", kind), () => (
      <>
        <p>{t(`community.adjust.${kind}`)}</p>
        <AdjustForm {...{ of, who, without }} fixed={{ kind }} given={{ day, amount }} />
      </>
    ));
  }
  const open = debt.subtract(collecting);
  const charge = {
    of,
    event: "charge",
    fixed: { who },
    given: { period: `${day.slice(0, 7)}-01` },
  };
  const depositForm = () => (
    <>
      <p>{t("community.deposit.help")}</p>
      <AdjustForm
        {...{ of, who }}
        event="set_deposit"
        given={{ amount: isPositive(deposit) ? deposit : undefined }}
      />
    </>
  );
  const adjustments = [
    adjustment(
      "write_off",
      ["vat_rate", "may_owe", "additional"],
      isPositive(open) ? open : undefined,
    ),
    adjustment("opening", ["vat_rate", "may_owe"]),
    action(t("member.adjust"), () => <OtherAdjustment {...member} />),
  ];
  return [
    action(t("my.statement"), () => <Statement {...member} />),
    isPositive(overdue ?? open) && action(t("member.remind"), () => <Reminder {...member} />),
    meters.length > 0 && termAction(t("member.charge"), name, charge),
    ...adjustments,
    meters.length > 0 && action(t("member.deposit"), depositForm),
    isCreditKept && termAction(t("member.refund"), name, { of, event: "refund", fixed: { who } }),
  ];
}

export function AdjustmentsCard({ of, schema, party }: Membership) {
  const load = useLive(() => rowsIn<Adjustment>(schema, "adjustment", [party]), [of.name, party]);
  const rows = load.value ?? [];
  // After she cancels the last one, the card stays to show the outcome.
  const hasHadRows = useRef(false);
  hasHadRows.current ||= rows.length > 0;
  if (!hasHadRows.current || load.state === "failed") return <Incomplete load={load} />;
  return (
    <Card title={t("community.tab.adjustments")}>
      <AdjustmentList of={of} rows={rows} isHers />
    </Card>
  );
}
