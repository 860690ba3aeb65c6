/** What a shop has taken in a day or a month. */
import { dayOf, startOf, step } from "../my/calendar";
import { type Way, zoneOf } from "../my/payment";
import { nameOf } from "../my/shapes";
import { isRefund, refundsPurchase, sumOf, type Transfer, transfersFrom } from "../my/transfers";
import * as format from "../shell/format";
import { gather } from "../shell/load";
import type { Figure } from "../shell/task";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { tills } from "./access";

/** What the shop pays its suppliers, and what they refund, is not part of its takings. */
const counts = async (way: Way, one: Transfer) =>
  isRefund(one) || (one.payee === visit().party && !(await refundsPurchase(way, one)));
export const signed = (one: Transfer) => (isRefund(one) ? one.amount.negate() : one.amount);

/** Of a day or a month. Those that are `known` are not read again. */
export async function takingsOf(
  way: Way,
  span: string,
  known: Transfer[] = [],
): Promise<Transfer[]> {
  const { ledger, party } = visit();
  const zone = zoneOf(way.schema);
  const options = { since: new Date(startOf(span, zone)), pageSize: 1 };
  const postings = ledger.statement(nameOf(way.schema), way.family, [party], options);
  const last = known.at(-1);
  const from = last ? last.position + 1n : (await gather(postings, 1))[0]?.position;
  const end = startOf(step(span, 1), zone);
  const transfers = [...known];
  for await (const one of from === undefined ? [] : transfersFrom(way, from)) {
    if (+one.time >= end) break;
    if (await counts(way, one)) transfers.push(one);
  }
  return transfers;
}

export function totalsOf(way: Way, all: Transfer[]) {
  const refunded = sumOf(way, all.filter(isRefund));
  const sales = all.filter((one) => !isRefund(one));
  return { net: sumOf(way, sales).subtract(refunded), refunded, count: sales.length };
}

/** For the home page: today's takings at her first till. */
export async function tillFigure(): Promise<Figure | undefined> {
  const [way] = await tills();
  if (way === undefined) return undefined;
  const { net, count } = totalsOf(way, await takingsOf(way, dayOf(Date.now(), zoneOf(way.schema))));
  return {
    label: t("home.till"),
    value: format.amount(net),
    note: t("home.till.sales", { count }),
  };
}
