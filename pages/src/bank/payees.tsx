/** Whom an order is for, her account, and why somebody is left out. */
import { groupedIban, Iban } from "../directory/iban";
import { Lines, Message, Said } from "../jobs/parts";
import { href } from "../shell/address";
import type { Finding } from "../shell/findings";
import * as format from "../shell/format";
import { Badge, type Tone } from "../shell/layout";
import { useLoad } from "../shell/load";
import { useNames } from "../shell/names";
import { isWord, t } from "../shell/words";
import { reasonOf } from "../values/return-reason";
import type { Bank } from "./contract";
import { billOf } from "./who";

export interface Payee {
  iban?: string;
  previous_iban?: string;
  /** The list's, if the issued file has another. */
  current_iban?: string;
  shared_with?: string[];
}

export interface Obstacle {
  who: string;
  name?: string;
  cause?: string;
  why: string;
  payable?: string;
  return_code?: string;
}

/** Her name as a link, and a bill's number. `name` serves if the list is not stored. */
export function Holder(props: { of: Bank; who: string; holder?: string; name?: string }) {
  const { of, who, name } = props;
  const given = props.holder ?? (of.isByParty ? who : undefined);
  const found = useLoad(async () => given ?? (await billOf(of, who))?.payer, [who]).value;
  const nameOf = useNames(of.name);
  const party = given ?? found;
  const listed = party && nameOf(party);
  return (
    <span class="bank-who" translate={false}>
      {party ? <a href={href("person", party)}>{(listed === party && name) || listed}</a> : name}{" "}
      {!of.isByParty && <small>{who}</small>}
    </span>
  );
}

interface Named {
  of: Pick<Bank, "name">;
  lines: Finding[];
}

/** The command's warnings name parties. `names` serves if the list is not stored. */
export function useNaming(of: Named["of"], names?: Map<string, string>) {
  const listedName = useNames(of.name);
  function nameOf(party: string): string {
    const known = /^[a-z]/.test(party) ? listedName(party) : party;
    return known === party ? (names?.get(party) ?? party) : known;
  }
  const named = (text: string) => text.replace(/[\w-]+(?:[.:][\w-]+)+|\bp-\w+/g, nameOf);
  return ({ findings }: { findings: Finding[] }): Finding[] =>
    findings.map((one) => ({
      ...one,
      text: named(one.text),
      arguments: one.arguments?.map(named),
    }));
}

export function NamedLines(props: Named) {
  return <Lines lines={useNaming(props.of)({ findings: props.lines })} />;
}

export function NamedSaid(props: Named & { tone: Tone; title: string }) {
  return <Said {...props} lines={useNaming(props.of)({ findings: props.lines })} />;
}

export function PayeeAccount(props: Payee & { of: Bank }) {
  const { iban = "", previous_iban, current_iban, shared_with } = props;
  const nameOf = useNames(props.of.name);
  const warnings = [
    previous_iban && t("bank.previous", { iban: groupedIban(previous_iban) }),
    current_iban && t("bank.current", { iban: groupedIban(current_iban) }),
    shared_with && t("bank.shared", { names: format.list(shared_with.map(nameOf)) }),
  ];
  return (
    <div>
      <Iban value={iban} />
      {warnings.filter(Boolean).map((text) => (
        <div key={text}>
          <Badge tone="warn">{t("bank.check")}</Badge> {text}
        </div>
      ))}
    </div>
  );
}

export function Reason({ cause, why, payable, return_code = "" }: Obstacle) {
  const word = `bank.cause.${cause}`;
  if (!isWord(word)) return <Message line={{ text: why }} />;
  return (
    <span>
      {t(word, { reason: reasonOf(return_code || undefined) })}{" "}
      {payable &&
        t(cause === "later" ? "bank.announced" : "bank.payable", { day: format.day(payable) })}
    </span>
  );
}
