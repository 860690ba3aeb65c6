/** The days whose shares or amounts are not computed yet (community_days.rules), and settling them. */

import { runJob } from "../jobs/job";
import { hasFailed, JobResult } from "../jobs/screen";
import { awaitsShares, type Stage } from "../my/curves";
import { Recording } from "../outbox/recording";
import * as format from "../shell/format";
import { Card, Notice, Table } from "../shell/layout";
import { Loaded, useLive, useLoad } from "../shell/load";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { ranges } from "./calendar";
import { type Community, rowsOf } from "./contract";
import type { PriceRow } from "./price-text";

type Day = { day: string; stage: Stage };

export function unsettledOf(of: Community): Promise<Day[]> {
  return rowsOf<Day>(of, "unsettled");
}

/** Only the organiser reads which schedules the prices follow. */
async function pricesOf(of: Community): Promise<PriceRow[]> {
  const tables = visit().party === of.organiser ? ["tariff", "meter_price", "pair_price"] : [];
  return (await Promise.all(tables.map((table) => rowsOf<PriceRow>(of, table)))).flat();
}

/** A day stops at the stage "price" if a schedule that applies to it lacks its prices. */
async function causeOf(of: Community, { day, stage }: Day, prices: PriceRow[]): Promise<string> {
  if (awaitsShares(stage)) return t("community.unsettled.shares");
  const begun = prices.filter(({ since }) => stage === "price" && since <= day);
  const inForce = new Map(begun.map((row) => [`${row.meter} ${row.who}`, row.by_time?.prices]));
  for (const name of new Set(inForce.values())) {
    if (name && (await rowsOf(of, "day_prices", [name, day])).length === 0) {
      return t("community.unsettled.schedule", { name });
    }
  }
  return t("community.unsettled.prices");
}

/** A row for each month and cause. */
async function causesOf(of: Community) {
  const days = await unsettledOf(of);
  const prices = days.some(({ stage }) => stage === "price") ? await pricesOf(of) : [];
  const rows = new Map<string, { month: string; cause: string; days: string[] }>();
  for (const one of days) {
    const [month, cause] = [one.day.slice(0, 7), await causeOf(of, one, prices)];
    const row = rows.get(month + cause) ?? { month, cause, days: [] };
    rows.set(month + cause, { ...row, days: [...row.days, one.day] });
  }
  return [...rows.values()];
}

function Causes({ rows }: { rows: Awaited<ReturnType<typeof causesOf>> }) {
  if (rows.length === 0) return <Notice tone="good">{t("community.unsettled.none")}</Notice>;
  return (
    <>
      <p>{t("community.unsettled.help")}</p>
      <Table
        caption={t("community.unsettled")}
        rows={rows}
        isWide
        columns={[
          { head: t("community.month"), cell: ({ month }) => format.month(month) },
          { head: t("community.unsettled.days"), cell: ({ days }) => ranges(days) },
          { head: t("community.unsettled.cause"), cell: ({ cause }) => cause },
        ]}
      />
    </>
  );
}

type Props = { of: Community; onDone?(): void };

function Settling({ of, onDone }: Props) {
  const causes = useLive(() => causesOf(of), [of.name]);
  const job = { name: "community-settle", actions: ["settle_day"], of, as: visit() };
  const load = useLoad(() => runJob<object, object>(job, {}), [of.name]);
  return (
    <>
      <Loaded load={causes}>{(rows) => <Causes rows={rows} />}</Loaded>
      <JobResult load={load} isFaulty={hasFailed} notes={false}>
        {({ signing }) => (
          <Recording {...signing} label={t("community.unsettled.settle")} onAccepted={onDone} />
        )}
      </JobResult>
    </>
  );
}

/** Nothing if all days are settled when it appears. Otherwise it stays, to show the outcome. */
export function Unsettled({ asCard, ...props }: Props & { asCard?: boolean }) {
  const load = useLoad(() => unsettledOf(props.of), [props.of.name]);
  if (load.state === "loading" || load.value?.length === 0) return null;
  const title = t("community.unsettled");
  const content = <Loaded load={load}>{() => <Settling {...props} />}</Loaded>;
  if (asCard) return <Card title={title}>{content}</Card>;
  return (
    <>
      <h3>{title}</h3>
      {content}
    </>
  );
}
