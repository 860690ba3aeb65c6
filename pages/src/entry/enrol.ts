/**
 * A browser's own key. With a code the page signs in, has its key registered, and has a one-time
 * code's key revoked. It notes what it is about to do before it begins, and each step looks at the
 * ledger first, so that it can go on after an interruption at any point.
 */
import { Ledger, Refused, WebCryptoSigner } from "concordat";
import { knownName } from "../shell/names";
import { site } from "../shell/site";
import { forget, keep, recall, recallAll } from "../shell/store";
import { isKeyRefused, OWN, signIn, signOut, visit } from "../shell/visit";
import { t, UserError } from "../shell/words";
import { generateBrowserKey } from "./browser";
import { type Kind, paperCode, readCode } from "./code";
import { confirmPresence, createPasskey } from "./passkey";
import { makeRoom, setKey } from "./registry";

export interface Own {
  party: string;
  keys: CryptoKeyPair;
  /** Until signing up is complete. */
  code?: { kind: Kind; keys: CryptoKeyPair };
}

export const ownKeys = () => recallAll<Own>(OWN);

/** The second keys of a party that this browser has made or used: the ledger cannot tell them. */
export async function paperKeys(party: string): Promise<string[]> {
  return (await recall<string[]>(`paper/${party}`)) ?? [];
}

async function notePaper({ party, publicText }: WebCryptoSigner): Promise<void> {
  await keep(`paper/${party}`, [...new Set([...(await paperKeys(party)), publicText])]);
}

async function signedBy<T>(signer: WebCryptoSigner, work: (ledger: Ledger) => Promise<T>) {
  const ledger = await Ledger.open(site().profile, { signer });
  return work(ledger).finally(() => ledger.close());
}

async function standing(signer: WebCryptoSigner): Promise<"counts" | "revoked" | "unknown"> {
  try {
    await signedBy(signer, (ledger) => ledger.status());
    return "counts";
  } catch (error) {
    if (!isKeyRefused(error)) throw error;
    return (error as Refused).reason === "KEY_REVOKED" ? "revoked" : "unknown";
  }
}

/** Completes what is left to do, and signs in. */
export async function goOn({ party, keys, code }: Own): Promise<void> {
  const signer = await WebCryptoSigner.from(party, keys);
  const name = OWN + signer.publicText;
  try {
    if (code !== undefined) {
      const admitting = await WebCryptoSigner.from(party, code.keys);
      if ((await standing(signer)) === "unknown") {
        await signedBy(admitting, (ledger) => setKey(ledger, party, signer.publicText, true));
      }
      await (code.kind === "paper"
        ? notePaper(admitting)
        : signedBy(signer, (ledger) => setKey(ledger, party, admitting.publicText, false)));
      await keep(name, { party, keys });
    }
    await signIn({ signer });
  } catch (error) {
    // A key that is merely unknown is kept: a node may be behind.
    const revoked = error instanceof Refused && error.reason === "KEY_REVOKED";
    if (revoked && (await standing(signer)) !== "counts") await forget(name);
    throw error;
  }
}

async function ownKeyOf(party: string): Promise<Own | undefined> {
  const own = (await ownKeys()).find((one) => one.party === party);
  if (own === undefined) return undefined;
  const signer = await WebCryptoSigner.from(party, own.keys);
  if ((await standing(signer)) !== "revoked") return own;
  await forget(OWN + signer.publicText);
  return undefined;
}

/** `replaced`: a paper code revoked the oldest browser key; `direct`: it could register none. */
export type Admission = Kind | "replaced" | "direct";

/** If no key can be registered, the paper code's own key signs in. */
async function restore(
  begun: Own,
  signer: WebCryptoSigner,
  paper: WebCryptoSigner,
): Promise<Admission> {
  try {
    const isNew = (await standing(signer)) === "unknown";
    const replaced =
      isNew && (await signedBy(paper, (ledger) => makeRoom(ledger, paper.party, paper.publicText)));
    await goOn(begun);
    return replaced ? "replaced" : "paper";
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    await Promise.all([forget(OWN + signer.publicText), notePaper(paper)]);
    await signIn({ signer: paper });
    return "direct";
  }
}

/** Gives nothing if this browser had used the code before. */
export async function signUp(party: string, typed: string): Promise<Admission | undefined> {
  const { kind, signer: admitting } = await readCode(party, typed);
  const state = await standing(admitting);
  if (state === "unknown") throw new UserError(t("entry.code.unknown"));
  const own = await ownKeyOf(party);
  if (state === "revoked") {
    const used = new UserError(t("entry.code.used"));
    if (own === undefined) throw used;
    await goOn(own).catch((error) => Promise.reject(isKeyRefused(error) ? used : error));
    return own.code?.kind;
  }
  const signer = await (own ? WebCryptoSigner.from(party, own.keys) : generateBrowserKey(party));
  const begun: Own = { party, keys: signer.keys, code: { kind, keys: admitting.keys } };
  await keep(OWN + signer.publicText, begun);
  void navigator.storage?.persist(); // else a browser that lacks room may drop the key
  if (kind === "paper") return restore(begun, signer, admitting);
  await goOn(begun);
  return kind;
}

/** The public key with which the visitor is signed in. */
export function keyInUse(): string {
  const { identity } = visit();
  return "signer" in identity ? identity.signer.publicText : "";
}

/** Registers a new passkey, which replaces the key stored in this browser. */
export async function addPasskey(): Promise<void> {
  const { ledger, party } = visit();
  const old = keyInUse();
  await confirmPresence();
  const identity = await createPasskey(party, knownName(party));
  await setKey(ledger, party, identity.signer.publicText, true);
  const wasStored = await recall<Own>(OWN + old);
  await signIn(identity);
  if (!wasStored) return;
  await forget(OWN + old);
  // Its only copy is gone, so failing to revoke it merely leaves an unused entry in the list.
  await signedBy(identity.signer, (own) => setKey(own, party, old, false)).catch(() => undefined);
}

/** Registers a new second key, and ends those that this browser knows of. */
export async function makePaper() {
  const { ledger, party } = visit();
  await confirmPresence();
  const known = await paperKeys(party);
  // Revoking the key in use would end the visit before the new code is shown.
  const before = known.filter((key) => key !== keyInUse());
  const { code, signer } = await paperCode(party);
  await notePaper(signer);
  const position = await setKey(ledger, party, signer.publicText, true);
  for (const key of before) await setKey(ledger, party, key, false);
  await keep(`paper/${party}`, [...known.filter((key) => key === keyInUse()), signer.publicText]);
  return { code, position };
}

/** Ends the key with which the visitor is signed in, and with it the visit. */
export async function endOwnKey(key: string): Promise<void> {
  const { identity, party } = visit();
  if (!("signer" in identity)) return;
  await signedBy(identity.signer, (ledger) => setKey(ledger, party, key, false)).catch((error) => {
    if (!(error instanceof Refused && error.reason === "KEY_REVOKED")) throw error;
  });
  await Promise.all([forget(OWN + key), forget(`paper/${party}`)]);
  await signOut(new UserError(t("keys.removed")));
}
