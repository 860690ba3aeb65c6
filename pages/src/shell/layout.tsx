/** What screens are made of. */
import type { ComponentChildren } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { currentPath, href } from "./address";
import { institution } from "./site";
import { t } from "./words";

type Children = { children?: ComponentChildren };
export type Tone = "good" | "warn" | "bad" | "info";

let firstPage = true;

/** A screen. Its heading takes the focus at each new address, so that a screen reader tells it. */
export function Page(
  props: {
    title: string;
    /** Shown in place of the title, which still names the browser's tab. */
    heading?: ComponentChildren;
    lead?: string /** Beside the heading. */;
    actions?: ComponentChildren;
  } & Children,
) {
  const heading = useRef<HTMLHeadingElement>(null);
  useEffect(() => {
    document.title = `${props.title} · ${institution().name ?? "Concordat"}`;
  }, [props.title]);
  useEffect(() => {
    const inside = document.activeElement?.closest("main, .account[open], .menu.open");
    if (!firstPage && !inside) heading.current?.focus();
    firstPage = false;
  }, [currentPath().join("/")]);
  return (
    <>
      <div class="heading">
        <div>
          <h1 ref={heading} tabIndex={-1}>
            {props.heading ?? props.title}
          </h1>
          {props.lead && <p class="lead">{props.lead}</p>}
        </div>
        {props.actions && <div class="buttons">{props.actions}</div>}
      </div>
      {props.children}
    </>
  );
}

export function Nowhere() {
  return (
    <Page title={t("shell.nowhere")} lead={t("shell.nowhere.help")}>
      <a href={href()}>{t("shell.home")}</a>
    </Page>
  );
}

export function Card({ title, children }: { title?: string } & Children) {
  return (
    <section class="card">
      {title && <h2>{title}</h2>}
      {children}
    </section>
  );
}

/** Two children: the main content, and what stands beside it in a wide window of staff. */
export function Columns({ children }: Children) {
  return <div class="columns">{children}</div>;
}

/** The figures that a screen begins with. */
export function Totals({ children }: Children) {
  return <div class="card totals">{children}</div>;
}

/** A second row of them on a screen needs a `label`. */
export function Tabs(props: {
  tabs: { href: string; label: string; current: boolean }[];
  label?: string;
}) {
  const { tabs, label = t("shell.sections") } = props;
  return (
    <nav class="tabs" aria-label={label}>
      {tabs.map(({ href, label, current }) => (
        <a key={href} href={href} aria-current={current ? "page" : undefined}>
          {label}
        </a>
      ))}
    </nav>
  );
}

/** `live` has a screen reader tell it; `focus` is for one that replaces what was pressed. */
export function Notice(
  props: { tone: Tone; live?: "alert" | "status"; focus?: boolean } & Children,
) {
  const box = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (props.focus) box.current?.focus();
  }, []);
  const tabIndex = props.focus ? -1 : undefined;
  return (
    <div ref={box} class={`notice ${props.tone}`} role={props.live} tabIndex={tabIndex}>
      {props.children}
    </div>
  );
}

export function Badge({ tone, children }: { tone: Tone } & Children) {
  return <span class={`badge ${tone}`}>{children}</span>;
}

/** Such as FA-2026-0013 or R-15. */
const REFERENCE = /((?<!\S)\S*\w-\d\S*)/;

/** Browsers break a line after any hyphen, also in a reference. Other content stays as it is. */
export function withWholeReferences(content: ComponentChildren): ComponentChildren {
  const parts = typeof content === "string" ? content.split(REFERENCE) : [];
  if (parts.length < 2) return content;
  return (
    <span>
      {parts.map((part, at) =>
        at % 2 === 0 ? (
          part
        ) : (
          <span key={at} class="unbroken">
            {part}
          </span>
        ),
      )}
    </span>
  );
}

/** One large figure. */
export function Figure(props: { label: string; value: string; note?: string }) {
  return (
    <p class="figure">
      <span>{props.label}</span> <strong>{props.value}</strong>{" "}
      <small>{withWholeReferences(props.note)}</small>
    </p>
  );
}

export function Facts({ items }: { items: [string, ComponentChildren][] }) {
  return (
    <dl class="facts">
      {items.map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{withWholeReferences(value)}</dd>
        </div>
      ))}
    </dl>
  );
}

export interface Column<T> {
  head: string;
  cell(row: T, index: number): ComponentChildren;
  figures?: boolean;
}

/** On a phone, a longer text leaves two other columns too little room for their words. */
const SHORT_TEXT_MAX = 40;

const isLongText = (cell: unknown) => typeof cell === "string" && cell.length > SHORT_TEXT_MAX;

/** The first column names the row. On a phone, a table that is too wide becomes a list. */
export function Table<T>(props: {
  caption: string;
  columns: Column<T>[];
  rows: readonly T[];
  /** On a phone, each row's cells are then stacked. */
  isWide?: boolean;
}) {
  const { caption, columns } = props;
  const rows = props.rows.map((row, index) => columns.map((column) => column.cell(row, index)));
  const isWide = props.isWide ?? columns.length > (rows.flat().some(isLongText) ? 2 : 3);
  const kind = (column: Column<T>) => (column.figures ? "figures" : undefined);
  return (
    <table class={isWide ? "wide" : undefined}>
      <caption class="unseen">{caption}</caption>
      <thead>
        <tr>
          {columns.map((column) => (
            <th key={column.head} scope="col" class={kind(column)}>
              {column.head}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {rows.map((row, index) => (
          <tr key={index}>
            {columns.map((column, at) =>
              at === 0 ? (
                <th key={column.head} scope="row" class={kind(column)}>
                  {withWholeReferences(row[at])}
                </th>
              ) : (
                <td key={column.head} class={kind(column)} data-head={column.head}>
                  {withWholeReferences(row[at])}
                </td>
              ),
            )}
          </tr>
        ))}
      </tbody>
    </table>
  );
}
