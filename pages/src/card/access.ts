/** Who has a use for the screens of cards. */
import { contractsWith, type Deployed, rows } from "../proofs/contracts";
import { isOffered, MANDATE } from "../proofs/quorum";
import { gather } from "../shell/load";
import { visit } from "../shell/visit";

/** An agent, or the issuer of a mandate, who may cancel its cards. */
export async function holdsCards(): Promise<boolean> {
  const { ledger, party } = visit();
  const contracts = isOffered(MANDATE) ? await contractsWith("make_card") : [];
  const reads = contracts.flatMap(({ contract }) => [
    ledger.rows(contract, "mandate", [], { where: { agent: party }, pageSize: 1 }),
    ledger.rows(contract, "card", [], { pageSize: 1 }),
  ]);
  return (await Promise.all(reads.map((some) => gather(some, 1)))).flat().length > 0;
}

/** The registers in which the visitor may identify people today. */
export async function appointments(): Promise<Deployed[]> {
  const found = [];
  for (const one of await contractsWith("make_card")) {
    const keys = ["identify", visit().party];
    const [row] = await rows<{ until: string }>(one.contract, "appointed", keys);
    if (row && one.today <= row.until) found.push(one);
  }
  return found;
}

export const isIdentifier = async () => (await appointments()).length > 0;
