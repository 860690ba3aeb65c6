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
const PROPOSAL_ENDED_CLAUSE = "21.2";
const PROPOSAL_AGREED_CLAUSE = "22.2";

/** The first event that failed by itself, not with its atomic request. */
export function firstFailure(outcomes: Outcome[]): Outcome | undefined {
  return outcomes.find(({ end, clause }) => end !== "accepted" && clause !== ROLLED_BACK_CLAUSE);
}

/** A contract's reason, without a code for programs such as R11 or NOT_A_MEMBER before it. */
export function reasonOf(contract: string | undefined, text: string | undefined): string {
  return phraseOf(contract, text).replace(/^(R\d\d|[A-Z]+(_[A-Z]+)+):? (?=.)/, "");
}

/** For a vote or withdrawal whose proposal has moved on since the page showed it. */
export function tooLateText({ contract, clause }: Partial<Outcome>): string | undefined {
  if (contract !== "ledger") return undefined;
  if (clause === PROPOSAL_ENDED_CLAUSE) return t("council.vote.over");
  return clause === PROPOSAL_AGREED_CLAUSE ? t("council.withdraw.late") : undefined;
}

export function rejectionText({ contract, clause, text, end }: Partial<Outcome>): string {
  if (end === "fault") return t("forms.fault");
  const tooLate = tooLateText({ contract, clause });
  if (tooLate) return tooLate;
  const reason = clause === NO_FUNDS_CLAUSE ? t("forms.no_funds") : reasonOf(contract, text);
  return reason ? t("problem.rejected", { text: reason }) : t("problem.rejected.plain");
}

/** For support, who look it up in the contract. */
export function ruleOf({ contract, action, clause = "", kind, text }: Partial<Outcome>): string {
  return `${contract} ${action}: ${[t("forms.clause", { clause }), text || kind].filter(Boolean).join(": ")}`;
}

/** Equal reasons are counted. */
export function Rejections({ outcomes }: { outcomes: Outcome[] }) {
  const reasons = outcomes.map(rejectionText);
  const times = (text: string) => `${reasons.filter((one) => one === text).length} × `;
  return (
    <>
      {[...new Set(reasons)].map((text) => (
        <p key={text}>
          {outcomes.length > 1 && times(text)}
          {text}
        </p>
      ))}
      <details>
        <summary>{t("shell.details")}</summary>
        <pre>{[...new Set(outcomes.map(ruleOf))].join("\n")}</pre>
      </details>
    </>
  );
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
  if (error instanceof Paused) return t("problem.paused");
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

export function Details({ error }: { error: unknown }) {
  const details = error instanceof UserError ? error.cause : error;
  if (details === undefined) return null;
  return (
    <details>
      <summary>{t("shell.details")}</summary>
      <p lang="en">{details instanceof Error ? details.message : `${details}`}</p>
    </details>
  );
}

export function Problem({ error, children }: { error: unknown; children?: ComponentChildren }) {
  const isPaused = error instanceof Paused;
  // The notice above the screen says since when, and what follows from it.
  useEffect(() => {
    if (isPaused) noteChange();
  }, [isPaused]);
  return (
    <Notice tone={error instanceof OutcomeUnknown || isPaused ? "warn" : "bad"} live="alert">
      <p>{problemText(error)}</p>
      <Details error={error} />
      {children}
    </Notice>
  );
}
