// Reads what a component shows, in English, without a browser.
import { readFileSync } from "node:fs";
import { loadWords } from "pages/shell/words";
import { h, render } from "preact";
import { act } from "preact/test-utils";

globalThis.fetch = async (name) => new Response(readFileSync(name));
await loadWords("en");

/** Renders a component without its children. */
function mount(Component, props) {
  const container = { childNodes: [], ownerDocument: {} };
  let tree;
  function Probe() {
    tree = Component(props);
    return null;
  }
  render(h(Probe), container);
  return { elements: () => tree, unmount: () => render(null, container) };
}

/** The elements that a component returns at first. Neither its children nor its effects run. */
export function draw(Component, props) {
  const { elements, unmount } = mount(Component, props);
  unmount();
  return elements();
}

/** Runs its effects too, until the test ends. The result returns its elements as they are by then. */
export function show(context, Component, props) {
  let mounted;
  act(() => {
    mounted = mount(Component, props);
  });
  context.after(mounted.unmount);
  return mounted.elements;
}

/** The elements that have this property, in the order of the page. */
export function elementsWith(name, tree) {
  if (Array.isArray(tree)) return tree.flatMap((child) => elementsWith(name, child));
  if (!tree?.props) return [];
  const below = elementsWith(name, tree.props.children);
  return name in tree.props ? [tree, ...below] : below;
}

export const propsWith = (name, tree) => elementsWith(name, tree)[0].props;

/** Draws the first child component that has this property. */
export function drawChild(name, tree) {
  const [{ type, props }] = elementsWith(name, tree);
  return draw(type, props);
}

/** What a `Loaded` shows once it has this value. */
export const loadedWith = (value, tree) => propsWith("load", tree).children(value);

/** With plain spaces in place of those that do not break. */
export function textOf(tree) {
  if (Array.isArray(tree)) return tree.map(textOf).join("");
  if (tree?.props) return textOf(tree.props.children);
  if (tree === undefined || tree === null || typeof tree === "boolean") return "";
  return `${tree}`.replace(/\s/g, " ");
}

/** The values of each `Figure` and `Facts`, by their labels. */
export function figuresIn(tree) {
  const figures = elementsWith("value", tree).map(({ props }) => [props.label, props.value]);
  const facts = elementsWith("items", tree).flatMap(({ props }) => props.items);
  return Object.fromEntries([...figures, ...facts].map((pair) => pair.map(textOf)));
}

/** The rows of the first `Table`, each as the texts of its cells. */
export function tableIn(tree) {
  const { rows, columns } = propsWith("columns", tree);
  return rows.map((row) => columns.map(({ cell }) => textOf(cell(row))));
}

/** The values of each series of the first `Plot`. */
export const plotIn = (tree) => propsWith("series", tree).series.map(({ values }) => values);
