/** Energy by quarter-hour, day and month, with the neighbours' share in colour. */
import type { Amount } from "concordat";
import { go, href } from "../shell/address";
import { Action } from "../shell/controls";
import * as format from "../shell/format";
import { Card, Figure, Notice, Tabs } from "../shell/layout";
import { Loaded, useLive } from "../shell/load";
import { Plot, type Series } from "../shell/plot";
import { contractTitle } from "../shell/presentation";
import { t } from "../shell/words";
import { AllocationCard } from "./allocation-card";
import {
  clockOf,
  partsOf,
  QUARTER_MS,
  quarterLabels,
  quartersOf,
  startOf,
  startsOf,
  step,
} from "./calendar";
import type { Reading } from "./curves";
import { exportEnergy } from "./export";
import { type Meter, type Side, sidesOf } from "./holdings";
import {
  type Daily,
  dayAt,
  daysOf,
  isAllPending,
  localPartOf,
  NO_ENERGY,
  restOf,
  type Sum,
  sumOf,
  todayAt,
  total,
  wh,
} from "./metered";
import { Summary } from "./summary";

const KINDS = { 4: "year", 7: "month", 10: "day" } as const;
const kindOf = (span: string) => KINDS[span.length as keyof typeof KINDS];

export function spanText(span: string): string {
  if (kindOf(span) === "day") return format.day(span, { dateStyle: "full" });
  return kindOf(span) === "month" ? format.month(span) : span;
}

function seriesOf(
  label: string,
  colour: Series["colour"],
  all: (Amount | undefined)[],
  unit: string,
): Series {
  const text = (one: Amount) =>
    unit === "Wh" ? format.amount(one, { decimals: 3 }) : format.energy(one, 3);
  const values = all.map((one) => (one ? wh(one) / (unit === "Wh" ? 1 : 1000) : null));
  return { label, colour, values, text: (at) => text(all[at] ?? NO_ENERGY) };
}

/** Energy that is not settled has a colour of its own, since no share would look like none. */
function splitSeries(side: Side, bars: (Sum | undefined)[], unit: string): Series[] {
  function settled(label: string, colour: Series["colour"], part: (bar: Sum) => Amount): Series {
    const series = seriesOf(
      label,
      colour,
      bars.map((bar) => bar && part(bar)),
      unit,
    );
    const isPending = bars.map((bar) => bar && isAllPending(bar));
    return { ...series, text: (at) => (isPending[at] ? "–" : (series.text?.(at) ?? "")) };
  }
  const pending = bars.map((bar) => bar && (bar.pending ?? NO_ENERGY));
  return [
    settled(t(`my.${side}.local`), "sun", (bar) => bar.local),
    settled(t(`my.${side}.rest`), "grey", restOf),
    ...(bars.some((bar) => bar?.pending) ? [seriesOf(t("my.pending"), "sky", pending, unit)] : []),
  ];
}

/** A red stub on each bar that lacks readings, since an empty place would look like zero. */
function withGaps(series: Series[], gaps: number[]): Series[] {
  if (gaps.every((count) => count <= 0)) return series;
  const heights = gaps.map((_, at) => series.reduce((sum, one) => sum + (one.values[at] ?? 0), 0));
  const stub = (Math.max(...heights) || 1) / 30;
  const values = gaps.map((count) => (count > 0 ? stub : 0));
  const text = (at: number) => format.number(Math.max(gaps[at] ?? 0, 0));
  return [...series, { label: t("my.gaps"), colour: "red", values, text }];
}

export function Totals({ side, sum }: { side: Side; sum: Sum }) {
  const part = localPartOf(sum);
  const percent = (value: number) => format.number(value, { style: "percent" });
  const whole = <Figure label={t(`my.${side}`)} value={format.energy(sum.energy, 2)} />;
  if (isAllPending(sum)) {
    return (
      <div class="my-figures">
        {whole}
        <Figure label={t(`my.${side}.local`)} value={t("my.pending")} />
      </div>
    );
  }
  return (
    <>
      <div class="my-figures">
        {whole}
        <Figure
          label={t(`my.${side}.local`)}
          value={format.energy(sum.local, 2)}
          note={percent(part)}
        />
        <Figure label={t(`my.${side}.rest`)} value={format.energy(restOf(sum), 2)} />
      </div>
      <div class="my-share" aria-hidden="true">
        <div style={{ width: `${part * 100}%` }} />
      </div>
    </>
  );
}

