/**
 * #/bank/CONTRACT             totals, rejected orders and the files
 *   /collect, /pay            previews and orders a file
 *   /statement                reconciles: statements, balances, waiting and assigned lines
 *   /bookings[/PARTY]         the same, beginning with the assigned lines
 *   /file/NAME                a file's orders
 *   /file/NAME/withdraw[/WHO] withdraws the file, or one order
 *   /file/NAME/book/WHO       books one transfer without a statement
 */
import "./bank.css";
import { BackLink } from "../shell/back";
import { Card, Nowhere, Page } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { loadMessages } from "../shell/messages";
import { t } from "../shell/words";
import { type Bank, bankHref, banks } from "./contract";
import { BookingPage, FilePage } from "./file";
import { usePeople } from "./list";
import { OrderingPage } from "./orders";
import { Overview } from "./overview";
import { Reconciliation } from "./reconciliation";
import { WithdrawalPage } from "./withdrawal";

function ReconciliationPage(props: Parameters<typeof Reconciliation>[0]) {
  const { hasList, field } = usePeople(props.of);
  return (
    <Page title={t("bank.reconcile")} lead={props.of.title()}>
      {field}
      {hasList && <Reconciliation {...props} />}
      <BackLink href={bankHref(props.of)} />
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
  if (of && (screen === "statement" || screen === "bookings")) {
    return <ReconciliationPage of={of} isCorrecting={screen === "bookings"} party={rest[0]} />;
  }
  return (of && screen === "file" && fileScreenOf(of, rest)) || <Nowhere />;
}

export function BankPage({ path }: { path: string[] }) {
  const load = useLoad(() => Promise.all([banks(), loadMessages()]), []);
  return (
    <Loaded load={load}>{([all]) => <div key={path.join("/")}>{screenOf(all, path)}</div>}</Loaded>
  );
}
