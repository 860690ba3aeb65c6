/** Fills `{term}` in a contract's titles and reasons, as rules/explain/placeholders.c does. */
import { Amount } from "concordat";
import type { SchemaReply } from "concordat/proto/contracts";
import * as format from "./format";
import { t } from "./words";

/** After a value of 1. */
const SINGULARS = new Map(
  Object.entries({
    ...{ days: "day", weeks: "week", months: "month", years: "year" },
    ...{ jours: "jour", semaines: "semaine", ans: "an" },
    ...{ dagen: "dag", weken: "week", maanden: "maand" },
    ...{ Tage: "Tag", Tagen: "Tag", Wochen: "Woche", Monate: "Monat", Monaten: "Monat" },
    ...{ Jahre: "Jahr", Jahren: "Jahr" },
  }),
);

function shown(value: unknown): string {
  if (typeof value === "boolean") return t(value ? "forms.yes" : "forms.no");
  if (typeof value !== "string") return JSON.stringify(value);
  if (/^\d{4}-\d\d-\d\d$/.test(value)) return format.day(value);
  const [, whole, decimals = "", unit = ""] = /^(-?\d+)(?:\.(\d+))? (\S+)$/.exec(value) ?? [];
  if (whole === undefined) return value;
  const least = /^[A-Z]{3}/.test(unit) ? Math.min(decimals.length, 2) : 0;
  const needed = decimals.replace(/0+$/, "").length;
  return format.amount(new Amount(value), { decimals: Math.max(needed, least) });
}

/** With today's values. A parameter's is in the state, so it stays a placeholder. */
export function fillPlaceholders(text: string, schema: SchemaReply | undefined): string {
  return text.replace(/\{(\w+)\}(?: (\p{L}+))?/gu, (placeholder, name, word?: string) => {
    const day = Math.max(schema?.today ?? 0, schema?.contract?.effectiveDate ?? 0);
    const term = schema?.terms.find((one) => one.name === name && !one.parameter);
    const value = term?.values.findLast(({ fromOpt }) => (fromOpt.value ?? day) <= day);
    if (value === undefined) return placeholder;
    const filled = shown(JSON.parse(value.json));
    return word ? `${filled} ${(filled === "1" && SINGULARS.get(word)) || word}` : filled;
  });
}
