/** What waits for the manager of an energy community. */
import { href } from "../shell/address";
import * as format from "../shell/format";
import { gather } from "../shell/load";
import type { Task } from "../shell/task";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { addMonths, todayIn } from "./calendar";
import { type Community, communitiesOf } from "./contract";

/** The month after the last closed one, once it is over. */
async function monthToClose(of: Community): Promise<Task[]> {
  const newest = { descending: true, pageSize: 1 };
  type Closed = { period: string; months?: bigint };
  const [last] = await gather(visit().ledger.rows<Closed>(of.name, "closed", [], newest), 1);
  if (last === undefined) return [];
  const months = Number(last.months ?? 1);
  const month = addMonths(last.period.slice(0, 7), months);
  if (addMonths(month, months) > todayIn(of).slice(0, 7)) return [];
  const title = t("community.step.close");
  return [
    {
      href: href("community", of.name, "month", month),
      title,
      subject: `${format.month(month)} · ${of.name}`,
    },
  ];
}

export async function communityTasks(): Promise<Promise<Task[]>[]> {
  const all = await communitiesOf(visit());
  return all.filter(({ organiser }) => organiser === visit().party).map(monthToClose);
}
