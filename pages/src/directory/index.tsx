/** #/directory: a people list for each contract that names the visitor as a signer. */

import { Card, Page } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { contractTitle } from "../shell/presentation";
import { contractsSignedByVisitor } from "../shell/roles";
import { t } from "../shell/words";
import { StoredList } from "./list";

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
