/** Opening balances, write-offs, donations and late corrections: their form, and their list. */
import { Amount } from "concordat";
import { Form, type FormProps } from "../forms/form";
import type { Told } from "../forms/told";
import { balanceText, MemberLink, nameOfMember, shortDay, withName } from "../jobs/parts";
import { href } from "../shell/address";
import * as format from "../shell/format";
import { Card, Figure, Totals } from "../shell/layout";
import { type ListColumn, LoadedList } from "../shell/list";
import { Loaded, useLive, useLoad } from "../shell/load";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { adjustmentReason, choiceOf } from "../values/labels";
import { type RecordAction, useActions } from "./actions";
import { type Community, rowsOf, total } from "./contract";

const KINDS = ["opening", "write_off", "donation", "sale", "purchase"] as const;

export interface Adjustment {
  who: string;
  day: string;
  kind: (typeof KINDS)[number];
  reason: string;
  amount: Amount;
  /** The change of her debt. */
  owed: Amount;
  rate: Amount;
}

type Transfer = ["transfer", string, number, string, string[], string, string[], string];

/** By how much the event raises the member's debt. */
function addedDebt({ effects }: Told, who: string): Amount {
  const isHers = (family: string, keys: string[]) => family === "wallet" && keys[0] === who;
  const transfers = effects.filter(([kind]) => kind === "transfer") as Transfer[];
  const amounts = transfers.flatMap(([, , , from, fromKeys, to, toKeys, amount]) => {
    if (isHers(from, fromKeys)) return new Amount(amount);
    return isHers(to, toKeys) ? new Amount(amount).negate() : [];
  });
  return total(amounts, "EUR", 2);
}

export function BalanceChange({ of, told }: { of: Community; told: Told }) {
  const { who: party } = told.args;
  const who = `${party}`;
  const load = useLoad(() => visit().ledger.balance(of.name, "wallet", who), [who, told.dry]);
  return (
    <Loaded load={load}>
      {(balance) => {
        const debt = balance.negate();
        const name = nameOfMember(who);
        if (!told.dry) return <p>{t("community.adjust.now", { name, now: balanceText(debt) })}</p>;
        const after = balanceText(debt.add(addedDebt(told, who)));
        return <p>{t("community.adjust.forecast", { name, now: balanceText(debt), after })}</p>;
      }}
    </Loaded>
  );
}

type AdjustProps = Partial<FormProps> & { of: Community; who: string };

/** Its review shows her balance before and after. */
export function AdjustForm({ of, who, ...form }: AdjustProps) {
  return (
    <Form
      event="adjust"
      {...form}
      contract={of.name}
      name={JSON.stringify([who, form.fixed])}
      fixed={{ ...form.fixed, who }}
      options={{ who: [{ value: who, label: withName(who) }], ...form.options }}
      tell={(told) => told.end === "accepted" && <BalanceChange of={of} told={told} />}
    />
  );
}

/** The same member, day, kind and reason replace the amount, and 0 removes it. */
function editsOf(of: Community, { who, day, kind, reason, amount, rate }: Adjustment) {
  const keys = { day, kind, reason };
  const forms = {
    change:
      kind === "write_off"
        ? { fixed: keys, given: { amount }, without: ["vat_rate", "may_owe", "additional"] }
        : { fixed: keys, given: { amount, vat_rate: rate }, without: ["additional"] },
    cancel: {
      fixed: { ...keys, amount: new Amount("0.00 EUR") },
      without: ["vat_rate", "may_owe", "additional"],
    },
  };
  const row = [
    withName(who),
    shortDay(day),
    choiceOf(of.name, "kind", kind),
    adjustmentReason(reason),
  ].join(", ");
  return (["change", "cancel"] as const).map((edit): RecordAction => {
    const label = t(edit === "change" ? "member.change" : "community.adjust.cancel");
    const form = () => (
      <>
        {edit === "change" && <p>{t(`community.adjust.${kind}`)}</p>}
        <p>{t("community.adjust.past", { day: shortDay(day) })}</p>
        <AdjustForm {...forms[edit]} of={of} who={who} />
      </>
    );
    return { label, row, title: `${label} · ${row}`, form };
  });
}

/** `isHers` leaves the member's column out. */
export function AdjustmentList(props: { of: Community; rows: Adjustment[]; isHers?: boolean }) {
  const { of, rows, isHers } = props;
  const { buttons, panel } = useActions();
  const member: ListColumn<Adjustment> = {
    head: t("community.member"),
    text: ({ who }) => withName(who),
    cell: ({ who }) => <MemberLink party={who} text={nameOfMember(who)} />,
  };
  return (
    <>
      {rows.length === 0 && !isHers && <p>{t("community.adjust.none")}</p>}
      <LoadedList
        name="adjustments"
        title={t("community.adjust.recorded")}
        rows={rows.toSorted((a, b) => b.day.localeCompare(a.day))}
        columns={[
          ...(isHers ? [] : [member]),
          {
            head: t("community.day"),
            text: ({ day }) => shortDay(day),
            rank: ({ day }) => Date.parse(day),
          },
          { head: t("community.what"), text: ({ kind }) => choiceOf(of.name, "kind", kind) },
          { head: t("arg.reason"), text: ({ reason }) => adjustmentReason(reason) },
          {
            head: t("community.adjust.owed"),
            text: ({ owed }) => format.amount(owed),
            rank: ({ owed }) => Number(owed.count),
            figures: true,
          },
          { head: t("community.adjust.actions"), cell: (one) => buttons(...editsOf(of, one)) },
        ]}
      />
      {panel}
    </>
  );
}

export function Recorded({ of, rows }: { of: Community; rows: Adjustment[] }) {
  const sumOf = (kind: string) =>
    total(
      rows.flatMap((row) => (row.kind === kind ? row.amount : [])),
      "EUR",
      2,
    );
  const kinds = KINDS.filter((kind) => rows.some((row) => row.kind === kind));
  return (
    <>
      {kinds.length > 0 && (
        <Totals>
          {kinds.map((kind) => (
            <Figure
              key={kind}
              label={choiceOf(of.name, "kind", kind)}
              value={format.amount(sumOf(kind))}
            />
          ))}
        </Totals>
      )}
      <Card title={t("community.adjust.recorded")}>
        <p class="hint">
          {t("community.adjust.help")}{" "}
          <a href={href("community", of.name, "members")}>{t("member.adjust.where")}</a>
        </p>
        <AdjustmentList of={of} rows={rows} />
      </Card>
    </>
  );
}

export function Adjustments({ of }: { of: Community }) {
  const load = useLive(() => rowsOf<Adjustment>(of, "adjustment"), [of.name]);
  return <Loaded load={load}>{(rows) => <Recorded of={of} rows={rows} />}</Loaded>;
}
