/** Setting up an energy community: #/setup for its manager, her link for the institution. */
import { ByToken } from "../entry";
import { Card, Page } from "../shell/layout";
import { currentVisit } from "../shell/visit";
import { t } from "../shell/words";
import { Institution } from "./institution";
import { Manager } from "./manager";

function Screen({ path }: { path: string[] }) {
  if (path.length === 0) return <Manager />;
  if (currentVisit()?.party === "") return <Institution path={path} />;
  return (
    <Card>
      <p>{t("setup.staff")}</p>
      <ByToken />
    </Card>
  );
}

export function Setup({ path }: { path: string[] }) {
  return (
    <Page title={t("setup.area")}>
      <Screen path={path} />
    </Page>
  );
}
