/** #/person/PARTY: what all applications record about one person. */
import { Page } from "../shell/layout";
import { useNames } from "../shell/names";

export function PersonPage({ path: [party = ""] }: { path: string[] }) {
  return <Page title={useNames()(party)} />;
}
