/** What a community records about one member. Only her own rows are read, whatever its size. */
import type { Amount } from "concordat";
import type { SchemaReply } from "concordat/proto/contracts";
import { casesOf, inEuros } from "../dues/answer";
import { rowsIn } from "../my/shapes";
import { current } from "../shell/cache";
import { headerParties } from "../shell/roles";
import { visit } from "../shell/visit";
import { type Community, communitiesOf, type Member, membersOf } from "./contract";

export interface Membership {
  of: Community;
  schema: SchemaReply;
  party: string;
  /** None for the buyer of the surplus, who has only an account. */
  meters: Member[];
}

/** Undefined unless the visitor manages that contract, and the party has an account in it. */
export async function membershipOf(
  schema: SchemaReply,
  party: string,
): Promise<Membership | undefined> {
  const name = schema.contract?.name ?? "";
  const found = await current(["membership", name, party], async () => {
    const of = (await communitiesOf(visit())).find((one) => one.name === name);
    if (of?.organiser !== visit().party) return null;
    const [meters, { supplier }] = await Promise.all([membersOf(of, party), headerParties(schema)]);
    return meters.length > 0 || party === supplier ? { of, schema, party, meters } : null;
  });
  return found ?? undefined;
}

/** `overdue` is undefined while the gateway cannot tell. */
export function accountOf(member: Membership) {
  const { of, schema, party } = member;
  async function amountIn(table: string): Promise<Amount> {
    const [row] = await rowsIn<{ amount: Amount }>(schema, table, [party]);
    return row?.amount ?? inEuros(0);
  }
  /** Her account can be read before the upgrade that brings deposits. */
  const amountHeld = () =>
    schema.families.some(({ name }) => name === "deposits")
      ? visit().ledger.balance(of.name, "deposits", party)
      : undefined;
  return current(["member's account", of.name, party], async () => {
    const { ledger } = visit();
    const [balance, deposit, cases, collecting, prepaid, writtenOff] = await Promise.all([
      ledger.balance(of.name, "wallet", party),
      amountHeld(),
      casesOf(schema, party),
      amountIn("bank_asked"),
      amountIn("prepaid"),
      amountIn("written_off"),
    ]);
    const debt = balance.negate();
    const overdue = cases && inEuros(cases[0]?.overdue_cents ?? 0);
    const isCreditKept = balance.count > 0n && prepaid.add(writtenOff).count > 0n;
    return { debt, deposit, overdue, collecting, isCreditKept };
  });
}

export type Account = Awaited<ReturnType<typeof accountOf>>;
