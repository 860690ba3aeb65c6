/** What went wrong, in the reader's words; the library's own stand behind a fold. */
import {
  NotFound,
  NotProved,
  OthersData,
  type Outcome,
  OutcomeUnknown,
  Paused,
  Refused,
  Rejected,
  Unavailable,
} from "concordat";
import type { ComponentChildren } from "preact";
import { useEffect } from "preact/hooks";
import { noteChange } from "./cache";
import { JobUnavailable, NotManager } from "./desk";
import { Notice } from "./layout";
import { phraseOf } from "./presentation";
import { isKeyRefused } from "./visit";
import { t, UserError } from "./words";

export const NO_FUNDS_CLAUSE = "0.4";
const ROLLED_BACK_CLAUSE = "0.7";

/** The first event that failed by itself, not with its atomic request. */
export function firstFailure(outcomes: Outcome[]): Outcome | undefined {
  return outcomes.find(({ end, clause }) => end !== "accepted" && clause !== ROLLED_BACK_CLAUSE);
}

export function rejectionText({
  contract,
  clause = "",
  text,
  kind = "",
}: Partial<Outcome>): string {
  const reason = clause === NO_FUNDS_CLAUSE ? t("forms.no_funds") : phraseOf(contract, text);
  return t("problem.rejected", { clause, text: reason || kind });
}

export function problemText(error: unknown): string {
  if (error instanceof UserError) return error.message;
  if (error instanceof DOMException && error.name === "NotSupportedError") return t("entry.old");
  if (error instanceof Rejected) {
    const outcome = firstFailure(error.done.outcomes);
    return rejectionText(outcome ?? {});
  }
  if (error instanceof OutcomeUnknown) return t(error.request ? "outbox.unknown" : "problem.away");
  if (error instanceof JobUnavailable) return t("problem.job_away");
  if (error instanceof Unavailable) return t("problem.away");
  if (error instanceof Paused) return `${t("problem.paused")} ${t("pause.meanwhile")}`;
  if (error instanceof OthersData) return t("problem.others");
  if (error instanceof NotFound) return t("problem.not_found");
  if (error instanceof NotProved) return t("problem.not_proved");
  if (isKeyRefused(error)) return t("problem.key");
  if (error instanceof NotManager) return t("problem.managers");
  if (error instanceof Refused && error.reason === "DENIED") return t("problem.denied");
  if (error instanceof Refused && error.reason === "TOO_LARGE") return t("problem.too_large");
  if (error instanceof Refused && error.reason === "PRUNED") return t("problem.pruned");
  return t("problem.other");
}

export function Problem({ error, children }: { error: unknown; children?: ComponentChildren }) {
  const details = error instanceof UserError ? error.cause : error;
  const isPaused = error instanceof Paused;
  // The notice above the screen says since when.
  useEffect(() => {
    if (isPaused) noteChange();
  }, [isPaused]);
  return (
    <Notice tone={error instanceof OutcomeUnknown || isPaused ? "warn" : "bad"} live="alert">
      <p>{problemText(error)}</p>
      {details !== undefined && (
        <details>
          <summary>{t("shell.details")}</summary>
          <p lang="en">{details instanceof Error ? details.message : `${details}`}</p>
        </details>
      )}
      {children}
    </Notice>
  );
}
