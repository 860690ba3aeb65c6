/** Direct debits and transfers: ordered in the ledger first, and then written as the bank's files. */

import { useMemo, useState } from "preact/hooks";
import { addDays } from "../forms/days";
import { Form as EventForm } from "../forms/Form";
import { Choice, Field, Form, save } from "../shell/controls";
import { Restored, useDraft } from "../shell/drafts";
import * as format from "../shell/format";
import { Card, Notice, Table } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { visit } from "../shell/visit";
import { t, UserError } from "../shell/words";
import { todayIn } from "./calendar";
import type { Community } from "./contract";
import { filesOf, insist, type Job, runJob } from "./job";
import { Fold, Message, money, Person, Said, withName } from "./parts";
import { Recording } from "./recording";

interface Batch {
  batch: string;
  way: "collect" | "pay";
  due: string;
  sum: string;
  new: boolean;
  orders: { who: string; name: string; amount: string }[];
}

interface Report {
  batches: Batch[];
  open: Batch[];
  left: { who: string; way: Batch["way"]; amount: string; why: string }[];
}

type Export = Job<Report, { batch: string; way: string; due: string; whom: string[] }>;
type Asked = { options: Record<string, string>; people: File };

async function exportOf(of: Community, { options, people }: Asked): Promise<Export> {
  const job: Export = await runJob(
    { name: "bank-export", actions: ["bank_order"], of, as: visit() },
    { options, files: filesOf("people", [people]) },
  );
  const shown = (job.report?.batches ?? [])
    .filter((batch) => batch.new)
    .flatMap(({ batch, way, due, orders }) => orders.map(({ who }) => [batch, way, due, who]));
  // A large batch is recorded in parts: NAME, NAME~0001 and so on.
  const signed = job.events.flatMap(({ args }) => {
    const batch = String(args.batch).replace(/~\d{4}$/, "");
    const whom: unknown[] = Array.isArray(args.whom) && args.whom.length > 0 ? args.whom : [null];
    return whom.map((who) => [batch, args.way, args.due, who]);
  });
  insist(JSON.stringify(shown) === JSON.stringify(signed), "other orders than those shown");
  return job;
}

const titleOf = ({ way, sum, due }: Batch) =>
  t(`community.batch.${way}`, { sum: money(sum), day: format.day(due) });

function Orders({ batch }: { batch: Batch }) {
  return (
    <>
      <h3>{titleOf(batch)}</h3>
      <Table
        caption={titleOf(batch)}
        rows={batch.orders}
        columns={[
          {
            head: t("arg.name"),
            cell: (order) => <Person party={order.who} name={order.name} />,
          },
          { head: t("community.amount"), cell: (order) => money(order.amount), figures: true },
        ]}
      />
    </>
  );
}

function SaveFile({ batch, job }: { batch: Batch; job: Export }) {
  const file = job.files.find(({ name }) => name === `${batch.batch}.xml`);
  if (file === undefined) return null;
  return (
    <button type="button" class="primary" onClick={() => save(file.name, file.content)}>
      {t("community.save.file", { name: file.name })}
    </button>
  );
}

/** The files of batches that have just been ordered. */
function Fresh({ of, asked, batches }: { of: Community; asked: Asked; batches: Batch[] }) {
  const load = useLoad(async () => {
    const job = await exportOf(of, asked);
    if (job.report) return { job, all: job.report.batches };
    throw new UserError(t("community.faults"), {
      cause: job.findings.map(({ text }) => text).join(" "),
    });
  }, [asked]);
  // Amounts are the ledger's of the moment of ordering: a payment may have come in between.
  return (
    <Loaded load={load}>
      {({ job, all }) => (
        <>
          <p>{t("community.upload")}</p>
          {all
            .filter((one) => !one.new && batches.some(({ batch }) => batch === one.batch))
            .map((batch) => (
              <p key={batch.batch} class="community-key">
                {titleOf(batch)} <SaveFile batch={batch} job={job} />
              </p>
            ))}
        </>
      )}
    </Loaded>
  );
}

