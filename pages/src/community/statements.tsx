/** The bank's statements: what would be booked, what wants a decision, and whether the sums agree. */
import { Amount } from "concordat";
import { useLayoutEffect, useState } from "preact/hooks";
import { Files, Form } from "../shell/controls";
import { namesOf, useDraft } from "../shell/drafts";
import { Card, Notice, Table } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { type Community, membersOf, ownersOf, rowsOf } from "./contract";
import { Decide, type Decisions, optionsOf, type Unmatched } from "./decisions";
import { filesOf, insist, type Job, runJob } from "./job";
import { Columns, useMapping } from "./mapping";
import { money, Said, shortDay, withName } from "./parts";
import { Ambiguities } from "./questions";
import { Recording } from "./recording";

interface Entry {
  ref: string;
  day: string;
  amount: string;
  who?: string;
}

type Booked = Entry & {
  what: "collected" | "paid" | "received" | "charged" | "returned" | "undone";
};

interface Report {
  there: number;
  booked: Booked[];
  left: Unmatched[];
  ledger_only: Entry[];
  bank: { net: string };
  ledger: { net: string };
  skipped: string;
  equal: boolean;
}

type Booking = Job<Report, { ref: string; who?: string; amount?: string; booked: string }>;

const ACTIONS = ["bank_received", "bank_paid", "bank_returned"];

function checkBookings({ report, events }: Booking): void {
  const booked = report?.booked ?? [];
  insist(events.length === booked.length, "other bookings than those shown");
  for (const [index, { action, args }] of events.entries()) {
    const { ref, day, who, amount, what } = booked[index] as Booked;
    const signed = args.amount && `${action === "bank_paid" ? "-" : ""}${args.amount}`;
    const same =
      signed === undefined
        ? what === "returned" || what === "undone"
        : who === args.who && new Amount(amount).equals(signed);
    insist(same && ref === args.ref && day === args.booked, `the booking ${args.ref}`);
  }
}

/** Whom money can be booked for: members, whoever was billed, and batches. */
async function candidatesOf(of: Community, payers: Props["payers"]) {
  if (payers) {
    const batches = await rowsOf<{ batch: string }>(of, "bank_batch");
    return { parties: await payers(), batches: batches.map(({ batch }) => batch) };
  }
  const [members, charged, batches] = await Promise.all([
    membersOf(of),
    rowsOf<{ who: string }>(of, "charged"),
    rowsOf<{ batch: string }>(of, "bank_batch"),
  ]);
  const parties = [...ownersOf(members), ...charged.map(({ who }) => who), of.organiser];
  return { parties: [...new Set(parties)], batches: batches.map(({ batch }) => batch) };
}

function Entries({ title, rows }: { title: string; rows: (Entry & Partial<Booked>)[] }) {
  if (rows.length === 0) return null;
  return (
    <>
      <h3>{title}</h3>
      <Table
        caption={title}
        rows={rows}
        columns={[
          { head: t("arg.name"), cell: (one) => withName(one.who ?? "") },
          { head: t("community.day"), cell: (one) => shortDay(one.day) },
          {
            head: t("community.what"),
            cell: (one) => (one.what ? t(`community.booked.${one.what}`) : one.ref),
          },
          { head: t("community.amount"), cell: (one) => money(one.amount), figures: true },
        ]}
      />
    </>
  );
}

function Sums({ report }: { report: Report }) {
  const { bank, ledger, skipped, equal, there } = report;
  const sums = { bank: money(bank.net), ledger: money(ledger.net), skipped: money(skipped) };
  return (
    <Notice tone={equal ? "good" : "warn"} live="status">
      <p>
        {t(equal ? "community.equal" : "community.unequal")} {t("community.sums", sums)}
      </p>
      {there > 0 && <p>{t("community.booked.there", { count: there })}</p>}
    </Notice>
  );
}

