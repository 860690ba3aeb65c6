/** A producing meter's VAT, exemption and excise, and a member's own VAT rate. */
import type { Amount } from "concordat";
import { percentText } from "../my/allocation";
import { t } from "../shell/words";
import { ALWAYS, applyingFrom, firstDayOf, type Member } from "./contract";
import { perKwh } from "./price-text";

/** A row of `meter_tax`. */
export type MeterTax = { since: string; rate?: Amount; exemption?: string; excise?: Amount };

/** A row of `taxation`. */
export type Taxation = {
  side: Member["side"];
  since: string;
  rate: Amount;
  reverse: boolean;
  general?: boolean;
};

/** Its taxes since its first day, as the contract's `meter_tax_of` finds them. */
export function taxesOf(meter: Member, own: MeterTax[], taxation: Taxation[], general?: Amount) {
  const owners = taxation.filter(({ side }) => side === meter.side);
  const days = [...new Set([ALWAYS, ...[...own, ...owners].map(({ since }) => since)])].sort();
  const fallback = t("community.change.default") + (general ? ` (${percentText(general)})` : "");
  const all = days.map((since) => {
    const tax = own.findLast((row) => row.since <= since);
    const hers = owners.findLast((row) => row.since <= since);
    const rate = tax?.rate ?? (hers && !hers.general ? hers.rate : undefined);
    const isReversed = !tax?.rate && hers?.reverse;
    const parts = [
      isReversed ? t("community.change.reverse") : rate ? percentText(rate) : fallback,
      tax?.exemption && t("community.value.vat_exemption", { value: tax.exemption }),
      tax?.excise && t("community.value.excise", { value: perKwh(tax.excise) }),
    ];
    return { since, text: parts.filter(Boolean).join(", ") };
  });
  return applyingFrom(all, firstDayOf(meter));
}
