/** Prices by time and between two members: their import, a schedule's day, and the forms. */

import { shortDay, withName } from "../jobs/parts";
import type { DayPrices } from "../my/prices";
import * as format from "../shell/format";
import { Card, Facts, Table } from "../shell/layout";
import { Loaded, useLive, useLoad } from "../shell/load";
import { t } from "../shell/words";
import { type Community, membersOf, rowsOf } from "./contract";
import { PriceImport } from "./price-import";
import { type PriceRow, pairPriceText } from "./price-text";
import { ScheduleDay, type ScheduleMonth } from "./schedule-day";
import { Term } from "./terms";

function Recorded({ of, months }: { of: Community; months: ScheduleMonth[] }) {
  if (months.length === 0) return <p>{t("community.schedules.none")}</p>;
  const latest = new Map(months.map(({ name, period }) => [name, period]));
  const read = async (name: string, day: string) =>
    (await rowsOf<DayPrices>(of, "day_prices", [name, day]))[0];
  return (
    <>
      <Facts
        items={[...latest].map(([name, period]) => [
          name,
          t("community.schedule.through", { month: format.month(period) }),
        ])}
      />
      <ScheduleDay of={of} months={months} read={read} />
    </>
  );
}

function Pairs({ rows }: { rows: PriceRow[] }) {
  if (rows.length === 0) return <p>{t("community.pairs.none")}</p>;
  return (
    <Table
      caption={t("community.pairs")}
      rows={rows}
      columns={[
        { head: t("community.producer"), cell: ({ meter }) => withName(meter) },
        { head: t("community.pairs.buyer"), cell: ({ who = "" }) => withName(who) },
        { head: t("community.price"), cell: (row) => pairPriceText(row) },
        { head: t("community.first_day"), cell: ({ since }) => shortDay(since) },
      ]}
    />
  );
}

export function Schedules({ of }: { of: Community }) {
  const members = useLoad(() => membersOf(of), [of.name]).value;
  const months = useLive(() => rowsOf<ScheduleMonth>(of, "price_bands"), [of.name]);
  const pairs = useLive(() => rowsOf<PriceRow>(of, "pair_price"), [of.name]);
  const names = [...new Set(months.value?.map(({ name }) => name))];
  const form = members && { of, members, onDone: pairs.again };
  return (
    <>
      <PriceImport of={of} />
      <Card title={t("community.schedules")}>
        <Loaded load={months}>{(all) => <Recorded of={of} months={all} />}</Loaded>
        {form && names.length > 0 && (
          <Term {...form} event="set_time_price" options={{ prices: names }} />
        )}
      </Card>
      <Card title={t("community.pairs")}>
        <Loaded load={pairs}>{(rows) => <Pairs rows={rows} />}</Loaded>
        {form && <Term {...form} event="set_pair_price" />}
      </Card>
    </>
  );
}
