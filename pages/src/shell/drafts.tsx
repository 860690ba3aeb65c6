/**
 * What a party has typed into a form. It is in sessionStorage: it survives navigation and reload,
 * and does not stay on a shared computer after the tab is closed.
 */

import { useLayoutEffect, useMemo, useState } from "preact/hooks";
import { site } from "./site";
import { currentVisit } from "./visit";
import { siteStorage, siteTabStorage } from "./web-storage";
import { t } from "./words";

const ROOT = "draft/";
/** Changes when somebody signs out on purpose. Each tab keeps the value that it last saw. */
const SIGN_OUT = "last-sign-out";

export interface DraftVersion {
  key: string;
  version: string;
}

export interface SavedDraft<T> {
  /** Only the fields that were edited, so that defaults stay current. */
  edits: Partial<T>;
  edit(fields: Partial<T>): void;
  /** It was typed before this form was opened. */
  restored: boolean;
  id: DraftVersion;
}

const ledgerPrefix = () => `${ROOT}${site().profile.ledger_id}/`;
const prefix = () => `${ledgerPrefix()}${currentVisit()?.party}/`;

function load<T>(key: string): { version: string; edits: Partial<T>; restored: boolean } {
  const stored = siteTabStorage.getItem(key);
  return { version: "", edits: {}, ...JSON.parse(stored ?? "{}"), restored: stored !== null };
}

/** Drafts outlast a session that times out, but not a sign-out in any tab, or another's sign-in. */
export function purgeDrafts(): void {
  const last = siteStorage.getItem(SIGN_OUT) ?? "";
  const hasSignedOut = last !== (siteTabStorage.getItem(SIGN_OUT) ?? last);
  for (const key of siteTabStorage.keys().filter((one) => one.startsWith(ROOT))) {
    const isAnothers =
      currentVisit() && key.startsWith(ledgerPrefix()) && !key.startsWith(prefix());
    if (hasSignedOut || isAnothers) siteTabStorage.removeItem(key);
  }
  siteTabStorage.setItem(SIGN_OUT, last);
}

export function endDraftsInAllTabs(): void {
  siteStorage.setItem(SIGN_OUT, crypto.randomUUID());
  purgeDrafts();
}

/** A draft that was edited since is kept. */
export function discardVersion({ key, version }: DraftVersion): void {
  if (load(key).version === version) siteTabStorage.removeItem(key);
  dispatchEvent(new CustomEvent("draft-discarded", { detail: version }));
}

/** Names the draft of answers about files, which a page cannot keep itself. */
export function namesOf(files: File[]): string {
  return files.map(({ name, size, lastModified }) => [name, size, lastModified]).join();
}

/** Values are JSON. `redact` removes what may be secret before it is stored. */
export function useDraft<T>(
  name: (string | undefined)[],
  redact = (edits: Partial<T>) => edits,
): SavedDraft<T> {
  const key = prefix() + JSON.stringify(name);
  const draft = useMemo(() => load<T>(key), [key]);
  const [, render] = useState({});
  useLayoutEffect(() => {
    function reset(event: Event): void {
      if (!draft.version || (event as CustomEvent).detail !== draft.version) return;
      render({ ...Object.assign(draft, load<T>(key)) });
    }
    addEventListener("draft-discarded", reset);
    return () => removeEventListener("draft-discarded", reset);
  }, [key]);
  function edit(fields: Partial<T>): void {
    const [version, edits] = [crypto.randomUUID(), { ...draft.edits, ...fields }];
    render({ ...Object.assign(draft, { version, edits }) });
    try {
      siteTabStorage.setItem(key, JSON.stringify({ version, edits: redact(edits) }));
    } catch {
      siteTabStorage.removeItem(key); // the storage is full; an outdated draft would mislead
    }
  }
  const { edits, restored, version } = draft;
  return { edits, edit, restored, id: { key, version } };
}

export function Restored({ draft }: { draft: Pick<SavedDraft<unknown>, "restored" | "id"> }) {
  if (!draft.restored) return null;
  function discard({ currentTarget }: { currentTarget: HTMLButtonElement }): void {
    currentTarget.form?.querySelector<HTMLElement>("input, select")?.focus();
    discardVersion(draft.id);
  }
  return (
    <p class="restored hint">
      {t("draft.restored")}
      <button type="button" onClick={discard}>
        {t("draft.discard")}
      </button>
    </p>
  );
}
