/** Which readings of a month are missing: a row for each incomplete meter, a square a day. */
import type { Amount } from "concordat";
import { useState } from "preact/hooks";
import { MemberLink } from "../jobs/parts";
import { quartersOf } from "../my/calendar";
import { current } from "../shell/cache";
import * as format from "../shell/format";
import { t } from "../shell/words";
import { daysOf, ranges, todayIn } from "./calendar";
import { type Community, type Member, membersOf, rowsOf, takesPart } from "./contract";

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

const FIRST_METERS = 5;

/** The longest gaps come first; who has no day in the month is left out. */
function stripsOf(of: Community, month: string, members: Member[], daily: Daily[]): Strip[] {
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
    .sort((a, b) => b.missing - a.missing);
}

export function readingsOf(of: Community, month: string) {
  return current(["readings", of.name, month], async () => {
    const [members, daily] = await Promise.all([
      membersOf(of),
      rowsOf<Daily>(of, "daily", [`${month}-01`]),
    ]);
    const strips = stripsOf(of, month, members, daily);
    const missing = strips.reduce((sum, strip) => sum + strip.missing, 0);
    return { month, members, daily, strips, missing };
  });
}

function Row({ strip }: { strip: Strip }) {
  const { member, days, missing } = strip;
  const lacking = ranges(days.filter((one) => one.missing > 0).map(({ day }) => day));
  return (
    <li>
      <span class="community-who">
        <MemberLink party={member.meter} /> <small>{t(`community.${member.side}`)}</small>
      </span>
      <span class="community-days" aria-hidden="true">
        {days.map(({ day, state }) => (
          <i key={day} class={state} title={`${format.day(day)}: ${t(`community.day.${state}`)}`} />
        ))}
      </span>
      <span class="community-lacks bad">
        {t("community.lacks", { number: format.number(missing), days: lacking })}
      </span>
    </li>
  );
}

export function Gaps({ month, strips }: { month: string; strips: Strip[] }) {
  const [isWhole, setWhole] = useState(false);
  const incomplete = strips.filter(({ missing }) => missing > 0);
  const complete = strips.length - incomplete.length;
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
        {(isWhole ? incomplete : incomplete.slice(0, FIRST_METERS)).map((strip) => (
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
      {incomplete.length > FIRST_METERS && (
        <div class="buttons">
          <button type="button" aria-expanded={isWhole} onClick={() => setWhole(!isWhole)}>
            {isWhole ? t("letters.fewer") : t("letters.all", { count: incomplete.length })}
          </button>
        </div>
      )}
      {complete > 0 && <p>{t("community.gaps.others", { count: format.number(complete) })}</p>}
    </>
  );
}
