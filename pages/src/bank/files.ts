/**
 * The files that were ordered, and how far the bank has got with each. A large file is recorded in
 * parts, NAME, NAME~0001 and so on, and is never read whole.
 */
import { Amount, OthersData, type RowsOptions, type Time } from "concordat";
import { cache, cached, current, LIVE } from "../shell/cache";
import { desk } from "../shell/desk";
import { gather } from "../shell/load";
import { atThisGateway } from "../shell/names";
import { site } from "../shell/site";
import { visit } from "../shell/visit";
import { t, UserError } from "../shell/words";
import type { Bank, Way } from "./contract";

const ORDER_STATES = ["open", "booked", "withdrawn"] as const;
type OrderState = (typeof ORDER_STATES)[number];

export interface Order {
  /** The part. */
  batch: string;
  who: string;
  /** The party, if `who` is a bill. */
  holder?: string;
  amount: Amount;
  state: OrderState;
  ref?: string;
}

export interface Batch {
  name: string;
  way: Way;
  due: string;
  made: Time;
  isLarge: boolean;
}

export interface Tally {
  count: number;
  sum: Amount;
}

/** `ordered`: its file may have been written elsewhere. */
export type FileState =
  "to_download" | "downloaded" | "ordered" | "partly_booked" | "booked" | "rejected" | "withdrawn";

/** A tally is undefined if a large file has too many such orders to count. */
export interface BankFile extends Batch, Record<OrderState | "all", Tally | undefined> {
  state: FileState;
}

/** With 200 orders in a part, a file of more parts is large. */
const SMALL_PARTS = 5;
export const ORDERS_READ_MAX = 1000;
const COUNTED_MAX = 200;
const ARCHIVE = "bank archive";
const ARCHIVE_FRESH_MS = 60_000;

export const fileNameOf = (part: string) => part.replace(/~\d{4}$/, "");
/** ':' follows the digits. */
const afterParts = (name: string) => `${name}~:`;

export const hasAny = (tally: Tally | undefined) => tally?.count !== 0;

export const sumOf = (amounts: Amount[]) =>
  amounts.reduce((sum, one) => sum.add(one), new Amount(0n, 2, "EUR"));

export const tallyOf = (orders: Order[]): Tally => ({
  count: orders.length,
  sum: sumOf(orders.map(({ amount }) => amount)),
});

/** Nothing if the contract lacks the table, or the visitor may not read it. */
export async function rowsOf<T>(of: Bank, table: string, options: RowsOptions, most: number) {
  if (!of.schema.tables.some(({ name }) => name === table)) return [];
  const rows = visit().ledger.rows<T>(of.name, table, [], {
    pageSize: Math.min(most, 1000),
    ...options,
  });
  return gather(rows, most).catch((error) =>
    error instanceof OthersData ? [] : Promise.reject(error),
  );
}

/** Of a table whose first key is the part. */
export async function rowsOfFile<T extends { batch: string }>(
  of: Bank,
  table: string,
  { name }: Pick<Batch, "name">,
  most: number,
  where?: RowsOptions["where"],
): Promise<T[]> {
  // Other names may begin with this one, and sort before its parts.
  const ranges = [
    { from: name, through: name },
    { from: `${name}~`, before: afterParts(name) },
  ];
  const found = ranges.map((range) => rowsOf<T>(of, table, { ...range, where }, most));
  return (await Promise.all(found)).flat().slice(0, most);
}

async function readBatches(of: Bank): Promise<Batch[]> {
  type Row = { batch: string } & Pick<Batch, "way" | "due" | "made">;
  const PAGE = 100;
  const all = new Map<string, Batch>();
  for (let from: string | undefined = ""; from !== undefined;) {
    const rows: Row[] = await rowsOf<Row>(of, "bank_batch", { from: from || undefined }, PAGE);
    for (const { batch, way, due, made } of rows) {
      const name = fileNameOf(batch);
      const isLarge = Number(batch.slice(name.length + 1)) >= SMALL_PARTS;
      all.set(name, { name, way, due, made: all.get(name)?.made ?? made, isLarge });
    }
    const last = rows[PAGE - 1]?.batch;
    const isInLarge = last !== undefined && all.get(fileNameOf(last))?.isLarge;
    from = isInLarge ? afterParts(fileNameOf(last)) : last;
  }
  return [...all.values()].sort((a, b) => +b.made - +a.made || b.name.localeCompare(a.name));
}

/** Newest first. */
export const batchesOf = (of: Bank) => current(["bank batches", of.name], () => readBatches(of));

/** What `bank list-files` knows at this gateway. */
interface Archived {
  batch: string;
  file: "written" | "pending" | "unknown";
  orders?: number;
  sum?: string;
}

async function archivedOf(of: Bank, names: string[]): Promise<Archived[]> {
  if (names.length === 0 || !site().desk.includes("bank-files")) return [];
  async function ask(): Promise<Archived[]> {
    const options = { contract: of.name, batch: names.join("\n") };
    const work = await desk("bank-files", { options }, atThisGateway());
    if (work.exit !== 0)
      throw new UserError(t("person.documents.failed"), { cause: work.messages });
    return JSON.parse(work.output).batches;
  }
  return cached([ARCHIVE, of.name, ...names], ask, ARCHIVE_FRESH_MS);
}

