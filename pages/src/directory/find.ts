/** Finds people in a contract's stored list, by name or by number. */
import { isPartyName, type Person, partyName, searchPeople } from "../shell/names";

/** A word with a digit or a dot may be a party's name, or a member number. */
export function partiesMeantBy(text: string, contract: string): string[] {
  const word = text.toLowerCase();
  if (!/[\d.]/.test(word)) return [];
  return [word, `${contract}.m${word.replace(/^m?0*(?=\d)/, "")}`].filter(isPartyName);
}

/** `more`: the words fit more people than these. */
export async function findPeople(contract: string, text: string) {
  const { parties, more } = await searchPeople(contract, text);
  const named = [...new Set([...partiesMeantBy(text, contract), ...parties])].map(
    async (party): Promise<Person> => ({ party, name: await partyName(contract, party) }),
  );
  return { people: (await Promise.all(named)).filter(({ party, name }) => name !== party), more };
}
