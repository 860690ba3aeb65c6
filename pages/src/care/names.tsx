/** Display names. Before the first timesheet, only the agreement links a caregiver to her client. */
import { knownPeople, partyName, useNames } from "../shell/names";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { scheme } from "./contracts";

export function useNameOf(): (party: string) => string {
  const [inCare, inAgreements] = [useNames(scheme().care), useNames(scheme().documents)];
  return (party) => (inCare(party) === party ? inAgreements(party) : inCare(party));
}

/** For a text that is not rendered again when the name arrives. */
export async function loadName(party: string): Promise<string> {
  const inCare = await partyName(scheme().care, party);
  return inCare === party ? partyName(scheme().documents, party) : inCare;
}

/** Says whose care a screen is about. */
export function About({ holder, caregiver }: { holder?: string; caregiver?: string }) {
  const nameOf = useNameOf();
  if (holder === undefined) return null;
  const names = { holder: nameOf(holder), caregiver: caregiver ? nameOf(caregiver) : "" };
  return <p class="care-about">{t(caregiver ? "care.about" : "care.for", names)}</p>;
}

/** Choices for a party field. Undefined where the institution keeps no list, so it is typed. */
export async function peopleExcept(holder: string) {
  const lists = await Promise.all([scheme().care, scheme().documents].map(knownPeople));
  const people = [...new Map(lists.flat().map((person) => [person.party, person])).values()];
  if (people.length === 0) return undefined;
  const institutions = (await visit().schemas())
    .filter(({ contract }) => [scheme().care, scheme().documents].includes(contract?.name ?? ""))
    .flatMap(({ events }) => events.flatMap(({ signers }) => signers?.parties ?? []));
  return people
    .filter(({ party }) => ![visit().party, holder, ...institutions].includes(party))
    .sort((a, b) => a.name.localeCompare(b.name))
    .map(({ party, name }, index, all) => {
      const isShared = [all[index - 1]?.name, all[index + 1]?.name].includes(name);
      return { value: party, label: isShared ? `${name} (${party})` : name };
    });
}
