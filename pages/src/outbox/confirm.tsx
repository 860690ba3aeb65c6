/** The button that signs and sends, and everything that can follow until a request is recorded. */

import type { Done } from "concordat";
import type { ComponentChildren } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import * as format from "../shell/format";
import { Notice } from "../shell/layout";
import { useLoad, Waiting } from "../shell/load";
import { Problem } from "../shell/problem";
import { useIsPromptOpen } from "../shell/prompt";
import { UpgradeNotice, upgradeFor } from "../shell/up-to-date";
import { t } from "../shell/words";
import { Attempt, fingerprintOf, type Intent } from "./attempt";
import { type Duplicate, duplicatesOf, follow, type Result, transmit } from "./journal";
import { Verdict } from "./outbox";
import { isPayment } from "./subject";

interface Options extends Intent {
  /** What `findDuplicates` returned for the review. */
  duplicates?: Duplicate[];
  /** Throws UserError if something is missing. */
  validate?(): void;
  /** Puts a refusal into the screen's own words. */
  explain?(error: unknown): unknown;
  /** Once it is recorded, accepted or not. */
  onDone(done: Done): void;
}

interface State {
  attempt?: Attempt;
  busy?: boolean;
  result?: Result;
  /** Those that stopped a confirmation. */
  found?: Duplicate[];
  invalid?: unknown;
}

const isFinal = ({ result }: State) => result !== undefined && result.is !== "pending";

/** Changes take effect at once, since a second press may come before the next render. */
function useProgress(): [State, (change: State) => void] {
  const state = useRef<State>({}).current;
  const [, render] = useState({});
  useLayoutEffect(
    () => () => {
      void state.attempt?.end(isFinal(state));
      state.attempt = undefined;
    },
    [],
  );
  return [state, (change) => render({ ...Object.assign(state, change) })];
}

/** Keep its component mounted while the outcome is shown: a reload then shows it again. */
export function useConfirmation(options: Options) {
  const [state, update] = useProgress();
  const { identity, explain = (error) => error } = options;
  const local = useLoad(async () => identity && duplicatesOf(await fingerprintOf(identity)), []);
  const { subject } = options;
  const upgrade = useLoad(() => upgradeFor(subject), [subject.contract, subject.event]).value;
  const duplicates = state.found ?? [...(local.value ?? []), ...(options.duplicates ?? [])];
  function report(attempt: Attempt, result: Result | Duplicate[]): void {
    if (attempt !== state.attempt || isFinal(state)) return;
    if (Array.isArray(result)) {
      void attempt.end(true);
      update({ attempt: undefined, busy: false, found: result });
    } else if (result.is === "recorded") {
      update({ busy: false, result });
      if (result.done.accepted) attempt.noteSeen();
      options.onDone(result.done);
    } else {
      update({ busy: false, result: { ...result, error: result.error && explain(result.error) } });
    }
  }
  async function confirm(): Promise<void> {
    const { attempt: last, busy, result } = state;
    if (busy || (result?.is === "recorded" && result.done.accepted)) return;
    if (last && result?.is === "pending") {
      update({ busy: true });
      return report(last, await transmit(last.item).catch(() => result));
    }
    try {
      options.validate?.();
    } catch (invalid) {
      return update({ invalid });
    }
    void last?.end(true);
    const attempt = new Attempt(options);
    update({ attempt, busy: true, result: undefined, invalid: undefined });
    report(attempt, await attempt.run(duplicates, () => update({})));
  }
  function cancel(): void {
    if (state.attempt === undefined || state.attempt.item.signed) return;
    void state.attempt.end(true);
    report(state.attempt, { is: "unsent" });
  }
  const waiting = !state.busy && state.result?.is === "pending" ? state.attempt : undefined;
  useEffect(() => waiting && follow(waiting.item, (result) => report(waiting, result)), [waiting]);
  const isUnderWay = state.attempt !== undefined && !isFinal(state);
  return { ...state, subject, upgrade, duplicates, isUnderWay, confirm, cancel };
}

type Confirmation = ReturnType<typeof useConfirmation>;

/** A new warning takes the focus, so that a second Enter does not confirm it unread. */
function Warning({ duplicates, found, subject }: Confirmation) {
  const latest = Math.max(...duplicates.map(({ time }) => (time ? +time : Infinity)));
  const word = isPayment(subject) ? "my.pay.twin" : "outbox.duplicate";
  return (
    <Notice key={found} tone="warn" live="alert" focus={found !== undefined}>
      {latest === Infinity
        ? t("outbox.duplicate.pending")
        : t(word, { time: format.time(new Date(latest)) })}
    </Notice>
  );
}

/** `children`: further buttons, offered while nothing is under way. */
export function Confirm(props: {
  of: Confirmation;
  label: string;
  secondary?: boolean;
  children?: ComponentChildren;
}) {
  const { attempt, busy, result, invalid, duplicates, isUnderWay, confirm, cancel } = props.of;
  // The second half of a double click may land on a button that has just appeared.
  const single = (run: () => unknown) => (event: MouseEvent) => event.detail > 1 || run();
  const signed = attempt?.item.signed !== undefined;
  const beforeSending = useIsPromptOpen() ? "shell.prompting" : "shell.working";
  const shown = result ?? (signed && !navigator.onLine ? { is: "pending" as const } : undefined);
  if (props.of.upgrade) return <UpgradeNotice upgrade={props.of.upgrade} />;
  return (
    <>
      {duplicates.length > 0 && <Warning {...props.of} />}
      <div class="buttons">
        <button
          type="button"
          class={props.secondary ? undefined : "primary"}
          data-action="confirm"
          aria-disabled={!!busy}
          onClick={single(confirm)}
        >
          {result?.is === "pending" ? t("outbox.send") : props.label}
        </button>
        {!isUnderWay && props.children}
        {busy && !signed && (
          <button type="button" onClick={single(cancel)}>
            {t("outbox.cancel")}
          </button>
        )}
      </div>
      {busy && <Waiting text={t(signed ? "outbox.sending" : beforeSending)} />}
      {invalid !== undefined && <Problem error={invalid} />}
      {attempt && shown && <Verdict item={attempt.item} result={shown} />}
    </>
  );
}
