/** What the parts of one open ledger share. */
import type { Caller } from "./caller.js";
import type { CheckpointStore } from "./checkpoint.js";
import type { Schemas } from "./schemas.js";
import type { Signer } from "./signer.js";

/** What differs between Node and a browser, besides the way to the nodes. */
export interface Platform {
  /** Throws UnknownParty if there is none. */
  keyOf(party: string): Signer;
  checkpointFile(path: string): CheckpointStore;
  warn(text: string): void;
}

export interface Context extends Platform {
  readonly caller: Caller;
  readonly schemas: Schemas;
  /** In hex. */
  readonly ledgerId: string;
  /** For whom requests are made unless they say otherwise. */
  readonly party: string | undefined;
  /** The ledger's level, as far as it was asked; it never falls. */
  level: number;
  /** Of the ledger's civil day, once it was asked. */
  zone?: string;
}
