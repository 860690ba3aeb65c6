/** Effects with named fields (docs/reference/clients.md). */
import { UnknownContract } from "./errors.js";
import type { WatchEntry } from "./gen/concordat/v1/ledger_pb.js";
import type { Json } from "./json.js";
import type { Schemas } from "./schemas.js";

type Fields = { [name: string]: Json };
type Place = { family: string; keys: Fields };
type Source = { clause: string; line: number };

export type Effect =
  | ({ kind: "transfer"; from: Place; to: Place; amount: string } & Source)
  | ({ kind: "issue"; to: Place; amount: string } & Source)
  | ({ kind: "retire"; from: Place; amount: string } & Source)
  | ({ kind: "emit"; name: string; fields: Fields } & Source)
  | ({ kind: "schedule"; event: string; args: Fields; at: string; legal: string } & Source)
  | { kind: "put"; line: number; table: string; keys: Fields; fields: Fields }
  | { kind: "del"; line: number; table: string; keys: Fields }
  | { kind: "governance"; name: string; values: Json[] };

/** The parts after the kind. "from", "to" and "table" each take a name and its keys. */
const PARTS: Record<string, string[]> = {
  transfer: ["clause", "line", "from", "to", "amount"],
  issue: ["clause", "line", "to", "amount"],
  retire: ["clause", "line", "from", "amount"],
  emit: ["clause", "line", "name", "fields"],
  schedule: ["clause", "line", "event", "args", "at", "legal"],
  put: ["line", "table", "fields"],
  del: ["line", "table"],
};

/** By table or account family. */
type KeyNames = Map<unknown, string[]>;

function nameEffect([kind, ...values]: Json[], names: KeyNames): Effect {
  const named: Record<string, unknown> = { kind };
  const takeKeys = (holder: unknown) =>
    Object.fromEntries((values.shift() as Json[]).map((key, i) => [names.get(holder)?.[i], key]));
  for (const part of PARTS[`${kind}`] ?? []) {
    const value = values.shift();
    const isAccount = part === "from" || part === "to";
    named[part] = isAccount ? { family: value, keys: takeKeys(value) } : value;
    if (part === "table") named.keys = takeKeys(value);
  }
  return named as Effect;
}

/** Keeps the key names of the contract versions that one watch has met. */
export class EffectNames {
  readonly #known = new Map<string, KeyNames>();

  constructor(private readonly schemas: Schemas) {}

  async of({ contract, contractVersion }: WatchEntry, effects: Json[][]): Promise<Effect[]> {
    if (contract === "ledger" || effects.length === 0) {
      return effects.map(([name, ...values]) => ({ kind: "governance", name: `${name}`, values }));
    }
    const id = `${contractVersion} ${contract}`;
    const names = this.#known.get(id) ?? (await this.#fetch(contract, contractVersion));
    this.#known.set(id, names);
    return effects.map((effect) => nameEffect(effect, names));
  }

  async #fetch(contract: string, version: bigint, local = true): Promise<KeyNames> {
    try {
      const { tables, families } = await this.schemas.ask(contract, version, undefined, local);
      const holders = [...tables, ...families];
      return new Map(holders.map(({ name, keys }) => [name, keys.map((key) => key.name)]));
    } catch (error) {
      if (error instanceof UnknownContract && local) return this.#fetch(contract, version, false);
      throw error;
    }
  }
}
