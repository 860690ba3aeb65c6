/** Keys, taxes, prices and invoice numbers that a job gives to be signed, shown from the events themselves. */
import { Amount } from "concordat";
import { NOTHING, shortDay, withName } from "../jobs/parts";
import { percentText } from "../my/allocation";
import type { Event } from "../outbox/requests";
import { Table } from "../shell/layout";
import { t } from "../shell/words";
import { KeyTable } from "./key-table";
import { pairPriceText, perKwh, timePriceText } from "./price-text";

type Texts = "meter" | "who" | "producer" | "since" | "price" | "prices" | "markup" | "lowest";
type Taxes = "highest" | "rate" | "why_exempt" | "excise" | "prefix";
export type TermArgs = Partial<Record<Texts | Taxes, string>> & {
  first?: number;
  year?: number;
  rounds?: number;
  parts?: { meter: string; share?: string; rank?: number }[];
};

export function taxText(tax: Partial<Record<"rate" | "excise", Amount | string>>, exemption = "") {
  const rate = tax.rate ? percentText(new Amount(`${tax.rate}`)) : t("community.tax.owners");
  const parts = [
    t("community.change.vat", { rate }),
    exemption && t("community.value.vat_exemption", { value: exemption }),
    tax.excise && t("community.value.excise", { value: perKwh(tax.excise) }),
  ];
  return parts.filter(Boolean).join(", ");
}

const DESCRIPTIONS: Record<string, (args: TermArgs) => (string | false | undefined)[]> = {
  withdraw_key: () => [t("community.key.withdrawn")],
  set_time_price: ({ prices = "", ...terms }) => [timePriceText({ prices, ...terms })],
  set_pair_price: ({ price }) => [pairPriceText({ price })],
  set_meter_tax: (tax) => [taxText(tax, tax.why_exempt)],
  set_sale_numbers: ({ prefix, first, year }) => [
    prefix !== undefined && t("community.value.invoice_prefix", { value: prefix }),
    first !== undefined && t("community.value.first_number", { value: first }),
    year?.toString(),
  ],
};

export const TERM_EVENTS = ["set_key", ...Object.keys(DESCRIPTIONS)];

function subjectOf({ meter, producer, who }: TermArgs): string {
  const seller = meter ?? producer;
  if (seller === undefined) return t("community.key.title");
  if (who === undefined) return withName(seller);
  return t("community.pairs.pair", { seller: withName(seller), buyer: withName(who) });
}

function NewKey({ since = "", rounds = 1, parts = [] }: TermArgs) {
  const typed = parts.map(({ meter, share, rank }) => ({
    meter,
    share: share === undefined ? undefined : new Amount(share),
    rank: rank === undefined ? undefined : BigInt(rank),
  }));
  const title = t("community.key.new", { day: shortDay(since) });
  return <KeyTable title={title} rounds={BigInt(rounds)} parts={typed} />;
}

export function TermEvents({ events }: { events: Event<TermArgs>[] }) {
  const rows = events.filter(({ action }) => action in DESCRIPTIONS);
  const keys = events.filter(({ action }) => action === "set_key");
  return (
    <>
      {keys.map(({ args }, at) => (
        <NewKey key={at} {...args} />
      ))}
      {rows.length > 0 && <h3>{t("community.terms.new")}</h3>}
      {rows.length > 0 && (
        <Table
          caption={t("community.terms.new")}
          rows={rows}
          isWide
          columns={[
            { head: t("community.member"), cell: ({ args }) => subjectOf(args) },
            {
              head: t("community.change.new"),
              cell: ({ action, args }) => DESCRIPTIONS[action]?.(args).filter(Boolean).join(", "),
            },
            {
              head: t("community.first_day"),
              cell: ({ args }) => (args.since ? shortDay(args.since) : NOTHING),
            },
          ]}
        />
      )}
    </>
  );
}
