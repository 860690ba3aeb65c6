/**
 * Whom a client trusts, and who it is itself (clients/core/trust.h): the authorities of the profile until
 * the ledger has told others. Files are read again for new connections: a program runs for years.
 */
import { createPrivateKey, X509Certificate } from "node:crypto";
import { createSecureContext, type SecureContext, type TLSSocket } from "node:tls";
import { fromHex, hex } from "../bytes.js";
import { CertificateError, messageOf } from "../errors.js";
import { isObject } from "../json.js";
import type { Profile } from "../profile.js";
import type { Charter } from "../proof/charter.js";
import { type Beside, readPublic, readSecret } from "./files.js";
import { isLater } from "./revision.js";

export interface Authority {
  /** Whose nodes it certifies; undefined: anybody's. */
  institution: string | undefined;
  certificate: X509Certificate;
}

/** Authorities after a block; the charter's text is empty if they were not proved. */
export interface Told {
  charter: Charter;
  authorities: Authority[];
}

export const RENEW = "have your institution issue one with `concordat certificate new`";
const CHECK_CA =
  'check "ca" in the profile: it names the authorities of this ledger\'s institutions';

/** A node whose certificate nobody known has issued: the ledger may have other authorities. */
export class Stranger extends Error {}

export function strangerError(name: string, { message }: Stranger): CertificateError {
  return new CertificateError(
    `the certificate of node ${name} is not trusted (${message})`,
    `${CHECK_CA}. If those were exchanged long ago, take the file PROFILE.authorities of ` +
      "somebody you trust",
  );
}

/** concordat://ORIGIN/INSTITUTION/KIND/NAME (lib/crypto/identity.h) */
function identityOf(certificate: X509Certificate) {
  const uris = (certificate.subjectAltName ?? "").split(", ").filter((n) => n.startsWith("URI:"));
  const form = /^URI:concordat:\/\/(.+)\/([^/]+)\/([^/]+)\/([^/]+)$/;
  const [, origin, institution, kind, name] = (uris.length === 1 && form.exec(`${uris[0]}`)) || [];
  return { origin, institution, kind, name };
}

/** The institution of an officer, if the node is another one's. */
export function homeOfGuest({ own }: Credentials, node: X509Certificate): string | undefined {
  if (own === undefined) return undefined;
  const { kind, institution } = identityOf(new X509Certificate(own));
  return kind === "officer" && institution !== identityOf(node).institution
    ? institution
    : undefined;
}

function readCertificates(path: string, remedy: string): [X509Certificate, ...X509Certificate[]] {
  const blocks = readPublic(path).match(
    /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g,
  );
  try {
    const [first = "", ...rest] = blocks ?? [];
    return [new X509Certificate(first), ...rest.map((block) => new X509Certificate(block))];
  } catch {
    throw new CertificateError(`${path} holds no certificate in PEM`, remedy);
  }
}

function readOwn({ cert, key, origin }: Profile): { cert?: string; key?: string } {
  if (cert === undefined || key === undefined) return {};
  const chain = readCertificates(cert, RENEW);
  const [own] = chain;
  const secret = readSecret(key);
  let fits = false;
  try {
    fits = own.checkPrivateKey(createPrivateKey(secret));
  } catch {
    // What is no key fits no certificate.
  }
  if (!fits) {
    const remedy = 'name under "key" in the profile the key that was made with "cert"';
    throw new CertificateError(`${key} is not the key of ${cert}`, remedy);
  }
  if (Date.parse(own.validTo) < Date.now()) {
    throw new CertificateError(`${cert} has expired on ${own.validTo}`, RENEW);
  }
  if (identityOf(own).origin !== origin) {
    throw new CertificateError(`${cert} is no certificate of the ledger ${origin}`, RENEW);
  }
  return { cert: chain.join(""), key: secret };
}

