/** Ids, salts and signatures: from a body to the bytes that the ledger orders (ledger.proto). */
import { create, toBinary } from "@bufbuild/protobuf";
import { compare, concat, equal, isWellFormed } from "./bytes.js";
import { sha256 } from "./crypto.js";
import { BadArgument } from "./errors.js";
import {
  type Body,
  BodySchema,
  type Envelope,
  EnvelopeSchema,
  SignatureSchema,
} from "./gen/concordat/v1/ledger_pb.js";
import { type Signer, signWith } from "./signer.js";

/** 16 bytes, or the application's own text, such as the number of an invoice. */
export type Id = Uint8Array | string;

export async function requestId(id: Id): Promise<Uint8Array> {
  if (id instanceof Uint8Array && id.length === 16) return concat(id);
  if (typeof id === "string" && id !== "" && isWellFormed(id)) {
    return (await sha256("concordat/id/v1\n", id)).slice(0, 16);
  }
  throw new BadArgument("id", "this is no id", "give 16 bytes, or a text that is not empty");
}

export function requestHash(envelope: Envelope): Promise<Uint8Array> {
  return sha256("concordat/body/v1\n", envelope.body);
}

/** The same for the same body and key, and not to be guessed without the key (clients/core/request.h). */
export async function saltOf(body: Body, signer: Signer): Promise<Uint8Array> {
  const unsalted = toBinary(BodySchema, { ...body, salt: new Uint8Array(32) });
  return sha256(await signWith(signer, concat("concordat/salt/v1\n", await sha256(unsalted))));
}

/** An earlier signature of that key is replaced. */
export async function addSignature(envelope: Envelope, signer: Signer): Promise<void> {
  const keyId = await sha256(signer.publicKey);
  const message = concat("concordat/request/v1\n", await sha256(envelope.body));
  const added = create(SignatureSchema, { keyId, signature: await signWith(signer, message) });
  const others = envelope.signatures.filter((one) => !equal(one.keyId, keyId));
  envelope.signatures = [...others, added].sort((a, b) => compare(a.keyId, b.keyId));
}

export async function seal(body: Body, signers: readonly Signer[]): Promise<Envelope> {
  const envelope = create(EnvelopeSchema, { body: toBinary(BodySchema, body) });
  for (const signer of signers) await addSignature(envelope, signer);
  return envelope;
}
