/** One passkey for all ledgers of the site: signing in, and adding an account to it. */
import { WebCryptoSigner } from "concordat";
import { TEMPORARY_PASSKEY } from "../entry/enrol";
import { authenticate } from "../entry/passkey";
import { site } from "../shell/site";
import { recall } from "../shell/store";
import { forgetVisitor, keepVisitor, signIn } from "../shell/visit";
import { siteTabStorage } from "../shell/web-storage";
import type { Assertion, NewPasskey } from "../shell/whole-site";
import { t, UserError } from "../shell/words";
import {
  askOther,
  keepMissed,
  otherAccounts,
  otherLedgers,
  passkeyOf,
  recallMissed,
} from "./accounts";
import { isNamedOn, keysOn } from "./derive";
import { type Finding, findAt, whyNotFound } from "./find";
import { allPaths, ledgerAt, nameOf, ownLedger } from "./paths";

/** In this tab's storage: when a passkey last signed her in, in milliseconds. */
const SIGNED_IN_AT = "signed-in-at";
const JUST_NOW_MS = 5 * 60_000;

/** Somebody who comes for one task, on whichever ledger, then answers a single prompt. */
export function hasJustSignedIn(): boolean {
  const ageMs = Date.now() - Number(siteTabStorage.getItem(SIGNED_IN_AT));
  return ageMs >= 0 && ageMs < JUST_NOW_MS;
}

const isHere = ({ path }: Finding) => path === site().place.path;
const knownIn = (findings: Finding[]) => findings.filter((one) => one.is === "known");

function findAll(paths: string[], assertion: Assertion): Promise<Finding[]> {
  return Promise.all(paths.map((path) => findAt(path, (ledger) => keysOn(ledger, assertion))));
}

/** Throws if no ledger accepts the passkey. */
async function findAccounts(assertion: Assertion): Promise<Finding[]> {
  const findings = await findAll(await allPaths(), assertion);
  if (knownIn(findings).length === 0) throw whyNotFound(findings, t("passkey.unknown"));
  return findings;
}

async function signInElsewhere(findings: Finding[], assertion: Assertion): Promise<void> {
  for (const { signer, ledger } of knownIn(findings).filter((one) => !isHere(one))) {
    await keepVisitor({ signer, passkey: assertion.id }, ledger.place);
  }
  const missed = findings.filter(({ is }) => is === "away").map(({ path }) => path);
  await keepMissed(missed, assertion);
}

export async function signInEverywhere(assertion: Assertion): Promise<void> {
  const findings = await findAccounts(assertion);
  // Whoever was signed in may be somebody else.
  for (const { place } of await otherAccounts()) await forgetVisitor(place.scope);
  await signInElsewhere(findings, assertion);
  siteTabStorage.setItem(SIGNED_IN_AT, `${Date.now()}`);
  const known = knownIn(findings);
  const own = known.find(isHere);
  if (own) return signIn({ signer: own.signer, passkey: assertion.id });
  location.assign(`${known[0]?.path}`); // every ledger's home page shows them all
}

/** Asks for the passkey again, because only its keys are kept, and a missed ledger has none. */
export async function signInWhereMissed(): Promise<void> {
  const missed = await recallMissed();
  const paths = (await otherLedgers()).filter((one) => one.isMissed).map(({ path }) => path);
  if (missed === undefined || paths.length === 0) return;
  const assertion = { ...(await authenticate(missed.passkey.id)), ...missed.passkey };
  await signInElsewhere(await findAll(paths, assertion), assertion);
}

/**
 * She picks a passkey that opens another ledger of this site. One that opens none may be on a lost
 * phone, and revoked for that reason.
 */
export async function choosePasskey(party: string): Promise<NewPasskey> {
  const assertion = await authenticate();
  const findings = await findAccounts(assertion);
  const own = findings.find(isHere);
  const [ledger, name] = [ownLedger(), nameOf(site().place.path)];
  if (own?.is === "away") throw own.error;
  if (own?.is === "revoked") throw new UserError(t("site.passkey.revoked", { name }));
  const owner =
    own?.is === "known"
      ? own.signer.party
      : isNamedOn(ledger, assertion)
        ? assertion.holder
        : party;
  if (owner !== party) throw new UserError(t("site.passkey.taken", { name }));
  await signInElsewhere(findings, assertion);
  const marks = knownIn(findings).map((one) =>
    recall(TEMPORARY_PASSKEY + one.signer.publicText, one.ledger.place.scope),
  );
  const signer = await WebCryptoSigner.from(party, await keysOn(ledger, assertion));
  return { signer, assertion, isTemporary: (await Promise.all(marks)).some(Boolean) };
}

/** An account that fails keeps the old passkey, which "My keys" then points out. */
export async function carryOver(assertion: Assertion): Promise<void> {
  const carried = (await otherLedgers()).map(async (other) => {
    const { account, path } = other;
    const ledger =
      account && passkeyOf(account) === "same" && (await ledgerAt(path).catch(() => undefined));
    if (!ledger) return;
    const signer = await WebCryptoSigner.from(account.party, await keysOn(ledger, assertion));
    const { state } = await askOther(other, "passkey", { input: signer.publicText });
    if (state === "answered") await keepVisitor({ signer, passkey: assertion.id }, ledger.place);
  });
  await Promise.all(carried);
}
