/** A member's prices, and what she has bought from whom (community_prices.rules). */
import { Amount } from "concordat";
import { current } from "../shell/cache";
import * as format from "../shell/format";
import { visit } from "../shell/visit";
import { termsOn } from "../view/functions";
import { Source } from "../view/source";
import { fromMwh } from "./curves";
import type { Meter, Side } from "./holdings";
import { metersReadIn } from "./metered";
import { nameOf, rowsIn } from "./shapes";

export type TimePrice = { prices: string; markup: Amount; lowest: Amount; highest: Amount };
/** With `by_time`, that applies instead of `price`. */
export type Price = { price?: Amount; by_time?: TimePrice };
type Dated = { meter: string; since: string };
/** `energy` is in mWh, and `weighted` adds up mWh times price. */
type Band = { energy: bigint; weighted: Amount };
type Supply = { who: string; meter: string; energy: Amount; bands: Band[] };

/** The rows that decide a member's prices in a month. */
export interface Market {
  party: string;
  /** The month's first day, whose prices apply to all of it. */
  first: string;
  terms: { seller?: string; energy_price?: Amount; member_fee?: Amount; monthly_fee?: Amount };
  /** Her meters that have readings. */
  meters: Record<Side, string[]>;
  /** Only her own rows: a producer does not read those of her buyers. */
  supply: Supply[];
  /** Of the producing meters that supply her. */
  holding: { meter: string; owner: string }[];
  tariff: (Dated & Price)[];
  meter_price: (Dated & Price)[];
  pair_price: (Dated & Price & { who: string })[];
  meter_tax: (Dated & { excise?: Amount })[];
  price_bands: { name: string; names: string[] }[];
}

const TERMS = ["seller", "energy_price", "member_fee", "monthly_fee"];

async function readMarket(meter: Meter, day: string): Promise<Market> {
  const { schema } = meter;
  const { ledger, party } = visit();
  const first = `${day.slice(0, 7)}-01`;
  // A month without readings yet goes on with the meters and sellers of the last one.
  const readMonth = (day < meter.last ? day : meter.last).slice(0, 7);
  const ofMeters = async <T>(table: string, names: string[]) =>
    names.length > 0 ? rowsIn<T>(schema, table, [], { where: { meter: names } }) : [];
  const [version, meters] = await Promise.all([
    ledger.schema(nameOf(schema), { legalDate: day }),
    metersReadIn(meter, readMonth),
  ]);
  const [terms, supply] = await Promise.all([
    termsOn(new Source(version), first, TERMS),
    rowsIn<Supply>(schema, "supply", [`${readMonth}-01`, party]),
  ]);
  const sellers = [...new Set([...supply.map((row) => row.meter), ...meters.made])];
  const [holding, tariff, meter_price, pair_price, meter_tax, price_bands] = await Promise.all([
    ofMeters<Market["holding"][0]>("holding", sellers),
    ofMeters<Market["tariff"][0]>("tariff", sellers),
    ofMeters<Market["meter_price"][0]>("meter_price", meters.used),
    ofMeters<Market["pair_price"][0]>("pair_price", sellers),
    ofMeters<Market["meter_tax"][0]>("meter_tax", sellers),
    rowsIn<Market["price_bands"][0]>(schema, "price_bands", [], { where: { period: first } }),
  ]);
  const rows = { supply, holding, tariff, meter_price, pair_price, meter_tax, price_bands };
  return { party, first, terms, meters, ...rows };
}

/** `day` selects the month, and the contract version whose terms apply. */
export function marketOn(meter: Meter, day: string): Promise<Market> {
  return current(["market", nameOf(meter.schema), day, meter.last], () => readMarket(meter, day));
}

export function perKwh(price: Amount | string): string {
  const [digits = ""] = `${price}`.split(" ");
  const figure = format.number(digits, { minimumFractionDigits: 2, maximumFractionDigits: 5 });
  return `${figure}\u00a0€/kWh`;
}

export const producersSell = ({ terms }: Market) => terms.seller === "producers";
const ownerOf = ({ holding }: Market, meter: string) =>
  holding.find((row) => row.meter === meter)?.owner ?? meter;

/** The rows are in key order, and so by date. */
function inForce<T extends Dated>(rows: T[], meter: string, first: string): T | undefined {
  return rows.findLast((row) => row.meter === meter && row.since <= first);
}

/** A row without a price ends a price of its own. */
function stated(row: Price | undefined): Price | undefined {
  if (row?.by_time) return { by_time: row.by_time };
  return row?.price && { price: row.price };
}

function pairPrice({ pair_price, first }: Market, meter: string, buyer: string) {
  const ofBuyer = pair_price.filter(({ who }) => who === buyer);
  return stated(inForce(ofBuyer, meter, first));
}

