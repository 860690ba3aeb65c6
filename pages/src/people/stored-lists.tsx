/** #/directory: a people list for each contract that names the visitor as a signer. */

import { useMemo, useState } from "preact/hooks";
import { hasStoredList, storedList } from "../directory/list";
import { Storing } from "../jobs/storing";
import { Action, Choice, Files, save } from "../shell/controls";
import { Card, Page } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { contractTitle } from "../shell/presentation";
import { contractsSignedByVisitor } from "../shell/roles";
import { t } from "../shell/words";

function StoredList({ contract }: { contract: string }) {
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

export function Lists() {
  const load = useLoad(() => contractsSignedByVisitor(), []);
  return (
    <Page title={t("directory.title")} lead={t("directory.lead")}>
      <Loaded load={load}>
        {(schemas) =>
          schemas.map((schema) => {
            const name = schema.contract?.name ?? "";
            return (
              <Card key={name} title={contractTitle(schema) || name}>
                <StoredList contract={name} />
              </Card>
            );
          })
        }
      </Loaded>
    </Page>
  );
}
