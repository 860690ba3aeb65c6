/** The end of every form: what was done, what happens next, and the receipt. */
import type { Done } from "concordat";
import type { ComponentChildren } from "preact";
import { Notice, type Tone } from "../shell/layout";
import { Receipt } from "../shell/receipt";
import { t } from "../shell/words";

export function Outcome(props: {
  done: Done;
  /** Names the act. */
  title: string;
  /** Where acceptance need not be good news. */
  tone?: Tone | undefined;
  next?: string | undefined;
  children?: ComponentChildren;
}) {
  const { accepted, position } = props.done;
  return (
    <>
      <Notice tone={accepted ? (props.tone ?? "good") : "bad"} focus>
        <p>
          <strong>
            {accepted ? t("forms.accepted", { act: props.title }) : t("forms.rejected")}
          </strong>
        </p>
        {props.children}
        {accepted && props.next && <p>{props.next}</p>}
      </Notice>
      {accepted && <Receipt position={position} />}
    </>
  );
}
