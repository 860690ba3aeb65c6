/** Bytes, and the texts that stand for them. */
import { base64Decode, base64Encode } from "@bufbuild/protobuf/wire";

const encoder = new TextEncoder();
const decoder = new TextDecoder("utf-8", { ignoreBOM: true });

export function utf8(text: string): Uint8Array {
  return encoder.encode(text);
}

export function text(bytes: Uint8Array): string {
  return decoder.decode(bytes);
}

/** Whether UTF-8 can hold it: a lone surrogate would silently become U+FFFD. */
export function isWellFormed(value: string): boolean {
  return !/\p{Surrogate}/u.test(value);
}

export function hex(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
}

/** Undefined unless it is pairs of hexadecimal digits, for `size` bytes if that is given. */
export function fromHex(digits: unknown, size?: number): Uint8Array | undefined {
  if (typeof digits !== "string" || /[^0-9a-f]/i.test(digits) || digits.length % 2 !== 0) {
    return undefined;
  }
  const bytes = Uint8Array.from(digits.match(/../g) ?? [], (pair) => Number.parseInt(pair, 16));
  return size === undefined || bytes.length === size ? bytes : undefined;
}

/** Undefined unless it is the one padded form of RFC 4648. */
export function fromBase64(encoded: string): Uint8Array | undefined {
  try {
    const bytes = base64Decode(encoded);
    return base64Encode(bytes) === encoded ? bytes : undefined;
  } catch {
    return undefined;
  }
}

/** Texts count as their UTF-8. */
export function concat(...parts: (Uint8Array | string)[]): Uint8Array<ArrayBuffer> {
  const pieces = parts.map((part) => (typeof part === "string" ? utf8(part) : part));
  const all = new Uint8Array(pieces.reduce((size, piece) => size + piece.length, 0));
  let at = 0;
  for (const piece of pieces) {
    all.set(piece, at);
    at += piece.length;
  }
  return all;
}

export function compare(a: Uint8Array, b: Uint8Array): number {
  for (let i = 0; i < a.length && i < b.length; i++) {
    if (a[i] !== b[i]) return (a[i] ?? 0) - (b[i] ?? 0);
  }
  return a.length - b.length;
}

export function equal(a: Uint8Array, b: Uint8Array): boolean {
  return compare(a, b) === 0;
}

/** Reads the big-endian forms of docs/reference/formats. Throws RangeError past the end. */
export class Cursor {
  #rest: Uint8Array;

  constructor(bytes: Uint8Array) {
    this.#rest = bytes;
  }

  get done(): boolean {
    return this.#rest.length === 0;
  }

  take(size: number): Uint8Array {
    if (size > this.#rest.length) throw new RangeError("it is cut short");
    const taken = new Uint8Array(this.#rest.subarray(0, size));
    this.#rest = this.#rest.subarray(size);
    return taken;
  }

  number(size: 1 | 2 | 4): number {
    return this.take(size).reduce((sum, byte) => sum * 256 + byte, 0);
  }

  u64(): bigint {
    return (BigInt(this.number(4)) << 32n) | BigInt(this.number(4));
  }

  sized(): Uint8Array {
    return this.take(this.number(4));
  }

  list<T>(item: () => T): T[] {
    const items = [];
    for (let left = this.number(4); left > 0; left--) items.push(item());
    return items;
  }
}
