/** What a member list changes in recorded days, prices and VAT rates. */
import { Amount } from "concordat";
import * as format from "../shell/format";
import { Table } from "../shell/layout";
import { t } from "../shell/words";
import { shortDay, withName } from "./parts";

export const LIST_EVENTS = ["admit", "leave", "correct_price"];

type Days = { first?: string; last?: string };
type Value = Days[] | string | null;
export interface Change {
  meter: string;
  number?: string;
  field: "days" | "price" | "vat_rate";
  old: Value;
  new: Value;
  since?: string;
}

/** Without the zeros at its end, but with cents. */
export function perKwh(price: Amount): string {
  const fraction = /\.(\d*?)0* /.exec(`${price}`)?.[1] ?? "";
  return format.amount(price, { decimals: Math.max(fraction.length, 2) });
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
  return value === null ? "" : perKwh(new Amount(value));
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
          { head: t("community.change.old"), cell: (one) => valueText(one, one.old) },
          { head: t("community.change.new"), cell: (one) => valueText(one, one.new) },
          { head: t("community.first_day"), cell: (one) => firstDay(one.since) },
        ]}
      />
      {changes.some(({ field }) => field === "days") && <p>{t("community.change.next")}</p>}
    </>
  );
}
