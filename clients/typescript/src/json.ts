/** JSON as the ledger means it: integers stay exact, and no member stands twice. */
import { hex } from "./bytes.js";

/** An integer is a number up to 2^53, and a bigint beyond. */
export type Json = null | boolean | number | bigint | string | Json[] | { [name: string]: Json };

const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[[\]{}]|[^\s,:[\]{}"]+/g;

export function isObject(value: unknown): value is Record<string, unknown> {
  return Object.prototype.toString.call(value) === "[object Object]";
}

/** Passes over a byte order mark. Throws SyntaxError. */
export function parseJson(source: string): Json {
  const clean = source.replace(/^\uFEFF/, "");
  JSON.parse(clean); // after this the tokens alone tell the structure
  const tokens = clean.matchAll(TOKEN);
  const next = (): string => tokens.next().value?.[0] ?? "";
  const value = (token: string): Json => {
    if (token === "[") {
      const items = [];
      for (let item = next(); item !== "]"; item = next()) items.push(value(item));
      return items;
    }
    if (token === "{") {
      const members = new Map<string, Json>();
      for (let quoted = next(); quoted !== "}"; quoted = next()) {
        const name: string = JSON.parse(quoted);
        if (members.has(name)) throw new SyntaxError(`${quoted} is given twice`);
        members.set(name, value(next()));
      }
      return Object.fromEntries(members);
    }
    const parsed = JSON.parse(token);
    return /^-?\d+$/.test(token) && !Number.isSafeInteger(parsed) ? BigInt(token) : parsed;
  };
  return value(next());
}

/** A node writes no member twice: unless numbers are long, the platform's parser will do. */
export function parseTold(source: string): Json {
  return /\d{16}/.test(source) ? parseJson(source) : JSON.parse(source);
}

/** A copy in which a bigint is a decimal string, and bytes are hex. */
export function plain(value: unknown): unknown {
  if (typeof value === "bigint") return `${value}`;
  if (value instanceof Uint8Array) return hex(value);
  if (Array.isArray(value)) return value.map(plain);
  if (!isObject(value) || Object.getPrototypeOf(value) !== Object.prototype) return value;
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, plain(item)]));
}

function toJSON(this: object): unknown {
  return plain(this);
}

/** Lets JSON.stringify take a result. Spreading, comparing and cloning do not see the method. */
export function serializable<T>(value: T): T {
  if (typeof value !== "object" || value === null || "toJSON" in value) return value;
  return Object.defineProperty(value, "toJSON", {
    value: toJSON,
    writable: true,
    configurable: true,
  });
}
