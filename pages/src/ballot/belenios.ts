/**
 * Encrypts and signs a ballot as the Belenios 3.1 specification defines it: group Ed25519, one
 * homomorphic question. Fields must stay in this order. It is a separate bundle, loaded on demand.
 */
import { ed25519 } from "@noble/curves/ed25519.js";
import { sha256 } from "@noble/hashes/sha2.js";
import { bytesToHex, hexToBytes, randomBytes } from "@noble/hashes/utils.js";

const { BASE, ZERO, Fn } = ed25519.Point;
type Point = typeof BASE;
/** Bits per window of the election key's table. */
const WINDOW = 4;

interface Parameters {
  uuid: string;
  public_key: string;
  questions: [{ answers: string[]; min: number; max: number }];
}

interface Plaintext {
  value: bigint;
  nonce: bigint;
}

const digest = (text: string) => sha256(new TextEncoder().encode(text));
const scalar = (...parts: Uint8Array[]) => Fn.create(BigInt(`0x${parts.map(bytesToHex).join("")}`));
const random = () => scalar(randomBytes(64));
const sum = (values: bigint[]) => values.reduce((a, b) => a + b, 0n);
/** The byte order is the reverse of RFC 8032. */
const encode = (point: Point) => bytesToHex(point.toBytes().reverse());

function times(point: Point, factor: bigint): Point {
  const reduced = Fn.create(factor);
  return reduced === 0n ? ZERO : point.multiply(reduced);
}

function proof(challenge: bigint, response: bigint) {
  return { challenge: `${Fn.create(challenge)}`, response: `${Fn.create(response)}` };
}

/** The fingerprint of an election, or the tracker of a ballot. */
export function hash(text: string): string {
  return btoa(String.fromCharCode(...digest(text))).replace(/=+$/, "");
}

export function streamingHash() {
  const state = sha256.create();
  return { add: (data: Uint8Array) => state.update(data), hex: () => bytesToHex(state.digest()) };
}

function secretOf(uuid: string, code: string): bigint {
  return scalar(...[0, 1].map((half) => digest(`derive_credential|${uuid}|${half}|${code}`)));
}

export function credentialOf(uuid: string, code: string): string {
  return encode(times(BASE, secretOf(uuid, code)));
}

function encrypt(key: Point, { value, nonce }: Plaintext): [string, string] {
  // Adding one first makes 0 and 1 take the same path.
  const message = times(BASE, value + 1n).subtract(BASE);
  return [encode(times(BASE, nonce)), encode(times(key, nonce).add(message))];
}

/**
 * Proves that the value is in [min, max]; the other cases are simulated. As the prover knows the
 * nonce, each commitment is itself an encryption, which needs only the two fixed points.
 */
function proveInterval(key: Point, prefix: string, plain: Plaintext, min: number, max: number) {
  const cases = Array.from({ length: max - min + 1 }, (_, index) => ({
    distance: plain.value - BigInt(min + index),
    challenge: random(),
    nonce: random(),
  }));
  const commitments = cases.flatMap(({ distance, challenge, nonce }) =>
    encrypt(key, { value: distance * challenge, nonce }),
  );
  const total = scalar(digest(`prove|${prefix}|${encrypt(key, plain)}|${commitments}`));
  const missing = total - sum(cases.map(({ challenge }) => challenge));
  return cases.map((one) => {
    const challenge = one.challenge + (one.distance === 0n ? missing : 0n);
    return proof(challenge, one.nonce - plain.nonce * challenge);
  });
}

function sign(secret: bigint, text: string) {
  const [signed, nonce] = [hash(text), random()];
  const challenge = scalar(digest(`sig|${signed}|${encode(times(BASE, nonce))}`));
  return { hash: signed, proof: proof(challenge, nonce - secret * challenge) };
}

/** `election` is its exact text, and `chosen` has the numbers of options, from 0. */
export function makeBallot(election: string, code: string, chosen: readonly number[]): string {
  const { uuid, public_key, questions }: Parameters = JSON.parse(election);
  const [{ answers, min, max }] = questions;
  const key = ed25519.Point.fromBytes(hexToBytes(public_key).reverse());
  if (key.is0() || !key.isTorsionFree()) throw new Error("the election's key is invalid");
  key.precompute(WINDOW);
  const plain = answers.map((_, no) => ({ value: BigInt(chosen.includes(no)), nonce: random() }));
  const total = { value: sum(plain.map((p) => p.value)), nonce: sum(plain.map((p) => p.nonce)) };
  if (total.value < min || total.value > max) throw new RangeError(`choose ${min} to ${max}`);
  const [fingerprint, credential] = [hash(election), credentialOf(uuid, code)];
  const prefix = `${fingerprint}|${credential}`;
  const choices = plain.map((one) => encrypt(key, one));
  const answer = {
    choices: choices.map(([alpha, beta]) => ({ alpha, beta })),
    individual_proofs: plain.map((one) => proveInterval(key, prefix, one, 0, 1)),
    overall_proof: proveInterval(key, `${prefix}|${choices.flat()}`, total, min, max),
  };
  const body = { election_uuid: uuid, election_hash: fingerprint, credential, answers: [answer] };
  return JSON.stringify({ ...body, signature: sign(secretOf(uuid, code), JSON.stringify(body)) });
}
