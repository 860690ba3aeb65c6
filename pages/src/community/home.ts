/** The menu's entry for the manager of an energy community. */
import { href } from "../shell/address";
import type { Service } from "../shell/task";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { communitiesOf } from "./contract";

export async function communityServices(): Promise<Service[]> {
  const contracts = (await communitiesOf(visit())).map(({ name }) => name);
  const title = () => t("community.title");
  return contracts.length > 0 ? [{ href: href("community"), title, contracts }] : [];
}
