/** Each producing meter's VAT, exemption and excise, and each producer's invoice numbers. */
import type { Amount } from "concordat";
import { useState } from "preact/hooks";
import type { Values } from "../forms/draft";
import { NOTHING, shortDay, withName } from "../jobs/parts";
import { percentText } from "../my/allocation";
import { Choice } from "../shell/controls";
import { Card, Table } from "../shell/layout";
import { Loaded, useLive } from "../shell/load";
import { t } from "../shell/words";
import { todayIn } from "./calendar";
import {
  ALWAYS,
  applyingFrom,
  type Community,
  firstDayOf,
  type Member,
  NEVER,
  ownersOf,
  rowsOf,
} from "./contract";
import { perKwh } from "./price-text";
import { termsOf } from "./prices";
import { Term, TermForm, type TermsProps, useOptionOf } from "./terms";

type MeterTax = {
  meter: string;
  since: string;
  rate?: Amount;
  exemption?: string;
  excise?: Amount;
};
type Taxation = {
  who: string;
  side: Member["side"];
  since: string;
  rate: Amount;
  reverse: boolean;
  general?: boolean;
};

async function recordsOf(of: Community) {
  const [taxes, taxation, prefixes, series, { terms }] = await Promise.all([
    rowsOf<MeterTax>(of, "meter_tax"),
    rowsOf<Taxation>(of, "taxation"),
    rowsOf<{ producer: string; prefix: string }>(of, "sale_prefix"),
    rowsOf<{ producer: string; year: bigint; last: bigint }>(of, "sale_series"),
    termsOf(of),
  ]);
  const { seller, producer_vat } = terms;
  const sell = seller === "producers";
  return { taxes, taxation, prefixes, series, sell, generalRate: producer_vat as Amount };
}

type Records = Awaited<ReturnType<typeof recordsOf>>;

/** A meter's taxes since its first day, as the contract's `meter_tax_of` finds them. */
function taxesOf(member: Member, records: Records) {
  const { meter, owner } = member;
  const own = records.taxes.filter((row) => row.meter === meter);
  const owners = records.taxation.filter(({ who, side }) => who === owner && side === "made");
  const days = [...new Set([ALWAYS, ...[...own, ...owners].map(({ since }) => since)])].sort();
  const all = days.map((since) => {
    const tax = own.findLast((row) => row.since <= since);
    const hers = owners.findLast((row) => row.since <= since);
    const rate = tax?.rate ?? (hers && !hers.general ? hers.rate : undefined);
    const general = `${t("community.change.default")} (${percentText(records.generalRate)})`;
    const isReversed = !tax?.rate && hers?.reverse;
    const vat = isReversed ? t("community.change.reverse") : rate ? percentText(rate) : general;
    return { ...tax, meter, since, vat };
  });
  return applyingFrom(all, firstDayOf(member));
}

function Taxes({ rows }: { rows: ReturnType<typeof taxesOf> }) {
  return (
    <Table
      caption={t("community.tax.table")}
      rows={rows}
      columns={[
        { head: t("arg.meter"), cell: ({ meter }) => withName(meter) },
        {
          head: t("community.first_day"),
          cell: ({ since }) => (since === ALWAYS ? t("community.change.start") : shortDay(since)),
        },
        { head: t("community.vat.title"), cell: ({ vat }) => vat },
        { head: t("community.tax.exemption"), cell: ({ exemption }) => exemption || NOTHING },
        { head: t("my.line.excise"), cell: ({ excise }) => (excise ? perKwh(excise) : NOTHING) },
      ]}
    />
  );
}

function Numbers(props: { producers: string[]; records: Records; year: string }) {
  const { producers, records, year } = props;
  const prefixOf = (who: string) => records.prefixes.find(({ producer }) => producer === who);
  const seriesOf = (who: string) =>
    records.series.find((row) => row.producer === who && `${row.year}` === year);
  return (
    <>
      <h3>{t("community.series")}</h3>
      <Table
        caption={t("community.series")}
        rows={producers}
        columns={[
          { head: t("community.producer"), cell: (who) => withName(who) },
          {
            head: t("community.series.prefix"),
            cell: (who) => prefixOf(who)?.prefix ?? t("community.series.open"),
          },
          {
            head: t("community.series.next", { year }),
            cell: (who) => `${(seriesOf(who)?.last ?? 0n) + 1n}`,
            figures: true,
          },
        ]}
      />
    </>
  );
}

/** An event replaces all three values, so the form begins with the meter's values of its day. */
function TaxForm({ taxes, ...props }: TermsProps & { taxes: MeterTax[] }) {
  const optionOf = useOptionOf(props.of);
  const options = props.members.map(({ meter }) => [meter, optionOf(meter).label] as const);
  const [meter, setMeter] = useState(options[0]?.[0] ?? "");
  function given({ since = NEVER }: Values): Values {
    const tax = taxes.findLast((row) => row.meter === meter && row.since <= `${since}`);
    return { rate: tax?.rate, why_exempt: tax?.exemption, excise: tax?.excise };
  }
  return (
    <>
      <Choice label={t("arg.meter")} options={options} value={meter} onValue={setMeter} />
      <TermForm
        {...props}
        key={meter}
        event="set_meter_tax"
        name={meter}
        fixed={{ meter }}
        given={given}
        optionOf={optionOf}
      />
    </>
  );
}

export function Producers({ of, members: all, onDone }: TermsProps) {
  const load = useLive(() => recordsOf(of), [of.name]);
  const members = all.filter(({ side }) => side === "made");
  const form = { of, members, onDone };
  const today = todayIn(of);
  if (members.length === 0) return null;
  return (
    <Card title={t("community.producers")}>
      <Loaded load={load}>
        {(records) => (
          <>
            <Taxes rows={members.flatMap((one) => taxesOf(one, records))} />
            {(records.sell || records.prefixes.length > 0) && (
              <Numbers producers={ownersOf(members)} records={records} year={today.slice(0, 4)} />
            )}
            <Term {...form} event="set_meter_tax">
              <TaxForm {...form} taxes={records.taxes} />
            </Term>
            <Term {...form} event="set_sale_numbers" />
          </>
        )}
      </Loaded>
    </Card>
  );
}
