/** A month with the hours of each day, to read or to tick. */
import * as format from "../shell/format";
import { t } from "../shell/words";
import { hours, period, spelled } from "./durations";
import { daysOf, type Span } from "./months";
import { careName, hourlyRate } from "./parts";
import type { Entry } from "./rows";

const WEEK = daysOf({ from: "2024-01-01", before: "2024-01-08" });
const ARROWS: Record<string, number> = { ArrowLeft: -1, ArrowRight: 1, ArrowUp: -7, ArrowDown: 7 };

export const dayName = (day: string) =>
  format.day(day, { weekday: "long", day: "numeric", month: "long" });

function moveFocus(event: KeyboardEvent & { currentTarget: HTMLInputElement }): void {
  const step = ARROWS[event.key];
  if (step === undefined) return;
  event.preventDefault();
  const boxes = [...(event.currentTarget.closest("table")?.querySelectorAll("input") ?? [])];
  boxes[boxes.indexOf(event.currentTarget) + step]?.focus();
}

function Day({ day, text, onTick }: { day: string; text?: string; onTick?(day: string): void }) {
  const Box = onTick ? "label" : "div";
  return (
    <Box class={text === undefined ? "care-day" : "care-day ticked"}>
      {onTick && (
        <input
          type="checkbox"
          aria-label={dayName(day)}
          checked={text !== undefined}
          onChange={() => onTick(day)}
          onKeyDown={moveFocus}
        />
      )}
      {Number(day.slice(8))} <b>{text}</b>
    </Box>
  );
}

/** `textOf` is undefined for a day without care. */
export function Calendar(props: {
  span: Span;
  textOf(day: string): string | undefined;
  onTick?(day: string): void;
}) {
  const { span, textOf, onTick } = props;
  const blanks = (new Date(span.from).getUTCDay() + 6) % 7;
  const cells = [...Array<string>(blanks).fill(""), ...daysOf(span)];
  const weeks = Array.from({ length: Math.ceil(cells.length / 7) }, (_, week) =>
    WEEK.map((_, index) => cells[7 * week + index]),
  );
  return (
    <table class="care-calendar">
      <caption class="unseen">{period(span.from, span.before)}</caption>
      <thead>
        <tr>
          {WEEK.map((day) => (
            <th key={day} scope="col">
              {format.day(day, { weekday: "short" })}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {weeks.map((week) => (
          <tr key={week.join()}>
            {week.map((day, index) => (
              <td key={index}>{day && <Day day={day} text={textOf(day)} onTick={onTick} />}</td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

export function totalOf(entries: Entry[]): string {
  const minutes = entries.reduce((all, entry) => all + entry.minutes, 0n);
  return t("care.hours.total", { hours: spelled(minutes), count: entries.length });
}

export function Month({ span, entries }: { span: Span; entries: Entry[] }) {
  const texts = new Map(entries.map(({ day, minutes }) => [day, hours(minutes)]));
  const kinds = entries.map(({ care, rate }) => `${careName(care)}, ${hourlyRate(rate)}`);
  const others = entries.flatMap(({ day, others = [] }) =>
    others.map(({ minutes, care }) =>
      t("care.hours.other", { day: dayName(day), hours: spelled(minutes), care: careName(care) }),
    ),
  );
  return (
    <>
      <Calendar span={span} textOf={(day) => texts.get(day)} />
      <p>
        <strong>{totalOf(entries)}</strong>
        <br />
        {[...new Set(kinds)].join("; ")}
      </p>
      {others.map((text) => (
        <p key={text}>{text}</p>
      ))}
    </>
  );
}
