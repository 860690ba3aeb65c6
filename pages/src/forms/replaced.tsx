/** The values that a request would replace: the rows of its dry run, beside today's. */
import { type Key, OthersData, type Row } from "concordat";
import {
  SchemaType_Kind as Kind,
  type SchemaField,
  type SchemaReply,
  type SchemaTable,
  type SchemaType,
} from "concordat/proto/contracts";
import * as format from "../shell/format";
import { Facts } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { partyName } from "../shell/names";
import { visit } from "../shell/visit";
import { language, t } from "../shell/words";
import { codecOf } from "../values/codecs";
import { dateOf } from "../values/days";
import { firstLabel, labelOf } from "../values/labels";
import { type Told, written } from "./told";

/** Each takes a query. A request that changes more is a bulk run, which has its own preview. */
const ROWS_MAX = 12;
/** A row of a table whose last key is such a date applies until the next one. */
const START_KEYS = ["since", "from"];

interface Write {
  schema: SchemaReply;
  event: string;
  table: SchemaTable;
  keys: Key[];
  row: Row;
  fields: SchemaField[];
}

type Change = { label: string; before: string; after: string };

function isDated({ keys }: SchemaTable): boolean {
  const last = keys.at(-1);
  return last?.type?.kind === Kind.DATE && START_KEYS.includes(last.name);
}

const parameterOf = ({ schema, table }: Pick<Write, "schema" | "table">) =>
  schema.terms.find(({ name, parameter }) => parameter && name === table.name);

/** A running total may have the name of the argument that is added to it. */
function isTotal({ name, type }: SchemaField, row: Row, { args }: Told): boolean {
  if (type?.kind !== Kind.AMOUNT || args[name] === undefined) return false;
  return Number.parseFloat(`${args[name]}`) !== Number.parseFloat(`${row[name]}`);
}

/** Counters and states that the contract keeps for itself are not what the signer decides. */
async function writesOf(told: Told): Promise<Write[]> {
  if (!told.effects.some(([kind]) => kind === "put")) return [];
  const schema = (await visit().schemas()).find(({ contract }) => contract?.name === told.contract);
  const declared = schema?.events.find(({ name }) => name === told.action);
  if (!schema || !declared) return [];
  const asked = declared.arguments.map(({ name }) => name);
  return schema.tables.flatMap((table) => {
    const fields = table.fields.filter(
      ({ name, type }) =>
        asked.includes(name) ||
        parameterOf({ schema, table }) ||
        (isDated(table) && type?.kind === Kind.AMOUNT),
    );
    if (fields.length === 0) return [];
    const holdsRates = isDated(table) || parameterOf({ schema, table }) !== undefined;
    const common = { schema, event: declared.name, table };
    return written(told, table.name).map(({ keys, row }) => ({
      ...common,
      keys: keys as Key[],
      row: row as Row,
      fields: fields.filter((field) => holdsRates || !isTotal(field, row as Row, told)),
    }));
  });
}

/** The row with these keys or, in a dated table, the one that would apply on that day. */
async function rowBefore(write: Write): Promise<Row | undefined> {
  const { schema, table, keys } = write;
  const { ledger } = visit();
  const contract = schema.contract?.name ?? "";
  const rows = isDated(table)
    ? ledger.rows(contract, table.name, keys.slice(0, -1), {
        through: keys.slice(-1),
        descending: true,
        pageSize: 1,
      })
    : ledger.rows(contract, table.name, keys);
  let stored: Row | undefined;
  for await (stored of rows) break;
  const voted = parameterOf(write)?.values.findLast(
    ({ fromOpt }) => fromOpt.value === undefined || dateOf(fromOpt.value) <= `${keys[0]}`,
  );
  const votedFrom = voted?.fromOpt.value === undefined ? "" : dateOf(voted.fromOpt.value);
  const isVotedLater = voted && (!stored || votedFrom > `${stored.since}`);
  return isVotedLater ? { value: JSON.parse(voted.json) } : stored;
}

