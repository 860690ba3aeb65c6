/** What a member list changes in recorded days, keys, prices, taxes, numbers and opening balances. */
import { Amount } from "concordat";
import { balanceText, NOTHING, shortDay, withName } from "../jobs/parts";
import { percentText } from "../my/allocation";
import { type Event, insist } from "../outbox/requests";
import { Badge, Table } from "../shell/layout";
import { t } from "../shell/words";
import { perKwh } from "./price-text";
import { TERM_EVENTS } from "./term-events";

/** The events that record an amount of the list, with the field of their change. */
export const AMOUNT_EVENTS: Record<string, Change["field"]> = {
  set_meter_price: "consumer_price",
  adjust: "opening_balance",
};
export const METER_EVENTS = ["admit", "leave", "correct_price"];
export const LIST_EVENTS = [
  ...METER_EVENTS,
  ...Object.keys(AMOUNT_EVENTS),
  ...TERM_EVENTS,
  "settle_day",
];

const asItIs = (value: string) => value;

/** The fields that `TERM_EVENTS` change, each with the text of its value. */
const TERM_FIELDS = {
  share: (value: string) => percentText(new Amount(value)),
  rank: asItIs,
  rounds: asItIs,
  key: shortDay,
  vat_exemption: asItIs,
  excise: perKwh,
  schedule: asItIs,
  markup: perKwh,
  lowest_price: perKwh,
  highest_price: perKwh,
  invoice_prefix: asItIs,
  first_number: asItIs,
};
type TermField = keyof typeof TERM_FIELDS;

const isTermField = (field: string): field is TermField => field in TERM_FIELDS;

type Days = { first?: string; last?: string };
type Value = Days[] | string | null;
export interface Change {
  /** The member for an opening balance and invoice numbers; the contract for rounds and a key. */
  meter: string;
  number?: string;
  field: "days" | "price" | "vat_rate" | "consumer_price" | "opening_balance" | TermField;
  old: Value;
  new: Value;
  since?: string;
  /** The day of the old opening balance. */
  old_since?: string;
}

export type ListArgs = { meter: string } & Partial<
  Record<"who" | "price" | "vat_rate" | "since" | "day" | "kind" | "amount", string>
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

/** Whether the change follows from one of `METER_EVENTS`. */
export function describesMeter({ field }: Change): boolean {
  return !isTermField(field) && !Object.values(AMOUNT_EVENTS).includes(field);
}

const isBilled = ({ field }: Change) =>
  !["opening_balance", "invoice_prefix", "first_number"].includes(field);

/** Whether it may alter the invoice of a day that is over. */
export function liesInPast(change: Change, today: string): boolean {
  return isBilled(change) && (change.since ?? "") < today;
}

/** The first day on which the changes may alter an invoice: "" for the start, undefined for none. */
export function firstDayBilled(changes: Change[]): string | undefined {
  const billed = changes.filter(isBilled);
  return billed.map(({ since }) => since ?? "").sort()[0];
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

export function rateText(rate: string | null): string {
  if (rate === null) return t("community.change.default");
  if (rate === "reverse_charge") return t("community.change.reverse");
  return percentText(new Amount(rate));
}

function valueText({ field }: Change, value: Value): string {
  if (Array.isArray(value)) return value.map(daysText).join("; ") || t("community.change.none");
  if (isTermField(field)) {
    const text = value === null ? NOTHING : TERM_FIELDS[field](value);
    return t(`community.value.${field}`, { value: text });
  }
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

export function Changes({ changes, today }: { changes: Change[]; today: string }) {
  // `TermEvents` shows these values too, so a first one is left out here.
  const rows = changes.filter(({ field, old }) => !isTermField(field) || old !== null);
  if (rows.length === 0) return null;
  const meterOf = ({ meter, number = "" }: Change) =>
    withName(meter).includes(`(${number})`) ? withName(meter) : `${withName(meter)} ${number}`;
  const dayOf = (change: Change) => (
    <>
      {firstDay(change.since)}{" "}
      {liesInPast(change, today) && <Badge tone="warn">{t("community.past")}</Badge>}
    </>
  );
  return (
    <>
      <Table
        caption={t("community.change.table")}
        rows={rows}
        columns={[
          { head: t("community.member"), cell: meterOf },
          { head: t("community.change.old"), cell: oldText },
          { head: t("community.change.new"), cell: (one) => valueText(one, one.new) },
          { head: t("community.first_day"), cell: dayOf },
        ]}
      />
      {changes.some(({ field }) => field === "days") && <p>{t("community.change.next")}</p>}
    </>
  );
}
