/** The visitor's own people list for a contract, stored at this page's gateway. */
import { useMemo, useState } from "preact/hooks";
import { Action, Choice, Files, save } from "../shell/controls";
import { desk } from "../shell/desk";
import { Loaded, useLoad } from "../shell/load";
import { atThisGateway, listsOf } from "../shell/names";
import { visit } from "../shell/visit";
import { t, UserError } from "../shell/words";
import { Storing } from "./storing";

export { hasDirectory } from "../shell/names";

/** Files that stand for the list that this gateway has stored. */
export const stored = new WeakSet<File>();

export async function hasStoredList(contract: string): Promise<boolean> {
  return (await listsOf(contract)).owners.includes(visit().party);
}

async function storedList(contract: string): Promise<File | undefined> {
  if (!(await hasStoredList(contract))) return undefined;
  const work = await desk("directory-get", { options: { contract } }, atThisGateway());
  const content = work.files[0]?.content;
  if (!content) throw new UserError(t("directory.unavailable"), { cause: work.messages });
  const isWorkbook = String.fromCharCode(...content.subarray(0, 4)) === "PK\x03\x04";
  return new File([content as BlobPart], `${contract}.${isWorkbook ? "xlsx" : "csv"}`);
}

export function StoredList({ contract }: { contract: string }) {
  const exists = useLoad(() => hasStoredList(contract), [contract]);
  const [chosen, setChosen] = useState<File>();
  const [merges, setMerges] = useState(false);
  const key = useMemo(() => ({}), [chosen, merges]);
  async function download(): Promise<void> {
    const file = await storedList(contract);
    if (file) save(file.name, new Uint8Array(await file.arrayBuffer()));
  }
  return (
    <Loaded load={exists}>
      {(isStored) => (
        <>
          <p>{t(isStored ? "directory.exists" : "directory.none")}</p>
          {isStored && (
            <Choice
              label={t("directory.mode")}
              options={[
                ["false", t("directory.mode.replace")],
                ["true", t("directory.mode.merge")],
              ]}
              value={`${merges}`}
              onValue={(text) => setMerges(text === "true")}
            />
          )}
          <Files
            label={t("directory.file")}
            hint={t("directory.file.hint")}
            onFiles={([file]) => setChosen(file)}
          />
          {chosen && (
            <Storing key={key} {...{ contract, merges }} file={chosen} onStored={exists.again} />
          )}
          <div class="buttons">
            {isStored && <Action label={t("directory.download")} run={download} />}
          </div>
        </>
      )}
    </Loaded>
  );
}
