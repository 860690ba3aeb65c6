// What goes wrong on a phone whose owner has doubled the size of text.

/** In the page: words that are broken although a line has room for them, and text that is cut off. */
export function brokenTexts() {
  const room = 0.7 * document.documentElement.clientWidth;
  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  const [range, found] = [new Range(), []];
  while (walker.nextNode()) {
    const node = walker.currentNode;
    const parent = node.parentElement;
    if (!parent.checkVisibility() || parent.closest("option, textarea, code, pre")) continue;
    const boxes = [];
    for (let box = parent; box !== document.body; box = box.parentElement) boxes.push(box);
    const styles = boxes.map((box) => getComputedStyle(box));
    if (styles.some(({ clipPath }) => clipPath !== "none")) continue; // for screen readers only
    const clip = boxes[styles.findIndex(({ overflowX }) => overflowX === "hidden")];
    if (clip && clip.scrollWidth > clip.clientWidth + 1) found.push(`cut off: ${node.data}`);
    for (const { 0: word, index } of node.data.matchAll(/\p{L}{2,}|\d[\d.,]*\d/gu)) {
      range.setStart(node, index);
      range.setEnd(node, index + word.length);
      const parts = [...range.getClientRects()].filter(({ width }) => width > 0);
      const isBroken = parts.length > 1 && parts.at(-1).top >= parts[0].top + parts[0].height / 2;
      const width = parts.reduce((sum, part) => sum + part.width, 0);
      // An identifier may break anywhere.
      const around = node.data.slice(Math.max(index - 1, 0), index + word.length + 1);
      if (isBroken && width < room && !/\p{L}\d|\d\p{L}/u.test(around)) {
        found.push(`broken: ${word} in ${parent.outerHTML.slice(0, 120)}`);
      }
    }
  }
  return found;
}

/** In the page: `size` is a percentage, or "" for the usual size. */
export function setTextSize(size) {
  document.documentElement.style.fontSize = size;
}
