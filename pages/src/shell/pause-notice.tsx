/** Says that a service is paused, or until when missed deadlines can be made up. */
import * as format from "./format";
import { Notice } from "./layout";
import type { Pause } from "./pauses";
import { t } from "./words";

export function PauseNotice(props: {
  service: string;
  pause: Pause;
  /** A pause does not stop its proposals and votes. */
  isForCouncil?: boolean;
}) {
  const { service, pause, isForCouncil } = props;
  const isPaused = "since" in pause;
  const time = format.time(isPaused ? pause.since : pause.graceEnd);
  return (
    <Notice tone={isPaused ? "warn" : "info"} live="status">
      <p>
        <strong>{t(isPaused ? "pause.since" : "pause.over", { service, time })}</strong>{" "}
        {isPaused ? !isForCouncil && t("pause.meanwhile") : t("pause.grace", { time })}
      </p>
    </Notice>
  );
}
