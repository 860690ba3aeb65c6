/** What a resume or a cancellation of timers would do now (cli/governance/brake_review.h). */
import * as format from "../shell/format";
import { Notice } from "../shell/layout";
import { t } from "../shell/words";

/** Unless it is complete, `timers` is a lower bound for a resume and an upper one for a cancellation. */
interface Count {
  timers: number;
  complete: boolean;
}

/** Why the grace period could do harm. */
interface Risk {
  kind: "price" | "timer";
  event: string;
}

export interface BrakeReview {
  resume?: Count & { grace_s: number; grace_end_s: number; same_rules: boolean; risk?: Risk };
  cancel?: Count & { waiting: number };
}

function countOf({ timers, complete }: Count, bound: "at_least" | "at_most"): string {
  const counted = format.number(timers);
  return complete ? counted : t(`council.timers.${bound}`, { timers: counted });
}

export function Brakes({ resume, cancel }: BrakeReview) {
  if (cancel) {
    const [timers, waiting] = [countOf(cancel, "at_most"), format.number(cancel.waiting)];
    return <Notice tone="warn">{t("council.cancel.timers", { timers, waiting })}</Notice>;
  }
  // The ledger would reject it, or the gateway could not count.
  if (resume === undefined) return <Notice tone="warn">{t("council.brakes.unknown")}</Notice>;
  const timers = countOf(resume, "at_least");
  const time = format.time(new Date(resume.grace_end_s * 1000));
  return (
    <>
      <p>
        {t(resume.grace_end_s > 0 ? "council.resume.grace" : "council.resume.at_once", {
          timers,
          time,
        })}
      </p>
      {resume.risk && (
        <Notice tone="warn">
          {t(`council.resume.risk.${resume.risk.kind}`, { event: resume.risk.event })}
        </Notice>
      )}
      {resume.same_rules && <Notice tone="warn">{t("council.resume.same_rules")}</Notice>}
    </>
  );
}
