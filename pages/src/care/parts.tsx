/** What the screens of care share. */
import { Amount } from "concordat";
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { Form, type FormProps } from "../forms/form";
import { type Told, written } from "../forms/told";
import { href } from "../shell/address";
import { BackLink } from "../shell/back";
import * as format from "../shell/format";
import { Badge, Card, Facts, Page, type Tone } from "../shell/layout";
import { Loaded, useLive, useLoad } from "../shell/load";
import { contractLabel } from "../shell/presentation";
import { reasonOf } from "../shell/problem";
import { t, type Word } from "../shell/words";
import { choiceOf, titleOf } from "../values/labels";
import { scheme } from "./contracts";
import { period } from "./durations";
import {
  type Budget,
  type Decision,
  isOpen,
  type Reason,
  type Standing,
  type Status,
  sum,
  waiting,
} from "./rows";

export interface Screen {
  standing: Standing;
  /** What follows the screen's own name in the address. */
  path: string[];
}

/** Asks once: a screen is recreated for each address. */
export function Asked<T>(props: { ask(): Promise<T>; children(value: T): ComponentChildren }) {
  return <Loaded load={useLoad(props.ask, [])}>{props.children}</Loaded>;
}

/** For what is only shown: it follows the ledger. */
export function Live<T>(props: { ask(): Promise<T>; children(value: T): ComponentChildren }) {
  return <Loaded load={useLive(() => props.ask(), [])}>{props.children}</Loaded>;
}

export function Go(props: { to: (string | bigint)[]; text: string; primary?: boolean }) {
  return (
    <a class={props.primary ? "button primary" : "button"} href={href("care", ...props.to)}>
      {props.text}
    </a>
  );
}

export const careName = (care: string) => choiceOf(scheme().care, "care", care);
export const budgetName = ({ law, from, before }: Budget) =>
  `${contractLabel(scheme().care, `law.${law}`) ?? law}, ${period(from, before)}`;

export function hourlyRate({ count, decimals }: Amount): string {
  return t("care.terms.rate", {
    amount: format.amount(new Amount(count, decimals, scheme().currency)),
  });
}

/** A screen with one form; `ask` gives what the form needs to know. */
export function Doing(props: {
  contract: string;
  event: string;
  /** Default: that of the event. */
  title?: string;
  lead?: Word;
  back: string[];
  ask(): Promise<Partial<FormProps> & { above?: ComponentChildren }>;
}) {
  const { contract, event, lead, title = titleOf({ contract, event }) } = props;
  const [isDone, setDone] = useState(false); // then what was asked before is out of date
  return (
    <Page title={title} lead={lead && !isDone ? t(lead) : undefined}>
      <Asked ask={props.ask}>
        {({ above, ...form }) => (
          <>
            {!isDone && above}
            <Card>
              <Form
                contract={contract}
                event={event}
                name={location.hash}
                tell={tell}
                {...form}
                onDone={(done, args) => {
                  setDone(true);
                  form.onDone?.(done, args);
                }}
              />
            </Card>
          </>
        )}
      </Asked>
      <div class="buttons">
        <BackLink href={href("care", ...props.back)} />
      </div>
    </Page>
  );
}

export const TONES: Record<Status, Tone> = {
  approved: "good",
  revised: "good",
  approved_cut: "warn",
  upheld: "warn",
  held: "info",
  objected: "info",
  withdrawn: "info",
  rejected: "bad",
};

export function StatusBadge({ status }: { status: Status }) {
  return <Badge tone={TONES[status]}>{t(`care.status.${status}`)}</Badge>;
}

/** `isRestated`: a correction has replaced the hours and rates that were filed. */
export function Amounts({ decision, isRestated }: { decision: Decision; isRestated?: boolean }) {
  const { claimed, paid, own } = decision;
  const parts: [Word, Amount][] = [
    ["care.own", own],
    ["care.waiting", waiting(decision)],
    ["care.unpaid", claimed.subtract(paid).subtract(own).subtract(waiting(decision))],
  ];
  const all: [Word, Amount][] = [
    [isRestated ? "care.claimed.corrected" : "care.claimed", claimed],
    ["care.paid", paid],
    ...parts.filter(([, amount]) => amount.count !== 0n),
  ];
  return (
    <div class="amounts">
      <Facts items={all.map(([name, amount]) => [t(name), format.amount(amount)])} />
    </div>
  );
}

/** No claim of the same agreement has these days. */
export const PAID_ELSEWHERE = [
  "R05 days of this period were paid before the budget came here",
  "R05 this care is claimed under another agreement",
];

/** The general explanation of their code would mislead. */
const SELF_EXPLAINING = [
  ...PAID_ELSEWHERE,
  "R01 received before it was handed over, or on a day to come",
  "R01 received before the last day of care",
  "R15 not an officer of this budget's funder",
  "EXCLUDED_PERSON an officer of another funder",
  "EXCLUDED_PERSON has entered this claim",
];

