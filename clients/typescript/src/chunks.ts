/** Reassembles the effects of a large record (WatchReply and ExplainReply in the .proto files). */
import { concat } from "./bytes.js";
import type { Caller } from "./caller.js";
import { ConcordatError } from "./errors.js";
import { Contracts, type ExplainReply } from "./gen/concordat/v1/contracts_pb.js";
import type { WatchReply } from "./gen/concordat/v1/ledger_pb.js";
import { Miss } from "./link.js";

const EFFECTS_BYTES_MAX = 16n << 20n;

export class Chunks {
  /** Bytes received so far. */
  held = 0n;
  #size = 0n;
  #parts: Uint8Array[] = [];

  /** False: the part does not continue those held, because the read rights have changed. */
  add(part: Uint8Array, offset: bigint, size: bigint): boolean {
    if (offset === 0n) [this.#parts, this.held, this.#size] = [[], 0n, size];
    if (offset !== this.held || size !== this.#size) return false;
    this.held += BigInt(part.length);
    if (part.length === 0 || this.held > size || size > EFFECTS_BYTES_MAX) throw this.#invalid();
    this.#parts.push(part);
    return true;
  }

  take(): Uint8Array {
    if (this.held !== this.#size) throw this.#invalid();
    return concat(...this.#parts.splice(0));
  }

  /** Keeps a reply's chunk. With the last one, its entry gets the complete effects. */
  complete({ entries: [entry], effectsChunk, effectsOffset, effectsSize }: WatchReply): void {
    if (effectsSize === 0n) return;
    if (!this.add(entry?.effects ?? effectsChunk, effectsOffset, effectsSize)) {
      throw new Miss("the read rights changed in the middle of a record");
    }
    if (entry !== undefined) entry.effects = this.take();
  }

  #invalid(): ConcordatError {
    const what = `a node sent invalid chunks for ${this.#size} bytes of effects`;
    return new ConcordatError(what, "install the library of the nodes' release");
  }
}

/** With complete effects. */
export async function fetchExplanation(
  caller: Caller,
  position: bigint,
  language: string,
): Promise<ExplainReply> {
  const positionOpt = { case: "position", value: position } as const;
  const ask = (effectsOffset: bigint) =>
    caller.call(Contracts.method.explain, { positionOpt, language, chunks: true, effectsOffset });
  for (;;) {
    const first = await ask(0n); // only this one has the trace and the words
    if (first.effectsSize === 0n) return first;
    const chunks = new Chunks();
    let reply = first;
    while (chunks.add(reply.effects, chunks.held, reply.effectsSize)) {
      if (chunks.held === first.effectsSize) return { ...first, effects: chunks.take() };
      reply = await ask(chunks.held);
    }
  }
}
