/** The names that the care contracts have on this ledger. */

import { Contracts } from "concordat/proto/contracts";
import { currentPath } from "../shell/address";
import { cache } from "../shell/cache";
import { isKindOf } from "../shell/presentation";
import type { Visit } from "../shell/visit";
import { currentVisit } from "../shell/visit";
import { tabStorage } from "../shell/web-storage";

/** A care contract and those that belong to it. A missing one is "". */
export type Scheme = Record<
  "care" | "mandates" | "documents" | "office" | "recovery" | "currency",
  string
>;

/** In the cache: all schemes, the one that concerns the visitor most first. */
export const SCHEMES = ["care schemes"];

const namedScheme = () => (currentPath()[1] === "in" ? currentPath()[2] : undefined);
const choiceItem = () => `care/${currentVisit()?.party}`;

/** Later addresses need not name the scheme. */
export function rememberScheme(): void {
  const named = namedScheme();
  if (named) tabStorage.setItem(choiceItem(), named);
}

/** The one that the address names, or that this tab showed last. Only for the screens of care. */
export function scheme(): Scheme {
  const all = cache.getQueryData<Scheme[]>(SCHEMES) ?? [];
  const chosen = (all.length > 1 && (namedScheme() ?? tabStorage.getItem(choiceItem()))) || "";
  const found = all.find(({ care, documents }) => [care, documents].includes(chosen)) ?? all[0];
  if (found === undefined) throw new Error("the care schemes are not loaded");
  return found;
}

/** The contracts whose tables the latest version uses. */
async function usedBy(visitor: Visit, contract: string): Promise<string[]> {
  const today = (await visitor.schemas()).find((schema) => schema.contract?.name === contract);
  const version = today?.latestVersion;
  const { tables } = await visitor.ledger.call(Contracts.method.schema, { contract, version });
  return tables.map(({ owner }) => owner).filter((owner) => owner !== "");
}

export async function schemesOf(visitor: Visit): Promise<Scheme[]> {
  const schemas = await visitor.schemas();
  const names = schemas.map(({ contract }) => contract?.name ?? "");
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
    const currency =
      schemas.find(({ contract }) => contract?.name === care)?.families[0]?.measure ?? "";
    return {
      care,
      office,
      recovery,
      currency,
      mandates: first("mandates"),
      documents: first("documents"),
    };
  }
  return Promise.all(all("care").map(schemeOf));
}
