/** A request is signed only while its dry run has the amounts that the signer was shown. */
import type { Json, Request } from "concordat";
import { t, UserError } from "../shell/words";
import { changesOf } from "./money";
import { type Tried, trialOf } from "./trial";

const AMOUNT = /^-?\d+(\.\d+)? \S+$/;

interface Shown {
  tried: Tried | undefined;
  /** The screen states amounts from rows and emits, in addition to the money that moves. */
  hasOwnWords: boolean;
  /** Replaces the dry run on the screen. */
  onChanged(): void;
}

function amountsIn(value: Json): string[] {
  if (typeof value === "string") return AMOUNT.test(value) ? [value] : [];
  if (typeof value !== "object" || value === null) return [];
  return Object.values(value).flatMap(amountsIn);
}

/** Only amounts count: each dry run has its own time, and may have other serial numbers. */
function amountsOf({ told, each, balances }: Tried, hasOwnWords: boolean): string {
  const accepted = told?.end === "accepted" ? each : [];
  const moved = changesOf(accepted).map((one) => ({ ...one, amount: `${one.amount}` }));
  const stated = hasOwnWords ? accepted.flatMap(({ effects }) => amountsIn(effects)) : [];
  return JSON.stringify([moved, stated, balances]);
}

/** Tries the request again, which must still lack a signature. Throws UserError if it differs. */
export async function requireUnchanged(request: Request, shown: Shown): Promise<void> {
  const { tried, hasOwnWords } = shown;
  if (tried?.told === undefined) return; // she may not try it, and saw only its arguments
  const now = await trialOf(request, {});
  // Then no amount is recorded, and the ledger's answer tells her why.
  if (now.paused || (now.told && now.told.end !== "accepted")) return;
  if (amountsOf(now, hasOwnWords) === amountsOf(tried, hasOwnWords)) return;
  shown.onChanged();
  throw new UserError(t("outbox.changed"));
}
