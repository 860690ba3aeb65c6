/** The contract counts minutes, and ends a period before a day; people think of hours and last days. */

import * as format from "../shell/format";
import { t, UserError } from "../shell/words";
import { type Codec, dayCodec } from "../values/codecs";
import { addDays, typedDay } from "../values/days";
import { monthOf, nextMonth } from "./months";

export function hours(minutes: bigint): string {
  return `${minutes / 60n}:${`${minutes % 60n}`.padStart(2, "0")}`;
}

/** For sentences, where "12:00" would read as a time of day. */
export function spelled(minutes: bigint): string {
  const part = (count: bigint, unit: string) =>
    format.number(count, { style: "unit", unit, unitDisplay: "long" });
  const whole = part(minutes / 60n, "hour");
  return minutes % 60n === 0n ? whole : `${whole} ${part(minutes % 60n, "minute")}`;
}

/** "4", "4,5", "4:30", "4 h 30". To some "4,30" is half past, and to others 4:18. */
export function typedMinutes(typed: string): bigint {
  // The first number is hours, so "20 min" and "0 20" must not match.
  const text = typed
    .toLowerCase()
    .replace(/(?<!\d)\s+|\s+(?!\s*\d)/g, "")
    .replace(/([:hu]\d\d)min$/, "$1");
  const [, whole, mark, rest = ""] = /^(\d{1,3})(?:([:hu.,])(\d\d?)?)?[hu]?$/.exec(text) ?? [];
  if (whole === undefined) throw new UserError(t("care.hours.bad"));
  const readings = new Set<bigint>();
  if (rest === "" || /^[0-5]\d$/.test(rest)) readings.add(BigInt(rest));
  const hundredths = BigInt(rest.padEnd(2, "0"));
  if (mark === "." || mark === ",") {
    if (hundredths % 5n !== 0n) throw new UserError(t("care.hours.bad"));
    readings.add((hundredths * 60n) / 100n);
  }
  const [one, other] = [...readings].map((minutes) => BigInt(whole) * 60n + minutes);
  if (one === undefined) throw new UserError(t("care.hours.bad"));
  if (other === undefined) return one;
  throw new UserError(t("forms.which", { one: hours(other), other: hours(one) }));
}

export function hoursCodec(label = t("care.field.hours")): Codec {
  const write = (minutes: unknown) => hours(minutes as bigint);
  return { read: typedMinutes, write, label, hint: t("care.hours.hint") };
}

export function lastDayCodec(): Codec {
  const write = (before: unknown) => format.day(addDays(`${before}`, -1));
  return {
    ...dayCodec(),
    read: (text) => addDays(typedDay(text), 1),
    write,
    label: t("care.field.last_day"),
  };
}

export function period(from: string, before: string): string {
  if (from === monthOf(from) && before === nextMonth(from)) return format.month(from);
  const style = { dateStyle: "medium" } as const;
  return `${format.day(from, style)} – ${format.day(addDays(before, -1), style)}`;
}
