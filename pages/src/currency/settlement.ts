/** How much of a sale at the till has been paid. */
import type { Amount } from "concordat";
import type { Way } from "../my/payment";
import { sumOf, type Transfer } from "../my/transfers";

export function paymentsFor(saleMemo: string, shop: string, transfers: Transfer[]): Transfer[] {
  return transfers.filter(({ payee, memo }) => payee === shop && memo === saleMemo);
}

/** The customer can edit the link, so the memo alone proves nothing. */
export function settlementOf(way: Way, asked: Amount, payments: Transfer[]) {
  const received = sumOf(way, payments);
  return { received, rest: asked.subtract(received), isCovered: received.compare(asked) >= 0 };
}
