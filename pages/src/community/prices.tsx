/** The community's seller, prices and VAT rates: today's, and next month's where they differ. */
import { Amount } from "concordat";
import { Facts } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { showAmount } from "../values/codecs";
import { choiceOf, firstLabel, readable } from "../values/labels";
import { termsOn } from "../view/functions";
import { Source } from "../view/source";
import { addMonths, todayIn } from "./calendar";
import type { Community } from "./contract";
import { NOTHING, shortDay } from "./parts";

const TERMS = [
  "seller",
  "energy_price",
  "member_fee",
  "monthly_fee",
  "surplus_price",
  "vat",
  "exemption",
  "producer_vat",
  "fee_exempt",
];

export async function termsOf(of: Community, day = todayIn(of)) {
  const schema = await visit().ledger.schema(of.name);
  return { schema, terms: await termsOn(new Source(schema), day, TERMS) };
}

/** `version` changes when the manager has recorded something. */
export function Prices({ of, version }: { of: Community; version: object }) {
  const coming = `${addMonths(todayIn(of).slice(0, 7), 1)}-01`;
  const load = useLoad(() => Promise.all([termsOf(of), termsOf(of, coming)]), [of.name, version]);
  return (
    <Loaded load={load}>
      {([{ schema, terms }, next]) => {
        function textOf(name: string, value: unknown): string {
          if (value instanceof Amount) return showAmount(schema, value);
          if (name === "seller") return choiceOf(of.name, name, `${value}`);
          if (typeof value === "string") return value || NOTHING;
          return t(value ? "forms.yes" : "forms.no");
        }
        function itemOf(name: string): [string, string] {
          const [now, then] = [textOf(name, terms[name]), textOf(name, next.terms[name])];
          const change = t("community.from", { what: then, day: shortDay(coming) });
          const label = firstLabel(of.name, [`terms.${name}`]) ?? readable(name);
          return [label, now === then ? now : `${now}; ${change}`];
        }
        const communitySells = [terms, next.terms].some(({ seller }) => seller !== "producers");
        const shown = TERMS.filter(
          (name) => name in terms && (name !== "energy_price" || communitySells),
        );
        return <Facts items={shown.map(itemOf)} />;
      }}
    </Loaded>
  );
}
