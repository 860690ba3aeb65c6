/** Payments in a local currency, and the marks by which a memo refers to a sale or a refund. */
import { Amount, type Entry, type WatchOptions } from "concordat";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import type { Way } from "./payment";
import { nameOf } from "./shapes";

export interface Transfer {
  position: bigint;
  time: Date;
  payer: string;
  payee: string;
  amount: Amount;
  memo: string;
  isVoucher: boolean;
}

const SALE = / ?\[[0-9a-f]{8}\]$/;
const REFUND = /^\[refund (\d{1,18})\]$/;

export const saleMemo = (note: string) => `${note} [${crypto.randomUUID().slice(0, 8)}]`.trim();
export const refundMemo = ({ position }: Transfer) => `[refund ${position}]`;
export const isRefund = ({ memo, payer }: Transfer) => REFUND.test(memo) && payer === visit().party;

/** A memo as people read it. */
export function noteOf(memo: string): string {
  const number = REFUND.exec(memo)?.[1];
  return number ? t("till.refund.of", { number }) : memo.replace(SALE, "");
}

export function transferOf(entry: Entry): Transfer | undefined {
  const effect = entry.namedEffects?.find((one) => one.kind === "transfer");
  if (entry.action !== "pay" || !entry.accepted || effect === undefined) return undefined;
  return {
    position: entry.position,
    time: entry.time,
    payer: `${effect.from.keys.who}`,
    payee: `${effect.to.keys.who}`,
    amount: new Amount(effect.amount),
    memo: `${entry.args.memo ?? ""}`,
    isVoucher: effect.from.family !== effect.to.family,
  };
}

function ownPayments({ schema }: Way, fromPosition: bigint): WatchOptions {
  return { contract: nameOf(schema), actions: "pay", parties: visit().party, fromPosition };
}

/** The visitor's payments from that position until now. */
export async function* transfersFrom(way: Way, position: bigint): AsyncGenerator<Transfer> {
  const filter = { ...ownPayments(way, position), follow: false };
  for await (const entry of visit().ledger.watch(filter)) {
    const transfer = transferOf(entry);
    if (transfer) yield transfer;
  }
}

export function sumOf({ decimals, unit }: Way, transfers: Transfer[]): Amount {
  return transfers.reduce((sum, { amount }) => sum.add(amount), new Amount(0n, decimals, unit));
}
