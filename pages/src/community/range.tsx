/** Choosing a year, a quarter, a month or any other days. */
import { useState } from "preact/hooks";
import { shortDay } from "../jobs/parts";
import { partsOf } from "../my/calendar";
import { periodOf, periodText, yearsBetween } from "../my/periods";
import { Choice, Form } from "../shell/controls";
import { gather, Incomplete, useLoad } from "../shell/load";
import { visit } from "../shell/visit";
import { t, UserError } from "../shell/words";
import { DayField } from "../values/day-field";
import { todayIn } from "./calendar";
import type { Community } from "./contract";

/** As the options of the job `community-books`. */
export type Range = { period: string } | { from: string; to: string };

const OTHER_DAYS = "days";

export function rangeText(range: Range): string {
  if ("period" in range) return periodText(range.period);
  return `${shortDay(range.from)} – ${shortDay(range.to)}`;
}

export async function firstBilledDay(of: Community): Promise<string | undefined> {
  const rows = visit().ledger.rows<{ period: string }>(of.name, "closed", [], { pageSize: 1 });
  return (await gather(rows, 1))[0]?.period;
}

/** Each period of a year, by what follows the year in its name: "", "-Q1" or "-01". */
export function periodChoices(year: string): [string, string][] {
  const months = partsOf(year);
  const periods = [...new Set(months.map((month) => periodOf(month, 3))), ...months];
  return [
    ["", t("community.books.whole_year")],
    ...periods.map((period): [string, string] => [period.slice(4), periodText(period)]),
  ];
}

export function RangeForm({ of, onRange }: { of: Community; onRange(range: Range): void }) {
  const today = todayIn(of);
  const billed = useLoad(() => firstBilledDay(of), [of.name]);
  const first = billed.value ?? today;
  const [year, setYear] = useState(today.slice(0, 4));
  const [part, setPart] = useState("");
  const [from, setFrom] = useState(`${year}-01-01`);
  const [to, setTo] = useState(today);
  async function show(): Promise<void> {
    if (part !== OTHER_DAYS) return onRange({ period: year + part });
    if (from === "" || to < from) throw new UserError(t("community.books.bad_days"));
    onRange({ from, to });
  }
  return (
    <div class="community-range">
      <Incomplete load={billed} />
      <Form label={t("community.books.show")} run={show}>
        <Choice
          label={t("community.books.period")}
          options={[...periodChoices(year), [OTHER_DAYS, t("community.books.other_days")]]}
          value={part}
          onValue={setPart}
        />
        {part === OTHER_DAYS ? (
          <>
            <DayField label={t("community.first_day")} value={from} onValue={setFrom} />
            <DayField label={t("arg.last_day")} value={to} onValue={setTo} />
          </>
        ) : (
          <Choice
            label={t("community.books.year")}
            options={yearsBetween(first, today).map((one) => [one, one])}
            value={year}
            onValue={setYear}
          />
        )}
      </Form>
    </div>
  );
}
