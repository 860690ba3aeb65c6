/** What she pays and is paid for shared energy on a day. */
import type { Amount } from "concordat";
import * as format from "../shell/format";
import { Card, Notice } from "../shell/layout";
import { Loaded, useLive } from "../shell/load";
import { useNames } from "../shell/names";
import { Plot } from "../shell/plot";
import { t } from "../shell/words";
import { clockOf, quarterLabels, startsOf, type Zone } from "./calendar";
import type { Meter } from "./holdings";
import {
  bandNames,
  type DayPrices,
  type Market,
  marketOn,
  type Offer,
  offersIn,
  type PriceRun,
  perKwh,
  producersSell,
  runsOf,
  type TimePrice,
} from "./prices";
import { nameOf, rowsIn } from "./shapes";

/** A day with more changes of price is drawn. */
const LISTED_RUNS_MAX = 8;

type Place = { meter: Meter; day: string };
type Priced = Offer & { runs?: PriceRun[] };

async function pricesOn({ meter, day }: Place) {
  const market = await marketOn(meter, day);
  async function withRuns(offer: Offer): Promise<Priced> {
    if (!offer.by_time) return offer;
    const [row] = await rowsIn<DayPrices>(meter.schema, "day_prices", [offer.by_time.prices, day]);
    return { ...offer, runs: row && runsOf(offer.by_time, row) };
  }
  return { market, offers: await Promise.all(offersIn(market).map(withRuns)) };
}

export function Runs(props: { zone: Zone; day: string; runs: PriceRun[]; names: string[] }) {
  const { zone, day, runs, names } = props;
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
  const prices = runs.flatMap(({ from, to, price }) => Array<Amount>(to - from).fill(price));
  const values = prices.map(({ count, decimals }) => Number(count) / 10 ** decimals);
  const text = (at: number) => perKwh(prices[at] ?? "");
  return (
    <Plot
      title={t("my.price.by_quarter")}
      head={t("my.from")}
      labels={quarterLabels(starts, zone)}
      ticks={clocks}
      steps={[4, 8, 12, 24, 48]}
      unit="€/kWh"
      series={[{ label: t("arg.price"), colour: "leaf", values, text }]}
    />
  );
}

function termsText({ prices: name, markup, lowest, highest }: TimePrice): string {
  return [
    t("my.price.schedule", { name }),
    ...(markup.count === 0n ? [] : [t("my.price.markup", { markup: perKwh(markup) })]),
    t("my.price.limits", { lowest: perKwh(lowest), highest: perKwh(highest) }),
  ].join(" ");
}

function OfferPart(props: Place & { market: Market; offer: Priced; namesMeters: boolean }) {
  const { meter, day, market, offer } = props;
  const { side, parties, price, by_time, runs, excise } = offer;
  const who = format.list(parties.map(useNames(nameOf(meter.schema))));
  const general = producersSell(market) ? "my.price.members" : (`my.${side}.community` as const);
  return (
    <div class="my-offer">
      <p>
        <span>{who ? t(`my.${side}.party`, { who }) : t(general)}</span>{" "}
        {price && <b class="figures">{perKwh(price)}</b>}
      </p>
      {props.namesMeters && (
        <p class="hint">{t("my.meter", { meter: format.list(offer.meters) })}</p>
      )}
      {runs && <Runs zone={meter.zone} day={day} runs={runs} names={bandNames(market, offer)} />}
      {by_time && !runs && <Notice tone="info">{t("my.price.unknown")}</Notice>}
      {by_time && <p class="hint">{termsText(by_time)}</p>}
      {excise && <p class="hint">{t("my.price.excise", { price: perKwh(excise) })}</p>}
    </div>
  );
}

function feesText({ terms: { member_fee: fee, monthly_fee: monthly }, meters }: Market): string {
  return [
    ...(fee?.count && meters.used.length > 0 ? [t("my.price.fee", { price: perKwh(fee) })] : []),
    ...(monthly?.count ? [t("my.price.monthly", { amount: format.amount(monthly) })] : []),
    t("my.price.net"),
  ].join(" ");
}

export function PriceCard({ title, ...place }: Place & { title: string }) {
  const load = useLive(() => pricesOn(place), [place.meter, place.day]);
  const heading = ({ side, parties }: Offer) => `${side} ${parties}`;
  return (
    <Card title={title}>
      <Loaded load={load}>
        {({ market, offers }) => (
          <>
            {offers.length === 0 && <p>{t("my.price.none")}</p>}
            {offers.map((offer, at) => (
              <OfferPart
                key={at}
                {...place}
                market={market}
                offer={offer}
                namesMeters={offers.some((one) => one !== offer && heading(one) === heading(offer))}
              />
            ))}
            <p class="hint">{feesText(market)}</p>
          </>
        )}
      </Loaded>
    </Card>
  );
}