/** R01 to R22, and the few refusals that the contract names by a word. */
export function codeOf(text: string): string | undefined {
  if (SELF_EXPLAINING.includes(text)) return undefined;
  const [code] = text.split(" ");
  return contractLabel(scheme().care, `code.${code}`) ? code : undefined;
}

export function Code(props: { code: string; cost?: string; cure?: boolean }) {
  const [why, cure] = ["code", "cure"].map((kind) =>
    contractLabel(scheme().care, `${kind}.${props.code}`),
  );
  return (
    <div class="code" data-code={props.code}>
      <p>
        <span>{why}</span>
        <strong>{props.cost}</strong>
      </p>
      {props.cure && cure && <p class="cure">{cure}</p>}
    </div>
  );
}

/** `children`: the officers' own words. */
export function Reasons(props: {
  decision: Decision;
  reasons: Reason[];
  cure?: boolean;
  /** An officer has entered the claim, which is what R21 then means. */
  isPaper?: boolean;
  children?: ComponentChildren;
}) {
  const { decision, cure } = props;
  const reasons = props.reasons.map((one) =>
    props.isPaper && one.code === "R21" ? { ...one, code: "PAPER" } : one,
  );
  // The contract books what a review leaves unpaid under the code that held it. The real reason is
  // the officers' decision, or a rate that was lowered meanwhile.
  const refused = sum(reasons.filter(({ hold }) => hold).map(({ amount }) => amount));
  const isReviewed = !isOpen(decision) || refused.count > 0n;
  const past = reasons.filter(({ hold }) => hold && isReviewed);
  return (
    <>
      {reasons
        .filter((one) => !past.includes(one))
        .map(({ code, hold, amount }) => (
          <Code
            key={code}
            code={code}
            cost={hold ? undefined : format.amount(amount)}
            cure={cure}
          />
        ))}
      {refused.count > 0n && (
        <div class="code">
          <p>
            <span>{t("care.review.refused")}</span>
            <strong>{format.amount(refused)}</strong>
          </p>
        </div>
      )}
      {props.children}
      {past.length > 0 && (
        <details>
          <summary>{t("care.review.why")}</summary>
          {past.map(({ code }) => (
            <Code key={code} code={code} />
          ))}
        </details>
      )}
    </>
  );
}

/** A refusal by its code, or the claim as the event leaves it. */
export function tell(told: Told): ComponentChildren {
  const code = told.end === "rejected" && codeOf(told.text);
  if (code) {
    return (
      <>
        <Code code={code} cure />
        <p class="hint">{t("forms.why", { text: reasonOf(told.contract, told.text) })}</p>
      </>
    );
  }
  const [{ row, keys } = { row: undefined, keys: [] }] = written(told, "claim");
  if (row === undefined) return undefined;
  const euros = (text: unknown) => new Amount(`${text}`);
  if (told.action === "propose") {
    const pay = euros(row.pay);
    const [word, amount] =
      pay.count < 0n
        ? (["care.proposed.excess", pay.negate()] as const)
        : (["care.proposed.pay", pay] as const);
    return <p>{t(word, { amount: format.amount(amount) })}</p>;
  }
  const decision: Decision = {
    status: row.status as Status,
    claimed: euros(row.claimed),
    taken: euros(row.taken),
    paid: euros(row.paid),
    own: euros(row.own),
  };
  const reasons = written(told, "reason").map(({ keys: [, name], row: { amount, hold } }) => ({
    code: `${name}`,
    amount: euros(amount),
    hold: hold === true,
  }));
  const [entry] = told.action === "submit" ? written(told, "paper") : [];
  const aside = (told.emitted.objected as { aside?: string } | undefined)?.aside;
  return (
    <>
      {/* The review of a new claim has its own heading. */}
      {told.dry && told.action !== "submit" && <p>{t("care.forecast.state")}</p>}
      <p>
        <StatusBadge status={decision.status} />
      </p>
      {aside && euros(aside).count > 0n && (
        <p>{t("care.object.aside", { amount: format.amount(euros(aside)) })}</p>
      )}
      {entry?.row.estate === true && <p>{t("care.entry.estate")}</p>}
      <Amounts decision={decision} />
      <Reasons
        decision={decision}
        reasons={reasons}
        cure={told.action === "submit" && decision.status === "rejected"}
        isPaper={entry !== undefined}
      />
      {entry && decision.status === "held" && (
        <p>
          {row.pay === undefined
            ? t("care.entry.review")
            : t("care.entry.next", { amount: format.amount(euros(row.pay)) })}
        </p>
      )}
      {!told.dry && told.action !== "confirm" && (
        <p>
          <a href={href("care", "claim", `${keys[0]}`)}>{t("care.read")}</a>
        </p>
      )}
    </>
  );
}
