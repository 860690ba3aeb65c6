/** What this browser supports, and the keys that it generates. */
import { base64Decode } from "@bufbuild/protobuf/wire";
import { WebCryptoSigner } from "concordat";

export async function isSupported(): Promise<boolean> {
  const key = await WebCryptoSigner.generate("probe").catch(() => undefined);
  return key !== undefined && "locks" in navigator;
}

/**
 * The ledger does not record a key's purpose, and cleared storage forgets it. So a browser key is
 * chosen to begin with ten zero bits, and passkeys and codes made here are chosen not to.
 */
export function isBrowserKey(publicText: string): boolean {
  const [first, second = 0] = base64Decode(publicText.replace("ed25519:", ""));
  return first === 0 && second < 64;
}

const BATCH = 64;

export async function generateBrowserKey(party: string): Promise<WebCryptoSigner> {
  for (;;) {
    const batch = Array.from({ length: BATCH }, () => WebCryptoSigner.generate(party));
    const found = (await Promise.all(batch)).find(({ publicText }) => isBrowserKey(publicText));
    if (found) return found;
  }
}
