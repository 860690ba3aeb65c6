/** The names that the care contracts have on this ledger. */
import { Contracts, type SchemaReply } from "concordat/proto/contracts";
import { isKindOf } from "../shell/presentation";
import type { Visit } from "../shell/visit";

/** A care contract and those that belong to it. A missing one is "". */
export type Scheme = Record<"care" | "mandates" | "documents" | "office" | "recovery", string>;

/** Of the scheme on screen. */
export let [CARE, MANDATES, DOCUMENTS, RECOVERY, OFFICE, CURRENCY] = ["", "", "", "", "", ""];

export function showScheme(scheme: Scheme, { families }: SchemaReply): void {
  OFFICE = scheme.office;
  CURRENCY = families[0]?.measure ?? "";
  ({ care: CARE, mandates: MANDATES, documents: DOCUMENTS, recovery: RECOVERY } = scheme);
}

/** The contracts whose tables the latest version uses. */
async function usedBy(visitor: Visit, contract: string): Promise<string[]> {
  const today = (await visitor.schemas()).find((schema) => schema.contract?.name === contract);
  const version = today?.latestVersion;
  const { tables } = await visitor.ledger.call(Contracts.method.schema, { contract, version });
  return tables.map(({ owner }) => owner).filter((owner) => owner !== "");
}

export async function schemesOf(visitor: Visit): Promise<Scheme[]> {
  const names = (await visitor.schemas()).map(({ contract }) => contract?.name ?? "");
  const all = (template: string, among = names) => among.filter((one) => isKindOf(template, one));
  // Without a choice, all of these contracts belong together.
  const isAmbiguous = ["mandates", "documents", "care-office"].some((one) => all(one).length > 1);
  const uses = async (name: string) => (isAmbiguous ? usedBy(visitor, name) : names);
  const recoveries = all("care-recovery");
  const recoveryUses = await Promise.all(recoveries.map(uses));
  async function schemeOf(care: string): Promise<Scheme> {
    const used = await uses(care);
    const first = (template: string) => all(template, used)[0] ?? "";
    const office = first("care-office");
    const recovery = recoveries.find((_, index) => recoveryUses[index]?.includes(office)) ?? "";
    return { care, office, recovery, mandates: first("mandates"), documents: first("documents") };
  }
  return Promise.all(all("care").map(schemeOf));
}
