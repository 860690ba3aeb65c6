/** #/people: finds a person or a document. */
import { Page } from "../shell/layout";
import { t } from "../shell/words";

export function PeoplePage(_: { path: string[] }) {
  return <Page title={t("people.title")} />;
}
