/** A meter's days and prices in words. */
import { shortDay } from "../jobs/parts";
import { t } from "../shell/words";
import { addDays } from "../values/days";
import { consumerPriceText } from "./changes";
import { ALWAYS, applyingFrom, firstDayOf, type Member, NEVER, takesPart } from "./contract";
import { type Price, type PriceRow, perKwh, timePriceText } from "./price-text";

/** `tariffs` are in the order of their days. */
export type Priced = Member & { tariffs: PriceRow[] };

export function priceOn({ tariffs }: Priced, day: string): Price {
  return tariffs.findLast(({ since }) => since <= day) ?? {};
}

export function priceText({ side }: Member, { price, by_time }: Price): string {
  if (by_time) return timePriceText(by_time);
  return side === "made" && price ? perKwh(price) : consumerPriceText(price);
}

type Dated = { since: string; text: string };

/** Of values in the order of their days: today's, and below it the later and the earlier ones. */
export function Timeline({ all, today }: { all: Dated[]; today: string }) {
  const changes = all.filter(({ text }, at) => text !== all[at - 1]?.text);
  const begun = changes.filter(({ since }) => since <= today);
  const later = changes
    .slice(begun.length)
    .map(({ since, text }) => t("community.from", { what: text, day: shortDay(since) }));
  const earlier = begun
    .slice(1)
    .map(({ since }, at) =>
      t("community.until", { what: begun[at]?.text ?? "", day: shortDay(addDays(since, -1)) }),
    );
  const first = begun[0]?.since ?? ALWAYS;
  const isOnly = begun.length === 1 && !isAlways(first);
  const start = isOnly ? [t("community.since", { day: shortDay(first) })] : [];
  return (
    <>
      <div>{begun.at(-1)?.text}</div>
      {[...start, ...later, ...earlier.reverse()].map((text) => (
        <div key={text} class="hint">
          {text}
        </div>
      ))}
    </>
  );
}

/** Its prices since its first day. `usual` replaces the text for a time without an own one. */
export function pricesOf(meter: Priced, today: string, usual?: string): Dated[] {
  // Without a first day, a past own price may well have begun with the contract.
  const isOwnFromStart = isAlways(firstDayOf(meter)) && (meter.tariffs[0]?.since ?? NEVER) <= today;
  // A producer's first price is a tariff like the later ones.
  const hasFirst = meter.side === "used" && !isOwnFromStart;
  const rows: (Price & { since: string })[] = [
    ...(hasFirst ? [{ since: ALWAYS }] : []),
    ...meter.tariffs,
  ];
  const textOf = (row: Price) =>
    usual && !row.price && !row.by_time ? usual : priceText(meter, row);
  const texts = rows.map((row) => ({ since: row.since, text: textOf(row) }));
  return applyingFrom(texts, firstDayOf(meter));
}

/** A correction cannot name the calendar's first day, so it names the second. */
const isAlways = (day: string) => day.startsWith(ALWAYS.slice(0, 4));

/** Its last day, unless it takes part without an end. */
export function lastDayOf({ presence }: Member): string | undefined {
  const last = presence.at(-1);
  return last && !last.inside && !isAlways(last.since) ? addDays(last.since, -1) : undefined;
}

export function presenceText(member: Member, today: string): string {
  const inside = takesPart(member, today);
  const next = member.presence.find((one) => one.since > today && one.inside !== inside);
  const last = member.presence.findLast(({ since }) => since <= today);
  const before = (since: string) => ({ day: shortDay(addDays(since, -1)) });
  if (next?.inside) return t("community.joins", { day: shortDay(next.since) });
  if (next) return t("community.leaves", before(next.since));
  if (last === undefined || isAlways(last.since)) {
    return t(inside ? "community.inside" : "community.change.none");
  }
  if (inside) return t("community.since", { day: shortDay(last.since) });
  return t("community.has_left", before(last.since));
}

/** Each span in which it takes part. An open end has no day. */
export function spansOf({ presence }: Member) {
  return presence.flatMap(({ since, inside }, at) => {
    const end = presence[at + 1]?.since;
    const span = { first: isAlways(since) ? undefined : since, last: end && addDays(end, -1) };
    return inside ? [span] : [];
  });
}

export function spansText(member: Member): string[] {
  return spansOf(member).map(({ first, last }) => {
    if (first && last) return `${shortDay(first)} – ${shortDay(last)}`;
    if (last) return t("community.leaves", { day: shortDay(last) });
    return first ? t("community.joins", { day: shortDay(first) }) : t("community.inside");
  });
}
