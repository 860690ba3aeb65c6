/** Finds people by name or number, and documents and meters by number, in all offices of the visitor. */
import { Amount } from "concordat";
import { type Bank, bankHref, banks } from "../bank/contract";
import { fileNamed } from "../bank/files";
import { communitiesOf } from "../community/contract";
import { readMeterNumbers } from "../community/meter-numbers";
import { findPeople } from "../directory/find";
import { href } from "../shell/address";
import { current } from "../shell/cache";
import * as format from "../shell/format";
import { FIRST_ROWS } from "../shell/list";
import { ledgerSize } from "../shell/live";
import { gather } from "../shell/load";
import { type Person, partyName } from "../shell/names";
import { serviceName } from "../shell/presentation";
import { positionIn, referenceOf } from "../shell/receipt";
import { headerParties } from "../shell/roles";
import { visit } from "../shell/visit";
import { locale, t } from "../shell/words";
import { titleOf } from "../values/labels";
import { allCases, type Case, rootScope } from "../view/cases";
import { lineOf } from "../view/content";
import { heading } from "../view/display";
import type { Section } from "../view/format";
import { findRows, spellings } from "../view/matches";
import { type Office, offices, officesWithPeople } from "../view/offices";
import { Scope } from "../view/scope";
import { Source } from "../view/source";

export interface FoundPerson extends Person {
  /** Whose lists have her. */
  offices: Office[];
}

export interface FoundDocument {
  href: string;
  number: string;
  kind: string;
  /** Whom it concerns, and its amount. */
  summary: string;
}

export interface Found {
  people: FoundPerson[];
  documents: FoundDocument[];
  /** The words fit more than is shown. */
  more: boolean;
}

/** One entry for each party, sorted by name. The contracts' own institutions are left out. */
export async function gatherPeople(lists: [Office, Person[]][]): Promise<FoundPerson[]> {
  const all = new Map<string, FoundPerson>();
  for (const [office, people] of lists) {
    const institutions = Object.values(await headerParties(office.schema));
    for (const person of people.filter(({ party }) => !institutions.includes(party))) {
      const found = all.get(person.party) ?? { ...person, offices: [] };
      found.offices.push(office);
      all.set(person.party, found);
    }
  }
  const { compare } = new Intl.Collator(locale());
  return [...all.values()].sort((a, b) => compare(a.name, b.name));
}

async function peopleIn(office: Office, text: string) {
  const { people, more } = await findPeople(office.contract, text);
  return { list: [office, people] as [Office, Person[]], more };
}

/** The rows with a page of their own, in the sections whose `search` has a text. */
async function rowsIn(of: Case, search: string): Promise<FoundDocument[]> {
  const scope = rootScope(of);
  async function inSection(section: Section): Promise<FoundDocument[]> {
    if (!section.search || !section.details || !(await scope.allows(section.if))) return [];
    const wanted = { search, limit: FIRST_ROWS, isBrief: true, isByNumber: true };
    const { matches } = await findRows(scope, section, wanted);
    const found = matches.map(async (match) => {
      const line = await lineOf(section, of.base, match);
      const number = `${match.row[section.search?.[0] ?? ""]}`;
      const texts = line.cells.map(({ text }) => text).filter((text) => text && text !== number);
      const kind = `${of.title()} · ${heading(of.contract, "view", section.name)}`;
      return { href: line.href ?? "", number, kind, summary: texts.join(" · ") };
    });
    return Promise.all(found);
  }
  return (await Promise.all(of.view.map(inSection))).flat();
}

/** The rows with a `number` and a `gross` amount. They are on the page of their recipient. */
async function invoicesIn({ contract, schema }: Office, search: string): Promise<FoundDocument[]> {
  const source = new Source(schema);
  const isInvoice = (table: string) =>
    ["number", "who", "gross"].every((field) => source.rows(table)?.declared(field));
  const tables = schema.tables.filter(({ name, owner }) => !owner && isInvoice(name));
  const results = tables.map(({ name }) =>
    findRows(
      new Scope(source),
      { name, rows: `table.${name}`, search: ["number"] },
      { search, limit: FIRST_ROWS, isBrief: true },
    ),
  );
  const found = (await Promise.all(results))
    .flatMap(({ matches }) => matches)
    .map(async ({ row: { number, who, gross } }) => ({
      href: href("person", `${who}`),
      number: `${number}`,
      kind: t("search.invoice"),
      summary: [
        await partyName(contract, `${who}`),
        gross instanceof Amount && format.amount(gross),
      ]
        .filter(Boolean)
        .join(" · "),
    }));
  return Promise.all(found);
}

