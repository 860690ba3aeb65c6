/** Warns of the direct debits with which somebody is about to pay twice. */
import { money, shortDay } from "../jobs/parts";
import { Notice } from "../shell/layout";
import { useLive } from "../shell/load";
import { t } from "../shell/words";
import { type Bank, bankHref } from "./contract";
import { Holder } from "./payees";
import { waitingOf } from "./waiting";

export function ExcessOrders({ of }: { of: Bank }) {
  const orders = useLive(() => waitingOf(of), [of.name]).value?.excess_orders ?? [];
  if (orders.length === 0) return null;
  return (
    <Notice tone="warn">
      <p>{t("bank.excess")}</p>
      <ul>
        {orders.map(({ order, batch, due, who, holder, amount, owed }) => (
          <li key={order}>
            <Holder of={of} who={holder} />
            {" · "}
            {t("bank.excess.order", {
              amount: money(amount),
              day: shortDay(due),
              owed: money(owed),
            })}{" "}
            {of.mayOrder && (
              <a href={bankHref(of, "file", batch, "withdraw", who)}>{t("bank.withdraw.order")}</a>
            )}
          </li>
        ))}
      </ul>
    </Notice>
  );
}