export function Lacks({ sum, expected }: { sum: Sum; expected: number }) {
  const count = expected - Number(sum.slots);
  const [missing, all] = [format.number(count), format.number(expected)];
  const estimated = format.number(sum.substitutes ?? 0n);
  return (
    <>
      {count > 0 && <Notice tone="warn">{t("my.missing", { missing, all })}</Notice>}
      {sum.pending && (
        <Notice tone="info">
          {t("my.provisional", { energy: format.energy(sum.pending, 2) })}
        </Notice>
      )}
      {!!sum.substitutes && <Notice tone="info">{t("my.substitutes", { estimated })}</Notice>}
    </>
  );
}

/** The days of a month, or the months of a year. */
export function SpanPlot(props: { meter: Meter; side: Side; span: string; days: Daily[] }) {
  const { meter, side, span, days } = props;
  const [today, monthly] = [todayAt(meter), kindOf(span) === "year"];
  const parts = partsOf(span).filter((part) => part <= today);
  const sums = parts.map((part) => sumOf(days.filter(({ day }) => day.startsWith(part))));
  const gaps = parts.map(
    (part, at) => quartersOf(part, meter.zone, today) - Number(sums[at]?.slots),
  );
  const bars = sums.map((sum) => (sum.slots > 0n ? sum : undefined));
  const tick = (part: string) =>
    monthly ? format.day(`${part}-01`, { month: "short" }) : `${Number(part.slice(8))}`;
  return (
    <Plot
      title={t(monthly ? "my.by_month" : "my.by_day", { span: spanText(span) })}
      head={t(monthly ? "my.month" : "my.day")}
      labels={parts.map((part) => (monthly ? format.month(part) : format.day(part)))}
      ticks={parts.map(tick)}
      unit="kWh"
      series={withGaps(splitSeries(side, bars, "kWh"), gaps)}
    />
  );
}

function Empty({ meter, span }: { meter: Meter; span: string }) {
  return (
    <Card>
      <p>{t("my.no_readings", { span: spanText(span) })}</p>
      <a href={href("my", "energy", meter.last)}>
        {t("my.last_read", { day: format.day(meter.last) })}
      </a>
    </Card>
  );
}

function Span({ meter, span }: { meter: Meter; span: string }) {
  const load = useLive(() => daysOf(meter, span), [meter, span]);
  const expected = quartersOf(span, meter.zone, todayAt(meter));
  function ofSide(side: Side, days: Daily[]) {
    const over = days.filter(({ day }) => day < todayAt(meter));
    return (
      <Card key={side}>
        <Totals side={side} sum={sumOf(days)} />
        <SpanPlot meter={meter} side={side} span={span} days={days} />
        <Lacks sum={{ ...sumOf(over), pending: sumOf(days).pending }} expected={expected} />
      </Card>
    );
  }
  return (
    <Loaded load={load}>
      {(days) =>
        days.length === 0 ? (
          <Empty meter={meter} span={span} />
        ) : (
          sidesOf(days).map((side) =>
            ofSide(
              side,
              days.filter((one) => one.side === side),
            ),
          )
        )
      }
    </Loaded>
  );
}

interface Quarters {
  meter: Meter;
  day: string;
  side: Side;
  readings: Reading[];
}

const isUnsettled = (readings: Reading[]) => readings.some(({ local }) => local === undefined);

function DayPlot({ meter, day, side, readings }: Quarters) {
  const starts = startsOf(day, meter.zone);
  const read = new Map(readings.map((one) => [+one.start, one]));
  const bars = starts.map((start) => {
    const { energy, local = NO_ENERGY } = read.get(start) ?? {};
    return energy && { energy, local: local.compare(energy) > 0 ? energy : local, slots: 1n };
  });
  const whole = seriesOf(
    t(`my.${side}`),
    "sky",
    bars.map((bar) => bar?.energy),
    "Wh",
  );
  const gaps = starts.map((start) => +(!read.has(start) && start + QUARTER_MS <= Date.now()));
  const estimated = new Set(
    readings.flatMap(({ start, substitute }) => (substitute ? +start : [])),
  );
  const labels = quarterLabels(starts, meter.zone).map((clock, at) =>
    estimated.has(starts[at] ?? 0) ? t("my.estimated", { clock }) : clock,
  );
  return (
    <Plot
      title={t("my.by_quarter")}
      head={t("my.from")}
      labels={labels}
      ticks={starts.map((start) => clockOf(start, meter.zone))}
      steps={[4, 8, 12, 24, 48]}
      unit="Wh"
      series={withGaps(isUnsettled(readings) ? [whole] : splitSeries(side, bars, "Wh"), gaps)}
    />
  );
}

