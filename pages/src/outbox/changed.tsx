/** Tells the signer that a preview was replaced. It is above the screen, which is loaded again. */
import type { Outcome } from "concordat";
import { useEffect, useState } from "preact/hooks";
import { Notice } from "../shell/layout";
import { Rejections } from "../shell/problem";
import { t } from "../shell/words";

const EVENT = "preview-changed";

/** `rejected`: the ledger's answers, if it was the contract that noticed the change. */
export function showChanged(rejected: Outcome[]): void {
  dispatchEvent(new CustomEvent(EVENT, { detail: rejected }));
}

export function hideChanged(): void {
  dispatchEvent(new CustomEvent(EVENT));
}

/** It takes the focus, so that a second Enter does not confirm the new preview unread. */
export function ChangedNotice() {
  const [rejected, setRejected] = useState<Outcome[] | null>(null);
  useEffect(() => {
    const listening = new AbortController();
    const { signal } = listening;
    addEventListener(EVENT, (event) => setRejected((event as CustomEvent).detail), { signal });
    addEventListener("hashchange", () => setRejected(null), { signal });
    return () => listening.abort();
  }, []);
  if (rejected === null) return null;
  return (
    <Notice tone="warn" live="alert" focus>
      <p>{t("outbox.changed")}</p>
      {rejected.length > 0 && <Rejections outcomes={rejected} />}
    </Notice>
  );
}
