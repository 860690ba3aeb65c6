/** The prices and bands of one day of a schedule, recorded or about to be. */
import { useState } from "preact/hooks";
import { isSpan } from "../my/calendar";
import { Choice } from "../shell/controls";
import { Notice } from "../shell/layout";
import { Loaded, useLive } from "../shell/load";
import { t } from "../shell/words";
import { DayField } from "../values/day-field";
import { todayIn } from "./calendar";
import type { Community } from "./contract";
import { DayOfPrices, type DayPrices } from "./day-prices";

/** A month of a schedule, with the names of its bands. */
export type ScheduleMonth = { name: string; period: string; names: string[] };

export function ScheduleDay(props: {
  of: Community;
  months: ScheduleMonth[];
  read(name: string, day: string): Promise<DayPrices | undefined>;
}) {
  const { of, months, read } = props;
  const schedules = [...new Set(months.map(({ name }) => name))];
  const [name, setName] = useState(schedules[0] ?? "");
  const [typed, setTyped] = useState<string>();
  const own = months.filter((month) => month.name === name);
  const monthOf = (day: string) => own.find(({ period }) => period === `${day.slice(0, 7)}-01`);
  const day = typed ?? (monthOf(todayIn(of)) ? todayIn(of) : (own[0]?.period ?? ""));
  const isDay = day.length === "2027-01-01".length && isSpan(day);
  const load = useLive(async () => (isDay ? read(name, day) : undefined), [name, day]);
  return (
    <>
      <div class="community-pairs">
        <Choice
          label={t("community.schedule")}
          options={schedules.map((one) => [one, one])}
          value={name}
          onValue={setName}
        />
        <DayField label={t("community.day")} value={day} onValue={setTyped} />
      </div>
      <Loaded load={load}>
        {(prices) =>
          prices ? (
            <DayOfPrices zone={of} day={day} of={prices} names={monthOf(day)?.names ?? []} />
          ) : (
            <Notice tone="info">{t("community.schedule.no_day")}</Notice>
          )
        }
      </Loaded>
    </>
  );
}
