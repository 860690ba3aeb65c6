/** SHA-256, Ed25519 and randomness: WebCrypto's, unless the platform brings its own. */
import { concat } from "./bytes.js";
import { ConcordatError } from "./errors.js";

export interface Primitives {
  sha256(data: Uint8Array): Promise<Uint8Array>;
  verify(publicKey: Uint8Array, message: Uint8Array, signature: Uint8Array): Promise<boolean>;
  random(size: number): Uint8Array;
}

export function subtle(): SubtleCrypto {
  if (globalThis.crypto?.subtle === undefined) {
    throw new ConcordatError(
      "there is no WebCrypto here",
      "serve the page by https or from localhost",
    );
  }
  return globalThis.crypto.subtle;
}

export const primitives: Primitives = {
  async sha256(data) {
    return new Uint8Array(await subtle().digest("SHA-256", concat(data)));
  },
  async verify(publicKey, message, signature) {
    const key = await subtle().importKey("raw", concat(publicKey), "Ed25519", false, ["verify"]);
    return subtle().verify("Ed25519", key, concat(signature), concat(message));
  },
  random(size) {
    return globalThis.crypto.getRandomValues(new Uint8Array(size));
  },
};

export function sha256(...parts: (Uint8Array | string)[]): Promise<Uint8Array> {
  return primitives.sha256(concat(...parts));
}
