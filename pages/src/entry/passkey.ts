/**
 * A party's Ed25519 key, derived from a passkey's PRF output (WebAuthn Level 3, section 10.1.4).
 * No server checks the assertion: the ledger checks signatures of the derived key.
 */
import { base64Encode } from "@bufbuild/protobuf/wire";
import type { WebCryptoSigner } from "concordat";
import { showPrompt } from "../shell/prompt";
import { institution, site } from "../shell/site";
import { isKeyRefused, signIn, visit } from "../shell/visit";
import { type Assertion, loadWholeSite, type NewPasskey, wholeSite } from "../shell/whole-site";
import { t, UserError } from "../shell/words";
import { isMarkedAsBrowser } from "./browser";
import { deriveSigner } from "./code";

const DOMAIN = "concordat/passkey/v1";
/** In a user handle, in place of the party: the passkey is for all ledgers of a site. */
export const ANY_PARTY = "*";
const USER_HANDLE_BYTES_MAX = 64;
const FLAGS_OFFSET = 32;
const USER_VERIFIED = 0x04;
/** COSE identifiers of ES256, EdDSA and RS256. */
const ALGORITHMS = [-7, -8, -257];

const utf8 = (text: string) => new TextEncoder().encode(text);

const unsupported = () =>
  new UserError(
    t(site().signIn.require_passkey ? "passkey.unsupported.required" : "passkey.unsupported"),
  );

/** WebAuthn needs a domain name; it refuses IP addresses. */
export function offersPasskeys(): boolean {
  return "PublicKeyCredential" in window && !/^[\d.]+$|:/.test(location.hostname);
}

/** The party is not known before the user picks a passkey, so it is mixed in afterwards. */
async function commonOptions() {
  const ledger = (await wholeSite()?.firstLedger()) ?? site().profile.ledger_id;
  return {
    challenge: crypto.getRandomValues(new Uint8Array(32)),
    extensions: { prf: { eval: { first: utf8(`${DOMAIN}\n${ledger}\n`) } } },
  };
}

/** Browsers do not say whether the user cancelled, failed verification, or has no passkey. */
async function ceremony(
  ask: (signal: AbortSignal) => Promise<Credential | null>,
): Promise<PublicKeyCredential> {
  const credential = await showPrompt(ask).catch((cause) => {
    throw new UserError(t("passkey.cancelled"), { cause });
  });
  if (credential === null) throw new UserError(t("passkey.cancelled"));
  return credential as PublicKeyCredential;
}

export async function authenticate(id?: ArrayBuffer): Promise<Assertion> {
  const publicKey: PublicKeyCredentialRequestOptions = {
    ...(await commonOptions()),
    userVerification: "required",
    allowCredentials: id ? [{ type: "public-key", id }] : [],
  };
  const credential = await ceremony((signal) => navigator.credentials.get({ publicKey, signal }));
  // The browser only requests verification; the relying party must check it (section 7.2).
  const { authenticatorData, userHandle } = credential.response as AuthenticatorAssertionResponse;
  const flags = new DataView(authenticatorData).getUint8(FLAGS_OFFSET);
  if ((flags & USER_VERIFIED) === 0) throw new UserError(t("passkey.cancelled"));
  const output = credential.getClientExtensionResults().prf?.results?.first;
  const secret = new Uint8Array((output as ArrayBuffer | undefined) ?? []);
  const [holder = ""] = new TextDecoder().decode(userHandle ?? undefined).split(" ");
  return { id: credential.rawId, holder, secret };
}

/** `lines` come before the secret and the counter in the seed. */
export async function passkeySigner(
  party: string,
  lines: string[],
  secret: Uint8Array,
): Promise<WebCryptoSigner> {
  if (secret.length !== 32) throw unsupported();
  for (let counter = 0; ; counter++) {
    const signer = await deriveSigner(party, [...lines, base64Encode(secret), `${counter}`]);
    if (!isMarkedAsBrowser(signer.publicText)) return signer;
  }
}

/** The key of a passkey whose user handle has the party. */
export function namedSigner(party: string, secret: Uint8Array, ledger = site().profile.ledger_id) {
  return passkeySigner(party, [DOMAIN, ledger, party], secret);
}

/** Also if the site has only one ledger left. */
async function siteSigner(party: string, { secret }: Assertion): Promise<WebCryptoSigner> {
  return (await loadWholeSite()).unnamedSigner(party, secret, site().profile.ledger_id);
}

/** The caller registers the key. */
export async function createPasskey(party: string, displayName = party): Promise<NewPasskey> {
  const holder = wholeSite() ? ANY_PARTY : party;
  // An authenticator overwrites a passkey that has the same handle, perhaps the only working one.
  const id = utf8(`${holder} ${crypto.randomUUID()}`).slice(0, USER_HANDLE_BYTES_MAX);
  const publicKey: PublicKeyCredentialCreationOptions = {
    ...(await commonOptions()),
    rp: { name: institution().name ?? "Concordat" },
    user: { id, name: party, displayName },
    pubKeyCredParams: ALGORITHMS.map((alg) => ({ type: "public-key", alg })),
    authenticatorSelection: { residentKey: "required", userVerification: "required" },
  };
  const created = await ceremony((signal) => navigator.credentials.create({ publicKey, signal }));
  if (created.getClientExtensionResults().prf?.enabled === false) {
    throw unsupported();
  }
  // Only an assertion shows that she can sign in later; some authenticators answer only one of them.
  const assertion = { ...(await authenticate(created.rawId)), holder };
  const signer = await (holder === party
    ? namedSigner(party, assertion.secret)
    : siteSigner(party, assertion));
  return { signer, assertion };
}

export async function signInWithPasskey(): Promise<void> {
  const assertion = await authenticate();
  const { id, holder, secret } = assertion;
  if (wholeSite() || holder === ANY_PARTY) return (await loadWholeSite()).signIn(assertion);
  if (!/^[a-z0-9._:-]+$/.test(holder)) throw new UserError(t("passkey.unknown"));
  await signIn({ signer: await namedSigner(holder, secret), passkey: id }).catch((cause) => {
    throw isKeyRefused(cause) ? new UserError(t("passkey.unknown"), { cause }) : cause;
  });
}

/** Before she signs a request. A change of keys always needs confirmPresence. */
export async function confirmSigning(): Promise<void> {
  if (!wholeSite()?.hasJustSignedIn()) await confirmPresence();
}

/** Asks again for the passkey that this visit began with, if any. Throws UserError. */
export async function confirmPresence(): Promise<void> {
  const { identity, party } = visit();
  if (!("signer" in identity) || identity.passkey === undefined) return;
  const assertion = await authenticate(identity.passkey);
  const isInUse = ({ publicText }: WebCryptoSigner) => publicText === identity.signer.publicText;
  // An assertion for a given passkey need not have its user handle, so both kinds are tried.
  if (isInUse(await namedSigner(party, assertion.secret))) return;
  if (!isInUse(await siteSigner(party, assertion))) throw new UserError(t("passkey.unknown"));
}
