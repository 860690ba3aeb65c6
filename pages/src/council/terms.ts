/** A changed term as sentences: what changes, from what to what, and when. */
import { Amount } from "concordat";
import type { SchemaReply } from "concordat/proto/contracts";
import * as format from "../shell/format";
import { countText } from "../shell/time-units";
import { t } from "../shell/words";
import { showAmount } from "../values/codecs";
import { firstLabel, readable } from "../values/labels";

/** Literals by their first day, in order; the first has none. */
type Schedule = { from: string; literal: string }[];

const LITERAL = String.raw`"[^"\\]*"|true|false|-?\d+(?:\.\d+)?(?: (?!from)[A-Za-z/]+)?`;
const ENTRY = String.raw`(${LITERAL})(?: from (\d{4}-\d\d-\d\d))?`;
const TERM = new RegExp(String.raw`^term (\w+): ([^=]+) = (${ENTRY}(?:, ${ENTRY})*)$`);

/** Undefined unless the lines are one whole declaration with plain values. */
function parseTerm(lines: string[]) {
  const code = lines.map((line) => line.replace(/("[^"]*")|\/\/.*/g, "$1")).join(" ");
  const [, name, type, values = ""] = TERM.exec(code.replace(/\s+/g, " ").trim()) ?? [];
  const entries = values.matchAll(new RegExp(ENTRY, "g"));
  const schedule: Schedule = Array.from(entries, ([, literal = "", from = ""]) => ({
    from,
    literal,
  }));
  return name === undefined ? undefined : { name, type, schedule };
}

export function termLabel({ contract }: SchemaReply, name: string): string {
  return firstLabel(contract?.name ?? "", [`terms.${name}`]) ?? readable(name);
}

function showLiteral(schema: SchemaReply, name: string, literal: string): string {
  if (literal === "true" || literal === "false")
    return t(literal === "true" ? "forms.yes" : "forms.no");
  if (/^-?\d+$/.test(literal)) return countText(name, literal);
  if (!literal.startsWith('"')) {
    return literal.includes(" ") ? showAmount(schema, new Amount(literal)) : literal;
  }
  const word = literal.slice(1, -1);
  const label = firstLabel(schema.contract?.name ?? "", [
    `choice.${name}.${word}`,
    `choice.${word}`,
  ]);
  return t("council.term.word", { word: label ?? word });
}

/** From a difference of "- old" and "+ new" lines. None if they would not say everything. */
export function termSentences(schema: SchemaReply, lines: string[], effective: string): string[] {
  const [old, next] = ["-", "+"].map((sign) =>
    parseTerm(lines.filter((line) => line.startsWith(sign)).map((line) => line.slice(2))),
  );
  if (!old || !next || old.name !== next.name || old.type !== next.type) return [];
  const on = (schedule: Schedule, day: string) =>
    showLiteral(schema, old.name, schedule.findLast(({ from }) => from <= day)?.literal ?? '""');
  const days = [
    ...new Set([effective, ...[...old.schedule, ...next.schedule].map(({ from }) => from)]),
  ];
  const changes = days.sort().map((day) => ({
    day,
    before: on(old.schedule, day),
    after: on(next.schedule, day),
  }));
  const differs = ({ before, after }: (typeof changes)[number]) => before !== after;
  const coming = changes.filter(({ day }) => day >= effective);
  const changed = coming.slice(Math.max(coming.findIndex(differs), 0));
  // A change that ends again, or that rewrites a dated past, needs its source.
  const rewrites = days.length > 2 && changes.some((one) => one.day < effective && differs(one));
  if (rewrites || !changed.every(differs)) return [];
  const term = termLabel(schema, old.name);
  return changed.map((one) => t("council.term", { ...one, term, day: format.day(one.day) }));
}
