/** Parses a view's expressions. */
import objects from "@jsep-plugin/object";
import jsep from "jsep";

export type Node =
  | { type: "Literal"; value: string | number | boolean | null; raw: string }
  | { type: "Identifier"; name: string }
  | { type: "MemberExpression"; computed: boolean; object: Node; property: Node }
  | { type: "CallExpression"; callee: Node; arguments: Node[] }
  | { type: "UnaryExpression"; operator: string; argument: Node }
  | { type: "BinaryExpression"; operator: string; left: Node; right: Node }
  | { type: "ConditionalExpression"; test: Node; consequent: Node; alternate: Node }
  | { type: "ArrayExpression"; elements: Node[] }
  | { type: "ObjectExpression"; properties: { key: Node; value: Node }[] }
  | { type: "SequenceExpression"; expressions: Node[] };

jsep.plugins.register(objects);
jsep.addBinaryOp("in", 7);
jsep.removeUnaryOp("~");
jsep.removeUnaryOp("+");
for (const operator of "| ^ & === !== << >> >>> / % **".split(" ")) jsep.removeBinaryOp(operator);

/** JavaScript has no `table[a, b]`, so an index is put in parentheses: `table[(a, b)]`. */
function groupKeys(text: string): string {
  const closers: string[] = [];
  return text.replace(/(['"])(?:\\.|(?!\1)[^\\])*\1|[[\]]/g, (token, _, at) => {
    if (token === "]") return closers.pop() ?? token;
    if (token !== "[") return token;
    const isIndex = /[\w)\]]/.test(text.charAt(at - 1));
    closers.push(isIndex ? ")]" : "]");
    return isIndex ? "[(" : token;
  });
}

const parsed = new Map<string, Node>();

export function parse(text: string): Node {
  if (!parsed.has(text)) parsed.set(text, jsep(groupKeys(text)) as unknown as Node);
  return parsed.get(text) as Node;
}

export const nameOf = (node?: Node): string => (node?.type === "Identifier" ? node.name : "");

export function keysOf(index: Node): Node[] {
  return index.type === "SequenceExpression" ? index.expressions : [index];
}
