/** The documents that are due but not in the archive, and writing them. */
import { useState } from "preact/hooks";
import { runAndSeal } from "../jobs/job";
import { MissingList, Said } from "../jobs/parts";
import { noteChange } from "../shell/cache";
import { Action } from "../shell/controls";
import type { Finding } from "../shell/findings";
import * as format from "../shell/format";
import { Card } from "../shell/layout";
import { language, t } from "../shell/words";
import { type Due, groupsOf } from "./due";
import type { Post } from "./tasks";

/** A run since a day also renews the notices that were paid since, so a few are written singly. */
const SINGLY_MAX = 20;

function runsFor(kind: Due["kind"], due: Due[]): [job: string, Record<string, string>][] {
  const subjects = [...new Set(due.map(({ of }) => of))];
  if (kind === "invoice") return subjects.map((month) => ["invoices", { month }]);
  if (kind === "remittance") return subjects.map((selection) => ["letters", { kind, selection }]);
  if (kind === "statement") return [["letters", { kind, to: subjects.join("\n") }]];
  // A relieved notice may have been issued long before its day.
  const fresh = due.filter(({ name, of }) => !name.startsWith(`notice-${of}@`));
  const inOneRun = fresh.length > SINGLY_MAX ? fresh : [];
  const first = inOneRun
    .map(({ day }) => day)
    .sort()
    .slice(0, 1);
  const singly = due.filter((one) => !inOneRun.includes(one)).map(({ of }) => `bill:${of}`);
  const selections = [...first, ...singly];
  return selections.map((selection) => ["letters", { kind: `tax-${kind}`, selection }]);
}

/** Returns what the jobs have remarked. */
export async function writeDue(contract: string, kind: Due["kind"], due: Due[]) {
  const said = new Map<string, Finding>();
  for (const [job, chosen] of runsFor(kind, due)) {
    const options = { ...chosen, contract, lang: language() };
    const work = await runAndSeal(job, { options });
    for (const finding of work.findings) said.set(finding.text, finding);
  }
  noteChange();
  return [...said.values()];
}

export function Unwritten({ post: { office, unwritten, to_correct } }: { post: Post }) {
  const [findings, setFindings] = useState<Finding[]>([]);
  async function write(kind: Due["kind"], due: Due[]): Promise<void> {
    setFindings(await writeDue(office.contract, kind, due));
  }
  if (unwritten.length + findings.length === 0) return null;
  return (
    <Card title={t("letters.unwritten")}>
      <p>{t("letters.unwritten.help", { count: format.number(unwritten.length) })}</p>
      {to_correct.length > 0 && (
        <p>{t("letters.to_correct", { count: format.number(to_correct.length) })}</p>
      )}
      <div class="buttons">
        {groupsOf(unwritten, "kind").map(([kind, due]) => (
          <Action
            key={kind}
            kind="primary"
            label={t(`letters.write.${kind}`)}
            run={() => write(kind, due)}
          />
        ))}
      </div>
      <MissingList contract={office.contract} />
      {findings.length > 0 && <Said tone="warn" title={t("letters.remarks")} lines={findings} />}
    </Card>
  );
}
