// The library's majority rules, with four institutions.
import assert from "node:assert/strict";
import { createHash, generateKeyPairSync, sign } from "node:crypto";
import { test } from "node:test";
import { create, toBinary } from "@bufbuild/protobuf";
import "concordat";
import { BodySchema, EnvelopeSchema } from "concordat/proto/ledger";
import { ArgsSchema } from "concordat/proto/rules";
import { Attempts } from "./node_modules/concordat/dist/caller.js";
import { Limit } from "./node_modules/concordat/dist/limit.js";
import { Miss } from "./node_modules/concordat/dist/link.js";
import { charterText, firstCharter } from "./node_modules/concordat/dist/proof/charter.js";
import { followRecovery } from "./node_modules/concordat/dist/proof/recovery.js";

const sha256 = (bytes) => createHash("sha256").update(bytes).digest();
const encode = (schema, fields) => toBinary(schema, create(schema, fields));

const MEMBERS = ["a", "b", "c", "d"].map((institution) => {
  const { privateKey, publicKey } = generateKeyPairSync("ed25519");
  const key = publicKey.export({ type: "spki", format: "der" }).subarray(-32);
  return { institution, privateKey, key };
});
const GENESIS = {
  ledgerId: "00".repeat(32),
  origin: "example",
  institutions: MEMBERS.map(({ institution }) => institution),
  governance: MEMBERS.map(({ institution, key }) => ({ institution, key: key.toString("hex") })),
  nodes: MEMBERS.map(({ institution, key }, i) => ({ id: i + 1, institution, keys: [key] })),
};

async function recover(...signers) {
  const args = [
    ["epoch", "int", 2n],
    ["height", "int", 7n],
    ["nodes", "octets", Uint8Array.of(1, 0)],
  ].map(([name, type, value]) => ({ name, value: { kind: { case: type, value } } }));
  const events = [{ contract: "ledger", action: "recover", args: encode(ArgsSchema, { args }) }];
  const body = encode(BodySchema, { ledgerId: new Uint8Array(32), events });
  const message = Buffer.concat([Buffer.from("concordat/request/v1\n"), sha256(body)]);
  const signatures = signers.map(({ key, privateKey }) => ({
    keyId: sha256(key),
    signature: sign(null, message, privateKey),
  }));
  const document = encode(EnvelopeSchema, { body, signatures });
  return followRecovery(await firstCharter(GENESIS), document, GENESIS);
}

/** That many of four nodes fail with these facts. */
async function attemptsWith(facts, count) {
  const links = GENESIS.institutions.map((name) => ({ name }));
  const attempts = new Attempts({ nodes: { links }, open: new Limit(Infinity), leave() {} }, 600);
  for (const link of links.slice(0, count)) await attempts.missed(link, new Miss("no", facts));
  return attempts;
}

test("a recovery document needs three signers", async () => {
  const [a, b, , d] = MEMBERS;
  await assert.rejects(recover(a, b), /no majority/);
  await assert.rejects(recover(a, b, b), /no majority/);
  assert.equal((await recover(a, b, d)).epoch, 2);
});

test("the first charter of an epoch needs three cosigners", async () => {
  assert.match(await charterText("example", GENESIS.nodes, 0), /^group majority 3 /m);
  assert.match(await charterText("example", GENESIS.nodes.slice(1), 4), /^group majority 3 /m);
});

test("two nodes that answer are no quorum", async () => {
  assert.equal((await attemptsWith({ reason: "BUSY" }, 2)).noQuorum, true);
  assert.equal((await attemptsWith({ reason: "BUSY" }, 3)).noQuorum, false);
});

test("a certificate error ends a call once three nodes give it", async () => {
  const certificate = new Error("not trusted");
  await assert.doesNotReject(attemptsWith({ certificate }, 2));
  await assert.rejects(attemptsWith({ certificate }, 3), certificate);
});
