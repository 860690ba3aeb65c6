/** A person's unsettled rejections, at the top of her page. */
import "./entries.css";
import { rowsIn } from "../my/shapes";
import { Incomplete, useLive } from "../shell/load";
import { type Office, officesWithBank } from "../view/offices";
import { accountOf } from "./booking";
import { type Bank, bankOf } from "./contract";
import { usePeople } from "./list";
import { Unsettled } from "./rejections";
import { billsOf } from "./who";

/** The node takes no more values in a filter. */
const FILTER_MAX = 100;

type Props = { office: Office; party: string };

/** Her own rows spare most pages the job, which reads everybody's orders. */
async function mayHaveFailedOrder(of: Bank, party: string): Promise<boolean> {
  const who = of.isByParty ? [party] : (await billsOf(of, [party])).map(({ id }) => id);
  if (who.length > FILTER_MAX) return true;
  if (who.length === 0) return false;
  const found = await Promise.all([
    rowsIn(of.schema, "bank_item", [], { where: { who, state: "withdrawn" } }, 1),
    rowsIn(of.schema, "bank_entry", [], { where: { who, undone: true } }, 1),
  ]);
  return found.flat().length > 0;
}

function Failed({ of, party }: { of: Bank; party: string }) {
  const { hasList } = usePeople(of);
  return hasList && <Unsettled account={accountOf(of, [])} party={party} />;
}

export const FAILED_ORDERS = {
  appliesTo: async ({ office }: Props) =>
    (await officesWithBank()).some(({ contract }) => contract === office.contract),
  Top({ office, party }: Props) {
    const of = bankOf(office);
    const load = useLive(() => mayHaveFailedOrder(of, party), [of.name, party]);
    return load.value ? <Failed of={of} party={party} /> : <Incomplete load={load} />;
  },
};
