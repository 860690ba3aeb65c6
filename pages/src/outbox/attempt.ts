/** One confirmation: check for duplicates, sign with an expiry, store, send. */

import { fromBinary } from "@bufbuild/protobuf";
import { base64Encode } from "@bufbuild/protobuf/wire";
import type { Request, Time } from "concordat";
import { BodySchema, EnvelopeSchema } from "concordat/proto/ledger";
import { confirmSigning } from "../entry/passkey";
import type { DraftVersion } from "../shell/drafts";
import { cancelPrompt } from "../shell/prompt";
import { forget, keep } from "../shell/store";
import { requireUpToDate } from "../shell/up-to-date";
import { visit } from "../shell/visit";
import { isStale, nextExpiry } from "./clock";
import {
  type Duplicate,
  duplicatesOf,
  folder,
  type Item,
  noteSeen,
  type Result,
  transmit,
} from "./journal";
import type { Subject } from "./subject";

export interface Intent {
  subject: Subject;
  /** Values that make two requests duplicates. Absent where a repeat is harmless. */
  identity?: unknown[];
  /** Duplicates that the ledger shows, which may come from other devices. */
  findDuplicates?(): Promise<Duplicate[]>;
  /** Discarded once the request is accepted. */
  draft?: DraftVersion;
  sign(notAfter: Time): Promise<Request>;
}

export async function fingerprintOf(identity: unknown[]): Promise<string> {
  const text = JSON.stringify(identity, (_, one) => (typeof one === "bigint" ? `${one}` : one));
  const hash = await crypto.subtle.digest("SHA-256", new TextEncoder().encode(text));
  return base64Encode(new Uint8Array(hash));
}

/** Resolves to the function that releases it. The browser releases it when the tab closes. */
function acquire(name: string): Promise<() => void> {
  return new Promise((granted, refused) => {
    navigator.locks.request(name, () => new Promise<void>(granted)).catch(refused);
  });
}

export class Attempt {
  readonly item: Item;
  readonly #lock: Promise<() => void>;
  readonly #stored: Promise<void>;
  #writing: Promise<void> | undefined;
  #ended = false;
  #isPrompting = false;

  constructor(private readonly intent: Intent) {
    const { subject, draft } = intent;
    const name = folder("journal") + crypto.randomUUID();
    this.item = { name, subject, draft, confirmedAt: new Date() };
    dispatchEvent(new CustomEvent("attempt", { detail: subject }));
    this.#lock = acquire(this.item.name);
    this.#stored = this.#lock.then(() => keep(this.item.name, this.item));
  }

  /** Returns when she confirmed. */
  async #confirmSigning(): Promise<number> {
    this.#isPrompting = true;
    await confirmSigning().finally(() => {
      this.#isPrompting = false;
    });
    return Date.now();
  }

  /** Returns the duplicates, and sends nothing, if there are others than those `shown`. */
  async run(shown: Duplicate[], onSigned: () => void): Promise<Result | Duplicate[]> {
    const { intent, item } = this;
    let request: Request;
    try {
      const [pressed] = await Promise.all([this.#confirmSigning(), this.#stored]);
      const [notAfter, remote = [], fingerprint] = await Promise.all([
        nextExpiry(visit().ledger),
        intent.findDuplicates?.(),
        intent.identity && fingerprintOf(intent.identity),
        requireUpToDate(intent.subject),
      ]);
      if (this.#ended) return { is: "unsent" };
      request = await intent.sign(notAfter);
      // Of two tabs that confirm at once, the second finds the item of the first.
      const release = await acquire("duplicates");
      try {
        const all = [...(fingerprint ? await duplicatesOf(fingerprint) : []), ...remote];
        if (all.some((one) => !shown.some(({ id }) => id === one.id))) return all;
        if (this.#ended || isStale(pressed)) return { is: "unsent" };
        item.fingerprint = fingerprint;
        // The expiry of a co-signed request was set by its first signer.
        const body = fromBinary(BodySchema, fromBinary(EnvelopeSchema, request.bytes).body);
        item.signed = { bytes: request.bytes, notAfter: body.notAfterNs };
        onSigned();
        this.#writing = keep(item.name, item);
        await this.#writing;
      } finally {
        release();
      }
    } catch (error) {
      return { is: "unsent", error };
    }
    return transmit(item, request).catch((): Result => ({ is: "pending" }));
  }

  noteSeen(): void {
    this.#writing = noteSeen(this.item).catch(() => undefined); // then the outbox tells it again
  }

  /** Stops it unless it is signed. If its result was not `seen`, the outbox takes over. */
  async end(seen: boolean): Promise<void> {
    if (this.#ended) return;
    this.#ended = true;
    if (this.#isPrompting) cancelPrompt();
    await Promise.allSettled([this.#stored, this.#writing]);
    if (seen) await forget(this.item.name).catch(() => undefined); // then the outbox shows it
    (await this.#lock)();
    if (!seen) dispatchEvent(new Event("outbox"));
  }
}
