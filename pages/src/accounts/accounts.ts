/** The bank accounts that the visitor can confirm or dispute, as payee, guardian or checker. */

import { REGISTRY, type Registration, registryRows } from "../directory/registry";
import { desk } from "../shell/desk";
import { hex } from "../shell/hex";
import { gather } from "../shell/load";
import { atThisGateway, hasDirectory, listsOf } from "../shell/names";
import { contractTitle } from "../shell/presentation";
import { headerParties } from "../shell/roles";
import { visit } from "../shell/visit";
import { t, UserError } from "../shell/words";

const COMMITMENT_TAG = "concordat directory account 1";

export type List = Registration & { title(): string };

/** The ledger's row. `payable` is absent once the checker confirms, or anybody after the wait. */
export interface Entry {
  who: string;
  iban: Uint8Array;
  changed: Date;
  payable?: Date;
  disputed: boolean;
}

interface Objection {
  owner: string;
  role: string;
}

/** What the gateway's list says. The values are IBAN, BIC, holder, mandate, its day and creditor. */
export interface Details {
  name: string;
  old_iban?: string;
  payable_at?: string;
  proof?: { salt: string; values: string[] };
  /** Only after an owner's return to office: those in her list and in her successor's. */
  disputes?: Objection[];
}

export interface Account {
  list: List;
  entry: Entry;
  state: "disputed" | "waiting" | "unconfirmed" | "payable";
  /** The owner of a list in which the visitor has disputed it. */
  disputedWith: string | undefined;
  /** Undefined unless they match the ledger's hash. */
  details: Details | undefined;
}

/** Anybody can register a list, so only those of a contract's parties, or inherited ones, count. */
export async function trusted(row: Registration): Promise<List[]> {
  const schema = (await visit().schemas()).find(({ contract }) => contract?.name === row.list_of);
  if (schema === undefined) return [];
  const counts =
    Object.values(await headerParties(schema)).includes(row.owner) ||
    (await listsOf(row.list_of)).registered.includes(row.owner);
  return counts ? [{ ...row, title: () => contractTitle(schema) || row.list_of }] : [];
}

export async function listsInForce(): Promise<List[]> {
  const rows = await registryRows<Registration>("register");
  return (await Promise.all(rows.map(trusted))).flat();
}

async function entryOf({ owner, list_of }: List, who: string): Promise<Entry | undefined> {
  const [entry] = await registryRows<Entry>("entry", [owner, list_of, who]);
  return entry && (entry.iban.length > 0 || entry.disputed) ? entry : undefined;
}

/** Those for whom she has a mandate. The read policy shows only her wards' entries. */
async function representedParties(): Promise<string[]> {
  const { ledger, party } = visit();
  const registry = (await visit().schemas()).find(({ contract }) => contract?.name === REGISTRY);
  const mandates = registry?.tables.find(({ name }) => name === "latest")?.owner;
  if (!mandates) return [];
  const rows = ledger.rows<{ holder: string }>(mandates, "latest", [], { where: { agent: party } });
  return (await gather(rows)).map(({ holder }) => holder);
}

/**
 * Hers and her wards'. From the ledger alone, so a gateway without the list still announces a change.
 */
export async function ownEntries(lists: List[]): Promise<{ list: List; entry: Entry }[]> {
  const { party } = visit();
  const others = lists.filter(({ owner }) => owner !== party);
  const people = others.length > 0 ? [party, ...(await representedParties())] : [];
  const found = others.flatMap((list) =>
    people.map(async (who) => {
      const entry = who === list.owner ? undefined : await entryOf(list, who);
      return entry ? [{ list, entry }] : [];
    }),
  );
  return (await Promise.all(found)).flat();
}

async function readDirectory<Report>(
  job: string,
  list: List,
  options = {},
): Promise<Partial<Report>> {
  if (!hasDirectory()) return {};
  const work = await desk(
    job,
    { options: { contract: list.list_of, ...options } },
    atThisGateway(),
  );
  if (work.exit !== 0) throw new UserError(t("directory.unavailable"), { cause: work.messages });
  return JSON.parse(work.output);
}

/** The waiting and disputed accounts that the visitor may read, or one payee's in any state. */
export async function pendingIn(list: List, options: { payee?: string } = {}) {
  type Report = { accounts: (Details & { owner: string; party: string })[] };
  const { accounts = [] } = await readDirectory<Report>("directory-waiting", list, options);
  return accounts.filter(({ owner }) => owner === list.owner);
}

async function matches(list: List, entry: Entry, details: Details | undefined): Promise<boolean> {
  if (details?.proof === undefined) return false;
  const { salt, values } = details.proof;
  const texts = [COMMITMENT_TAG, list.list_of, entry.who, salt, ...values];
  // A separator inside a text would let another value pass as the IBAN.
  if (texts.some((text) => text.includes("\0"))) return false;
  const bytes = new TextEncoder().encode(texts.map((text) => `${text}\0`).join(""));
  return hex(new Uint8Array(await crypto.subtle.digest("SHA-256", bytes))) === hex(entry.iban);
}

async function stateOf({ disputed, payable }: Entry): Promise<Account["state"]> {
  if (disputed) return "disputed";
  if (!payable) return "payable";
  const { clockNs } = await visit().ledger.status();
  return Number(clockNs / 1_000_000n) < payable.getTime() ? "waiting" : "unconfirmed";
}

/** A missing or damaged list must not keep her from disputing. */
export async function ownDetails(list: List, who: string): Promise<Details | undefined> {
  try {
    if (who !== visit().party) return (await pendingIn(list, { payee: who }))[0];
    type Report = { own: Details & { owner?: string } };
    const { own } = await readDirectory<Report>("directory-names", list, { party: visit().party });
    if (own?.owner === list.owner) return own;
    return (await pendingIn(list)).find(({ party }) => party === visit().party);
  } catch {
    return undefined;
  }
}

export async function accountOf(list: List, who: string, details: Details | undefined) {
  const entry = await entryOf(list, who);
  if (entry === undefined) return undefined;
  // An older contract forgets the wait when a payee confirms; see restore_waits in registry.c.
  if (!list.checker && details?.payable_at) entry.payable ??= new Date(details.payable_at);
  const { party } = visit();
  const role = who !== party && list.checker === party ? "checker" : "payee";
  const owners = new Set(details?.disputes?.map(({ owner }) => owner));
  if (entry.disputed) owners.add(list.owner);
  const open: Objection[] = [];
  for (const owner of owners) {
    open.push(...(await registryRows<Objection>("objection", [owner, list.list_of, who])));
  }
  return {
    list,
    entry,
    state: open.length > 0 ? "disputed" : await stateOf(entry),
    disputedWith: open.find((one) => one.role === role)?.owner,
    details: (await matches(list, entry, details)) ? details : undefined,
  } satisfies Account;
}
