/** A request is signed only while its dry run has all that the signer was shown. */
import type { Json, Request } from "concordat";
import { t, UserError } from "../shell/words";
import { changesOf } from "./money";
import { replacesSame } from "./replaced";
import { type Tried, trialOf } from "./trial";

const TIMESTAMP = /^\d{4}-\d\d-\d\dT/;

interface Shown {
  tried: Tried | undefined;
  /** The screen states values from rows and emits, in addition to the money that moves. */
  hasOwnWords: boolean;
  /** Replaces the dry run on the screen. */
  onChanged(): void;
}

/** Each dry run has its own time, and may have other serial numbers in keys and fields `no`. */
function valuesIn(value: Json): Json[] {
  if (typeof value === "string" && TIMESTAMP.test(value)) return [];
  if (typeof value !== "object" || value === null) return [value];
  const parts = Array.isArray(value)
    ? value.filter((item) => typeof item === "string" || typeof item === "object")
    : Object.entries(value).flatMap(([name, field]) => (name === "no" ? [] : [name, field]));
  return parts.flatMap(valuesIn);
}

function essenceOf({ told, each, balances }: Tried, hasOwnWords: boolean): string {
  const accepted = told?.end === "accepted" ? each : [];
  const moved = changesOf(accepted).map((one) => ({ ...one, amount: `${one.amount}` }));
  const stated = hasOwnWords ? accepted.flatMap(({ effects }) => valuesIn(effects)) : [];
  return JSON.stringify([moved, stated.map(String), balances]);
}

/** Tries the request again, which must still lack a signature. Throws UserError if it differs. */
export async function requireUnchanged(request: Request, shown: Shown): Promise<void> {
  const { tried, hasOwnWords } = shown;
  if (tried?.told === undefined) return; // she may not try it, and saw only its arguments
  const now = await trialOf(request, {});
  // Then nothing takes effect, and the ledger's answer tells her why.
  if (now.paused || (now.told && now.told.end !== "accepted")) return;
  const isSame = essenceOf(now, hasOwnWords) === essenceOf(tried, hasOwnWords);
  if (isSame && (await replacesSame(tried.each, now.each))) return;
  shown.onChanged();
  throw new UserError(t("outbox.changed"));
}
