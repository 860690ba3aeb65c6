/**
 * #/bank/CONTRACT            totals, the entries that wait to be booked, and the files
 * #/bank/CONTRACT/statement  imports a statement
 */
import type { ComponentChildren } from "preact";
import { communitiesOf } from "../community/contract";
import { PeopleField, useList } from "../jobs/parts";
import { BackLink } from "../shell/back";
import { Card, Nowhere, Page } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { loadMessages } from "../shell/messages";
import { knownPeople } from "../shell/names";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { type Bank, bankHref, banks } from "./contract";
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
  const payers = async () => (await knownPeople(of.name)).map(({ party }) => party);
  return (
    <Page title={t("bank.import")} lead={of.title()}>
      <Loaded load={useCommunity(of)}>
        {(community) => (
          <WithList of={of}>
            {(people) => (
              <Statements
                of={community.of}
                people={people}
                payers={community.found ? undefined : payers}
                booksOwn={of.booksOwn}
                onDone={() => undefined}
              />
            )}
          </WithList>
        )}
      </Loaded>
      <BackLink href={bankHref(of)} />
    </Page>
  );
}

function Overview({ of }: { of: Bank }) {
  const importing = of.mayBook && (
    <a class="button" href={bankHref(of, "statement")}>
      {t("bank.import")}
    </a>
  );
  return (
    <Page title={t("bank.title")} lead={of.title()} actions={importing}>
      <Loaded load={useCommunity(of)}>
        {(community) => (
          <WithList of={of}>
            {(people) => (
              <Ordering of={community.of} people={people} paysOnly={!of.ways.includes("collect")} />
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

function screenOf(all: Bank[], [name, screen]: string[]) {
  if (name === undefined && all.length > 1) return <Contracts all={all} />;
  const of = all.find((one) => name === undefined || one.name === name);
  if (of && screen === undefined) return <Overview key={of.name} of={of} />;
  if (of?.mayBook && screen === "statement") return <StatementPage key={of.name} of={of} />;
  return <Nowhere />;
}

export function BankPage({ path }: { path: string[] }) {
  const load = useLoad(() => Promise.all([banks(), loadMessages()]), []);
  return <Loaded load={load}>{([all]) => screenOf(all, path)}</Loaded>;
}
