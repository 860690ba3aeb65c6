/** Shows what a timesheet or claim would do, and signs it. */

import type { Done, Signer } from "concordat";
import type { ComponentChildren } from "preact";
import type { Values } from "../forms/draft";
import { type Told, toldOf, written } from "../forms/told";
import { prepare, prepareUnsigned, trial } from "../forms/trial";
import { requireUnchanged } from "../forms/unchanged";
import { Confirm, useConfirmation } from "../outbox/confirm";
import { Heading, Onward, Reference, toldAfter } from "../outbox/outcome";
import { subjectOf } from "../outbox/subject";
import { useBackToForm } from "../shell/back";
import type { DraftVersion } from "../shell/drafts";
import * as format from "../shell/format";
import { Notice, type Tone } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { firstFailure, reasonOf } from "../shell/problem";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { scheme } from "./contracts";
import { ReportLink } from "./corrected";
import { overlap } from "./months";
import { Asked, Go, PAID_ELSEWHERE, TONES, tell } from "./parts";
import { type Claim, claimsOf, isAlive, isDecided, type Status } from "./rows";

/** One event of the request. A month that two budgets pay has two, named after them. */
interface Part {
  name?: string;
  args: Values;
}

interface Props {
  event: "hand_over" | "submit";
  parts: Part[];
  draft?: DraftVersion;
  onChange(): void;
  /** The browser's Back calls `onChange` too. */
  hasForm?: boolean;
  /** Further buttons. */
  children?: ComponentChildren;
}

/** Which texts apply: an officer who enters a paper claim approves nothing. */
const kindOf = ({ event, parts }: Props) => (parts[0]?.args.received ? "paper" : event);

/** The ledger accepts a claim of which it pays nothing, as a decision that is open to objection. */
function toneOf(told: Told): Tone {
  const status = written(told, "claim")[0]?.row.status as Status | undefined;
  return told.end === "accepted" ? TONES[status ?? "approved"] : "bad";
}

/** The hours are filed already, by her or by somebody else. */
export function Approved({ claims }: { claims: Claim[] }) {
  return (
    <>
      <p>
        <strong>{t("care.already")}</strong>
      </p>
      {claims.map((claim) => (
        <div class="buttons" key={claim.id}>
          <Go to={["claim", claim.id]} text={t("care.read")} />
          {isDecided(claim) && <ReportLink id={claim.id} />}
        </div>
      ))}
    </>
  );
}

const isRepeat = ({ action, end, text }: Told) =>
  action === "submit" &&
  end === "rejected" &&
  /^(REPLAY|R05) /.test(text) &&
  !PAID_ELSEWHERE.includes(text);

/** Since this page was loaded, another tab or person has filed these hours, or taken their number. */
function Repeat({ told: { args, dry } }: { told: Told }) {
  const span = { from: `${args.since}`, before: `${args.before}` };
  const ask = async () =>
    (await claimsOf(`${args.agreement_id}`)).filter((it) => isAlive(it) && overlap(it, span));
  return (
    <Asked ask={ask}>
      {(claims) => (
        <Notice tone={claims.length > 0 ? "info" : "warn"} focus={!dry}>
          {claims.length > 0 ? <Approved claims={claims} /> : <p>{t("care.outdated")}</p>}
        </Notice>
      )}
    </Asked>
  );
}

/** What decides the tone: a rejected event, else the first claim that is not approved in full. */
function worstOf(all: Told[]): Told | undefined {
  const failure = firstFailure(all);
  return (
    all.find((told) => told === failure) ?? all.find((told) => toneOf(told) !== "good") ?? all[0]
  );
}

function Filed({ told }: { told: Told }) {
  const [claim] = told.dry ? [] : written(told, "claim");
  const status = claim?.row.status as Status | undefined;
  return (
    <>
      {tell(told) ?? (told.text && <p>{reasonOf(scheme().care, told.text)}</p>)}
      {status && isDecided({ status }) && !told.args.received && (
        <ReportLink id={`${claim?.keys[0]}`} />
      )}
    </>
  );
}

const isChanged = ({ end, text }: Told) => end === "rejected" && /^CHANGED /.test(text);

