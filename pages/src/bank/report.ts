/** The JSON of `bank import` (docs/reference/bank-statements.md#json). */

/** A line, one of its payments, or a row of a file. The texts are empty if they are not stored. */
export interface Line {
  ref: string;
  day: string;
  amount: string;
  name?: string;
  iban?: string;
  text?: string;
  file?: string;
  /** These four are of a line that waits. */
  why?: string;
  suggestion?: string;
  likely?: string[];
  named?: string[];
  /** These two are of a line that is assigned. */
  shares?: Share[];
  share_count?: number;
}

type Booked = "collected" | "paid" | "received" | "charged" | "returned" | "undone";
type SetAside = "unrelated" | "rejected" | "entered" | "undecided";

/** Without `who`, it is set aside. */
export interface Share {
  ref: string;
  amount: string;
  what?: Booked | SetAside;
  who?: string;
  batch?: string;
  reason?: string;
}

/** A share that the import books, sets aside or undoes. */
export interface Step extends Share {
  day: string;
  line?: string;
  of?: string;
  booked_as?: string;
}

export interface Balance {
  /** An IBAN, or the digest of one that the import does not read. */
  account: string;
  waiting: string;
  gap: string;
  stops_debits: boolean;
  /** These are missing if the statements have no balances. */
  first_day?: string;
  day?: string;
  bank?: string;
  ledger?: string;
}

export interface Conflict {
  kind: "day_differs" | "part_of_day" | "other_format";
  file: string;
  day: string;
  replace_from?: string;
  recorded: Line[];
  rows: Line[];
}

export interface Rejection {
  order: string;
  batch: string;
  who: string;
  amount: string;
  return_code: string;
  state: "withdrawn" | "withdrawn_before" | "open" | "booked" | "returned";
}

export interface Report {
  conflict?: undefined;
  account: string;
  accounts: Balance[];
  statements: number;
  /** The number of status reports. */
  reports: number;
  recorded: number;
  there: number;
  pending: number;
  before_floor: number;
  booked: Step[];
  set_aside: Step[];
  left: Line[];
  kept: Line[];
  struck: Line[];
  not_recorded: Line[];
  ledger_only: Step[];
  correctable: Line[];
  rejections: Rejection[];
  notes: { kind: string; who?: string; why: string }[];
  equal: boolean;
}

export const waitingIn = ({ left, kept }: Report): Line[] => [...left, ...kept];

/** Whether a share is of the payment: REF#r1 and REF#3 are of REF, and REF#3f is of REF#3. */
export function isOf(payment: string, share: string): boolean {
  const rest = share.startsWith(payment) ? share.slice(payment.length) : undefined;
  return rest !== undefined && (payment.includes("#") ? /^([a-z]|$)/ : /^(#|$)/).test(rest);
}

/** As Map.groupBy, which Safari 17.0 lacks. */
export function grouped<T, Key>(items: T[], keyOf: (item: T) => Key): Map<Key, T[]> {
  const groups = new Map<Key, T[]>();
  for (const item of items) {
    const key = keyOf(item);
    if (!groups.get(key)?.push(item)) groups.set(key, [item]);
  }
  return groups;
}
