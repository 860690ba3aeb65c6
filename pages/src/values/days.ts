/** Days, times and durations as people type them. What can be read in two ways is asked about. */
import { Duration, Time } from "concordat";
import * as format from "../shell/format";
import { language, languageNames, t, UserError } from "../shell/words";

const DAY_MS = 86_400_000;

export function dateOf(days: number): string {
  return new Date(days * DAY_MS).toISOString().slice(0, 10);
}

export function addDays(iso: string, days: number): string {
  return dateOf(Date.parse(iso) / DAY_MS + days);
}

function real(year: string, month: string | number, day: string): string[] {
  const iso = `${year}-${`${month}`.padStart(2, "0")}-${day.padStart(2, "0")}`;
  const exists = !Number.isNaN(Date.parse(iso)) && addDays(iso, 0) === iso;
  // 0026 is a mistake for 2026, but programs write the calendar's first day for "always".
  const isPlausible = !year.startsWith("0") || iso === "0001-01-01";
  return exists && isPlausible ? [iso] : [];
}

const bare = (text: string) => text.normalize("NFD").replace(/\p{M}/gu, "").toLowerCase();

/** In any language of the pages, which may have been changed since the field was filled. */
function monthsNamed(word: string): number[] {
  const all = Array.from({ length: 12 }, (_, index) => index + 1);
  const formats = languageNames().flatMap(([tag]) =>
    (["long", "short"] as const).map((month) => new Intl.DateTimeFormat(tag, { month })),
  );
  return all.filter((month) =>
    formats.some((one) => bare(one.format(new Date(2001, month - 1, 15))).startsWith(word)),
  );
}

function daysMeant(text: string): string[] {
  const [, year = "", month = "", day = ""] = /^(\d{4})[-/.](\d\d?)[-/.](\d\d?)$/.exec(text) ?? [];
  if (year) return real(year, month, day);
  const [, a = "", mark, b = "", c = ""] = /^(\d\d?)([-/. ]) ?(\d\d?)\2 ?(\d{4})$/.exec(text) ?? [];
  if (mark)
    return [...real(c, b, a), ...(language() === "en" && mark !== "." ? real(c, a, b) : [])];
  const words = text.replace(/(\d)(er|st|nd|rd|th)\b/, "$1").replace(/[.,]/g, " ");
  const inOrder = words.replace(/^([a-z]+) +(\d\d?) /, "$2 $1 ");
  const [, nth = "", name, of = ""] = /^(\d\d?) +([a-z]{3,}) +(\d{4})$/.exec(inOrder) ?? [];
  return name ? monthsNamed(name).flatMap((one) => real(of, one, nth)) : [];
}

/** "1.7.2026", "1er juillet 2026" as "2026-07-01". Throws UserError. */
export function typedDay(typed: string): string {
  const [one, other] = new Set(daysMeant(bare(typed).trim().replace(/\s+/g, " ")));
  if (one === undefined) throw new UserError(t("forms.day.bad"));
  if (other === undefined) return one;
  throw new UserError(t("forms.which", { one: format.day(one), other: format.day(other) }));
}

/** A day and a time on the reader's clock, or with its distance from UTC. */
export function typedTime(typed: string): Time {
  const CLOCK = /^(.+?)[ ,T]+([01]?\d|2[0-3])[:hu]([0-5]\d)(:[0-5]\d(?:\.\d{1,9})?)? ?(Z|[+-].+)?$/;
  const [, date, hour = "", minute, second = ":00", zone] = CLOCK.exec(typed.trim()) ?? [];
  if (date === undefined || (zone && !/^(Z|[+-]([01]\d|2[0-3]):[0-5]\d)$/.test(zone))) {
    throw new UserError(t("forms.time.bad"));
  }
  const face = `${typedDay(date)}T${hour.padStart(2, "0")}:${minute}${second}`;
  if (zone) return new Time(face + zone);
  const ms = new Time(`${face}Z`).getTime();
  const ahead = (at: number) => -new Date(at).getTimezoneOffset();
  const around = [...new Set([ahead(ms - DAY_MS), ahead(ms + DAY_MS)])];
  const [one, other] = around.filter((by) => ahead(ms - by * 60_000) === by).map(zoneOf);
  if (one === undefined) throw new UserError(t("forms.time.skipped"));
  if (other === undefined) return new Time(face + one);
  throw new UserError(t("forms.which", { one: `${typed} ${one}`, other: `${typed} ${other}` }));
}

/** On the reader's clock, where typedTime() reads that back exactly. */
export function writtenTime(time: Time): string {
  const offsets = [-DAY_MS, DAY_MS].map((ms) => new Date(time.getTime() + ms).getTimezoneOffset());
  if (offsets[0] !== offsets[1] || time.ns % 60_000_000_000n !== 0n) return `${time}`;
  const clock = time.toTimeString().slice(0, 5);
  return `${time.getDate()}.${time.getMonth() + 1}.${time.getFullYear()} ${clock}`;
}

function zoneOf(minutes: number): string {
  const face = new Date(Math.abs(minutes) * 60_000).toISOString().slice(11, 16);
  return `${minutes < 0 ? "-" : "+"}${face}`;
}

/** "1h30m", "1 h 30", "1:30", "90 min". A bare number does not say of what. */
export function typedDuration(typed: string): Duration {
  const text = typed
    .toLowerCase()
    .replace(/(?<=\D)\s+|\s+(?=\D)/g, "")
    .replace(/min/, "m");
  try {
    if (/[.,]\d{3}[hm](?!s)|,\d{3}s/.test(text)) throw new Error("it may be a thousand");
    return new Duration(text.replace(",", ".").replace(/^(\d+)[:hu]([0-5]\d)$/, "$1h$2m"));
  } catch {
    throw new UserError(t("forms.duration.bad"));
  }
}

export function writtenDuration({ ns }: Duration): string {
  const MINUTE = 60_000_000_000n;
  if (ns <= 0n || ns % MINUTE !== 0n) return `${new Duration(ns)}`;
  const [hours, minutes] = [ns / MINUTE / 60n, (ns / MINUTE) % 60n];
  return `${hours > 0n ? `${hours} h` : ""} ${minutes > 0n ? `${minutes} min` : ""}`.trim();
}
