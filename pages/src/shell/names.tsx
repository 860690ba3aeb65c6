/** Display names from the gateway's directory (docs/reference/directory.md), kept in memory only. */
import { useEffect, useLayoutEffect, useState } from "preact/hooks";
import { desk } from "./desk";
import { site } from "./site";
import { currentVisit } from "./visit";
import { locale, t, UserError } from "./words";

export interface Person {
  party: string;
  name: string;
}

interface Names {
  /** The parties that have stored a list. */
  owners: string[];
  /** The owners of the registered lists in force, including an inherited one. */
  registered: string[];
  byParty: Map<string, string>;
}

interface Cached {
  latest?: Names;
  request?: Promise<Names>;
  isLoading: boolean;
  /** Parties that were looked up already, with or without result. */
  asked: Set<string>;
}

const cache = new Map<string, Cached>();
/** One job at a time: a party may run only three, and screens have their own. */
let queue: Promise<unknown> = Promise.resolve();

addEventListener("visit", () => cache.clear());

export const hasDirectory = (): boolean => site().desk.includes("directory-names");

/** Lists are not replicated, so only this page's gateway is asked. */
export const atThisGateway = () => ({ nodes: [site().profile.nodes[0]?.name ?? ""] });

async function fetchNames(contract: string): Promise<Names> {
  if (!hasDirectory() || !currentVisit() || ["", "ledger"].includes(contract)) {
    return { owners: [], registered: [], byParty: new Map() };
  }
  const work = await desk("directory-names", { options: { contract } }, atThisGateway());
  if (work.exit !== 0) throw new UserError(t("directory.unavailable"), { cause: work.messages });
  const { owners, registered = [], names } = JSON.parse(work.output);
  return { owners, registered, byParty: new Map(Object.entries<string>(names)) };
}

function cached(contract: string): Cached {
  const entry = cache.get(contract) ?? { isLoading: false, asked: new Set() };
  cache.set(contract, entry);
  return entry;
}

export function reloadNames(contract: string): Promise<Names> {
  const entry = cached(contract);
  entry.isLoading = true;
  entry.request = queue.then(async () => {
    try {
      entry.latest = await fetchNames(contract);
      dispatchEvent(new Event("names"));
      return entry.latest;
    } catch (error) {
      entry.request = undefined;
      throw error;
    } finally {
      entry.isLoading = false;
    }
  });
  queue = entry.request.catch(() => undefined);
  return entry.request;
}

export const loadNames = (contract: string) => cached(contract).request ?? reloadNames(contract);

/** Everybody whose name the visitor may see in this contract, sorted by name. */
export async function knownPeople(contract: string): Promise<Person[]> {
  const { compare } = new Intl.Collator(locale());
  const people = [...(await loadNames(contract)).byParty].map(([party, name]) => ({ party, name }));
  return people.sort((a, b) => compare(a.name, b.name));
}

/** From the lists that are loaded. A contract that has a list takes no names from another's. */
export function knownName(party: string, contract = ""): string {
  const own = cache.get(contract)?.latest;
  const lists = own?.owners.length ? [own] : [...cache.values()].map(({ latest }) => latest);
  return lists.map((names) => names?.byParty.get(party)).find(Boolean) ?? party;
}

/** Renders the component again when names arrive. The result falls back to the party's own name. */
export function useNames(contract = ""): (party: string) => string {
  const [, render] = useState({});
  useLayoutEffect(() => {
    const changed = () => render({});
    addEventListener("names", changed);
    return () => removeEventListener("names", changed);
  }, []);
  useEffect(() => {
    if (contract) void loadNames(contract);
  }, [contract]);
  return (party) => {
    const { latest, asked, isLoading } = cached(contract);
    // A row that was recorded since may have made this name visible.
    const isNew = latest?.owners.length && !latest.byParty.has(party) && !asked.has(party);
    asked.add(party);
    if (isNew && !isLoading) void reloadNames(contract);
    return knownName(party, contract);
  };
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