async function textOf(
  schema: SchemaReply,
  name: string,
  type: SchemaType | undefined,
  value: unknown,
): Promise<string> {
  if (value === undefined || value === null || value === "" || !type) return "";
  if (type.kind === Kind.PARTY) return partyName(schema.contract?.name ?? "", `${value}`);
  if (type.kind !== Kind.LIST && type.kind !== Kind.RECORD) {
    const codec = codecOf(schema, name, type);
    return (codec.show ?? codec.write)(value);
  }
  const fields = schema.records.find((one) => one.name === type.record)?.fields ?? [];
  const parts = Array.isArray(value)
    ? value.map((item) => textOf(schema, name, type.item, item))
    : fields.map((field) => textOf(schema, field.name, field.type, (value as Row)[field.name]));
  return (await Promise.all(parts)).filter(Boolean).join(Array.isArray(value) ? "; " : " ");
}

/** What tells this row from the request's other rows of its table. */
async function distinctionOf({ schema, table, keys }: Write, all: Write[]): Promise<string> {
  const others = all.filter((one) => one.table === table);
  const texts = table.keys.map(({ name, type }, at) =>
    others.some((one) => one.keys[at] !== keys[at]) ? textOf(schema, name, type, keys[at]) : "",
  );
  const distinct = (await Promise.all(texts)).filter(Boolean);
  return distinct.length > 0 ? ` (${format.list(distinct)})` : "";
}

async function changesOf(write: Write, all: Write[]): Promise<Change[]> {
  const { schema, event, table, row } = write;
  const contract = schema.contract?.name ?? "";
  const old = await rowBefore(write);
  if (old === undefined && !isDated(table)) return [];
  const distinction = await distinctionOf(write, all);
  const changes = write.fields.map(async (field) => {
    const name = parameterOf(write)?.name ?? field.name;
    const own = parameterOf(write) && firstLabel(contract, [`terms.${name}`]);
    return {
      label: (own ?? labelOf({ contract, event }, name)) + distinction,
      before: await textOf(schema, name, field.type, old?.[field.name]),
      after: await textOf(schema, name, field.type, row[field.name]),
    };
  });
  // A field that is filled in for the first time replaces nothing, unless it is a rate.
  const replaces = ({ before, after }: Change) => before !== after && (before || isDated(table));
  return (await Promise.all(changes)).filter(replaces);
}

/** A signer may see a row's change without being allowed to query its table. */
const unlessHidden = (error: unknown): Change[] | Promise<never> =>
  error instanceof OthersData ? [] : Promise.reject(error);

async function askChanges(all: Told[]): Promise<Change[]> {
  const writes = (await Promise.all(all.map(writesOf))).flat();
  if (writes.length > ROWS_MAX) return [];
  const each = writes.map((write) => changesOf(write, writes).catch(unlessHidden));
  const changes = (await Promise.all(each)).flat();
  return [...new Map(changes.map((one) => [JSON.stringify(one), one])).values()];
}

/** By the dry run of which they are on the screen. */
const shownChanges = new WeakMap<Told[], Change[]>();

async function showChanges(all: Told[]): Promise<Change[]> {
  const changes = await askChanges(all);
  shownChanges.set(all, changes);
  return changes;
}

/** Whether a later dry run replaces the values that the screen shows for an earlier one. */
export async function replacesSame(shown: Told[], later: Told[]): Promise<boolean> {
  const changes = shownChanges.get(shown);
  if (changes === undefined) return true;
  // The arguments tell a running total from a value, and the later run lacks them.
  const withArgs = later.map((told, at) => ({ ...told, args: shown[at]?.args ?? {} }));
  return JSON.stringify(await askChanges(withArgs)) === JSON.stringify(changes);
}

function FromTo({ before, after }: Change) {
  const none = t("forms.replaced.none");
  return (
    <>
      {t("forms.replaced.before", { value: before || none })}
      <br />
      <strong>{t("forms.replaced.after", { value: after || none })}</strong>
    </>
  );
}

export function Replaced({ all }: { all: Told[] }) {
  const load = useLoad(() => showChanges(all), [all, language()]);
  if (load.state === "loading") return null;
  return (
    <Loaded load={load}>
      {(changes) =>
        changes.length > 0 && (
          <Facts items={changes.map((one) => [one.label, <FromTo key={one.label} {...one} />])} />
        )
      }
    </Loaded>
  );
}
