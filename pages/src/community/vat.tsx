/** The VAT totals of a range of days, and recording the return. */
import { Amount } from "concordat";
import { Form } from "../forms/form";
import { euros } from "../my/euros";
import * as format from "../shell/format";
import { Card, Figure, Notice, Table } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { t } from "../shell/words";
import { Actions } from "./actions";
import { addMonths, earlier, todayIn } from "./calendar";
import { type Community, rowsOf } from "./contract";

export interface VatTotal {
  side: "sales" | "purchases";
  vat_pct: number | string;
  reverse_charge: boolean;
  net_cents: number;
  vat_cents: number;
}

type Declared = { period: string; amount: Amount };

interface Props {
  of: Community;
  totals: VatTotal[];
  from: string;
  to: string;
}

/** The first days of those that have begun. */
function monthsOf({ of, from, to }: Props): string[] {
  const months: string[] = [];
  const last = earlier(to, todayIn(of)).slice(0, 7);
  for (let month = from.slice(0, 7); month <= last; month = addMonths(month, 1)) {
    months.push(`${month}-01`);
  }
  return months;
}

function totalName({ side, vat_pct, reverse_charge }: VatTotal): string {
  const rate = reverse_charge ? t("community.change.reverse") : `${format.number(vat_pct)}\u00a0%`;
  return t(`community.vat.${side}`, { rate });
}

function sentences(declared: Declared[]) {
  return declared.map(({ period, amount }) => (
    <p key={period}>
      {t("community.vat.declared", { month: format.month(period), sum: format.amount(amount) })}
    </p>
  ));
}

/**
 * A return is recorded under its last month, so the next one after the range may cover it too.
 * The range's sum is proposed only if there is no such return, so that no month counts twice.
 * Only the form names that later return.
 */
function Return(props: { of: Community; months: string[]; cents: number }) {
  const { of, months, cents } = props;
  const load = useLoad(async () => {
    const all = await rowsOf<Declared>(of, "vat_paid");
    return all
      .filter(({ period, amount }) => period >= (months[0] as string) && amount.count !== 0n)
      .filter(({ period }, at) => at === 0 || months.includes(period));
  }, [months.join()]);
  const proposal = { period: months.at(-1), amount: new Amount(BigInt(cents), 2, "EUR") };
  const title = t("community.vat.record");
  const isInRange = ({ period }: Declared) => months.includes(period);
  const formOf = (declared: Declared[]) => (
    <>
      {sentences(declared.filter((one) => !isInRange(one)))}
      <p>{t("community.vat.record.help")}</p>
      <p>{t("community.vat.refund.help")}</p>
      <Form
        contract={of.name}
        event="pay_vat"
        name={months.join()}
        options={{ period: months.map((value) => ({ value, label: format.month(value) })) }}
        given={declared.length === 0 ? proposal : undefined}
        onDone={load.again}
      />
    </>
  );
  return (
    <Loaded load={load}>
      {(declared) => (
        <>
          {sentences(declared.filter(isInRange))}
          <Actions all={[{ label: title, title, form: () => formOf(declared) }]} />
        </>
      )}
    </Loaded>
  );
}

const centsOf = (totals: VatTotal[]) =>
  totals.reduce((sum, { side, vat_cents }) => sum + (side === "sales" ? vat_cents : -vat_cents), 0);

export function VatFigure({ totals }: Pick<Props, "totals">) {
  const cents = centsOf(totals);
  const label = t(cents < 0 ? "community.vat.reclaim" : "community.vat.declare");
  return <Figure label={label} value={euros(Math.abs(cents))} />;
}

export function Vat(props: Props) {
  const { of, totals } = props;
  const [months, cents] = [monthsOf(props), centsOf(totals)];
  return (
    <Card title={t("community.vat.title")}>
      {totals.length > 0 && (
        <Table
          caption={t("community.vat.title")}
          rows={totals}
          columns={[
            { head: t("community.what"), cell: totalName },
            { head: t("community.vat.net"), cell: (one) => euros(one.net_cents), figures: true },
            { head: t("community.vat.title"), cell: (one) => euros(one.vat_cents), figures: true },
          ]}
        />
      )}
      {totals.some((one) => one.reverse_charge && one.side === "purchases") && (
        <Notice tone="info">{t("community.vat.reverse")}</Notice>
      )}
      {months.length > 0 && <Return of={of} months={months} cents={cents} />}
    </Card>
  );
}
