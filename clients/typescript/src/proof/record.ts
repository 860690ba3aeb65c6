/** The canonical record of a decision (docs/reference/formats/records.md). */
import { Cursor, text } from "../bytes.js";
import { dateOf, Time } from "../time.js";

export type RecordKind = "event" | "timer" | "governance";

export interface LedgerRecord {
  version: number;
  position: bigint;
  /** Of its block. */
  height: bigint;
  time: Time;
  kind: RecordKind;
  /** Zeros for a timer, which has the position of the record that scheduled it instead. */
  requestHash: Uint8Array;
  scheduledBy: bigint | undefined;
  /** Of the event in its request. */
  index: number;
  contract: string;
  contractVersion: bigint;
  textHash: Uint8Array;
  legalDate: string | undefined;
  outcomeHash: Uint8Array;
  effectsHash: Uint8Array;
  traceHash: Uint8Array;
  /** The digest chain after this record. */
  digest: Uint8Array;
  accountsRoot: Uint8Array;
}

const KINDS = [undefined, "event", "timer", "governance"] as const;

function malformed(): never {
  throw new RangeError("it has another form than this release knows");
}

function source(from: Cursor): Pick<LedgerRecord, "kind" | "requestHash" | "scheduledBy"> {
  const kind = KINDS[from.number(1)] ?? malformed();
  if (kind !== "timer") return { kind, requestHash: from.take(32), scheduledBy: undefined };
  if (from.take(24).some((byte) => byte !== 0)) malformed();
  return { kind, requestHash: new Uint8Array(32), scheduledBy: from.u64() };
}

function legalDate(from: Cursor): string | undefined {
  const [present, days] = [from.number(1), from.number(4) | 0];
  return present === 1 ? dateOf(days) : present === 0 && days === 0 ? undefined : malformed();
}

/** Throws RangeError. */
export function decodeRecord(bytes: Uint8Array): LedgerRecord {
  const from = new Cursor(bytes);
  const record = {
    version: from.number(2),
    position: from.u64(),
    height: from.u64(),
    time: new Time(from.u64()),
    ...source(from),
    index: from.number(4),
    contract: text(from.sized()),
    contractVersion: from.u64(),
    textHash: from.take(32),
    legalDate: legalDate(from),
    outcomeHash: from.take(32),
    effectsHash: from.take(32),
    traceHash: from.take(32),
    digest: from.take(32),
    accountsRoot: from.take(32),
  };
  return from.done && (record.version === 1 || record.version === 2) ? record : malformed();
}
