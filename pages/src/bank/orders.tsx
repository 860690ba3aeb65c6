/** Direct debits and transfers: ordered in the ledger first, and then written as the bank's files. */

import { useMemo, useState } from "preact/hooks";
import { todayIn } from "../community/calendar";
import type { Community } from "../community/contract";
import { Form as EventForm } from "../forms/form";
import { filesOf, type Job, runJob } from "../jobs/job";
import { Fold, money, Person, Said, withName } from "../jobs/parts";
import { Recording } from "../outbox/recording";
import { insist, type Unsigned } from "../outbox/requests";
import { Action, Choice, Field, Form, save } from "../shell/controls";
import { Restored, useDraft } from "../shell/drafts";
import * as format from "../shell/format";
import { Card, Facts, Notice, Table } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { visit } from "../shell/visit";
import { t, UserError } from "../shell/words";
import { addDays } from "../values/days";
import { announcedDay } from "./debit-day";
import { type Obstacle, type Payee, PayeeAccount, Reason } from "./payees";

interface Batch {
  batch: string;
  way: "collect" | "pay";
  due: string;
  sum: string;
  new: boolean;
  /** The first day on which banks take it, if that is still to come. */
  upload_from?: string;
  orders: (Payee & { who: string; name: string; amount: string })[];
  /** Why its file cannot be written. */
  blocked?: Obstacle[];
}

interface Report {
  account?: string;
  previous_account?: string;
  /** The signer's other contracts, whose holds apply too. */
  related?: string[];
  batches: Batch[];
  open: Batch[];
  left: (Obstacle & { way: Batch["way"]; amount: string })[];
  /** Without an order, it needs the event `bank_set_off`, or two events if it names a contract. */
  set_off?: {
    who: string;
    /** Whose credit it is, if `who` is a bill. */
    payer?: string;
    amount: string;
    with_order: boolean;
    contract?: string;
    no?: number;
  }[];
}

type Arguments = Record<"batch" | "way" | "due" | "no" | "who" | "at_most", string>;
type Export = Job<Report, Arguments & { whom: string[] }>;
type Asked = { options: Record<string, string>; people: File; released: string[] };

/** The amounts that are shown assume that these events were accepted. */
const PREPARATIONS = ["recount", "send_set_off", "take_set_off"];
const ACTIONS = ["bank_order", "bank_set_off", ...PREPARATIONS];
const preparesOrders = ({ events }: Unsigned) =>
  events.some(({ action }) => PREPARATIONS.includes(action));
const across = (report?: Report) => (report?.set_off ?? []).filter(({ contract }) => contract);
const others = (report: Report) => across(report).map(({ contract }) => `${contract}`);

/** Another contract only books the set-offs that the page shows. */
function checkSetOffsAcross(of: Community, job: Export): void {
  const shown = across(job.report).flatMap(({ who, amount, contract, no }) => [
    [of.name, "send_set_off", `${no}`, who, amount],
    [contract, "take_set_off", `${no}`, null, null],
  ]);
  const signed = job.events
    .filter(({ contract, action }) => contract !== of.name || action.match(/^(send|take)_/))
    .map(({ contract, action, args }) => [contract, action, `${args.no}`, args.who, args.at_most]);
  insist(JSON.stringify(shown) === JSON.stringify(signed), "other set-offs than those shown");
}

async function exportOf(of: Community, { options, people, released }: Asked): Promise<Export> {
  const run = (related: string[]): Promise<Export> =>
    runJob(
      { name: "bank-export", actions: ACTIONS, of, others, as: visit() },
      {
        options: { ...options, release: released.join("\n"), with: related.join("\n") },
        files: filesOf("people", [people]),
      },
    );
  // A job can read only the folders of the contracts that its request names.
  const alone = await run([]);
  const job = alone.report?.related?.length ? await run(alone.report.related) : alone;
  const shown = (job.report?.batches ?? [])
    .filter((batch) => batch.new)
    .flatMap(({ batch, way, due, orders }) => orders.map(({ who }) => [batch, way, due, who]));
  // A large batch is recorded in parts: NAME, NAME~0001 and so on.
  const eventsOf = (action: string) => job.events.filter((event) => event.action === action);
  const signed = eventsOf("bank_order").flatMap(({ args }) => {
    const batch = String(args.batch).replace(/~\d{4}$/, "");
    const whom: unknown[] = Array.isArray(args.whom) && args.whom.length > 0 ? args.whom : [null];
    return whom.map((who) => [batch, args.way, args.due, who]);
  });
  insist(JSON.stringify(shown) === JSON.stringify(signed), "other orders than those shown");
  const setOff = (job.report?.set_off ?? [])
    .filter((one) => !one.with_order && !one.contract)
    .map(({ who }) => who);
  const whom = eventsOf("bank_set_off").flatMap(({ args }) => args.whom);
  insist(JSON.stringify(setOff) === JSON.stringify(whom), "other set-offs than those shown");
  checkSetOffsAcross(of, job);
  return job;
}

