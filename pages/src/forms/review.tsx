/** The last two steps of a form: reading over and signing, and what came of it. */

import type { Done, Time } from "concordat";
import { SchemaType_Kind as Kind, type SchemaEvent } from "concordat/proto/contracts";
import { useEffect, useRef, useState } from "preact/hooks";
import { Confirm, useConfirmation } from "../outbox/confirm";
import { Outcome } from "../outbox/outcome";
import { subjectOf } from "../outbox/subject";
import { href } from "../shell/address";
import { useBackToForm } from "../shell/back";
import { type DraftVersion, discardVersion } from "../shell/drafts";
import * as format from "../shell/format";
import { Facts, Notice, type Tone } from "../shell/layout";
import { type Load, Loaded, useLoad } from "../shell/load";
import { useNames } from "../shell/names";
import { firstFailure } from "../shell/problem";
import { visit } from "../shell/visit";
import { language, t } from "../shell/words";
import { SignAndPassOn } from "../signing/hand-over";
import {
  addressOf,
  gistOf,
  meaningOf,
  titleOfRow,
  type Waiting,
  waitingRequests,
} from "../signing/queue";
import { decode } from "../signing/request";
import { titleOf } from "../values/labels";
import type { Shape } from "./draft";
import { Summary } from "./fields";
import { Forecast, type Wording, Words } from "./forecast";
import { toldOf } from "./told";
import { type Act, prepare, prepareUnsigned, type Tried, trial } from "./trial";
import { requireUnchanged } from "./unchanged";

export interface Telling extends Pick<Wording, "tell"> {
  /** The text of the button that signs. Default: the act's title. */
  action?: string;
  /** Whose labels name the act and say what happens next. Default: the event's. */
  named?: string;
  /** Of an event that is accepted, where that need not be good news. */
  tone?: Tone;
}

type Common = Telling & { act: Act; declared: SchemaEvent };

const actTitle = ({ act, named = act.event }: Common) =>
  titleOf({ contract: act.contract, event: named });

/** A waiting request that would do the same, or else one about the same case. */
async function twinOf(act: Act) {
  const partly = decode((await prepareUnsigned(act)).bytes);
  const { subject } = gistOf({ partly });
  const all = (await Promise.all([waitingRequests("who"), waitingRequests("sender")])).flat();
  const same = all.find((one) => meaningOf(one.partly) === meaningOf(partly));
  const related = all.find((one) => one.of === act.contract && gistOf(one).subject === subject);
  return { same, related: subject === "" || same ? undefined : related };
}

function Twin({ twin }: { twin: Waiting }) {
  const isHers = twin.who === visit().party;
  const other = useNames(twin.of)(isHers ? twin.sender : twin.who);
  return (
    <Notice tone="info">
      <p>{isHers ? t("cosign.twin", { sender: other }) : t("cosign.asked", { who: other })}</p>
      <a class="button primary" href={isHers ? addressOf(twin) : href("sign")}>
        {t(isHers ? "cosign.twin.open" : "cosign.sent")}
      </a>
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

async function signAsShown({ act, tell }: Common, load: Load<Tried>, notAfter: Time) {
  const { value: tried, again: onChanged } = load;
  const hasOwnWords = Boolean(tried?.told && tell?.(tried.told));
  await requireUnchanged(await prepareUnsigned(act), { tried, hasOwnWords, onChanged });
  return prepare(act, [], notAfter);
}

export function Review(props: ReviewProps) {
  const { act, onBack, onDone } = props;
  const top = useRef<HTMLParagraphElement>(null);
  const others = props.declared.signers?.parties.filter((one) => one !== act.signer.party) ?? [];
  const tried = useLoad(async () => {
    const [result, twin] = await Promise.all([trial(act), others[0] ? twinOf(act) : undefined]);
    return { ...result, twin };
  }, [act]);
  const sign = (notAfter: Time) => signAsShown(props, tried, notAfter);
  const confirmation = useConfirmation({ ...intentOf(props), sign, onDone });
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
  if (result?.is === "recorded") return <Result {...props} done={result.done} />;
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
        {({ legalDate = props.today, twin, ...result }) => (
          <>
            {legalDate !== props.today && (
              <Facts items={[[t("forms.legal"), format.day(legalDate)]]} />
            )}
            <Forecast key={result.each} {...result} declared={props.declared} tell={props.tell} />
            {twin?.same && <Twin twin={twin.same} />}
            {twin?.related && (
              <Notice tone="warn">
                {t("cosign.related", { act: titleOfRow(twin.related) })}{" "}
                <a href={href("sign")}>{t("cosign.title")}</a>
              </Notice>
            )}
            {others.length === 0 ? (
              <Confirm
                secondary={wouldFail}
                of={confirmation}
                label={props.action ?? actTitle(props)}
              >
                {back}
              </Confirm>
            ) : twin?.same || wouldFail ? (
              <div class="buttons">{back}</div>
            ) : (
              <SignAndPassOn sign={sign} onSigned={passedOn}>
                {back}
              </SignAndPassOn>
            )}
          </>
        )}
      </Loaded>
      {tried.state !== "ready" && <div class="buttons">{back}</div>}
    </div>
  );
}

function Result(props: Common & { done: Done }) {
  const { done, act, named = act.event } = props;
  const outcome = firstFailure(done.outcomes) ?? done.outcomes[0];
  // The outcome stands also where no node tells more of it.
  const more = useLoad(() => visit().ledger.explain(done.position, { language: language() }), []);
  const told = outcome && toldOf(outcome, act.args, false, more.value);
  const names = [named, act.event].map((event) => ({ contract: act.contract, event }));
  return (
    <Outcome done={done} named={names} tone={props.tone} details={told?.words}>
      {told && <Words {...props} told={told} all={done.outcomes.length > 1 ? [] : undefined} />}
    </Outcome>
  );
}
