/** The last two steps of a form: reading over and signing, and what came of it. */
import { type Done, OutcomeUnknown, Rejected, type Request, type Signer } from "concordat";
import type { SchemaEvent } from "concordat/proto/contracts";
import type { ComponentChildren } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { useAction } from "../shell/controls";
import * as format from "../shell/format";
import { Facts, Notice, type Tone } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { send } from "../shell/outbox";
import { Receipt } from "../shell/receipt";
import { visit } from "../shell/visit";
import { Told as Complaint, language, t } from "../shell/words";
import { Cosigners } from "./Cosigners";
import type { Shape } from "./draft";
import { Summary } from "./Fields";
import { Account, type Told, toldOf, Why } from "./told";
import { type Act, prepare, type Tried, trial } from "./trial";

export interface Telling {
  /** The text of the button that signs. */
  action?: string;
  /** Own words for a dry run and for the outcome, in place of the contract's. */
  tell?(told: Told): ComponentChildren;
  /** Of an event that is accepted, where that need not be good news. */
  tone?: Tone;
}

type Common = Telling & { act: Act; declared: SchemaEvent };

/** Signed and not answered, by the form's name: who leaves it and returns finds the same request. */
export const underWay = new Map<string, { act: Act; request: Request }>();

async function signOnce(name: string, act: Act, others: Signer[]): Promise<Done> {
  const request = underWay.get(name)?.request ?? (await prepare(act, others));
  underWay.set(name, { act, request });
  try {
    const done = await send(request);
    underWay.delete(name);
    return done;
  } catch (error) {
    if (!(error instanceof OutcomeUnknown)) underWay.delete(name);
    if (error instanceof Rejected) return error.done;
    throw error;
  }
}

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
  name: string;
  fields: Shape[];
  today: string;
  /** Whether the fields have taken it over to tell of this error. */
  takeBack(error: unknown): boolean;
  onBack?(): void;
  onDone(done: Done): void;
}

export function Review(props: ReviewProps) {
  const { act, name, onBack } = props;
  const top = useRef<HTMLParagraphElement>(null);
  const keys = useRef(new Map<string, Signer>()).current;
  const others = props.declared.signers?.parties.filter((one) => one !== act.signer.party) ?? [];
  const resumed = useRef(underWay.has(name)).current;
  const tried = useLoad<Tried>(async () => (resumed ? {} : trial(act)), [act]);
  const signing = useAction(async () => {
    const absent = others.find((party) => !keys.has(party));
    if (absent && !underWay.has(name))
      throw new Complaint(t("forms.key.missing", { party: absent }));
    props.onDone(await signOnce(name, act, [...keys.values()]));
  });
  useEffect(() => {
    if (onBack) top.current?.focus();
    if (resumed) void signing.start();
  }, []);
  useEffect(() => void props.takeBack(tried.error), [tried.error]);
  const isSigned = signing.busy || underWay.has(name);
  return (
    <div class="review">
      <p ref={top} tabIndex={-1}>
        <strong>{t(isSigned ? "forms.signed" : "forms.review")}</strong>
      </p>
      <Summary fields={props.fields} values={act.args} />
      <Loaded load={tried} waiting={t("forms.trying")}>
        {({ legalDate = props.today, told }) =>
          !resumed && (
            <>
              <Facts items={[[t("forms.legal"), format.day(legalDate)]]} />
              <Forecast {...props} told={told} />
              <Cosigners parties={others} keys={keys} />
            </>
          )
        }
      </Loaded>
      <div class="buttons">
        {tried.state === "ready" && (
          <button
            type="button"
            class="primary"
            aria-disabled={signing.busy}
            onClick={signing.start}
          >
            {isSigned && !signing.busy ? t("shell.again") : (props.action ?? t("forms.sign"))}
          </button>
        )}
        {onBack && !isSigned && (
          <button type="button" onClick={onBack}>
            {t("forms.change")}
          </button>
        )}
      </div>
      {signing.note}
    </div>
  );
}

export function Outcome(props: Common & { done: Done }) {
  const { done, act } = props;
  const [outcome] = done.outcomes;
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
