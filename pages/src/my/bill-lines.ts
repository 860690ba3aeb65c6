/** A document's lines in words, its VAT rates, and what a note corrects. */
import { Amount } from "concordat";
import * as format from "../shell/format";
import { t } from "../shell/words";

/** docs/reference/bills.md. */
export interface BillLine {
  kind: "local" | "fee" | "excise" | "surplus" | "fixed" | "charge";
  producer?: string | null;
  meter?: string | null;
  text?: string | null;
  mwh: number;
  eur_per_kwh: string;
  net_cents: number;
  vat_pct: string | null;
  why?: string;
  band?: string | null;
  average_price?: boolean;
  exemption?: string | null;
}

function perKwh(price: string): string {
  const [digits = ""] = price.split(" ");
  const figure = format.number(digits, { minimumFractionDigits: 2, maximumFractionDigits: 5 });
  return `${figure}\u00a0€/kWh`;
}

export function detailOf({ why, text, mwh, eur_per_kwh, average_price }: BillLine): string {
  if (why || !mwh) return why ?? text ?? "";
  const [energy, price] = [format.energy(new Amount(BigInt(mwh), 3, "Wh"), 3), perKwh(eur_per_kwh)];
  return average_price ? t("my.line.average", { energy, price }) : `${energy} × ${price}`;
}

export function itemOf({ kind, band }: BillLine): string {
  return band ? `${t(`my.line.${kind}`)}, ${band}` : t(`my.line.${kind}`);
}

type Lines = { lines: BillLine[]; undone: BillLine[] };

const sumOf = (lines: BillLine[], field: "mwh" | "net_cents") =>
  lines.reduce((sum, line) => sum + line[field], 0);

export const vatRatesOf = ({ lines, undone }: Lines): string[] => [
  ...new Set([...lines, ...undone].flatMap(({ vat_pct }) => vat_pct ?? [])),
];

/** Compares the lines that a note restates with those that it reverses. */
export function correctedIn({ lines, undone, cites }: Lines & { cites?: unknown }) {
  const keyOf = ({ kind, producer, meter, band }: BillLine) => `${[kind, producer, meter, band]}`;
  const valuesOf = (some: BillLine[], field: "eur_per_kwh" | "vat_pct") =>
    `${[...new Set(some.map((line) => line[field]))].sort()}`;
  const changed = new Set<"energy" | "price" | "excise" | "vat" | "items">();
  for (const item of new Set(undone.map(keyOf))) {
    const among = (some: BillLine[]) => some.filter((line) => keyOf(line) === item);
    const [now, before] = [among(lines), among(undone)];
    const [first] = now;
    if (first === undefined) continue;
    const differs = (field: "eur_per_kwh" | "vat_pct") =>
      valuesOf(now, field) !== valuesOf(before, field);
    const hasOtherEnergy = sumOf(now, "mwh") !== sumOf(before, "mwh");
    // An average moves with the energy, also if no price has changed.
    const followsEnergy = hasOtherEnergy && [...now, ...before].some((line) => line.average_price);
    if (hasOtherEnergy) changed.add("energy");
    if (differs("eur_per_kwh") && !followsEnergy)
      changed.add(first.kind === "excise" ? "excise" : "price");
    if (differs("vat_pct")) changed.add("vat");
  }
  const itemsOf = (some: BillLine[]) => `${some.map(keyOf).sort()}`;
  const isOneOff = ({ kind }: BillLine) => kind === "charge" || kind === "fixed";
  const hasOtherItems = itemsOf(lines.filter(isOneOff)) !== itemsOf(undone.filter(isOneOff));
  if (cites && (hasOtherItems || changed.size === 0)) changed.add("items");
  return [...changed];
}

/** The kind of a document that the community issues for what it buys from a producer. */
export function selfBilledKind(cites: number | string | null | undefined): string {
  return t(cites ? "my.bill.correction" : "my.bill.self_billed");
}
