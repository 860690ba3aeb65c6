/** The buttons on a record. Each opens its form in a panel below the record. */
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { t } from "../shell/words";

export interface RecordAction {
  label: string;
  /** The panel's heading. It tells the actions of one panel apart. */
  title: string;
  /** Tells a screen reader which row a button such as "Change" belongs to. */
  row?: string;
  /** It keeps the values of the moment at which it was opened, whatever is recorded meanwhile. */
  form(): ComponentChildren;
}

function Panel({ action, onClose }: { action: RecordAction; onClose(): void }) {
  const heading = useRef<HTMLHeadingElement>(null);
  useLayoutEffect(() => heading.current?.focus(), []);
  return (
    <div class="community-panel">
      <div class="heading">
        <h3 ref={heading} tabIndex={-1}>
          {action.title}
        </h3>
        <button type="button" onClick={onClose}>
          {t("member.close")}
        </button>
      </div>
      {action.form()}
    </div>
  );
}

/** `buttons` may be placed many times, and share the one `panel`. Closing it keeps its draft. */
export function useActions() {
  const [open, setOpen] = useState<{ action: RecordAction; opener: HTMLElement }>();
  const place = useRef<HTMLDivElement>(null);
  function close(): void {
    // The form may have removed its own record.
    (open?.opener.isConnected ? open.opener : place.current)?.focus();
    setOpen(undefined);
  }
  function button(action: RecordAction) {
    const isOpen = open?.action.title === action.title;
    return (
      <button
        key={action.title}
        type="button"
        aria-expanded={isOpen}
        onClick={({ currentTarget: opener }) => (isOpen ? close() : setOpen({ action, opener }))}
      >
        {action.label}
        {action.row && <span class="unseen">: {action.row}</span>}
      </button>
    );
  }
  return {
    buttons: (...actions: (RecordAction | false | undefined)[]) => (
      <div class="community-actions">{actions.map((action) => action && button(action))}</div>
    ),
    panel: (
      <div ref={place} tabIndex={-1}>
        {open && <Panel key={open.action.title} action={open.action} onClose={close} />}
      </div>
    ),
  };
}

/** For a record with a single row of buttons. */
export function Actions({ all }: { all: (RecordAction | false | undefined)[] }) {
  const { buttons, panel } = useActions();
  return (
    <>
      {buttons(...all)}
      {panel}
    </>
  );
}
