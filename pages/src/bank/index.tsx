/**
 * #/bank/CONTRACT            totals, the entries that wait to be booked, and the files
 * #/bank/CONTRACT/statement  imports a statement
 * #/bank/CONTRACT/entry/REF  decides on an entry, or corrects its booking
 * #/bank/CONTRACT/bookings[/PARTY]  the bookings that can be corrected
 */
import type { ComponentChildren } from "preact";
import { communitiesOf } from "../community/contract";
import { PeopleField, useList } from "../jobs/parts";
import { BackLink } from "../shell/back";
import { Card, Nowhere, Page, Totals } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { loadMessages } from "../shell/messages";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { type Bank, bankHref, banks } from "./contract";
import { EntryFigures, OneEntry, RecentBookings, WaitingEntries } from "./entries";
import { Ordering } from "./orders";
import { Statements } from "./statements";

/** Bank jobs need the people list: the stored one, or else a file. */
function WithList({ of, children }: { of: Bank; children(people: File): ComponentChildren }) {
  const list = `${of.name} people`;
  const [people] = useList(list);
  return (
    <>
      <PeopleField name={list} />
      {people && children(people)}
    </>
  );
}

function useCommunity({ name }: Bank) {
  return useLoad(async () => {
    const found = (await communitiesOf(visit())).find((one) => one.name === name);
    return {
      found,
      of: found ?? { name, title: name, organiser: visit().party, grid: "", zone: "UTC" },
    };
  }, [name]);
}

function StatementPage({ of }: { of: Bank }) {
  return (
    <Page title={t("bank.import")} lead={of.title()}>
      <WithList of={of}>{(people) => <Statements of={of} people={people} />}</WithList>
      <BackLink href={bankHref(of)} />
    </Page>
  );
}

function EntryPage({ of, reference }: { of: Bank; reference: string }) {
  return (
    <Page title={t("bank.entry.title")} lead={of.title()}>
      <WithList of={of}>{(people) => <OneEntry {...{ of, people, reference }} />}</WithList>
    </Page>
  );
}

function BookingsPage({ of, party }: { of: Bank; party?: string }) {
  return (
    <Page title={t("bank.bookings")} lead={of.title()}>
      <WithList of={of}>{(people) => <RecentBookings {...{ of, people, party }} />}</WithList>
      <BackLink href={bankHref(of)} />
    </Page>
  );
}

function Overview({ of }: { of: Bank }) {
  const importing = of.mayBook && (
    <>
      <a class="button" href={bankHref(of, "statement")}>
        {t("bank.import")}
      </a>
      <a class="button" href={bankHref(of, "bookings")}>
        {t("bank.bookings")}
      </a>
    </>
  );
  return (
    <Page title={t("bank.title")} lead={of.title()} actions={importing}>
      <Totals>
        <EntryFigures of={of} />
      </Totals>
      <Loaded load={useCommunity(of)}>
        {(community) => (
          <WithList of={of}>
            {(people) => (
              <>
                <WaitingEntries of={of} people={people} />
                <Ordering
                  of={community.of}
                  people={people}
                  paysOnly={!of.ways.includes("collect")}
                />
              </>
            )}
          </WithList>
        )}
      </Loaded>
    </Page>
  );
}

function Contracts({ all }: { all: Bank[] }) {
  return (
    <Page title={t("bank.title")}>
      <Card>
        <ul class="tasks">
          {all.map((of) => (
            <li key={of.name}>
              <a href={bankHref(of)}>
                <strong>{of.title()}</strong> <span>{of.name}</span>
              </a>
            </li>
          ))}
        </ul>
      </Card>
    </Page>
  );
}

function screenOf(all: Bank[], [name, screen, key]: string[]) {
  if (name === undefined && all.length > 1) return <Contracts all={all} />;
  const of = all.find((one) => name === undefined || one.name === name);
  if (of && screen === undefined) return <Overview key={of.name} of={of} />;
  if (of?.mayBook && screen === "statement") return <StatementPage key={of.name} of={of} />;
  if (of?.mayBook && screen === "entry" && key)
    return <EntryPage key={key} of={of} reference={key} />;
  if (of?.mayBook && screen === "bookings") return <BookingsPage of={of} party={key} />;
  return <Nowhere />;
}

export function BankPage({ path }: { path: string[] }) {
  const load = useLoad(() => Promise.all([banks(), loadMessages()]), []);
  return <Loaded load={load}>{([all]) => screenOf(all, path)}</Loaded>;
}
