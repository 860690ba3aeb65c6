/** Who certifies for the institutions, from a node that need not be trusted (clients/core/trust_refresh.h). */
import { createHash, X509Certificate } from "node:crypto";
import { text } from "../bytes.js";
import type { Caller } from "../caller.js";
import { Archive } from "../gen/concordat/v1/archive_pb.js";
import { Operator } from "../gen/concordat/v1/operator_pb.js";
import {
  type Charter,
  firstCharter,
  type Genesis,
  proveCharter,
  readGenesis,
} from "../proof/charter.js";
import { notProved } from "../proof/note.js";
import { followRecovery, withKeyChange } from "../proof/recovery.js";
import type { Authority, Told } from "./trust.js";

const STEPS_MAX = 1024;

function authoritiesOf(charter: Charter, certificates: Uint8Array[]): Authority[] {
  const hashes = certificates.map((der) => createHash("sha256").update(der).digest("hex"));
  return [...charter.text.matchAll(/^# authority (\S+) (\S+)$/gm)].flatMap(
    ([, institution, hash]) => {
      const der =
        certificates[hashes.indexOf(`${hash}`)] ?? notProved("a certificate is kept back");
      try {
        return { institution, certificate: new X509Certificate(der) };
      } catch {
        return []; // it would be in the way of all others
      }
    },
  );
}

/** The present authorities, if anything is newer than `before`. Throws unless they are proved. */
export async function learn(node: Caller, ledgerId: string, before: Told | undefined) {
  const known = before?.charter;
  let fetched: Promise<Genesis> | undefined;
  const genesis = () => {
    fetched ??= node
      .call(Archive.method.genesis, { local: true })
      .then((reply) => readGenesis(reply.genesis, ledgerId));
    return fetched;
  };
  let charter = known?.text ? known : await firstCharter(await genesis());
  for (let step = 0; step < STEPS_MAX; step++) {
    const request = { knownHeight: charter.height, knownEpoch: charter.epoch };
    const reply = await node.call(Operator.method.charter, request);
    for (const proof of reply.keyChanges) charter = await withKeyChange(charter, proof, ledgerId);
    if (reply.height === 0n) break;
    if (reply.recovery.length > 0) {
      charter = await followRecovery(charter, reply.recovery, await genesis());
      continue;
    }
    const { epoch, keyChanges } = charter;
    const told: Charter = { epoch, height: reply.height, text: text(reply.charter), keyChanges };
    await proveCharter(charter, told, text(reply.receipt), ledgerId);
    charter = told;
    if (!reply.more) {
      const certificates = reply.authorities.map(({ certificate }) => certificate);
      return { charter, authorities: authoritiesOf(charter, certificates) } satisfies Told;
    }
  }
  const { epoch, keyChanges } = charter;
  return before &&
    known?.text &&
    epoch === known.epoch &&
    keyChanges.length > known.keyChanges.length
    ? { ...before, charter: { ...known, keyChanges } }
    : undefined;
}
