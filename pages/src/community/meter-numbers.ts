/** The real numbers of meters, which only the member list has. */
import { hasStoredList } from "../directory/list";
import { adoptMeterNumbers, meterNumberOf, ownerOf, pointsOf } from "../jobs/parts";
import { desk } from "../shell/desk";
import { atThisGateway } from "../shell/names";
import { t, UserError } from "../shell/words";
import type { Community, Member } from "./contract";

type Numbered = { member: string; party: string; meter: string };

/** Those of one member, or of all. None if the list has none. */
export async function readMeterNumbers(of: Community, member?: string): Promise<Numbered[]> {
  const file = pointsOf(of.name);
  if (file === undefined && !(await hasStoredList(of.name))) return [];
  const options = { contract: of.name, ...(member && { member }) };
  const { exit, output, messages } = await (file === undefined
    ? desk("community-meters", { options }, atThisGateway())
    : desk("community-meters", { options, files: [{ role: "points", file }] }));
  if (exit !== 0) throw new UserError(t("member.meters.failed"), { cause: messages });
  return JSON.parse(output).meters;
}

/** Without them, screens show the member's number. */
export async function loadMeterNumbers(of: Community, member?: string): Promise<void> {
  adoptMeterNumbers(await readMeterNumbers(of, member));
}

/** The ledger deletes no meter. A removed one never takes part, and is not in the list. */
export function isRemoved({ meter, presence }: Member): boolean {
  const isPseudonym = ownerOf(meter) !== meter;
  return isPseudonym && !meterNumberOf(meter) && presence.every(({ inside }) => !inside);
}
