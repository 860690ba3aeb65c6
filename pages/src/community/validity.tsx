/** A dated value applies only until the next one that is recorded: which one is that? */
import type { Amount } from "concordat";
import type { Values } from "../forms/draft";
import { shortDay } from "../jobs/parts";
import { Loaded, useLoad } from "../shell/load";
import { t } from "../shell/words";
import { addDays } from "../values/days";
import { consumerPriceText, rateText } from "./changes";
import { CloseAgain } from "./close-again";
import { type Community, NEVER, rowsOf } from "./contract";
import { type PriceRow, pairPriceText, timePriceText } from "./price-text";
import { TERMS, termEntries } from "./prices";
import { taxText } from "./term-events";

/** `label` tells the values of one event apart. */
type Entry = { since: string; text: string; label?: string };
type Tax = { rate?: Amount; exemption?: string; excise?: Amount };
type Vat = { rate: Amount; reverse: boolean; general?: boolean };

function vatText({ rate, reverse, general }: Vat): string {
  const own = reverse ? "reverse_charge" : `${rate}`;
  return t("community.change.vat", { rate: rateText(general ? null : own) });
}

const ownPriceText = ({ price, by_time }: PriceRow) =>
  by_time ? timePriceText(by_time) : consumerPriceText(price);

/** The recorded entries of each value that the event sets. */
async function seriesOf(of: Community, event: string, args: Values): Promise<Entry[][]> {
  async function entries<Row>(table: string, keys: string[], textOf: (row: Row) => string) {
    const prefix = keys.map((name) => `${args[name]}`);
    const rows = await rowsOf<Row & { since: string }>(of, table, prefix);
    return rows.map((row) => ({ since: row.since, text: textOf(row) }));
  }
  switch (event) {
    case "set_key":
    case "withdraw_key":
      return [await entries("allocation_key", [], () => t("community.valid.key"))];
    case "set_meter_tax":
      return [await entries<Tax>("meter_tax", ["meter"], (tax) => taxText(tax, tax.exemption))];
    case "set_vat":
      return [await entries("taxation", ["who", "side"], vatText)];
    case "set_meter_price":
      return [await entries("meter_price", ["meter"], ownPriceText)];
    case "correct_price":
    case "set_pair_price":
    case "set_time_price": {
      if (args.who) return [await entries<PriceRow>("pair_price", ["meter", "who"], pairPriceText)];
      // Every producing meter has a tariff, and no other.
      const tariffs = await entries<PriceRow>("tariff", ["meter"], pairPriceText);
      return tariffs.length > 0 ? [tariffs] : seriesOf(of, "set_meter_price", args);
    }
    default: {
      const given = Object.entries(TERMS).filter(([name]) => args[name] !== undefined);
      return Promise.all(given.map(([, term]) => termEntries(of, term)));
    }
  }
}

type Props = { of: Community; event: string; args: Values };

/** For each value that the event sets, the entry that ends it, if any. */
function useSuccessors({ of, event, args }: Props) {
  return useLoad(async () => {
    const series = await seriesOf(of, event, args);
    return series.map((entries) => entries.find(({ since }) => since > `${args.since}`));
  }, [of.name, event, args]);
}

export function Validity(props: Props) {
  function show(successors: (Entry | undefined)[]) {
    const ends = successors.filter((next) => next !== undefined);
    if (ends.length === 0) return <p>{t("community.valid.open")}</p>;
    return ends.map(({ since, text, label }) => (
      <p key={label}>
        {label && <b>{label}. </b>}
        {t("community.valid.until", {
          last: shortDay(addDays(since, -1)),
          day: shortDay(since),
          next: text,
        })}
      </p>
    ));
  }
  return <Loaded load={useSuccessors(props)}>{show}</Loaded>;
}

/** The billed periods in which the event's values apply. */
export function CloseWhileValid(props: Props) {
  function show(successors: (Entry | undefined)[]) {
    const ends = successors.map((next) => next?.since ?? NEVER).sort();
    return <CloseAgain of={props.of} since={`${props.args.since}`} until={ends.at(-1)} />;
  }
  return <Loaded load={useSuccessors(props)}>{show}</Loaded>;
}
