/** Document certificates (docs/reference/credentials.md). verify/certificate.c reads them offline. */

import { fromBinary } from "@bufbuild/protobuf";
import { base64Decode, base64Encode } from "@bufbuild/protobuf/wire";
import { BodySchema, EnvelopeSchema } from "concordat/proto/ledger";
import { ArgsSchema } from "concordat/proto/rules";
import { sha256 } from "../proofs/token";
import { hex } from "../shell/hex";
import { t, UserError } from "../shell/words";

const HEADER = "concordat-certificate@v1";
const FIELDS = ["salt", "request", "outcome", "receipt"] as const;
const CERTIFICATE_BYTES_MAX = 64 << 10;
/** WebCrypto hashes only what is in memory at once. */
const FILE_MEGABYTES_MAX = 500;

/** What a certificate claims; ledger and seal are hexadecimal. */
export interface Certificate {
  salt: Uint8Array;
  ledger: string;
  contract: string;
  seal: string;
}

export async function sealOf(salt: Uint8Array, file: File): Promise<Uint8Array> {
  if (file.size > FILE_MEGABYTES_MAX * 1e6) {
    throw new UserError(t("documents.too_large", { name: file.name, count: FILE_MEGABYTES_MAX }));
  }
  return sha256("concordat/document/v1\n", salt, file);
}

export function writeCertificate(parts: Record<(typeof FIELDS)[number], Uint8Array>): string {
  return [HEADER, ...FIELDS.map((name) => `${name} ${base64Encode(parts[name])}`), ""].join("\n");
}

/** The format is ASCII. Dropping byte order marks and zeros also reads it when saved as UTF-16. */
async function wordsOf(file: File): Promise<string[]> {
  const text = await file.slice(0, CERTIFICATE_BYTES_MAX).text();
  return text
    .replaceAll("\0", "")
    .replace(/^\uFFFD+/, "")
    .trim()
    .split(/\s+/);
}

export async function isCertificate(file: File): Promise<boolean> {
  return (await wordsOf(file))[0] === HEADER;
}

export async function readCertificate(file: File): Promise<Certificate> {
  const words = await wordsOf(file);
  try {
    const [salt, request] = FIELDS.map((name, at) => {
      if (words[1 + 2 * at] !== name) throw new Error(`no ${name}`);
      return base64Decode(words[2 + 2 * at] ?? "");
    });
    if (salt?.length !== 32 || !request) throw new Error("no salt");
    const { ledgerId, events } = fromBinary(BodySchema, fromBinary(EnvelopeSchema, request).body);
    const { contract = "", args = new Uint8Array() } = events[0] ?? {};
    const seal = fromBinary(ArgsSchema, args).args.find(({ name }) => name === "seal")?.value?.kind;
    if (seal?.case !== "octets" || seal.value.length !== 32) throw new Error("no seal");
    return { salt, ledger: hex(ledgerId), contract, seal: hex(seal.value) };
  } catch (cause) {
    throw new UserError(t("check.document.damaged", { name: file.name }), { cause });
  }
}
