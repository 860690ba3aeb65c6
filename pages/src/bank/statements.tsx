/** The bank's statements: what would be booked, what wants a decision, and whether the sums agree. */
import { Amount } from "concordat";
import { useLayoutEffect, useMemo, useState } from "preact/hooks";
import { type Community, membersOf, ownersOf, rolesOf, rowsOf } from "../community/contract";
import { filesOf, type Job, runJob } from "../jobs/job";
import { Columns, useMapping } from "../jobs/mapping";
import { money, Said, shortDay } from "../jobs/parts";
import { Ambiguities } from "../jobs/questions";
import { Recording } from "../outbox/recording";
import { insist } from "../outbox/requests";
import { Action, Choice, Files, Form } from "../shell/controls";
import { namesOf, useDraft } from "../shell/drafts";
import { Card, Notice, Table } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { knownPeople } from "../shell/names";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import {
  Decide,
  type Decisions,
  DISTINCT,
  labelOf,
  OWN_MONEY,
  optionsOf,
  type Unmatched,
} from "./decisions";
import { checkWithdrawals, type Outstanding, Outstandings, type Withdrawal } from "./rejections";
import { Sharing, useSharing } from "./sharing";

interface Entry {
  ref: string;
  day: string;
  amount: string;
  who?: string;
}

type Booked = Entry & {
  what: "collected" | "paid" | "received" | "charged" | "returned" | "undone";
};

interface Report extends Outstanding {
  statements: number;
  there: number;
  booked: Booked[];
  left: Unmatched[];
  ledger_only: Entry[];
  correctable: Entry[];
  other_contracts: string[];
  bank: { net: string };
  ledger: { net: string };
  skipped: string;
  /** Of rejected orders whose other entry is on another statement. */
  cancelled: string;
  balance_difference: string;
  equal: boolean;
}

type Args = Withdrawal & Partial<Record<"ref" | "booked" | "amount" | "purpose" | "way", string>>;
type Booking = Job<Report, Args>;

const ACTIONS = ["bank_received", "bank_paid", "bank_returned", "bank_own", "bank_withdraw"];

function checkBookings({ report, events: all }: Booking, isShared: boolean): void {
  const withdrawals = all.filter(({ action }) => action === "bank_withdraw");
  const events = all.filter(({ action }) => action !== "bank_withdraw");
  checkWithdrawals(report?.rejections ?? [], withdrawals, isShared);
  const booked = report?.booked ?? [];
  insist(events.length === booked.length, "other bookings than those shown");
  for (const [index, { contract, action, args }] of events.entries()) {
    const { ref, day, who = "", amount, what } = booked[index] as Booked;
    const isOut = action === "bank_paid" || args.way === "out";
    const signed = args.amount && `${isOut ? "-" : ""}${args.amount}`;
    const prefix = isShared ? `${contract}/` : "";
    const name = action === "bank_own" ? `@${args.purpose}` : args.who;
    const same =
      signed === undefined
        ? who.startsWith(prefix) && (what === "returned" || what === "undone")
        : who === prefix + name && new Amount(amount).equals(signed);
    insist(same && ref === args.ref && day === args.booked, `the booking ${args.ref}`);
  }
}

/** Whom money can be booked for: members, whoever was billed, the tax office, and batches. */
async function candidatesOf(of: Community, payers: Props["payers"]) {
  if (payers) {
    const batches = await rowsOf<{ batch: string }>(of, "bank_batch");
    return { parties: await payers(), batches: batches.map(({ batch }) => batch) };
  }
  const [members, charged, batches, { tax_office: taxOffice }] = await Promise.all([
    membersOf(of),
    rowsOf<{ who: string }>(of, "charged"),
    rowsOf<{ batch: string }>(of, "bank_batch"),
    rolesOf(of),
  ]);
  const parties = [...ownersOf(members), ...charged.map(({ who }) => who), of.organiser];
  if (of.hasAdjustments && taxOffice) parties.push(taxOffice); // it refunds VAT
  return { parties: [...new Set(parties)], batches: batches.map(({ batch }) => batch) };
}

/** As CONTRACT/WHO. A contract without a people list of its own uses that of the first. */
async function sharedParties(contract: string, parties: string[], others: string[]) {
  const lists = others.map(async (other) => {
    const own = (await knownPeople(other)).map(({ party }) => party);
    return (own.length > 0 ? own : parties).map((party) => `${other}/${party}`);
  });
  return [parties.map((party) => `${contract}/${party}`), ...(await Promise.all(lists))].flat();
}

