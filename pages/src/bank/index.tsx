/** #/bank/CONTRACT: the files for the bank, and what its statements show. */
import { useState } from "preact/hooks";
import { communitiesOf } from "../community/contract";
import { PeopleField, useList } from "../jobs/parts";
import { Card, Nowhere, Page } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { loadMessages } from "../shell/messages";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { Ordering } from "./orders";
import { Statements } from "./statements";

export function BankPage({ path: [name] }: { path: string[] }) {
  const load = useLoad(() => Promise.all([communitiesOf(visit()), loadMessages()]), []);
  const of = load.value?.[0].find((one) => name === undefined || one.name === name);
  const list = `${of?.name} people`;
  const [people] = useList(list);
  const [bookings, setBookings] = useState(0); // what was due before a booking is out of date
  if (load.value && !of) return <Nowhere />;
  return (
    <Page title={t("bank.title")}>
      <Loaded load={load}>
        {() => (
          <Card>
            {!people && <p>{t("community.bank.help")}</p>}
            <PeopleField name={list} />
          </Card>
        )}
      </Loaded>
      {of && people && (
        <>
          <Statements of={of} people={people} onDone={() => setBookings(bookings + 1)} />
          <Ordering key={bookings} of={of} people={people} />
        </>
      )}
    </Page>
  );
}
