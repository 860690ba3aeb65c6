/** #/people: the people of the visitor's lists; with ?q=, the people and documents that match. */
import { currentQuery, href } from "../shell/address";
import * as format from "../shell/format";
import { Card, Notice, Page, Table } from "../shell/layout";
import { type ListColumn, LoadedList } from "../shell/list";
import { Incomplete, Loaded, useLoad } from "../shell/load";
import { knownPeople, listsOf, type Person } from "../shell/names";
import { language, t } from "../shell/words";
import { type Office, officesWithPeople } from "../view/offices";
import { AddPerson, officesThatAdd } from "./add";
import { type Found, type FoundPerson, gatherPeople, search } from "./search";

/** A longer list is only searched, since its names would be a large download. */
const LISTED_MAX = 2000;

/** Only her own lists: finding the names that she sees in others' would enter many access logs. */
async function listPeople() {
  const served = await officesWithPeople();
  const sizes = await Promise.all(served.map(async (one) => (await listsOf(one.contract)).people));
  const count = Math.max(0, ...sizes);
  const own = count > LISTED_MAX ? [] : served.filter((_, at) => sizes[at]);
  const lists = own.map(
    async (office): Promise<[Office, Person[]]> => [office, await knownPeople(office.contract)],
  );
  return { count, people: await gatherPeople(await Promise.all(lists)) };
}

/** What her office calls her: 17 for `solar.sun.m17`, c1002 for `annecy.c1002`. */
const numberOf = ({ party }: Person) => party.replace(/^.*\.(m(?=\d))?/, "");

function PeopleTable({ people }: { people: FoundPerson[] }) {
  const servicesOf = ({ offices }: FoundPerson) => format.list(offices.map(({ title }) => title()));
  const columns: ListColumn<FoundPerson>[] = [
    {
      head: t("arg.name"),
      text: ({ name }) => name,
      cell: ({ party, name }) => (
        <a href={href("person", party)}>
          <bdi translate={false}>{name}</bdi>
        </a>
      ),
    },
    { head: t("search.number"), text: numberOf },
    ...(new Set(people.map(servicesOf)).size > 1
      ? [{ head: t("search.services"), text: servicesOf }]
      : []),
  ];
  return <LoadedList name="people" title={t("people.title")} rows={people} columns={columns} />;
}

function AddButtons() {
  const load = useLoad(officesThatAdd, []);
  const all = load.value ?? [];
  return (
    <>
      <Incomplete load={load} />
      {all.map(({ contract, title }, at) => (
        <a
          key={contract}
          class={at === 0 ? "button primary" : "button"}
          href={href("people", "add", contract)}
        >
          {all.length === 1 ? t("adding.title") : `${t("adding.title")} · ${title()}`}
        </a>
      ))}
    </>
  );
}

function Everybody() {
  const load = useLoad(listPeople, []);
  return (
    <Page title={t("people.title")} actions={<AddButtons />}>
      <Loaded load={load}>
        {({ count, people }) => (
          <Card>
            {people.length > 0 && <PeopleTable people={people} />}
            {count > LISTED_MAX && <p>{t("people.many", { count: format.number(count) })}</p>}
            {people.length === 0 && <p>{t("people.search")}</p>}
          </Card>
        )}
      </Loaded>
    </Page>
  );
}

function Results({ people, documents, more }: Found) {
  if (people.length + documents.length === 0) {
    return (
      <Notice tone="info" live="status">
        <p>{t("search.none")}</p>
        <p>{t("people.search")}</p>
      </Notice>
    );
  }
  return (
    <>
      {people.length > 0 && (
        <Card title={t("people.title")}>
          {more && <p>{t("list.many_names")}</p>}
          <PeopleTable people={people} />
        </Card>
      )}
      {documents.length > 0 && (
        <Card title={t("search.documents")}>
          <Table
            caption={t("search.documents")}
            rows={documents}
            columns={[
              { head: t("search.number"), cell: (one) => <a href={one.href}>{one.number}</a> },
              { head: t("search.kind"), cell: ({ kind }) => kind },
              { head: t("search.about"), cell: ({ summary }) => summary },
            ]}
          />
        </Card>
      )}
    </>
  );
}

function Search({ text }: { text: string }) {
  const load = useLoad(() => search(text), [text, language()]);
  return (
    <Page title={t("search.title", { text })}>
      <Loaded load={load}>{(found) => <Results {...found} />}</Loaded>
    </Page>
  );
}

export function PeoplePage({ path }: { path: string[] }) {
  if (path[0] === "add") return <AddPerson path={path.slice(1)} />;
  const text = currentQuery().get("q")?.trim();
  return text ? <Search text={text} /> : <Everybody />;
}
