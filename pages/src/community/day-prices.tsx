/** A day of a price schedule, as a list or a plot. */
import type { Amount } from "concordat";
import { clockOf, quarterLabels, startsOf, type Zone } from "../my/calendar";
import { Plot } from "../shell/plot";
import { t } from "../shell/words";
import { perKwh } from "./price-text";

/** A day with more changes of price is drawn. */
const LISTED_RUNS_MAX = 8;

export type DayPrices = { prices: Amount[]; bands: bigint[] };

/** Quarter-hours `from` to before `to`, counted from midnight. */
type PriceRun = { from: number; to: number; band: number; price: Amount };

function runsIn(day: DayPrices): PriceRun[] {
  const runs: PriceRun[] = [];
  for (const [slot, price] of day.prices.entries()) {
    const [band, last] = [Number(day.bands[slot]), runs.at(-1)];
    if (last?.band === band && last.price.equals(price)) last.to++;
    else runs.push({ from: slot, to: slot + 1, band, price });
  }
  return runs;
}

export function DayOfPrices(props: { zone: Zone; day: string; of: DayPrices; names: string[] }) {
  const { zone, day, of, names } = props;
  const runs = runsIn(of);
  const starts = startsOf(day, zone);
  const clocks = starts.map((start) => clockOf(start, zone));
  if (runs.length <= LISTED_RUNS_MAX) {
    return (
      <ul class="my-lines">
        {runs.map(({ from, to, band, price }) => (
          <li key={from}>
            <div>
              {clocks[from]}–{clocks[to] ?? "24:00"} <bdi class="hint">{names[band]}</bdi>
            </div>
            <b class="figures">{perKwh(price)}</b>
          </li>
        ))}
      </ul>
    );
  }
  const { prices } = of;
  const values = prices.map(({ count, decimals }) => Number(count) / 10 ** decimals);
  const text = (at: number) => perKwh(prices[at] as Amount);
  return (
    <Plot
      title={t("community.schedule.by_quarter")}
      head={t("my.from")}
      labels={quarterLabels(starts, zone)}
      ticks={clocks}
      steps={[4, 8, 12, 24, 48]}
      unit="€/kWh"
      series={[{ label: t("arg.price"), colour: "leaf", values, text }]}
    />
  );
}
