/** The `view` of a presentation file (docs/reference/case-view.md). */

export type Expression = string;

/** Conditions that the node tests: a value, any of several, null for none, or bounds. */
export type Filter = Record<string, unknown>;

/** An item of `tasks` (docs/reference/presentation.md). */
export interface DeclaredTask {
  name: string;
  table: string;
  match?: Filter;
  to: string;
  /** Only for the mail service. */
  funder_of?: string;
  due?: string;
  since?: string;
  section?: string;
  mail?: boolean;
  /** The row's first key names a case, and it waits only while she has to pay that herself. */
  dues?: boolean;
}

export const LIST_IMPORT = "import-list";
export const INPUT_TYPES = ["text", "int", "bool", "date", "timestamp", "file", "files"] as const;

export interface Input {
  type?: (typeof INPUT_TYPES)[number];
  default?: Expression;
  choices?: Expression;
  label?: Expression;
  optional?: boolean;
}

export interface Action {
  event?: string;
  job?: string;
  link?: Expression;
  name?: string;
  if?: Expression;
  ask?: Record<string, Input>;
  set?: Record<string, Expression>;
  each?: Expression;
  preview?: string;
  signs?: string[];
}

/** The key `admit` of a presentation file. Its expressions know `person`, but `if` does not. */
export interface DeclaredAdmission extends Pick<Action, "event" | "if" | "ask" | "set"> {
  columns?: Record<string, Expression>;
  admitted?: Expression;
}

export interface Section {
  name: string;
  tab?: string;
  if?: Expression;
  let?: Record<string, Expression>;
  figures?: string[];
  facts?: string[];
  payment?: Record<"name" | "iban" | "amount" | "reference", Expression>;
  dues?: Partial<Record<"case" | "party" | "balance", Expression>>;
  /** The value that the home page shows. */
  card?: string;
  statement?: Expression;
  actions?: Action[];
  rows?: Expression;
  match?: Filter;
  where?: Expression;
  search?: string[];
  columns?: string[];
  attention?: Expression;
  /** Columns and facts whose parties are no people. */
  devices?: string[];
  due?: Expression;
  amount?: Expression;
  details?: Section[];
  row_actions?: Action[];
  plot?: { x: string; y: string[]; lines?: string[] };
}

/** An item of `person` (docs/reference/presentation.md). */
export interface PersonSection extends Section {
  extends?: string;
  happened?: Expression;
  /** Of the postings of `statement`, only these are shown. */
  clauses?: string[];
  /** The account families that make up her debt. Postings show its change, so none between them. */
  debt?: string[];
}

/** It has nothing but a hint, or names for others. */
export const isOnlyText = (section: Section): boolean =>
  Object.keys(section).every((key) => ["name", "tab", "if", "let"].includes(key));

export const actionName = ({ name, event, job }: Action): string => name ?? event ?? job ?? "";
