/** Parties by their names in the gateway's directory. */

import {
  hasNames,
  knownName,
  knownPeople,
  optionsOf,
  partyName,
  searchPeople,
} from "../shell/names";
import { locale, t } from "../shell/words";
import type { Codec } from "../values/codecs";
import { offices } from "../view/offices";

/** By name, or by her party if the text is one. */
async function search(contract: string, text: string) {
  const [{ parties, more }, named] = await Promise.all([
    searchPeople(contract, text),
    partyName(contract, text),
  ]);
  const found = new Set([...(named === text ? [] : [text]), ...parties]);
  const people = [...found].map((party) => ({ party, name: knownName(party, contract) }));
  const { compare } = new Intl.Collator(locale());
  return { choices: optionsOf(people.sort((a, b) => compare(a.name, b.name))), more };
}

/**
 * Staff search, since they may see a whole city's names. Others choose among the few that they
 * see. Undefined without a list.
 */
export async function personCodec(contract: string): Promise<Codec | undefined> {
  const show = (party: unknown) => knownName(`${party}`, contract);
  const codec = { read: String, write: String, show };
  if ((await offices()).some((office) => office.contract === contract)) {
    if (!(await hasNames(contract))) return undefined;
    return { ...codec, hint: t("forms.person.hint"), search: (text) => search(contract, text) };
  }
  const choices = optionsOf(await knownPeople(contract));
  return choices.length > 0 ? { ...codec, choices, hint: t("directory.missing") } : undefined;
}
