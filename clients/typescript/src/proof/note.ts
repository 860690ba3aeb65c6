/** Signed notes, their keys, and checkpoints (c2sp.org/signed-note, docs/reference/formats/receipts.md). */
import { base64Encode } from "@bufbuild/protobuf/wire";
import { Cursor, concat, equal, fromBase64, hex } from "../bytes.js";
import { primitives, sha256 } from "../crypto.js";
import { NotProved } from "../errors.js";

export const LOG = 1;
export const WITNESS = 4;

export interface NoteKey {
  name: string;
  id: string;
  kind: number;
  publicKey: Uint8Array;
}

export interface Note {
  text: string;
  /** By "NAME+ID" of their keys. */
  signatures: Map<string, Uint8Array>;
}

export interface Checkpoint {
  origin: string;
  /** Records that it covers. */
  size: bigint;
  root: Uint8Array;
  /** In hex; undefined below level 2. */
  ledgerId: string | undefined;
}

export function notProved(why: string): never {
  throw new NotProved(
    `not proved: ${why}`,
    "do not rely on it; get the receipt again, and the policy from an institution that you trust",
  );
}

/** Without leading zeros, and below 2^63. */
export function decimalOf(digits: string | undefined): bigint | undefined {
  if (digits === undefined || !/^(0|[1-9]\d{0,18})$/.test(digits)) return undefined;
  return BigInt(digits) < 2n ** 63n ? BigInt(digits) : undefined;
}

export function hashOf(line: string | undefined): Uint8Array | undefined {
  const hash = fromBase64(line ?? "");
  return hash?.length === 32 ? hash : undefined;
}

/** "NAME+ID+KEY" */
export async function printKey(name: string, kind: number, key: Uint8Array): Promise<string> {
  const raw = concat(Uint8Array.of(kind), key);
  return `${name}+${hex((await sha256(name, "\n", raw)).subarray(0, 4))}+${base64Encode(raw)}`;
}

export async function parseKey(word: string): Promise<NoteKey | undefined> {
  const [, name = "", id = "", encoded = ""] =
    /^([!-*,-~]+)\+([0-9a-f]{8})\+(.+)$/.exec(word) ?? [];
  const raw = fromBase64(encoded);
  if (raw?.length !== 33) return undefined;
  const key = { name, id, kind: raw[0] ?? 0, publicKey: raw.subarray(1) };
  return (await printKey(name, key.kind, key.publicKey)) === word ? key : undefined;
}

export function parseNote(wire: string): Note {
  const cut = wire.lastIndexOf("\n\n");
  if (cut < 1 || !wire.endsWith("\n") || /[^\n -\uFFFF]/.test(wire)) {
    notProved("a note is lines of text, an empty line, and signature lines");
  }
  const signatures = new Map<string, Uint8Array>();
  for (const line of wire.slice(cut + 2, -1).split("\n")) {
    const [, name, encoded = ""] = /^\u2014 ([^ +]+) (.+)$/.exec(line) ?? [];
    const blob = fromBase64(encoded) ?? new Uint8Array();
    const key = `${name}+${hex(blob.subarray(0, 4))}`;
    if (blob.length <= 4 || signatures.has(key)) {
      notProved(`signature line ${signatures.size + 1} is malformed or stands twice`);
    }
    signatures.set(key, blob.subarray(4));
  }
  return { text: wire.slice(0, cut + 1), signatures };
}

export function parseCheckpoint({ text }: Note): Checkpoint {
  const [, origin, digits, encoded, ledgerId] =
    /^(.+)\n(.+)\n(.+)\n(?:ledger_id ([0-9a-f]{64})\n)?$/.exec(text) ?? [];
  const [size, root] = [decimalOf(digits), hashOf(encoded)];
  if (origin === undefined || size === undefined || root === undefined) {
    notProved("the checkpoint is malformed");
  }
  return { origin, size, root, ledgerId };
}

/** Whether the key has signed. A false signature under it refuses the note. */
export async function signedBy(note: Note, key: NoteKey): Promise<boolean> {
  const blob = note.signatures.get(`${key.name}+${key.id}`);
  if (blob === undefined) return false;
  const timed = key.kind === WITNESS;
  if (blob.length === (timed ? 72 : 64)) {
    const head = timed ? `cosignature/v1\ntime ${new Cursor(blob).u64()}\n` : "";
    const message = concat(head, note.text);
    if (await primitives.verify(key.publicKey, message, blob.subarray(-64))) return true;
  }
  notProved(`the signature of ${key.name} is forged`);
}

export function sameKey(a: NoteKey, b: NoteKey): boolean {
  return a.kind === b.kind && a.name === b.name && equal(a.publicKey, b.publicKey);
}
