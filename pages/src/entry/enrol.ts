/**
 * From a code to a key of this browser, or to a passkey. The page notes what it is about to do
 * before it begins, and each step looks at the ledger first, so that it can go on after an
 * interruption at any point.
 */
import { Refused, WebCryptoSigner } from "concordat";
import { knownName } from "../shell/names";
import { outageIfSlow } from "../shell/outage";
import { site } from "../shell/site";
import { forget, keep, recall, recallAll } from "../shell/store";
import { isKeyRefused, OWN, signIn, visit } from "../shell/visit";
import { type ObtainPasskey, wholeSite } from "../shell/whole-site";
import { t, UserError } from "../shell/words";
import { type Kind, paperCode, readCode } from "./code";
import { confirmPresence, createPasskey } from "./passkey";
import {
  changeKeys,
  heldKeys,
  type KeyChange,
  keyToMakeRoom,
  NoPurpose,
  requireChangeable,
  signedBy,
} from "./registry";

/** Of a key that a paper code gives to a browser which she does not trust. */
const TEMPORARY_KEY_S = 12 * 3600;

export interface Own {
  party: string;
  keys: CryptoKeyPair;
  /** Signing out revokes it. */
  temporary?: boolean;
  /** Until signing up is complete. */
  code?: { kind: Kind; keys: CryptoKeyPair };
}

export const ownKeys = () => recallAll<Own>(OWN);

/** The paper codes that this browser has made or used, for keys that have no recorded purpose. */
export async function paperKeys(party: string): Promise<string[]> {
  return (await recall<string[]>(`paper/${party}`)) ?? [];
}

async function notePaper({ party, publicText }: WebCryptoSigner): Promise<void> {
  await keep(`paper/${party}`, [...new Set([...(await paperKeys(party)), publicText])]);
}

async function standing(signer: WebCryptoSigner): Promise<"counts" | "revoked" | "unknown"> {
  try {
    await signedBy(signer, (ledger) => heldKeys(ledger, signer.party));
    return "counts";
  } catch (error) {
    if (!isKeyRefused(error)) throw error;
    return (error as Refused).reason === "KEY_REVOKED" ? "revoked" : "unknown";
  }
}

/** Has a code add a key. An invitation then ends, so its answer may be lost with its session. */
async function exchange(
  code: { kind: Kind; signer: WebCryptoSigner },
  signer: WebCryptoSigner,
  change: KeyChange,
): Promise<void> {
  // Trying the new key first would leave a failed sign-in in every security log.
  await changeKeys(code.signer, change).catch(async (error) => {
    if ((await standing(signer)) === "unknown") throw error;
  });
  if (code.kind === "paper") return notePaper(code.signer);
  // A sign-up that an earlier release has begun may have left the invitation valid.
  await changeKeys(signer, { revoke: [code.signer.publicText] });
}

