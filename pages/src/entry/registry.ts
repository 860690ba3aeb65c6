/** The keys of a party on the ledger. Only a key with a purpose can sign their changes. */
import { base64Decode, base64Encode } from "@bufbuild/protobuf/wire";
import { Ledger, Refused, Rejected, type WebCryptoSigner } from "concordat";
import { Persons } from "concordat/proto/persons";
import { institutionName } from "../shell/institution-names";
import { site } from "../shell/site";
import { t, UserError } from "../shell/words";
import { type Device, isMarkedAsBrowser, thisDevice } from "./browser";

export const KEYS_MAX = 16;
/** An invitation needs two free places: one for its code, one for the browser. */
export const SPARE_KEYS = 2;

/** The key in use has no purpose, so she needs a new invitation to change keys. */
export class NoPurpose extends UserError {}

export type Purpose = "invitation" | "browser" | "passkey" | "paper";

export interface HeldKey {
  /** "ed25519:..." */
  text: string;
  /** Undefined: with the ledger's founding. */
  added: Date | undefined;
  purpose: Purpose | undefined;
  device: Device | undefined;
  expires: Date | undefined;
}

interface NewKey {
  text: string;
  purpose: Purpose;
  /** It expires after so long. */
  seconds?: number | undefined;
}

interface Attributes {
  purpose: Purpose;
  label?: Device;
  /** Unix seconds. */
  expires?: bigint;
}

export interface KeyChange {
  add?: NewKey | undefined;
  revoke?: string[];
}

const dateOf = (ns: bigint) => (ns === 0n ? undefined : new Date(Number(ns / 1_000_000n)));

export const bytesOfKey = (text: string) => base64Decode(text.replace("ed25519:", ""));

export const isBrowserKey = ({ purpose, text }: HeldKey) =>
  purpose ? purpose === "browser" : isMarkedAsBrowser(text);

export async function heldKeys(ledger: Ledger, party: string, signal?: AbortSignal) {
  const { institution, keys } = await ledger.call(Persons.method.keys, { party }, { signal });
  const held = keys.map(
    (key): HeldKey => ({
      text: `ed25519:${base64Encode(key.publicKey)}`,
      added: dateOf(key.addedNs),
      purpose: (key.purpose || undefined) as Purpose | undefined,
      device: (key.label || undefined) as Device | undefined,
      expires: dateOf(key.expiresNs),
    }),
  );
  return { institution, keys: held, has: (key: string) => held.some(({ text }) => text === key) };
}

export async function signedBy<T>(signer: WebCryptoSigner, work: (ledger: Ledger) => Promise<T>) {
  const ledger = await Ledger.open(site().profile, { signer });
  return work(ledger).finally(() => ledger.close());
}

/** The arguments that describe a new key. */
export async function attributesOf(
  ledger: Ledger,
  { purpose, seconds }: Omit<NewKey, "text">,
): Promise<Attributes> {
  const { clockNs } = await ledger.status();
  const label = purpose === "browser" || purpose === "passkey" ? thisDevice() : undefined;
  const expires = seconds && clockNs / 1_000_000_000n + BigInt(seconds);
  return { purpose, ...(label && { label }), ...(expires && { expires }) };
}

async function signChange(ledger: Ledger, { add, revoke = [] }: KeyChange): Promise<bigint> {
  const args = {
    ...(add && { key: bytesOfKey(add.text), ...(await attributesOf(ledger, add)) }),
    revoke: Uint8Array.from(revoke.flatMap((text) => [...bytesOfKey(text)])),
  };
  const done = await ledger.submit("ledger", "key_change", args).catch((cause) => {
    const declined = cause instanceof Refused && cause.reason === "CHANGE_REFUSED";
    throw declined || cause instanceof Rejected
      ? new UserError(t("keys.declined"), { cause })
      : cause;
  });
  return BigInt(done.position);
}

function requirePurpose(held: Awaited<ReturnType<typeof heldKeys>>, signer: WebCryptoSigner): void {
  if (held.keys.some(({ text, purpose }) => text === signer.publicText && purpose)) return;
  throw new NoPurpose(t("keys.officer", { institution: institutionName(held.institution) }));
}

/** Throws NoPurpose if this key can change no keys. */
export async function requireChangeable(signer: WebCryptoSigner): Promise<void> {
  requirePurpose(await signedBy(signer, (ledger) => heldKeys(ledger, signer.party)), signer);
}

/** Does what is not done yet, and gives the position of a new record. */
export function changeKeys(signer: WebCryptoSigner, wanted: KeyChange) {
  return signedBy(signer, async (ledger) => {
    const held = await heldKeys(ledger, signer.party);
    const { keys, has } = held;
    const add = wanted.add && !has(wanted.add.text) ? wanted.add : undefined;
    const revoke = (wanted.revoke ?? []).filter(has);
    if (add === undefined && revoke.length === 0) return undefined;
    requirePurpose(held, signer);
    if (add && keys.length - revoke.length >= KEYS_MAX) {
      throw new UserError(t("keys.full", { count: KEYS_MAX }));
    }
    return signChange(ledger, { add, revoke });
  });
}

/** The oldest browser key, if one more key would take a spare place. */
export async function keyToMakeRoom(signer: WebCryptoSigner, added: string): Promise<string[]> {
  const { keys, has } = await signedBy(signer, (ledger) => heldKeys(ledger, signer.party));
  const browsers = keys.filter((key) => key.added && isBrowserKey(key));
  const others = browsers.map(({ text }) => text).filter((text) => text !== signer.publicText);
  return has(added) || keys.length < KEYS_MAX - SPARE_KEYS ? [] : others.slice(0, 1);
}
