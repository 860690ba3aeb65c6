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

async function usedBy({ ledger }: Visit, name: string): Promise<string[]> {
  const { text } = await ledger.call(Contracts.method.get, { name });
  const code = new TextDecoder().decode(text).replace(/"[^"\n]*"|\/\/.*/g, "");
  return [...code.matchAll(/\buses\s[^}]*\}\s*from\s+([\w.]+)/g)].map(([, used = ""]) => used);
}

export async function schemesOf(visitor: Visit): Promise<Scheme[]> {
  const names = (await visitor.schemas()).map(({ contract }) => contract?.name ?? "");
  const all = (template: string, among = names) => among.filter((one) => isKindOf(template, one));
  // Sources are large, so they are read only if there is a choice.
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
