/** Which ledgers know a key. No name is sent: it might be another ledger's. */
import { Ledger, type Profile, Refused, Unavailable, WebCryptoSigner } from "concordat";
import * as format from "../shell/format";
import { site } from "../shell/site";
import { isKeyRefused } from "../shell/visit";
import { t, UserError } from "../shell/words";
import { askFrame } from "./frames";
import { ledgerAt, nameOf, type SiteLedger } from "./paths";

/** The library gives a node three seconds, which a slow connection may need twice. */
const ROUNDS = 2;

type Owner = { is: "known"; party: string } | { is: "revoked" | "unknown" };

/** The first node that answers decides, so that other institutions do not see who signs in here. */
export async function ownerOf(
  keys: CryptoKeyPair,
  profile: Profile = site().profile,
): Promise<Owner> {
  const ledger = await Ledger.open(profile, { signer: await WebCryptoSigner.from("", keys) });
  let failure: unknown;
  try {
    for (const { name } of Array.from({ length: ROUNDS }, () => profile.nodes).flat()) {
      try {
        return { is: "known", party: await ledger.party(name) };
      } catch (error) {
        if (error instanceof Refused && isKeyRefused(error)) {
          return { is: error.reason === "KEY_REVOKED" ? "revoked" : "unknown" };
        }
        failure = error;
      }
    }
    throw failure;
  } finally {
    ledger.close();
  }
}

export type Finding = { path: string } & (
  | { is: "known"; ledger: SiteLedger; signer: WebCryptoSigner }
  | { is: "revoked" | "unknown" }
  | { is: "away"; error: unknown }
);

export async function findAt(
  path: string,
  keysOn: (ledger: SiteLedger) => Promise<CryptoKeyPair>,
): Promise<Finding> {
  try {
    const ledger = await ledgerAt(path);
    if (ledger === undefined) return { path, is: "unknown" };
    const keys = await keysOn(ledger);
    const owner = await ownerOf(keys, ledger.profile).catch((error) => {
      if (path === site().place.path) throw error;
      // Only its own pages may call that ledger's other gateways.
      return askFrame<Owner>(path, { question: "owner", input: keys });
    });
    if (owner.is !== "known") return { path, is: owner.is };
    return { path, is: "known", ledger, signer: await WebCryptoSigner.from(owner.party, keys) };
  } catch (error) {
    if (!(error instanceof Unavailable || error instanceof Refused)) throw error;
    return { path, is: "away", error };
  }
}

/** For a key that no ledger has accepted. One that could not be asked may be the right one. */
export function whyNotFound(findings: Finding[], otherwise: string): UserError {
  const away = findings.filter((one) => one.is === "away");
  if (away.length === 0) return new UserError(otherwise);
  const names = format.list(away.map(({ path }) => nameOf(path)));
  return new UserError(t("site.away", { names }), { cause: away[0]?.error });
}
