/** Who has filed a claim or a report. Their rows name the holder in place of a representative. */
import { scheme } from "./contracts";
import { rowsIfDeclared } from "./rows";

/** Undefined unless it was a representative. */
export async function representativeOf(id: string, kind: "claim" | "report") {
  const [row] = await rowsIfDeclared<{ who: string }>(scheme().care, "filer", [id, kind]);
  return row?.who;
}

export async function filerOf(claim: { id: string; actor: string }): Promise<string> {
  const [filing] = await rowsIfDeclared<{ part_of?: string }>(scheme().care, "filing", [claim.id]);
  return (await representativeOf(filing?.part_of ?? claim.id, "claim")) ?? claim.actor;
}
