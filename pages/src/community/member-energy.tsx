/** What a member has consumed and produced lately, and how much of it was shared. */
import type { Amount } from "concordat";
import { wh } from "../my/metered";
import { rowsIn } from "../my/shapes";
import * as format from "../shell/format";
import { Card } from "../shell/layout";
import { Loaded, useLive } from "../shell/load";
import { Plot } from "../shell/plot";
import { t } from "../shell/words";
import { addMonths } from "./calendar";
import type { Member } from "./contract";
import type { Membership } from "./member-record";

const MONTHS = 12;

/** Of `monthly`. */
type Row = { period: string; meter: string; energy: Amount; local: Amount };

/** The year up to her last reading. */
async function energyOf({ schema, meters }: Membership) {
  const where = { meter: [...new Set(meters.map(({ meter }) => meter))] };
  const [newest] = await rowsIn<Row>(schema, "monthly", [], { where, descending: true }, 1);
  if (newest === undefined) return undefined;
  const last = newest.period.slice(0, 7);
  const months = Array.from(
    { length: MONTHS },
    (_, at) => `${addMonths(last, at + 1 - MONTHS)}-01`,
  );
  const rows = await rowsIn<Row>(schema, "monthly", [], { where, from: months[0] });
  return { rows, parts: months };
}

type Energy = NonNullable<Awaited<ReturnType<typeof energyOf>>>;

export function SidePlot({ rows, parts, side }: Energy & { side: Member["side"] }) {
  function kWh(part: string, amountOf: (row: Row) => Amount): number | null {
    const within = rows.filter(({ period }) => period === part);
    if (within.length === 0) return null;
    return Math.round(within.reduce((sum, row) => sum + wh(amountOf(row)), 0)) / 1000;
  }
  const values = (amountOf: (row: Row) => Amount) => parts.map((part) => kWh(part, amountOf));
  const [first = "", last = ""] = [parts[0], parts.at(-1)].map((day) => day && format.month(day));
  return (
    <Plot
      title={`${t(`community.sum.${side}`)}, ${first} – ${last}`}
      head={t("community.month")}
      labels={parts.map((part) => format.month(part))}
      ticks={parts.map((part) => format.day(part, { month: "short" }))}
      unit="kWh"
      series={[
        { label: t("community.sum.local"), colour: "sun", values: values(({ local }) => local) },
        {
          label: t(`member.energy.${side}`),
          colour: "grey",
          values: values(({ energy, local }) => energy.subtract(local)),
        },
      ]}
    />
  );
}

export function MemberEnergy(member: Membership) {
  const load = useLive(
    () => energyOf(member),
    [member.of.name, member.party, member.meters.length],
  );
  const sideOf = (row: Row) => member.meters.find(({ meter }) => meter === row.meter)?.side;
  function show(energy: Energy | undefined) {
    if (energy === undefined) return <p>{t("member.energy.none")}</p>;
    return (["used", "made"] as const).map((side) => {
      const rows = energy.rows.filter((row) => sideOf(row) === side);
      return rows.length > 0 && <SidePlot key={side} {...energy} {...{ side, rows }} />;
    });
  }
  return (
    <Card title={t("community.energy")}>
      <Loaded load={load}>{show}</Loaded>
    </Card>
  );
}
