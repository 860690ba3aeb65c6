/** A period's bills: their table, and the files that the gateway makes of them. */
import { useState } from "preact/hooks";
import { runAndSeal } from "../jobs/job";
import { MissingList, Said, useStoredFile } from "../jobs/parts";
import type { Bill } from "../my/bills";
import { linesOf } from "../outbox/requests";
import { noteChange } from "../shell/cache";
import { Action } from "../shell/controls";
import type { Work } from "../shell/desk";
import type { Finding } from "../shell/findings";
import { Card } from "../shell/layout";
import { type Load, Loaded, useLoad } from "../shell/load";
import { language, t } from "../shell/words";
import type { Community } from "./contract";
import { InvoiceFiles, Invoices } from "./invoices";
import { withNames } from "./named-findings";

export interface Billing {
  of: Community;
  period: string;
  isClosed: boolean;
  /** Closing would issue documents, which can be shown as drafts. */
  hasDrafts: boolean;
}

type Listed = Load<{ bills: Bill[]; faults: Finding[] }>;

const billsIn = ({ output }: Work) => linesOf(output).map((line): Bill => JSON.parse(line));

const optionsOf = ({ of, period }: Billing, isDraft: boolean) => ({
  contract: of.name,
  month: period,
  lang: language(),
  ...(isDraft && { draft: "true" }),
});

/** This issues nothing. A new `version` asks again. */
export function useBills(billing: Billing, version: unknown): Listed {
  const { of, period, isClosed, hasDrafts } = billing;
  const stored = useStoredFile(of.name);
  return useLoad(async () => {
    if (!isClosed && !hasDrafts) return { bills: [], faults: [] };
    const order = { options: optionsOf(billing, hasDrafts) };
    const work = await runAndSeal("invoice-list", order);
    return { bills: billsIn(work), faults: work.exit === 0 ? [] : withNames(of, work.findings) };
  }, [period, isClosed, hasDrafts, stored, version]);
}

export function Bills({ listed, ...billing }: Billing & { listed: Listed }) {
  const { of, isClosed, hasDrafts } = billing;
  const stored = useStoredFile(of.name);
  const [last, setLast] = useState<{ work: Work; isDraft: boolean; stored?: File }>();
  const orderOf = (isDraft: boolean) => ({ options: optionsOf(billing, isDraft) });
  async function make(isDraft: boolean): Promise<void> {
    const { options } = orderOf(isDraft);
    const order = { options: { ...options, "as-issued": "true" } };
    setLast({ stored, isDraft, work: await runAndSeal("invoices", order) });
    noteChange(); // the archive has new letters to post
  }
  const made = last?.stored === stored ? last : undefined;
  const lines = withNames(of, made?.work.findings ?? []);
  const none = made?.work.files.length === 0;
  const work = none ? undefined : made?.work;
  async function onReissued(): Promise<void> {
    listed.again();
    if (work) await make(false);
  }
  return (
    <Card title={t("community.bills")}>
      {hasDrafts && <p>{t("community.drafts.made")}</p>}
      <MissingList contract={of.name} />
      <div class="buttons">
        {hasDrafts && <Action label={t("community.drafts.make")} run={() => make(true)} />}
        {isClosed && <Action label={t("community.bills.make")} run={() => make(false)} />}
      </div>
      {(none || lines.length > 0) && (
        <Said
          tone={none ? "bad" : "warn"}
          title={t(none ? "community.bills.not" : "community.bills.remarks")}
          lines={lines}
        />
      )}
      {work && (
        <InvoiceFiles
          key={work}
          of={of}
          work={work}
          bills={billsIn(work)}
          order={orderOf(!!made?.isDraft)}
        />
      )}
      <Loaded load={listed}>
        {({ bills, faults }) => (
          <>
            {faults.length > 0 && (
              <Said tone="warn" title={t("community.bills.remarks")} lines={faults} />
            )}
            <Invoices bills={bills} order={orderOf(hasDrafts)} onReissued={onReissued} />
          </>
        )}
      </Loaded>
    </Card>
  );
}
