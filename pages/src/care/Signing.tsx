/** Shows what a timesheet or claim would do, and signs it. */

import type { Done, Signer } from "concordat";
import type { ComponentChildren } from "preact";
import type { Values } from "../forms/draft";
import { type Told, toldOf, written } from "../forms/told";
import { prepare, trial } from "../forms/trial";
import { Confirm, useConfirmation } from "../outbox/Confirm";
import { subjectOf } from "../outbox/subject";
import { useBackToForm } from "../shell/back";
import type { DraftVersion } from "../shell/drafts";
import * as format from "../shell/format";
import { Notice, type Tone } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { phraseOf } from "../shell/presentation";
import { Receipt } from "../shell/receipt";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import type { Status } from "./books";
import { CARE } from "./contracts";
import { TONES, tell } from "./parts";

interface Props {
  event: "hand_over" | "submit";
  args: Values;
  draft?: DraftVersion;
  onChange(): void;
  /** The browser's Back calls `onChange` too. */
  hasForm?: boolean;
  /** Further buttons. */
  children?: ComponentChildren;
}

/** The ledger accepts a claim of which it pays nothing, as a decision that is open to objection. */
function toneOf(told: Told): Tone {
  const status = written(told, "claim")[0]?.row.status as Status | undefined;
  return told.end === "accepted" ? TONES[status ?? "approved"] : "bad";
}

function Result({ told, heading }: { told: Told; heading: string }) {
  return (
    <Notice
      tone={told.dry && toneOf(told) === "good" ? "info" : toneOf(told)}
      focus={!told.dry}
      live={told.dry ? "status" : undefined}
    >
      <p>
        <strong>{heading}</strong>
      </p>
      {tell(told) ?? (told.text && <p>{phraseOf(CARE, told.text)}</p>)}
    </Notice>
  );
}

function Outcome({ done, event, args }: Props & { done: Done }) {
  const [outcome] = done.outcomes;
  const more = useLoad(() => visit().ledger.explain(done.position), []);
  const heading = t(done.accepted ? `care.done.${event}` : "forms.rejected");
  return (
    <>
      {outcome && <Result told={toldOf(outcome, args, false, more.value)} heading={heading} />}
      <Receipt position={done.position} />
    </>
  );
}

export function Signing(props: Props) {
  const { event, args, draft, onChange } = props;
  const act = { contract: CARE, event, args, signer: visit().signer as Signer };
  const tried = useLoad(() => trial(act), [args.budget_id]);
  const confirmation = useConfirmation({
    subject: subjectOf(act, { since: format.day(`${args.since}`) }),
    draft,
    sign: (notAfter) => prepare(act, [], notAfter),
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
  const label = t(`care.sign.${event}`);
  return (
    <Loaded load={tried} waiting={t("forms.trying")}>
      {({ told }) =>
        told && toneOf(told) === "bad" ? (
          <>
            <Result told={told} heading={t("care.forecast.refused")} />
            <div class="buttons">{others(true)}</div>
            {told.end === "accepted" && (
              <details>
                <summary>{t("care.anyway")}</summary>
                <Confirm of={confirmation} label={label} />
              </details>
            )}
          </>
        ) : (
          <>
            {told && event === "submit" && <Result told={told} heading={t("care.forecast")} />}
            <Confirm of={confirmation} label={label}>
              {others(false)}
            </Confirm>
          </>
        )
      }
    </Loaded>
  );
}
