/** A month's bills, made by the desk, to be saved. */
import { useState } from "preact/hooks";
import { filesOf, runAndSeal } from "../jobs/job";
import { PeopleField, Person, Said, useList } from "../jobs/parts";
import { linesOf } from "../outbox/requests";
import { Action, Form, save } from "../shell/controls";
import type { Work } from "../shell/desk";
import { Card, Notice, Table } from "../shell/layout";
import { language, t } from "../shell/words";
import type { Community } from "./contract";
import { Invoices } from "./invoices";

const ALL = "all.html";

function Made({ month, work }: { month: string; work: Work }) {
  const bills = linesOf(work.output).map((line): { party: string; name: string } =>
    JSON.parse(line),
  );
  const button = (name: string, label: string, as = name, more = "") => {
    const file = work.files.find((one) => one.name === name);
    return (
      file && (
        <button type="button" onClick={() => save(as, file.content)}>
          {label}
          {more && <span class="unseen"> {more}</span>}
        </button>
      )
    );
  };
  const own = (party: string) =>
    button(`${month}-${party}.html`, t("community.save"), undefined, party);
  return (
    <>
      <Notice tone="good" focus>
        <p>{t("community.bills.made", { count: bills.length })}</p>
      </Notice>
      <div class="buttons">
        {button(ALL, t("community.bills.all"), `${month}.html`)}
        {button(`${month}.xlsx`, t("community.bills.xlsx"))}
        {button(`${month}.csv`, t("community.bills.csv"))}
      </div>
      <Table
        caption={t("community.bills")}
        rows={bills}
        columns={[
          { head: t("community.member"), cell: (bill) => <Person {...bill} /> },
          { head: t("community.bill"), cell: (bill) => own(bill.party), figures: true },
        ]}
      />
    </>
  );
}

export function Bills({ of, month, isDraft }: { of: Community; month: string; isDraft?: boolean }) {
  const list = `${of.name} people`;
  const [people] = useList(list);
  const [made, setMade] = useState<{ work: Work; people?: File }>();
  const options = { contract: of.name, month, lang: language(), ...(isDraft && { draft: "true" }) };
  const files = filesOf("people", [people]);
  async function make(strict: boolean): Promise<void> {
    const order = { options: { ...options, strict: `${strict}` }, files };
    setMade({ people, work: await runAndSeal(of.isSeller ? "invoices" : "bills", order) });
  }
  const work = made?.people === people ? made?.work : undefined;
  const lines = work?.findings ?? [];
  const none = work?.files.length === 0;
  return (
    <Card title={t(isDraft ? "community.drafts" : "community.bills")}>
      <Form
        label={t(isDraft ? "community.drafts.make" : "community.bills.make")}
        run={() => make(!isDraft)}
      >
        <PeopleField name={list} />
      </Form>
      {(none || lines.length > 0) && (
        <Said
          tone={none ? "bad" : "warn"}
          title={t(none ? "community.bills.not" : "community.bills.remarks")}
          lines={lines}
        />
      )}
      {none && work?.exit === 1 && (
        <div class="buttons">
          <Action label={t("community.bills.anyway")} run={() => make(false)} />
        </div>
      )}
      {work &&
        !none &&
        (of.isSeller ? (
          <Invoices
            key={work}
            work={work}
            order={{ options, files }}
            onReissued={() => make(false)}
          />
        ) : (
          <Made key={work} month={month} work={work} />
        ))}
    </Card>
  );
}