const titleOf = ({ way, sum, due }: Batch) =>
  t(`community.batch.${way}`, { sum: money(sum), day: format.day(due) });

function Orders({ batch }: { batch: Batch }) {
  return (
    <>
      <h3>{titleOf(batch)}</h3>
      {batch.upload_from && <p>{t("bank.upload_from", { day: format.day(batch.upload_from) })}</p>}
      <Table
        caption={titleOf(batch)}
        rows={batch.orders}
        columns={[
          {
            head: t("arg.name"),
            cell: (order) => <Person party={order.who} name={order.name} />,
          },
          { head: "IBAN", cell: (order) => <PayeeAccount {...order} /> },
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

function Blocked({ batch: { batch, blocked } }: { batch: Batch }) {
  if (!blocked?.length) return null;
  return (
    <Notice tone="bad" live="alert">
      <p>{t("bank.blocked", { name: batch })}</p>
      {blocked.map((one, index) => (
        <p key={index}>
          <b>{withName(one.who)}</b> <Reason {...one} />
        </p>
      ))}
    </Notice>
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
          {job.report?.open.map((batch) => (
            <Blocked key={batch.batch} batch={batch} />
          ))}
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
          <Blocked batch={batch} />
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

type Release = (who: string) => Promise<void>;

function Left({ left, onRelease }: { left: Report["left"]; onRelease: Release }) {
  const reason = (one: Report["left"][number]) => (
    <>
      <Reason {...one} />
      {(one.cause === "held" || one.cause === "lapsed") && (
        <Action label={t("bank.release")} run={() => onRelease(one.who)} />
      )}
    </>
  );
  return (
    <>
      <h3>{t("community.not_ordered")}</h3>
      <Table
        caption={t("community.not_ordered")}
        rows={left}
        columns={[
          { head: t("arg.name"), cell: (one) => withName(one.who) },
          { head: t("community.what"), cell: (one) => t(`community.way.${one.way}`) },
          { head: t("community.why"), cell: reason },
          { head: t("community.amount"), cell: (one) => money(one.amount), figures: true },
        ]}
      />
    </>
  );
}

function Due(props: {
  of: Community;
  asked: Asked;
  job: Export;
  report: Report;
  onRelease: Release;
}) {
  const { of, asked, job, report } = props;
  const [ordered, setOrdered] = useState(false);
  const fresh = report.batches.filter((batch) => batch.new);
  const before = [...report.batches.filter((batch) => !batch.new), ...report.open];
  return (
    <>
      <Notice tone="info" live="status">
        <p>{t(fresh.length > 0 ? "community.order.look" : "community.order.none")}</p>
      </Notice>
      {report.account && (
        <Facts
          items={[
            [
              t("bank.own"),
              <PayeeAccount
                key="own"
                iban={report.account}
                previous_iban={report.previous_account}
              />,
            ],
          ]}
        />
      )}
      {fresh.map((batch) => (
        <Orders key={batch.batch} batch={batch} />
      ))}
      {report.set_off?.map(({ who, payer, amount, no }) => (
        <p key={`${who} ${no}`}>
          {t("bank.set_off", { name: withName(payer ?? who), amount: money(amount) })}
        </p>
      ))}
      {report.left.length > 0 && <Left left={report.left} onRelease={props.onRelease} />}
      {job.events.length > 0 && (
        <Recording
          as={visit()}
          requests={job.requests}
          label={t(fresh.length > 0 ? "community.order" : "bank.set_off.record")}
          isNeeded={preparesOrders}
          onDone={() => setOrdered(true)}
        />
      )}
      {ordered && fresh.length > 0 && <Fresh of={of} asked={asked} batches={fresh} />}
      {before.map((batch) => (
        <Earlier key={batch.batch} of={of} batch={batch} job={job} />
      ))}
    </>
  );
}

type OrderingProps = { of: Community; people: File; paysOnly?: boolean };

export function Ordering(props: OrderingProps) {
  const { of, paysOnly } = props;
  const load = useLoad(async () => (paysOnly ? undefined : announcedDay(of)), [of.name, paysOnly]);
  return <Loaded load={load}>{(day) => <OrderForm {...props} announced={day} />}</Loaded>;
}

function OrderForm({ of, people, paysOnly, announced }: OrderingProps & { announced?: string }) {
  const first = {
    due: announced ?? addDays(todayIn(of), paysOnly ? 7 : 16), // invoices give 14 days, and a weekend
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
  async function look(released: string[] = []): Promise<void> {
    const asked = { options, people, released };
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
          <Due
            key={current}
            of={of}
            {...current}
            report={current.job.report}
            onRelease={(who) => look([...current.asked.released, who])}
          />
        ) : (
          <Said tone="bad" title={t("community.faults")} lines={current.job.findings} />
        ))}
    </Card>
  );
}
