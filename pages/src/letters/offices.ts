/** The contracts under which the visitor issues documents. The menu needs only this file. */
import { declaresTable, isCommunity } from "../my/shapes";
import { hasDirectory } from "../shell/names";
import { maySign, type Office, offices } from "../view/offices";

export function billsEnergy(office: Office): boolean {
  return isCommunity(office.schema) && maySign(office, "close_part");
}

function issues(office: Office): boolean {
  const has = (table: string) => declaresTable(office.schema, table);
  return (
    billsEnergy(office) ||
    (has("dunning") && maySign(office, "assess")) ||
    (has("payout") && maySign(office, "bank_order")) ||
    (has("doc_head") && office.schema.events.some(({ name }) => maySign(office, name)))
  );
}

/** None at a gateway without a directory, which has no archive. */
export async function officesWithLetters(): Promise<Office[]> {
  return hasDirectory() ? (await offices()).filter(issues) : [];
}
