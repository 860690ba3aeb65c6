/** A command's messages as data (docs/reference/job-api.md). Never decide by their wording. */

export type Severity = "error" | "warning" | "note" | "progress";

export interface Finding {
  /** Absent in a line that a page makes itself. */
  severity?: Severity;
  /** The whole line, in English. */
  text: string;
  /** With %s for each argument. */
  format?: string;
  arguments?: string[];
  /** The job's options that may resolve it. */
  options?: { name: string; value?: string }[];
  file?: string;
  /** File, sheet, line and column, as they are printed. */
  place?: string;
  detail?: string;
  count?: number;
  line?: number;
  last_line?: number;
}

/** Whether any of the findings may be resolved by the option. */
export function suggests(findings: Finding[], option: string): boolean {
  return findings.some(({ options = [] }) => options.some(({ name }) => name === option));
}

/** The distinct values that the findings suggest for the option. */
export function suggestedValues(findings: Finding[], option: string): string[] {
  const all = findings.flatMap(({ options = [] }) => options);
  return [
    ...new Set(all.filter(({ name }) => name === option).flatMap(({ value }) => value ?? [])),
  ];
}
