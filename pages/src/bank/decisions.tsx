/** What the manager decides about a bank entry that was not matched. */

import { Message, money, shortDay, withName } from "../jobs/parts";
import { Choice, Field } from "../shell/controls";
import * as format from "../shell/format";
import { t, UserError } from "../shell/words";

export interface Unmatched {
  ref: string;
  day: string;
  amount: string;
  name: string;
  iban: string;
  text: string;
  why: string;
  /** `why` without its advice for the command line. */
  cause?: string;
  /** The direct debit order that the entry may carry out. */
  debit_of?: string;
  duplicate_of?: string | null;
  /** The order or batch that the entry may return. */
  return_of?: string;
  /** Two parties, of different contracts, that the entry fits. */
  choices?: string[];
  /** By a decision, so `why` no longer applies. */
  isSettled?: boolean;
  /** It was reopened for a correction, so it is taken out instead of skipped. */
  isBooked?: boolean;
}

/** A party, an order, a batch, SKIP, DISTINCT, UNDO, or SPLIT with a line "PARTY AMOUNT" for each share. */
type Decision = string;
/** By an entry's reference. */
export type Decisions = Record<string, Decision>;
type Share = { who: string; amount: string };

export const [SKIP, DISTINCT, SPLIT, UNDO] = [" ", " distinct", " split", " undo"];

const PURPOSES = ["funding", "treasury", "fees"] as const;
export const OWN_MONEY = PURPOSES.map((purpose) => `@${purpose}`);

/** Names WHO or CONTRACT/WHO, where WHO may be one of OWN_MONEY. */
export function labelOf(who: string, contracts: string[]): string {
  const contract = contracts.find((name) => who.startsWith(`${name}/`));
  if (contract) return `${labelOf(who.slice(contract.length + 1), [])} · ${contract}`;
  const purpose = PURPOSES.find((one) => who === `@${one}`);
  return purpose ? t(`community.own.${purpose}`) : withName(who);
}

function sharesOf(decision: Decision): Share[] {
  return [...decision.matchAll(/\n(\S*) (.*)/g)].map(([, who = "", amount = ""]) => ({
    who,
    amount,
  }));
}

function splitOptions(ref: string, decision: Decision): string[] {
  return sharesOf(decision)
    .filter(({ who, amount }) => who || amount)
    .map(({ who, amount }) => {
      if (!who || !amount) throw new UserError(t("community.split.incomplete"));
      return `${ref}=${who}:${format.typedNumber(amount, 2)}`;
    });
}

/** `distinct`: entries that were declared second payments and then assigned. Throws UserError. */
export function optionsOf(decisions: Decisions, distinct: string[]): Record<string, string> {
  const all = Object.entries(decisions);
  const refs = (decision: Decision) => all.flatMap(([ref, to]) => (to === decision ? ref : []));
  return {
    assign: all.flatMap(([ref, to]) => (/^\S/.test(to) ? `${ref}=${to}` : [])).join("\n"),
    split: all.flatMap(([ref, to]) => splitOptions(ref, to)).join("\n"),
    skip: refs(SKIP).join("\n"),
    undo: refs(UNDO).join("\n"),
    distinct: [...refs(DISTINCT), ...distinct.filter((ref) => decisions[ref]?.trim())].join("\n"),
  };
}

interface Props {
  parties: string[];
  contracts: string[];
  value: Decision;
  onValue(decision: Decision): void;
}

/** There is always an empty row for one more share. */
function Shares({ parties, contracts, value, onValue }: Props) {
  const shares = sharesOf(value);
  while (shares.length < 2 || shares.at(-1)?.who) shares.push({ who: "", amount: "" });
  function edit(index: number, change: Partial<Share>): void {
    const edited = shares.map((share, at) => (at === index ? { ...share, ...change } : share));
    onValue([SPLIT, ...edited.map(({ who, amount }) => `${who} ${amount}`)].join("\n"));
  }
  const names = parties.map((party) => [party, labelOf(party, contracts)] as const);
  return (
    <>
      {shares.map((share, index) => (
        <div key={index} class="community-pairs">
          <Choice
            label={t("community.split.who", { number: index + 1 })}
            options={[["", t("community.choose")], ...names]}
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
    </>
  );
}

export function Decide(props: Props & { entry: Unmatched; batches: string[] }) {
  const { ref, day, amount, name, iban, text, why, cause, duplicate_of: twin } = props.entry;
  const order = props.entry.return_of;
  const [choice = ""] = props.value.split("\n");
  const suggested = props.entry.debit_of ? [props.entry.debit_of] : (props.entry.choices ?? []);
  const batches = props.batches.filter((batch) => batch !== order);
  const choices = [
    ["", t("community.decide.later")],
    props.entry.isBooked
      ? ([UNDO, t("community.decide.undo")] as const)
      : ([SKIP, t(twin ? "community.decide.same" : "community.decide.skip")] as const),
    ...(twin || choice === DISTINCT ? [[DISTINCT, t("community.decide.distinct")] as const] : []),
    ...(order ? [[order, t("community.decide.return", { name: order })] as const] : []),
    [SPLIT, t("community.decide.split")],
    ...[...new Set([...suggested, ...props.parties, ...batches])].map(
      (one) => [one, t("community.decide.for", { name: labelOf(one, props.contracts) })] as const,
    ),
  ] as const;
  return (
    <div>
      <Choice
        label={`${shortDay(day)}, ${money(amount)}`}
        hint={[name, iban, text, ref].filter(Boolean).join(" · ")}
        options={choices}
        value={choice}
        onValue={props.onValue}
      />
      <p class="hint community-why">
        {!props.entry.isSettled && <Message line={{ text: cause ?? why }} />}
      </p>
      {choice === SPLIT && <Shares {...props} />}
    </div>
  );
}
