/** Signs and submits a job's requests in their order. Pressed again, it goes on where it stopped. */

import type { Done, Outcome } from "concordat";
import { useEffect, useRef, useState } from "preact/hooks";
import { confirmSigning } from "../entry/passkey";
import { Action } from "../shell/controls";
import { Notice } from "../shell/layout";
import { retryUnknownNames } from "../shell/names";
import { Rejections } from "../shell/problem";
import { Receipt } from "../shell/receipt";
import { t, UserError } from "../shell/words";
import { isStale } from "./clock";
import { Heading, toldAfter, whenAndWhich } from "./outcome";
import { type Actor, answerOf, prepare, type Unsigned } from "./requests";

/** Labels speak of one kind of event. */
function headingOf(outcomes: Outcome[]): string {
  const all = outcomes.map(({ contract, action: event }) => toldAfter("done", { contract, event }));
  return (new Set(all).size === 1 && all[0]) || t("outbox.saved");
}

function Ended({ as, answers, stopped }: { as: Actor; answers: Done[]; stopped: boolean }) {
  const outcomes = answers.flatMap((done) => done.outcomes);
  const refused = outcomes.filter(({ end }) => end !== "accepted");
  const last = answers.at(-1);
  if (last === undefined) return null;
  const [count, all] = [outcomes.length - refused.length, outcomes.length];
  return (
    <>
      {refused.length === 0 ? (
        <Notice tone="good" focus>
          <Heading text={headingOf(outcomes)} />
          <p>{t("community.recorded", { count, ...whenAndWhich(last) })}</p>
        </Notice>
      ) : (
        <Notice tone="bad" focus>
          <Heading
            text={count > 0 ? t("community.recorded.some", { count, all }) : t("forms.rejected")}
          />
          <Rejections outcomes={refused} />
          {stopped && <p>{t("community.stopped")}</p>}
        </Notice>
      )}
      <Receipt position={last.position} ledger={as.ledger} />
    </>
  );
}

/** It belongs to one list of requests: give it that as its key. */
export function Recording(props: {
  as: Actor;
  requests: Unsigned[];
  label: string;
  /** The later requests rely on such a one, and are not sent if it is rejected. */
  isNeeded?(request: Unsigned): boolean;
  /** Before the first request is signed; it may throw. */
  check?(): Promise<void>;
  onDone?(): void;
}) {
  const { as, requests } = props;
  const run = useRef({ answers: [] as Done[] }).current;
  const [answered, setAnswered] = useState<number>();
  const [stopped, setStopped] = useState(false);
  const shown = useRef(true);
  useEffect(() => {
    return () => {
      shown.current = false;
    };
  }, []);
  const ended = stopped || answered === requests.length;
  useEffect(() => {
    if (answered === undefined || ended) return;
    const warn = (event: Event) => event.preventDefault();
    addEventListener("beforeunload", warn);
    return () => removeEventListener("beforeunload", warn);
  }, [answered === undefined || ended]);
  async function record(): Promise<void> {
    await confirmSigning();
    if (answered === undefined) await props.check?.();
    setAnswered(run.answers.length);
    for (const request of requests.slice(run.answers.length)) {
      const began = Date.now();
      const signed = await prepare(as, request);
      if (!shown.current) return; // its preview is gone, perhaps because an answer was wrong
      if (isStale(began)) throw new UserError(t("community.interrupted"));
      const answer = await answerOf(as, signed);
      run.answers.push(answer);
      setAnswered(run.answers.length);
      if (props.isNeeded?.(request) && answer.outcomes.some(({ end }) => end !== "accepted")) {
        return setStopped(true);
      }
    }
    retryUnknownNames();
    props.onDone?.();
  }
  if (ended) return <Ended as={as} answers={run.answers} stopped={stopped} />;
  return (
    <>
      <p class="hint">{t("community.repeat")}</p>
      <div class="buttons">
        <Action kind="primary" name="confirm" label={props.label} run={record} />
      </div>
      {answered !== undefined && (
        <progress aria-label={t("community.progress")} max={requests.length} value={answered} />
      )}
    </>
  );
}
