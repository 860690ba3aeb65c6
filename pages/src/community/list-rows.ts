/**
 * Brings a member's rows in the stored list up to date with the ledger. An import makes the ledger
 * agree with the list, so a download without these changes would undo them.
 *
 * Only the columns of days are ever added: an empty cell in another new column would end the values
 * of all other members.
 */
import type { SchemaReply } from "concordat/proto/contracts";
import type { Values as Cells } from "../directory/fields";
import { editPerson, showPerson } from "../directory/person";
import type { Values } from "../forms/draft";
import { ownerOf } from "../jobs/parts";
import type { AllocationKey, KeyPart } from "../my/allocation";
import { rowsIn } from "../my/shapes";
import { visit } from "../shell/visit";
import { addDays } from "../values/days";
import { todayIn } from "./calendar";
import { type Community, type Member, membersOf, ownersOf } from "./contract";
import { readMeterNumbers } from "./meter-numbers";
import type { MeterTax, Taxation } from "./meter-taxes";
import { spansOf } from "./meter-text";
import type { PriceRow } from "./price-text";

type Source = { of: Community; schema: SchemaReply };
/** The cells that state what is recorded. `row` has the listed ones. */
type Reader = (source: Source, meter: Member, row: Cells) => Promise<Cells>;

const KEY_SINCE = "key since";

const text = (value: unknown) => `${value ?? ""}`;

/** A last day before the first says that the meter never takes part. */
export function cancelledDays(of: Community): Cells {
  return { since: todayIn(of), "last day": addDays(todayIn(of), -1) };
}

const days: Reader = async ({ of }, meter) => {
  const span = spansOf(meter).at(-1);
  return span ? { since: span.first ?? "", "last day": span.last ?? "" } : cancelledDays(of);
};

/** Without its day, an import could bring a future value forward. A past one needs none. */
const ifFuture = (of: Community, day = "") => (day > todayIn(of) ? day : "");

/** The latest ones. */
export async function priceCells({ of, schema }: Source, meter: Member): Promise<Cells> {
  const isProducer = meter.side === "made";
  const all = await rowsIn<PriceRow>(schema, isProducer ? "tariff" : "meter_price", [meter.meter]);
  const { price, by_time, since } = all.at(-1) ?? {};
  return {
    [isProducer ? "price" : "consumer price"]: text(price),
    "price since": ifFuture(of, since),
    schedule: text(by_time?.prices),
    markup: text(by_time?.markup),
    "lowest price": text(by_time?.lowest),
    "highest price": text(by_time?.highest),
  };
}

const taxes: Reader = async ({ of, schema }, { side, meter, owner }): Promise<Cells> => {
  if (side === "used") return {};
  const tax = (await rowsIn<MeterTax>(schema, "meter_tax", [meter])).at(-1);
  const hers = (await rowsIn<Taxation>(schema, "taxation", [owner, side])).at(-1);
  return {
    "VAT rate": text(tax?.rate ?? (hers?.general ? undefined : hers?.rate)),
    "VAT exemption": text(tax?.exemption),
    excise: text(tax?.excise),
    "tax since": ifFuture(of, [tax?.since ?? "", hers?.since ?? ""].sort().at(-1)),
  };
};

/** Its part in the latest key, from the first key since which that is unchanged. */
const share: Reader = async ({ schema }, { side, meter }, row) => {
  if (side === "made") return {};
  const keys = await rowsIn<AllocationKey>(schema, "allocation_key");
  const parts = await Promise.all(
    keys.map(async ({ since, rounds }) => {
      const [part] = await rowsIn<KeyPart>(schema, "key_part", [since, meter]);
      const listedRounds = row.rounds && rounds ? text(rounds) : "";
      return { share: text(part?.share), rank: text(part?.rank), rounds: listedRounds };
    }),
  );
  const latest = parts.at(-1) ?? { share: "", rank: "", rounds: "" };
  const differs = (part: Cells) => JSON.stringify(part) !== JSON.stringify(latest);
  return { ...latest, [KEY_SINCE]: keys[parts.findLastIndex(differs) + 1]?.since ?? "" };
};

/** By the events whose values a member list states too. */
const READERS: Record<string, Reader[]> = {
  admit: [days, priceCells],
  leave: [days],
  correct_price: [priceCells],
  set_meter_price: [priceCells],
  set_time_price: [priceCells],
  set_meter_tax: [taxes],
  set_vat: [taxes],
  set_key: [share],
  withdraw_key: [share],
};

export const isListed = (event: string): boolean => event in READERS;

/** "12,5" in a list is the ledger's "12.5000 pct". */
function isSame(column: string, listed = "", recorded = ""): boolean {
  const number = (cell: string) => Number.parseFloat(cell.replace(",", "."));
  return listed === recorded || (column === "share" && number(listed) === number(recorded));
}

/** Returns the list's columns, or undefined if it has no meters of hers. */
async function updateMember(source: Source, party: string, readers: Reader[]) {
  const { of } = source;
  const person = await showPerson(of.name, party, { meters: true });
  const { meters: rows = [], meter_columns: columns = [] } = person ?? {};
  if (rows.length === 0) return undefined;
  // Without it, "share" may be her share in a cooperative.
  if (readers.includes(share) && !columns.includes(KEY_SINCE)) return columns;
  const [meters, numbers] = await Promise.all([membersOf(of, party), readMeterNumbers(of, party)]);
  const edits: Cells[] = [];
  for (const meter of meters) {
    const hers = numbers.filter((one) => one.party === meter.meter).map((one) => one.meter);
    const row = rows.findLast(
      (one) => hers.includes(text(one.meter)) && !one.price === (meter.side === "used"),
    );
    if (row === undefined) continue;
    const all = await Promise.all(readers.map((read) => read(source, meter, row)));
    // Without a column of first days, an import takes the recorded one.
    const writable = [
      "last day",
      "price since",
      "tax since",
      ...(spansOf(meter).length === 0 ? ["since"] : []),
      ...columns,
    ];
    const changed = all
      .flatMap((cells) => Object.entries(cells))
      .filter(([column]) => writable.includes(column))
      .filter(([column, cell]) => !isSame(column, row[column], cell));
    // The price also tells the two directions of one meter number apart.
    const selected = { meter: text(row.meter), price: text(row.price) };
    if (changed.length > 0) edits.push({ ...selected, ...Object.fromEntries(changed) });
  }
  if (edits.length > 0) {
    await editPerson({ contract: of.name, party, set: {}, was: {}, meters: edits });
  }
  return columns;
}

/** After a recorded event. False if no stored list has the meters that it concerns. */
export async function updateList(of: Community, event: string, args: Values): Promise<boolean> {
  const source = { of, schema: await visit().ledger.schema(of.name) };
  const readers = READERS[event] ?? [];
  const named = args.owner ?? args.meter ?? args.who;
  const parties = named
    ? [ownerOf(`${named}`)]
    : ownersOf((await membersOf(of)).filter(({ side }) => side === "used"));
  let isFound = false;
  for (const party of parties) {
    const columns = await updateMember(source, party, readers);
    isFound ||= columns !== undefined;
    if (columns && !columns.includes(KEY_SINCE)) break; // no other row states a share either
  }
  return isFound;
}
