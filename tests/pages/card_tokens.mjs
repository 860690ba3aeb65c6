// For card.mjs: independent verifiers, and tokens that the receptionist's page must not accept.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { createHash, createPublicKey, generateKeyPairSync, sign, verify } from "node:crypto";
import { readFileSync } from "node:fs";
import { SdJwtVcInstance } from "@sd-jwt/sd-jwt-vc";

const RAW = { dsaEncoding: "ieee-p1363" };
export const sha256 = (data) => createHash("sha256").update(data).digest();
export const encode = (value) => Buffer.from(JSON.stringify(value)).toString("base64url");
const decode = (text) => JSON.parse(Buffer.from(text, "base64url"));

/** The disclosed claims of a saved token. The library checks neither `typ` nor that `exp` exists. */
export async function verifyElsewhere(stage, token) {
  const [jws] = token.split("~");
  const [header, { iss, iat, exp }] = jws.split(".", 2).map(decode);
  assert.ok(stage.profile.nodes.some(({ gateway }) => gateway === iss));
  const { issuer, jwks } = await (await fetch(`${iss}/.well-known/jwt-vc-issuer`)).json();
  const file = stage.scratch("key.jwk", JSON.stringify(jwks.keys[0]));
  const kid = execFileSync("jose", ["jwk", "thp", "-a", "S256", "-i", file], { encoding: "utf8" });
  assert.deepEqual(header, { alg: "ES256", typ: "dc+sd-jwt", kid: kid.trim() });
  assert.deepEqual([issuer, exp - iat], [iss, 300]);
  execFileSync("jose", ["jws", "ver", "-i", stage.scratch("token.jws", jws), "-k", file]);
  const key = createPublicKey({ key: jwks.keys[0], format: "jwk" });
  const verifier = (data, signature) =>
    verify("sha256", Buffer.from(data), { key, ...RAW }, Buffer.from(signature, "base64url"));
  return (await new SdJwtVcInstance({ hasher: sha256, verifier }).verify(token)).payload;
}

export const BAD_TOKENS = {
  "no final ~": { end: "" },
  expired: { claims: { iat: 1000, exp: 1300 } },
  "no exp": { claims: { exp: undefined } },
  "valid for years": { claims: { exp: 2 ** 33 } },
  "another key": { key: generateKeyPairSync("ec", { namedCurve: "P-256" }).privateKey },
  "alg none": { header: { alg: "none" }, unsigned: true },
  "alg none, signed": { header: { alg: "none" } },
  "wrong typ": { header: { typ: "JWT" } },
  "another card": { claims: { sub: "0".repeat(64) } },
  "another ledger": { claims: { ledger: "0".repeat(64) } },
  "another contract": { claims: { contract: "other" } },
  "another type": { claims: { vct: "urn:concordat:document:1" } },
};

/** A gateway's token with one change, signed again with that gateway's key. */
export function altered(stage, node, token, change) {
  const [header, claims] = token.split(".", 2).map(decode);
  const { key = readFileSync(stage.path(node, "gateway/credential.key")), end = "~" } = change;
  const iat = Math.floor(Date.now() / 1000);
  const parts = [
    { ...header, ...change.header },
    { ...claims, iat, exp: iat + 300, ...change.claims },
  ];
  const input = parts.map(encode).join(".");
  const signature = sign("sha256", Buffer.from(input), { key, ...RAW }).toString("base64url");
  return `${input}.${change.unsigned ? "" : signature}${end}`;
}
