/** The buttons on a record. Each opens its form in a panel below the record. */
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { ActionMenu, openerOf } from "../shell/action-menu";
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

type Level = "h2" | "h3";

function Panel(props: { action: RecordAction; level: Level; onClose(): void }) {
  const { action, level: Heading, onClose } = props;
  const heading = useRef<HTMLHeadingElement>(null);
  useLayoutEffect(() => heading.current?.focus(), []);
  return (
    <div class="community-panel">
      <div class="heading">
        <Heading ref={heading} tabIndex={-1}>
          {action.title}
        </Heading>
        <button type="button" onClick={onClose}>
          {t("member.close")}
        </button>
      </div>
      {action.form()}
    </div>
  );
}

/** `buttons` may be placed many times, and share the one `panel`. Closing it keeps its draft. */
export function useActions(level: Level = "h3") {
  const [open, setOpen] = useState<{ action: RecordAction; opener: HTMLElement }>();
  const place = useRef<HTMLDivElement>(null);
  function close(): void {
    // The form may have removed its own record.
    (open?.opener.isConnected ? open.opener : place.current)?.focus();
    setOpen(undefined);
  }
  function button(action: RecordAction, kind?: "primary") {
    const isOpen = open?.action.title === action.title;
    function toggle(pressed: HTMLElement): void {
      if (isOpen) close();
      else setOpen({ action, opener: openerOf(pressed) });
    }
    return (
      <button
        key={action.title}
        type="button"
        class={kind}
        aria-expanded={isOpen}
        onClick={({ currentTarget }) => toggle(currentTarget)}
      >
        {action.label}
        {action.row && <span class="unseen">: {action.row}</span>}
      </button>
    );
  }
  function buttons(...actions: (RecordAction | false | undefined)[]) {
    const offered = actions.filter((action) => !!action);
    return <ActionMenu about={offered[0]?.row}>{offered.map((one) => button(one))}</ActionMenu>;
  }
  return {
    button,
    buttons,
    panel: (
      <div ref={place} tabIndex={-1}>
        {open && (
          <Panel key={open.action.title} action={open.action} level={level} onClose={close} />
        )}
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
