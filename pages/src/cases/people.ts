/** Parties by their names in the gateway's directory. */
import type { Codec } from "../forms/codecs";
import { knownName, knownPeople, loadNames, optionsOf, reloadNames } from "../shell/names";
import { t, UserError } from "../shell/words";

const CHOICES_MAX = 1000;
/** A new row can make a name visible, so an unknown party is looked up again, but not this soon. */
const RELOAD_MS = 10_000;

const loadedAt = new Map<string, number>();
const missed = new Set<string>();

/** Without a directory or an entry, the party's own name. */
export async function partyName(contract: string, party: string): Promise<string> {
  const names = await loadNames(contract).catch(() => undefined);
  if (!loadedAt.has(contract)) loadedAt.set(contract, Date.now());
  if (names?.owners.length && !names.byParty.has(party) && !missed.has(party)) {
    if (Date.now() - (loadedAt.get(contract) ?? 0) > RELOAD_MS) {
      loadedAt.set(contract, Date.now());
      missed.add(party);
      void reloadNames(contract);
    }
    await loadNames(contract).catch(() => undefined);
  }
  return knownName(party, contract);
}

/** A choice of the listed people, or for a long list a typed name. Undefined without a list. */
export async function personCodec(contract: string): Promise<Codec | undefined> {
  const people = await knownPeople(contract);
  if (people.length === 0) return undefined;
  const show = (party: unknown) => knownName(`${party}`, contract);
  if (people.length <= CHOICES_MAX) {
    const choices = optionsOf(people);
    return { read: String, write: String, show, choices, hint: t("directory.missing") };
  }
  const { compare } = new Intl.Collator(undefined, { sensitivity: "base" });
  function read(text: string): string {
    const found = people.filter(({ party, name }) => party === text || compare(name, text) === 0);
    const [one, other] = found.map(({ party }) => party);
    if (one === undefined) throw new UserError(t("directory.missing"));
    if (other !== undefined) throw new UserError(t("forms.which", { one, other }));
    return one;
  }
  return { read, write: String, show };
}
