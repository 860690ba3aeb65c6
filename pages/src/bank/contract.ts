/** A contract with bank clauses (docs/reference/bank.md), known by what it declares. */
import { SchemaType_Kind as Kind, type SchemaReply } from "concordat/proto/contracts";
import { href } from "../shell/address";
import { ledgerNow } from "../shell/live";
import { maySign, type Office, officesWithBank } from "../view/offices";

export type Way = "collect" | "pay";

export interface Bank {
  /** The contract's. */
  name: string;
  title(): string;
  schema: SchemaReply;
  /** The visitor signs orders and withdrawals. */
  mayOrder: boolean;
  /** She signs what the statements show. */
  mayBook: boolean;
  /** The orders that the contract takes. */
  ways: Way[];
  /** Orders and entries name a party; otherwise a bill. */
  isByParty: boolean;
  /** The contract books the office's funding and fees. */
  booksOwn: boolean;
}

export function bankOf(office: Office): Bank {
  const { contract: name, title, schema } = office;
  const typeOf = (event: string, argument: string) =>
    schema.events.find((one) => one.name === event)?.arguments.find((one) => one.name === argument)
      ?.type;
  const who = typeOf("bank_received", "who") ?? typeOf("bank_paid", "who");
  const ways = typeOf("bank_order", "way")?.words ?? [];
  return {
    name,
    title,
    schema,
    mayOrder: maySign(office, "bank_order"),
    mayBook: maySign(office, "bank_received"),
    ways: (["collect", "pay"] as const).filter((way) => ways.includes(way)),
    isByParty: who?.kind === Kind.PARTY,
    booksOwn: typeOf("bank_own", "purpose") !== undefined,
  };
}

/** Those for which the visitor orders or books. */
export async function banks(): Promise<Bank[]> {
  return (await officesWithBank()).map(bankOf);
}

export const bankHref = (of: Pick<Bank, "name">, ...path: string[]) =>
  href("bank", of.name, ...path);

/** Banks count days by the clock of TARGET. */
export const BANK_ZONE = "Europe/Berlin";

export const bankToday = (): string =>
  new Intl.DateTimeFormat("sv", { timeZone: BANK_ZONE }).format(ledgerNow());
