/** A code is for one ledger, but may be typed on the page of another. */
import { readCode } from "../entry/code";
import { href } from "../shell/address";
import { site } from "../shell/site";
import { siteTabStorage } from "../shell/web-storage";
import { t } from "../shell/words";
import { type Finding, findAt, whyNotFound } from "./find";
import { allPaths } from "./paths";

/** In an address, a recovery code would stay in the browser's history. */
const FORWARDED = "forwarded-code";

const isIssuer = ({ is }: Finding) => is === "known" || is === "revoked";

/** The name goes to no gateway until a ledger has recognized the code's key. */
export async function forwardCode(party: string, typed: string): Promise<boolean> {
  const find = (path: string) =>
    findAt(path, async ({ id }) => (await readCode(party, typed, id)).signer.keys);
  const own = await find(site().place.path);
  if (isIssuer(own)) return false;
  const others = await Promise.all(
    (await allPaths()).filter((path) => path !== own.path).map(find),
  );
  const issuer = others.find(isIssuer);
  if (issuer === undefined) throw whyNotFound([own, ...others], t("entry.code.unknown"));
  siteTabStorage.setItem(FORWARDED, typed);
  location.replace(issuer.path + href("join", party));
  return true;
}

export function takeForwardedCode(): string | undefined {
  const typed = siteTabStorage.getItem(FORWARDED);
  siteTabStorage.removeItem(FORWARDED);
  return typed ?? undefined;
}
