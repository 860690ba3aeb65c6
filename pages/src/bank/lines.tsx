/** The tables of the reconciliation screen. */
import "./entries.css";
import { Amount } from "concordat";
import type { ComponentChildren } from "preact";
import { Iban } from "../directory/iban";
import { Message, money, shortDay } from "../jobs/parts";
import { type ListColumn, LoadedList } from "../shell/list";
import { knownName } from "../shell/names";
import { t } from "../shell/words";
import { reasonOf } from "../values/return-reason";
import type { Account } from "./booking";
import { sumOf } from "./files";
import { useNaming } from "./payees";
import { grouped, type Line, type Share, type Step } from "./report";
import { partsOf, Who } from "./who";

/** A batch has more, which its file lists. */
const SHARES_SHOWN = 5;

interface Props<T> {
  /** Tells the lists of one screen apart. */
  name: string;
  title: string;
  rows: T[];
  action?: ((row: T) => ComponentChildren) | undefined;
}

/** What a control on a row is about, for those who cannot see the row. */
export const About = ({ line }: { line: Line }) => (
  <span class="unseen">{` ${shortDay(line.day)}, ${money(line.amount)}`}</span>
);

export const RowButton = (props: { line: Line; label: string; onClick(): void }) => (
  <button type="button" onClick={props.onClick}>
    {props.label}
    <About line={props.line} />
  </button>
);

function Rows<T extends Line>(props: Props<T> & { first: ListColumn<T>; rest: ListColumn<T>[] }) {
  const { name, title, rows, action } = props;
  const columns: ListColumn<T>[] = [
    props.first,
    {
      head: t("community.day"),
      text: ({ day }) => shortDay(day),
      rank: ({ day }) => Date.parse(day),
      cell: ({ day }) => <span class="bank-day">{shortDay(day)}</span>,
    },
    {
      head: t("community.amount"),
      text: ({ amount }) => money(amount),
      rank: ({ amount }) => Number.parseFloat(amount),
      figures: true,
    },
    ...props.rest,
    ...(action ? [{ head: t("bank.entry.action"), cell: action, figures: true }] : []),
  ];
  return <LoadedList {...{ name, title, rows, columns }} />;
}

export function Payer({ line: { ref, name, iban, text } }: { line: Line }) {
  return (
    <div class="bank-lines">
      <bdi translate={false}>{name || (!text && ref)}</bdi>
      <small>{iban && <Iban value={iban} />}</small>
      <small translate={false}>{text}</small>
    </div>
  );
}

/** Lines as the statement has them, and perhaps a `column` about each. */
export function Lines(props: Props<Line> & { column?: ListColumn<Line> }) {
  const payer: ListColumn<Line> = {
    head: t("bank.entry.party"),
    text: ({ ref, name, iban, text }) => [name, iban, text, ref].filter(Boolean).join(" "),
    cell: (line) => <Payer line={line} />,
  };
  return <Rows {...props} first={payer} rest={props.column ? [props.column] : []} />;
}

export function Why({ account, line }: { account: Account; line: Line }) {
  const [named] = useNaming(account.of)({ findings: [{ text: line.why ?? "" }] });
  return <span class="bank-why">{named && <Message line={named} />}</span>;
}

/** A suggestion that is none of the line's parties is the id of an order, a batch or a booking. */
export function Suggestion({ account, line }: { account: Account; line: Line }) {
  const { suggestion = "", likely = [], named = [] } = line;
  const isParty = likely.includes(suggestion) || named.includes(partsOf(account, suggestion)[1]);
  if (isParty) return <Who account={account} who={suggestion} plain />;
  return <bdi translate={false}>{suggestion}</bdi>;
}

/** Only the names that were shown are searched, since each lookup enters an access log. */
function nameOf(account: Account, { who = "" }: Share): string {
  const [contract, party] = partsOf(account, who);
  return knownName(party, contract);
}

const whatOf = ({ ref, what, reason }: Share) =>
  [what ? t(`community.booked.${what}`) : ref, reason && reasonOf(reason)]
    .filter(Boolean)
    .join(" · ");

export function Steps({ account, ...props }: Props<Step> & { account: Account }) {
  const whose: ListColumn<Step> = {
    head: t("bank.entry.booked_for"),
    text: (step) => (step.who ? nameOf(account, step) : step.ref),
    cell: ({ ref, who }) => (who ? <Who account={account} who={who} /> : <bdi>{ref}</bdi>),
  };
  return <Rows {...props} first={whose} rest={[{ head: t("community.what"), text: whatOf }]} />;
}

export function Shares({ account, line }: { account: Account; line: Line }) {
  const { shares = [], share_count: count = shares.length } = line;
  return (
    <div>
      {shares.slice(0, SHARES_SHOWN).map((share) => (
        <div key={share.ref}>
          {share.who && <Who account={account} who={share.who} />} <small>{whatOf(share)}</small>{" "}
          {share.amount !== line.amount && money(share.amount)}
        </div>
      ))}
      {count > SHARES_SHOWN && t("bank.entry.further", { count: count - SHARES_SHOWN })}
    </div>
  );
}

export const sharesColumn = (account: Account): ListColumn<Line> => ({
  head: t("bank.entry.booked_for"),
  text: ({ shares = [] }) => shares.map((share) => nameOf(account, share)).join(", "),
  cell: (line) => <Shares {...{ account, line }} />,
});

/** The payments or orders of an assigned line, on each of which she can decide alone. */
export function paymentsOf(line: Line): Line[] {
  const byPayment = grouped(line.shares ?? [], ({ ref }) => /^.*#\d+/.exec(ref)?.[0]);
  if (byPayment.has(undefined) && byPayment.size === 1) return [line];
  return [...byPayment].map(([ref = `${line.ref}#f`, shares]) => {
    const amount = `${sumOf(shares.map((share) => new Amount(share.amount)))}`;
    return { ...line, ref, amount, shares, share_count: shares.length };
  });
}
