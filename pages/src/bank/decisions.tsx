/** What the manager decides about a bank entry: one that was not matched, or is booked wrongly. */
import "./entries.css";
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { Iban } from "../directory/iban";
import { Message, money, shortDay } from "../jobs/parts";
import { Choice, Field, Form } from "../shell/controls";
import * as format from "../shell/format";
import { Facts } from "../shell/layout";
import { gather, Loaded, useLoad } from "../shell/load";
import { visit } from "../shell/visit";
import { t, UserError } from "../shell/words";
import type { Account, Entry, Unmatched } from "./booking";
import type { Way } from "./contract";
import { PURPOSES, Who, WhoPicker } from "./who";

type Share = { who: string; amount: string };

export interface Decision {
  entry: Unmatched;
  /** A party, a bill, a purpose, an order or a batch. */
  to?: string;
  shares?: Share[];
  /** It is no duplicate. */
  isDistinct?: boolean;
  isLeftOut?: boolean;
}

export const isBooked = (entry: Entry): boolean => entry.who !== undefined;

/** The entries of these decisions that waited, and are to be booked. */
export const waitingIn = (decisions: Decision[]): Entry[] =>
  decisions.flatMap(({ entry, isLeftOut }) => (entry.why && !isLeftOut ? entry : []));

export function optionsOf(decisions: Decision[]): Record<string, string> {
  const lines = (of: (decision: Decision, ref: string) => string[] | string | false | undefined) =>
    decisions.flatMap((decision) => of(decision, decision.entry.ref) || []).join("\n");
  return {
    assign: lines(({ to }, ref) => to && `${ref}=${to}`),
    split: lines(({ shares }, ref) => shares?.map(({ who, amount }) => `${ref}=${who}:${amount}`)),
    skip: lines(({ entry, isLeftOut }, ref) => isLeftOut && !isBooked(entry) && ref),
    undo: lines(({ entry, isLeftOut }, ref) => isLeftOut && isBooked(entry) && ref),
    distinct: lines(({ isDistinct }, ref) => isDistinct && ref),
  };
}

export const likelyOf = ({ choices = [], likely = [] }: Unmatched): string[] => [
  ...new Set([...choices, ...likely]),
];

export function Why({ entry: { cause, why = "" } }: { entry: Unmatched }) {
  return (
    <span class="bank-why">
      <Message line={{ text: cause ?? why }} />
    </span>
  );
}

export function BookedFor({ account, entry }: { account: Account; entry: Entry }) {
  const shares = entry.shares ?? [entry];
  return (
    <div>
      {shares.map(({ ref, who = "", amount }) => (
        <div key={ref}>
          <Who account={account} who={who} /> {shares.length > 1 && money(amount)}
        </div>
      ))}
    </div>
  );
}

function EntryFacts({ account, entry }: { account: Account; entry: Unmatched }) {
  const items: [string, ComponentChildren][] = [
    [t("community.day"), shortDay(entry.day)],
    [t("community.amount"), money(entry.amount)],
    [t("bank.entry.party"), entry.name && <bdi translate={false}>{entry.name}</bdi>],
    ["IBAN", entry.iban && <Iban value={entry.iban} />],
    [t("bank.entry.text"), entry.text && <bdi translate={false}>{entry.text}</bdi>],
    [t("bank.entry.why"), entry.why && <Why entry={entry} />],
    [t("bank.entry.booked_for"), isBooked(entry) && <BookedFor {...{ account, entry }} />],
  ];
  return <Facts items={items.filter(([, value]) => value)} />;
}

interface SharesProps {
  account: Account;
  likely: string[];
  value: Share[];
  onValue(shares: Share[]): void;
}

function Shares({ account, likely, value, onValue }: SharesProps) {
  const edit = (index: number, change: Partial<Share>) =>
    onValue(value.map((share, at) => (at === index ? { ...share, ...change } : share)));
  return (
    <>
      {value.map((share, index) => (
        <div key={index} class="bank-share">
          <WhoPicker
            {...{ account, likely }}
            label={t("community.split.who", { number: index + 1 })}
            value={share.who}
            onValue={(who) => edit(index, { who })}
          />
          <Field
            label={t("community.split.amount", { number: index + 1 })}
            inputMode="decimal"
            value={share.amount}
            onValue={(amount) => edit(index, { amount })}
          />
        </div>
      ))}
      <p>
        <button type="button" onClick={() => onValue([...value, { who: "", amount: "" }])}>
          {t("bank.entry.share.add")}
        </button>
      </p>
    </>
  );
}

