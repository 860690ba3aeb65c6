/** Payments in a local currency, and the marks by which a memo refers to a sale or a refund. */
import { Amount, type Entry, type WatchOptions } from "concordat";
import { gather } from "../shell/load";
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
  /** Its row in the contract's table `payment`, as "PAYER/NO". A correction has that of its sale. */
  row: string | undefined;
  /** The board has taken this back from the visitor. Below zero: it had taken too much. */
  isCorrection: boolean;
}

const CORRECTION = "correct_payment";
const SALE = / ?\[[0-9a-f]{8}\]$/;
const REFUND = /^\[refund (\d{1,18})\]$/;

export const saleMemo = (note: string) => `${note} [${crypto.randomUUID().slice(0, 8)}]`.trim();
export const refundMemo = ({ position }: Transfer) => `[refund ${position}]`;
export const isRefund = ({ memo, payer, isCorrection }: Transfer) =>
  isCorrection || (REFUND.test(memo) && payer === visit().party);

/** Whether `later` returns a part of that sale, at the shop's wish or the board's. */
export function returnsPartOf(sale: Transfer, later: Transfer): boolean {
  if (later.isCorrection && later.row !== undefined) return later.row === sale.row;
  return isRefund(later) && later.memo === refundMemo(sale);
}

/** A memo as people read it. */
export function noteOf(memo: string): string {
  const number = REFUND.exec(memo)?.[1];
  return number ? t("till.refund.of", { number }) : memo.replace(SALE, "");
}

function paymentRow(entry: Entry, payee: string): string | undefined {
  for (const one of entry.namedEffects ?? []) {
    if (one.kind === "put" && one.table === "payment" && one.keys.payee === payee) {
      return `${one.keys.payer}/${one.keys.no}`;
    }
  }
  return undefined;
}

/** The payment that a chain of corrections starts from: it is cited, and cites no other row. */
function originOf(entry: Entry): { payee: string; row: string } | undefined {
  const corrections = (entry.namedEffects ?? []).flatMap((one) =>
    one.kind === "put" && one.table === "payment" && one.fields.corrects !== undefined ? [one] : [],
  );
  const own = corrections.map(({ keys }) => `${keys.payer}/${keys.no}`);
  return corrections
    .map(({ keys, fields }) => ({
      payee: `${keys.payer}`,
      row: `${keys.payee}/${fields.corrects}`,
    }))
    .find(({ row }) => !own.includes(row));
}

/** What the correction moves out of the visitor's wallet. */
function correctionOf(entry: Entry): Transfer | undefined {
  const { party } = visit();
  const origin = originOf(entry);
  for (const one of entry.namedEffects ?? []) {
    // The coins are retired if the payer's wallet cannot take them.
    if ((one.kind !== "transfer" && one.kind !== "retire") || one.from.family !== "wallet")
      continue;
    const isTaken = one.from.keys.who === party;
    if (!isTaken && origin === undefined) continue;
    const amount = new Amount(one.amount);
    return {
      position: entry.position,
      time: entry.time,
      payer: party,
      payee: "",
      amount: isTaken ? amount : amount.negate(),
      memo: "",
      isVoucher: false,
      row: origin?.row,
      isCorrection: true,
    };
  }
  return undefined;
}

function paymentOf(entry: Entry): Transfer | undefined {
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
    row: paymentRow(entry, `${effect.to.keys.who}`),
    isCorrection: false,
  };
}

function ownPayments({ schema }: Way, fromPosition: bigint): WatchOptions {
  const hasCorrections = schema.events.some(({ name }) => name === CORRECTION);
  const actions = hasCorrections ? ["pay", CORRECTION] : ["pay"];
  return { contract: nameOf(schema), actions, parties: visit().party, fromPosition };
}

/** The correction of a refund has that refund's memo. That of a purchase is left out. */
async function correctionOfTakings(way: Way, entry: Entry): Promise<Transfer | undefined> {
  const [correction, origin] = [correctionOf(entry), originOf(entry)];
  if (!correction || !origin || origin.payee === visit().party) return correction;
  const filter = { ...ownPayments(way, 0n), follow: false, skipPruned: true };
  for await (const earlier of visit().ledger.watch(filter)) {
    const paid = paymentOf(earlier);
    if (paid?.row === origin.row && paid.payee === origin.payee) {
      return isRefund(paid) ? { ...correction, memo: paid.memo, row: undefined } : undefined;
    }
  }
  return undefined;
}

/** The visitor's payments and their corrections, from that position until now. */
export async function* transfersFrom(
  way: Way,
  position: bigint,
  { skipPruned = false } = {},
): AsyncGenerator<Transfer> {
  const filter = { ...ownPayments(way, position), follow: false, skipPruned };
  for await (const entry of visit().ledger.watch(filter)) {
    const transfer =
      entry.action === CORRECTION ? await correctionOfTakings(way, entry) : paymentOf(entry);
    if (transfer) yield transfer;
  }
}

/** Whether it refunds a payment of the visitor. Any payer can write such a memo, so this looks. */
export async function refundsPurchase(way: Way, one: Transfer): Promise<boolean> {
  const number = REFUND.exec(one.memo)?.[1];
  if (number === undefined || BigInt(number) >= one.position) return false;
  const filter = { ...ownPayments(way, BigInt(number)), follow: false, skipPruned: true };
  const [entry] = await gather(visit().ledger.watch(filter), 1);
  const cited = entry && paymentOf(entry);
  return cited?.position === BigInt(number) && cited.payee === one.payer;
}

export function sumOf({ decimals, unit }: Way, transfers: Transfer[]): Amount {
  return transfers.reduce((sum, { amount }) => sum.add(amount), new Amount(0n, decimals, unit));
}
