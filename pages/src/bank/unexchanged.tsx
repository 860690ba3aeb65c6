/** Warns of transfers that a local currency will pay back instead of exchanging them. */
import { prepareUnsigned, trialOf } from "../forms/trial";
import { money } from "../jobs/parts";
import { Notice } from "../shell/layout";
import { Incomplete, useLoad } from "../shell/load";
import { useNames } from "../shell/names";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import type { Booking } from "./booking";
import type { Bank } from "./contract";

/** In local.rules, this clause posts to `payable` what buys no currency. */
const EXCHANGE = "22.1";
const TRIED_MAX = 1000;

/** The bookings are tried together, since two transfers may exceed the cap only in sum. */
async function unexchangedIn(of: Bank, job: Booking): Promise<{ who: string; amount: string }[]> {
  const { signer } = visit();
  const isCurrency = of.schema.events.some(({ name }) => name === "redeem");
  const events = job.events
    .slice(0, TRIED_MAX)
    .map(({ contract, action, args }) => ({ contract, event: action, args }));
  const last = events.pop();
  if (!isCurrency || !signer || !last) return [];
  const { each } = await trialOf(await prepareUnsigned({ ...last, preceding: events, signer }), {});
  return each
    .flatMap(({ effects }) => effects)
    .filter(
      ([kind, clause, , , , to]) => kind === "transfer" && clause === EXCHANGE && to === "payable",
    )
    .map(([, , , , , , keys, amount]) => ({ who: `${keys}`, amount: `${amount}` }))
    .filter(({ amount }) => Number.parseFloat(amount) > 0);
}

export function Unexchanged({ of, job }: { of: Bank; job: Booking }) {
  const load = useLoad(() => unexchangedIn(of, job), [job]);
  const found = load.value ?? [];
  const nameOf = useNames(of.name);
  if (found.length === 0) return <Incomplete load={load} />;
  return (
    <Notice tone="warn" live="status">
      {found.map(({ who, amount }, at) => (
        <p key={at}>{t("bank.entry.unexchanged", { name: nameOf(who), amount: money(amount) })}</p>
      ))}
    </Notice>
  );
}
