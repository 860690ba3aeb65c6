/** The visitor's own people list for a contract, stored at this page's gateway. */
import { desk } from "../shell/desk";
import { atThisGateway, listsOf } from "../shell/names";
import { visit } from "../shell/visit";
import { t, UserError } from "../shell/words";

export { hasDirectory } from "../shell/names";

export async function hasStoredList(contract: string): Promise<boolean> {
  return (await listsOf(contract)).owners.includes(visit().party);
}

export async function storedList(contract: string): Promise<File | undefined> {
  if (!(await hasStoredList(contract))) return undefined;
  const work = await desk("directory-get", { options: { contract } }, atThisGateway());
  const content = work.files[0]?.content;
  if (!content) throw new UserError(t("directory.unavailable"), { cause: work.messages });
  const isWorkbook = String.fromCharCode(...content.subarray(0, 4)) === "PK\x03\x04";
  return new File([content as BlobPart], `${contract}.${isWorkbook ? "xlsx" : "csv"}`);
}
