/** Checks an expression's syntax and names against a contract's schema. */
import type { SchemaReply } from "concordat/proto/contracts";
import { FUNCTIONS, GLOBALS } from "./functions";
import { MACROS, METHODS } from "./lists";
import { keysOf, type Node, nameOf } from "./syntax";

/** What is known of a value, or of each item of a list. */
export interface Known {
  fields?: Names;
  /** How many keys an index may have. */
  keys?: number;
}

export type Names = Map<string, Known>;

export const namesOf = (names: string[]): Names => new Map(names.map((name) => [name, {}]));
export const declaredIn = (list: { name: string }[] = []): string[] => list.map(({ name }) => name);

export function expectOneOf(kind: string, name: string, known: Iterable<string>): void {
  const all = [...known];
  if (!all.includes(name)) throw new Error(`unknown ${kind} '${name}'; known: ${all.join(", ")}`);
}

export function globalNames(schema: SchemaReply, roles: string[]): Names {
  const tables = schema.tables.map(({ name, keys, fields }): [string, Known] => [
    name,
    { keys: keys.length, fields: namesOf(declaredIn([...keys, ...fields])) },
  ]);
  const accounts = schema.families.map((one): [string, Known] => [
    one.name,
    { keys: one.keys.length },
  ]);
  return new Map([...tables, ...accounts, ...namesOf(Object.keys(GLOBALS))])
    .set("table", { fields: new Map(tables) })
    .set("account", { fields: new Map(accounts) })
    .set("term", { fields: namesOf(declaredIn(schema.terms)) })
    .set("party", { fields: namesOf(roles) });
}

function merged(a: Known, b: Known): Known {
  return { fields: a.fields && b.fields && new Map([...a.fields, ...b.fields]) };
}

function checkCall(callee: Node, args: Node[], names: Names, events: string[]): Known {
  const check = (node: Node, inner = names) => checkExpression(node, inner, events);
  const isMethod = callee.type === "MemberExpression";
  const name = nameOf(isMethod ? callee.property : callee);
  expectOneOf("function", name, Object.keys(isMethod ? { ...MACROS, ...METHODS } : FUNCTIONS));
  const item = { fields: isMethod ? check(callee.object).fields : undefined };
  const [first, body] = args;
  if (isMethod && name in MACROS) {
    if (!nameOf(first) || !body) throw new Error(`write ${name}(x, EXPRESSION)`);
    const result = check(body, new Map(names).set(nameOf(first), item));
    return name === "filter" || name === "sort" ? item : result;
  }
  const needed = ((isMethod ? METHODS : FUNCTIONS)[name]?.length ?? 0) - 1;
  if (args.length < needed) throw new Error(`${name}() needs ${needed} argument(s)`);
  if (name === "may" && first?.type === "Literal") expectOneOf("event", `${first.value}`, events);
  const [given = {}] = args.map((arg) => check(arg));
  for (const field of (name === "matching" && item.fields && given.fields?.keys()) || [])
    expectOneOf("field", field, item.fields?.keys() ?? []);
  if (name === "dues") return { fields: namesOf(["open", "overdue", "method"]) };
  return name === "history" ? given : item;
}

/** Throws the first error. */
export function checkExpression(node: Node, names: Names, events: string[]): Known {
  const check = (inner: Node) => checkExpression(inner, names, events);
  switch (node?.type) {
    case "Literal":
      if (typeof node.value !== "number" || /^\d+$/.test(node.raw)) return {};
      throw new Error(`${node.raw} is not a whole number; write an amount as '1.50 EUR'`);
    case "Identifier":
      expectOneOf("name", node.name, names.keys());
      return names.get(node.name) ?? {};
    case "MemberExpression": {
      const { fields, keys = 1 } = check(node.object);
      if (!node.computed) {
        if (fields) expectOneOf("field", nameOf(node.property), fields.keys());
        return fields?.get(nameOf(node.property)) ?? {};
      }
      const given = keysOf(node.property).map(check).length;
      if (given > keys) throw new Error(`${given} keys are given, but it has ${keys}`);
      return { fields, keys: keys - given };
    }
    case "CallExpression":
      return checkCall(node.callee, node.arguments, names, events);
    case "UnaryExpression":
      return check(node.argument);
    case "BinaryExpression":
      return merged(check(node.left), check(node.right));
    case "ConditionalExpression":
      check(node.test);
      return merged(check(node.consequent), check(node.alternate));
    case "ArrayExpression":
      return node.elements.map(check)[0] ?? {};
    case "ObjectExpression":
      return { fields: new Map(node.properties.map((one) => [nameOf(one.key), check(one.value)])) };
    default:
      throw new Error("expected one expression; is an operator or a quote missing?");
  }
}