/** Undefined for another's meter once the producers no longer sell: her tariff is hidden then. */
function priceOf(market: Market, meter: string, buyer = ""): Price | undefined {
  const { first, meters, terms } = market;
  if (meters.used.includes(meter)) {
    return stated(inForce(market.meter_price, meter, first)) ?? { price: terms.energy_price };
  }
  const agreed = producersSell(market) ? pairPrice(market, meter, buyer) : undefined;
  return agreed ?? stated(inForce(market.tariff, meter, first));
}

/** A price at which she buys ("used") or sells ("made"). */
export interface Offer extends Price {
  side: Side;
  excise?: Amount;
  /** Empty: the community, or all of her buyers that have no price of their own. */
  parties: string[];
  meters: string[];
}

/** Those that differ only in their parties and meters are listed as one. */
export function offersIn(market: Market): Offer[] {
  const { party, first, meters } = market;
  const offers = new Map<string, Offer>();
  function add(side: Side, meter: string, other?: string): void {
    const price = priceOf(market, meter, side === "used" ? party : other);
    if (price === undefined) return;
    const taxed = producersSell(market) ? inForce(market.meter_tax, meter, first) : undefined;
    const terms = { side, ...price, excise: taxed?.excise?.count ? taxed.excise : undefined };
    const key = JSON.stringify([terms, other === undefined]);
    const offer = offers.get(key) ?? { ...terms, parties: [], meters: [] };
    if (other !== undefined && !offer.parties.includes(other)) offer.parties.push(other);
    if (!offer.meters.includes(meter)) offer.meters.push(meter);
    offers.set(key, offer);
  }
  if (producersSell(market)) {
    for (const { meter, owner } of market.holding) if (owner !== party) add("used", meter, owner);
  } else {
    for (const meter of meters.used) add("used", meter);
  }
  for (const meter of meters.made) add("made", meter);
  for (const { meter, who } of producersSell(market) ? market.pair_price : []) {
    if (meters.made.includes(meter) && pairPrice(market, meter, who)) add("made", meter, who);
  }
  return [...offers.values()];
}

export type DayPrices = { prices: Amount[]; bands: bigint[] };

/** Quarter-hours `from` to before `to`, counted from midnight. */
export type PriceRun = { from: number; to: number; band: number; price: Amount };

/** Her price through a day: the schedule's plus the markup, within the limits. */
export function runsOf({ markup, lowest, highest }: TimePrice, day: DayPrices): PriceRun[] {
  const prices = day.prices.map((listed) => {
    const raised = listed.add(markup);
    return raised.compare(lowest) < 0 ? lowest : raised.compare(highest) > 0 ? highest : raised;
  });
  return runsIn({ ...day, prices });
}

export function runsIn(day: DayPrices): PriceRun[] {
  const runs: PriceRun[] = [];
  for (const [slot, price] of day.prices.entries()) {
    const [band, last] = [Number(day.bands[slot]), runs.at(-1)];
    if (last?.band === band && last.price.equals(price)) last.to++;
    else runs.push({ from: slot, to: slot + 1, band, price });
  }
  return runs;
}

export function bandNames({ price_bands }: Market, price: Price | undefined): string[] {
  return price_bands.find(({ name }) => name === price?.by_time?.prices)?.names ?? [];
}

/** A month's energy between her and one other party. */
export interface Trade {
  side: Side;
  /** Absent: the community. Herself: from her own producing meters, which is not billed. */
  party?: string;
  energy: Amount;
  bands: Map<string, Band>;
}

/** Largest first. Where the community sells, only prices by time have any. */
export function tradesIn(market: Market): Trade[] {
  const trades = new Map<string, Trade>();
  for (const { who, meter, energy, bands } of market.supply.filter(
    (row) => row.energy.count > 0n,
  )) {
    const side = producersSell(market) || market.meters.used.includes(meter) ? "used" : "made";
    const party = producersSell(market) ? ownerOf(market, meter) : undefined;
    const key = `${side} ${party}`;
    const trade: Trade = trades.get(key) ?? { side, party, energy: fromMwh(0n), bands: new Map() };
    const names = bandNames(market, priceOf(market, meter, who));
    for (const [at, band] of party === market.party ? [] : bands.entries()) {
      const name = names[at] ?? `${at + 1}`;
      const { energy = 0n, weighted = "0 EUR/kWh" } = trade.bands.get(name) ?? {};
      const sum = { energy: band.energy + energy, weighted: band.weighted.add(weighted) };
      if (sum.energy > 0n) trade.bands.set(name, sum);
    }
    trades.set(key, { ...trade, energy: trade.energy.add(energy) });
  }
  return [...trades.values()].sort((a, b) => b.energy.compare(a.energy));
}

/** Rounded half up, as on the invoice's line. */
export function averageOf({ energy, weighted }: Band): Amount {
  const count = (2n * weighted.count + energy) / (2n * energy);
  return new Amount(count, weighted.decimals, weighted.unit);
}
