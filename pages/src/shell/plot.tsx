/** Bars, one upon another, with their figures as a table for who does not see them. */
import "uplot/dist/uPlot.min.css";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import uPlot from "uplot";
import * as format from "./format";
import { Table } from "./layout";
import { language, t } from "./words";

export type Colour = "sun" | "leaf" | "sky" | "grey" | "red";

export interface Series {
  label: string;
  colour: Colour;
  /** For drawing; null is missing, which is not zero. */
  values: (number | null)[];
  /** The exact figure, for reading. */
  text?(index: number): string;
}

export interface PlotProps {
  title: string;
  /** What the bars are of: "Day". */
  head: string;
  labels: string[];
  /** Shorter ones for the axis. */
  ticks?: string[];
  /** Steps between them that are natural: [4, 8, 12, 24] for quarter-hours. */
  steps?: number[];
  unit: string;
  series: Series[];
  /** Thresholds, drawn over the bars. */
  lines?: Series[];
}

const HEIGHT = 240;
/** Larger labels would leave no room for the bars; the table has all figures. */
const ZOOM_MAX = 1.5;
const THEMES = ["(prefers-color-scheme: dark)", "(forced-colors: active)"];

/** Each series ends where it and those of its sign before it end. The tallest is drawn first. */
export function stacked(series: Series[]): (number | null)[][] {
  const end = (upTo: number, at: number, sign: number) =>
    series.slice(0, upTo + 1).reduce((sum, { values }) => {
      const value = values[at] ?? 0;
      return value * sign > 0 ? sum + value : sum;
    }, 0);
  const ends = series.map(({ values }, which) =>
    values.map((value, at) => (value === null ? null : end(which, at, Math.sign(value)))),
  );
  return ends.reverse();
}

function draw(place: HTMLElement, plot: PlotProps, point: (at: number | null) => void): uPlot {
  const { labels, ticks = labels, steps = [1, 2, 3, 5, 7, 10, 15, 30, 60, 120], series } = plot;
  const { lines = [] } = plot;
  const colour = (name: string) => () => getComputedStyle(place).getPropertyValue(`--${name}`);
  // A canvas follows neither forced colours nor the size of text by itself.
  const ink = () => getComputedStyle(place).color;
  const zoom = Math.min(Number.parseFloat(getComputedStyle(place).fontSize) / 16, ZOOM_MAX);
  const font = `${Math.round(13 * zoom)}px system-ui`;
  const axis = { stroke: ink, font, ticks: { show: false } };
  const longest = Math.max(...ticks.map((tick) => tick.length), 1);
  const options: uPlot.Options = {
    width: place.clientWidth,
    height: HEIGHT,
    legend: { show: false },
    cursor: { y: false, points: { show: false }, drag: { x: false } },
    hooks: { setCursor: [({ cursor }) => point(cursor.idx ?? null)] },
    scales: {
      x: { time: false, range: [-0.5, labels.length - 0.5] },
      y: {
        range: (_, least, most) => [Math.min(0, least * 1.1), Math.max(0, most * 1.1) || +!least],
      },
    },
    axes: [
      {
        ...axis,
        size: 28 * zoom,
        space: longest * 7 * zoom + 12,
        incrs: [...steps, labels.length],
        grid: { show: false },
        values: (_, places) => places.map((at) => ticks[at] ?? ""),
      },
      {
        ...axis,
        size: (_, texts) =>
          Math.max(...(texts ?? []).map((text) => text.length), 2) * 8 * zoom + 12,
        grid: { stroke: colour("line"), width: 1 },
        values: (_, places) => places.map((at) => format.number(at)),
      },
    ],
    series: [
      {},
      ...series.toReversed().map((one) => ({
        fill: colour(one.colour),
        width: 0,
        points: { show: false },
        paths: uPlot.paths.bars?.({ size: [labels.length > 60 ? 1 : 0.75, 56] }),
      })),
      ...lines.map((one) => ({
        stroke: colour(one.colour),
        width: 2,
        dash: [8, 5],
        points: { show: labels.length === 1 },
      })),
    ],
  };
  return new uPlot(
    options,
    [labels.map((_, at) => at), ...stacked(series), ...lines.map(({ values }) => values)],
    place,
  );
}

function textOf({ values, text }: Series, at: number, unit: string): string {
  const value = values[at] ?? null;
  if (value === null) return t("shell.missing");
  return text?.(at) ?? `${format.number(value)}\u00a0${unit}`;
}

export function Plot(plot: PlotProps) {
  const { title, head, labels, unit } = plot;
  const series = [...plot.series, ...(plot.lines ?? [])];
  const place = useRef<HTMLDivElement>(null);
  const [at, setAt] = useState<number | null>(null);
  const [opened, setOpened] = useState(false);
  useLayoutEffect(() => {
    const box = place.current as HTMLElement;
    const drawn = draw(box, plot, setAt);
    const sizes = new ResizeObserver(() =>
      drawn.setSize({ width: box.clientWidth, height: HEIGHT }),
    );
    sizes.observe(box);
    const themes = THEMES.map((query) => matchMedia(query));
    for (const theme of themes) theme.onchange = () => drawn.redraw();
    return () => {
      for (const theme of themes) theme.onchange = null;
      sizes.disconnect();
      drawn.destroy();
    };
  }, [JSON.stringify([language(), labels, series])]);
  const columns = series.map((one) => ({
    head: one.label,
    cell: (_: string, index: number) => textOf(one, index, unit),
    figures: true,
  }));
  return (
    <figure class="plot">
      <figcaption>
        {title} {unit && <span class="hint">({unit})</span>}
      </figcaption>
      <div ref={place} class="canvas" role="img" aria-label={title} />
      <ul class="legend">
        {series.map((one) => (
          <li key={one.label} class={one.colour}>
            {one.label} {at !== null && <b>{textOf(one, at, unit)}</b>}
          </li>
        ))}
        {at !== null && <li>{labels[at]}</li>}
      </ul>
      <details onToggle={(event) => setOpened(event.currentTarget.open)}>
        <summary>{t("shell.figures")}</summary>
        {opened && (
          <Table caption={title} rows={labels} columns={[{ head, cell: String }, ...columns]} />
        )}
      </details>
    </figure>
  );
}
