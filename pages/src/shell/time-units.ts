/** A whole number has the unit in its term's name, as in the reading version: `days_to_pay`. */
import { locale } from "./words";

const UNITS = ["year", "month", "week", "day", "hour", "minute", "second"];

function formatFor(name: string): Intl.NumberFormat | undefined {
  const unit = UNITS.find((one) => name.split(/[._]/).includes(`${one}s`));
  if (unit === undefined) return undefined;
  return new Intl.NumberFormat(locale(), { style: "unit", unit, unitDisplay: "long" });
}

/** "4 weeks", or the digits alone if the name has no unit. */
export const countText = (name: string, digits: string): string =>
  formatFor(name)?.format(BigInt(digits)) ?? digits;

/** "weeks" */
export const unitOfCount = (name: string): string | undefined =>
  formatFor(name)
    ?.formatToParts(2)
    .find(({ type }) => type === "unit")?.value;
