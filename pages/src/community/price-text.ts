/** Prices per kWh in words, be they fixed or by time. */
import { Amount } from "concordat";
import * as format from "../shell/format";
import { t } from "../shell/words";

type TimePrice = { prices: string; markup: Amount; lowest: Amount; highest: Amount };
/** With `by_time`, that applies instead of `price`. */
export type Price = { price?: Amount; by_time?: TimePrice };

/** Of `tariff`, `meter_price` or `pair_price`. A row without any price ends a price of its own. */
export type PriceRow = Price & { meter: string; who?: string; since: string };

/** As a table or an event has it. */
type ByTime = { prices: string } & Partial<
  Record<"markup" | "lowest" | "highest", Amount | string>
>;

/** Without the zeros at its end, but with cents. */
export function perKwh(price: Amount | string): string {
  const fraction = /\.(\d*?)0* /.exec(`${price}`)?.[1] ?? "";
  return format.amount(new Amount(`${price}`), { decimals: Math.max(fraction.length, 2) });
}

export function timePriceText({ prices: name, markup, lowest, highest }: ByTime): string {
  const unlessZero = (field: "markup" | "lowest_price", value?: Amount | string) =>
    value && new Amount(`${value}`).count !== 0n
      ? t(`community.value.${field}`, { value: perKwh(value) })
      : [];
  return [
    t("community.value.schedule", { value: name }),
    unlessZero("markup", markup),
    unlessZero("lowest_price", lowest),
    highest ? t("community.value.highest_price", { value: perKwh(highest) }) : [],
  ]
    .flat()
    .join(", ");
}

export function pairPriceText({ price, by_time }: { price?: Amount | string; by_time?: ByTime }) {
  if (by_time) return timePriceText(by_time);
  return price ? perKwh(price) : t("community.pairs.ended");
}
