/** Opens a key file of `concordat keygen`: PKCS #8 in PEM, plain or under PBES2 (RFC 8018). */

import { base64Decode } from "@bufbuild/protobuf/wire";
import { hex } from "../shell/hex";
import { t, UserError } from "../shell/words";

type Bytes = Uint8Array<ArrayBuffer>;

const ROUNDS_MAX = 20_000_000;
/** By the hexadecimal digits of their object identifiers. */
const PBES2 = "2a864886f70d01050d";
const PBKDF2 = "2a864886f70d01050c";
const HMAC_SHA256 = "2a864886f70d0209";
const AES_256_CBC = "60864801650304012a";

export class KeyFileError extends UserError {
  constructor(readonly problem: "locked" | "passphrase" | "format" | "hsm") {
    super(t(`entry.file.${problem}`));
  }
}

/** The contents of the DER values that stand in a row. */
function values(der: Bytes = new Uint8Array()): Bytes[] {
  const all: Bytes[] = [];
  for (let at = 0; at < der.length;) {
    const first = der[at + 1] ?? 0;
    const start = at + 2 + (first < 128 ? 0 : first - 128);
    at = start + (first < 128 ? first : Number(`0x${hex(der.subarray(at + 2, start))}`));
    if (!(at <= der.length)) throw new KeyFileError("format");
    all.push(der.subarray(start, at));
  }
  return all;
}

async function decrypt(der: Bytes, passphrase: string): Promise<Bytes> {
  const [algorithm, sealed] = values(values(der)[0]);
  const [scheme, parameters] = values(algorithm);
  const [[derivation, settings] = [], [cipher, iv] = []] = values(parameters).map((p) => values(p));
  const [salt, rounds, ...rest] = values(settings);
  const iterations = Number(`0x${hex(rounds)}`);
  const named = [scheme, derivation, values(rest.at(-1))[0], cipher].map((name) => hex(name));
  const known = `${named}` === `${[PBES2, PBKDF2, HMAC_SHA256, AES_256_CBC]}`;
  if (!known || !sealed || !salt || !iv || !(iterations <= ROUNDS_MAX)) {
    throw new KeyFileError("format");
  }
  if (passphrase === "") throw new KeyFileError("locked");
  const { subtle } = crypto;
  const typed = new TextEncoder().encode(passphrase);
  const key = await subtle.deriveKey(
    { name: "PBKDF2", hash: "SHA-256", salt, iterations },
    await subtle.importKey("raw", typed, "PBKDF2", false, ["deriveKey"]),
    { name: "AES-CBC", length: 256 },
    false,
    ["decrypt"],
  );
  return new Uint8Array(await subtle.decrypt({ name: "AES-CBC", iv }, key, sealed));
}

/** WebCrypto tells the public half only of a key that it may export. */
export async function keysOfPkcs8(der: Bytes): Promise<CryptoKeyPair> {
  const { subtle } = crypto;
  const imported = (open: boolean) => subtle.importKey("pkcs8", der, "Ed25519", open, ["sign"]);
  const { kty, crv, x } = await subtle.exportKey("jwk", await imported(true));
  const publicKey = await subtle.importKey("jwk", { kty, crv, x }, "Ed25519", true, ["verify"]);
  return { publicKey, privateKey: await imported(false) };
}

/** The private half cannot be exported. Throws KeyFileError. */
export async function openKeyFile(text: string, passphrase = ""): Promise<CryptoKeyPair> {
  if (/^\s*pkcs11:/.test(text)) throw new KeyFileError("hsm");
  const [, locked, body] = /-----BEGIN (ENCRYPTED )?PRIVATE KEY-----([^-]+)-/.exec(text) ?? [];
  try {
    const der = new Uint8Array(base64Decode(body ?? ""));
    return await keysOfPkcs8(locked ? await decrypt(der, passphrase) : der);
  } catch (error) {
    // A wrong passphrase gives a bad padding, or once in 256 times bytes that are no key.
    throw error instanceof KeyFileError
      ? error
      : new KeyFileError(locked && passphrase ? "passphrase" : "format");
  }
}
