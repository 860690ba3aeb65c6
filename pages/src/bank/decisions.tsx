/** What the manager decides about a line: one that waits, or is assigned wrongly. */
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { money, shortDay } from "../jobs/parts";
import type { Options } from "../jobs/questions";
import { Choice, Field, Form } from "../shell/controls";
import * as format from "../shell/format";
import { Card, Facts } from "../shell/layout";
import { gather, Loaded, useLoad } from "../shell/load";
import { visit } from "../shell/visit";
import { t, UserError } from "../shell/words";
import type { Account } from "./booking";
import type { Way } from "./contract";
import { Payer, Shares, Suggestion, Why } from "./lines";
import type { Line } from "./report";
import { PURPOSES, WhoPicker } from "./who";

type Part = { who: string; amount: string };

/** `option` is that of `bank import`. */
export type Decision = { line: Line } & (
  | { option: "assign"; to: string }
  | { option: "split"; parts: Part[] }
  | { option: "skip" | "undo" }
);

function valuesOf(decision: Decision): string[] {
  const { ref } = decision.line;
  if (decision.option === "assign") return [`${ref}=${decision.to}`];
  if (decision.option !== "split") return [ref];
  return decision.parts.map(({ who, amount }) => `${ref}=${who}:${amount}`);
}

export function optionsOf(decisions: Decision[], skipsGap: boolean): Options {
  const values: Record<Decision["option"], string[]> = {
    assign: [],
    split: [],
    undo: [],
    skip: [],
  };
  if (skipsGap) values.skip.push("gap");
  for (const decision of decisions) values[decision.option].push(...valuesOf(decision));
  return Object.fromEntries(Object.entries(values).map(([name, all]) => [name, all.join("\n")]));
}

function LineFacts({ account, line }: { account: Account; line: Line }) {
  const items: [string, ComponentChildren][] = [
    [t("community.day"), shortDay(line.day)],
    [t("community.amount"), money(line.amount)],
    [t("bank.entry.party"), <Payer key="payer" line={line} />],
    [t("bank.file"), line.file],
    [t("bank.entry.why"), line.why && <Why {...{ account, line }} />],
    [t("bank.entry.suggestion"), line.suggestion && <Suggestion {...{ account, line }} />],
    [t("bank.entry.booked_for"), line.shares && <Shares {...{ account, line }} />],
  ];
  return <Facts items={items.filter(([, value]) => value)} />;
}

interface SplitProps {
  account: Account;
  likely: string[];
  value: Part[];
  onValue(shares: Part[]): void;
}

function SplitFields({ account, likely, value, onValue }: SplitProps) {
  const edit = (index: number, change: Partial<Part>) =>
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
export function typedShares(shares: Part[]): Part[] {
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

/** As [kind, text]. A kind that begins with "=" is whom the line is assigned to. */
function kindsOf({ of, organiser }: Account): [string, string][] {
  const when = (is: unknown, ...kind: [string, string]) => (is ? [kind] : []);
  return [
    ["who", t(of.isByParty ? "bank.entry.kind.person" : "bank.entry.kind.bill")],
    ["split", t("community.decide.split")],
    ...PURPOSES.flatMap((one) => when(of.booksOwn, `=@${one}`, t(`community.own.${one}`))),
    ...when(organiser && !of.booksOwn, `=${organiser}`, t("bank.entry.kind.own")),
    ["order", t("bank.entry.kind.order")],
    ["batch", t("bank.entry.kind.batch")],
    ["skip", t("community.decide.skip")],
  ];
}

/** It replaces the lists, and with them the button that was pressed. */
export function Decide(props: {
  account: Account;
  line: Line;
  onDecision(decision: Decision): void;
  onCancel(): void;
}) {
  const { account, line } = props;
  const { suggestion = "", likely = [] } = line;
  const box = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => box.current?.querySelector("select")?.focus(), []);
  const [kind, setKind] = useState("who");
  const [who, setWho] = useState(likely.includes(suggestion) ? suggestion : "");
  const [order, setOrder] = useState(likely.includes(suggestion) ? "" : suggestion);
  const [batch, setBatch] = useState("");
  const [parts, setParts] = useState([0, 1].map(() => ({ who: "", amount: "" })));
  function decision(): Decision {
    if (kind === "skip") return { line, option: kind };
    if (kind === "split") return { line, option: kind, parts: typedShares(parts) };
    const to = { who, order: order.trim(), batch }[kind] ?? kind.slice(1);
    if (to === "") throw new UserError(t("bank.entry.incomplete"));
    return { line, option: "assign", to };
  }
  const cancel = (
    <button type="button" onClick={props.onCancel}>
      {t("bank.entry.later")}
    </button>
  );
  const picking = { account, likely };
  return (
    <Card title={t("bank.entry.title")}>
      <div ref={box} class="bank-decision">
        <LineFacts account={account} line={line} />
        <Form
          label={t("bank.entry.preview")}
          run={async () => props.onDecision(decision())}
          beside={cancel}
        >
          <Choice
            label={t("bank.entry.kind")}
            options={kindsOf(account)}
            value={kind}
            onValue={setKind}
          />
          {kind === "who" && (
            <WhoPicker {...picking} label={t("bank.entry.for")} value={who} onValue={setWho} />
          )}
          {kind === "split" && <SplitFields {...picking} value={parts} onValue={setParts} />}
          {kind === "order" && (
            <Field
              label={t("bank.entry.order")}
              hint={t("bank.entry.order.hint")}
              value={order}
              onValue={setOrder}
            />
          )}
          {kind === "batch" && <BatchChoice account={account} value={batch} onValue={setBatch} />}
        </Form>
      </div>
    </Card>
  );
}
