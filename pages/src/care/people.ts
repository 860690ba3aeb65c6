/** Whom the visitor represents, and a person's budgets. */
import { visit } from "../shell/visit";
import { scheme } from "./contracts";
import { type Attestation, type Award, type Budget, rows } from "./rows";

/** Her mandates that are in force or still to begin. */
export async function mandatesAhead(today: string, register = scheme().mandates) {
  return (await rows<Attestation>(register, "attestation"))
    .filter((it) => it.agent === visit().party && it.state === "active" && !it.suspended)
    .filter((it) => today <= it.until);
}

/** The people for whom she has a mandate today; the ledger decides on each act. */
export async function mandatesHeld(today: string, register = scheme().mandates) {
  return (await mandatesAhead(today, register)).filter((it) => it.from <= today);
}

/** The latest first. */
export async function awardsOf(holder: string, care = scheme().care): Promise<(Award & Budget)[]> {
  const all = (await rows<Award>(care, "awarded", [holder])).map(async (award) =>
    (await rows<Budget>(care, "budget", [award.id])).map((budget) => ({ ...award, ...budget })),
  );
  return (await Promise.all(all)).flat().sort((a, b) => b.before.localeCompare(a.before));
}
