/** Reads what the visitor's offices record about one person. */
import { findPerson, ownsList } from "../directory/person";
import { isNarrowed, listState } from "../shell/list";
import { isPartyName, noteName, partyName } from "../shell/names";
import { personSectionsOf } from "../shell/presentation";
import { allCases, type Case, rootScope } from "../view/cases";
import { type Content, contentOf } from "../view/content";
import type { PersonSection } from "../view/format";
import { type Office, offices } from "../view/offices";
import { personView } from "../view/person";
import { type Entry, entriesOf, HISTORY, isHistory } from "./person-history";
import { PERSON_PARTS, type PersonPart } from "./person-parts";

export interface OfficeRecord {
  office: Office;
  /** Undefined if the office's lists do not show her to the visitor. */
  name: string | undefined;
  /** Its presentation file has errors. */
  isBroken: boolean;
  /** The visitor owns a list of this contract, so she sees details. */
  ownsList: boolean;
  contents: Content[];
  history: Entry[];
  parts: PersonPart[];
}

/** The contract's case with her sections in place of its view. Undefined unless it is an office. */
export async function personCase(contract: string, person: string): Promise<Case | undefined> {
  const [all, served] = await Promise.all([allCases(), offices()]);
  const of = all.find((one) => one.contract === contract);
  if (!of || !served.some((one) => one.contract === contract)) return undefined;
  const declared = of.isBroken ? [] : (personSectionsOf(contract) as PersonSection[]);
  const { shared, sections } = personView(declared, of.view);
  return { ...of, view: sections, base: ["person", person, contract], about: { person, shared } };
}

async function sectionsOf(of: Case) {
  const scope = rootScope(of);
  async function read(section: PersonSection): Promise<Content[]> {
    const name = `${of.contract}.${section.name}`; // offices have sections of the same name
    const { statement: _, ...shown } = section;
    const content = !section.happened && (await contentOf(scope, shown, of.base, listState(name)));
    return content ? [{ ...content, list: { ...content.list, name } }] : [];
  }
  const { limit } = listState(HISTORY);
  const [contents, history] = await Promise.all([
    Promise.all(of.view.map(read)),
    Promise.all(of.view.filter(isHistory).map((one) => entriesOf(scope, one, limit + 1))),
  ]);
  return { contents: contents.flat(), history: history.flat() };
}

/** Her details have her name, and the page loads them anyway. Their card tells of a failure. */
async function nameIn(contract: string, party: string): Promise<string> {
  const person = await findPerson(contract, party).catch(() => undefined);
  const name = person?.listed && !person.lost && person.fields.name;
  if (name) noteName(contract, party, name);
  return partyName(contract, party);
}

async function officeRecord(office: Office, party: string): Promise<OfficeRecord> {
  const of = await personCase(office.contract, party);
  const [name, owns, sections, applying] = await Promise.all([
    nameIn(office.contract, party),
    ownsList(office.contract).catch(() => false), // the frame says that the lists are unavailable
    of ? sectionsOf(of) : { contents: [], history: [] },
    Promise.all(PERSON_PARTS.map((part) => part.appliesTo({ office, party }))),
  ]);
  return {
    ...sections,
    office,
    ownsList: owns,
    name: name === party ? undefined : name,
    isBroken: of?.isBroken ?? false,
    parts: PERSON_PARTS.filter((_, at) => applying[at]),
  };
}

/** Buttons prove nothing: they are offered for any party. */
function knowsHer({ name, contents, history, parts }: OfficeRecord): boolean {
  const hasData = ({ figures, facts, lines, list }: Content) =>
    figures.length + facts.length + lines.length > 0 || isNarrowed(list.state);
  const isProved = parts.some(({ isProof }) => isProof);
  return name !== undefined || history.length > 0 || contents.some(hasData) || isProved;
}

/** Undefined both for a party that does not exist and for one whom the visitor may not see. */
export async function recordOf(party: string): Promise<OfficeRecord[] | undefined> {
  if (!isPartyName(party)) return undefined;
  const all = await Promise.all((await offices()).map((office) => officeRecord(office, party)));
  return all.some((one) => knowsHer(one) || one.isBroken) ? all : undefined;
}
