/**
 * Display names from the gateway's directory (docs/reference/directory.md), kept in memory only.
 * Only parties that are shown are looked up: each lookup enters that party's access log.
 */
import { href } from "./address";
import { cache, cached } from "./cache";
import { desk } from "./desk";
import { useUpdates } from "./load";
import { isKindOf } from "./presentation";
import { site } from "./site";
import { currentVisit, visit } from "./visit";
import { locale, t, UserError } from "./words";

export interface Person {
  party: string;
  name: string;
}

interface Lists {
  /** The parties that have stored a list. */
  owners: string[];
  /** The owners of the registered lists in force, including an inherited one. */
  registered: string[];
  /** The size of the visitor's own list. */
  people: number;
}

const NAMES = "names";
const FRESH_MS = 300_000;
const BATCH_PARTIES = 100;
const PRELOADED_MAX = 1000;

export const hasDirectory = (): boolean => site().desk.includes("directory-names");

/** Lists are not replicated, so only this page's gateway is asked. */
export const atThisGateway = () => ({ nodes: [site().profile.nodes[0]?.name ?? ""] });

/** One job at a time: a party may run only three, and screens have their own. */
let queue: Promise<unknown> = Promise.resolve();

/** `options` is called when the job's turn has come. */
async function ask(contract: string, options: () => Record<string, string>) {
  const asker = currentVisit();
  if (!hasDirectory() || !asker || ["", "ledger"].includes(contract)) {
    options();
    return { owners: [], registered: [], people: 0, names: new Map<string, string>(), more: false };
  }
  const run = () =>
    desk("directory-names", { options: { contract, ...options() } }, atThisGateway());
  const job = queue.then(() => new Promise((resolve) => setTimeout(resolve))).then(run);
  queue = job.catch(() => undefined);
  const work = await job.catch((error) => ({ exit: 1, messages: error, output: "" }));
  const {
    owners = [],
    registered = [],
    people = 0,
    names = {},
    more = false,
  } = JSON.parse(work.output || "{}");
  const found = new Map(Object.entries<string>(names));
  if (asker === currentVisit()) {
    const isElsewhere = registered.length > 0 && owners.length === 0;
    cache.setQueryData([NAMES, "unavailable", contract], work.exit !== 0 || isElsewhere);
    // Only the answer to a selection has the size.
    const size = people || (listsIn(contract)?.people ?? 0);
    if (work.exit === 0)
      cache.setQueryData([NAMES, "lists", contract], { owners, registered, people: size });
    cache.setQueryData([NAMES, "known", contract], new Map([...knownIn(contract), ...found]));
  }
  if (work.exit !== 0) throw new UserError(t("directory.unavailable"), { cause: work.messages });
  return { owners, registered, people, names: found, more };
}

const knownIn = (contract: string) =>
  cache.getQueryData<Map<string, string>>([NAMES, "known", contract]) ?? new Map<string, string>();

const listsIn = (contract: string) => cache.getQueryData<Lists>([NAMES, "lists", contract]);

/** The parties of each contract's next job. */
const batches = new Map<string, { parties: string[]; done: Promise<unknown> }>();

function lookUp(contract: string, party: string): Promise<unknown> {
  let batch = batches.get(contract);
  if (batch === undefined || batch.parties.length === BATCH_PARTIES) {
    const parties = [visit().party].filter(Boolean);
    const close = () => batches.get(contract)?.parties === parties && batches.delete(contract);
    const done = Promise.resolve().then(() =>
      ask(contract, () => {
        close();
        return { party: parties.join("\n") || "ledger" };
      }),
    );
    batch = { parties, done };
    batches.set(contract, batch);
  }
  if (!batch.parties.includes(party)) batch.parties.push(party);
  return batch.done;
}

/** Agreements without a list have the names of the care contract that reads them. */
async function withNames(contract: string): Promise<string> {
  if (!hasDirectory() || !currentVisit() || !isKindOf("documents", contract)) return contract;
  const lists = await listsOf(contract).catch(() => undefined);
  if (lists?.owners.length !== 0) return contract;
  const reader = (await visit().schemas()).find(({ tables }) =>
    tables.some(({ name, owner }) => name === "agreement" && owner === contract),
  );
  return reader?.contract?.name ?? contract;
}

export const isPartyName = (text: string): boolean => /^[a-z0-9._:-]{1,64}$/.test(text);

/** Without a directory or an entry, the party's own name. */
export async function partyName(shownIn: string, party: string): Promise<string> {
  const contract = await withNames(shownIn).catch(() => shownIn);
  const mayBeListed = hasDirectory() && contract !== "" && listsIn(contract)?.owners.length !== 0;
  if (isPartyName(party) && mayBeListed && currentVisit() && !knownIn(contract).has(party)) {
    const read = () => lookUp(contract, party).then(Boolean, () => false);
    await cached(["name asked", contract, party], read, FRESH_MS).catch(() => undefined);
  }
  return knownName(party, contract);
}

/** For a name that another job has read from the visitor's own list. It spares the lookup. */
export function noteName(contract: string, party: string, name: string): void {
  const known = knownIn(contract);
  if (known.get(party) === name) return;
  cache.setQueryData([NAMES, "known", contract], new Map(known).set(party, name));
}

