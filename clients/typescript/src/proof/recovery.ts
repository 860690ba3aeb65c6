/** Recovery documents as links in the chain of trust (docs/reference/formats/attestations.md). */
import { fromBinary } from "@bufbuild/protobuf";
import { Cursor, concat, equal, fromHex, hex, text } from "../bytes.js";
import { primitives, sha256 } from "../crypto.js";
import { BodySchema, type Envelope, EnvelopeSchema } from "../gen/concordat/v1/ledger_pb.js";
import type { KeyChange as KeyChangeProof } from "../gen/concordat/v1/operator_pb.js";
import { ArgsSchema } from "../gen/concordat/v1/rules_pb.js";
import { type Charter, charterText, type Genesis, type KeyChange } from "./charter.js";
import { notProved } from "./note.js";
import { Policy } from "./policy.js";
import { proveReceipt } from "./receipt.js";

const EPOCH_NODE_IDS = 10_000n;

function changesOf(
  [action, , , first = "", second = "", third = ""]: string[],
  height: number,
): KeyChange[] {
  if ((action === "key_add" || action === "key_revoke") && first === `ledger.${second}`) {
    return [{ height, action, institution: second, key: third }];
  }
  if (action === "institution_add") return [{ height, action, institution: first, key: third }];
  return action === "keys_restore" ? [{ height, action, institution: first, key: second }] : [];
}

/** Adds the governance key changes of a record that `known` proves. Throws NotProved. */
export async function withKeyChange(
  known: Charter,
  { receipt, seal, effects }: KeyChangeProof,
  ledgerId: string,
): Promise<Charter> {
  const record = await proveReceipt(text(receipt), await Policy.parse(known.text));
  const holds =
    record.checkpoint.ledgerId === ledgerId &&
    record.contract === "ledger" &&
    seal.length === 32 &&
    equal(await sha256(seal, effects), record.effectsHash);
  if (!holds) notProved("a governance key change does not match its receipt");
  const added = (JSON.parse(text(effects)) as string[][])
    .flatMap((effect) => changesOf(effect, Number(record.height)))
    .filter(
      ({ action, key }) => !known.keyChanges.some((c) => c.action === action && c.key === key),
    );
  return { ...known, keyChanges: [...known.keyChanges, ...added] };
}

/** Nodes announce this count, which shows whether any were withheld. */
export function countRevocations(charter: Charter | undefined): number {
  const revocations = charter?.keyChanges
    .filter(({ action }) => action === "key_revoke" || action === "keys_restore")
    .filter(({ institution }) => charter.text.includes(`\n# authority ${institution} `));
  return new Set(revocations?.map(({ height, institution }) => `${height} ${institution}`)).size;
}

function revokes(change: KeyChange, added: KeyChange): boolean {
  return change.action === "keys_restore"
    ? change.institution === added.institution && change.height > added.height
    : change.action === "key_revoke" && change.key === added.key;
}

async function signersOf(envelope: Envelope, changes: KeyChange[]): Promise<Set<string>> {
  const message = concat("concordat/request/v1\n", await sha256(envelope.body));
  const signers = new Set<string>();
  for (const added of changes) {
    const key = fromHex(added.key, 32);
    if (key === undefined || changes.some((change) => revokes(change, added))) continue;
    const id = await sha256(key);
    const found = envelope.signatures.find(({ keyId }) => equal(keyId, id));
    if (found && (await primitives.verify(key, message, found.signature))) {
      signers.add(added.institution);
    }
  }
  return signers;
}

function readRecovery(envelope: Envelope, ledgerId: string) {
  const body = fromBinary(BodySchema, envelope.body);
  const event = body.events.length === 1 ? body.events[0] : undefined;
  if (
    hex(body.ledgerId) !== ledgerId ||
    event?.contract !== "ledger" ||
    event.action !== "recover"
  ) {
    notProved("it is not a recovery document of this ledger");
  }
  const fields = fromBinary(ArgsSchema, event.args).args;
  const [epoch, height, list] = ["epoch", "height", "nodes"].map(
    (name) => fields.find((field) => field.name === name)?.value?.kind,
  );
  if (epoch?.case !== "int" || height?.case !== "int" || list?.case !== "octets") {
    notProved("the recovery document is incomplete");
  }
  const from = new Cursor(list.value);
  if (from.number(1) !== 1) notProved("the recovery document is from a newer release");
  const nodes = Array.from({ length: from.number(1) }, (_, index) => {
    const institution = text(from.sized());
    for (let i = 0; i < 4; i++) from.sized(); // name, addresses, transport key
    const id = EPOCH_NODE_IDS * epoch.value + BigInt(index + 1);
    return { id, institution, keys: [from.take(32)] };
  });
  return { epoch: Number(epoch.value), height: height.value, nodes };
}

/** A provisional charter of the new nodes, at the last block that was kept. Throws NotProved. */
export async function followRecovery(
  known: Charter,
  document: Uint8Array,
  genesis: Genesis,
): Promise<Charter> {
  const envelope = fromBinary(EnvelopeSchema, document);
  const listed = Array.from(known.text.matchAll(/^# authority (\S+) /gm), ([, name]) => `${name}`);
  const members = known.members ?? [...new Set(listed)];
  const signers = await signersOf(envelope, [...genesis.governance, ...known.keyChanges]);
  if (2 * members.filter((name) => signers.has(name)).length <= members.length) {
    notProved("no majority has signed the recovery document with trusted keys");
  }
  const { epoch, height, nodes } = readRecovery(envelope, genesis.ledgerId);
  if (epoch <= known.epoch) notProved("the recovery document is of a past epoch");
  // If the known block was lost, so may be some of its members.
  const size = known.height <= height ? members.length : 0;
  const keyChanges = known.keyChanges.filter((change) => change.height <= height);
  return {
    epoch,
    height,
    text: await charterText(genesis.origin, nodes, size),
    members,
    keyChanges,
  };
}
