/** The visitor's own people list for a contract, stored at this page's gateway. */
import { useRef, useState } from "preact/hooks";
import { confirmPresence } from "../entry/passkey";
import { Action, Files, save, useAction } from "../shell/controls";
import { desk, type Work } from "../shell/desk";
import { Notice } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { loadMessages, translate } from "../shell/messages";
import { atThisGateway, loadNames, reloadNames } from "../shell/names";
import { visit } from "../shell/visit";
import { t, UserError } from "../shell/words";

export { hasDirectory } from "../shell/names";

const ERRORS_SHOWN = 5;

export async function translatedMessages({ findings }: Work): Promise<string[]> {
  await loadMessages();
  return findings.map(translate);
}

/** Replaces the stored list. Throws UserError, and keeps the old list, if the file has errors. */
export async function storeList(contract: string, file: File) {
  await confirmPresence(); // bank files take their account numbers from the list
  const order = { options: { contract }, files: [{ role: "list", file }] };
  const work = await desk("directory-store", order, atThisGateway());
  const notices = await translatedMessages(work);
  if (work.exit !== 0) {
    throw new UserError(t("directory.refused", { why: notices.slice(-ERRORS_SHOWN).join(" · ") }));
  }
  await reloadNames(contract);
  const { people }: { people: unknown[] } = JSON.parse(work.output);
  return { count: people.length, notices };
}

export async function hasStoredList(contract: string): Promise<boolean> {
  return (await loadNames(contract)).owners.includes(visit().party);
}

export async function storedList(contract: string): Promise<File | undefined> {
  if (!(await hasStoredList(contract))) return undefined;
  const work = await desk("directory-get", { options: { contract } }, atThisGateway());
  const content = work.files[0]?.content;
  if (!content) throw new UserError(t("directory.unavailable"), { cause: work.messages });
  const isWorkbook = String.fromCharCode(...content.subarray(0, 4)) === "PK\x03\x04";
  return new File([content as BlobPart], `${contract}.${isWorkbook ? "xlsx" : "csv"}`);
}

export function StoredList({ contract, onStored }: { contract: string; onStored?(): void }) {
  const exists = useLoad(() => hasStoredList(contract), [contract]);
  const [stored, setStored] = useState<Awaited<ReturnType<typeof storeList>>>();
  const chosen = useRef<File | undefined>(undefined);
  const { start, note } = useAction(async () => {
    setStored(undefined);
    setStored(await storeList(contract, chosen.current as File));
    exists.again();
    onStored?.();
  });
  function take([file]: File[]): void {
    chosen.current = file;
    void start();
  }
  async function download(): Promise<void> {
    const file = await storedList(contract);
    if (file) save(file.name, new Uint8Array(await file.arrayBuffer()));
  }
  return (
    <Loaded load={exists}>
      {(isStored) => (
        <>
          <p>{t(isStored ? "directory.exists" : "directory.none")}</p>
          <Files label={t("directory.file")} hint={t("directory.file.hint")} onFiles={take} />
          {note}
          {stored && (
            <Notice tone="good" live="status">
              <p>{t("directory.stored", { count: stored.count })}</p>
              {stored.notices.map((line) => (
                <p key={line}>{line}</p>
              ))}
            </Notice>
          )}
          <div class="buttons">
            {isStored && <Action label={t("directory.download")} run={download} />}
          </div>
        </>
      )}
    </Loaded>
  );
}
