/** The bank's statements: what would be booked, what wants a decision, and whether the sums agree. */
import { Amount } from "concordat";
import { useState } from "preact/hooks";
import { Choice, Files, Form } from "../shell/controls";
import { namesOf, useDraft } from "../shell/drafts";
import { Card, Notice, Table } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { type Community, membersOf, metersOf, rowsOf } from "./contract";
import { filesOf, insist, type Job, runJob } from "./job";
import { money, Said, shortDay } from "./parts";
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
type Left = Entry & { name: string; iban: string; text: string; why: string };

interface Report {
  there: number;
  booked: Booked[];
  left: Left[];
  ledger_only: Entry[];
  bank: { net: string };
  ledger: { net: string };
  skipped: string;
  equal: boolean;
}

type Booking = Job<Report, { ref: string; who?: string; amount?: string; booked: string }>;
/** By an entry's reference: a party, a batch or SKIP. */
type Decisions = Record<string, string>;

const SKIP = " ";
const ACTIONS = ["bank_received", "bank_paid", "bank_returned"];

function optionsOf(decisions: Decisions): Record<string, string> {
  const all = Object.entries(decisions).filter(([, to]) => to !== "");
  return {
    assign: all.flatMap(([ref, to]) => (to === SKIP ? [] : `${ref}=${to}`)).join("\n"),
    skip: all.flatMap(([ref, to]) => (to === SKIP ? ref : [])).join("\n"),
  };
}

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
async function candidatesOf(of: Community): Promise<string[]> {
  const [members, charged, batches] = await Promise.all([
    membersOf(of),
    rowsOf<{ who: string }>(of, "charged"),
    rowsOf<{ batch: string }>(of, "bank_batch"),
  ]);
  const parties = [...metersOf(members), ...charged.map(({ who }) => who), of.organiser];
  return [...new Set(parties), ...batches.map(({ batch }) => batch)];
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
          { head: t("community.member"), cell: (one) => one.who },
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

type Props = { of: Community; people: File; onDone(): void };

function Check({ of, people, files, onDone }: Props & { files: File[] }) {
  const [open, setOpen] = useState<Left[]>([]);
  const draft = useDraft<Decisions>(["statements", of.name, namesOf(files)]);
  const decisions = draft.edits as Decisions;
  const [given, setGiven] = useState<Decisions>({});
  const isChecked = open.every(({ ref }) => decisions[ref] === given[ref]);
  const candidates = useLoad(() => candidatesOf(of), [of.name]).value ?? [];
  const load = useLoad(async () => {
    const job: Booking = await runJob(
      { name: "bank-import", actions: ACTIONS, of, as: visit() },
      {
        options: { ...optionsOf(given), fees: of.organiser },
        files: [...filesOf("statement", files), ...filesOf("people", [people])],
      },
    );
    checkBookings(job);
    const all = (before: Left[]) => [...before, ...(job.report?.left ?? [])];
    setOpen((before) => [...new Map(all(before).map((one) => [one.ref, one])).values()]);
    return job;
  }, [given, people]);
  async function again(): Promise<void> {
    const asked = Object.entries(decisions).filter(([ref]) => open.some((one) => one.ref === ref));
    setGiven(Object.fromEntries(asked));
  }
  const choices = [
    ["", t("community.decide.later")],
    [SKIP, t("community.decide.skip")],
    ...candidates.map((name) => [name, t("community.decide.for", { name })] as const),
  ] as const;
  return (
    <>
      {open.length > 0 && (
        <Form label={t("community.check_again")} run={again}>
          <h3>{t("community.decide")}</h3>
          {open.map(({ ref, day, amount, name, iban, text, why }) => (
            <div key={ref}>
              <Choice
                label={`${shortDay(day)}, ${money(amount)}`}
                hint={[name, iban, text, ref].filter(Boolean).join(" · ")}
                options={choices}
                value={decisions[ref] ?? ""}
                onValue={(to) => draft.edit({ [ref]: to })}
              />
              <p class="hint community-why" lang="en">
                {why.replace(/; --assign .* does not$/, "")}
              </p>
            </div>
          ))}
        </Form>
      )}
      <Loaded load={load} waiting={t("community.reading")}>
        {({ report, messages, requests }) =>
          report ? (
            <>
              <Entries title={t("community.to_book")} rows={report.booked} />
              <Entries title={t("community.ledger_only")} rows={report.ledger_only} />
              <Sums report={report} />
              {requests.length > 0 && isChecked && (
                <Recording
                  as={visit()}
                  requests={requests}
                  label={t("community.book")}
                  onDone={onDone}
                />
              )}
            </>
          ) : (
            <Said tone="bad" title={t("community.faults")} lines={messages} />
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
        hint={t("community.statement.hint", { party: props.of.organiser })}
        onFiles={setFiles}
      />
      {files.length > 0 && <Check key={files} {...props} files={files} />}
    </Card>
  );
}
