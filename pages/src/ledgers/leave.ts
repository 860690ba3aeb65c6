/** Signing out of the site's other ledgers, when she asks and when she is idle. */
import { WebCryptoSigner } from "concordat";
import { type Own, TEMPORARY_PASSKEY } from "../entry/enrol";
import { idleMs } from "../shell/activity";
import { sleep } from "../shell/outage";
import { site } from "../shell/site";
import { canKeep, forget, keep, recall } from "../shell/store";
import { currentVisit, forgetVisitor, OWN, storedVisitor, visitorName } from "../shell/visit";
import { siteTabStorage } from "../shell/web-storage";
import { type Account, forgetMissed, otherAccounts } from "./accounts";
import { askFrameLast } from "./frames";

/** Signing out must not hang while a ledger is down. */
const PATIENCE_MS = 15_000;
const EVERY_MS = 5000;

/** Gives the account if she must decide about its only key. */
async function leave(account: Account): Promise<Account | undefined> {
  const { party, keys, place } = account;
  const { publicText } = await WebCryptoSigner.from(party, keys);
  const [own, isTemporaryPasskey, papers] = await Promise.all([
    recall<Own>(OWN + publicText, place.scope),
    recall(TEMPORARY_PASSKEY + publicText, place.scope),
    recall<string[]>(`paper/${party}`, place.scope),
  ]);
  const left = askFrameLast<boolean>(place.path, { question: "leave", visitor: account }).catch(
    () => undefined,
  );
  // She may close the tab as soon as it says that she is signed out.
  if (!own?.temporary && !isTemporaryPasskey) return undefined;
  const isDone = await Promise.race([left, sleep(PATIENCE_MS)]);
  // The ledger cannot be told, but with a recovery code she can do without this copy.
  if (isDone === undefined && papers?.length) await forget(OWN + publicText, place.scope);
  return isDone === false ? account : undefined;
}

/** Gives those about whose only key she must decide. That key stays in the browser. */
export async function leaveAccounts(accounts: Account[]): Promise<Account[]> {
  // First, and without any gateway: this is what ends access from this browser.
  await Promise.all(accounts.map(({ place }) => forgetVisitor(place.scope)));
  return (await Promise.all(accounts.map(leave))).filter((one) => one !== undefined);
}

export async function leaveOthers(mayAsk: boolean): Promise<string | undefined> {
  for (const item of siteTabStorage.keys()) {
    if (/^([0-9a-f]{64}\/)?token$/.test(item)) siteTabStorage.removeItem(item);
  }
  if (!(await canKeep())) return undefined;
  await forgetMissed();
  const undecided = await leaveAccounts(await otherAccounts());
  if (!mayAsk) return undefined;
  for (const account of undecided) await keep(visitorName(account.place.scope), account, "");
  return undecided[0]?.place.path;
}

let strictestS = 0;

export const signOutS = (): number => strictestS;

/** entry/guard.tsx does the same while she is signed in on this page's ledger. */
async function check(): Promise<void> {
  const accounts = (await canKeep()) ? await otherAccounts() : [];
  const limits = [site(), ...accounts].map(({ place }) => place.signOutS).filter(Boolean);
  strictestS = limits.length > 0 ? Math.min(...limits) : 0;
  const isIdle = accounts.length > 0 && strictestS > 0 && idleMs() >= strictestS * 1000;
  if (isIdle && !currentVisit() && !(await storedVisitor())) await leaveOthers(false);
}

export async function watchIdleness(): Promise<void> {
  await check();
  setInterval(check, EVERY_MS);
}
