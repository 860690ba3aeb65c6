/**
 * A party's Ed25519 key, derived from a passkey's PRF output (WebAuthn Level 3, section 10.1.4).
 * No server checks the assertion: the ledger checks signatures of the derived key.
 */
import { base64Encode } from "@bufbuild/protobuf/wire";
import type { WebCryptoSigner } from "concordat";
import { showPrompt } from "../shell/prompt";
import { institution, site } from "../shell/site";
import { isKeyRefused, signIn, visit } from "../shell/visit";
import { t, UserError } from "../shell/words";
import { isMarkedAsBrowser } from "./browser";
import { deriveSigner } from "./code";

const DOMAIN = "concordat/passkey/v1";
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
function commonOptions() {
  return {
    challenge: crypto.getRandomValues(new Uint8Array(32)),
    extensions: { prf: { eval: { first: utf8(`${DOMAIN}\n${site().profile.ledger_id}\n`) } } },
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

async function authenticate(id?: ArrayBuffer): Promise<PublicKeyCredential> {
  const publicKey: PublicKeyCredentialRequestOptions = {
    ...commonOptions(),
    userVerification: "required",
    allowCredentials: id ? [{ type: "public-key", id }] : [],
  };
  const credential = await ceremony((signal) => navigator.credentials.get({ publicKey, signal }));
  // The browser only requests verification; the relying party must check it (section 7.2).
  const { authenticatorData } = credential.response as AuthenticatorAssertionResponse;
  const flags = new DataView(authenticatorData).getUint8(FLAGS_OFFSET);
  if ((flags & USER_VERIFIED) === 0) throw new UserError(t("passkey.cancelled"));
  return credential;
}

async function signerOf(party: string, credential: PublicKeyCredential): Promise<WebCryptoSigner> {
  const output = credential.getClientExtensionResults().prf?.results?.first;
  const secret = new Uint8Array((output as ArrayBuffer | undefined) ?? []);
  if (secret.length !== 32) throw unsupported();
  for (let counter = 0; ; counter++) {
    const signer = await deriveSigner(DOMAIN, party, base64Encode(secret), `${counter}`);
    if (!isMarkedAsBrowser(signer.publicText)) return signer;
  }
}

/** The caller registers the key. */
export async function createPasskey(party: string, displayName: string) {
  // An authenticator overwrites a passkey that has the same handle, perhaps the only working one.
  const id = utf8(`${party} ${crypto.randomUUID()}`).slice(0, USER_HANDLE_BYTES_MAX);
  const publicKey: PublicKeyCredentialCreationOptions = {
    ...commonOptions(),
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
  const signer = await signerOf(party, await authenticate(created.rawId));
  return { signer, passkey: created.rawId };
}

export async function signInWithPasskey(): Promise<void> {
  const credential = await authenticate();
  const { userHandle } = credential.response as AuthenticatorAssertionResponse;
  const [party = ""] = new TextDecoder().decode(userHandle ?? undefined).split(" ");
  if (!/^[a-z0-9._:-]+$/.test(party)) throw new UserError(t("passkey.unknown"));
  const signer = await signerOf(party, credential);
  await signIn({ signer, passkey: credential.rawId }).catch((cause) => {
    throw isKeyRefused(cause) ? new UserError(t("passkey.unknown"), { cause }) : cause;
  });
}

/** Asks again for the passkey that this visit began with, if any. Throws UserError. */
export async function confirmPresence(): Promise<void> {
  const { identity, party } = visit();
  if (!("signer" in identity) || identity.passkey === undefined) return;
  const { publicText } = await signerOf(party, await authenticate(identity.passkey));
  if (publicText !== identity.signer.publicText) throw new UserError(t("passkey.unknown"));
}
