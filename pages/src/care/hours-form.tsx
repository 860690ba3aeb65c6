/** The fields of a month's hours: a calendar, the usual hours, and exceptions by day. */
import type { ComponentChildren } from "preact";
import { Action, Choice, Field, Form } from "../shell/controls";
import { Restored, type SavedDraft } from "../shell/drafts";
import { t, UserError } from "../shell/words";
import { labelOf } from "../values/labels";
import { Calendar, dayName, totalOf } from "./calendar";
import { scheme } from "./contracts";
import { hours, period, spelled, typedMinutes } from "./durations";
import { type Engagement, entriesOf } from "./engagement";
import { copyEntries, daysOf, type Period } from "./months";
import { careName } from "./parts";
import type { Entry } from "./rows";

/** `others`: by kind of care, how many of the hours were of that kind instead. */
type Work = { hours: string; care: string; others?: Record<string, string> };

/** `days` has the ticked ones, each with what differs from the usual. */
export type Typed = Work & {
  days: Record<string, Partial<Work>>;
  /** From the caregiver. */
  received?: string;
  /** By the office, of a paper claim. */
  arrived?: string;
};

function commonest(texts: string[]): string {
  const count = (text: string) => texts.filter((other) => other === text).length;
  return texts.toSorted((a, b) => count(b) - count(a))[0] ?? "";
}

export function typedOf(entries: Entry[]): Typed {
  const all = entries.map(({ day, minutes, care, others = [] }) => ({
    day,
    hours: hours(minutes),
    care,
    others: Object.fromEntries(others.map((part) => [part.care, hours(part.minutes)])),
  }));
  const usual = {
    hours: commonest(all.map((it) => it.hours)),
    care: commonest(all.map((it) => it.care)),
  };
  const own = (it: Work, key: keyof typeof usual) =>
    it[key] === usual[key] ? {} : { [key]: it[key] };
  const days = all.map((it) => [
    it.day,
    { ...own(it, "hours"), ...own(it, "care"), others: it.others },
  ]);
  return { ...usual, days: Object.fromEntries(days) };
}

const agreed = ({ terms: { functions } }: Period, care: string) =>
  functions.includes(care) ? care : (functions[0] ?? "");

const otherKinds = (span: Period, work: Work) =>
  span.terms.functions.filter((care) => care !== agreed(span, work.care));

function readOthers(work: Work, span: Period, total: bigint): Entry["others"] {
  const others = otherKinds(span, work)
    .map((care) => ({ care, minutes: typedMinutes(work.others?.[care]?.trim() || "0") }))
    .filter(({ minutes }) => minutes > 0n);
  if (others.reduce((all, { minutes }) => all + minutes, 0n) >= total) {
    throw new UserError(t("care.hours.other.range", { hours: spelled(total) }));
  }
  return others;
}

/** A warning if these are more hours than the agreement has. */
export function aboveAgreed({ terms: { minutes: most } }: Period, entries: Entry[]): string {
  const isAbove = most !== undefined && entries.reduce((all, it) => all + it.minutes, 0n) > most;
  return isAbove ? t("care.hours.above", { hours: spelled(most) }) : "";
}

const DAY_MINUTES = 1440n;

export function read(typed: Typed, span: Period): { entries: Entry[]; problem?: string } {
  const entries: Entry[] = [];
  for (const day of daysOf(span).filter((one) => one in typed.days)) {
    const work = { ...typed, ...typed.days[day] };
    let field = typed.days[day]?.hours === undefined ? t("care.hours.usual") : dayName(day);
    try {
      const minutes = typedMinutes(work.hours);
      if (minutes === 0n || minutes > DAY_MINUTES) {
        throw new UserError(t("care.hours.range", { hours: spelled(DAY_MINUTES) }));
      }
      field = dayName(day);
      const others = readOthers(work, span, minutes);
      entries.push({ day, minutes, rate: span.terms.rate, care: agreed(span, work.care), others });
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      return { entries, problem: `${field}: ${error.message}` };
    }
  }
  return { entries, problem: entries.length === 0 ? t("care.hours.tick") : undefined };
}

function WorkFields(props: {
  span: Period;
  day?: string;
  work: Work;
  onWork(change: Partial<Work>): void;
}) {
  const { span, day, work, onWork } = props;
  const kind = labelOf({ contract: scheme().care, event: "submit" }, "care");
  return (
    <>
      <Field
        label={day ? dayName(day) : t("care.hours.usual")}
        hint={day ? undefined : t("care.hours.hint")}
        autocomplete="off"
        value={work.hours}
        onValue={(text) => onWork({ hours: text })}
      />
      {span.terms.functions.length > 1 && (
        <Choice
          label={day ? `${kind}, ${dayName(day)}` : kind}
          options={span.terms.functions.map((care) => [care, careName(care)])}
          value={agreed(span, work.care)}
          onValue={(care) => onWork({ care })}
        />
      )}
      {day &&
        otherKinds(span, work).map((care) => (
          <Field
            key={care}
            label={t("care.hours.other.field", { care: careName(care), day: dayName(day) })}
            autocomplete="off"
            value={work.others?.[care] ?? ""}
            onValue={(text) => onWork({ others: { ...work.others, [care]: text } })}
          />
        ))}
    </>
  );
}

function Copy({ of, span, onCopy }: { of: Engagement; span: Period; onCopy(typed: Typed): void }) {
  const [source] = [...of.sheets, ...of.claims]
    .filter(({ before }) => before <= span.from)
    .sort((a, b) => b.from.localeCompare(a.from));
  if (source === undefined) return null;
  const run = async () => onCopy(typedOf(copyEntries(await entriesOf(of, source), source, span)));
  return (
    <div class="buttons">
      <Action
        label={t("care.hours.copy", { period: period(source.from, source.before) })}
        run={run}
      />
    </div>
  );
}

export function HoursForm(props: {
  of: Engagement;
  span: Period;
  typed: Typed;
  draft: SavedDraft<Typed>;
  onEntries(entries: Entry[]): void;
  children?: ComponentChildren;
}) {
  const { of, span, typed, draft } = props;
  const { days } = typed;
  const { entries, problem } = read(typed, span);
  const workOn = (day: string) => days[day] && { ...typed, ...days[day] };
  const texts = new Map(entries.map(({ day, minutes }) => [day, hours(minutes)]));
  function tick(day: string): void {
    const { [day]: ticked, ...others } = days;
    draft.edit({ days: ticked ? others : { ...days, [day]: {} } });
  }
  async function check(): Promise<void> {
    if (problem) throw new UserError(problem);
    props.onEntries(entries);
  }
  return (
    <Form label={t("forms.check")} run={check}>
      <Restored draft={draft} />
      <Copy of={of} span={span} onCopy={draft.edit} />
      <WorkFields span={span} work={typed} onWork={draft.edit} />
      <p class="hint">{t("care.hours.tick")}</p>
      <Calendar span={span} textOf={(day) => texts.get(day) ?? workOn(day)?.hours} onTick={tick} />
      <p role="status">
        <strong>{problem ? "" : totalOf(entries)}</strong>
        <br />
        {aboveAgreed(span, entries)}
      </p>
      <details hidden={Object.keys(days).length === 0}>
        <summary>{t("care.hours.exceptions")}</summary>
        {daysOf(span).map((day) => {
          const work = workOn(day);
          const onWork = (change: Partial<Work>) =>
            draft.edit({ days: { ...days, [day]: { ...days[day], ...change } } });
          return work && <WorkFields key={day} {...{ span, day, work, onWork }} />;
        })}
      </details>
      {props.children}
    </Form>
  );
}
