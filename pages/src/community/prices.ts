/** The community's seller, prices and VAT rates: those of a day, and all their entries. */
import { Amount } from "concordat";
import type { SchemaReply } from "concordat/proto/contracts";
import { NOTHING } from "../jobs/parts";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { showAmount } from "../values/codecs";
import { dateOf } from "../values/days";
import { choiceOf, firstLabel, readable } from "../values/labels";
import { termsOn } from "../view/functions";
import { Source } from "../view/source";
import { todayIn } from "./calendar";
import { type Community, rowsOf } from "./contract";

/** The term that each argument of `set_seller` and `set_prices` sets. */
export const TERMS = {
  who_sells: "seller",
  energy: "energy_price",
  fee: "member_fee",
  per_month: "monthly_fee",
  surplus: "surplus_price",
  vat_rate: "vat",
  why_exempt: "exemption",
  producer_rate: "producer_vat",
  exempt_fee: "fee_exempt",
};

export async function termsOf(of: Community, day = todayIn(of)) {
  const schema = await visit().ledger.schema(of.name);
  return { schema, terms: await termsOn(new Source(schema), day, Object.values(TERMS)) };
}

const termLabel = (of: Community, name: string) =>
  firstLabel(of.name, [`terms.${name}`]) ?? readable(name);

function termText(of: Community, schema: SchemaReply, name: string, value: unknown): string {
  if (value instanceof Amount) return showAmount(schema, value);
  if (name === "seller") return choiceOf(of.name, name, `${value}`);
  if (typeof value === "string") return value || NOTHING;
  return t(value ? "forms.yes" : "forms.no");
}

/** A term's values in the order of their days, be they from the contract's text or from an event. */
export async function termEntries(of: Community, name: string) {
  const schema = await visit().ledger.schema(of.name);
  const stated = schema.terms.find((term) => term.name === name)?.values ?? [];
  const key = schema.tables.find((table) => table.name === name)?.keys[0]?.name;
  const set = key
    ? (await rowsOf<Record<string, string>>(of, name)).map((row) => `${row[key]}`)
    : [];
  const days = new Set([...stated.map(({ fromOpt }) => dateOf(fromOpt.value ?? 0)), ...set]);
  async function entryOn(since: string) {
    const { [name]: value } = await termsOn(new Source(schema), since, [name]);
    return { since, value, label: termLabel(of, name), text: termText(of, schema, name, value) };
  }
  return Promise.all([...days].sort().map(entryOn));
}
