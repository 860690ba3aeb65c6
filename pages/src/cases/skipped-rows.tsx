/** The rows of a list that an earlier import has recorded, and how to record them again. */
import * as format from "../shell/format";
import { Notice } from "../shell/layout";
import { t } from "../shell/words";

export interface SkippedRow {
  line: number;
  /** RFC 3339. Admissions have none. */
  recorded?: string;
}

/** Consecutive lines are joined, because a whole list may be skipped. */
function rangesByDay(rows: SkippedRow[]): Map<string, [number, number][]> {
  const days = new Map<string, [number, number][]>();
  for (const { line, recorded } of rows) {
    if (recorded === undefined) continue;
    const day = new Date(recorded).toDateString();
    const ranges = days.get(day) ?? [];
    const last = ranges.at(-1);
    if (last?.[1] === line - 1) last[1] = line;
    else ranges.push([line, line]);
    days.set(day, ranges);
  }
  return days;
}

export function SkippedRows({ rows }: { rows: SkippedRow[] }) {
  const days = [...rangesByDay(rows)];
  if (days.length === 0) return null;
  return (
    <Notice tone="warn" live="status">
      {days.map(([day, ranges]) => (
        <p key={day}>
          {t("cases.job.skipped.rows", {
            day: format.time(new Date(day), { dateStyle: "long" }),
            rows: ranges.map(([from, to]) => (from === to ? from : `${from}–${to}`)).join(", "),
          })}
        </p>
      ))}
      <p>{t("cases.job.skipped.again")}</p>
    </Notice>
  );
}
