/** Ends a visit whose key or token has ended, also on a page that asks for nothing. */
import { Refused } from "concordat";
import { site } from "../shell/site";
import {
  currentVisit,
  isKeyRefused,
  resume,
  signOut,
  storedVisitor,
  type Visit,
} from "../shell/visit";
import { t, UserError } from "../shell/words";

const EVERY_MS = 5000;

let asking: Visit | undefined;

async function ask(visit: Visit): Promise<void> {
  const end = (why?: unknown) => (visit === currentVisit() ? signOut(why) : undefined);
  if (site().staff) {
    const response = await fetch("health").catch(() => undefined);
    return response?.status === 401 ? end(new UserError(t("entry.proxy.ended"))) : undefined;
  }
  const kept = visit.signer && (await storedVisitor());
  if (visit.signer && !kept) return end(); // signed out in another tab, or expired
  if (kept && kept.party !== visit.party) return resume(); // and somebody else has signed in
  await (visit.signer ? visit.ledger.call("Health/Check") : visit.checkToken()).catch((error) => {
    if (isKeyRefused(error)) return end(error);
    const denied = !visit.signer && error instanceof Refused && error.reason === "DENIED";
    return denied ? end(new UserError(t("entry.token.unknown"))) : undefined;
  });
}

async function look(): Promise<void> {
  const visit = currentVisit();
  if (visit === undefined || visit === asking || document.hidden) return;
  asking = visit;
  await ask(visit).finally(() => {
    asking = undefined;
  });
}

export function guardVisits(): void {
  setInterval(look, EVERY_MS);
  document.addEventListener("visibilitychange", look);
}
