/** Opening balances, write-offs, donations and late corrections; deposits; the first invoice number. */
import { Amount } from "concordat";
import { useEffect, useRef, useState } from "preact/hooks";
import { Form, type FormProps } from "../forms/form";
import type { Told } from "../forms/told";
import { balanceText, Fold, NeedsUpgrade, shortDay, withName } from "../jobs/parts";
import * as format from "../shell/format";
import { Card, Facts, Table } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { choiceOf, titleOf } from "../values/labels";
import { todayIn } from "./calendar";
import { accountHoldersOf, type Community, rowsOf, total } from "./contract";

const KINDS = ["opening", "write_off", "donation", "sale", "purchase"] as const;

interface Adjustment {
  who: string;
  day: string;
  kind: (typeof KINDS)[number];
  reason: string;
  amount: Amount;
  /** The change of her debt. */
  owed: Amount;
  rate: Amount;
}

type Edit = { row: Adjustment; action: "change" | "cancel" };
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

function BalanceChange({ of, told }: { of: Community; told: Told }) {
  const { who: party } = told.args;
  const who = `${party}`;
  const load = useLoad(() => visit().ledger.balance(of.name, "wallet", who), [who, told.dry]);
  return (
    <Loaded load={load}>
      {(balance) => {
        const debt = balance.negate();
        const name = withName(who);
        if (!told.dry) return <p>{t("community.adjust.now", { name, now: balanceText(debt) })}</p>;
        const after = balanceText(debt.add(addedDebt(told, who)));
        return <p>{t("community.adjust.forecast", { name, now: balanceText(debt), after })}</p>;
      }}
    </Loaded>
  );
}

type AdjustProps = Partial<FormProps> & { of: Community; parties: string[] };

function AdjustForm({ of, parties, ...form }: AdjustProps) {
  return (
    <Form
      event="adjust"
      {...form}
      contract={of.name}
      options={{ who: parties.map((value) => ({ value, label: withName(value) })) }}
      tell={(told) => told.end === "accepted" && <BalanceChange of={of} told={told} />}
    />
  );
}

/** The same member, day, kind and reason replace the amount, and 0 removes it. */
function Editing(props: { of: Community; edit: Edit; onDone(): void; onClose(): void }) {
  const { of, edit, onDone } = props;
  const { who, day, kind, reason, amount, rate } = edit.row;
  const keys = { who, day, kind, reason };
  const heading = useRef<HTMLHeadingElement>(null);
  useEffect(() => heading.current?.focus(), []);
  const form =
    edit.action === "change"
      ? { fixed: keys, given: { amount, vat_rate: rate }, without: ["additional"] }
      : {
          fixed: { ...keys, amount: new Amount("0.00 EUR") },
          without: ["vat_rate", "may_owe", "additional"],
        };
  return (
    <>
      <h3 ref={heading} tabIndex={-1}>
        {t(`community.adjust.${edit.action}`)}: {describe(of, edit.row)}
      </h3>
      <p>{t("community.adjust.past", { day: shortDay(day) })}</p>
      <AdjustForm
        {...form}
        of={of}
        parties={[who]}
        name={JSON.stringify([edit.action, keys])}
        onDone={onDone}
      />
      <div class="buttons">
        <button type="button" onClick={props.onClose}>
          {t("community.adjust.close")}
        </button>
      </div>
    </>
  );
}

function describe(of: Community, { who, kind, reason }: Adjustment): string {
  return `${withName(who)}, ${choiceOf(of.name, "kind", kind)}, ${reason}`;
}

function Recorded(props: { of: Community; rows: Adjustment[]; onEdit(edit: Edit): void }) {
  const { of, rows, onEdit } = props;
  if (rows.length === 0) return <p>{t("community.adjust.none")}</p>;
  const buttons = (row: Adjustment) => (
    <div class="community-actions">
      {(["change", "cancel"] as const).map((action) => (
        <button key={action} type="button" onClick={() => onEdit({ row, action })}>
          {t(`community.adjust.${action}`)}
          <span class="unseen">: {describe(of, row)}</span>
        </button>
      ))}
    </div>
  );
  return (
    <Table
      caption={t("community.adjust.recorded")}
      rows={rows.toSorted((a, b) => b.day.localeCompare(a.day))}
      columns={[
        { head: t("community.member"), cell: (one) => withName(one.who) },
        { head: t("community.day"), cell: (one) => shortDay(one.day) },
        { head: t("community.what"), cell: (one) => choiceOf(of.name, "kind", one.kind) },
        { head: t("arg.reason"), cell: (one) => one.reason },
        { head: t("community.amount"), cell: (one) => format.amount(one.amount), figures: true },
        { head: t("community.adjust.actions"), cell: buttons },
      ]}
    />
  );
}

function Adjusting({ of }: { of: Community }) {
  const parties = useLoad(() => accountHoldersOf(of), [of.name]);
  const rows = useLoad(() => rowsOf<Adjustment>(of, "adjustment"), [of.name]);
  const [edit, setEdit] = useState<Edit>();
  const list = useRef<HTMLDivElement>(null);
  function close(): void {
    setEdit(undefined);
    list.current?.focus();
  }
  const sides = (["used", "made"] as const).map((value) => ({
    value,
    label: t(`community.numbers.${value}`),
  }));
  return (
    <>
      <Card title={t("community.tab.adjustments")}>
        <p>{t("community.adjust.help")}</p>
        <Fold title={titleOf({ contract: of.name, event: "adjust" })}>
          <Facts
            items={KINDS.map((kind) => [
              choiceOf(of.name, "kind", kind),
              t(`community.adjust.${kind}`),
            ])}
          />
          <Loaded load={parties}>
            {(all) => (
              <AdjustForm of={of} parties={all} given={{ day: todayIn(of) }} onDone={rows.again} />
            )}
          </Loaded>
        </Fold>
        {of.hasDeposits && (
          <Fold title={titleOf({ contract: of.name, event: "set_deposit" })}>
            <p>{t("community.deposit.help")}</p>
            <Loaded load={parties}>
              {(all) => <AdjustForm of={of} parties={all} event="set_deposit" />}
            </Loaded>
          </Fold>
        )}
        <Fold title={titleOf({ contract: of.name, event: "set_first_number" })}>
          <p>{t("community.numbers.help")}</p>
          <Form contract={of.name} event="set_first_number" options={{ side: sides }} />
        </Fold>
      </Card>
      <Card title={t("community.adjust.recorded")}>
        <div ref={list} tabIndex={-1}>
          <Loaded load={rows}>{(all) => <Recorded of={of} rows={all} onEdit={setEdit} />}</Loaded>
        </div>
        {edit && <Editing key={edit} of={of} edit={edit} onDone={rows.again} onClose={close} />}
      </Card>
    </>
  );
}

export function Adjustments({ of }: { of: Community }) {
  if (of.hasAdjustments) return <Adjusting of={of} />;
  return <NeedsUpgrade what={t("community.upgrade.adjustments")} />;
}
