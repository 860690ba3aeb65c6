/** The schemas of contracts, kept until something says that they are stale. */
import type { Caller } from "./caller.js";
import { BadArgument, NotFound, UnknownContract } from "./errors.js";
import { Contracts, type SchemaReply } from "./gen/concordat/v1/contracts_pb.js";

/** Which version: that of a legal date, the latest, or today's. */
export type Version = number | "latest" | "today";

function inForce(schema: SchemaReply, day: number): boolean {
  const until = schema.untilOpt.value ?? Infinity;
  return (schema.contract?.effectiveDate ?? 0) <= day && day < until;
}

interface Kept {
  today?: SchemaReply;
  askedAt: number;
  all: Map<bigint, SchemaReply>;
}

export class Schemas {
  #kept = new Map<string, Kept>();

  constructor(private readonly caller: Caller) {}

  /** The same cache, filled by another caller. */
  through(caller: Caller): Schemas {
    const schemas = new Schemas(caller);
    schemas.#kept = this.#kept;
    return schemas;
  }

  /** `local`: from a node's own state, which it tells also without a quorum. */
  async ask(contract: string, version: bigint, day: number | undefined, local: boolean) {
    if (typeof contract !== "string") {
      throw new BadArgument("contract", "a name is expected", "see `concordat contract list`");
    }
    const legalOpt = day === undefined ? undefined : ({ case: "legalDate", value: day } as const);
    try {
      const fields = { contract, version, local, ...(legalOpt && { legalOpt }) };
      return await this.caller.call(Contracts.method.schema, fields);
    } catch (error) {
      if (!(error instanceof NotFound)) throw error;
      if (day !== undefined) {
        await this.ask(contract, 0n, undefined, local); // throws if the contract itself is unknown
        throw new BadArgument("legalDate", error.what, "date the event within the contract's time");
      }
      throw new UnknownContract(error.what, "`concordat contract list` shows those of this ledger");
    }
  }

  async #pages<T>(ask: (pageToken: Uint8Array) => Promise<T & { nextPageToken: Uint8Array }>) {
    const pages = [await ask(new Uint8Array())];
    for (let next = pages[0]?.nextPageToken; next?.length; next = pages.at(-1)?.nextPageToken) {
      pages.push(await ask(next));
    }
    return pages;
  }

  /** Today's schemas, which replace those that were kept. */
  async all(): Promise<SchemaReply[]> {
    const ask = (pageToken: Uint8Array) =>
      this.caller.call(Contracts.method.schemas, { pageToken });
    const all = (await this.#pages(ask)).flatMap(({ schemas }) => schemas);
    for (const today of all) {
      const { name = "", version = 0n } = today.contract ?? {};
      this.#kept.set(name, { today, askedAt: Date.now(), all: new Map([[version, today]]) });
    }
    return all;
  }

  async #get(contract: string, which: Version, local: boolean): Promise<SchemaReply> {
    const kept: Kept = this.#kept.get(contract) ?? { askedAt: 0, all: new Map() };
    // The ledger's day is at most one ahead of that in UTC.
    const ending = (kept.today?.untilOpt.value ?? Infinity) <= Date.now() / 86_400_000 + 1;
    if (
      kept.today === undefined ||
      (ending && which === "today" && Date.now() > kept.askedAt + 1000)
    ) {
      kept.today = await this.ask(contract, 0n, undefined, local);
      kept.all.set(kept.today.contract?.version ?? 0n, kept.today);
      kept.askedAt = Date.now();
      this.#kept.set(contract, kept);
    }
    if (which === "today") return kept.today;
    const { latestVersion } = kept.today;
    const schema =
      which === "latest"
        ? (kept.all.get(latestVersion) ??
          (await this.ask(contract, latestVersion, undefined, local)))
        : ([...kept.all.values()].find((one) => inForce(one, which)) ??
          (await this.ask(contract, 0n, which, local)));
    kept.all.set(schema.contract?.version ?? 0n, schema);
    return schema;
  }

  /** The version that judged an event; one that is not known here makes the others stale. */
  judgedBy(contract: string, version: bigint): void {
    if (!this.#kept.get(contract)?.all.has(version)) this.#kept.delete(contract);
  }

  /** Reads a contract's schemas again, as they are by the word of a majority. */
  fresh(contract: string): (which: Version) => Promise<SchemaReply> {
    this.#kept.delete(contract);
    return (which) => this.#get(contract, which, false);
  }

  /** Does the work again with fresh schemas before it concludes that the caller is wrong. */
  async use<T>(
    contract: string,
    work: (schemaOf: (which: Version) => Promise<SchemaReply>) => Promise<T>,
  ): Promise<T> {
    try {
      return await work((which) => this.#get(contract, which, true));
    } catch (error) {
      if (!(error instanceof BadArgument || error instanceof UnknownContract)) throw error;
      return work(this.fresh(contract));
    }
  }
}
