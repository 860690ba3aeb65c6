/** Who signs for a party. */
import { base64Encode } from "@bufbuild/protobuf/wire";
import { concat } from "./bytes.js";
import { subtle } from "./crypto.js";
import { BadArgument, checkTypes } from "./errors.js";

/** A key file, a key in the browser, a hardware module: whatever has these three. */
export interface Signer {
  readonly party: string;
  /** 32 bytes, Ed25519. */
  readonly publicKey: Uint8Array;
  /** 64 bytes: pure Ed25519 (RFC 8032) over the message. */
  sign(message: Uint8Array): Uint8Array | Promise<Uint8Array>;
}

const REMEDY = "a signer has a party, a publicKey of 32 bytes, and sign(), which gives 64 bytes";

export function checkSigner(signer: Signer): Signer {
  const { party, publicKey, sign } = signer ?? {};
  const keyed = publicKey instanceof Uint8Array && publicKey.length === 32;
  if (typeof party !== "string" || !keyed || typeof sign !== "function") {
    throw new BadArgument("signer", "this is no signer", REMEDY);
  }
  return signer;
}

export async function signWith(signer: Signer, message: Uint8Array): Promise<Uint8Array> {
  const signature = new Uint8Array(await signer.sign(message));
  if (signature.length !== 64) {
    throw new BadArgument(
      "signer",
      `that of ${signer.party} gave ${signature.length} bytes`,
      REMEDY,
    );
  }
  return signature;
}

/** Signs with a key of WebCrypto, which need not be extractable. */
export class WebCryptoSigner implements Signer {
  private constructor(
    readonly party: string,
    readonly publicKey: Uint8Array,
    /** IndexedDB can keep these between visits. */
    readonly keys: CryptoKeyPair,
  ) {}

  static async from(party: string, keys: CryptoKeyPair): Promise<WebCryptoSigner> {
    checkTypes({ party });
    if ([keys?.privateKey, keys?.publicKey].some((key) => key?.algorithm?.name !== "Ed25519")) {
      throw new BadArgument("keys", "no pair of Ed25519 keys", "use WebCryptoSigner.generate()");
    }
    const publicKey = new Uint8Array(await subtle().exportKey("raw", keys.publicKey));
    return new WebCryptoSigner(party, publicKey, keys);
  }

  /** A new key that no script can read. The party's institution registers `publicText`. */
  static async generate(party: string): Promise<WebCryptoSigner> {
    const keys = await subtle().generateKey("Ed25519", false, ["sign", "verify"]);
    return WebCryptoSigner.from(party, keys as CryptoKeyPair);
  }

  /** "ed25519:...", as `concordat party add --key` takes it. */
  get publicText(): string {
    return `ed25519:${base64Encode(this.publicKey)}`;
  }

  async sign(message: Uint8Array): Promise<Uint8Array> {
    checkTypes({ message });
    return new Uint8Array(await subtle().sign("Ed25519", this.keys.privateKey, concat(message)));
  }
}
