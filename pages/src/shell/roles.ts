/** What contracts make of the visitor. */
import type { SchemaReply } from "concordat/proto/contracts";
import { current } from "./cache";
import { gather } from "./load";
import { isKindOf } from "./presentation";
import { visit } from "./visit";

/** By role. */
export function headerParties(schema: SchemaReply): Promise<Record<string, string>> {
  return visit().ledger.roles(schema);
}

export async function contractsSignedByVisitor(): Promise<SchemaReply[]> {
  return (await visit().schemas()).filter(({ events }) =>
    events.some(({ signers }) => signers?.parties.includes(visit().party)),
  );
}

/** The visitor, and those for whom a mandate lets her approve on that day. */
export function actingFor(today: string): Promise<string[]> {
  return current(["acting for", today], async () => {
    const { ledger, party } = visit();
    const names = (await visit().schemas()).map(({ contract }) => contract?.name ?? "");
    const days = { from: { "<=": today }, until: { ">=": today } };
    const where = { agent: party, state: "active", scope: "approve", ...days };
    type Row = { holder: string; suspended?: boolean };
    const mandates = names
      .filter((name) => isKindOf("mandates", name))
      .map((name) => gather(ledger.rows<Row>(name, "attestation", [], { where })));
    const held = (await Promise.all(mandates)).flat().filter(({ suspended }) => !suspended);
    return [...new Set([party, ...held.map(({ holder }) => holder)])];
  });
}