/** A care budget is on the page of its holder. */
async function budgetsIn({ contract, schema }: Office, text: string): Promise<FoundDocument[]> {
  const source = new Source(schema);
  const isOwn = schema.tables.some(({ name, owner }) => name === "budget" && !owner);
  if (!isOwn || !source.rows("budget")?.declared("holder")) return [];
  const ids = spellings(text, []).filter((id) => /^[ -~]{1,32}$/.test(id));
  const found = ids.map(async (id) => {
    const holder = await new Scope(source).with({ id }).value("table.budget[id].holder");
    if (holder === undefined) return [];
    const summary = await partyName(contract, `${holder}`);
    return [{ href: href("person", `${holder}`), number: id, kind: t("search.budget"), summary }];
  });
  return (await Promise.all(found)).flat();
}

async function bankFilesOf(of: Bank, text: string): Promise<FoundDocument[]> {
  const name = text.replace(/\.xml$/i, "").toUpperCase();
  const file = /^[A-Z\d-]{1,30}$/.test(name) ? await fileNamed(of, name) : undefined;
  if (file === undefined) return [];
  const summary = [format.day(file.due), file.all && format.amount(file.all.sum)];
  return [
    {
      href: bankHref(of, "file", name),
      number: name,
      kind: t("search.bank_file"),
      summary: summary.filter(Boolean).join(" · "),
    },
  ];
}

/** A shorter text must be a meter's whole number, since it may be a member's. */
const METER_PART_MIN = 5;

async function metersIn({ contract }: Office, text: string): Promise<FoundDocument[]> {
  const of = (await communitiesOf(visit())).find(({ name }) => name === contract);
  if (of?.organiser !== visit().party) return [];
  const plain = (number: string) => number.toLowerCase().replace(/[\s.-]/g, "");
  const wanted = plain(text);
  const fits = (number: string) =>
    wanted.length < METER_PART_MIN ? number === wanted : number.includes(wanted);
  const all = await current(["listed meters", contract], () => readMeterNumbers(of));
  const found = all
    .filter(({ meter }) => fits(plain(meter)))
    .slice(0, FIRST_ROWS)
    .map(async ({ member, meter }) => ({
      href: href("person", member),
      number: meter,
      kind: t("arg.meter"),
      summary: await partyName(contract, member),
    }));
  return Promise.all(found);
}

/** By the reference of a confirmation. The node shows her only what she may read. */
async function confirmedAs(reference: string): Promise<FoundDocument[]> {
  const position = positionIn(reference);
  if (position === undefined || position >= (await ledgerSize())) return [];
  const from = { fromPosition: position, follow: false, skipPruned: true, effects: false };
  const [entry] = await gather(visit().ledger.watch(from), 1);
  if (entry?.position !== position) return [];
  const { contract, action: event, party, time, accepted } = entry;
  const summary = [
    party && (await partyName(contract, party)),
    format.time(new Date(+time)),
    !accepted && t("outbox.not_done"),
  ];
  return [
    {
      href:
        party && party !== visit().party ? href("person", party) : href("my", "entry", position),
      number: referenceOf(position),
      kind: `${serviceName(contract)} · ${titleOf({ contract, event })}`,
      summary: summary.filter(Boolean).join(" · "),
    },
  ];
}

async function documentsOf(text: string): Promise<FoundDocument[]> {
  // Every number has a digit. A search for a name is spared the scans of these tables.
  if (!/\d/.test(text)) return [];
  const [served, cases] = await Promise.all([offices(), allCases()]);
  const own = cases.filter(
    (of) => !of.isBroken && served.some((one) => one.contract === of.contract),
  );
  const parts = [
    confirmedAs(text),
    ...own.map((of) => rowsIn(of, text)),
    ...(await banks()).map((of) => bankFilesOf(of, text)),
    ...served.map((office) => invoicesIn(office, text)),
    ...served.map((office) => metersIn(office, text)),
    ...served.map((office) => budgetsIn(office, text)),
  ];
  return (await Promise.all(parts)).flat();
}

export async function search(text: string): Promise<Found> {
  const served = await officesWithPeople();
  const [lists, documents] = await Promise.all([
    Promise.all(served.map((office) => peopleIn(office, text))),
    documentsOf(text),
  ]);
  const people = await gatherPeople(lists.map(({ list }) => list));
  return { people, documents, more: lists.some(({ more }) => more) };
}
