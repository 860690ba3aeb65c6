/** A code or a key file is for one ledger, but may be entered on the page of another. */
import { readCode } from "../entry/code";
import { href } from "../shell/address";
import { site } from "../shell/site";
import { keepVisitor } from "../shell/visit";
import { siteTabStorage } from "../shell/web-storage";
import { t, UserError } from "../shell/words";
import { otherAccounts } from "./accounts";
import { type Finding, findAt, whyNotFound } from "./find";
import { leaveAccounts } from "./leave";
import { allPaths, type SiteLedger } from "./paths";

/** In an address, a recovery code would stay in the browser's history. */
const FORWARDED = "forwarded-code";

const isHere = ({ path }: Finding) => path === site().place.path;
const isIssuer = ({ is }: Finding) => is === "known" || is === "revoked";

/** Asks by the key alone, so the name goes to no gateway of the wrong ledger. */
async function findIssuer(
  keysOn: (ledger: SiteLedger) => Promise<CryptoKeyPair>,
  ifUnknown: string,
): Promise<Finding> {
  const own = await findAt(site().place.path, keysOn);
  if (isIssuer(own)) return own;
  const paths = (await allPaths()).filter((path) => path !== own.path);
  const others = await Promise.all(paths.map((path) => findAt(path, keysOn)));
  const issuer = others.find(isIssuer);
  if (issuer === undefined) throw whyNotFound([own, ...others], ifUnknown);
  return issuer;
}

export async function forwardCode(party: string, typed: string): Promise<boolean> {
  const keysOn = async ({ id }: SiteLedger) => (await readCode(party, typed, id)).signer.keys;
  const issuer = await findIssuer(keysOn, t("entry.code.unknown"));
  if (isHere(issuer)) return false;
  siteTabStorage.setItem(FORWARDED, typed);
  location.replace(issuer.path + href("join", party));
  return true;
}

export function takeForwardedCode(): string | undefined {
  const typed = siteTabStorage.getItem(FORWARDED);
  siteTabStorage.removeItem(FORWARDED);
  return typed ?? undefined;
}

export async function forwardKeyFile(party: string, keys: CryptoKeyPair): Promise<boolean> {
  const unknown = t("entry.file.unknown");
  const issuer = await findIssuer(async () => keys, unknown);
  if (isHere(issuer)) return false;
  if (issuer.is !== "known" || issuer.signer.party !== party) throw new UserError(unknown);
  // Whoever is signed in may be somebody else.
  await leaveAccounts(await otherAccounts());
  await keepVisitor({ signer: issuer.signer }, issuer.ledger.place);
  location.assign(issuer.path);
  return true;
}
