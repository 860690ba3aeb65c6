/** The community's prices and VAT rates of today. Events change them, so the text may be outdated. */
import { Amount } from "concordat";
import { Facts } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { showAmount } from "../values/codecs";
import { firstLabel, readable } from "../values/labels";
import { termsToday } from "../view/functions";
import { Source } from "../view/source";
import type { Community } from "./contract";

const TERMS = [
  "energy_price",
  "member_fee",
  "monthly_fee",
  "surplus_price",
  "vat",
  "producer_vat",
  "fee_exempt",
];

/** `version` changes when the manager has recorded something. */
export function Prices({ of, version }: { of: Community; version: object }) {
  const load = useLoad(async () => {
    const schema = await visit().ledger.schema(of.name);
    return { schema, terms: await termsToday(new Source(schema)) };
  }, [of.name, version]);
  return (
    <Loaded load={load}>
      {({ schema, terms }) => (
        <Facts
          items={TERMS.filter((name) => name in terms).map((name) => {
            const value = terms[name];
            return [
              firstLabel(of.name, [`terms.${name}`]) ?? readable(name),
              value instanceof Amount
                ? showAmount(schema, value)
                : t(value ? "forms.yes" : "forms.no"),
            ];
          })}
        />
      )}
    </Loaded>
  );
}
