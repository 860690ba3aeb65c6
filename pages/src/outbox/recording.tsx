/**
 * Signs and submits a job's requests in their order. What is recorded is what the signer saw: if
 * the job's result has changed since its preview, she is shown the new one and asked again.
 */

import type { Done, Outcome } from "concordat";
import { useEffect, useRef, useState } from "preact/hooks";
import { confirmSigning } from "../entry/passkey";
import { Action } from "../shell/controls";
import { Notice, withWholeReferences } from "../shell/layout";
import { Waiting } from "../shell/load";
import { retryUnknownNames } from "../shell/names";
import { Rejections } from "../shell/problem";
import { Receipt } from "../shell/receipt";
import { UpToDate } from "../shell/up-to-date";
import { t, UserError } from "../shell/words";
import { hideChanged, showChanged } from "./changed";
import { isStale } from "./clock";
import { Heading, toldAfter, whenAndWhich } from "./outcome";
import {
  type Actor,
  answerOf,
  isRecorded,
  type Previewed,
  prepare,
  type Unsigned,
  worksOf,
} from "./requests";

const isAccepted = ({ end }: Outcome) => end === "accepted";

/** Labels speak of one kind of event. */
function headingOf(outcomes: Outcome[]): string {
  const all = outcomes.map(({ contract, action: event }) => toldAfter("done", { contract, event }));
  return (new Set(all).size === 1 && all[0]) || t("outbox.saved");
}

function Ended(props: { as: Actor; answers: Done[]; stopped: boolean; onAgain(): Promise<void> }) {
  const { as, answers, stopped } = props;
  const outcomes = answers.flatMap((done) => done.outcomes);
  const refused = outcomes.filter((outcome) => !isAccepted(outcome));
  const last = answers.at(-1);
  if (last === undefined) return null;
  const [count, all] = [outcomes.length - refused.length, outcomes.length];
  return (
    <>
      {refused.length === 0 ? (
        <Notice tone="good" focus>
          <Heading text={headingOf(outcomes)} />
          <p>{withWholeReferences(t("community.recorded", { count, ...whenAndWhich(last) }))}</p>
        </Notice>
      ) : (
        <Notice tone="bad" focus>
          <Heading
            text={count > 0 ? t("community.recorded.some", { count, all }) : t("forms.rejected")}
          />
          <Rejections outcomes={refused} />
          {stopped && <p>{t("community.stopped")}</p>}
          <Action label={t("outbox.new_preview")} run={props.onAgain} />
        </Notice>
      )}
      <Receipt position={last.position} ledger={as.ledger} />
    </>
  );
}

interface Props {
  as: Actor;
  job: Previewed;
  label: string;
  /** Loads the preview again, so that `job` is replaced. */
  onChanged(): Promise<void> | void;
  /** The later requests rely on such a one, and are not sent if it is rejected. */
  isNeeded?(request: Unsigned): boolean;
  /** The screen's own conditions, before the job runs again; it may throw. */
  check?(): Promise<unknown>;
  /** Once the preview is known to be current, and before the first request is signed. */
  onConfirmed?(): Promise<void>;
  /** Also if some events were rejected, so it must not replace the preview, which lists them. */
  onDone?(): void;
  /** Only if every event was accepted. */
  onAccepted?(answers: Done[]): void;
}

/** `isActive`: the browser asks before the tab is closed. */
function useLeaveWarning(isActive: boolean): void {
  useEffect(() => {
    if (!isActive) return;
    const warn = (event: Event) => event.preventDefault();
    addEventListener("beforeunload", warn);
    return () => removeEventListener("beforeunload", warn);
  }, [isActive]);
}

/** After an interruption, too: the rest may by now have other amounts. */
async function maySign(props: Props, answered: number | undefined): Promise<boolean> {
  const { as, job } = props;
  if (answered === undefined) {
    await props.check?.();
    if (!(await job.isCurrent())) return false;
    await props.onConfirmed?.();
    return true;
  }
  const [next, ...later] = job.requests.slice(answered);
  const lacksOnlyReply = next && later.length === 0 && (await isRecorded(as, next));
  return lacksOnlyReply || job.isCurrent();
}

/** A contract may notice a change that came after the page's own comparison. */
async function isRejectedForChange(job: Previewed, outcomes: Outcome[]): Promise<boolean> {
  if (outcomes.some(isAccepted)) return false;
  return !(await job.isCurrent().catch(() => true)); // then she reads the rejection
}

function OneRecording(props: Props) {
  const { as, job } = props;
  const run = useRef({ answers: [] as Done[], isShown: true }).current;
  const [answered, setAnswered] = useState<number>();
  const [end, setEnd] = useState<"done" | "stopped" | "outdated">();
  useEffect(() => {
    return () => {
      run.isShown = false;
    };
  }, []);
  useLeaveWarning(answered !== undefined && end === undefined);
  async function renew(): Promise<void> {
    await props.onChanged();
    setEnd("outdated");
  }
  async function askAgain(rejected: Outcome[] = []): Promise<void> {
    if (!run.isShown) return;
    showChanged(rejected);
    await renew();
  }
  async function record(): Promise<void> {
    hideChanged();
    await confirmSigning();
    if (!(await maySign(props, answered))) return askAgain();
    setAnswered(run.answers.length);
    let stopped = false;
    for (const request of job.requests.slice(run.answers.length)) {
      const began = Date.now();
      const signed = await prepare(as, request);
      if (!run.isShown) return; // its preview is gone, perhaps because an answer was wrong
      if (isStale(began)) throw new UserError(t("community.interrupted"));
      const answer = await answerOf(as, signed);
      setAnswered(run.answers.push(answer));
      stopped = Boolean(props.isNeeded?.(request)) && !answer.outcomes.every(isAccepted);
      if (stopped) break;
    }
    const outcomes = run.answers.flatMap((answer) => answer.outcomes);
    if (await isRejectedForChange(job, outcomes)) return askAgain(outcomes);
    if (stopped) return setEnd("stopped");
    setEnd("done");
    retryUnknownNames();
    props.onDone?.();
    if (outcomes.every(isAccepted)) props.onAccepted?.(run.answers);
  }
  if (end === "outdated") return <Waiting text={t("shell.working")} />;
  if (end)
    return <Ended as={as} answers={run.answers} stopped={end === "stopped"} onAgain={renew} />;
  return (
    <>
      <p class="hint">{t("community.repeat")}</p>
      <div class="buttons">
        <Action kind="primary" name="confirm" label={props.label} run={record} />
      </div>
      {answered !== undefined && (
        <progress aria-label={t("community.progress")} max={job.requests.length} value={answered} />
      )}
    </>
  );
}

export function Recording(props: Props) {
  if (props.job.requests.length === 0) return null;
  return (
    <UpToDate works={worksOf(props.job.requests)}>
      <OneRecording key={props.job} {...props} />
    </UpToDate>
  );
}
