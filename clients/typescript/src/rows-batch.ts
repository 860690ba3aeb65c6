/** Sends rows queries that begin together as one call. */
import type { MessageInitShape } from "@bufbuild/protobuf";
import type { Caller } from "./caller.js";
import { Refused } from "./errors.js";
import { Query, type RowsReply, type RowsRequestSchema } from "./gen/concordat/v1/query_pb.js";

type Fields = MessageInitShape<typeof RowsRequestSchema>;

const REQUESTS_MAX = 32;

export class RowsBatch {
  #open: { requests: Fields[]; replies: Promise<RowsReply[]> } | undefined;

  constructor(private readonly caller: Caller) {}

  async #send(requests: Fields[]): Promise<RowsReply[]> {
    await new Promise((resolve) => setTimeout(resolve));
    if (this.#open?.requests === requests) this.#open = undefined;
    if (requests.length === 1) return [];
    try {
      return (await this.caller.call(Query.method.rowsBatch, { requests })).replies;
    } catch (error) {
      if (!(error instanceof Refused)) throw error;
      return [];
    }
  }

  /** A query that the batch leaves unanswered is asked alone, which also tells why. */
  async call(fields: Fields): Promise<RowsReply> {
    if (this.#open === undefined || this.#open.requests.length === REQUESTS_MAX) {
      const requests: Fields[] = [];
      this.#open = { requests, replies: this.#send(requests) };
    }
    const at = this.#open.requests.push(fields) - 1;
    const reply = (await this.#open.replies)[at];
    return reply?.revision ? reply : this.caller.call(Query.method.rows, fields);
  }
}
