/**
 * A browser's page translation replaces text nodes by elements of its own. Preact would go on
 * updating the detached nodes, and the page would show old amounts (preactjs/preact#948).
 */
import { options } from "preact";

/** The text nodes that a translator has replaced, by what it put in their place. */
const originals = new Map<Element, Node[]>();

function note(records: MutationRecord[]): void {
  const isTranslation = (node: Node): node is Element => node.nodeName === "FONT";
  for (const { target, addedNodes, removedNodes, previousSibling, nextSibling } of records) {
    const texts = [...removedNodes].filter((node) => node instanceof Text && !node.parentNode);
    // Some insert first and remove afterwards.
    const near = [...addedNodes, previousSibling, nextSibling].flatMap((node) => node ?? []);
    const translations = near.filter(isTranslation).filter((one) => one.parentNode === target);
    const font = translations.find((one) => !originals.has(one));
    if (texts.length > 0 && font) originals.set(font, texts);
  }
}

/** Puts the originals back before each render. The translator then translates the new text. */
export function survivePageTranslation(): void {
  const observer = new MutationObserver(note);
  observer.observe(document.body, { childList: true, subtree: true });
  options.debounceRendering = (render) =>
    queueMicrotask(() => {
      note(observer.takeRecords());
      for (const [translation, texts] of originals) translation.replaceWith(...texts);
      originals.clear();
      render();
      observer.takeRecords();
    });
}
