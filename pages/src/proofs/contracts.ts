/** For the signed-in screens that make what the public checks verify. */

import type { Key } from "concordat";
import { hex } from "../shell/hex";
import { ledgerToday } from "../shell/live";
import { gather } from "../shell/load";
import { site } from "../shell/site";
import { visit } from "../shell/visit";

export interface Deployed {
  contract: string;
  today: string;
}

/** Those that declare this event, under whatever name. */
export async function contractsWith(event: string): Promise<Deployed[]> {
  const names = (await visit().schemas())
    .filter(({ events }) => events.some(({ name }) => name === event))
    .map(({ contract }) => contract?.name ?? "");
  // Not the schema's day: an office's tab stays open for days and must not backdate.
  const today = names.length > 0 ? await ledgerToday() : "";
  return names.map((contract) => ({ contract, today }));
}

export function rows<T>(contract: string, table: string, keys: Key[] = [], most?: number) {
  return gather(visit().ledger.rows<T>(contract, table, keys), most);
}

/** Where this browser stores the secret that belongs to a hash on the ledger. */
export function secretName(hash: Uint8Array): string {
  return `secret/${site().profile.ledger_id}/${visit().party}/${hex(hash)}`;
}
