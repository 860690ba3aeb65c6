/** The keys of a party on the ledger. Only officers change them, so the desk is asked to. */
import { base64Encode } from "@bufbuild/protobuf/wire";
import { type Ledger, Unavailable } from "concordat";
import { Persons } from "concordat/proto/persons";
import { desk } from "../shell/desk";
import { site } from "../shell/site";
import { t, UserError } from "../shell/words";
import { isBrowserKey } from "./browser";

export const KEYS_MAX = 16;

export interface HeldKey {
  /** "ed25519:..." */
  text: string;
  /** Undefined: with the ledger's founding. */
  added: Date | undefined;
}

export async function heldKeys(ledger: Ledger, party: string) {
  const { institution, keys } = await ledger.call(Persons.method.keys, { party });
  const held = keys.map(
    ({ publicKey, addedNs }): HeldKey => ({
      text: `ed25519:${base64Encode(publicKey)}`,
      added: addedNs === 0n ? undefined : new Date(Number(addedNs / 1_000_000n)),
    }),
  );
  return { institution, keys: held, has: (key: string) => held.some(({ text }) => text === key) };
}

/** An invitation needs two free places: one for its code, one for the browser. */
export const SPARE_KEYS = 2;

/** Revokes the oldest browser key if one more key would take a spare place. True if it did. */
export async function makeRoom(ledger: Ledger, party: string, inUse: string): Promise<boolean> {
  const { keys } = await heldKeys(ledger, party);
  const [oldest] = keys
    .filter(({ text, added }) => added && text !== inUse && isBrowserKey(text))
    .sort((a, b) => Number(a.added) - Number(b.added));
  if (keys.length < KEYS_MAX - SPARE_KEYS || oldest === undefined) return false;
  await setKey(ledger, party, oldest.text, false);
  return true;
}

/** Makes a key count or not, unless that is so already. Gives the position of a new record. */
export async function setKey(ledger: Ledger, party: string, key: string, counts: boolean) {
  const { institution, keys, has } = await heldKeys(ledger, party);
  if (has(key) === counts) return undefined;
  if (counts && keys.length >= KEYS_MAX) throw new UserError(t("keys.full", { count: KEYS_MAX }));
  const home = site().profile.nodes.filter((node) => node.institution === institution);
  if (home.length === 0) throw new UserError(t("problem.no_desk"));
  const where = { ledger, nodes: home.map(({ name }) => name) };
  const work = await desk(counts ? "key-add" : "key-revoke", { options: { key } }, where).catch(
    (cause) => {
      if (!(cause instanceof Unavailable)) throw cause;
      throw new UserError(t("keys.away", { institution }), { cause });
    },
  );
  if (work.exit === 0) return BigInt(JSON.parse(work.output).outcomes[0].position);
  // An attempt whose answer was lost may have done it.
  if ((await heldKeys(ledger, party)).has(key) === counts) return undefined;
  throw new UserError(t("keys.refused", { institution }), { cause: work.messages || work.output });
}
