/** What a household owes or gets in a contract that bills her. */
import type { SchemaReply } from "concordat/proto/contracts";
import { type Dues, duesOf } from "../dues/answer";
import { visit } from "../shell/visit";
import { nameOf } from "./shapes";

/** Her one account, or in solar-bill.rules what she has bought and sold. */
export const BILLED_FAMILIES = ["wallet", "ar", "ap"];

export function energyDues(schema: SchemaReply): Promise<Dues | undefined> {
  const { ledger, party } = visit();
  return duesOf(schema, {}, async () => {
    const own = schema.families.filter(({ name }) => BILLED_FAMILIES.includes(name));
    const all = await ledger.balances(
      own.map(({ name }) => [nameOf(schema), name, party] as const),
    );
    return all.length > 0 ? all.reduce((sum, one) => sum.add(one)).negate() : undefined;
  });
}
