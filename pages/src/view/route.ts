/** Addresses within a contract: pairs of section and row, then possibly an action's name. */
import type { Key } from "concordat";
import { t, UserError } from "../shell/words";
import { type Cell, cellsOf } from "./display";
import type { Action, Section } from "./format";
import type { Scope } from "./scope";
import { Rows, tableOf, typed } from "./source";
import { type Fields, listOf, textOf } from "./values";

/** In place of a row, for a section's own actions. */
export const NO_ROW = "-";

/** A built record has no keys, so all its values identify it. */
export function rowKey(row: Fields): string {
  const table = tableOf(row);
  const parts = table
    ? [table.name, ...table.keys.map(({ name }) => row[name])]
    : Object.values(row);
  return parts.map((part) => textOf(part).replaceAll("~", "~0").replaceAll("!", "~1")).join("!");
}

async function findRow(rows: unknown, key: string): Promise<unknown> {
  if (rows instanceof Rows) {
    const [, ...parts] = key
      .split("!")
      .map((one) => one.replaceAll("~1", "!").replaceAll("~0", "~"));
    if (parts.length !== rows.table.keys.length) return undefined;
    const keys = rows.table.keys.map(({ type }, at) => typed(type, parts[at]) as Key);
    return rows.at(keys.slice(rows.keys.length));
  }
  for await (const row of listOf(rows)) if (row && rowKey(row as Fields) === key) return row;
  return undefined;
}

/** Of a section's own values and actions, as opposed to those of its rows. */
export function sectionScope(outer: Scope, section: Section): Scope {
  return section.rows ? outer : outer.define(section.let);
}

export interface Target {
  scope: Scope;
  sections: Section[];
  actions: Action[];
  /** The columns of the innermost row. */
  cells: Cell[];
}

/** `where` is not applied: a row's page stays open when an action takes it off its list. */
export async function resolve(scope: Scope, view: Section[], pairs: string[]): Promise<Target> {
  let target: Target = { scope, sections: view, actions: [], cells: [] };
  for (let at = 0; at + 1 < pairs.length; at += 2) {
    const [name, key = ""] = pairs.slice(at);
    const section = target.sections.find((one) => one.name === name);
    const outer = section && sectionScope(target.scope, section);
    if (!section || !outer || !(await outer.allows(section.if)))
      throw new UserError(t("cases.gone"));
    if (key === NO_ROW) {
      return { ...target, scope: outer, sections: [], actions: section.actions ?? [] };
    }
    const row = await findRow(await outer.value(section.rows), key);
    if (row === undefined) throw new UserError(t("cases.gone"));
    const inner = outer.with(row as Fields).define(section.let);
    const cells = await cellsOf(inner, section.name, section.columns);
    const { details = [], row_actions: actions = [] } = section;
    target = { scope: inner, sections: details, actions, cells };
  }
  return target;
}

/** The page that lists the last pair. */
export function parentOf(view: Section[], pairs: string[]): string[] {
  if (pairs.length > 2) return pairs.slice(0, -2);
  const tab = view.find(({ name }) => name === pairs[0])?.tab;
  return tab ? [tab] : [];
}
