/** The main figure of a view, for its card on the home page. */
import { firstFigureOf } from "../dues/texts";
import type { Figure } from "../shell/task";
import { cellsOf } from "./display";
import { duesIn } from "./dues";
import type { Section } from "./format";
import { findRows } from "./matches";
import { sectionScope } from "./route";
import type { Scope } from "./scope";

const CASES_MAX = 200;

async function figureIn(outer: Scope, section: Section): Promise<Figure | undefined> {
  const scope = sectionScope(outer, section);
  if (!(section.card || section.dues) || !(await scope.allows(section.if))) return undefined;
  if (section.card) {
    const [cell] = await cellsOf(scope, section.name, [section.card]);
    return cell?.text ? { label: cell.label, value: cell.text } : undefined;
  }
  const { matches } = section.rows
    ? await findRows(scope, section, { limit: CASES_MAX })
    : { matches: [{ scope }] };
  const all = await Promise.all(matches.map((one) => duesIn(one.scope, section)));
  return firstFigureOf(all.flatMap((one) => (one?.isOwn ? [one] : [])));
}

/** From the first section that has one. */
export async function mainFigure(scope: Scope, view: Section[]): Promise<Figure | undefined> {
  for (const section of view) {
    const figure = await figureIn(scope, section);
    if (figure) return figure;
  }
  return undefined;
}
