/** A file is written only when it is downloaded, so the archive knows whether it ever was. */
import { useState } from "preact/hooks";
import { hasStoredList } from "../directory/list";
import { type Job, runJob } from "../jobs/job";
import { cache } from "../shell/cache";
import { Action, save } from "../shell/controls";
import { Notice } from "../shell/layout";
import { visit } from "../shell/visit";
import { t, UserError } from "../shell/words";
import type { Bank } from "./contract";
import { type BankFile, noteDownload } from "./files";
import { Holder, NamedLines, type Obstacle, Reason } from "./payees";

type Written = { source?: string; blocked?: Obstacle[] };
type Result = Job<{ batches: Written[]; open: Written[] }, never>;

/** What only the page that has ordered a file knows. A gateway may keep no archive. */
interface Ordered {
  edition: string;
  text: string;
  /** Of its last request. */
  position: bigint;
  uploadFrom: string | undefined;
}

const orderedKey = (of: Bank, batch: string) => ["bank ordered", of.name, batch];

export function noteOrdered(of: Bank, batch: string, ordered: Ordered): void {
  cache.setQueryData(orderedKey(of, batch), ordered);
}

/** Undefined unless the file was ordered during this visit. */
export const orderedHere = (of: Bank, batch: string) =>
  cache.getQueryData<Ordered>(orderedKey(of, batch));

/** Once the bank has executed an order, the file would repeat it. */
export const isDownloadable = (of: Bank, { state }: BankFile) =>
  of.mayOrder && ["to_download", "downloaded", "ordered"].includes(state);

function Outcome({ of, job, isNew }: { of: Bank; job: Result; isNew: boolean }) {
  const [written] = job.report?.batches ?? [];
  const blocked = job.report?.open.flatMap((batch) => batch.blocked ?? []) ?? [];
  if (written === undefined) {
    return (
      <Notice tone="bad" live="alert">
        <p>{t("bank.blocked")}</p>
        {blocked.length === 0 && <NamedLines of={of} lines={job.findings} />}
        {blocked.slice(0, 20).map((one) => (
          <p key={one.who}>
            {one.who && <Holder of={of} who={one.who} />} <Reason {...one} />
          </p>
        ))}
      </Notice>
    );
  }
  const isFirst = written.source === "issued" || (isNew && written.source === "rebuilt");
  const findings = isNew && written.source === "rebuilt" ? [] : job.findings;
  const needsNothing = findings.every(({ severity }) => severity === "note");
  return (
    <Notice tone={isFirst && needsNothing ? "good" : "warn"} live="status">
      <p>{t(isFirst ? "bank.saved" : "bank.saved.again")}</p>
      {written.source === "derived" && <p>{t("bank.saved.derived")}</p>}
      <NamedLines of={of} lines={findings} />
    </Notice>
  );
}

/** `outcome` tells of the last download. A file keeps its own edition and text. */
export function useDownload(of: Bank) {
  const [last, setLast] = useState<{ job: Result; isNew: boolean }>();
  async function download(batch: string, edition: string | undefined): Promise<void> {
    setLast(undefined);
    const ordered = orderedHere(of, batch);
    if (!(await hasStoredList(of.name))) throw new UserError(t("community.bank.help"));
    const done: Result = await runJob(
      { name: "bank-file", actions: [], of, as: visit() },
      {
        options: { batch, edition: edition ?? ordered?.edition ?? "", text: ordered?.text ?? "" },
      },
    );
    for (const file of done.files) save(file.name, file.content);
    setLast({ job: done, isNew: ordered !== undefined });
    noteDownload();
  }
  return {
    button: (batch: string, shown: { isNext?: boolean; edition?: string } = {}) => (
      <Action
        key={batch}
        kind={shown.isNext ? "primary" : undefined}
        label={
          shown.edition ? t("bank.download.as", { edition: shown.edition }) : t("bank.download")
        }
        run={() => download(batch, shown.edition)}
      />
    ),
    outcome: last && <Outcome of={of} {...last} />,
  };
}
