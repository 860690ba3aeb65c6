/** A period's bills: their table, and the files that the gateway makes of them. */
import { useState } from "preact/hooks";
import { stored } from "../directory/list";
import { inEuros } from "../dues/answer";
import { filesOf, runAndSeal } from "../jobs/job";
import { PeopleField, Said, useList } from "../jobs/parts";
import { DocumentList, type ListedDocument } from "../letters/document-list";
import type { Bill } from "../my/bills";
import { euros } from "../my/euros";
import { linesOf } from "../outbox/requests";
import { ActionMenu } from "../shell/action-menu";
import { noteChange } from "../shell/cache";
import { Action, save } from "../shell/controls";
import type { Work } from "../shell/desk";
import type { Finding } from "../shell/findings";
import { Card, Notice } from "../shell/layout";
import { type Load, Loaded, useLoad } from "../shell/load";
import { language, t, type Word } from "../shell/words";
import type { Community } from "./contract";
import { InvoiceFiles, Invoices, recipientOf } from "./invoices";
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
  const [people] = useList(`${of.name} people`);
  const upload = people && !stored.has(people) ? people : undefined;
  return useLoad(async () => {
    if (!isClosed && !hasDrafts) return { bills: [], faults: [] };
    const order = { options: optionsOf(billing, hasDrafts), files: filesOf("people", [upload]) };
    const work = await runAndSeal("invoice-list", order);
    return { bills: billsIn(work), faults: work.exit === 0 ? [] : withNames(of, work.findings) };
  }, [period, isClosed, hasDrafts, upload, version]);
}

/** Undefined unless the job has made that file. */
function saverOf(work: Work | undefined, name: string, savedAs = name) {
  const file = work?.files.find((one) => one.name === name);
  return file && (async () => save(savedAs, file.content));
}

/** The template `solar` has one HTML bill for each member, with all her sellers. */
function HtmlFiles({ month, work }: { month: string; work: Work }) {
  const button = (label: Word, run: ReturnType<typeof saverOf>) =>
    run && (
      <button type="button" onClick={run}>
        {t(label)}
      </button>
    );
  return (
    <>
      <Notice tone="good" focus>
        <p>{t("community.bills.made", { count: billsIn(work).length })}</p>
      </Notice>
      <ActionMenu>
        {button("community.bills.all", saverOf(work, "all.html", `${month}.html`))}
        {button("community.bills.xlsx", saverOf(work, `${month}.xlsx`))}
        {button("community.bills.csv", saverOf(work, `${month}.csv`))}
      </ActionMenu>
    </>
  );
}

function HtmlBills({ month, bills, work }: { month: string; bills: Bill[]; work?: Work }) {
  function listedOf(bill: Bill): ListedDocument {
    const { party, bought_gross_cents: bought, sold_net_cents: sold } = bill;
    return {
      title: t("community.bill"),
      about: sold === 0 ? undefined : t("community.bills.sold", { sum: euros(sold) }),
      recipient: recipientOf(bill),
      amount: bought === 0 ? undefined : inEuros(bought),
      download: saverOf(work, `${month}-${party}.html`),
    };
  }
  return <DocumentList name="bills" title={t("community.bills")} documents={bills.map(listedOf)} />;
}

export function Bills({ listed, ...billing }: Billing & { listed: Listed }) {
  const { of, period, isClosed, hasDrafts } = billing;
  const list = `${of.name} people`;
  const [people] = useList(list);
  const [last, setLast] = useState<{ work: Work; isDraft: boolean; people?: File }>();
  const orderOf = (isDraft: boolean) => ({
    options: optionsOf(billing, isDraft),
    files: filesOf("people", [people]),
  });
  async function make(isDraft: boolean, strict = !isDraft): Promise<void> {
    const { options, files } = orderOf(isDraft);
    const order = { options: { ...options, strict: `${strict}`, "as-issued": "true" }, files };
    setLast({ people, isDraft, work: await runAndSeal(of.isSeller ? "invoices" : "bills", order) });
    noteChange(); // the archive has new letters to post
  }
  const made = last?.people === people ? last : undefined;
  const lines = withNames(of, made?.work.findings ?? []);
  const none = made?.work.files.length === 0;
  const work = none ? undefined : made?.work;
  async function onReissued(): Promise<void> {
    listed.again();
    if (work) await make(false, false);
  }
  return (
    <Card title={t("community.bills")}>
      {hasDrafts && <p>{t("community.drafts.made")}</p>}
      {!(people && stored.has(people)) && <PeopleField name={list} />}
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
      {none && made?.work.exit === 1 && !made.isDraft && (
        <div class="buttons">
          <Action label={t("community.bills.anyway")} run={() => make(false, false)} />
        </div>
      )}
      {work && of.isSeller && (
        <InvoiceFiles
          key={work}
          of={of}
          work={work}
          bills={billsIn(work)}
          order={orderOf(!!made?.isDraft)}
        />
      )}
      {work && !of.isSeller && <HtmlFiles key={work} month={period} work={work} />}
      <Loaded load={listed}>
        {({ bills, faults }) => (
          <>
            {faults.length > 0 && (
              <Said tone="warn" title={t("community.bills.remarks")} lines={faults} />
            )}
            {of.isSeller ? (
              <Invoices bills={bills} order={orderOf(hasDrafts)} onReissued={onReissued} />
            ) : (
              <HtmlBills month={period} bills={bills} work={work} />
            )}
          </>
        )}
      </Loaded>
    </Card>
  );
}
