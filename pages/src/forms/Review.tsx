/** The last two steps of a form: reading over and signing, and what came of it. */
import type { Done } from "concordat";
import { SchemaType_Kind as Kind, type SchemaEvent } from "concordat/proto/contracts";
import type { ComponentChildren } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { SignAndPassOn } from "../cosign/HandOver";
import { Confirm, useConfirmation } from "../outbox/Confirm";
import { subjectOf } from "../outbox/subject";
import { useBackToForm } from "../shell/back";
import { type DraftVersion, discardVersion } from "../shell/drafts";
import * as format from "../shell/format";
import { Facts, Notice, type Tone } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { firstFailure } from "../shell/problem";
import { Receipt } from "../shell/receipt";
import { visit } from "../shell/visit";
import { language, t } from "../shell/words";
import type { Shape } from "./draft";
import { Summary } from "./Fields";
import { Account, type Told, toldOf, Why } from "./told";
import { type Act, prepare, trial } from "./trial";

export interface Telling {
  /** The text of the button that signs. */
  action?: string;
  /** Own words for a dry run and for the outcome, in place of the contract's. */
  tell?(told: Told): ComponentChildren;
  /** Of an event that is accepted, where that need not be good news. */
  tone?: Tone;
}

type Common = Telling & { act: Act; declared: SchemaEvent };

function Words({ told, declared, tell }: Common & { told: Told }) {
  return (
    <>
      {tell?.(told) || <Why told={told} declared={declared} />}
      <Account told={told} />
    </>
  );
}

function Forecast(props: Common & { told?: Told }) {
  const { told } = props;
  if (told === undefined) return <p>{t("forms.untried")}</p>;
  const passes = told.end === "accepted";
  return (
    <Notice tone={passes ? "info" : "warn"} live="status">
      <p>
        <strong>{t(passes ? "forms.would_pass" : "forms.would_fail")}</strong>
      </p>
      <Words {...props} told={told} />
    </Notice>
  );
}

interface ReviewProps extends Common {
  name: string | undefined;
  draft: DraftVersion;
  fields: Shape[];
  today: string;
  /** Whether the fields have taken it over to tell of this error. */
  takeBack(error: unknown): boolean;
  onBack?(): void;
  onDone(done: Done): void;
}

/** By the fields that are shown: a hidden one may be random. */
function intentOf({ act, fields, name, draft }: ReviewProps) {
  const valuesOf = (some: Shape[]) => some.map((one) => [one.name, act.args[one.name]]);
  const named = fields.filter(
    (one) => one.is === "leaf" && (one.kind === Kind.AMOUNT || one.kind === Kind.PARTY),
  );
  return {
    subject: subjectOf(act, Object.fromEntries(valuesOf(named))),
    identity: [act.contract, act.event, name, valuesOf(fields)],
    draft,
  };
}

export function Review(props: ReviewProps) {
  const { act, onBack, onDone } = props;
  const top = useRef<HTMLParagraphElement>(null);
  const others = props.declared.signers?.parties.filter((one) => one !== act.signer.party) ?? [];
  const tried = useLoad(() => trial(act), [act]);
  const confirmation = useConfirmation({
    ...intentOf(props),
    sign: (notAfter) => prepare(act, [], notAfter),
    onDone,
  });
  const [isPassedOn, setPassedOn] = useState(false);
  function passedOn(): void {
    discardVersion(props.draft);
    setPassedOn(true);
  }
  const { result, isUnderWay } = confirmation;
  useBackToForm(result?.is === "recorded" ? undefined : onBack);
  useEffect(() => {
    if (onBack) top.current?.focus();
  }, []);
  useEffect(() => void props.takeBack(tried.error), [tried.error]);
  if (result?.is === "recorded") return <Outcome {...props} done={result.done} />;
  const wouldFail = (tried.value?.told?.end ?? "accepted") !== "accepted";
  const back = onBack && (
    <button type="button" class={wouldFail ? "primary" : undefined} onClick={onBack}>
      {t("forms.change")}
    </button>
  );
  return (
    <div class="review">
      <p ref={top} tabIndex={-1}>
        <strong>{t(isUnderWay || isPassedOn ? "forms.signed" : "forms.review")}</strong>
      </p>
      <Summary fields={props.fields} values={act.args} />
      {act.batch?.[1] && <p>{t("forms.batch", { count: act.batch.length })}</p>}
      <Loaded load={tried} waiting={t("forms.trying")}>
        {({ legalDate = props.today, told }) => (
          <>
            <Facts items={[[t("forms.legal"), format.day(legalDate)]]} />
            <Forecast {...props} told={told} />
            {others.length > 0 ? (
              <SignAndPassOn sign={(notAfter) => prepare(act, [], notAfter)} onSigned={passedOn}>
                {back}
              </SignAndPassOn>
            ) : (
              <Confirm
                secondary={wouldFail}
                of={confirmation}
                label={props.action ?? t("forms.sign")}
              >
                {back}
              </Confirm>
            )}
          </>
        )}
      </Loaded>
      {tried.state !== "ready" && <div class="buttons">{back}</div>}
    </div>
  );
}

function Outcome(props: Common & { done: Done }) {
  const { done, act } = props;
  const outcome = firstFailure(done.outcomes) ?? done.outcomes[0];
  // The outcome stands also where no node tells more of it.
  const more = useLoad(() => visit().ledger.explain(done.position, { language: language() }), []);
  return (
    <>
      <Notice tone={done.accepted ? (props.tone ?? "good") : "bad"} focus>
        <p>
          <strong>{t(done.accepted ? "forms.accepted" : "forms.rejected")}</strong>
        </p>
        {outcome && <Words {...props} told={toldOf(outcome, act.args, false, more.value)} />}
      </Notice>
      <Receipt position={done.position} />
    </>
  );
}
