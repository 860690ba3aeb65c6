/** The choice of columns for a file of care: asked if a heading is unclear, and else on request. */
import { scheme } from "../care/contracts";
import type { Job } from "../jobs/job";
import { Columns, useMapping } from "../jobs/mapping";
import { Action } from "../shell/controls";
import { suggests } from "../shell/findings";
import { t } from "../shell/words";

export function useColumns(kind: "hours" | "caseload") {
  const state = useMapping(kind, scheme().care);
  /** Applies the columns that were saved for the job's headings, or proposes some. */
  async function offer({ exit, findings, mapping }: Job<unknown, unknown>): Promise<void> {
    if (mapping === undefined || state.mapping !== undefined) return;
    const isUnclear = suggests(findings, "column");
    if (isUnclear || (await state.isSaved(mapping))) {
      await state.offer({ exit, findings, mapping: { ...mapping, confirmed: false } });
    }
  }
  return { state, offer };
}

export function ChosenColumns(props: {
  state: ReturnType<typeof useMapping>;
  job: Job<unknown, unknown> | undefined;
}) {
  const { state, job } = props;
  const found = job?.mapping;
  if (state.mapping !== undefined) return <Columns state={state} Heading="h2" />;
  if (found === undefined) return null;
  return (
    <div class="buttons">
      <Action label={t("care.ask.columns")} run={async () => state.propose(found)} />
    </div>
  );
}
