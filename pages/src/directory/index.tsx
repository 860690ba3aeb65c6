/** #/directory: a people list for each contract that names the visitor as a signer. */
import type { Area } from "../shell/area";
import { Card, Page } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { contractTitle } from "../shell/presentation";
import { type Visit, visit } from "../shell/visit";
import { t } from "../shell/words";
import { hasDirectory, StoredList } from "./list";

export async function contractsSignedBy(visitor: Visit) {
  return (await visitor.schemas()).filter(({ events }) =>
    events.some(({ signers }) => signers?.parties.includes(visitor.party)),
  );
}

function Lists() {
  const load = useLoad(() => contractsSignedBy(visit()), []);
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

export const directory: Area = {
  name: "directory",
  title: "directory.title",
  for: "party",
  aside: true,
  concerns: async (visitor) => hasDirectory() && (await contractsSignedBy(visitor)).length > 0,
  View: Lists,
};