/** After a download, which the ledger need not show. */
export function noteDownload(): void {
  cache.removeQueries({ queryKey: [ARCHIVE] });
  void cache.invalidateQueries({ queryKey: LIVE });
}

type Tallies = Pick<BankFile, OrderState> & { isRejected: boolean };

async function readTallies(of: Bank, batch: Batch): Promise<Tallies> {
  const read = (most: number, state?: OrderState) =>
    rowsOfFile<Order>(of, "bank_item", batch, most, state && { state });
  const whole = batch.isLarge ? undefined : await read(Infinity);
  const [open, booked, withdrawn] = await Promise.all(
    ORDER_STATES.map(async (state) => {
      if (whole) return tallyOf(whole.filter((order) => order.state === state));
      const some = await read(COUNTED_MAX, state);
      return some.length < COUNTED_MAX ? tallyOf(some) : undefined;
    }),
  );
  const count = withdrawn?.count ?? COUNTED_MAX;
  const isRejected =
    !hasAny(open) &&
    !hasAny(booked) &&
    count > 0 &&
    (await rowsOfFile(of, "bank_rejection", batch, count)).length === count;
  return { open, booked, withdrawn, isRejected };
}

/** No order is ever reopened, so a file without an open one is read once. */
async function talliesOf(of: Bank, batch: Batch): Promise<Tallies> {
  const key = ["bank tallies", of.name, batch.name];
  const tallies =
    cache.getQueryData<Tallies>(key) ?? (await current(key, () => readTallies(of, batch)));
  if (!hasAny(tallies.open)) cache.setQueryData(key, tallies);
  return tallies;
}

function stateOf({ open, booked, isRejected }: Tallies, archived?: Archived): FileState {
  if (!hasAny(open)) return hasAny(booked) ? "booked" : isRejected ? "rejected" : "withdrawn";
  if (hasAny(booked)) return "partly_booked";
  const states = { written: "downloaded", pending: "to_download", unknown: "ordered" } as const;
  return states[archived?.file ?? "unknown"];
}

/** The total that an export has noted also gives the one tally that could not be counted. */
export function fileOf(batch: Batch, tallies: Tallies, archived?: Archived): BankFile {
  const counted = ORDER_STATES.flatMap((state) => tallies[state] ?? []);
  const known = {
    count: counted.reduce((count, one) => count + one.count, 0),
    sum: sumOf(counted.map(({ sum }) => sum)),
  };
  const { orders, sum } = archived ?? {};
  const noted = orders && sum ? { count: orders, sum: new Amount(sum) } : undefined;
  const uncounted = ORDER_STATES.length - counted.length;
  const rest =
    noted && uncounted === 1
      ? { count: noted.count - known.count, sum: noted.sum.add(known.sum.negate()) }
      : undefined;
  return {
    ...batch,
    all: uncounted === 0 ? known : noted,
    open: tallies.open ?? rest,
    booked: tallies.booked ?? rest,
    withdrawn: tallies.withdrawn ?? rest,
    state: stateOf(tallies, archived),
  };
}

export async function filesOf(of: Bank, batches: Batch[]): Promise<BankFile[]> {
  const read = await Promise.all(
    batches.map(async (batch) => ({ batch, tallies: await talliesOf(of, batch) })),
  );
  const asked = read.filter(({ batch, tallies }) => batch.isLarge || hasAny(tallies.open));
  const archived = await archivedOf(of, asked.map(({ batch }) => batch.name).sort());
  return read.map(({ batch, tallies }) =>
    fileOf(
      batch,
      tallies,
      archived.find((one) => one.batch === batch.name),
    ),
  );
}

export async function fileNamed(of: Bank, name: string): Promise<BankFile | undefined> {
  const found = (await batchesOf(of)).filter((batch) => batch.name === name);
  return (await filesOf(of, found))[0];
}

/** The node finds one open order of each file, and skips the rest. */
async function readOpenNames(of: Bank): Promise<Set<string>> {
  const names = new Set<string>();
  for (let from: string | undefined; ;) {
    const [order] = await rowsOf<Order>(of, "bank_item", { from, where: { state: "open" } }, 1);
    if (order === undefined) return names;
    const name = fileNameOf(order.batch);
    names.add(name);
    from = order.batch === name ? `${name} ` : afterParts(name);
  }
}

/** Those with an order that no statement has shown yet, newest first. */
export async function openFiles(of: Bank): Promise<BankFile[]> {
  const [batches, names] = await Promise.all([
    batchesOf(of),
    current(["bank open", of.name], () => readOpenNames(of)),
  ]);
  const open = batches.filter(({ name }) => names.has(name));
  return (await filesOf(of, open)).filter((file) => hasAny(file.open));
}

/** Undefined if a large file's open orders could not be counted. */
export function openSumOf(files: BankFile[]): Amount | undefined {
  const sums = files.flatMap(({ open }) => open?.sum ?? []);
  return sums.length === files.length ? sumOf(sums) : undefined;
}
