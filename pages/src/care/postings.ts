/** Titles for a caregiver's account: whose care a posting pays. */
import type { Json } from "concordat";
import { knownName, partyName } from "../shell/names";
import { isKindOf } from "../shell/presentation";
import { visit } from "../shell/visit";
import { t, type Word } from "../shell/words";
import { period, spelled } from "./durations";

type Credit = { holder: string; from: string; before: string; minutes: number | bigint };

const TITLES: Record<string, Word> = {
  confirm: "care.posting.review",
  confirm_correction: "care.posting.corrected",
};

/** Returns a function, so that the title follows a change of language. */
export async function careTitle(contract: string, position: bigint) {
  if (!isKindOf("care", contract)) return undefined;
  const { effects, outcome } = await visit().ledger.explain(position);
  const row = (effects as Json[][]).find(
    ([kind, , table]) => kind === "put" && table === "credit",
  )?.[4];
  if (row === undefined) return undefined;
  const { holder, from, before, minutes } = row as Credit;
  await partyName(contract, holder);
  return () =>
    t(TITLES[outcome.action] ?? "care.posting", {
      holder: knownName(holder, contract),
      period: period(from, before),
      hours: spelled(BigInt(minutes)),
    });
}
