/** What the parts of one open ledger share. */
import type { Caller } from "./caller.js";
import type { CheckpointStore } from "./checkpoint.js";
import type { RowsBatch } from "./rows-batch.js";
import type { Schemas } from "./schemas.js";
import type { Signer } from "./signer.js";

/** What differs between Node and a browser, besides the way to the nodes. */
export interface Platform {
  /** Throws UnknownParty if there is none. */
  keyOf(party: string): Signer;
  checkpointFile(path: string): CheckpointStore;
}

export interface Context extends Platform {
  readonly caller: Caller;
  readonly schemas: Schemas;
  /** Undefined: each rows query is a call of its own. */
  readonly batch: RowsBatch | undefined;
  /** In hex. */
  readonly ledgerId: string;
  /** For whom requests are made unless they say otherwise. */
  readonly party: string | undefined;
  readonly known: {
    /** The ledger's level, as far as it was asked; it never falls. */
    level: number;
    /** Of the ledger's civil day, once it was asked. */
    zone?: string;
    /** How far a node's clock was ahead of this device's, and the device's time then. */
    clock?: { aheadMs: number; atMs: number };
  };
}

export interface Abortable {
  /** Ends the call with the signal's reason; with OutcomeUnknown if a request may have entered. */
  signal?: AbortSignal | undefined;
}

/** The same ledger, for calls that the signal ends. */
export function abortable(context: Context, { signal }: Abortable): Context {
  if (!signal) return context;
  const caller = context.caller.until(signal);
  return { ...context, caller, schemas: context.schemas.through(caller), batch: undefined };
}
