/** The ways in which the visitor can pay, and why a payment is refused. */
import { Amount, type Outcome, type Row } from "concordat";
import {
  SchemaType_Kind as Kind,
  type SchemaEvent,
  type SchemaField,
  type SchemaReply,
  SchemaSigners_Kind as Signed,
} from "concordat/proto/contracts";
import { href } from "../shell/address";
import * as format from "../shell/format";
import { contractZone } from "../shell/live";
import { gather } from "../shell/load";
import { rejectionText } from "../shell/problem";
import type { Visit } from "../shell/visit";
import { isWord, t, UserError } from "../shell/words";
import type { Zone } from "./calendar";
import { hasTable, isParty, nameOf } from "./shapes";

/** An event, and what its arguments are for. */
export interface Way {
  schema: SchemaReply;
  event: "pay" | "redeem";
  /** Of the account that it takes from. */
  family: string;
  amount: string;
  unit: string;
  decimals: number;
  /** Only where an office signs for others. */
  payer?: string;
  payee?: string;
  memo?: SchemaField;
  /** The category of a voucher. */
  earmark?: string;
  /** The contract has admitted the visitor. */
  member?: boolean;
  business?: boolean;
}

/** What a QR code, the list of shops or a refund has already decided. */
export interface Preset {
  /** Names the act, if it is not paying. */
  button?: "till.refund.now";
  payee: string;
  amount?: string;
  memo?: string;
  suggested?: Amount;
  /** Throws UserError. */
  validate?(amount: Amount): Promise<void>;
  /** The address to open once it is paid. */
  after(position: bigint): string;
}

export const idOf = (way: Way) => `${nameOf(way.schema)}/${way.event}`;

export const isAmongMembers = (way: Way) => way.member === true && way.event === "pay";

/** `preset`: the payee, then optionally the amount and the memo. */
export const payLink = (way: Way, ...preset: string[]) => href("my", "pay", idOf(way), ...preset);

export function zoneOf(schema: SchemaReply): Zone {
  return { zone: contractZone(schema) };
}

function wayOf(schema: SchemaReply, event: SchemaEvent, party: string): Way[] {
  const { name, signers, arguments: all } = event;
  if (name !== "pay" && name !== "redeem") return [];
  if (signers?.kind !== Signed.ANYONE && signers?.parties.join() !== party) return [];
  const needed = all.filter(({ optional }) => !optional);
  const isText = ({ type }: SchemaField) => type?.kind === Kind.STRING;
  const parties = needed.filter(isParty).slice(0, 2);
  const amount = needed.find(({ type }) => type?.kind === Kind.AMOUNT);
  const memo = needed.find((field) => isText(field) && field.name === "memo");
  const measure = schema.measures.find((one) => one.name === amount?.type?.measure);
  const family = schema.families.find(
    (one) => one.measure === measure?.name && one.keys.length === 1 && isParty(one.keys[0]),
  );
  const understood = parties.length + 1 + (memo ? 1 : 0) === needed.length;
  const hasPayee = parties.length > 0;
  if (!amount || !measure || !family || !understood || hasPayee !== (name === "pay")) return [];
  const way: Way = {
    ...{ schema, event: name, family: family.name, memo },
    ...{ amount: amount.name, unit: measure.name, decimals: measure.decimals },
    payer: parties.at(-2)?.name,
    payee: parties.at(-1)?.name,
    earmark: all.find((field) => field.optional && isText(field) && field.name === "earmark")?.name,
  };
  return [way];
}

/** Where the contract has members, only they pay, and only businesses redeem. */
export async function waysOf({ ledger, party }: Visit, schema: SchemaReply): Promise<Way[]> {
  const ways = schema.events.flatMap((event) => wayOf(schema, event, party));
  if (ways.length === 0 || !hasTable(schema, "member", ["who"], ["kind"])) return ways;
  const [member] = await gather<Row>(ledger.rows(nameOf(schema), "member", [party]));
  return ways
    .filter(({ event }) => member && (event === "pay" || member.kind === "business"))
    .map((way) => ({ ...way, member: true, business: member?.kind === "business" }));
}

/** "12,50", also with its own unit behind it. Throws UserError. */
export function typedAmount(typed: string, { unit, decimals }: Way): Amount {
  const sign = unit === "EUR" ? "|€" : "";
  const bare = typed.trim().replace(new RegExp(`^(${unit}${sign})|(${unit}${sign})$`, "i"), "");
  const amount = new Amount(`${format.typedNumber(bare, decimals)} ${unit}`);
  if (amount.count <= 0n) throw new UserError(t("my.pay.above_zero"));
  return amount;
}

/** Names of parties have no capitals, which phones put in unasked. Throws UserError. */
export function typedParty(typed: string): string {
  const name = typed.trim().toLowerCase();
  if (!/^[a-z0-9._:-]{1,64}$/.test(name)) throw new UserError(t("my.pay.bad_name"));
  return name;
}

/** By the code with which the contract's reason begins; clause 0.4 is the ledger's own. */
export function refusalOf(way: Way, outcome: Outcome, payee: string): string {
  const { clause, text } = outcome;
  const code = clause === "0.4" ? "FUNDS" : /^[A-Z_]{4,}/.exec(text)?.[0];
  // The payer's own membership was read when this way was offered.
  const whose = code === "NOT_A_MEMBER" && !isAmongMembers(way) ? ".own" : "";
  const word = `my.refused.${code?.toLowerCase()}${whose}`;
  return isWord(word) ? t(word, { payee }) : rejectionText(outcome);
}