function Changed({ dry }: Told) {
  return (
    <Notice tone="warn" focus={!dry}>
      <p>{t("care.changed")}</p>
      <button type="button" class="primary" onClick={() => location.reload()}>
        {t("care.changed.show")}
      </button>
    </Notice>
  );
}

function Result(props: { all: Told[]; parts: Part[]; heading: string; done?: Done }) {
  const { all, parts, heading, done } = props;
  const worst = worstOf(all);
  if (worst === undefined) return null;
  if (isRepeat(worst)) return <Repeat told={worst} />;
  if (isChanged(worst)) return <Changed {...worst} />;
  const shown = worst.end === "accepted" ? all : [worst];
  // The decision on a claim says by itself what happens next.
  const isHandedOver = done?.accepted && worst.action === "hand_over";
  const next = isHandedOver && toldAfter("next", { contract: worst.contract, event: worst.action });
  return (
    <Notice
      tone={worst.dry && toneOf(worst) === "good" ? "info" : toneOf(worst)}
      focus={!worst.dry}
      live={worst.dry ? "status" : undefined}
    >
      {done ? (
        <Heading text={heading} />
      ) : (
        <p>
          <strong>{heading}</strong>
        </p>
      )}
      {next && <p>{next}</p>}
      {shown.map((told, index) => (
        <div key={index}>
          {shown.length > 1 && <h3>{parts[index]?.name}</h3>}
          <Filed told={told} />
        </div>
      ))}
      {done?.accepted && <Reference done={done} />}
    </Notice>
  );
}

function Outcome(props: Props & { done: Done }) {
  const { done, parts } = props;
  const { ledger } = visit();
  const more = useLoad(
    () => Promise.all(done.outcomes.map((it) => ledger.explain(it.position))),
    [],
  );
  const heading = t(done.accepted ? `care.done.${kindOf(props)}` : "forms.rejected");
  const all = done.outcomes.map((outcome, index) =>
    toldOf(outcome, parts[index]?.args ?? {}, false, more.value?.[index]),
  );
  return (
    <>
      <Result all={all} parts={parts} heading={heading} done={done} />
      {done.accepted && <Onward done={done} />}
    </>
  );
}

export function Signing(props: Props) {
  const { event, parts, draft, onChange } = props;
  const batch = parts.map((part) => part.args);
  const [args = {}] = batch;
  const act = { contract: scheme().care, event, args, batch, signer: visit().signer as Signer };
  const tried = useLoad(() => trial(act), [args.budget_id]);
  const confirmation = useConfirmation({
    subject: subjectOf(act, { since: format.day(`${args.since}`) }),
    draft,
    async sign(notAfter) {
      const shown = { tried: tried.value, hasOwnWords: true, onChanged: tried.again };
      await requireUnchanged(await prepareUnsigned(act), shown);
      return prepare(act, [], notAfter);
    },
    onDone() {},
  });
  const { result } = confirmation;
  useBackToForm(props.hasForm && result?.is !== "recorded" ? onChange : undefined);
  if (result?.is === "recorded") return <Outcome {...props} done={result.done} />;
  const others = (primary: boolean) => (
    <>
      <button type="button" class={primary ? "primary" : undefined} onClick={onChange}>
        {t("forms.change")}
      </button>
      {props.children}
    </>
  );
  const label = t(`care.sign.${kindOf(props)}`);
  const forecast = t(kindOf(props) === "paper" ? "care.forecast.paper" : "care.forecast");
  return (
    <>
      <Loaded load={tried} waiting={t("forms.trying")}>
        {({ told, each }) =>
          told && (told.end !== "accepted" || each.every((one) => toneOf(one) === "bad")) ? (
            <>
              <Result all={each} parts={parts} heading={t("care.forecast.refused")} />
              {!isRepeat(told) && !isChanged(told) && <div class="buttons">{others(true)}</div>}
              {told.end === "accepted" && (
                <details>
                  <summary>{t("care.anyway")}</summary>
                  <Confirm of={confirmation} label={label} />
                </details>
              )}
            </>
          ) : (
            <>
              {event === "submit" && <Result all={each} parts={parts} heading={forecast} />}
              <Confirm of={confirmation} label={label}>
                {others(false)}
              </Confirm>
            </>
          )
        }
      </Loaded>
      {tried.state === "failed" && <div class="buttons">{others(false)}</div>}
    </>
  );
}
