/** A template's condition on one term, as its least and greatest value. */

const BOUND = /^(\w+) (>=|<=) (\d+(?: \* \d+)+|-?\d+(?:\.\d+)?(?: [A-Za-z/]+)?)$/;

const multiplied = (literal: string): string =>
  literal.includes("*")
    ? `${literal.split(" * ").reduce((product, factor) => product * BigInt(factor), 1n)}`
    : literal;

/** Undefined unless these two say all of the condition. */
export function limitsOf(term: string, condition: string) {
  const limits: { least?: string; most?: string } = {};
  for (const part of condition.split(" && ")) {
    const [, name, sign, literal = ""] = BOUND.exec(part.trim()) ?? [];
    const side = sign === ">=" ? "least" : "most";
    if (name !== term || limits[side] !== undefined) return undefined;
    limits[side] = multiplied(literal);
  }
  return limits;
}
