/** A list that was not corrected along with the forms undoes them, so its past is confirmed apart. */
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { Notice } from "../shell/layout";
import { t } from "../shell/words";
import { todayIn } from "./calendar";
import { type Change, liesInPast } from "./changes";
import type { Community } from "./contract";

/** `children` sign the changes. For billed months, the job has asked for a reason instead. */
export function ConfirmPast(props: {
  of: Community;
  changes: Change[];
  hasReason: boolean;
  children: ComponentChildren;
}) {
  const { of, changes, hasReason, children } = props;
  const [isConfirmed, setConfirmed] = useState(false);
  const replacesPast = changes.some((one) => liesInPast(one, todayIn(of)) && one.old?.length);
  if (!replacesPast) return <>{children}</>;
  const maySign = hasReason || isConfirmed;
  return (
    <>
      <Notice tone="warn" live="status">
        <p>{t("community.past.warning")}</p>
        {!maySign && (
          <button type="button" onClick={() => setConfirmed(true)}>
            {t("community.past.confirm")}
          </button>
        )}
      </Notice>
      {maySign && children}
    </>
  );
}
