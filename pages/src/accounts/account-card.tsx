/** One bank account with its state, and the buttons that confirm or dispute it. */
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { Iban } from "../directory/iban";
import { REGISTRY } from "../directory/registry";
import { Confirm, useConfirmation } from "../outbox/confirm";
import { subjectOf } from "../outbox/subject";
import * as format from "../shell/format";
import { Card, Facts, Notice } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { Name } from "../shell/names";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { type Account, accountOf, type Details, type List } from "./accounts";

const TONES = { disputed: "bad", waiting: "warn", unconfirmed: "warn", payable: "good" } as const;

interface Props {
  account: Account;
  onAnswered(): void;
}

function Answer({
  account,
  event,
  onAnswered,
}: Props & { event: "confirm" | "dispute" | "withdraw" }) {
  const { list_of } = account.list;
  const owner = (event === "withdraw" && account.disputedWith) || account.list.owner;
  const { who, iban } = account.entry;
  const args = { owner, list_of, who, ...(event === "confirm" && { iban }) };
  const confirmation = useConfirmation({
    subject: subjectOf({ contract: REGISTRY, event }, args),
    sign: (notAfter) => visit().ledger.prepare(REGISTRY, event, args, { notAfter }),
    onDone: ({ accepted }) => accepted && onAnswered(),
  });
  return (
    <Confirm of={confirmation} label={t(`accounts.${event}`)} secondary={event !== "confirm"} />
  );
}

function factsOf({ list, entry, details }: Account) {
  const [iban, bic, holder, mandate] = details?.proof?.values ?? [];
  const previous = details?.old_iban;
  const facts: [string, ComponentChildren][] = [
    ["IBAN", iban && <Iban key="iban" value={iban} />],
    ["BIC", bic],
    [t("directory.field.holder"), holder],
    [t("directory.field.mandate"), mandate],
    [t("accounts.previous"), previous && previous !== iban && <Iban key="old" value={previous} />],
    [t("accounts.entered"), format.time(entry.changed)],
    [t("accounts.owner"), <Name key="owner" contract={list.list_of} party={list.owner} />],
  ];
  return facts.filter(([, value]) => value);
}

function Status({ isAnswered, ...props }: Props & { isAnswered: boolean }) {
  const { list, entry, state, details, disputedWith } = props.account;
  const mayAnswer = list.owner !== visit().party;
  // Only the checker ends the wait. Others confirm an account that is in use, or end their dispute.
  const confirmsChange =
    entry.payable && (list.checker === visit().party || state === "unconfirmed");
  // The owner of the list can dispute nothing, and corrects an account herself.
  const isForOwner = !mayAnswer && (state === "waiting" || state === "disputed");
  const word = isForOwner ? (`details.${state}` as const) : (`accounts.state.${state}` as const);
  return (
    <>
      <Notice tone={TONES[state]} focus={isAnswered}>
        {t(word, { time: format.time(entry.payable ?? entry.changed) })}
      </Notice>
      <Facts items={factsOf(props.account)} />
      {!details && <Notice tone="warn">{t("accounts.unverified")}</Notice>}
      {mayAnswer && details && (confirmsChange || disputedWith === list.owner) && (
        <Answer {...props} event="confirm" />
      )}
      {mayAnswer && <Answer {...props} event={disputedWith ? "withdraw" : "dispute"} />}
    </>
  );
}

export function AccountCard(props: { list: List; who: string; details: Details | undefined }) {
  const { list, who, details } = props;
  const [answers, setAnswers] = useState(0);
  const load = useLoad(() => accountOf(list, who, details), [answers]);
  function onAnswered(): void {
    setAnswers(answers + 1);
  }
  const person = who === visit().party ? "" : `${details?.name || who} · `;
  return (
    <Card title={person + list.title()}>
      <Loaded load={load}>
        {(account) => account && <Status {...{ account, onAnswered }} isAnswered={answers > 0} />}
      </Loaded>
    </Card>
  );
}
