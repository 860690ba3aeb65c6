/**
 * What a party has typed into a form. It is in sessionStorage: it survives navigation and reload,
 * and does not stay on a shared computer after the tab is closed.
 */

import { useLayoutEffect, useMemo, useState } from "preact/hooks";
import { site } from "./site";
import { currentVisit } from "./visit";
import { tabStorage } from "./web-storage";
import { t } from "./words";

const ROOT = "draft/";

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

const prefix = () => `${ROOT}${site().profile.ledger_id}/${currentVisit()?.party}/`;

function load<T>(key: string): { version: string; edits: Partial<T>; restored: boolean } {
  const stored = tabStorage.getItem(key);
  return { version: "", edits: {}, ...JSON.parse(stored ?? "{}"), restored: stored !== null };
}

/** Removes the drafts of everybody who is not signed in. They outlast a session that times out. */
export function purgeDrafts(): void {
  for (const key of tabStorage.keys()) {
    const isOwn = currentVisit() !== undefined && key.startsWith(prefix());
    if (key.startsWith(ROOT) && !isOwn) tabStorage.removeItem(key);
  }
}

/** A draft that was edited since is kept. */
export function discardVersion({ key, version }: DraftVersion): void {
  if (load(key).version === version) tabStorage.removeItem(key);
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
      tabStorage.setItem(key, JSON.stringify({ version, edits: redact(edits) }));
    } catch {
      tabStorage.removeItem(key); // the storage is full; an outdated draft would mislead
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
