/** A list that was not corrected along with the forms undoes them, so its past is confirmed apart. */
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { periodText } from "../my/periods";
import * as format from "../shell/format";
import { Notice } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { t } from "../shell/words";
import { todayIn } from "./calendar";
import { type Change, firstDayBilled, liesInPast } from "./changes";
import { billedFrom } from "./close-again";
import type { Community } from "./contract";

/** `children` sign the changes. First values of days that are not billed need no confirmation. */
export function ConfirmPast(props: {
  of: Community;
  changes: Change[];
  children: ComponentChildren;
}) {
  const { of, changes, children } = props;
  const [isConfirmed, setConfirmed] = useState(false);
  const past = changes.filter((change) => liesInPast(change, todayIn(of)));
  const since = firstDayBilled(past);
  const load = useLoad(
    async () => (since === undefined ? [] : [...(await billedFrom(of, since)).keys()]),
    [of.name, since],
  );
  function show(periods: string[]) {
    if (periods.length === 0 && past.every(({ old }) => !old?.length)) return children;
    return (
      <>
        <Notice tone="warn" live="status">
          <p>{t("community.past.warning")}</p>
          {periods.length > 0 && (
            <p>{t("community.past.billed", { periods: format.list(periods.map(periodText)) })}</p>
          )}
          {!isConfirmed && (
            <button type="button" onClick={() => setConfirmed(true)}>
              {t("community.past.confirm")}
            </button>
          )}
        </Notice>
        {isConfirmed && children}
      </>
    );
  }
  return <Loaded load={load}>{show}</Loaded>;
}
