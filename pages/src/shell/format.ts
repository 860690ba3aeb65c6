/** Figures and dates as people read and type them. Amounts never pass through a float. */
import { Amount } from "concordat";
import { unitSymbol } from "./units";
import { locale, t, UserError } from "./words";

const made = new Map<string, Intl.NumberFormat | Intl.DateTimeFormat>();

/** Making a format takes a thousand times as long as using it. */
function formatOf<T extends Intl.NumberFormat | Intl.DateTimeFormat, O>(
  Kind: new (locale: string, options: O) => T,
  options: O,
): T {
  const key = JSON.stringify([Kind.name, locale(), options]);
  if (!made.has(key)) made.set(key, new Kind(locale(), options));
  return made.get(key) as T;
}

export function number(value: number | bigint | string, options: Intl.NumberFormatOptions = {}) {
  return formatOf(Intl.NumberFormat, options).format(value as number);
}

/** All its digits, unless `decimals` rounds it for the eye. */
export function amount(value: Amount, shown: { decimals?: number; signed?: boolean } = {}): string {
  // A settings file may give an hourly rate as 22.1, and a contract's text a fee as 7.5.
  const needsCents = value.unit === "EUR/h" || (value.unit === "EUR" && value.decimals > 0);
  const decimals = shown.decimals ?? Math.max(value.decimals, needsCents ? 2 : 0);
  const [digits = ""] = `${value}`.split(" ");
  const options: Intl.NumberFormatOptions = {
    minimumFractionDigits: decimals,
    maximumFractionDigits: decimals,
    signDisplay: shown.signed ? "exceptZero" : "auto",
  };
  return value.unit === "EUR"
    ? number(digits, { ...options, style: "currency", currency: "EUR" })
    : `${number(digits, options)}\u00a0${unitSymbol(value.unit)}`;
}

/** Wh as kWh. */
export function energy(value: Amount, decimals = 1): string {
  if (value.unit !== "Wh") return amount(value, { decimals });
  return amount(new Amount(value.count, value.decimals + 3, "kWh"), { decimals });
}

/** Intl writes "1 janvier", where French and the PDFs have "1er janvier". */
function written(moment: Date, options: Intl.DateTimeFormatOptions): string {
  const spellsMonth = options.dateStyle === "long" || options.month === "long";
  const text = formatOf(Intl.DateTimeFormat, options).format(moment);
  return spellsMonth && locale().startsWith("fr") ? text.replace(/(?<=^|\s)1(?=\s)/, "1er") : text;
}

/** "2026-07-01" */
export function day(iso: string, options: Intl.DateTimeFormatOptions = { dateStyle: "long" }) {
  return written(new Date(`${iso}T00:00:00Z`), { ...options, timeZone: "UTC" });
}

/** "2026-07", or a day of it. */
export function month(iso: string): string {
  return day(`${iso.slice(0, 7)}-01`, { year: "numeric", month: "long" });
}

export function time(
  moment: Date,
  options: Intl.DateTimeFormatOptions = { dateStyle: "long", timeStyle: "short" },
): string {
  return written(moment, options);
}

export function list(items: readonly string[]): string {
  return new Intl.ListFormat(locale()).format(items);
}

const PLAIN = /^(\d+)(?:[.,](\d+))?$/;
const GROUPED = /^([1-9]\d{0,2}([ .,'’])\d{3}(?:\2\d{3})*)(?:(?!\2)[.,](\d+))?$/;

/** "1 250,5" as "1250.5". Throws UserError: "1.250" is a thousand to some, and one to others. */
export function typedNumber(typed: string, decimals: number, digitsMax = 15): string {
  const text = typed.trim().replace(/\s+/g, " ");
  const sign = /^[-−]/.test(text) ? "-" : "";
  const digits = text.replace(/^[-−+] ?/, "");
  const [plain, grouped] = [PLAIN.exec(digits), GROUPED.exec(digits)];
  const point = number(0.5).charAt(1);
  if (plain && grouped && decimals > 0) {
    const short = `${plain[1]}${point}${plain[2]}`.replace(/\D?0*$/, "");
    const fraction = /\D\d{3}$/.test(short) ? `${short}0` : short;
    throw new UserError(t("number.ambiguous", { whole: `${plain[1]}${plain[2]}`, fraction }));
  }
  const whole = grouped?.[1]?.replace(/\D/g, "") ?? plain?.[1];
  const fraction = ((grouped ? grouped[3] : plain?.[2]) ?? "").replace(/0+$/, "");
  if (whole === undefined || whole.length > digitsMax) {
    throw new UserError(t("number.bad", { example: decimals > 0 ? `12${point}5` : "12" }));
  }
  if (fraction !== "" && decimals === 0) throw new UserError(t("number.not_whole"));
  if (fraction.length > decimals) throw new UserError(t("number.too_fine", { count: decimals }));
  return `${sign}${BigInt(whole)}${decimals > 0 ? `.${fraction.padEnd(decimals, "0")}` : ""}`;
}
