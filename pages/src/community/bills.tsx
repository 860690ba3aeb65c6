/** A period's bills: their table, and the files that the gateway makes of them. */
import { useState } from "preact/hooks";
import { stored } from "../directory/list";
import { filesOf, runAndSeal } from "../jobs/job";
import { PeopleField, Person, Said, useList } from "../jobs/parts";
import type { Bill } from "../my/bills";
import { euros } from "../my/euros";
import { linesOf } from "../outbox/requests";
import { noteChange } from "../shell/cache";
import { Action, Form, save } from "../shell/controls";
import type { Work } from "../shell/desk";
import type { Finding } from "../shell/findings";
import { Card, Notice, Table } from "../shell/layout";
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
  const [people] = useList(`${of.name} people`);
  const upload = people && !stored.has(people) ? people : undefined;
  return useLoad(async () => {
    if (!isClosed && !hasDrafts) return { bills: [], faults: [] };
    const order = { options: optionsOf(billing, hasDrafts), files: filesOf("people", [upload]) };
    const work = await runAndSeal("invoice-list", order);
    return { bills: billsIn(work), faults: work.exit === 0 ? [] : withNames(of, work.findings) };
  }, [period, isClosed, hasDrafts, upload, version]);
}

function SaveFile(props: { work: Work; name: string; label: string; as?: string; of?: string }) {
  const file = props.work.files.find(({ name }) => name === props.name);
  if (file === undefined) return null;
  return (
    <button type="button" onClick={() => save(props.as ?? file.name, file.content)}>
      {props.label}
      {props.of && <span class="unseen"> {props.of}</span>}
    </button>
  );
}

/** The template `solar` has one HTML bill for each member, with all her sellers. */
function HtmlFiles({ month, work }: { month: string; work: Work }) {
  return (
    <>
      <Notice tone="good" focus>
        <p>{t("community.bills.made", { count: billsIn(work).length })}</p>
      </Notice>
      <div class="buttons">
        <SaveFile
          work={work}
          name="all.html"
          label={t("community.bills.all")}
          as={`${month}.html`}
        />
        <SaveFile work={work} name={`${month}.xlsx`} label={t("community.bills.xlsx")} />
        <SaveFile work={work} name={`${month}.csv`} label={t("community.bills.csv")} />
      </div>
    </>
  );
}

function HtmlBills({ month, bills, work }: { month: string; bills: Bill[]; work?: Work }) {
  const sum = (cents: number) => (cents === 0 ? "" : euros(cents));
  const fileColumn = work && {
    head: t("community.bill"),
    cell: ({ party, name }: Bill) => (
      <SaveFile work={work} name={`${month}-${party}.html`} label={t("community.save")} of={name} />
    ),
    figures: true,
  };
  return (
    <Table
      caption={t("community.bills")}
      rows={bills}
      columns={[
        { head: t("community.member"), cell: (bill) => <Person {...bill} /> },
        {
          head: t("community.period.invoiced"),
          cell: (bill) => sum(bill.bought_gross_cents),
          figures: true,
        },
        {
          head: t("community.bills.sold"),
          cell: (bill) => sum(bill.sold_net_cents),
          figures: true,
        },
        ...(fileColumn ? [fileColumn] : []),
      ]}
    />
  );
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
      <Form
        label={t(hasDrafts ? "community.drafts.make" : "community.bills.make")}
        run={() => make(hasDrafts)}
        beside={
          hasDrafts &&
          isClosed && <Action label={t("community.bills.make")} run={() => make(false)} />
        }
      >
        {!(people && stored.has(people)) && <PeopleField name={list} />}
      </Form>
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
          work={work}
          bills={billsIn(work)}
          order={orderOf(!!made?.isDraft)}
        />
      )}
      {work && !of.isSeller && <HtmlFiles key={work} month={period} work={work} />}
      <Loaded load={listed}>
        {({ bills, faults }) => (
          <div class="community-bills">
            {faults.length > 0 && (
              <Said tone="warn" title={t("community.bills.remarks")} lines={faults} />
            )}
            {of.isSeller ? (
              <Invoices bills={bills} order={orderOf(hasDrafts)} onReissued={onReissued} />
            ) : (
              <HtmlBills month={period} bills={bills} work={work} />
            )}
          </div>
        )}
      </Loaded>
    </Card>
  );
}
