// Rules that count or compare institutions. Of four, two are half and no majority.
import assert from "node:assert/strict";
import { generateKeyPairSync, sign } from "node:crypto";
import { mock, test } from "node:test";
import { askMajority } from "pages/ballot/gateways";
import { DOCUMENT, poll } from "pages/proofs/quorum";
import { homeNodes, loadSite } from "pages/shell/site";

mock.timers.enable({ apis: ["Date"], now: Date.parse("2027-03-10T12:00Z") });

const DOWN = undefined;
const KEYS = generateKeyPairSync("ec", { namedCurve: "P-256" });
const METADATA = { issuer: "i", institutions: 4, jwks: { keys: [KEYS.publicKey.export({ format: "jwk" })] } };
const QUESTION = { ...DOCUMENT, contract: "permits", options: {}, sub: "seal" };

function token(status) {
  const iat = Math.floor(Date.now() / 1000);
  const claims = { ...QUESTION, iss: "i", ledger: "l", _sd_alg: "sha-256", iat, exp: iat + 300, status };
  const encode = (part) => Buffer.from(JSON.stringify(part)).toString("base64url");
  const signed = `${encode({ alg: "ES256", typ: "dc+sd-jwt" })}.${encode(claims)}`;
  const signature = sign("sha256", Buffer.from(signed), { key: KEYS.privateKey, dsaEncoding: "ieee-p1363" });
  return `${signed}.${signature.toString("base64url")}~`;
}

/** One gateway per item of `institutions`. Each gives its answer to a job that comes without cookies. */
async function serve(institutions, answers = []) {
  const nodes = [...institutions].map((institution, i) => ({
    name: `n${i}`,
    institution,
    gateway: `https://gateway${i}.example`,
  }));
  globalThis.fetch = async (url, init) => {
    if (url === "profile.json") return Response.json({ ledger_id: "l", nodes });
    if (url.endsWith("jwt-vc-issuer")) return Response.json(METADATA);
    assert.equal(init.credentials, "omit");
    const answer = answers[nodes.findIndex(({ gateway }) => url.startsWith(gateway))];
    return answer === DOWN ? new Response("", { status: 503 }) : Response.json(answer);
  };
  await loadSite();
  return nodes;
}

test("a public check needs three of four institutions", async (context) => {
  context.mock.method(globalThis, "setTimeout", () => {}); // no gateway is slow
  const [valid, revoked, no] = [token("valid"), token("revoked"), null].map((credential) => ({ credential }));
  for (const [name, institutions, answers, expected] of [
    ["three agree", "abcd", [revoked, valid, valid, valid], "confirmed"],
    ["three deny", "abcd", [valid, no, no, no], "denied"],
    ["two are down", "abcd", [valid, valid, DOWN, DOWN], "undecided"],
    ["a tie", "abcd", [valid, valid, revoked, revoked], "undecided"],
    ["one has two gateways", "aabcd", [valid, valid, valid, no, no], "undecided"],
    ["the profile lacks one", "abc", [valid, valid, no], "undecided"],
  ]) {
    await serve(institutions, answers);
    const { is, claims } = await poll(QUESTION);
    assert.equal(is, expected, name);
    if (claims) assert.equal(claims.status, "valid");
  }
});

test("an election's status needs three of four institutions", async () => {
  const [open, closed] = [{ phase: "open" }, { phase: "closed" }];
  const status = async (...gateways) => askMajority(await serve(...gateways), {});
  assert.deepEqual(await status("abcd", [closed, open, open, open]), open);
  await assert.rejects(status("abcd", [open, open, closed, closed]), AggregateError);
  await assert.rejects(status("aabcd", [open, open, open, DOWN, DOWN]), AggregateError);
});

test("jobs go only to gateways that are known to be of the page's institution", async () => {
  const names = () => homeNodes().map(({ name }) => name);
  await serve("abac");
  assert.deepEqual(names(), ["n0", "n2"]);
  await serve([undefined, undefined, "c"]);
  assert.deepEqual(names(), ["n0"]);
});
