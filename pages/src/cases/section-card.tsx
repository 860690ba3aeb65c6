/** Shows one section. */

import { Amount } from "concordat";
import { DuesPanel, Schedule } from "../dues/panel";
import { TransferDetails } from "../dues/transfer";
import { ActionMenu } from "../shell/action-menu";
import * as format from "../shell/format";
import { Card, type Column, Facts, Figure, Table } from "../shell/layout";
import { extendList, isNarrowed, List } from "../shell/list";
import { type Colour, Plot } from "../shell/plot";
import { unitSymbol } from "../shell/units";
import { t } from "../shell/words";
import { inDisplayUnit, showAmount } from "../values/codecs";
import { postingReason } from "../values/labels";
import type { Button, Content, Line } from "../view/content";
import type { Cell } from "../view/display";
import { compare, isDay } from "../view/values";

const BARS: Colour[] = ["sky", "leaf", "grey"];
const LINES: Colour[] = ["red", "sun"];

/** Staff get the first and "More". A resident has few choices, and should see them all. */
export function Buttons(props: {
  buttons: Button[];
  primary?: boolean;
  isFolded?: boolean;
  about?: string | undefined;
}) {
  const { buttons, primary, isFolded, about } = props;
  if (buttons.length === 0) return null;
  const links = buttons.map(({ label, href }, at) => (
    <a key={href} href={href} class={primary && at === 0 ? "button primary" : "button"}>
      {label}
    </a>
  ));
  if (isFolded) return <ActionMenu about={about}>{links}</ActionMenu>;
  return <div class="buttons">{links}</div>;
}

const linked = ({ href, text }: Cell) => (href ? <a href={href}>{text}</a> : text || undefined);

/** Columns without any value are left out. The first that is no link to a person opens the row. */
export function Lines(props: { title: string; lines: Line[]; isForStaff?: boolean }) {
  const { title, lines, isForStaff } = props;
  const isPeople = (at: number) => lines.some(({ cells }) => cells[at]?.href);
  const opening = Math.max(lines[0]?.cells.findIndex((_, at) => !isPeople(at)) ?? 0, 0);
  const columns = (lines[0]?.cells ?? []).flatMap(({ label }, at): Column<Line>[] => {
    const sample = lines.find(({ cells }) => cells[at]?.text)?.cells[at]?.value;
    const figures = at > 0 && (sample instanceof Amount || typeof sample === "bigint");
    function cell({ cells, href }: Line) {
      const own = cells[at] as Cell;
      return at === opening && href ? (
        <a href={href}>{own.text || t("cases.open")}</a>
      ) : (
        linked(own)
      );
    }
    return at === 0 || at === opening || sample !== undefined
      ? [{ head: label, cell, figures }]
      : [];
  });
  if (lines.some(({ buttons }) => buttons.length > 0)) {
    const cell = ({ buttons, cells }: Line) => (
      <Buttons buttons={buttons} isFolded={isForStaff} about={cells[0]?.text} />
    );
    columns.push({ head: t("cases.actions"), cell });
  }
  return lines.length > 0 ? <Table caption={title} columns={columns} rows={lines} /> : null;
}

function tickOf({ value, text }: Cell): string {
  if (isDay(value)) return format.day(`${value}`, { day: "numeric", month: "short" });
  if (!(value instanceof Date)) return text;
  return format.time(value, { weekday: "short", hour: "2-digit", minute: "2-digit" });
}

function Chart({ schema, section, points }: Content) {
  const sorted = points.toSorted(([a], [b]) => compare(a?.value, b?.value));
  const [axis = [], ...columns] = (sorted[0] ?? []).map((_, at) =>
    sorted.map((r) => r[at] as Cell),
  );
  const scaled = ({ value }: Cell) =>
    value instanceof Amount ? inDisplayUnit(schema, value) : value;
  const seriesOf = (some: Cell[][], colours: Colour[]) =>
    some.map((cells, at) => ({
      label: cells[0]?.label ?? "",
      colour: colours[at % colours.length] as Colour,
      values: cells.map((cell) => (cell.text ? Number.parseFloat(`${scaled(cell)}`) : null)),
      text: (index: number) => cells[index]?.text ?? "",
    }));
  const bars = seriesOf(columns.slice(0, section.plot?.y.length), BARS);
  const amount = columns[0]?.map(scaled).find((value) => value instanceof Amount);
  return (
    <Plot
      title={format.list(bars.map(({ label }) => label))}
      head={axis[0]?.label ?? ""}
      labels={axis.map(({ text }) => text)}
      ticks={axis.map(tickOf)}
      unit={unitSymbol(amount?.unit ?? "")}
      series={bars}
      lines={seriesOf(columns.slice(bars.length), LINES)}
    />
  );
}

function Postings({ schema, title, postings }: Content) {
  const style = { dateStyle: "medium", timeStyle: "short" } as const;
  return (
    <Table
      caption={title}
      rows={postings}
      columns={[
        {
          head: t("arg.reason"),
          cell: ({ clause, time }) => (
            <>
              {postingReason(schema, clause)}
              <div class="hint">{format.time(time, style)}</div>
            </>
          ),
        },
        { head: t("arg.amount"), cell: ({ amount }) => showAmount(schema, amount), figures: true },
      ]}
    />
  );
}

export function SectionCard(props: {
  content: Content;
  /** Another card of the page has the main action. */
  isQuiet?: boolean;
  isForStaff?: boolean;
  onChange(): void;
}) {
  const { content, isForStaff, onChange } = props;
  const { title, figures, facts, lines, points, postings, list, section, dues } = content;
  const isEmpty = lines.length + points.length + postings.length === 0;
  // A section of nothing but buttons is no record: it is itself the menu of its page.
  const isRecord = !!section.rows || figures.length + facts.length > 0;
  const extend = () => {
    extendList(list.name, list.state);
    onChange();
  };
  return (
    <Card title={title}>
      {content.hint && <p class="cases-text">{content.hint}</p>}
      {dues && (dues.isOwn ? <DuesPanel dues={dues} /> : <Schedule dues={dues} />)}
      {figures.length > 0 && (
        <div class="cases-figures">
          {figures.map(({ name, label, text }) => (
            <Figure key={name} label={label} value={text} />
          ))}
        </div>
      )}
      {facts.length > 0 && <Facts items={facts.map((cell) => [cell.label, linked(cell)])} />}
      {content.transfer && <TransferDetails {...content.transfer} />}
      <Buttons
        buttons={content.buttons}
        primary={!section.rows && !props.isQuiet}
        isFolded={isForStaff && isRecord}
      />
      {points.length > 0 && <Chart {...content} />}
      {section.columns && (
        <List {...list} onChange={onChange}>
          <Lines title={title} lines={lines} isForStaff={isForStaff} />
        </List>
      )}
      {postings.length > 0 && <Postings {...content} />}
      {content.empty && isEmpty && !list.more && !isNarrowed(list.state) && (
        <p role="status">{content.empty}</p>
      )}
      {list.more && !section.columns && (
        <button type="button" onClick={extend}>
          {t("list.more")}
        </button>
      )}
    </Card>
  );
}
