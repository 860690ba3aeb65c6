/** Evaluates a view's expressions. */
import type { Key } from "concordat";
import { SchemaType_Kind as Kind, type SchemaType } from "concordat/proto/contracts";
import type { Expression } from "./format";
import { clockAt, FUNCTIONS, GLOBALS } from "./functions";
import { MACROS, METHODS } from "./lists";
import { Place, Rows, type Source, tableOf } from "./source";
import { keysOf, type Node, nameOf, parse } from "./syntax";
import { arrayOf, compare, type Fields, fieldOf, isList, negate, OPERATORS } from "./values";

type NodeOf<T> = Extract<Node, { type: T }>;

/** A value that is computed when it is first needed. */
class Deferred {
  result?: Promise<unknown>;
  constructor(readonly expression: Expression) {}
}

/** `now` or `today`, also with a margin. On the earlier side of a comparison it meets a deadline. */
function isClock(node: Node): boolean {
  if (node.type === "BinaryExpression") {
    return node.operator === "+" && isClock(node.left);
  }
  return node.type === "Identifier" && ["now", "today"].includes(node.name);
}

export class Scope {
  constructor(
    readonly source: Source,
    private readonly values: Fields = {},
    private readonly outer?: Scope,
    /** Here deadlines are compared with this earlier moment. */
    private readonly asOf?: Date,
  ) {}

  with(values: Fields): Scope {
    return new Scope(this.source, values, this, this.asOf);
  }

  /** The same names, whose values are computed again with the deadlines as they stood then. */
  private inTime(asOf: Date): Scope {
    const isDeferred = Object.values(this.values).some((value) => value instanceof Deferred);
    const again = Object.entries(this.values).map(([name, value]) => [
      name,
      value instanceof Deferred ? new Deferred(value.expression) : value,
    ]);
    // A row must stay the same object, since that tells its table.
    const values = isDeferred ? Object.fromEntries(again) : this.values;
    return new Scope(this.source, values, this.outer?.inTime(asOf), asOf);
  }

  /** Each sees those before it. */
  define(named: Record<string, Expression> = {}): Scope {
    return Object.entries(named).reduce(
      (scope: Scope, [name, expression]) => scope.with({ [name]: new Deferred(expression) }),
      this,
    );
  }

  private declared(name: string) {
    const { keys = [], fields = [] } = tableOf(this.values) ?? {};
    return keys.find((one) => one.name === name) ?? fields.find((one) => one.name === name);
  }

  private holder(name: string): Scope | undefined {
    if (Object.hasOwn(this.values, name) || this.declared(name)) return this;
    return this.outer?.holder(name);
  }

  /** Known only for a row's own keys and fields, and for `string(…)`. */
  typeOf(name: string): Partial<SchemaType> | undefined {
    const holder = this.holder(name);
    const value = holder?.values[name];
    if (value instanceof Deferred && value.expression.startsWith("string("))
      return { kind: Kind.STRING };
    return holder?.declared(name)?.type;
  }

  async get(name: string): Promise<unknown> {
    const { source } = this;
    const holder = this.holder(name);
    if (holder === undefined) {
      if (Object.hasOwn(GLOBALS, name)) return source.cached([name], () => GLOBALS[name]?.(source));
      const isFamily = source.schema.families.some((one) => one.name === name);
      return isFamily ? new Place(name) : source.rows(name);
    }
    const value = holder.values[name];
    if (!(value instanceof Deferred)) return value;
    value.result ??= holder.outer?.value(value.expression).catch((error) => {
      value.result = undefined; // a failure is no answer to keep
      throw error;
    });
    return value.result;
  }

  async value(expression: Expression | undefined): Promise<unknown> {
    try {
      return expression === undefined ? undefined : await this.#evaluate(parse(expression));
    } catch (error) {
      throw error instanceof TypeError ? new Error(`${expression}: ${error.message}`) : error;
    }
  }

  /** True without a condition. */
  async holds(condition: Expression | undefined): Promise<boolean> {
    return condition === undefined || !!(await this.value(condition));
  }

