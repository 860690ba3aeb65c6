/** Verifies the one shape of SD-JWT VC (RFC 9901) that gateways issue. */
import { base64Decode, base64Encode } from "@bufbuild/protobuf/wire";

export type Claims = Record<string, unknown>;

export interface Expected {
  keys: (JsonWebKey & { kid?: string })[];
  claims: Record<"iss" | "vct" | "ledger" | "contract" | "sub", string>;
}

const FORM = /^([\w-]+)\.([\w-]+)\.([\w-]{86})~$/;
const ES256 = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" };
const LIFETIME_MAX_S = 300;

export const randomBytes = (size: number) => crypto.getRandomValues(new Uint8Array(size));

export async function sha256(...parts: (string | Uint8Array | Blob)[]): Promise<Uint8Array> {
  const whole = await new Blob(parts as BlobPart[]).arrayBuffer();
  return new Uint8Array(await crypto.subtle.digest("SHA-256", whole));
}

function decodeJson(text: string) {
  return JSON.parse(new TextDecoder("utf-8", { fatal: true }).decode(base64Decode(text)));
}

/** The claims of a token without disclosures. Throws unless it is authentic and current. */
export async function verifyToken(token: string, expected: Expected): Promise<Claims> {
  const [, head, body, signature] = FORM.exec(token) ?? [];
  if (!head || !body || !signature) throw new Error("not an SD-JWT");
  const { alg, typ, kid, crit } = decodeJson(head);
  const jwk = expected.keys.find((key) => key.kid === kid);
  if (alg !== "ES256" || typ !== "dc+sd-jwt" || crit || !jwk) throw new Error("wrong header");
  const key = await crypto.subtle.importKey("jwk", jwk, ES256, false, ["verify"]);
  const signed = new TextEncoder().encode(`${head}.${body}`);
  if (!(await crypto.subtle.verify(ES256, key, new Uint8Array(base64Decode(signature)), signed))) {
    throw new Error("wrong signature");
  }
  const claims = decodeJson(body);
  for (const [name, value] of Object.entries({ ...expected.claims, _sd_alg: "sha-256" })) {
    if (claims[name] !== value) throw new Error(`wrong ${name}`);
  }
  const { iat, exp } = claims;
  if (!(Number.isInteger(exp) && Date.now() / 1000 < exp && exp - iat <= LIFETIME_MAX_S)) {
    throw new Error("wrong exp");
  }
  return claims;
}

export function makeDisclosure(name: string, value: string): string {
  const json = JSON.stringify([base64Encode(randomBytes(16), "url"), name, value]);
  return base64Encode(new TextEncoder().encode(json), "url");
}

/** Over the encoded text, not over what it encodes. */
export async function digestOf(disclosure: string): Promise<string> {
  return base64Encode(await sha256(disclosure), "url");
}

export function readDisclosure(disclosure: string): [name: string, value: string] | undefined {
  try {
    const parts = decodeJson(disclosure);
    const isText = parts.length === 3 && parts.every((part: unknown) => typeof part === "string");
    return isText ? [parts[1], parts[2]] : undefined;
  } catch {
    return undefined;
  }
}
