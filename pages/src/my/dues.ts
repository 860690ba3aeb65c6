/** What a household owes or gets in a contract that bills her. */
import type { SchemaReply } from "concordat/proto/contracts";
import { type Dues, duesOf } from "../dues/answer";
import { visit } from "../shell/visit";
import { nameOf } from "./shapes";

export function energyDues(schema: SchemaReply): Promise<Dues | undefined> {
  const { ledger, party } = visit();
  return duesOf(schema, {}, async () =>
    (await ledger.balance(nameOf(schema), "wallet", party)).negate(),
  );
}
