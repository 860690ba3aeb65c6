/** The `view` of a presentation file (docs/reference/case-view.md). */

export type Expression = string;

export interface Input {
  type?: "text" | "int" | "bool" | "date" | "timestamp" | "file" | "files";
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

export interface Section {
  name: string;
  tab?: string;
  if?: Expression;
  let?: Record<string, Expression>;
  figures?: string[];
  facts?: string[];
  payment?: Record<"name" | "iban" | "amount" | "reference", Expression>;
  statement?: Expression;
  actions?: Action[];
  rows?: Expression;
  where?: Expression;
  columns?: string[];
  attention?: Expression;
  due?: Expression;
  details?: Section[];
  row_actions?: Action[];
  plot?: { x: string; y: string[]; lines?: string[] };
}

export const actionName = ({ name, event, job }: Action): string => name ?? event ?? job ?? "";
