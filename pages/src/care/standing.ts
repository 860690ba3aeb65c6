/** Who the visitor is to each care scheme. */
import type { SchemaReply } from "concordat/proto/contracts";
import { cache, current } from "../shell/cache";
import { ledgerToday } from "../shell/live";
import { gather } from "../shell/load";
import { deadlinesAsOf } from "../shell/pauses";
import { type Visit, visit } from "../shell/visit";
import { SCHEMES, type Scheme, schemesOf } from "./contracts";
import { funderRow, worksAlone } from "./funders";
import { rows, type Standing } from "./rows";

export async function standingOf(visitor: Visit, scheme: Scheme): Promise<Standing> {
  const { party } = visitor;
  const schemas = await visitor.schemas();
  const of = (name: string) => schemas.find(({ contract }) => contract?.name === name);
  const signs = (contract: string, event: string) =>
    !!of(contract)?.events.some((it) => it.name === event && it.signers?.parties.includes(party));
  const schema = of(scheme.care) as SchemaReply;
  async function openFrom(contract: string): Promise<[string, string]> {
    return [contract, await ledgerToday(await deadlinesAsOf(contract))];
  }
  const [today, openDeadlines, [officer], funder] = await Promise.all([
    ledgerToday(),
    Promise.all([scheme.care, scheme.recovery].map(openFrom)),
    rows<{ of: string; until: string }>(scheme.office, "officer", [party]),
    funderRow(scheme, party),
  ]);
  const officerOf = officer && officer.until >= today ? officer.of : undefined;
  return {
    today,
    openFrom: Object.fromEntries(openDeadlines),
    schema,
    officerOf,
    worksAlone: officerOf !== undefined && (await worksAlone(scheme, schema, officerOf)),
    isInstitution: signs(scheme.care, "pay_in") || signs(scheme.office, "set_cap") || !!funder,
  };
}

/** 3: a budget. 2: a mandate or an agreement. 1: a role in the case view. */
async function involvement(visitor: Visit, scheme: Scheme, standing: Standing): Promise<number> {
  if (standing.isInstitution) return 1;
  const hasRows = async (contract: string, table: string, where: Record<string, string>) =>
    (await gather(visitor.ledger.rows(contract, table, [], { where, pageSize: 1 }), 1)).length > 0;
  // An officer may read everybody's rows, so only her own are asked for.
  const asAgent = { agent: visitor.party };
  const [budget, ...others] = await Promise.all([
    hasRows(scheme.care, "awarded", { holder: visitor.party }),
    hasRows(scheme.mandates, "latest", asAgent),
    hasRows(scheme.mandates, "latest", { holder: visitor.party }),
    hasRows(scheme.documents, "agreement", { holder: visitor.party }),
    hasRows(scheme.documents, "agreement", { caregiver: visitor.party }),
  ]);
  if (budget) return 3;
  return others.includes(true) ? 2 : Number(standing.officerOf !== undefined);
}

export interface Ranked {
  scheme: Scheme;
  standing: Standing;
  rank: number;
}

/** The scheme that concerns her most comes first. */
export function rankedSchemes(): Promise<Ranked[]> {
  return current(SCHEMES, async () => {
    const all = (await schemesOf(visit())).map(async (scheme) => {
      const standing = await standingOf(visit(), scheme);
      return { scheme, standing, rank: await involvement(visit(), scheme, standing) };
    });
    const ranked = (await Promise.all(all)).sort((a, b) => b.rank - a.rank);
    cache.setQueryData(
      SCHEMES,
      ranked.map(({ scheme }) => scheme),
    );
    return ranked;
  });
}
