/** Dues in words, for the home page and the panel alike. */
import * as format from "../shell/format";
import type { Figure, Task } from "../shell/task";
import { isWord, t } from "../shell/words";
import { reasonOf } from "../values/return-reason";
import { type Dues, inEuros, type Payment } from "./answer";

export const sumText = (cents: number) => format.amount(inEuros(Math.abs(cents)));

const joined = (...parts: (string | false | undefined)[]) => parts.filter(Boolean).join(" ");

/** For programs that compare the pages with documents (docs/reference/dues.md). */
export function dataOf({ id }: Dues, payment: Payment | undefined): Record<string, string> {
  const { cents = 0, day, method = "none" } = payment ?? {};
  return { "due-case": id, "due-cents": `${cents}`, "due-day": day ?? "", "due-method": method };
}

/** Money that does not move by a known method reads differently if it is hers. */
function kindOf({ method, cents }: Payment) {
  return cents < 0 && (method === "carried" || method === "unknown") ? "credit" : method;
}

export const methodText = (payment: Payment) => t(`dues.method.${kindOf(payment)}`);

/** Why it does not go the usual way. It suits both her and staff. */
export function reasonText(payment: Payment): string {
  const { reason, return_code: code } = payment;
  if (!reason && payment.debited_if_unpaid) return t("dues.debit_too_late");
  if (reason === "returned" && code) return t("dues.reason.returned.why", { why: reasonOf(code) });
  const word = `dues.reason.${reason}`;
  return isWord(word) ? t(word) : "";
}

/** Without the people list. After a return, her bill may announce a debit that will not come. */
const adviceOf = ({ reason }: Payment) => t(reason === "returned" ? "dues.ask" : "dues.see_bill");

function plainSentence({ today = "", debit }: Dues, payment: Payment): string {
  const { cents, day, reason, overdue } = payment;
  const values = {
    amount: sumText(cents),
    day: day ? format.day(day) : "",
    ending: debit?.iban_end ? ` ${t("dues.ending", { end: debit.iban_end })}` : "",
  };
  const kind = kindOf(payment);
  if (reason === "overpaid") return t("dues.say.overpaid", values);
  if (kind === "credit" || kind === "carried") return t(`dues.say.${kind}`, values);
  if (kind === "debit" || kind === "payout") {
    // She cannot read the day of an order that was made by hand.
    const undated = payment.ordered ? "ordered" : "undated";
    const when = !day ? undated : day < today ? "past" : "dated";
    const said = t(`dues.say.${kind}.${when}`, values);
    if (kind === "payout" || when === "past") return said;
    // A letter may have asked for a transfer before her account was replaced.
    if (reason === "returned") return joined(said, t("dues.fund"), t("dues.no_transfer"));
    if (reason === "waiting") return joined(said, t("dues.no_transfer"));
    return joined(said, when !== "undated" && t("dues.no_action"));
  }
  const said = t(`dues.say.${kind}.${day ? "dated" : "undated"}`, values);
  return joined(
    overdue && t("dues.overdue"),
    said,
    kind === "unknown" && adviceOf(payment),
    payment.debited_if_unpaid && t("dues.debited_if_unpaid"),
  );
}

/** To the party herself. */
export function sentenceOf(dues: Dues, payment: Payment | undefined): string {
  if (payment === undefined) return t("dues.say.nothing");
  return joined(reasonText(payment), plainSentence(dues, payment));
}

/** The next payment of one case. */
export function figureOf(dues: Dues): Figure {
  const [next] = dues.payments;
  return {
    label: t(`dues.label.${next ? kindOf(next) : "unknown"}`),
    value: sumText(next?.cents ?? 0),
    note: sentenceOf(dues, next),
    data: dataOf(dues, next),
  };
}

/**
 * The payment that comes first. One without a day is due at once, unless it is carried.
 * Each bill has its own reference, so a transfer of the sum of two would leave one unpaid.
 */
export function firstFigureOf(all: Dues[]): Figure | undefined {
  const rankOf = ({ payments: [next] }: Dues) =>
    !next ? "c" : next.method === "carried" ? "b" : `a${next.day ?? ""}`;
  const [first, ...others] = all.toSorted((a, b) => rankOf(a).localeCompare(rankOf(b)));
  if (first === undefined) return undefined;
  const figure = figureOf(first);
  const excess = first.payments.slice(1).find(({ reason }) => reason === "overpaid");
  const count = others.filter(({ open_cents }) => open_cents > 0).length;
  const note = joined(
    figure.note,
    excess && plainSentence(first, excess),
    count > 0 && t("dues.other_bills", { id: first.id, count }),
  );
  return { ...figure, note };
}

type TaskPart = Pick<Task, "amount" | "due" | "note" | "data">;

/** Undefined unless she must act, or may have to. */
export function taskOf(dues: Dues | undefined, zone: string): TaskPart | undefined {
  const next = dues?.payments[0];
  if (!dues || !next || !["transfer", "unknown"].includes(kindOf(next))) return undefined;
  const how = next.method === "transfer" ? t("dues.by_transfer") : adviceOf(next);
  const day = next.day ?? (next.overdue ? next.due : undefined);
  return {
    amount: sumText(next.cents),
    due: day ? { day, zone } : undefined,
    note: joined(reasonText(next), how),
    data: dataOf(dues, next),
  };
}