  /** For conditions that offer an action: a deadline that passed in a pause does not hide it. */
  async allows(condition: Expression | undefined): Promise<boolean> {
    if (await this.holds(condition)) return true;
    const asOf = await this.source.deadlinesAsOf();
    return asOf !== undefined && this.inTime(asOf).holds(condition);
  }

  /** The values with their lists read to the end. */
  async record(named: Record<string, Expression> = {}): Promise<Fields> {
    const entries = Object.entries(named).map(async ([name, expression]) => {
      const value = await this.value(expression);
      return [name, isList(value) ? await arrayOf(value) : value];
    });
    return Object.fromEntries(await Promise.all(entries));
  }

  #all(nodes: Node[]): Promise<unknown[]> {
    return Promise.all(nodes.map((node) => this.#evaluate(node)));
  }

  async #evaluate(node: Node): Promise<unknown> {
    switch (node.type) {
      case "Literal":
        return typeof node.value === "number" ? BigInt(node.raw) : (node.value ?? undefined);
      case "Identifier":
        return this.get(node.name);
      case "MemberExpression":
        return this.#member(node);
      case "CallExpression":
        return this.#call(node);
      case "BinaryExpression":
        return this.#binary(node);
      case "UnaryExpression": {
        const value = await this.#evaluate(node.argument);
        return node.operator === "!" ? !value : negate(value);
      }
      case "ConditionalExpression":
        return this.#evaluate((await this.#evaluate(node.test)) ? node.consequent : node.alternate);
      case "ArrayExpression":
        return this.#all(node.elements);
      case "ObjectExpression": {
        const values = await this.#all(node.properties.map(({ value }) => value));
        return Object.fromEntries(node.properties.map(({ key }, at) => [nameOf(key), values[at]]));
      }
      default:
        throw new TypeError("expected one expression");
    }
  }

  async #member({ computed, object, property }: NodeOf<"MemberExpression">): Promise<unknown> {
    const base = await this.#evaluate(object);
    if (!computed) return fieldOf(base, nameOf(property));
    const keys = await this.#all(keysOf(property));
    if (keys.includes(undefined)) return undefined;
    if (base instanceof Place) return new Place(base.family, keys as Key[]);
    return base instanceof Rows ? base.at(keys as Key[]) : (await arrayOf(base))[Number(keys[0])];
  }

  async #binary({ operator, left, right }: NodeOf<"BinaryExpression">): Promise<unknown> {
    if (operator === "&&") return (await this.#evaluate(left)) && this.#evaluate(right);
    if (operator === "||") return (await this.#evaluate(left)) || this.#evaluate(right);
    if (operator === "??") return (await this.#evaluate(left)) ?? this.#evaluate(right);
    const earlier = { "<": left, "<=": left, ">": right, ">=": right }[operator];
    const scopeOf = (side: Node): Scope =>
      this.asOf && side === earlier && isClock(side)
        ? this.with(clockAt(this.source, this.asOf))
        : this;
    const [a, b] = await Promise.all([left, right].map((side) => scopeOf(side).#evaluate(side)));
    if (operator !== "in") return OPERATORS[operator]?.(a, b);
    if (a === undefined) return false;
    if (!(b instanceof Rows)) return (await arrayOf(b)).some((item) => compare(a, item) === 0);
    return (await arrayOf(new Rows(b.source, b.table, [...b.keys, a as Key]), 1)).length > 0;
  }

  async #call({ callee, arguments: args }: NodeOf<"CallExpression">): Promise<unknown> {
    if (callee.type !== "MemberExpression") {
      return FUNCTIONS[nameOf(callee)]?.(this, ...(await this.#all(args)));
    }
    const list = await this.#evaluate(callee.object);
    const name = nameOf(callee.property);
    const macro = MACROS[name];
    if (macro === undefined) return METHODS[name]?.(list, ...(await this.#all(args)));
    return macro(list, (item) => this.with({ [nameOf(args[0])]: item }).#evaluate(args[1] as Node));
  }
}
