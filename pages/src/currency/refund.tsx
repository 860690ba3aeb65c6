/** A refund is a payment back to the customer, whose memo cites the sale. */
import type { Amount } from "concordat";
import { Payment } from "../my/pay";
import type { Way } from "../my/payment";
import { nameOf } from "../my/shapes";
import {
  noteOf,
  refundMemo,
  returnsPartOf,
  sumOf,
  type Transfer,
  transfersFrom,
} from "../my/transfers";
import { href } from "../shell/address";
import * as format from "../shell/format";
import { Facts } from "../shell/layout";
import { gather, Loaded, useLoad } from "../shell/load";
import { visit } from "../shell/visit";
import { t, UserError } from "../shell/words";

/**
 * A correction names only an amount, so the contract may count it for an equal sale that the shop
 * has refunded. What that sale cannot cover counts for the other equal ones, the latest first.
 */
function restOf(way: Way, sale: Transfer, transfers: Transfer[]): Amount {
  const equal: { sold: Transfer; rest: Amount }[] = [];
  for (const one of transfers) {
    if (one.payer === sale.payer && !one.isVoucher && one.amount.equals(sale.amount)) {
      equal.unshift({ sold: one, rest: one.amount });
    }
    const named = equal.find(({ sold }) => returnsPartOf(sold, one));
    if (named === undefined) continue;
    let uncovered = one.amount;
    for (const each of [named, ...equal]) {
      const part = uncovered.compare(each.rest) < 0 ? uncovered : each.rest;
      each.rest = each.rest.subtract(part);
      uncovered = uncovered.subtract(part);
    }
  }
  return equal.find(({ sold }) => sold.position === sale.position)?.rest ?? sumOf(way, []);
}

/** Whether one of these corrects a payment of the sale's customer that is not among them. */
function correctsEarlierSale(sale: Transfer, transfers: Transfer[]): boolean {
  const sales = new Set(transfers.filter((one) => !one.isCorrection).map(({ row }) => row));
  return transfers.some(({ row }) => row?.startsWith(`${sale.payer}/`) && !sales.has(row));
}

export async function refundable(way: Way, position: bigint) {
  let transfers = await gather(transfersFrom(way, position));
  const [sale] = transfers;
  if (sale?.position !== position || sale.payee !== visit().party)
    throw new UserError(t("my.not_yours"));
  // It would turn a voucher into unrestricted money.
  if (sale.isVoucher) throw new UserError(t("till.refund.voucher"));
  if (correctsEarlierSale(sale, transfers)) {
    transfers = await gather(transfersFrom(way, 0n, { skipPruned: true }));
  }
  const rest = restOf(way, sale, transfers);
  if (rest.count <= 0n) throw new UserError(t("till.refund.done"));
  return { sale, rest };
}

export function Refund({ way, position }: { way: Way; position: bigint }) {
  async function validate(amount: Amount): Promise<void> {
    const { rest } = await refundable(way, position);
    if (amount.compare(rest) > 0)
      throw new UserError(t("till.refund.most", { rest: format.amount(rest) }));
  }
  const after = (paid: bigint) => href("till", nameOf(way.schema), "refunded", paid);
  return (
    <Loaded load={useLoad(() => refundable(way, position), [position])}>
      {({ sale, rest }) => (
        <>
          <Facts
            items={[
              [noteOf(sale.memo) || t("till.sale"), format.amount(sale.amount)],
              [t("my.when"), format.time(sale.time)],
            ]}
          />
          <Payment
            way={way}
            sources={[]}
            preset={{
              payee: sale.payer,
              memo: refundMemo(sale),
              suggested: rest,
              validate,
              after,
              button: "till.refund.now",
            }}
          />
        </>
      )}
    </Loaded>
  );
}
