/** What the services put on the home page. */
import { startOfDay } from "concordat";
import type { IconName } from "./icon";
import type { Load } from "./load";

const DAY_MS = 86_400_000;

/** It ends at midnight in the zone of the contract or bank that set it. */
export interface LastDay {
  day: string;
  zone: string;
}

export interface Task {
  /** Where it is done, or read. */
  href: string;
  title: string;
  /** Whose or which case it is. */
  subject?: string | undefined;
  /** Tells apart rows that read the same. */
  row?: string;
  amount?: string | undefined;
  /** A sentence below the subject, such as how to pay. */
  note?: string | undefined;
  /** As that of a figure. */
  data?: Record<string, string> | undefined;
  due?: Date | LastDay | undefined;
  /** The day of a decision, which asks for no action. */
  decided?: string | undefined;
  /** It comes before the tasks at or below this address, whatever their deadlines. */
  precedes?: string | undefined;
  /** It leads to the rest of a long list. */
  isMore?: boolean;
}

/** The one number that a service's card shows, with all texts in the reader's language. */
export interface Figure {
  label: string;
  value: string;
  /** One short line below the value, such as when and how it is paid. */
  note?: string | undefined;
  /** Becomes the `data-*` attributes of the figure's element; keys are without that prefix. */
  data?: Record<string, string> | undefined;
}

/** An entry of the main menu. Titles are functions, so that they follow the language. */
export interface Service {
  href: string;
  title(): string;
  /** Its people lists may have the visitor's name. */
  contracts?: string[];
  /** On its card. Default: a public building. */
  icon?: IconName | undefined;
  /** What she most often comes for. */
  shortcut?: { href: string; title(): string } | undefined;
  /** Read again whenever the ledger changes. Resolves to undefined if there is nothing to show. */
  figure?(): Promise<Figure | undefined>;
  /** In place of `figure`, for a service of another ledger of this site. */
  loadedFigure?: Load<Figure | undefined> | undefined;
  /** Replace this entry on a resident's home page, if it stands for several services. */
  cards?: Service[] | undefined;
}

export interface Menu extends Record<"records" | "services" | "tools", Service[]> {
  /** She works for an institution, and gets the desktop layout. */
  isOffice: boolean;
}

/** In milliseconds; tasks without a deadline come last. */
export function deadlineOf({ due }: Pick<Task, "due">): number {
  if (due === undefined) return Number.MAX_SAFE_INTEGER;
  if (due instanceof Date) return due.getTime();
  return startOfDay(Date.parse(due.day) / DAY_MS + 1, due.zone).getTime() - 1;
}

export function dataAttributes(data: Record<string, string> = {}): Record<string, string> {
  return Object.fromEntries(Object.entries(data).map(([key, text]) => [`data-${key}`, text]));
}
