/** A record's actions: the main one, and the others under "More". */
import "./action-menu.css";
import { type ComponentChildren, toChildArray } from "preact";
import { useId, useRef, useState } from "preact/hooks";
import { useDismissal } from "./dismissal";
import { t } from "./words";

/** A disclosure, not an ARIA menu: its items stay links and buttons, which Tab reaches. */
function More({ about, children }: { about: string | undefined; children: ComponentChildren }) {
  const [isOpen, setOpen] = useState(false);
  const [opener, list] = [useRef<HTMLButtonElement>(null), useRef<HTMLDivElement>(null)];
  const id = useId();
  useDismissal(isOpen, () => setOpen(false), [opener, list]);
  return (
    <>
      <button
        type="button"
        class="more"
        ref={opener}
        aria-label={about ? `${t("shell.more")}: ${about}` : undefined}
        aria-expanded={isOpen}
        aria-controls={id}
        onClick={() => setOpen(!isOpen)}
      >
        {t("shell.more")}
      </button>
      <div class="more-list" id={id} ref={list} hidden={!isOpen}>
        {children}
      </div>
    </>
  );
}

/**
 * The first child is the main action. A choice closes the list, so only the first may be an
 * `Action`, which shows its progress and errors beside itself.
 */
export function ActionMenu(props: {
  /** Tells a screen reader which row this is. */
  about?: string | undefined;
  children: ComponentChildren;
}) {
  const [main, ...others] = toChildArray(props.children);
  if (main === undefined) return null;
  return (
    <div class="action-menu">
      {main}
      {others.length > 0 && <More about={props.about}>{others}</More>}
    </div>
  );
}

/** What can take the focus back for an action: itself, or the "More" that hides it. */
export function openerOf(action: HTMLElement): HTMLElement {
  return action.closest(".more-list")?.parentElement?.querySelector(".more") ?? action;
}