function readTold(file: Beside): Told | undefined {
  const { epoch, height, charter, authorities, key_changes } = file.read();
  if (typeof height !== "number" || !Number.isInteger(height) || height < 1) return undefined;
  const readable = (Array.isArray(authorities) ? authorities : [])
    .filter(isObject)
    .flatMap((one) => {
      try {
        const certificate = new X509Certificate(fromHex(one.certificate) ?? "");
        return { institution: `${one.institution}`, certificate };
      } catch {
        return [];
      }
    });
  const text = typeof charter === "string" ? charter : "";
  const keyChanges = (Array.isArray(key_changes) ? key_changes : []).filter(isObject).map((c) => ({
    height: Number(c.height),
    action: `${c.action}`,
    institution: `${c.institution}`,
    key: `${c.key}`,
  }));
  return {
    charter: { epoch: Number(epoch) || 1, height: BigInt(height), text, keyChanges },
    authorities: readable,
  };
}

/** What one connection is made with. */
export interface Credentials {
  context: SecureContext;
  authorities: Authority[];
  /** The client's own certificate. */
  own: string | undefined;
}

export class Trust {
  told: Told | undefined;
  #credentials: Credentials | undefined;

  constructor(
    private readonly profile: Profile,
    private readonly file: Beside,
  ) {
    this.read();
  }

  /** What cannot be read stays as it was, unless the certificate of before has expired. */
  read(): Credentials {
    const filed = readTold(this.file);
    if (filed && isLater(filed.charter, this.told?.charter)) this.told = filed;
    try {
      const authorities =
        this.told?.authorities ??
        (this.profile.ca ?? [])
          .flatMap((path) => readCertificates(path, CHECK_CA))
          .map((certificate) => ({ institution: undefined, certificate }));
      const own = readOwn(this.profile);
      const ca = authorities.map(({ certificate }) => certificate.toString());
      const context = createSecureContext({ ...own, ca, minVersion: "TLSv1.3" });
      this.#credentials = { context, authorities, own: own.cert };
      return this.#credentials;
    } catch (error) {
      const own = this.#credentials?.own;
      const ended = own !== undefined && Date.parse(new X509Certificate(own).validTo) < Date.now();
      if (this.#credentials === undefined || ended) throw error;
      return this.#credentials;
    }
  }

  async adopt(told: Told): Promise<void> {
    this.told = told;
    await this.file.write({
      height: Number(told.charter.height),
      charter: told.charter.text,
      epoch: told.charter.epoch,
      key_changes: told.charter.keyChanges,
      authorities: told.authorities.map(({ institution, certificate }) => ({
        institution,
        fingerprint: certificate.fingerprint256.replaceAll(":", "").toLowerCase(),
        certificate: hex(certificate.raw),
      })),
    });
  }

  /** Any node of this ledger is accepted: a successor may have taken over the address. */
  checkNode(leaf: X509Certificate, name: string): void {
    const is = identityOf(leaf);
    if (is.origin !== this.profile.origin || is.kind !== "node") {
      throw new CertificateError(
        `the server for ${name} is not a node of ${this.profile.origin}, but ${leaf.subjectAltName}`,
        'check "nodes", "origin" and "ca" in the profile',
      );
    }
  }
}

/** Throws Stranger unless an authority that counts for its institution has certified the node. */
export function checkIssuer(socket: TLSSocket, name: string, { authorities }: Credentials): void {
  const chain: X509Certificate[] = [];
  let link = socket.getPeerCertificate(true);
  for (; link?.raw && chain.length < 8; link = link.issuerCertificate) {
    chain.push(new X509Certificate(link.raw));
  }
  if (`${socket.authorizationError}` === "CERT_HAS_EXPIRED") {
    const remedy = "its operator renews it with `concordat node keygen --renew`";
    throw new CertificateError(
      `the certificate of node ${name}, or its authority, has expired`,
      remedy,
    );
  }
  if (!socket.authorized) throw new Stranger(messageOf(socket.authorizationError));
  // OpenSSL has found a way to some authority, and does not say to which.
  const { institution } = identityOf(chain[0] as X509Certificate);
  const issuers = authorities.filter((one) => (one.institution ?? institution) === institution);
  for (const [i, certificate] of chain.entries()) {
    if (issuers.some((issuer) => certificate.verify(issuer.certificate.publicKey))) return;
    const next = chain[i + 1];
    if (next === undefined || !next.ca || !certificate.verify(next.publicKey)) break;
  }
  throw new Stranger(`no authority of ${institution} has issued it`);
}
