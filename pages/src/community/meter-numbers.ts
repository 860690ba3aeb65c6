/** The real numbers of meters, which only the member list has. */
import { stored } from "../directory/list";
import { adoptMeterNumbers, peopleListOf } from "../jobs/parts";
import { desk } from "../shell/desk";
import { atThisGateway } from "../shell/names";
import type { Community } from "./contract";

/** Those of one member, or of all. Without them, screens show the member's number. */
export async function loadMeterNumbers(of: Community, member?: string): Promise<void> {
  const file = await peopleListOf(of.name);
  if (file === undefined) return;
  const options = { contract: of.name, ...(member && { member }) };
  const { exit, output } = await (stored.has(file)
    ? desk("community-meters", { options }, atThisGateway())
    : desk("community-meters", { options, files: [{ role: "points", file }] }));
  if (exit === 0) adoptMeterNumbers(JSON.parse(output).meters);
}
