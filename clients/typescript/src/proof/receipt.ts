/** Receipts, checked without any node (c2sp.org/tlog-proof, docs/explanation/receipts.md). */

import { equal, fromBase64, text } from "../bytes.js";
import { sha256 } from "../crypto.js";
import { messageOf } from "../errors.js";
import { serializable } from "../json.js";
import {
  type Checkpoint,
  decimalOf,
  hashOf,
  notProved,
  parseCheckpoint,
  parseNote,
} from "./note.js";
import { Policy, sealOf } from "./policy.js";
import { decodeRecord, type LedgerRecord } from "./record.js";

export interface ProvedRecord extends LedgerRecord {
  /** Records that the checkpoint covers. */
  size: bigint;
  checkpoint: Checkpoint;
  /** The institutions whose signatures count. */
  cosigned: string[];
}

const FORM = /^c2sp\.org\/tlog-proof@v1\nextra (.+)\nindex (.+)\n((?:.+\n){0,64})\n/;
const SIZE_MAX = 1 << 20;

/** RFC 9162, 2.1.3.2. */
async function isIncluded(leaf: Uint8Array, index: bigint, path: Uint8Array[], head: Checkpoint) {
  let hash = await sha256(Uint8Array.of(0), leaf);
  let [at, last] = [index, head.size - 1n];
  if (at > last) return false;
  for (const sibling of path) {
    if (last === 0n) return false;
    const onLeft = at % 2n === 1n || at === last;
    hash = await sha256(Uint8Array.of(1), ...(onLeft ? [sibling, hash] : [hash, sibling]));
    while (onLeft && at % 2n === 0n && at !== 0n) [at, last] = [at / 2n, last / 2n];
    [at, last] = [at / 2n, last / 2n];
  }
  return last === 0n && equal(hash, head.root);
}

export async function proveReceipt(receipt: string, policy: Policy): Promise<ProvedRecord> {
  const [head, extra = "", index, hashes = ""] =
    FORM.exec(receipt) ?? notProved("this is no receipt");
  const leaf = fromBase64(extra) ?? notProved("the record is no base64");
  const lines = hashes.split("\n").slice(0, -1);
  const path = lines.map((line) => hashOf(line) ?? notProved("a line of the path is no hash"));
  let record: LedgerRecord;
  try {
    record = decodeRecord(leaf);
  } catch (error) {
    notProved(`the record cannot be read: ${messageOf(error)}`);
  }
  if (record.position !== decimalOf(index)) {
    notProved(`the record is of position ${record.position}, the proof of ${index}`);
  }
  const note = parseNote(receipt.slice(head.length));
  const checkpoint = parseCheckpoint(note);
  if (!(await isIncluded(leaf, record.position, path, checkpoint))) {
    notProved(`this record does not stand at position ${index} of the checkpoint's tree`);
  }
  const cosigned = await policy.check(note, checkpoint);
  return serializable({ ...record, size: checkpoint.size, checkpoint, cosigned });
}

function textOf(given: string | Uint8Array, what: string): string {
  if (typeof given !== "string" && !(given instanceof Uint8Array)) notProved(`there is no ${what}`);
  if (given.length > SIZE_MAX) notProved(`the ${what} is larger than one can be`);
  const read = typeof given === "string" ? given : text(given);
  if (/^\uFEFF|\r\n/.test(read)) {
    notProved(`the ${what} has a byte order mark or CR LF: an editor has changed it`);
  }
  return read;
}

/**
 * The record that a receipt proves to whoever trusts the policy, which must have its seal. Both are
 * the content of their files. Throws NotProved.
 */
export async function verifyReceipt(
  receipt: string | Uint8Array,
  policy: string | Uint8Array,
): Promise<ProvedRecord> {
  const trusted = textOf(policy, "policy");
  await sealOf(trusted);
  return proveReceipt(textOf(receipt, "receipt"), await Policy.parse(trusted));
}
