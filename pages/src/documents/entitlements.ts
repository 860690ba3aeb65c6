/** The kinds of document that the visitor may certify. */
import { contractsWith, type Deployed, rows } from "../proofs/contracts";
import { visit } from "../shell/visit";

/** The type to which a funder of care is entitled. It certifies nothing. */
export const APPROVALS = "approval of agreements";

export interface Entitlement extends Deployed {
  type: string;
  who: string;
  from: string;
  until: string;
}

/** Past ones too: a former issuer can still revoke. */
export async function loadEntitlements(): Promise<Entitlement[]> {
  const found = [];
  for (const deployed of await contractsWith("check_document")) {
    const all = await rows<Entitlement>(deployed.contract, "issuer");
    const own = all.filter(
      ({ who, type }) => who === visit().party && !["agreement", APPROVALS].includes(type),
    );
    found.push(...own.map((one) => ({ ...one, ...deployed })));
  }
  return found;
}
