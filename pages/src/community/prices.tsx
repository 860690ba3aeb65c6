/** The community's seller, prices and VAT rates: today's, next month's, and all their entries. */
import { Amount } from "concordat";
import type { SchemaReply } from "concordat/proto/contracts";
import { Fold, NOTHING, shortDay } from "../jobs/parts";
import { Facts, Table } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { showAmount } from "../values/codecs";
import { dateOf } from "../values/days";
import { choiceOf, firstLabel, readable } from "../values/labels";
import { termsOn } from "../view/functions";
import { Source } from "../view/source";
import { addMonths, todayIn } from "./calendar";
import { type Community, rowsOf } from "./contract";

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
    return { since, label: termLabel(of, name), text: termText(of, schema, name, value) };
  }
  return Promise.all([...days].sort().map(entryOn));
}

function History({ of, version }: { of: Community; version: object }) {
  const load = useLoad(() => Promise.all(TERMS.map((name) => termEntries(of, name))), [version]);
  return (
    <Loaded load={load}>
      {(series) => (
        <Table
          caption={t("community.history")}
          rows={series.flatMap((entries) => entries.map((one, at) => ({ ...one, at })))}
          columns={[
            { head: t("community.what"), cell: ({ label }) => label },
            {
              head: t("community.first_day"),
              cell: ({ since, at }) => (at > 0 ? shortDay(since) : t("community.change.start")),
            },
            { head: t("community.history.value"), cell: ({ text }) => text },
          ]}
        />
      )}
    </Loaded>
  );
}

/** `version` changes when the manager has recorded something. */
export function Prices({ of, version }: { of: Community; version: object }) {
  const coming = `${addMonths(todayIn(of).slice(0, 7), 1)}-01`;
  const load = useLoad(() => Promise.all([termsOf(of), termsOf(of, coming)]), [of.name, version]);
  return (
    <Loaded load={load}>
      {([{ schema, terms }, next]) => {
        const textOf = (name: string, value: unknown) => termText(of, schema, name, value);
        function itemOf(name: string): [string, string] {
          const [now, then] = [textOf(name, terms[name]), textOf(name, next.terms[name])];
          const change = t("community.from", { what: then, day: shortDay(coming) });
          return [termLabel(of, name), now === then ? now : `${now}; ${change}`];
        }
        const communitySells = [terms, next.terms].some(({ seller }) => seller !== "producers");
        const shown = TERMS.filter(
          (name) => name in terms && (name !== "energy_price" || communitySells),
        );
        return (
          <>
            <Facts items={shown.map(itemOf)} />
            <Fold title={t("community.history")}>
              <History of={of} version={version} />
            </Fold>
          </>
        );
      }}
    </Loaded>
  );
}