/** Completes what is left to do, and signs in. */
export async function goOn({ code, ...own }: Own, revoke: string[] = []): Promise<void> {
  const signer = await WebCryptoSigner.from(own.party, own.keys);
  const name = OWN + signer.publicText;
  try {
    if (code !== undefined) {
      const admitting = await WebCryptoSigner.from(own.party, code.keys);
      const seconds = own.temporary && code.kind === "paper" ? TEMPORARY_KEY_S : undefined;
      const add = { text: signer.publicText, purpose: "browser", seconds } as const;
      await exchange({ kind: code.kind, signer: admitting }, signer, { add, revoke });
      await keep(name, own);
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

/** `replaced`: a paper code revoked the oldest browser key; `direct`, `officer`: the code could add
 * none, for lack of room or of a purpose. */
export type Admission = Kind | "replaced" | "direct" | "officer";

/** Before its public half, the name in the store of a passkey that signing out revokes. */
export const TEMPORARY_PASSKEY = "temporary/";

/** The code stays valid unless the passkey works. */
async function signUpWithPasskey(
  code: { kind: Kind; signer: WebCryptoSigner },
  stays: boolean,
  obtain: ObtainPasskey = createPasskey,
) {
  const { party } = code.signer;
  await requireChangeable(code.signer);
  const { signer, assertion, isTemporary = !stays } = await obtain(party);
  const text = signer.publicText;
  const seconds = code.kind === "paper" && isTemporary ? TEMPORARY_KEY_S : undefined;
  if (seconds) await keep(TEMPORARY_PASSKEY + text, true);
  const add = { text, purpose: "passkey", seconds } as const;
  await exchange(code, signer, { add, revoke: await keyToMakeRoom(code.signer, text) });
  await signIn({ signer, passkey: assertion.id });
  return code.kind;
}

/** A code that nobody can exchange, or a paper code without room, signs in with its own key. */
async function signUpWithBrowser(begun: Own, code: { kind: Kind; signer: WebCryptoSigner }) {
  const signer = await WebCryptoSigner.from(begun.party, begun.keys);
  await keep(OWN + signer.publicText, begun);
  void navigator.storage?.persist(); // else a browser that lacks room may drop the key
  try {
    const revoke = code.kind === "paper" ? await keyToMakeRoom(code.signer, signer.publicText) : [];
    await goOn(begun, revoke);
    return revoke.length > 0 ? "replaced" : code.kind;
  } catch (error) {
    const mayWait = code.kind === "once" && !(error instanceof NoPurpose);
    if (!(error instanceof UserError) || mayWait) throw error;
    await forget(OWN + signer.publicText);
    if (code.kind === "paper") await notePaper(code.signer);
    await signIn({ signer: code.signer });
    return error instanceof NoPurpose ? "officer" : "direct";
  }
}

/**
 * Gives nothing if this browser had used the code before. `stays`: its key outlasts signing out.
 * `obtain`: she wants a passkey that she has to open this account too.
 */
export async function signUp(
  party: string,
  typed: string,
  stays: boolean,
  obtain?: ObtainPasskey,
): Promise<Admission | undefined> {
  const code = await readCode(party, typed);
  const state = await outageIfSlow(standing(code.signer));
  if (state === "unknown") throw new UserError(t("entry.code.unknown"));
  const own = await ownKeyOf(party);
  if (state === "revoked") {
    const used = new UserError(t("entry.code.used"));
    if (own === undefined) throw used;
    await goOn(own).catch((error) => Promise.reject(isKeyRefused(error) ? used : error));
    return own.code?.kind;
  }
  if (obtain || site().signIn.require_passkey) return signUpWithPasskey(code, stays, obtain);
  // An invitation must add a key, or it would not end.
  const reused = own?.code || code.kind === "paper" ? own : undefined;
  const { keys } = reused ?? (await WebCryptoSigner.generate(party));
  const temporary = !stays && (reused?.temporary ?? reused === undefined);
  const begun = { party, keys, temporary, code: { kind: code.kind, keys: code.signer.keys } };
  const admission = await signUpWithBrowser(begun, code);
  if (own && own !== reused && admission !== "direct" && admission !== "officer")
    await dropBrowserKey(own);
  return admission;
}

/** The key with which the visitor is signed in. */
export function signerInUse(): WebCryptoSigner {
  const { identity } = visit();
  if (!("signer" in identity)) throw new Error("staff have no key");
  return identity.signer;
}

/** Its only copy goes first, so failing to revoke it merely leaves an unused entry in the list. */
async function dropBrowserKey({ party, keys }: Own): Promise<void> {
  const { publicText } = await WebCryptoSigner.from(party, keys);
  await forget(OWN + publicText);
  await changeKeys(signerInUse(), { revoke: [publicText] }).catch(() => undefined);
}

/** Registers a passkey, by default a new one, which replaces the key stored in this browser. */
export async function addPasskey(
  obtain: ObtainPasskey = (party) => createPasskey(party, knownName(party)),
): Promise<void> {
  const old = signerInUse();
  await requireChangeable(old);
  await confirmPresence();
  const { signer, assertion } = await obtain(old.party);
  await changeKeys(old, { add: { text: signer.publicText, purpose: "passkey" } });
  await wholeSite()?.carryOver(assertion);
  const stored = await recall<Own>(OWN + old.publicText);
  await signIn({ signer, passkey: assertion.id });
  if (stored) await dropBrowserKey(stored);
}

/** Registers a new paper code, and revokes the earlier ones. The caller confirms her presence. */
export async function makePaper() {
  const inUse = signerInUse();
  const { party } = inUse;
  const { keys } = await heldKeys(visit().ledger, party);
  const recorded = keys.filter(({ purpose }) => purpose === "paper").map(({ text }) => text);
  if (recorded.includes(inUse.publicText)) throw new UserError(t("keys.paper.in_use"));
  const known = await paperKeys(party);
  // Revoking the key in use would end the visit before the new code is shown.
  const revoke = [...new Set([...known, ...recorded])].filter((key) => key !== inUse.publicText);
  const { code, signer } = await paperCode(party);
  await notePaper(signer);
  const add = { text: signer.publicText, purpose: "paper" } as const;
  const position = await changeKeys(inUse, { add, revoke });
  await keep(`paper/${party}`, [...known.filter((key) => !revoke.includes(key)), add.text]);
  return { party, code, position };
}