function Entries(props: { title: string; rows: (Entry & Partial<Booked>)[]; contracts: string[] }) {
  const { title, rows, contracts } = props;
  if (rows.length === 0) return null;
  return (
    <>
      <h3>{title}</h3>
      <Table
        caption={title}
        rows={rows}
        columns={[
          { head: t("arg.name"), cell: (one) => labelOf(one.who ?? "", contracts) },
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
  const { cancelled, balance_difference: difference } = report;
  const isZero = (amount: string) => new Amount(amount).equals("0 EUR");
  const sums = { bank: money(bank.net), ledger: money(ledger.net), skipped: money(skipped) };
  return (
    <Notice tone={equal ? "good" : "warn"} live="status">
      <p>
        {t(equal ? "community.equal" : "community.unequal")} {t("community.sums", sums)}
      </p>
      {!isZero(cancelled) && <p>{t("community.cancelled", { amount: money(cancelled) })}</p>}
      {equal && !isZero(difference) && (
        <p>{t("community.balances_differ", { amount: money(difference) })}</p>
      )}
      {there > 0 && <p>{t("community.booked.there", { count: there })}</p>}
    </Notice>
  );
}

/** Reopens the decision on an entry that is booked already. */
function Correct(props: { entries: Entry[]; contracts: string[]; onEntry(one: Unmatched): void }) {
  const [chosen, setChosen] = useState("");
  const nameOf = ({ who = "" }: Entry) => labelOf(who, props.contracts);
  const options = props.entries.map(
    (one) => [one.ref, `${shortDay(one.day)}, ${money(one.amount)}, ${nameOf(one)}`] as const,
  );
  async function reopen(): Promise<void> {
    const entry = props.entries.find(({ ref }) => ref === chosen);
    if (entry)
      props.onEntry({ ...entry, name: nameOf(entry), iban: "", text: "", why: "", isBooked: true });
    setChosen("");
  }
  if (options.length === 0) return null;
  return (
    <>
      <Choice
        label={t("community.rebook.which")}
        options={[["", t("community.choose")], ...options]}
        value={chosen}
        onValue={setChosen}
      />
      {chosen && <Action label={t("community.rebook")} run={reopen} />}
    </>
  );
}

interface Props {
  of: Community;
  people: File;
  /** For other contracts than a community's, whose organiser pays the bank's fees. */
  payers?(): Promise<string[]>;
  /** The contract books the office's own money. */
  booksOwn?: boolean;
  onDone(): void;
}

interface CheckProps extends Props {
  files: File[];
  /** The other contracts that use the account. */
  others: string[];
  onOffer(contracts: string[]): void;
}

function Check({ of, people, files, payers, booksOwn, others, onOffer, onDone }: CheckProps) {
  const contracts = others.length > 0 ? [of.name, ...others] : [];
  const [distinct, setDistinct] = useState<string[]>([]);
  const [open, setOpen] = useState<Unmatched[]>([]);
  const draft = useDraft<Decisions>(["statements", of.name, namesOf(files), ...others]);
  const decisions = draft.edits as Decisions;
  const [given, setGiven] = useState<Decisions>({});
  const isChecked = open.every(({ ref }) => decisions[ref] === given[ref]);
  const candidates = useLoad(async () => {
    const { parties, batches } = await candidatesOf(of, payers);
    const all = others.length > 0 ? await sharedParties(of.name, parties, others) : parties;
    return { parties: [...(booksOwn ? OWN_MONEY : []), ...all], batches };
  }, [of.name]).value ?? {
    parties: [],
    batches: [],
  };
  const columns = useMapping("statements", of.name);
  const [answers, setAnswers] = useState<Record<string, string>>({});
  const options = { ...columns.options, ...answers, fees: payers && !booksOwn ? "" : of.organiser };
  // Other columns or dates give the entries other references.
  useLayoutEffect(() => {
    if (open.length === 0) return;
    setOpen([]);
    setGiven({});
    setDistinct([]);
  }, [answers, columns.confirmed]);
  const load = useLoad(async () => {
    const job: Booking = await runJob(
      { name: "bank-import", actions: ACTIONS, of, others, as: visit() },
      {
        options: { ...options, ...optionsOf(given, distinct), with: others.join("\n") },
        files: [...filesOf("statement", files), ...filesOf("people", [people])],
      },
    );
    checkBookings(job, others.length > 0);
    if (job.report) onOffer([...job.report.other_contracts, ...others]);
    await columns.offer(job);
    if (job.mapping?.confirmed === false) return job;
    const settled = (one: Unmatched) => ({ ...one, isSettled: job.report !== undefined });
    const all = (before: Unmatched[]) => [...before.map(settled), ...(job.report?.left ?? [])];
    setOpen((before) => [...new Map(all(before).map((one) => [one.ref, one])).values()]);
    return job;
  }, [given, people, answers, columns.confirmed]);
  async function again(): Promise<void> {
    const asked = Object.entries(decisions).filter(([ref]) => open.some((one) => one.ref === ref));
    setDistinct([...distinct, ...asked.flatMap(([ref, to]) => (to === DISTINCT ? ref : []))]);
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
              contracts={contracts}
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
              <Entries title={t("community.to_book")} rows={report.booked} contracts={contracts} />
              <Entries
                title={t("community.ledger_only")}
                rows={report.ledger_only}
                contracts={contracts}
              />
              <Outstandings report={report} contracts={contracts} />
              {report.statements > 0 && <Sums report={report} />}
              <Correct
                entries={report.correctable.filter(
                  ({ ref }) => !open.some((one) => one.ref === ref),
                )}
                contracts={contracts}
                onEntry={(entry) => setOpen([...open, entry])}
              />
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
  const [others, setOthers] = useSharing(props.of.name);
  const [offered, setOffered] = useState<string[]>([]);
  const key = useMemo(() => ({}), [files, others]);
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
      <Sharing offered={offered} value={others ?? []} onValue={setOthers} />
      {files.length > 0 && others && (
        <Check key={key} {...props} files={files} others={others} onOffer={setOffered} />
      )}
    </Card>
  );
}
