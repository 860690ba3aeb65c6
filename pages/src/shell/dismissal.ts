import type { RefObject } from "preact";
import { useLayoutEffect } from "preact/hooks";

/** Closes a menu on Escape and on a choice, which return the focus, and when she goes elsewhere. */
export function useDismissal(
  isOpen: boolean,
  close: () => void,
  parts: RefObject<HTMLElement | null>[],
): void {
  useLayoutEffect(() => {
    if (!isOpen) return;
    const listening = new AbortController();
    const { signal } = listening;
    const [opener, menu] = parts.map(({ current }) => current);
    const isIn = (part: HTMLElement | null | undefined, { target }: Event) =>
      !!part?.contains(target as Node);
    const isElsewhere = (event: Event) => !isIn(opener, event) && !isIn(menu, event);
    function finish(): void {
      close();
      opener?.focus();
    }
    function onClick(event: Event): void {
      if (isIn(menu, event) && (event.target as Element).closest("a, button")) finish();
      else if (isElsewhere(event)) close();
    }
    function onKey(event: KeyboardEvent): void {
      if (event.key === "Escape") finish();
      else if (event.key === "Tab" && isElsewhere(event)) close();
    }
    // It comes before the chosen item's own handler, which may move the focus on.
    addEventListener("click", onClick, { signal, capture: true });
    addEventListener("keyup", onKey, { signal });
    return () => listening.abort();
  }, [isOpen]);
}
