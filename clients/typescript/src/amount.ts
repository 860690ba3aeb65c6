/** Exact amounts with their unit. */
import { BadArgument, BadUnit, shown } from "./errors.js";

export type AmountLike = Amount | string;

// Any name, not only today's units: a ledger may register one that is newer than this library.
const FORM = /^(-?\d{1,19})(?:\.(\d{1,9}))? ([A-Za-z]\w*(?:\/[A-Za-z]\w*)?)$/;

export function isInt64(value: bigint): boolean {
  return BigInt.asIntN(64, value) === value;
}

function parse(text: unknown): [bigint, number, string] {
  const [, whole, fraction = "", unit = ""] = (typeof text === "string" && FORM.exec(text)) || [];
  if (whole === undefined) {
    const remedy = 'write a text such as "12.50 EUR": digits, a point, one space, the unit';
    throw new BadArgument("", `${JSON.stringify(shown(text))} is no amount`, remedy);
  }
  const count = BigInt(whole + fraction);
  if (!isInt64(count)) {
    throw new BadArgument("", `${text} is out of range`, "its digits must fit in 64 bits");
  }
  return [count, fraction.length, unit];
}

/** `count` / 10^`decimals` of `unit`. */
export class Amount {
  readonly count: bigint;
  readonly decimals: number;
  readonly unit: string;

  /** `new Amount("12.50 EUR")`, or `new Amount(1250n, 2, "EUR")`. */
  constructor(text: string);
  constructor(count: bigint, decimals: number, unit: string);
  constructor(value: string | bigint, decimals?: number, unit?: string) {
    if (decimals === undefined) {
      [this.count, this.decimals, this.unit] = parse(value);
    } else if (
      typeof value === "bigint" &&
      /^\d$/.test(shown(decimals)) &&
      typeof unit === "string" &&
      FORM.test(`0 ${unit}`)
    ) {
      [this.count, this.decimals, this.unit] = [value, Number(decimals), unit];
    } else {
      const remedy = 'give a bigint, 0 to 9 decimals and a unit: new Amount(1250n, 2, "EUR")';
      throw new BadArgument("", "this is no amount", remedy);
    }
    Object.freeze(this);
  }

  add(other: AmountLike): Amount {
    const that = amountOf(other);
    if (that.unit !== this.unit) {
      throw new BadUnit("", `${this} and ${that} differ in their unit`, `give ${this.unit}`);
    }
    const decimals = Math.max(this.decimals, that.decimals);
    const scaled = (a: Amount) => a.count * 10n ** BigInt(decimals - a.decimals);
    return new Amount(scaled(this) + scaled(that), decimals, this.unit);
  }

  negate(): Amount {
    return new Amount(-this.count, this.decimals, this.unit);
  }

  subtract(other: AmountLike): Amount {
    return this.add(amountOf(other).negate());
  }

  /** -1, 0 or 1; the units must be the same. */
  compare(other: AmountLike): number {
    return Math.sign(Number(this.subtract(other).count));
  }

  /** "1.5 EUR" equals "1.50 EUR". Units are not converted. */
  equals(other: AmountLike): boolean {
    return amountOf(other).unit === this.unit && this.compare(other) === 0;
  }

  toString(): string {
    const digits = `${this.count < 0n ? -this.count : this.count}`.padStart(this.decimals + 1, "0");
    const point = digits.length - this.decimals;
    const fraction = this.decimals > 0 ? `.${digits.slice(point)}` : "";
    return `${this.count < 0n ? "-" : ""}${digits.slice(0, point)}${fraction} ${this.unit}`;
  }

  toJSON(): string {
    return this.toString();
  }

  /** `a < b` would compare texts, in which 9 is more than 10. */
  [Symbol.toPrimitive](hint: string): string {
    if (hint === "number") throw new TypeError("an Amount is no number: use compare() or add()");
    return this.toString();
  }
}

export function amountOf(value: AmountLike): Amount {
  return value instanceof Amount ? value : new Amount(value);
}

/** An amount that a node wrote: its digits may exceed 64 bits, as quanta times their step do. */
export function amountTold(text: string): Amount {
  const [number = "", unit = ""] = text.split(" ");
  return new Amount(BigInt(number.replace(".", "")), number.split(".")[1]?.length ?? 0, unit);
}