/** Throws UserError. */
export function typedShares(shares: Share[]): Share[] {
  const given = shares.filter(({ who, amount }) => who || amount);
  if (given.length === 0 || given.some(({ who, amount }) => !who || !amount)) {
    throw new UserError(t("community.split.incomplete"));
  }
  return given.map(({ who, amount }) => ({ who, amount: `${format.typedNumber(amount, 2)}` }));
}

function BatchChoice(props: { account: Account; value: string; onValue(batch: string): void }) {
  const { account, ...field } = props;
  type Batch = { batch: string; way: Way; due: string };
  const load = useLoad(() => gather(visit().ledger.rows<Batch>(account.of.name, "bank_batch")), []);
  const batches = (load.value ?? [])
    .filter(({ batch }) => !batch.includes("~")) // a further part of a large one
    .sort((a, b) => b.due.localeCompare(a.due))
    .map(({ batch, way, due }) => {
      return [batch, `${t(`community.way.${way}`)}, ${shortDay(due)} (${batch})`] as const;
    });
  const options = [["", t("community.choose")] as const, ...batches];
  return (
    <Loaded load={load}>
      {() => <Choice label={t("bank.entry.batch")} options={options} {...field} />}
    </Loaded>
  );
}

/** As [kind, text], the likeliest first. A kind that begins with "=" is what `to` gets. */
function kindsOf({ of, organiser }: Account, entry: Unmatched): [string, string][] {
  if (entry.duplicate_of) {
    return [
      ["", t("community.choose")],
      ["out", t("community.decide.same")],
      ["distinct", t("community.decide.distinct")],
      ["split", t("community.decide.split")],
    ];
  }
  const { return_of: returned, debit_of: debit } = entry;
  const when = (is: unknown, ...kind: [string, string]) => (is ? [kind] : []);
  return [
    // Whether it is that order is the question, so no answer is preset.
    ...when(returned || debit, "", t("community.choose")),
    ...when(returned, `=${returned}`, t("community.decide.return", { name: `${returned}` })),
    ...when(debit, `=${debit}`, t("bank.entry.kind.debit", { name: `${debit}` })),
    ["who", t(of.isByParty ? "bank.entry.kind.person" : "bank.entry.kind.bill")],
    ["split", t("community.decide.split")],
    ...PURPOSES.flatMap((one) => when(of.booksOwn, `=@${one}`, t(`community.own.${one}`))),
    ...when(organiser && !of.booksOwn, `=${organiser}`, t("bank.entry.kind.own")),
    ["batch", t("bank.entry.kind.batch")],
    ["out", t(isBooked(entry) ? "community.decide.undo" : "community.decide.skip")],
  ];
}

export function Decide(props: {
  account: Account;
  entry: Unmatched;
  run(decision: Decision): Promise<unknown> | undefined;
  /** Further buttons. */
  beside: ComponentChildren;
}) {
  const { account, entry } = props;
  const kinds = kindsOf(account, entry);
  const likely = likelyOf(entry);
  const [kind, setKind] = useState(kinds[0]?.[0] ?? "");
  const [who, setWho] = useState(likely.length === 1 ? `${likely[0]}` : "");
  const [batch, setBatch] = useState("");
  const [shares, setShares] = useState([0, 1].map(() => ({ who: "", amount: "" })));
  const isFinal = kind === "out" && !isBooked(entry); // it needs no signature
  function decision(): Decision {
    const isDistinct = Boolean(entry.duplicate_of);
    if (kind === "out") return { entry, isLeftOut: true };
    if (kind === "split") return { entry, isDistinct, shares: typedShares(shares) };
    if (kind === "distinct") return { entry, isDistinct, to: who };
    const to = { who, batch }[kind] ?? kind.slice(1);
    if (to === "") throw new UserError(t("bank.entry.incomplete"));
    return { entry, to };
  }
  return (
    <div class="bank-decision">
      <EntryFacts account={account} entry={entry} />
      <Form
        label={t(isFinal ? "bank.entry.leave_out" : "bank.entry.preview")}
        run={async () => props.run(decision())}
        beside={props.beside}
      >
        <Choice label={t("bank.entry.kind")} options={kinds} value={kind} onValue={setKind} />
        {(kind === "who" || kind === "distinct") && (
          <WhoPicker
            {...{ account, likely }}
            label={t("bank.entry.for")}
            value={who}
            onValue={setWho}
          />
        )}
        {kind === "split" && <Shares {...{ account, likely }} value={shares} onValue={setShares} />}
        {kind === "batch" && <BatchChoice account={account} value={batch} onValue={setBatch} />}
        {isFinal && <p class="hint">{t("bank.entry.leave_out.hint")}</p>}
      </Form>
    </div>
  );
}
