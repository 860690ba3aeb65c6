/** The contracts of care, their rows, and who the visitor is to them. */
import { Amount, type Key, Ledger, OthersData, Refused } from "concordat";
import type { SchemaReply } from "concordat/proto/contracts";
import { Query } from "concordat/proto/query";
import { addDays, dateOf } from "../forms/days";
import { gather } from "../shell/load";
import { site } from "../shell/site";
import { type Visit, visit } from "../shell/visit";
import { Told, t } from "../shell/words";
import { CARE, type Scheme } from "./contracts";

export const ZERO = new Amount("0.00 EUR");
export const sum = (amounts: Amount[]): Amount => amounts.reduce((a, b) => a.add(b), ZERO);

export type Status =
  | "approved"
  | "approved_cut"
  | "held"
  | "rejected"
  | "withdrawn"
  | "objected"
  | "upheld"
  | "revised";

export interface Decision {
  status: Status;
  claimed: Amount;
  /** From the budget: paid, or set aside. */
  taken: Amount;
  paid: Amount;
  own: Amount;
}

export interface Claim extends Decision {
  /** AGREEMENT/NUMBER/ATTEMPT */
  id: string;
  agreement: string;
  budget: string;
  from: string;
  before: string;
  actor: string;
  holder?: string;
  decided: string;
  by: string[];
  first?: string;
  first_of?: string;
  pay?: Amount;
  overdue?: string;
}

export interface Reason {
  code: string;
  amount: Amount;
  hold: boolean;
}

export interface Line {
  day: string;
  filed: bigint;
  minutes: bigint;
  allowed: bigint;
  asked: Amount;
  rate: Amount;
  state: "free" | "held" | "refused";
  code?: string;
}

export interface Budget {
  id: string;
  holder: string;
  law: string;
  from: string;
  before: string;
}

export interface Award {
  id: string;
  holder: string;
  funder: string;
  amount: Amount;
}

export interface Agreement {
  id: string;
  no: bigint;
  holder: string;
  caregiver: string;
  rate: Amount;
  functions: string[];
  from: string;
  until?: string;
}

export interface Paper {
  id: string;
  no: bigint;
  issuer: string;
  type: string;
  from: string;
}

export interface Attestation {
  id: string;
  type: string;
  issuer: string;
  holder: string;
  agent: string;
  scope: "approve" | "view";
  from: string;
  until: string;
  limit?: Amount;
  state: "active" | "revoked";
  effective?: string;
  suspended?: boolean;
  after?: string;
}

/** Those that the visitor may see. */
export function rows<T>(contract: string, table: string, keys: Key[] = [], by = visit().ledger) {
  return gather(by.rows<T>(contract, table, keys));
}

export async function one<T>(contract: string, table: string, keys: Key[], by?: Ledger) {
  const [row] = await rows<T>(contract, table, keys, by);
  if (row === undefined) throw new Told(t("care.unknown"));
  return row;
}

export type Funds = Record<"granted" | "left", Amount>;

const FUNDS = ["granted", "avail"];
const BUDGETS_PER_CALL = 128;

/**
 * The accounts of budgets, if the visitor may read them. Nothing else gives what is granted or left:
 * a row of `awarded` keeps the first amount when the budget is amended.
 */
export async function fundsOf(ids: string[]): Promise<Map<string, Funds>> {
  const found = new Map<string, Funds>();
  try {
    for (let from = 0; from < ids.length; from += BUDGETS_PER_CALL) {
      const some = ids.slice(from, from + BUDGETS_PER_CALL);
      const accounts = some.flatMap((id) => FUNDS.map((family) => [CARE, family, id] as const));
      const all = await visit().ledger.balances(accounts);
      for (const id of some) {
        const [source, left] = all.splice(0, 2) as [Amount, Amount];
        found.set(id, { granted: source.negate(), left });
      }
    }
  } catch (error) {
    if (!(error instanceof OthersData)) throw error;
  }
  return found;
}

export const isOpen = ({ status }: Decision): boolean => status === "held" || status === "objected";
export const waiting = (it: Decision): Amount => (isOpen(it) ? it.taken.subtract(it.paid) : ZERO);

export function numbersOf(id: string): { no: bigint; attempt: bigint } {
  const [no = "0", attempt = "0"] = id.split("/").slice(-2);
  return { no: BigInt(no), attempt: BigInt(attempt) };
}

export interface Standing {
  today: string;
  schema: SchemaReply;
  /** The institution whose officer she is. */
  officerOf?: string;
  isPayer: boolean;
  isFunder: boolean;
  /** She approves agreements. */
  isOffice: boolean;
}

export async function standingOf(visitor: Visit, scheme: Scheme): Promise<Standing> {
  const { party, ledger } = visitor;
  const schemas = await visitor.schemas();
  const of = (name: string) => schemas.find(({ contract }) => contract?.name === name);
  const signs = (contract: string, event: string) =>
    !!of(contract)?.events.some((it) => it.name === event && it.signers?.parties.includes(party));
  const [schema, [officer]] = await Promise.all([
    ledger.schema(scheme.care),
    rows<{ of: string; until: string }>(scheme.office, "officer", [party], ledger),
  ]);
  const today = dateOf(schema.today);
  return {
    today,
    schema,
    officerOf: officer && officer.until >= today ? officer.of : undefined,
    isPayer: signs(scheme.care, "bank_order"),
    isFunder: signs(scheme.office, "set_cap"),
    isOffice: signs(scheme.documents, "agree"),
  };
}

/**
 * The last day of one of the contract's terms in weeks. The holidays are closed to a holder, so the
 * true one may be later, but never earlier.
 */
export function lastDay({ schema }: Standing, term: string, from: string, law: string): string {
  const { values = [] } = schema.terms.find(({ name }) => name === term) ?? {};
  const value = values.findLast(({ fromOpt }) => !fromOpt.case || dateOf(fromOpt.value) <= law);
  const day = addDays(from, 7 * Number(value?.json ?? 0));
  return addDays(day, [1, 0, 0, 0, 0, 0, 2][new Date(day).getUTCDay()] ?? 0);
}

/** An officer reads claims by the read policy, or else by a grant, in a session of its own. */
export async function asReviewer<T>(read: (ledger: Ledger) => Promise<T>): Promise<T> {
  const { party, signer, ledger: own } = visit();
  const { sifted } = await own.call(Query.method.rows, {
    contract: CARE,
    place: "claim",
    keys: ["-"],
  });
  if (!sifted) return read(own);
  const ledger = await Ledger.open({ ...site().profile, auditor: party }, { signer });
  try {
    return await read(ledger);
  } catch (cause) {
    if (!(cause instanceof Refused) || !["DENIED", "OTHERS_DATA"].includes(cause.reason)) {
      throw cause;
    }
    throw new Told(t("care.no_grant"), { cause });
  } finally {
    ledger.close();
  }
}
