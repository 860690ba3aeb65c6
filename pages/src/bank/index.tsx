/**
 * #/bank/CONTRACT             totals, the entries that wait to be booked, and the files
 *   /collect, /pay            previews and orders a file
 *   /statement                imports a statement
 *   /entry/REF                decides on an entry, or corrects its booking
 *   /bookings[/PARTY]         the bookings that can be corrected
 *   /file/NAME                a file's orders
 *   /file/NAME/withdraw[/WHO] withdraws the file, or one order
 *   /file/NAME/book/WHO       books one transfer without a statement
 */
import "./bank.css";
import type { ComponentChildren } from "preact";
import { BackLink } from "../shell/back";
import { Card, Nowhere, Page } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { loadMessages } from "../shell/messages";
import { t } from "../shell/words";
import { type Bank, bankHref, banks } from "./contract";
import { OneEntry, RecentBookings } from "./entries";
import { BookingPage, FilePage } from "./file";
import { usePeople } from "./list";
import { OrderingPage } from "./orders";
import { Overview } from "./overview";
import { Statements } from "./statements";
import { WithdrawalPage } from "./withdrawal";

function WithList({ of, children }: { of: Bank; children: ComponentChildren }) {
  const { hasList, field } = usePeople(of);
  return (
    <>
      {field}
      {hasList && children}
    </>
  );
}

function StatementPage({ of }: { of: Bank }) {
  return (
    <Page title={t("bank.import")} lead={of.title()}>
      <WithList of={of}>
        <Statements of={of} />
      </WithList>
      <BackLink href={bankHref(of)} />
    </Page>
  );
}

function EntryPage({ of, reference }: { of: Bank; reference: string }) {
  return (
    <Page title={t("bank.entry.title")} lead={of.title()}>
      <WithList of={of}>
        <OneEntry {...{ of, reference }} />
      </WithList>
    </Page>
  );
}

function BookingsPage({ of, party }: { of: Bank; party?: string }) {
  return (
    <Page title={t("bank.bookings")} lead={of.title()}>
      <WithList of={of}>
        <RecentBookings {...{ of, party }} />
      </WithList>
      <BackLink href={bankHref(of)} />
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

function fileScreenOf(of: Bank, [name, action, who]: string[]) {
  if (name === undefined) return undefined;
  if (action === undefined) return <FilePage {...{ of, name }} />;
  if (action === "withdraw" && of.mayOrder) return <WithdrawalPage {...{ of, name, who }} />;
  return action === "book" && of.mayBook && who ? (
    <BookingPage {...{ of, name, who }} />
  ) : undefined;
}

function screenOf(all: Bank[], [name, screen, ...rest]: string[]) {
  if (name === undefined && all.length > 1) return <Contracts all={all} />;
  const of = all.find((one) => name === undefined || one.name === name);
  const way = of?.ways.find((one) => one === screen);
  if (of && screen === undefined) return <Overview of={of} />;
  if (of?.mayOrder && way) return <OrderingPage of={of} way={way} />;
  if (of?.mayBook && screen === "statement") return <StatementPage of={of} />;
  if (of?.mayBook && screen === "entry" && rest[0])
    return <EntryPage of={of} reference={rest[0]} />;
  if (of?.mayBook && screen === "bookings") return <BookingsPage of={of} party={rest[0]} />;
  return (of && screen === "file" && fileScreenOf(of, rest)) || <Nowhere />;
}

export function BankPage({ path }: { path: string[] }) {
  const load = useLoad(() => Promise.all([banks(), loadMessages()]), []);
  return (
    <Loaded load={load}>{([all]) => <div key={path.join("/")}>{screenOf(all, path)}</div>}</Loaded>
  );
}
