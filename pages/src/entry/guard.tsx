/** Ends a visit that is idle, or whose key or token has ended, also on a page that asks for nothing. */
import { Refused } from "concordat";
import { useEffect, useState } from "preact/hooks";
import { idleMs, noteActivity } from "../shell/activity";
import { Notice } from "../shell/layout";
import { site } from "../shell/site";
import {
  currentVisit,
  isKeyRefused,
  resume,
  signOut,
  storedVisitor,
  type Visit,
} from "../shell/visit";
import { wholeSite } from "../shell/whole-site";
import { t, UserError } from "../shell/words";
import { leaveUnattended } from "./leave";

const EVERY_MS = 5000;
const WARNING_MS = 120_000;
const INPUTS = ["pointerdown", "keydown", "wheel"];

let asking: Visit | undefined;

const idleLimitMs = () => (wholeSite()?.signOutS() ?? site().signIn.sign_out_s) * 1000 || Infinity;
const isIdle = () => idleMs() >= idleLimitMs();

async function ask(visit: Visit): Promise<void> {
  const end = (why?: unknown) => (visit === currentVisit() ? signOut(why) : undefined);
  if (isIdle()) return leaveUnattended(new UserError(t("entry.idle")));
  if (document.hidden) return;
  if (site().staff) {
    const response = await fetch("health").catch(() => undefined);
    return response?.status === 401 ? end(new UserError(t("entry.proxy.ended"))) : undefined;
  }
  const kept = visit.signer && (await storedVisitor());
  if (visit.signer && !kept) {
    // Otherwise she has signed out in another tab.
    return end(Date.now() >= visit.expires ? new UserError(t("entry.expired")) : undefined);
  }
  if (kept && kept.party !== visit.party) return resume(); // and somebody else has signed in
  await (visit.signer ? visit.ledger.call("Health/Check") : visit.checkToken()).catch((error) => {
    if (isKeyRefused(error)) return end(error);
    const denied = !visit.signer && error instanceof Refused && error.reason === "DENIED";
    return denied ? end(new UserError(t("entry.token.unknown"))) : undefined;
  });
}

async function look(): Promise<void> {
  const visit = currentVisit();
  if (visit === undefined || visit === asking) return;
  asking = visit;
  await ask(visit).finally(() => {
    asking = undefined;
  });
}

/** Input after the limit, as when a laptop wakes up, does not revive the visit. */
function onInput(): void {
  if (currentVisit() && isIdle()) void look();
  else noteActivity();
}

function onVisit(): void {
  if (currentVisit() === undefined) return;
  // The proxy has just let her in, and itself ends a session whose page was closed.
  if (site().staff) noteActivity();
  if (isIdle()) void look();
}

export function guardVisits(): void {
  setInterval(look, EVERY_MS);
  document.addEventListener("visibilitychange", look);
  addEventListener("visit", onVisit);
  for (const input of INPUTS) addEventListener(input, onInput, { capture: true, passive: true });
}

function warningDue(): "entry.expires" | "entry.idles" | undefined {
  const limit = idleLimitMs();
  if ((currentVisit()?.expires ?? Infinity) - Date.now() < WARNING_MS) return "entry.expires";
  return idleMs() > Math.max(limit - WARNING_MS, limit / 2) ? "entry.idles" : undefined;
}

export function SessionWarning() {
  const [warning, setWarning] = useState(warningDue);
  useEffect(() => {
    const timer = setInterval(() => setWarning(warningDue()), EVERY_MS);
    return () => clearInterval(timer);
  }, []);
  if (warning === undefined) return null;
  return (
    <div class="session-warning">
      <Notice tone="warn" live="alert">
        <p>{t(warning)}</p>
        {warning === "entry.idles" && (
          <button type="button" onClick={() => setWarning(warningDue())}>
            {t("entry.stay")}
          </button>
        )}
      </Notice>
    </div>
  );
}