/** `payers` is for other contracts than a community's, which do not book the bank's fees. */
type Props = { of: Community; people: File; payers?(): Promise<string[]>; onDone(): void };

function Check({ of, people, files, payers, onDone }: Props & { files: File[] }) {
  const [open, setOpen] = useState<Unmatched[]>([]);
  const draft = useDraft<Decisions>(["statements", of.name, namesOf(files)]);
  const decisions = draft.edits as Decisions;
  const [given, setGiven] = useState<Decisions>({});
  const isChecked = open.every(({ ref }) => decisions[ref] === given[ref]);
  const candidates = useLoad(() => candidatesOf(of, payers), [of.name]).value ?? {
    parties: [],
    batches: [],
  };
  const columns = useMapping("statements", of.name);
  const [answers, setAnswers] = useState<Record<string, string>>({});
  const options = { ...columns.options, ...answers, fees: payers ? "" : of.organiser };
  // Other columns or dates give the entries other references.
  useLayoutEffect(() => {
    if (open.length === 0) return;
    setOpen([]);
    setGiven({});
  }, [answers, columns.confirmed]);
  const load = useLoad(async () => {
    const job: Booking = await runJob(
      { name: "bank-import", actions: ACTIONS, of, as: visit() },
      {
        options: { ...options, ...optionsOf(given) },
        files: [...filesOf("statement", files), ...filesOf("people", [people])],
      },
    );
    checkBookings(job);
    await columns.offer(job);
    if (job.mapping?.confirmed === false) return job;
    const settled = (one: Unmatched) => ({ ...one, isSettled: job.report !== undefined });
    const all = (before: Unmatched[]) => [...before.map(settled), ...(job.report?.left ?? [])];
    setOpen((before) => [...new Map(all(before).map((one) => [one.ref, one])).values()]);
    return job;
  }, [given, people, answers, columns.confirmed]);
  async function again(): Promise<void> {
    const asked = Object.entries(decisions).filter(([ref]) => open.some((one) => one.ref === ref));
    setGiven(Object.fromEntries(asked));
  }
  function done(): void {
    void columns.saveAnswers(options);
    onDone();
  }
  if (columns.isOpen) return <Columns state={columns} />;
  return (
    <>
      <Columns state={columns} />
      <Ambiguities
        options={["dates"]}
        findings={load.value?.findings}
        value={answers}
        onValue={setAnswers}
      />
      {open.length > 0 && (
        <Form label={t("community.check_again")} run={again}>
          <h3>{t("community.decide")}</h3>
          {open.map((entry) => (
            <Decide
              key={entry.ref}
              entry={entry}
              {...candidates}
              value={decisions[entry.ref] ?? ""}
              onValue={(to) => draft.edit({ [entry.ref]: to })}
            />
          ))}
        </Form>
      )}
      <Loaded load={load} waiting={t("community.reading")}>
        {({ report, findings, requests }) =>
          report ? (
            <>
              {findings.length > 0 && (
                <Said tone="warn" title={t("community.warnings")} lines={findings} />
              )}
              <Entries title={t("community.to_book")} rows={report.booked} />
              <Entries title={t("community.ledger_only")} rows={report.ledger_only} />
              <Sums report={report} />
              {requests.length > 0 && isChecked && (
                <Recording
                  as={visit()}
                  requests={requests}
                  label={t("community.book")}
                  onDone={done}
                />
              )}
            </>
          ) : (
            <Said tone="bad" title={t("community.faults")} lines={findings} />
          )
        }
      </Loaded>
    </>
  );
}

export function Statements(props: Props) {
  const [files, setFiles] = useState<File[]>([]);
  return (
    <Card title={t("community.statements")}>
      <Files
        multiple
        label={t("community.statement")}
        hint={
          props.payers ? undefined : t("community.statement.hint", { party: props.of.organiser })
        }
        onFiles={setFiles}
      />
      {files.length > 0 && <Check key={files} {...props} files={files} />}
    </Card>
  );
}
