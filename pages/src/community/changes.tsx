/** What a member list changes in recorded days, prices, VAT rates and opening balances. */
import { Amount } from "concordat";
import { type Event, insist } from "../outbox/requests";
import * as format from "../shell/format";
import { Table } from "../shell/layout";
import { t } from "../shell/words";
import { balanceText, shortDay, withName } from "./parts";

/** The events that record an amount of the list, with the field of their change. */
export const AMOUNT_EVENTS: Record<string, Change["field"]> = {
  set_meter_price: "consumer_price",
  adjust: "opening_balance",
};
export const LIST_EVENTS = ["admit", "leave", "correct_price", ...Object.keys(AMOUNT_EVENTS)];

type Days = { first?: string; last?: string };
type Value = Days[] | string | null;
export interface Change {
  /** For an opening balance, the member. */
  meter: string;
  number?: string;
  field: "days" | "price" | "vat_rate" | "consumer_price" | "opening_balance";
  old: Value;
  new: Value;
  since?: string;
  /** The day of the old opening balance. */
  old_since?: string;
}

export type ListArgs = { meter: string } & Partial<
  Record<"who" | "price" | "since" | "day" | "kind" | "amount", string>
>;

function describes(change: Change, { action, args }: Event<ListArgs>): boolean {
  if (change.field !== AMOUNT_EVENTS[action] || change.meter !== (args.who ?? args.meter)) {
    return false;
  }
  const given = args.amount ?? args.price;
  const isShown = given ? !!change.new && new Amount(given).equals(`${change.new}`) : !change.new;
  if (action !== "adjust") return isShown && args.since === change.since;
  const cancelsOld = !!change.old && new Amount(`${given}`).count === 0n;
  return args.kind === "opening" && (cancelsOld || (isShown && args.day === change.since));
}

/** These events are shown only through their changes, which must therefore agree with them. */
export function checkAmounts(changes: Change[], events: Event<ListArgs>[]): void {
  for (const event of events.filter(({ action }) => action in AMOUNT_EVENTS)) {
    const isShown = changes.some((change) => describes(change, event));
    insist(isShown, `${event.action} for ${event.args.who ?? event.args.meter}`);
  }
}

/** Without the zeros at its end, but with cents. */
export function perKwh(price: Amount): string {
  const fraction = /\.(\d*?)0* /.exec(`${price}`)?.[1] ?? "";
  return format.amount(price, { decimals: Math.max(fraction.length, 2) });
}

export function consumerPriceText(own: Amount | undefined): string {
  return own ? t("community.price.own", { price: perKwh(own) }) : t("community.price.general");
}

function firstDay(day: string | undefined): string {
  return day ? shortDay(day) : t("community.change.start");
}

function daysText({ first, last }: Days): string {
  return `${firstDay(first)} – ${last ? shortDay(last) : t("community.change.open")}`;
}

function rateText(rate: string | null): string {
  if (rate === null) return t("community.change.default");
  if (rate === "reverse_charge") return t("community.change.reverse");
  return format.amount(new Amount(rate));
}

function valueText({ field }: Change, value: Value): string {
  if (Array.isArray(value)) return value.map(daysText).join("; ") || t("community.change.none");
  if (field === "vat_rate") return t("community.change.vat", { rate: rateText(value) });
  if (field === "consumer_price") return consumerPriceText(value ? new Amount(value) : undefined);
  if (field === "opening_balance") {
    return t("community.change.opening", { balance: balanceText(new Amount(value ?? "0 EUR")) });
  }
  return value === null ? "" : perKwh(new Amount(value));
}

function oldText(change: Change): string {
  const text = valueText(change, change.old);
  return change.old_since ? `${text} (${shortDay(change.old_since)})` : text;
}

export function Changes({ changes }: { changes: Change[] }) {
  if (changes.length === 0) return null;
  const meterOf = ({ meter, number = "" }: Change) => `${withName(meter)} ${number}`;
  return (
    <>
      <Table
        caption={t("community.change.table")}
        rows={changes}
        columns={[
          { head: t("community.member"), cell: meterOf },
          { head: t("community.change.old"), cell: oldText },
          { head: t("community.change.new"), cell: (one) => valueText(one, one.new) },
          { head: t("community.first_day"), cell: (one) => firstDay(one.since) },
        ]}
      />
      {changes.some(({ field }) => field === "days") && <p>{t("community.change.next")}</p>}
    </>
  );
}
