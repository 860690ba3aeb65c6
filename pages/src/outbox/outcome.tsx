/** The end of every form: what was done, what happens next, a reference, and the way on. */
import "./outcome.css";
import type { Done } from "concordat";
import type { ComponentChildren } from "preact";
import { href } from "../shell/address";
import * as format from "../shell/format";
import { Notice, type Tone, withWholeReferences } from "../shell/layout";
import { useLoad } from "../shell/load";
import { contractLabel } from "../shell/presentation";
import { Receipt, referenceOf } from "../shell/receipt";
import { t } from "../shell/words";
import type { Where } from "../values/labels";
import { offices } from "../view/offices";

/** By the first of these names that has such a label: an action's own, then its event's. */
export function toldAfter(kind: "done" | "next", ...names: Where[]): string | undefined {
  return names
    .map(({ contract, event }) => contractLabel(contract, `event.${event}.${kind}`))
    .find(Boolean);
}

export function whenAndWhich({ time, position }: Done) {
  return { time: format.time(new Date(+time)), reference: referenceOf(position) };
}

export function Reference({ done }: { done: Done }) {
  return <p class="reference">{withWholeReferences(t("forms.accepted", whenAndWhich(done)))}</p>;
}

export function Heading({ text }: { text: string }) {
  return <h2 class="outcome">{text}</h2>;
}

export function Home() {
  return (
    <a class="button primary" href={href()}>
      {t("shell.home")}
    </a>
  );
}

/** Staff go back to their list, which their screens offer. */
function WayHome() {
  return useLoad(offices, []).value?.length === 0 ? <Home /> : null;
}

/** What follows the notice of an accepted request. `details` are folded with the receipt. */
export function Onward(props: { done: Done; way?: ComponentChildren; details?: string }) {
  return (
    <>
      <div class="buttons onward">{props.way ?? <WayHome />}</div>
      <Receipt position={props.done.position}>
        {props.details && <pre>{props.details}</pre>}
      </Receipt>
    </>
  );
}

export function Outcome(props: {
  done: Done;
  /** Whose labels say what was done and what happens next. */
  named: Where[];
  /** Where acceptance need not be good news. */
  tone?: Tone | undefined;
  /** In place of the label. */
  next?: string;
  way?: ComponentChildren;
  details?: string | undefined;
  children?: ComponentChildren;
}) {
  const { done, named, next = toldAfter("next", ...named) } = props;
  if (!done.accepted) {
    return (
      <Notice tone="bad" focus>
        <Heading text={t("forms.rejected")} />
        {props.children}
      </Notice>
    );
  }
  return (
    <>
      <Notice tone={props.tone ?? "good"} focus>
        <Heading text={toldAfter("done", ...named) ?? t("outbox.saved")} />
        {next && <p>{next}</p>}
        {props.children}
        <Reference done={done} />
      </Notice>
      <Onward {...props} />
    </>
  );
}
