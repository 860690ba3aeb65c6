/** Codes, which stand for keys: docs/internals/web-ui.md has their form, apps/common/letters/cmd_party_invite.c makes some. */
import { WebCryptoSigner } from "concordat";
import { site } from "../shell/site";
import { t, UserError } from "../shell/words";
import { isMarkedAsBrowser } from "./browser";
import { keysOfPkcs8 } from "./keyfile";

/** A code of the institution ends when it is used; the second key on paper stays. */
export type Kind = "once" | "paper";

const SYMBOLS = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"; // Crockford's base 32
const SECRET_SYMBOLS = 26;
const CHECK_SYMBOLS = 4;
/** What stands before the seed of an Ed25519 key (RFC 8410). */
const PKCS8 = [0x30, 0x2e, 2, 1, 0, 0x30, 5, 6, 3, 0x2b, 0x65, 0x70, 4, 0x22, 4, 0x20];

const symbolsOf = (bytes: Uint8Array) => Array.from(bytes, (byte) => SYMBOLS[byte % 32]).join("");

async function hashLines(...lines: string[]): Promise<Uint8Array> {
  const text = new TextEncoder().encode(`${lines.join("\n")}\n`);
  return new Uint8Array(await crypto.subtle.digest("SHA-256", text));
}

async function checkOf(kind: Kind, secret: string): Promise<string> {
  const hash = await hashLines("concordat/code-check/v1", kind, secret);
  return symbolsOf(hash.subarray(0, CHECK_SYMBOLS));
}

export async function deriveSigner(party: string, lines: string[]) {
  const seed = await hashLines(...lines);
  return WebCryptoSigner.from(party, await keysOfPkcs8(Uint8Array.of(...PKCS8, ...seed)));
}

const signerOf = (party: string, secret: string, ledger = site().profile.ledger_id) =>
  deriveSigner(party, ["concordat/code/v1", ledger, party, secret]);

/** As people type it, or the whole address that ends with it. Throws UserError. */
export async function readCode(party: string, typed: string, ledger?: string) {
  const symbols = typed
    .normalize("NFKC")
    .replace(/^.*#\/join\/[^/]*\//s, "")
    .toUpperCase()
    .replace(/[\s\p{Pd}\p{Cf}._]/gu, "")
    .replace(/O/g, "0")
    .replace(/[IL]/g, "1");
  if (symbols.length !== SECRET_SYMBOLS + CHECK_SYMBOLS) {
    throw new UserError(t("entry.code.length", { count: symbols.length }));
  }
  const secret = symbols.slice(0, SECRET_SYMBOLS);
  for (const kind of ["once", "paper"] as const) {
    const whole = secret + (await checkOf(kind, secret));
    if (symbols === whole) return { kind, signer: await signerOf(party, secret, ledger) };
  }
  throw new UserError(t("entry.code.typo"));
}

/** In groups of five. */
export async function newCode(
  kind: Kind,
  party: string,
): Promise<{ code: string; signer: WebCryptoSigner }> {
  const secret = symbolsOf(crypto.getRandomValues(new Uint8Array(SECRET_SYMBOLS)));
  const code = (secret + (await checkOf(kind, secret))).replace(/.{5}(?=.)/g, "$&-");
  const signer = await signerOf(party, secret);
  return isMarkedAsBrowser(signer.publicText) ? newCode(kind, party) : { code, signer };
}

export const paperCode = (party: string) => newCode("paper", party);
