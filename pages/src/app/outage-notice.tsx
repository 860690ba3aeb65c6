/** Tells of an outage, wherever the page is scrolled to. */
import { useLayoutEffect, useState } from "preact/hooks";
import { Notice } from "../shell/layout";
import { useNamesUnavailable } from "../shell/names";
import { isOutageOn } from "../shell/outage";
import { t } from "../shell/words";

export function OutageNotice() {
  const [, render] = useState({});
  useLayoutEffect(() => {
    const listening = new AbortController();
    const { signal } = listening;
    for (const event of ["outage", "recovered"]) {
      addEventListener(event, () => render({}), { signal });
    }
    return () => listening.abort();
  }, []);
  const lacksNames = useNamesUnavailable();
  if (!isOutageOn()) return lacksNames ? <Notice tone="info">{t("shell.no_names")}</Notice> : null;
  return (
    <div class="session-warning">
      <Notice tone="warn" live="alert">
        {t("shell.outage")}
      </Notice>
    </div>
  );
}
