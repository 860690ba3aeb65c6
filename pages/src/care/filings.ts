/**
 * What was filed from this browser, as long as it may have to be filed again. A filing that is turned
 * away leaves no row, and a representative does not see the lines of a claim.
 */
import { Amount } from "concordat";
import type { Values } from "../forms/draft";
import type { RequestName } from "../shell/receipt";
import { site } from "../shell/site";
import { forget, keep, recall, recallAll } from "../shell/store";
import { visit } from "../shell/visit";
import { type Claim, numbersOf } from "./books";

export interface Filing {
  id: string;
  holder: string;
  args: Values & {
    agreement_id: string;
    since: string;
    before: string;
    handed_over: string;
    lines: { day: string; minutes: bigint; rate: string; care: string }[];
  };
  /** If it was turned away: why, and by which record. */
  refusal?: { text: string; position: bigint; request?: RequestName };
}

const prefix = () => `care/${site().profile.ledger_id}/${visit().party}/filed/`;

export function keepFiling(holder: string, given: Values, refusal?: Filing["refusal"]) {
  const args = given as Filing["args"];
  const lines = args.lines.map((line) => ({ ...line, rate: `${line.rate}` }));
  const id = `${args.agreement_id}/${args.no}/${args.attempt}`;
  return keep(prefix() + id, { id, holder, args: { ...args, lines }, refusal });
}

export const recallFiling = (id: string) => recall<Filing>(prefix() + id);
export const forgetFiling = (id: string) => forget(prefix() + id);

/** Whether `other` is a later attempt at the same claim. */
export function follows(other: string, id: string): boolean {
  const stem = (text: string) => text.replace(/[^/]*$/, "");
  return stem(other) === stem(id) && numbersOf(other).attempt > numbersOf(id).attempt;
}

/** Those that were turned away and not filed again. What is settled is forgotten. */
export async function turnedAway(claims: Claim[]): Promise<Filing[]> {
  const all = await recallAll<Filing>(prefix());
  const isSettled = ({ id, refusal }: Filing) =>
    [...claims, ...all].some((other) => follows(other.id, id)) ||
    claims.some((it) => it.id === id && (refusal || /^(approved|revised)/.test(it.status)));
  await Promise.all(all.filter(isSettled).map(({ id }) => forgetFiling(id)));
  return all.filter((filing) => filing.refusal && !isSettled(filing));
}

/** Rounded once, as the contract does. */
export function claimedBy({ args }: Filing): Amount {
  const each = args.lines.map(({ minutes, rate }) => minutes * new Amount(rate).count);
  return new Amount((each.reduce((a, b) => a + b, 0n) + 30n) / 60n, 2, "EUR");
}
