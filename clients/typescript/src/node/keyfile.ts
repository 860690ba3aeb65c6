/** A party's key in a file. */
import { createPrivateKey, createPublicKey, type KeyObject, sign } from "node:crypto";
import { checkTypes, ProfileError } from "../errors.js";
import type { Signer } from "../signer.js";
import { readPublic, readSecret } from "./files.js";

function passphrases(given: string | undefined): string[] {
  const file = process.env.CONCORDAT_PASSPHRASE_FILE;
  if (given !== undefined) return [given];
  return file ? readPublic(file, "check $CONCORDAT_PASSPHRASE_FILE").split(/\r?\n/) : [];
}

function readKey(path: string, given: string | undefined): KeyObject {
  const key = readSecret(path);
  const locked = key.includes("ENCRYPTED");
  for (const passphrase of locked ? passphrases(given) : [""]) {
    try {
      const read = createPrivateKey({ key, passphrase });
      if (read.asymmetricKeyType === "ed25519") return read;
    } catch {
      // The next passphrase may open it.
    }
  }
  const remedy = locked
    ? "give its passphrase as an option, or in the file that $CONCORDAT_PASSPHRASE_FILE names"
    : "name a key that `concordat key new` has made";
  throw new ProfileError(
    `${path}: ${locked ? "the key is locked" : "no Ed25519 key in PEM"}`,
    remedy,
  );
}

export class KeyFile implements Signer {
  readonly publicKey: Uint8Array;
  readonly #key: KeyObject;

  constructor(
    readonly party: string,
    path: string,
    passphrase?: string,
  ) {
    checkTypes({ party, path });
    this.#key = readKey(path, passphrase);
    const spki = createPublicKey(this.#key).export({ type: "spki", format: "der" });
    this.publicKey = Uint8Array.from(spki.subarray(-32));
  }

  sign(message: Uint8Array): Uint8Array {
    checkTypes({ message });
    return sign(null, message, this.#key);
  }
}
