/** The rows that a request is about, found from its signed arguments by the contract's view. */
import type { Key } from "concordat";
import { Card, Facts } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { language, t } from "../shell/words";
import type { ShownEvent } from "../signing/request";
import { allCases, rootScope } from "../view/cases";
import { lineOf } from "../view/content";
import { cellsOf, factsOf } from "../view/display";
import type { Section } from "../view/format";
import { matchOf } from "../view/matches";
import { sectionScope } from "../view/route";
import type { Scope } from "../view/scope";
import { Rows } from "../view/source";
import type { Fields } from "../view/values";

interface Found {
  facts: [string, string][];
  page: string | undefined;
}

/** What the row's own page shows outside its lists. */
async function detailsOf(row: Scope, { details = [] }: Section) {
  const each = details
    .filter(({ rows }) => rows === undefined)
    .map(async (part) => {
      const scope = sectionScope(row, part);
      const names = [...(part.figures ?? []), ...(part.facts ?? [])];
      return (await scope.allows(part.if)) ? cellsOf(scope, part.name, names) : [];
    });
  return (await Promise.all(each)).flat();
}

/** The section's row whose keys are arguments of the same names. */
async function rowIn(scope: Scope, section: Section, args: Fields): Promise<Found[]> {
  const rows =
    section.columns && (await scope.allows(section.if)) && (await scope.value(section.rows));
  if (!(rows instanceof Rows)) return [];
  const keys = rows.table.keys.map(({ name }) => args[name]);
  const row = keys.includes(undefined)
    ? undefined
    : await rows.at(keys.slice(rows.keys.length) as Key[]);
  if (!row) return [];
  const match = matchOf(scope, section, row);
  const [line, details] = await Promise.all([
    lineOf(section, ["cases", scope.source.contract], match),
    detailsOf(match.scope, section),
  ]);
  return [{ facts: factsOf([...line.cells, ...details]), page: line.href }];
}

async function caseOf({ contract, args }: ShownEvent): Promise<Found> {
  const of = (await allCases()).find((one) => one.contract === contract && !one.isBroken);
  const each = of?.view.map((section) => rowIn(rootScope(of), section, args as Fields)) ?? [];
  const all = (await Promise.all(each)).flat();
  const distinct = new Map(all.flatMap(({ facts }) => facts).map((fact) => [`${fact}`, fact]));
  return { facts: [...distinct.values()], page: all.findLast(({ page }) => page)?.page };
}

export function Case({ event }: { event: ShownEvent }) {
  return (
    <Loaded load={useLoad(() => caseOf(event), [event, language()])}>
      {({ facts, page }) =>
        facts.length > 0 && (
          <Card title={t("cosign.case")}>
            <Facts items={facts} />
            {page && <a href={page}>{t("cosign.case.open")}</a>}
          </Card>
        )
      }
    </Loaded>
  );
}
