/** Timesheets and claims, newest first, each with its status and payment. */
import { useState } from "preact/hooks";
import { href } from "../shell/address";
import * as format from "../shell/format";
import { Badge } from "../shell/layout";
import { useLive } from "../shell/load";
import { t } from "../shell/words";
import { choiceOf } from "../values/labels";
import { totalOf } from "./calendar";
import { scheme } from "./contracts";
import { HistoryBadges } from "./corrected";
import type { History } from "./corrections";
import { period } from "./durations";
import { byPeriod } from "./engagement";
import { useNameOf } from "./names";
import { budgetName, StatusBadge } from "./parts";
import { Progress, paymentsOf } from "./payments";
import type { Budget, Claim, Timesheet } from "./rows";

const PAGE = 24;

export function Claims(props: {
  claims: Claim[];
  sheets: Timesheet[];
  history: History;
  /** The holder's; of several, each claim names its own. */
  budgets?: Budget[];
  /** Whose name each item shows. */
  other: "holder" | "caregiver";
}) {
  const { claims, sheets, history, budgets = [], other } = props;
  const nameOf = useNameOf();
  const [count, setCount] = useState(PAGE);
  const shown = claims.toSorted(byPeriod).reverse().slice(0, count);
  const payments = useLive(() => paymentsOf(shown), [count, claims.length]).value ?? [];
  const title = (it: Claim | Timesheet) => (
    <>
      {period(it.from, it.before)} · {nameOf(it[other] ?? it.agreement)}
    </>
  );
  return (
    <>
      {sheets.map((sheet) => (
        <div class="care-item" key={[sheet.agreement, sheet.from].join()}>
          <h3>
            {other === "holder" ? (
              <a href={href("care", "hours", sheet.agreement, sheet.from)}>{title(sheet)}</a>
            ) : (
              title(sheet)
            )}
          </h3>
          <p>
            <Badge tone={sheet.returned ? "warn" : "info"}>
              {t(sheet.returned ? "care.sheet.returned" : "care.sheet.sent")}
            </Badge>
          </p>
          <p>
            {sheet.returned ? choiceOf(scheme().care, "why", sheet.returned) : totalOf(sheet.lines)}
          </p>
        </div>
      ))}
      {shown.map((claim) => (
        <div class="care-item" key={claim.id}>
          <h3>
            <a href={href("care", "claim", claim.id)}>{title(claim)}</a>
          </h3>
          <p>
            <StatusBadge status={claim.status} /> <HistoryBadges id={claim.id} history={history} />{" "}
            {claim.paper && <Badge tone="info">{t("care.status.entered")}</Badge>}
          </p>
          {budgets.length > 1 && (
            <p class="hint">{budgets.filter(({ id }) => id === claim.budget).map(budgetName)}</p>
          )}
          <p>
            {t(
              history.corrections.some(({ id }) => id === claim.id)
                ? "care.claimed.corrected"
                : "care.claimed",
            )}
            : {format.amount(claim.claimed)}
          </p>
          <Progress id={claim.id} payments={payments} />
        </div>
      ))}
      {claims.length > count && (
        <button type="button" onClick={() => setCount(count + PAGE)}>
          {t("care.claims.older")}
        </button>
      )}
    </>
  );
}
