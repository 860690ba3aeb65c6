/** One passkey gives each ledger a key that tells nothing of the others. */
import { ANY_PARTY, namedSigner, passkeySigner } from "../entry/passkey";
import type { Assertion } from "../shell/whole-site";
import type { SiteLedger } from "./paths";

/** The party is not part of the seed, since only the ledger knows it. */
export function unnamedSigner(party: string, secret: Uint8Array, ledger: string) {
  return passkeySigner(party, ["concordat/passkey/v2", ledger], secret);
}

/** A passkey from before the site had several ledgers keeps its key on the first. */
export const isNamedOn = ({ place }: SiteLedger, { holder }: Assertion): boolean =>
  place.scope === "" && holder !== ANY_PARTY;

export async function keysOn(ledger: SiteLedger, assertion: Assertion): Promise<CryptoKeyPair> {
  const derive = isNamedOn(ledger, assertion) ? namedSigner : unnamedSigner;
  return (await derive(assertion.holder, assertion.secret, ledger.id)).keys;
}
