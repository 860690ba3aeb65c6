/** The contracts for which the visitor works. She is staff if there is one. */
import type { SchemaReply } from "concordat/proto/contracts";
import { current } from "../shell/cache";
import { contractTitle, personSectionsOf, staffConditionOf } from "../shell/presentation";
import { contractsSignedByVisitor } from "../shell/roles";
import { visit } from "../shell/visit";
import { Scope } from "./scope";
import { Source } from "./source";

export interface Office {
  contract: string;
  schema: SchemaReply;
  title(): string;
}

async function meetsStaffCondition(schema: SchemaReply): Promise<boolean> {
  const condition = staffConditionOf(schema.contract?.name ?? "");
  return condition !== undefined && new Scope(new Source(schema)).holds(condition);
}

/** This only arranges the pages: the nodes decide what she reads and signs. */
export function offices(): Promise<Office[]> {
  return current(["offices"], async () => {
    if (!visit().signer) return [];
    const [all, signed] = await Promise.all([visit().schemas(), contractsSignedByVisitor()]);
    const isSigned = ({ contract }: SchemaReply) =>
      signed.some((one) => one.contract?.name === contract?.name);
    const works = await Promise.all(all.map((one) => isSigned(one) || meetsStaffCondition(one)));
    return all
      .filter((_, at) => works[at])
      .map((schema) => ({
        contract: schema.contract?.name ?? "",
        schema,
        title: () => contractTitle(schema),
      }));
  });
}

/** Whether an event names the visitor as a signer. */
export function maySign({ schema }: Office, event: string): boolean {
  const declared = schema.events.find(({ name }) => name === event);
  return declared?.signers?.parties.includes(visit().party) ?? false;
}

export async function officesWithPeople(): Promise<Office[]> {
  return (await offices()).filter(({ contract }) => personSectionsOf(contract).length > 0);
}

export async function officesWithBank(): Promise<Office[]> {
  const usesBank = (one: Office) => maySign(one, "bank_order") || maySign(one, "bank_received");
  return (await offices()).filter(usesBank);
}
