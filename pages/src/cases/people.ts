/** Parties by their names in the gateway's directory. */

import { knownName, knownPeople, optionsOf } from "../shell/names";
import { t, UserError } from "../shell/words";
import type { Codec } from "../values/codecs";

const CHOICES_MAX = 1000;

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
