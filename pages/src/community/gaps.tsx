/** Which readings of a month are missing: a row a member, a square a day. */
import type { Amount } from "concordat";
import { Person } from "../jobs/parts";
import { quartersOf } from "../my/calendar";
import * as format from "../shell/format";
import { t } from "../shell/words";
import { daysOf, ranges, todayIn } from "./calendar";
import { type Community, type Member, takesPart } from "./contract";

export interface Daily {
  meter: string;
  side: Member["side"];
  day: string;
  energy: Amount;
  local: Amount;
  slots: bigint;
}

/** "away": no reading is expected, as the day is not over or the member does not take part. */
const STATES = ["whole", "part", "none", "away"] as const;

export interface Strip {
  member: Member;
  days: { day: string; state: (typeof STATES)[number]; missing: number }[];
  missing: number;
}

/** Those with gaps come first; who has no day in the month is left out. */
export function stripsOf(of: Community, month: string, members: Member[], daily: Daily[]): Strip[] {
  const slots = new Map(daily.map((row) => [`${row.meter} ${row.side} ${row.day}`, row.slots]));
  const today = todayIn(of);
  const all = daysOf(month);
  return members
    .map((member): Strip => {
      const days = all.map((day): Strip["days"][number] => {
        if (day >= today || !takesPart(member, day)) return { day, state: "away", missing: 0 };
        const has = Number(slots.get(`${member.meter} ${member.side} ${day}`) ?? 0);
        const missing = Math.max(quartersOf(day, of) - has, 0);
        return { day, state: missing === 0 ? "whole" : has > 0 ? "part" : "none", missing };
      });
      return { member, days, missing: days.reduce((sum, { missing }) => sum + missing, 0) };
    })
    .filter(({ days }) => days.some(({ state }) => state !== "away"))
    .sort((a, b) => Number(b.missing > 0) - Number(a.missing > 0));
}

function Row({ strip }: { strip: Strip }) {
  const { member, days, missing } = strip;
  const lacking = ranges(days.filter((one) => one.missing > 0).map(({ day }) => day));
  return (
    <li>
      <Person party={member.meter} name={t(`community.${member.side}`)} />
      <span class="community-days" aria-hidden="true">
        {days.map(({ day, state }) => (
          <i key={day} class={state} title={`${format.day(day)}: ${t(`community.day.${state}`)}`} />
        ))}
      </span>
      <span class={missing > 0 ? "community-lacks bad" : "community-lacks hint"}>
        {missing > 0
          ? t("community.lacks", { number: format.number(missing), days: lacking })
          : t("community.day.whole")}
      </span>
    </li>
  );
}

export function Gaps({ month, strips }: { month: string; strips: Strip[] }) {
  return (
    <>
      <ul class="community-gaps" aria-label={t("community.gaps")}>
        <li aria-hidden="true">
          <span class="community-days hint">
            {daysOf(month).map((day, index) => (
              <span key={day}>{index === 0 || index % 5 === 4 ? index + 1 : ""}</span>
            ))}
          </span>
        </li>
        {strips.map((strip) => (
          <Row key={`${strip.member.meter} ${strip.member.side}`} strip={strip} />
        ))}
      </ul>
      <p class="community-legend hint" aria-hidden="true">
        {STATES.map((state) => (
          <span key={state}>
            <i class={state} /> {t(`community.day.${state}`)}
          </span>
        ))}
      </p>
    </>
  );
}
