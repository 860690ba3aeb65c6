/** The manager's steps of a month. All but the sending of bills are read from the ledger. */
import type { Amount } from "concordat";
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { monthsOfPeriod } from "../my/periods";
import { href } from "../shell/address";
import * as format from "../shell/format";
import { Badge, Card } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { site } from "../shell/site";
import { visit } from "../shell/visit";
import { browserStorage } from "../shell/web-storage";
import { t } from "../shell/words";
import { todayIn } from "./calendar";
import { balancesOf, type Community, rowsOf, total } from "./contract";

const TONES = { done: "good", open: "warn", later: "info" } as const;
type Status = keyof typeof TONES;
type Issued = { who?: string; payer?: string; due: string };

/** What the parties that were billed in the period owe today. */
async function debtsOf(of: Community, period: string) {
  const first = [`${monthsOfPeriod(period)[0]}-01`];
  const [own, sales, orders, reminders] = await Promise.all([
    rowsOf<Issued>(of, "document", first),
    of.hasKeys ? rowsOf<Issued>(of, "sale_document", first) : [],
    rowsOf<{ who: string; amount: Amount }>(of, "bank_asked"),
    rowsOf<{ who: string; pay_by: string }>(of, "reminder"),
  ]);
  const today = todayIn(of);
  const documents = [...own, ...sales].sort((a, b) => a.due.localeCompare(b.due));
  const dueBy = new Map(documents.map((one) => [`${one.who ?? one.payer}`, one.due]));
  const asked = new Map(orders.map(({ who, amount }) => [who, amount]));
  const reminded = new Set(reminders.filter((one) => one.pay_by >= today).map(({ who }) => who));
  const balances = await balancesOf(visit().ledger, of.name, "wallet", [...dueBy.keys()]);
  const debts = [...dueBy]
    .map(([who, due], at) => ({
      who,
      due,
      open: (balances[at] as Amount).add(asked.get(who) ?? "0 EUR").negate(),
    }))
    .filter(({ open }) => open.count > 0n);
  const sum = (some: typeof debts) =>
    total(
      some.map(({ open }) => open),
      "EUR",
      2,
    );
  return {
    documents: documents.length,
    unordered: sum(debts),
    ordered: total(
      orders.filter(({ who }) => dueBy.has(who)).map(({ amount }) => amount),
      "EUR",
      2,
    ),
    overdue: sum(debts.filter(({ who, due }) => due < today && !reminded.has(who))),
  };
}

function Step(props: {
  name: "readings" | "close" | "send" | "collect" | "book" | "remind";
  status: Status;
  /** An address, or the heading of a card on this page. */
  target: string;
  children?: ComponentChildren;
}) {
  const { name, status, target } = props;
  const isAddress = target.startsWith("#");
  function reveal(event: Event): void {
    event.preventDefault();
    const heading = [...document.querySelectorAll("h2")].find((one) => one.textContent === target);
    heading?.setAttribute("tabindex", "-1");
    heading?.focus();
  }
  const label = t(`community.step.${name}`);
  return (
    <li>
      <div>
        {status === "later" ? (
          <span>{label}</span>
        ) : (
          <a href={isAddress ? target : location.hash} onClick={isAddress ? undefined : reveal}>
            {label}
          </a>
        )}
        <Badge tone={TONES[status]}>{t(`community.step.${status}`)}</Badge>
      </div>
      <div class="hint">{props.children}</div>
    </li>
  );
}

/** Per ledger, or a rehearsal's mark would show on the real ledger at the same address. */
function sentItem(of: Community, period: string): string {
  const withoutLedger = `community.sent/${of.name}/${period}`;
  const item = `${withoutLedger}/${site().profile.ledger_id}`;
  const stored = browserStorage.getItem(withoutLedger); // by release 0.4
  if (stored !== null) {
    browserStorage.setItem(item, stored);
    browserStorage.removeItem(withoutLedger);
  }
  return item;
}

/** A correction adds documents, which have to be sent too. */
function Sending({ name, documents }: { name: string; documents: number }) {
  const [sent, setSent] = useState(Number(browserStorage.getItem(name)));
  function mark(count: number): void {
    browserStorage.setItem(name, `${count}`);
    setSent(count);
  }
  if (documents === 0) return <Step name="send" status="later" target="" />;
  const isSent = sent === documents;
  return (
    <Step name="send" status={isSent ? "done" : "open"} target={t("community.bills")}>
      <label class="hint">
        <input type="checkbox" checked={isSent} onChange={() => mark(isSent ? 0 : documents)} />
        {t("community.step.sent")}
      </label>
    </Step>
  );
}

export function Checklist(props: {
  of: Community;
  period: string;
  /** Undefined without any reading. */
  missing: number | undefined;
  closing: Status;
  /** Changes when the manager has recorded something. */
  version: object;
}) {
  const { of, period, missing, closing } = props;
  const load = useLoad(() => debtsOf(of, period), [period, props.version]);
  const bank = href("bank", of.name);
  function show({ documents, unordered, ordered, overdue }: Awaited<ReturnType<typeof debtsOf>>) {
    const isPaid = documents > 0 && unordered.count + ordered.count === 0n;
    const owing = (
      name: "collect" | "book" | "remind",
      sum: Amount,
      isDone: boolean,
      target: string,
    ) => (
      <Step
        name={name}
        status={sum.count > 0n ? "open" : isDone ? "done" : "later"}
        target={target}
      >
        {sum.count > 0n && t(`community.step.${name}.sum`, { sum: format.amount(sum) })}
      </Step>
    );
    return (
      <ol class="community-steps">
        <Step
          name="readings"
          status={missing === 0 ? "done" : "open"}
          target={href("community", of.name, "import")}
        >
          {!!missing && t("community.step.missing", { number: format.number(missing) })}
        </Step>
        <Step name="close" status={closing} target={t("community.closing")} />
        <Sending name={sentItem(of, period)} documents={documents} />
        {owing("collect", unordered, documents > 0, bank)}
        {owing("book", ordered, isPaid, bank)}
        {owing("remind", overdue, isPaid, t("community.afterwards"))}
      </ol>
    );
  }
  return (
    <Card title={t("community.steps")}>
      <Loaded load={load}>{show}</Loaded>
    </Card>
  );
}