export async function listsOf(contract: string): Promise<Lists> {
  const read = async () => {
    const { owners, registered, people } = await ask(contract, () => ({
      party: visit().party || "ledger",
    }));
    return { owners, registered, people };
  };
  return cached([NAMES, "lists", contract], read, FRESH_MS);
}

export async function hasNames(shownIn: string): Promise<boolean> {
  return (await listsOf(await withNames(shownIn))).owners.length > 0;
}

/** After a request, which may have made names visible. */
export function retryUnknownNames(): void {
  void cache.invalidateQueries({ queryKey: ["name asked"] });
  void cache.invalidateQueries({ queryKey: ["people"] });
}

addEventListener("recovered", () => {
  retryUnknownNames();
  cache.removeQueries({ queryKey: [NAMES, "unavailable"] });
  cache.setQueryData([NAMES, "recovered"], true); // what shows a name renders again, and asks
});

/** The first part of the keys of other results that depend on a list. */
export const FROM_LISTS = "from lists";

/** After a list was stored. */
export async function reloadNames(contract: string): Promise<void> {
  cache.removeQueries({ queryKey: [FROM_LISTS] });
  retryUnknownNames();
  cache.setQueryData([NAMES, "known", contract], new Map());
  await ask(contract, () => ({ party: visit().party }));
}

/** Everybody whose name the visitor may see in this contract, sorted by name. */
export async function knownPeople(shownIn: string): Promise<Person[]> {
  const contract = await withNames(shownIn);
  const { names } = await cached(["people", contract], () => ask(contract, () => ({})), FRESH_MS);
  const { compare } = new Intl.Collator(locale());
  const people = [...names].map(([party, name]) => ({ party, name }));
  return people.sort((a, b) => compare(a.name, b.name));
}

/** For screens that use `knownName`. Of a long list, they then get only the names that they show. */
export async function prepareNames(contract: string): Promise<void> {
  if ((await listsOf(contract)).people <= PRELOADED_MAX) await knownPeople(contract);
  else cache.setQueryData([NAMES, "long list"], contract);
}

const missed = new Set<string>();

/** One job for all is cheaper than many, if a screen shows many. */
function lookUpMissed(contract: string): void {
  if (missed.size > PRELOADED_MAX) void knownPeople(contract).catch(String);
  else for (const party of missed) void partyName(contract, party);
  missed.clear();
}

function noteMissed(party: string): string {
  const contract = cache.getQueryData<string>([NAMES, "long list"]);
  if (contract && missed.size === 0) queueMicrotask(() => lookUpMissed(contract));
  if (contract) missed.add(party);
  return party;
}

/** Those whose name has these words. `more`: the words fit too many. */
export async function searchPeople(shownIn: string, search: string) {
  const contract = await withNames(shownIn);
  const read = () => ask(contract, () => ({ search }));
  const { names, more } = await cached(["people", contract, search], read, FRESH_MS);
  return { parties: [...names.keys()], more };
}

/** From what was looked up. A contract that has a list takes no names from another's. */
export function knownName(party: string, contract = ""): string {
  if (listsIn(contract)?.owners.length) return knownIn(contract).get(party) ?? party;
  const all = cache.getQueriesData<Map<string, string>>({ queryKey: [NAMES, "known"] });
  const name = all.map(([, names]) => names?.get(party)).find(Boolean);
  return name ?? (contract === "" ? noteMissed(party) : party);
}

const sharedNames = new WeakMap<Map<string, string>, Set<string>>();

/** Whether two parties of one contract that were looked up have her name. */
export function hasNamesake(party: string): boolean {
  const all = cache.getQueriesData<Map<string, string>>({ queryKey: [NAMES, "known"] });
  return all.some(([, names]) => {
    if (!names?.has(party)) return false;
    if (!sharedNames.has(names)) {
      const seen = new Set<string>();
      const repeated = [...names.values()].filter((name) => seen.size === seen.add(name).size);
      sharedNames.set(names, new Set(repeated));
    }
    return sharedNames.get(names)?.has(names.get(party) ?? "");
  });
}

/** The result looks a name up, and gives the party's own until the component renders again. */
export function useNames(contract = ""): (party: string) => string {
  useUpdates(NAMES);
  return (party) => {
    void partyName(contract, party);
    return knownName(party, contract);
  };
}

/** Whether identifiers are shown because this gateway lacks a list, or cannot read it. */
export function useNamesUnavailable(): boolean {
  useUpdates(NAMES);
  return cache.getQueriesData({ queryKey: [NAMES, "unavailable"] }).some(([, lacks]) => lacks);
}

export function Name({ contract, party }: { contract?: string; party: string }) {
  return <bdi translate={false}>{useNames(contract)(party)}</bdi>;
}

/** Namesakes are told apart by their party names. */
export function optionsOf(people: Person[]): [string, string][] {
  return people.map(({ party, name }, index) => {
    const isShared = [people[index - 1]?.name, people[index + 1]?.name].includes(name);
    return [party, isShared ? `${name} (${party})` : name];
  });
}

/** For staff: her name, which leads to her page. */
export function PersonLink(props: { contract?: string; party: string }) {
  return (
    <a href={href("person", props.party)}>
      <Name {...props} />
    </a>
  );
}
