/** Signing out, and what becomes of the key that this browser holds. */
import { Refused } from "concordat";
import { go, href } from "../shell/address";
import { endDraftsInAllTabs } from "../shell/drafts";
import { site } from "../shell/site";
import { forget, keep, recall } from "../shell/store";
import { currentVisit, OWN, signOut, visit } from "../shell/visit";
import { wholeSite } from "../shell/whole-site";
import { type Own, paperKeys, signerInUse, TEMPORARY_PASSKEY } from "./enrol";
import { changeKeys, heldKeys } from "./registry";

/** Signing out must not hang while the device is offline. */
const PATIENCE_MS = 5000;

async function temporaryKey(): Promise<Own | undefined> {
  if (currentVisit()?.signer === undefined) return undefined;
  const own = await recall<Own>(OWN + signerInUse().publicText);
  return own?.temporary ? own : undefined;
}

/** A paper code made it on a device that is not hers. */
async function usesTemporaryPasskey(): Promise<boolean> {
  return !!currentVisit()?.signer && !!(await recall(TEMPORARY_PASSKEY + signerInUse().publicText));
}

/** Another browser's key does not count: its storage may be gone. */
async function hasPasskeyOrPaper(): Promise<boolean> {
  const { ledger, party } = visit();
  const papers = await paperKeys(party);
  const held = await heldKeys(ledger, party, AbortSignal.timeout(PATIENCE_MS)).catch(() => {});
  return (held?.keys ?? []).some(
    ({ purpose, text }) => purpose === "passkey" || purpose === "paper" || papers.includes(text),
  );
}

/** Revokes the key with which the visitor is signed in. */
export async function revokeKeyInUse(): Promise<void> {
  const signer = signerInUse();
  await changeKeys(signer, { revoke: [signer.publicText] }).catch((error) => {
    if (!(error instanceof Refused && error.reason === "KEY_REVOKED")) throw error;
  });
  await Promise.all([forget(OWN + signer.publicText), forget(`paper/${signer.party}`)]);
}

/** Access ends with the key's only copy, also if the ledger cannot be told. */
async function dropKeyInUse(): Promise<void> {
  const name = OWN + signerInUse().publicText;
  const late = new Promise((resolve) => setTimeout(resolve, PATIENCE_MS));
  // Sessions end first: with a revoked key, that would be logged as a failure.
  const revoked = visit().signOut().then(revokeKeyInUse);
  await Promise.all([forget(name), Promise.race([revoked.catch(() => {}), late])]);
}

/** False if the key is her only one, which then stays. */
export async function dropTemporaryKey(): Promise<boolean> {
  const isTemporary = (await temporaryKey()) !== undefined;
  if (isTemporary && !(await hasPasskeyOrPaper())) return false;
  if (isTemporary || (await usesTemporaryPasskey())) await dropKeyInUse();
  return true;
}

/**
 * Ends the visit, also on the site's other ledgers and at the staff's sign-in proxy. Without a
 * reason, she has asked for it.
 */
export async function endVisit(why?: unknown): Promise<void> {
  if (why === undefined) history.replaceState(null, "", href());
  const undecided = await wholeSite()?.leaveOthers(why === undefined);
  await signOut(why);
  if (why === undefined) endDraftsInAllTabs();
  if (site().staff) location.assign("oidc/back?logout=");
  if (undecided) location.assign(undecided + href("keys", "leave"));
}

/** The button. Her only key is revoked only after she has confirmed that. */
export async function leave(): Promise<void> {
  if (await dropTemporaryKey()) await endVisit();
  else go("keys", "leave");
}

/** She is not there to ask, so her only key stays. */
export async function leaveUnattended(why: unknown): Promise<void> {
  await dropTemporaryKey();
  await endVisit(why);
}

export async function leaveAndKeepKey(): Promise<void> {
  const own = await temporaryKey();
  if (own) await keep(OWN + signerInUse().publicText, { ...own, temporary: false });
  await endVisit();
}
