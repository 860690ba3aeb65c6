/** The rows that a request is about, found from its signed arguments by the contract's view. */
import type { Key } from "concordat";
import { Card, Facts } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { language, t } from "../shell/words";
import type { ShownEvent } from "../signing/request";
import { allCases, rootScope } from "../view/cases";
import { cellsOf, factsOf } from "../view/display";
import type { Section } from "../view/format";
import { matchOf } from "../view/matches";
import type { Scope } from "../view/scope";
import { Rows } from "../view/source";
import type { Fields } from "../view/values";

/** The columns of the section's row whose keys are arguments of the same names. */
async function factsIn(scope: Scope, section: Section, args: Fields) {
  const rows =
    section.columns && (await scope.holds(section.if)) && (await scope.value(section.rows));
  if (!(rows instanceof Rows)) return [];
  const keys = rows.table.keys.map(({ name }) => args[name]);
  const row = keys.includes(undefined)
    ? undefined
    : await rows.at(keys.slice(rows.keys.length) as Key[]);
  return row
    ? factsOf(await cellsOf(matchOf(scope, section, row).scope, section.name, section.columns))
    : [];
}

async function caseOf({ contract, args }: ShownEvent): Promise<[string, string][]> {
  const of = (await allCases()).find((one) => one.contract === contract && !one.isBroken);
  if (of === undefined) return [];
  const scope = rootScope(of);
  const facts = await Promise.all(
    of.view.map((section) => factsIn(scope, section, args as Fields)),
  );
  return [...new Map(facts.flat())];
}

export function Case({ event }: { event: ShownEvent }) {
  return (
    <Loaded load={useLoad(() => caseOf(event), [event, language()])}>
      {(facts) =>
        facts.length > 0 && (
          <Card title={t("cosign.case")}>
            <Facts items={facts} />
          </Card>
        )
      }
    </Loaded>
  );
}
