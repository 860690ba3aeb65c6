/**
 * The keys of a party on the ledger. A key with a purpose signs their changes itself; for any other
 * key, the registrar at her institution's gateway does.
 */
import { base64Decode, base64Encode } from "@bufbuild/protobuf/wire";
import { Ledger, Refused, Rejected, Unavailable, type WebCryptoSigner } from "concordat";
import { Persons } from "concordat/proto/persons";
import { desk, JobNotOffered } from "../shell/desk";
import { institutionName } from "../shell/institution-names";
import { site } from "../shell/site";
import { t, UserError, type Word } from "../shell/words";
import { type Device, isMarkedAsBrowser, thisDevice } from "./browser";

export const KEYS_MAX = 16;
/** An invitation needs two free places: one for its code, one for the browser. */
export const SPARE_KEYS = 2;
const PURPOSES_LEVEL = 4;

const naming = (word: Word, id: string) => t(word, { institution: institutionName(id) });

/** The key in use has no purpose, and her institution runs no registrar. */
export class NoRegistrar extends UserError {}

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
  /** It expires after so long, if the ledger records expiry. */
  seconds?: number | undefined;
}

interface Attributes {
  purpose?: Purpose;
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

/** The arguments that describe a new key. Empty below feature level 4. */
export async function attributesOf(
  ledger: Ledger,
  { purpose, seconds }: Omit<NewKey, "text">,
): Promise<Attributes> {
  const { level, clockNs } = await ledger.status();
  if (level < PURPOSES_LEVEL) return {};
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

/** Gives the position of the record, unless an attempt whose answer was lost has made it. */
async function askRegistrar(ledger: Ledger, signer: WebCryptoSigner, key: string, added?: NewKey) {
  const { institution } = await heldKeys(ledger, signer.party);
  const home = site().profile.nodes.filter((node) => node.institution === institution);
  if (home.length === 0) throw new NoRegistrar(naming("keys.officer", institution));
  const { expires, ...words }: Attributes = added ? await attributesOf(ledger, added) : {};
  const time = expires && new Date(Number(expires) * 1000).toISOString();
  const options = { key, ...words, ...(time && { expires: time }) };
  const where = { ledger, signer, nodes: home.map(({ name }) => name) };
  const work = await desk(added ? "key-add" : "key-revoke", { options }, where).catch((cause) => {
    if (cause instanceof JobNotOffered) throw new NoRegistrar(naming("keys.officer", institution));
    if (!(cause instanceof Unavailable)) throw cause;
    throw new UserError(naming("keys.away", institution), { cause });
  });
  if (work.exit === 0) return BigInt(JSON.parse(work.output).outcomes[0].position);
  if ((await heldKeys(ledger, signer.party)).has(key) === Boolean(added)) return undefined;
  throw new UserError(naming("keys.refused", institution), { cause: work.messages || work.output });
}

/** One key at a time. It adds before it revokes, so that an interruption leaves her a key. */
async function changeByRegistrar(ledger: Ledger, signer: WebCryptoSigner, change: KeyChange) {
  const { add, revoke = [] } = change;
  let position = add && (await askRegistrar(ledger, signer, add.text, add));
  const ownLast = revoke.toSorted(
    (a, b) => +(a === signer.publicText) - +(b === signer.publicText),
  );
  for (const key of ownLast) {
    const revoked = await askRegistrar(ledger, signer, key);
    position ??= revoked;
  }
  return position;
}

/** Throws NoRegistrar if it is certain that this key can change no keys. */
export async function requireChangeable(signer: WebCryptoSigner): Promise<void> {
  const { institution, keys } = await signedBy(signer, (ledger) => heldKeys(ledger, signer.party));
  const signs = keys.some(({ text, purpose }) => text === signer.publicText && purpose);
  const [here, ...others] = site().profile.nodes.map((node) => node.institution === institution);
  if (!signs && !others.includes(true) && !(here && site().desk.includes("key-add"))) {
    throw new NoRegistrar(naming("keys.officer", institution));
  }
}

/** Does what is not done yet, and gives the position of a new record. */
export function changeKeys(signer: WebCryptoSigner, wanted: KeyChange) {
  return signedBy(signer, async (ledger) => {
    const { keys, has } = await heldKeys(ledger, signer.party);
    const add = wanted.add && !has(wanted.add.text) ? wanted.add : undefined;
    const revoke = (wanted.revoke ?? []).filter(has);
    if (add === undefined && revoke.length === 0) return undefined;
    const signs = keys.some(({ text, purpose }) => text === signer.publicText && purpose);
    if (add && keys.length - (signs ? revoke.length : 0) >= KEYS_MAX) {
      throw new UserError(t("keys.full", { count: KEYS_MAX }));
    }
    const change = { add, revoke };
    return signs ? signChange(ledger, change) : changeByRegistrar(ledger, signer, change);
  });
}

/** Has the registrar record the purposes of keys from before level 4, which then need it no more. */
export function recordPurposes(signer: WebCryptoSigner, known: NewKey[]): Promise<void> {
  return signedBy(signer, async (ledger) => {
    if ((await ledger.status()).level < PURPOSES_LEVEL) return;
    const { keys } = await heldKeys(ledger, signer.party);
    for (const one of known) {
      const lacks = keys.some(({ text, purpose }) => text === one.text && !purpose);
      if (lacks) await askRegistrar(ledger, signer, one.text, one);
    }
  });
}

/** The oldest browser key, if one more key would take a spare place. */
export async function keyToMakeRoom(signer: WebCryptoSigner, added: string): Promise<string[]> {
  const { keys, has } = await signedBy(signer, (ledger) => heldKeys(ledger, signer.party));
  const browsers = keys.filter((key) => key.added && isBrowserKey(key));
  const others = browsers.map(({ text }) => text).filter((text) => text !== signer.publicText);
  return has(added) || keys.length < KEYS_MAX - SPARE_KEYS ? [] : others.slice(0, 1);
}
