/** What a party owes or gets, when and how. The command works it out (docs/reference/dues.md). */
import { Amount } from "concordat";
import type { SchemaReply } from "concordat/proto/contracts";
import { cache, current, noteChange } from "../shell/cache";
import { desk } from "../shell/desk";
import { ledgerSize, ledgerToday } from "../shell/live";
import { gather } from "../shell/load";
import { FROM_LISTS } from "../shell/names";
import { site } from "../shell/site";
import { visit } from "../shell/visit";

export interface Payment {
  /** Negative if she receives it. */
  cents: number;
  method: "debit" | "transfer" | "payout" | "carried" | "unknown";
  day: string | null;
  due?: string | null;
  ordered?: boolean;
  overdue?: boolean;
  reason?: string;
  /** A transfer in place of a direct debit that would come too late. */
  debited_if_unpaid?: boolean;
  /** Why the bank returned or rejected the last order. */
  return_code?: string;
}

/** One bill of hers, or her account. */
export interface Dues {
  id: string;
  open_cents: number;
  overdue_cents?: number;
  payments: Payment[];
  transfer?: { name: string; iban: string; reference: string };
  debit?: { iban_end?: string };
  /** The day of the answer. Absent if there is none, and this is only the ledger's balance. */
  today?: string;
}

export const inEuros = (cents: number) => new Amount(BigInt(cents), 2, "EUR");

/** How she pays what she owes. She must act if any of it is a transfer. */
export function methodOf({ payments }: Dues): "transfer" | "debit" | "none" {
  const uses = (method: string) => payments.some((one) => one.method === method);
  return uses("transfer") ? "transfer" : uses("debit") ? "debit" : "none";
}

/** A list that is not registered changes without a record, and so does a pause. */
const MAX_AGE_MS = 15 * 60_000;
/** A busy gateway holds a screen up for this long. Its answer is shown when it comes. */
const PATIENCE_MS = 8000;
/** It records a new list, and a change of bank account. */
const DIRECTORY = "registry.directory";

const nameOf = ({ contract }: SchemaReply) => contract?.name ?? "";
const bankOrderOf = ({ events }: SchemaReply) => events.find(({ name }) => name === "bank_order");

/** Undefined if the command has no answer for this contract. */
async function runJob(schema: SchemaReply, party: string): Promise<Dues[] | undefined> {
  const isOwn = party === visit().party;
  const options = { contract: nameOf(schema), ...(!isOwn && { party }) };
  const { exit, output } = await desk(isOwn ? "dues" : "dues-of", { options });
  if (exit !== 0) return undefined;
  const { cases, today }: { cases: Dues[]; today: string } = JSON.parse(output);
  return cases.map((one) => ({ ...one, today }));
}

interface Kept {
  /** The answer includes the records below this position. */
  size: bigint;
  day: string;
  until: number;
  cases: Promise<Dues[] | undefined>;
}

/** The watch shows only records that the visitor may see, and costs the gateway no process. */
async function hasRecordSince(name: string, fromPosition: bigint): Promise<boolean> {
  const contract = (await visit().schemas())
    .map(nameOf)
    .filter((one) => one === name || one === DIRECTORY);
  const filter = { contract, fromPosition, follow: false };
  const records = visit().ledger.watch({ ...filter, requests: false, effects: false });
  return gather(records, 1).then(
    ({ length }) => length > 0,
    () => true,
  );
}

async function keptAnswer(schema: SchemaReply, party: string): Promise<Kept> {
  const key = [FROM_LISTS, "dues", nameOf(schema), party];
  const [size, day] = await Promise.all([ledgerSize(), ledgerToday()]);
  const before = cache.getQueryData<Kept>(key);
  const isRecent = before?.day === day && Date.now() < before.until;
  if (isRecent && (before.size >= size || !(await hasRecordSince(nameOf(schema), before.size)))) {
    before.size = size;
    return before;
  }
  const cases = runJob(schema, party).catch(() => {
    kept.until = 0; // the next refresh asks again
    return undefined;
  });
  const kept: Kept = { size, day, until: Date.now() + MAX_AGE_MS, cases };
  cache.setQueryData(key, kept);
  return kept;
}

const hasJobFor = (party: string) =>
  site().desk.includes(party === visit().party ? "dues" : "dues-of");

/** All her cases; undefined while the gateway cannot tell. Only managers may name another party. */
export async function casesOf(
  schema: SchemaReply,
  party = visit().party,
): Promise<Dues[] | undefined> {
  if (!hasJobFor(party)) return undefined;
  return current(["dues", nameOf(schema), party], async () => {
    const { cases } = await keptAnswer(schema, party);
    return new Promise<Dues[] | undefined>((resolve) => {
      const timer = setTimeout(() => {
        resolve(undefined);
        void cases.then((late) => late && noteChange());
      }, PATIENCE_MS);
      void cases.then(resolve).finally(() => clearTimeout(timer));
    });
  });
}

/** Whether the lack of `cases` is a failure. Otherwise this gateway or contract never has any. */
export function hasFailed(cases: Dues[] | undefined, schema: SchemaReply, party: string): boolean {
  return cases === undefined && hasJobFor(party) && bankOrderOf(schema) !== undefined;
}

/** One case. Without an answer it has the ledger's `balance` (what she owes), and no day or method. */
export async function duesOf(
  schema: SchemaReply,
  { party = visit().party, id = party }: { party?: string | undefined; id?: string | undefined },
  balance: () => Promise<unknown>,
): Promise<Dues | undefined> {
  const cases = await casesOf(schema, party);
  const found = cases?.find((one) => one.id === id);
  if (found) return found;
  const open = await balance();
  if (!(open instanceof Amount) || open.unit !== "EUR" || open.decimals !== 2) return undefined;
  const cents = Number(open.count);
  const why = hasFailed(cases, schema, party) ? { reason: "unavailable" } : {};
  const payments: Payment[] = cents === 0 ? [] : [{ cents, method: "unknown", day: null, ...why }];
  return { id, open_cents: cents, payments };
}