interface DayProps {
  meter: Meter;
  day: string;
  readings: Reading[];
  days: Daily[];
}

export function DayRead({ meter, day, readings, days }: DayProps) {
  const over = Math.floor((Date.now() - startOf(day, meter.zone)) / QUARTER_MS);
  const expected = Math.min(quartersOf(day, meter.zone), over);
  const cards = sidesOf(readings).map((side) => {
    const own = readings.filter((one) => one.side === side);
    const isPending = isUnsettled(own);
    const stored = sumOf(days.filter((one) => one.side === side));
    // Quarter-hours that wait to be collected are not in `daily` yet.
    const energy = total(own.map((one) => one.energy));
    const sum = isPending ? { ...stored, energy, local: NO_ENERGY, pending: energy } : stored;
    const slots = meter.points.length > 1 ? stored.slots : BigInt(own.length);
    return (
      <Card key={side}>
        <Totals side={side} sum={sum} />
        <DayPlot meter={meter} day={day} side={side} readings={own} />
        <Lacks sum={{ ...sum, slots }} expected={expected} />
      </Card>
    );
  });
  return (
    <>
      {cards}
      {quartersOf(day, meter.zone) !== 96 && (
        <p class="hint">{t("my.clocks", { hours: quartersOf(day, meter.zone) / 4 })}</p>
      )}
      <AllocationCard meter={meter} day={day} readings={readings} />
    </>
  );
}

function Day({ meter, day }: { meter: Meter; day: string }) {
  const load = useLive(() => dayAt(meter, day), [meter, day]);
  return (
    <Loaded load={load}>
      {(read) =>
        read.readings.length === 0 ? (
          <Empty meter={meter} span={day} />
        ) : (
          <DayRead meter={meter} day={day} {...read} />
        )
      }
    </Loaded>
  );
}

/** One step down: a month of the year, or a day of the month. */
function Parts({ span, today }: { span: string; today: string }) {
  const monthly = kindOf(span) === "year";
  const text = (part: string) =>
    monthly ? format.day(`${part}-01`, { month: "short" }) : Number(part.slice(8));
  return (
    <nav class="my-parts" aria-label={t(monthly ? "my.pick_month" : "my.pick_day")}>
      <p class="hint">{t(monthly ? "my.pick_month" : "my.pick_day")}</p>
      {partsOf(span)
        .filter((part) => part <= today)
        .map((part) => (
          <a key={part} href={href("my", "energy", part)}>
            {text(part)}
          </a>
        ))}
    </nav>
  );
}

export function Energy({ meters, span: asked }: { meters: Meter[]; span: string | undefined }) {
  const newest = meters.reduce((a, b) => (b.last > a.last ? b : a));
  const span = asked ?? newest.last;
  const day = newest.last.startsWith(span) ? newest.last : `${span}-01-01`.slice(0, 10);
  const tabs = [day, day.slice(0, 7), day.slice(0, 4)].map((one) => ({
    href: href("my", "energy", one),
    label: t(`my.${kindOf(one)}`),
    current: one === span,
  }));
  const today = todayAt(newest);
  return (
    <>
      <div class="my-when">
        <Tabs tabs={tabs} label={t("my.span")} />
        <div class="my-step">
          <button
            type="button"
            aria-label={t("my.earlier")}
            onClick={() => go("my", "energy", step(span, -1))}
          >
            ‹
          </button>
          <h2 aria-live="polite">{spanText(span)}</h2>
          <button
            type="button"
            aria-label={t("my.later")}
            onClick={() => go("my", "energy", step(span, 1))}
          >
            ›
          </button>
        </div>
      </div>
      {meters.map((meter) => (
        <div key={meter.schema}>
          {meters.length > 1 && <h3>{contractTitle(meter.schema)}</h3>}
          {kindOf(span) === "day" ? (
            <Day meter={meter} day={span} />
          ) : (
            <Span meter={meter} span={span} />
          )}
          {kindOf(span) === "month" && <Summary meter={meter} month={span} />}
          <div class="buttons">
            <Action label={t("my.export")} run={() => exportEnergy(meter, span)} />
          </div>
        </div>
      ))}
      {kindOf(span) !== "day" && span <= today && <Parts span={span} today={today} />}
    </>
  );
}
