/** A proposal in the reader's words: pages/words/proposals.tsv, which the command shares. */
import type { VotingRule } from "concordat/proto/proposals";
import * as format from "../shell/format";
import { institutionName } from "../shell/institution-names";
import { isWord, locale, t } from "../shell/words";
import { headingOf, type Motion, moment } from "./motion";

const UNITS = [
  ["day", 86_400],
  ["hour", 3600],
  ["minute", 60],
] as const;

/** In the largest unit that divides it. */
function durationText(seconds: number): string {
  const [unit, size] = UNITS.find(([, size]) => seconds % size === 0) ?? ["second", 1];
  const style = { style: "unit", unit, unitDisplay: "long" } as const;
  return new Intl.NumberFormat(locale(), style).format(seconds / size);
}

function firstText(keys: string[], values: Record<string, string> = {}): string | undefined {
  const key = keys.map((one) => `council.${one}`).find(isWord);
  return key && t(key, values);
}

/** Its arguments, as people would say them. */
export function spokenArguments({ args, names }: Motion): Record<string, string> {
  const spoken = { ...args, ...names };
  if (args.institution) spoken.institution = institutionName(args.institution);
  if (args.time) spoken.time = moment(BigInt(args.time) * 1_000_000_000n);
  if (args.grace) spoken.grace = durationText(Number(args.grace));
  if (args.until) spoken.until = format.day(args.until);
  if (args.line) spoken.line = args.line.replace(/^\s*measure\s+(\S+).*/s, "$1");
  if (args.positions) spoken.positions = args.positions.replaceAll(",", ", ");
  return spoken;
}

function actionSentence(motion: Motion, part: "do" | "then"): string | undefined {
  const { proposal, args } = motion;
  const key = `${part}.${proposal.action}`;
  const variants = Object.entries(args).flatMap(([name, value]) => [
    `${key}.${name}.${value}`,
    `${key}.${name}`,
  ]);
  const [, unit = "", step = ""] = /measure\s+(\S+)\s+to\s+([\d.]+)/.exec(args.line ?? "") ?? [];
  return firstText([...variants, key], {
    ...spokenArguments(motion),
    setting: firstText([`setting.${args.name}`]) ?? args.name ?? "",
    unit,
    step: step && format.number(step, { maximumFractionDigits: 18 }),
  });
}

export function deedOf(motion: Motion): string {
  if (headingOf(motion)?.replaces === "") return t("council.do.contract", motion.names);
  return actionSentence(motion, "do") ?? t("council.do.other", { action: motion.proposal.action });
}

/** Before and after, and what cannot be undone. */
export function consequenceOf(motion: Motion): string | undefined {
  const isNewService = headingOf(motion)?.replaces === "";
  return isNewService ? t("council.new_service") : actionSentence(motion, "then");
}

function daysInWords(days: number): string {
  const years = Math.floor(days / 365);
  const isWhole = years > 1 && days <= years * 366;
  return t(isWhole ? "council.years" : "council.days", { years, days: format.number(days) });
}

/** The ledger reads "00" as 0, so numbers are compared by value. */
function settingSentence(part: "to" | "now", name: string, written: string): string | undefined {
  const count = /^\d+$/.test(written) ? BigInt(written) : undefined;
  const key = count ?? written;
  let value = written;
  if (count !== undefined) {
    value = name.includes("_days") ? daysInWords(Number(count)) : format.number(count);
  }
  return firstText([`${part}.${name}.${key}`, `${part}.${name}`, `${part}.${key}`, part], {
    value,
  });
}

/** The proposed value and, until the proposal ends, today's. Undefined: none that the page knows. */
export function settingChangeOf({ proposal, args }: Motion): string | undefined {
  const { name = "", value = "" } = args;
  const after = proposal.action === "setting_change" && settingSentence("to", name, value);
  if (!after) return undefined;
  const { currentValue } = proposal;
  return currentValue ? `${after} ${settingSentence("now", name, currentValue)}` : after;
}

/** Nothing if the node does not state the rule. `waiting`: for another proposal. */
export function ruleSentences(rule: VotingRule | undefined, waiting = false): string[] {
  if (!rule?.needed) return [];
  const { needed, counted, required, notCounted, anyVeto, veto, earliestNs } = rule;
  return [
    required.length > 0
      ? t("council.rule.required", { institutions: format.list(required.map(institutionName)) })
      : t("council.rule.needed", { needed, counted }),
    notCounted && t("council.rule.not_counted", { institution: institutionName(notCounted) }),
    anyVeto && t("council.rule.any_veto"),
    veto && t("council.rule.veto", { institution: institutionName(veto) }),
    earliestNs > 0n
      ? t("council.rule.earliest", { time: moment(earliestNs) })
      : !waiting && t("council.rule.at_once"),
  ].flatMap((sentence) => sentence || []);
}
