/** What a contract's names are called: by its presentation file, else by pages/words, else as is. */

import {
  type SchemaEvent,
  type SchemaReply,
  SchemaSigners_Kind as Signed,
} from "concordat/proto/contracts";
import { contractLabel, phraseOf } from "../shell/presentation";
import { visit } from "../shell/visit";
import { isWord, t } from "../shell/words";

export interface Where {
  contract: string;
  event: string;
}

export function firstLabel(contract: string, keys: string[]): string | undefined {
  return keys.map((key) => contractLabel(contract, key)).find(Boolean);
}

/** pages/words has common argument names and the ledger's own actions. */
function common(...keys: string[]): string | undefined {
  const key = keys.find(isWord);
  return key && t(key);
}

export function readable(name: string): string {
  return name.replace(/_/g, " ").replace(/^./, (letter) => letter.toUpperCase());
}

const keysOf = (event: string, name: string) => [`arg.${event}.${name}`, `arg.${name}`];

export function labelOf({ contract, event }: Where, name: string): string {
  const own = firstLabel(contract, keysOf(event, name));
  return own ?? common(...keysOf(`${contract}.${event}`, name)) ?? readable(name);
}

/** That of the label in use: the hint of a more general one may speak of something else. */
export function hintOf({ contract, event }: Where, name: string): string | undefined {
  const key = keysOf(event, name).find((one) => contractLabel(contract, one));
  return contractLabel(contract, `${key ?? `arg.${name}`}.hint`);
}

export function choiceOf(contract: string, name: string, word: string): string {
  return firstLabel(contract, [`choice.${name}.${word}`, `choice.${word}`]) ?? readable(word);
}

export function titleOf({ contract, event }: Where): string {
  return (
    contractLabel(contract, `event.${event}`) ??
    common(`event.${contract}.${event}`) ??
    readable(event)
  );
}

export function postingTitle(contract: string, clause: string): string | undefined {
  return contractLabel(contract, `posting.${clause}`);
}

/** Its label, or else the title of its clause. */
export function postingReason({ contract, events }: SchemaReply, clause: string): string {
  const title = events
    .flatMap(({ clauses }) => clauses)
    .find((one) => one.number === clause)?.title;
  return postingTitle(contract?.name ?? "", clause) ?? phraseOf(contract?.name, title ?? clause);
}

export function maySign({ signers }: SchemaEvent): boolean {
  if (signers?.kind === Signed.ANYONE) return true;
  return signers?.kind === Signed.PARTIES && signers.parties.includes(visit().party);
}

/** An import records this reason, in English (apps/energy/invoice/journal.h). */
const MEMBER_LIST_REASON = "member list";

export function adjustmentReason(recorded: string): string {
  return recorded === MEMBER_LIST_REASON ? t("my.why.member_list") : recorded;
}