/** Its file is not offered once it holds an order that is withdrawn: that would be paid twice. */
function Earlier({ of, batch, job }: { of: Community; batch: Batch; job: Export }) {
  const [changed, setChanged] = useState(false);
  return (
    <section>
      {changed ? (
        <Notice tone="warn" live="status">
          <p>{t("community.withdrawn")}</p>
        </Notice>
      ) : (
        <>
          <Orders batch={batch} />
          <p>{t("community.order.before")}</p>
          <p>
            <SaveFile batch={batch} job={job} />
          </p>
        </>
      )}
      <Fold title={t("community.withdraw", { name: batch.batch })}>
        <p>{t("community.withdraw.help")}</p>
        <EventForm
          contract={of.name}
          event="bank_withdraw"
          name={batch.batch}
          fixed={{ batch: batch.batch }}
          options={{ who: batch.orders.map(({ who }) => who) }}
          onDone={({ accepted }) => accepted && setChanged(true)}
        />
      </Fold>
    </section>
  );
}

function Left({ left }: { left: Report["left"] }) {
  return (
    <>
      <h3>{t("community.not_ordered")}</h3>
      <Table
        caption={t("community.not_ordered")}
        rows={left}
        columns={[
          { head: t("arg.name"), cell: (one) => withName(one.who) },
          { head: t("community.what"), cell: (one) => t(`community.way.${one.way}`) },
          { head: t("community.why"), cell: (one) => <Message line={{ text: one.why }} /> },
          { head: t("community.amount"), cell: (one) => money(one.amount), figures: true },
        ]}
      />
    </>
  );
}

function Due(props: { of: Community; asked: Asked; job: Export; report: Report }) {
  const { of, asked, job, report } = props;
  const [ordered, setOrdered] = useState(false);
  const fresh = report.batches.filter((batch) => batch.new);
  const before = [...report.batches.filter((batch) => !batch.new), ...report.open];
  return (
    <>
      <Notice tone="info" live="status">
        <p>{t(fresh.length > 0 ? "community.order.look" : "community.order.none")}</p>
      </Notice>
      {fresh.map((batch) => (
        <Orders key={batch.batch} batch={batch} />
      ))}
      {report.left.length > 0 && <Left left={report.left} />}
      {fresh.length > 0 && (
        <Recording
          as={visit()}
          requests={job.requests}
          label={t("community.order")}
          onDone={() => setOrdered(true)}
        />
      )}
      {ordered && <Fresh of={of} asked={asked} batches={fresh} />}
      {before.map((batch) => (
        <Earlier key={batch.batch} of={of} batch={batch} job={job} />
      ))}
    </>
  );
}

export function Ordering({
  of,
  people,
  paysOnly,
}: {
  of: Community;
  people: File;
  paysOnly?: boolean;
}) {
  const first = {
    due: addDays(todayIn(of), paysOnly ? 7 : 16), // invoices give 14 days, and a weekend
    only: paysOnly ? "pay" : "collect",
    text: "",
    edition: "2019",
  };
  const draft = useDraft<typeof first>(["orders", of.name]);
  const options = useMemo(() => ({ ...first, ...draft.edits }), [draft.edits]);
  const [shown, setShown] = useState<{ asked: Asked; job: Export }>();
  const field = (name: keyof typeof first) => ({
    value: options[name],
    onValue: (value: string) => draft.edit({ [name]: value }),
  });
  async function look(): Promise<void> {
    const asked = { options, people };
    setShown({ asked, job: await exportOf(of, asked) });
  }
  const current = shown?.asked.options === options && shown.asked.people === people && shown;
  return (
    <Card title={t("community.orders")}>
      <Form label={t("community.orders.look")} run={look}>
        <Restored draft={draft} />
        {!paysOnly && (
          <Choice
            label={t("community.what")}
            options={[
              ["collect", t("community.way.collect")],
              ["pay", t("community.way.pay")],
              ["", t("community.way.both")],
            ]}
            {...field("only")}
          />
        )}
        <Field
          type="date"
          required
          label={t("community.due")}
          hint={t("community.due.hint")}
          {...field("due")}
        />
        <Fold title={t("community.more")}>
          <Field label={t("community.text")} maxLength={70} {...field("text")} />
          <Choice
            label={t("community.edition")}
            options={[
              ["2019", "2019 (pain.008.001.08, pain.001.001.09)"],
              ["2009", "2009 (pain.008.001.02, pain.001.001.03)"],
            ]}
            {...field("edition")}
          />
        </Fold>
      </Form>
      {current && current.job.findings.length > 0 && current.job.report && (
        <Said tone="warn" title={t("community.warnings")} lines={current.job.findings} />
      )}
      {current &&
        (current.job.report ? (
          <Due key={current} of={of} {...current} report={current.job.report} />
        ) : (
          <Said tone="bad" title={t("community.faults")} lines={current.job.findings} />
        ))}
    </Card>
  );
}
