/** What bookings do in a local currency, beyond the amounts that the import reports. */
import { type Balances, BalancesAfter } from "../forms/balances";
import { prepareUnsigned, trialOf } from "../forms/trial";
import { money } from "../jobs/parts";
import { Notice } from "../shell/layout";
import { useNames } from "../shell/names";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import type { Booking } from "./booking";
import type { Bank } from "./contract";

/** In local.rules, this clause posts to `payable` what buys no currency. */
const EXCHANGE = "22.1";
const TRIED_MAX = 1000;

interface Effects {
  /** Transfers that will be paid back instead of being exchanged. */
  unexchanged: { who: string; amount: string }[];
  balances: Balances[];
}

/** The bookings are tried together, since two transfers may exceed the cap only in sum. */
export async function currencyEffectsOf(of: Bank, job: Booking): Promise<Effects> {
  const { signer } = visit();
  const isCurrency = of.schema.events.some(({ name }) => name === "redeem");
  const events = job.events
    .slice(0, TRIED_MAX)
    .map(({ contract, action, args }) => ({ contract, event: action, args }));
  const last = events.pop();
  if (!isCurrency || !signer || !last) return { unexchanged: [], balances: [] };
  const request = await prepareUnsigned({ ...last, preceding: events, signer });
  const { each, balances } = await trialOf(request, {});
  const unexchanged = each
    .flatMap(({ effects }) => effects)
    .filter(
      ([kind, clause, , , , to]) => kind === "transfer" && clause === EXCHANGE && to === "payable",
    )
    .map(([, , , , , , keys, amount]) => ({ who: `${keys}`, amount: `${amount}` }))
    .filter(({ amount }) => Number.parseFloat(amount) > 0);
  // The bookings that were not tried may change any balance.
  return { unexchanged, balances: job.events.length > TRIED_MAX ? [] : balances };
}

export function CurrencyEffects({ of, unexchanged, balances }: Effects & { of: Bank }) {
  const nameOf = useNames(of.name);
  return (
    <>
      {unexchanged.length > 0 && (
        <Notice tone="warn" live="status">
          {unexchanged.map(({ who, amount }, at) => (
            <p key={at}>
              {t("bank.entry.unexchanged", { name: nameOf(who), amount: money(amount) })}
            </p>
          ))}
        </Notice>
      )}
      <BalancesAfter rows={balances} />
    </>
  );
}
