/** Who has a till, and who reads the report. */
import type { SchemaReply } from "concordat/proto/contracts";
import { holdings } from "../my/holdings";
import type { Way } from "../my/payment";
import { nameOf } from "../my/shapes";
import { isKindOf } from "../shell/presentation";
import { visit } from "../shell/visit";

export async function tills(): Promise<Way[]> {
  return (await holdings()).ways.filter((way) => way.business && way.payee && way.memo);
}

/** The board and the auditor recall vouchers together, and read every wallet and voucher. */
export async function supervisedCurrencies(): Promise<SchemaReply[]> {
  return (await visit().schemas())
    .filter((schema) => isKindOf("local", nameOf(schema)))
    .filter(({ events }) =>
      events.some(
        (one) => one.name === "recall_voucher" && one.signers?.parties.includes(visit().party),
      ),
    );
}
