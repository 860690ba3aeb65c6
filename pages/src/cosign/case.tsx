/** The row that a request is about, found from its signed arguments by the contract's view. */
import type { Key } from "concordat";
import { Fragment } from "preact";
import { Card, Facts } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { language, t } from "../shell/words";
import type { ShownEvent } from "../signing/request";
import { allCases, rootScope } from "../view/cases";
import { lineOf } from "../view/content";
import { cellsOf, factsOf, heading } from "../view/display";
import type { Section } from "../view/format";
import { matchOf } from "../view/matches";
import { sectionScope } from "../view/route";
import type { Scope } from "../view/scope";
import { Rows } from "../view/source";
import type { Fields } from "../view/values";

interface Part {
  title: string;
  facts: [string, string][];
}

interface Found {
  facts: Part["facts"];
  parts: Part[];
  page: string | undefined;
}

/** What the row's own page shows outside its lists, less the facts that are `known`. */
function partsOf(row: Scope, { details = [] }: Section, known: Part["facts"]): Promise<Part[]> {
  const isNew = (fact: [string, string]) => !known.some((one) => `${one}` === `${fact}`);
  const each = details
    .filter(({ rows }) => rows === undefined)
    .map(async (part) => {
      const scope = sectionScope(row, part);
      const names = [...(part.figures ?? []), ...(part.facts ?? [])];
      const cells = (await scope.allows(part.if)) ? await cellsOf(scope, part.name, names) : [];
      const title = heading(row.source.contract, "view", part.name);
      return { title, facts: factsOf(cells).filter(isNew) };
    });
  return Promise.all(each);
}

/** The argument that the row's own action fills with this key, as `write_off` does `who`. */
function argumentFor(key: string, section: Section, event: string): string {
  const settings = (section.details ?? [])
    .flatMap(({ actions = [] }) => actions)
    .filter((action) => action.event === event)
    .flatMap(({ set = {} }) => Object.entries(set));
  return settings.find(([, value]) => value === key)?.[0] ?? key;
}

/** The section's row whose keys are among the arguments. */
async function rowIn(scope: Scope, section: Section, shown: ShownEvent): Promise<Found[]> {
  const args = shown.args as Fields;
  const rows =
    section.columns && (await scope.allows(section.if)) && (await scope.value(section.rows));
  if (!(rows instanceof Rows)) return [];
  const keys = rows.table.keys.map(
    ({ name }) => args[name] ?? args[argumentFor(name, section, shown.action)],
  );
  const row = keys.includes(undefined)
    ? undefined
    : await rows.at(keys.slice(rows.keys.length) as Key[]);
  if (!row) return [];
  const match = matchOf(scope, section, row);
  const line = await lineOf(section, ["cases", scope.source.contract], match);
  const facts = factsOf(line.cells);
  const parts = await partsOf(match.scope, section, facts);
  return [{ facts, parts: parts.filter((part) => part.facts.length > 0), page: line.href }];
}

/** One row only: a bill and its objection share their key, but each has its own date and state. */
async function caseOf(event: ShownEvent): Promise<Found | undefined> {
  const { contract } = event;
  const of = (await allCases()).find((one) => one.contract === contract && !one.isBroken);
  const each = of?.view.map((section) => rowIn(rootScope(of), section, event)) ?? [];
  const all = (await Promise.all(each)).flat();
  return all.findLast(({ page }) => page) ?? all[0];
}

export function Case({ event }: { event: ShownEvent }) {
  return (
    <Loaded load={useLoad(() => caseOf(event), [event, language()])}>
      {(found) =>
        found && (
          <Card title={t("cosign.case")}>
            <Facts items={found.facts} />
            {found.parts.map(({ title, facts }) => (
              <Fragment key={title}>
                <h3>{title}</h3>
                <Facts items={facts} />
              </Fragment>
            ))}
            {found.page && <a href={found.page}>{t("cosign.case.open")}</a>}
          </Card>
        )
      }
    </Loaded>
  );
}
