/** The tables of an import's report, and the button that signs its bookings. */
import type { ComponentChildren } from "preact";
import { Iban } from "../directory/iban";
import { money, shortDay } from "../jobs/parts";
import { Recording } from "../outbox/recording";
import { type ListColumn, LoadedList } from "../shell/list";
import { Loaded, useLoad } from "../shell/load";
import { knownName } from "../shell/names";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { reasonOf } from "../values/return-reason";
import type { Account, Booked, Booking, Entry, Report, Unmatched } from "./booking";
import { claimed } from "./claims";
import { CurrencyEffects, currencyEffectsOf } from "./currency";
import { BookedFor, type Decision, likelyOf, Why, waitingIn } from "./decisions";
import { partsOf, Who } from "./who";

interface Props<T> {
  account: Account;
  /** Tells the lists of one screen apart. */
  name: string;
  title: string;
  rows: T[];
  action?(entry: T): ComponentChildren;
}

/** What a button on a row is about, for those who cannot see the row. */
export const About = ({ entry }: { entry: Entry }) => (
  <span class="unseen">{` ${shortDay(entry.day)}, ${money(entry.amount)}`}</span>
);

function EntryList<T extends Entry>(
  props: Props<T> & { first: ListColumn<T>; rest: ListColumn<T>[] },
) {
  const { name, title, rows, action } = props;
  const columns: ListColumn<T>[] = [
    props.first,
    {
      head: t("community.day"),
      text: ({ day }) => shortDay(day),
      rank: ({ day }) => Date.parse(day),
      cell: ({ day }) => <span class="bank-day">{shortDay(day)}</span>,
    },
    ...props.rest,
    {
      head: t("community.amount"),
      text: ({ amount }) => money(amount),
      rank: ({ amount }) => Number.parseFloat(amount),
      figures: true,
    },
    ...(action ? [{ head: t("bank.entry.action"), cell: action, figures: true }] : []),
  ];
  return <LoadedList {...{ name, title, rows, columns }} />;
}

/** Entries as the statement has them. */
export function Unbooked(props: Props<Unmatched> & { withoutWhy?: boolean }) {
  const other: ListColumn<Unmatched> = {
    head: t("bank.entry.party"),
    text: ({ name, iban, text, file }) => [name, iban, text, file].filter(Boolean).join(" "),
    cell: ({ ref, name, iban, text, file }) => (
      <div class="bank-lines">
        {name || !iban ? (
          <bdi translate={false}>{name || (!text && ref)}</bdi>
        ) : (
          <Iban value={iban} />
        )}
        <small translate={false}>{text}</small>
        {file && <small>{t("bank.entry.file", { file })}</small>}
      </div>
    ),
  };
  const why: ListColumn<Unmatched> = {
    head: t("bank.entry.why"),
    cell: (entry) => (
      <div class="bank-lines">
        <Why entry={entry} />
        {likelyOf(entry).map((who) => (
          <span key={who}>
            {t("bank.entry.perhaps")} <Who account={props.account} who={who} />
          </span>
        ))}
      </div>
    ),
  };
  return <EntryList {...props} first={other} rest={props.withoutWhy ? [] : [why]} />;
}

/** Only the names that were shown are searched, since each lookup enters an access log. */
export function Bookings(props: Props<Entry & Partial<Booked>>) {
  const { account, rows } = props;
  type Column = ListColumn<(typeof rows)[number]>;
  const nameOf = ({ who = "" }: Entry) => {
    const [contract, party] = partsOf(account, who);
    return knownName(party, contract);
  };
  const whose: Column = {
    head: t("bank.entry.booked_for"),
    text: (entry) => (entry.shares ?? [entry]).map(nameOf).join(", "),
    cell: (entry) => <BookedFor account={account} entry={entry} />,
  };
  const what: Column = {
    head: t(rows[0]?.what ? "community.what" : "bank.entry.reference"),
    text: ({ ref, what, reason }) =>
      what
        ? [t(`community.booked.${what}`), reason && reasonOf(reason)].filter(Boolean).join(" · ")
        : ref,
  };
  return <EntryList {...props} first={whose} rest={[what]} />;
}

/** It belongs to one job: give it that as its key. */
export function Signing(props: {
  account: Account;
  job: Booking;
  report: Report;
  decisions: Decision[];
  check?(): Promise<void>;
  onChanged(): Promise<void> | void;
  onDone(): void;
}) {
  const { job } = props;
  const claim = () => claimed(props.report, job.requests, waitingIn(props.decisions));
  const tryBookings = () => currencyEffectsOf(props.account.of, job);
  const load = useLoad(async () => {
    const [requests, effects] = await Promise.all([claim(), tryBookings()]);
    const isCurrent = async () =>
      (await job.isCurrent()) && JSON.stringify(await tryBookings()) === JSON.stringify(effects);
    return { ...job, requests, effects, isCurrent };
  }, []);
  if (job.requests.length === 0) return null;
  return (
    <Loaded load={load}>
      {(claimedJob) => (
        <>
          <CurrencyEffects of={props.account.of} {...claimedJob.effects} />
          <Recording
            as={visit()}
            job={claimedJob}
            label={t("community.book")}
            check={() => Promise.all([props.check?.(), claim()])}
            // Keeping comes first: if the tab closes in between, no entry is lost.
            onConfirmed={job.keep}
            onChanged={props.onChanged}
            onDone={props.onDone}
          />
        </>
      )}
    </Loaded>
  );
}
