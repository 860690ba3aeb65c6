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

const isEqualSale = (sale: Transfer, other: Transfer) =>
  other.payer === sale.payer && !other.isVoucher && other.amount.equals(sale.amount);

export async function refundable(way: Way, position: bigint) {
  const [sale, ...later] = await gather(transfersFrom(way, position));
  if (sale?.position !== position || sale.payee !== visit().party)
    throw new UserError(t("my.not_yours"));
  // It would turn a voucher into unrestricted money.
  if (sale.isVoucher) throw new UserError(t("till.refund.voucher"));
  function restOf(sold: Transfer): Amount {
    const returned = later.filter((one) => returnsPartOf(sold, one));
    return sold.amount.subtract(sumOf(way, returned));
  }
  // A correction names only an amount, so the contract may count it for an equal sale that the shop
  // has refunded. What was returned too much of a sale counts for the equal one before it.
  let rest = sumOf(way, []);
  for (const sold of [sale, ...later.filter((one) => isEqualSale(sale, one))].reverse()) {
    rest = rest.count < 0n ? restOf(sold).add(rest) : restOf(sold);
  }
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
