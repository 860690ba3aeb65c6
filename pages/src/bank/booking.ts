/** Runs `bank import`, and checks what it asks to sign against what it reports. */
import { Amount } from "concordat";
import { type Essence, filesOf, type Job, runJob } from "../jobs/job";
import type { Options } from "../jobs/questions";
import { isCommunity } from "../my/shapes";
import { type Event, insist, type Unsigned } from "../outbox/requests";
import { noteChange } from "../shell/cache";
import { translateText } from "../shell/messages";
import { visit } from "../shell/visit";
import { UserError } from "../shell/words";
import type { Bank } from "./contract";
import { sumOf } from "./files";
import {
  type Conflict,
  grouped,
  type Rejection,
  type Report,
  type Step,
  waitingIn,
} from "./report";

/** A bank account, as an import sees it. */
export interface Account {
  of: Bank;
  /** The other contracts that use it. If there are any, every `who` is CONTRACT/WHO. */
  others: string[];
  /** A community's own money and fees are those of its organiser. */
  organiser: string | undefined;
}

type OfBooking = "ref" | "booked" | "amount" | "purpose" | "way" | "batch" | "who" | "paid_by";
type OfOthers = "of" | "of_line" | "return_code" | "why" | "booked_as" | "booked_in";
type Args = Partial<Record<OfBooking | OfOthers, string>>;

interface RecordArgs {
  account_id: string;
  account_state: Record<"closed" | "closing" | "gap" | "skipped_gap", string>;
  new_lines: { line: string; amount: string; rest?: string }[];
  struck_lines: string[];
}

type Result = Report | { conflict: Conflict };

export interface Booking extends Job<Result, Args> {
  /** Stores what the ledger does not get: the texts of waiting lines, rejections and accounts. */
  keep(): Promise<void>;
  /** The same once her decisions are recorded, so that the directory follows the ledger. */
  keepRecorded(): Promise<void>;
}

const ASIDES = ["bank_set_aside", "bank_undo_aside"];
const BOOKINGS = ["bank_received", "bank_paid", "bank_own", "bank_returned", "bank_undo"];
const STEPS = [...BOOKINGS, ...ASIDES, "assign_advance"];
const ACTIONS = [...STEPS, "bank_record", "bank_withdraw"];

export function accountOf(of: Bank, others: string[]): Account {
  const admit = isCommunity(of.schema)
    ? of.schema.events.find(({ name }) => name === "admit")
    : undefined;
  return { of, others, organiser: admit?.signers?.parties[0] };
}

/** A large batch is recorded in parts: NAME, NAME~0001 and so on. */
const batchOf = ({ batch }: Args) => batch?.split("~")[0];

function checkWithdrawals(shown: Rejection[], events: Event<Args>[], isShared: boolean): void {
  const withdrawn = shown.filter(({ state }) => state === "withdrawn");
  insist(events.length === withdrawn.length, "other withdrawals than those shown");
  for (const [index, { contract, args }] of events.entries()) {
    const { order, batch, who, return_code: code } = withdrawn[index] as Rejection;
    const same =
      who === (isShared ? `${contract}/${args.who}` : args.who) &&
      batch === batchOf(args) &&
      code === (args.return_code ?? code);
    insist(same, `the withdrawal ${order}`);
  }
}

/** Each new line is shown in full, as steps or as waiting, and the last state is the balance shown. */
function checkRecords(report: Report, records: RecordArgs[]): void {
  const struck = records.flatMap((one) => one.struck_lines);
  insist(`${struck}` === `${report.struck.map(({ ref }) => ref)}`, "other struck lines");
  const added = records.flatMap((one) => one.new_lines);
  insist(added.length >= report.recorded, "fewer lines than those shown");
  const steps = [...report.booked, ...report.set_aside].filter(({ what }) => what !== "undecided");
  const shown = grouped([...steps, ...waitingIn(report)], ({ ref }) => ref.split("#")[0]);
  for (const { line, amount, rest = amount } of added) {
    const amounts = (shown.get(line) ?? []).map((one) => new Amount(one.amount));
    insist(sumOf(amounts).equals(rest), `the line ${line}`);
  }
  for (const [id, state] of new Map(records.map((one) => [one.account_id, one.account_state]))) {
    const stops = !new Amount(state.gap).equals("0 EUR") && state.gap !== state.skipped_gap;
    const isShown = report.accounts.some(
      ({ gap, stops_debits, bank = state.closing, day = state.closed }) =>
        gap === state.gap &&
        stops_debits === stops &&
        bank === state.closing &&
        day === state.closed,
    );
    insist(isShown, `the balance of ${id}`);
  }
}

/** `prefix` names the event's contract in a shared account. `funder`: whose advance it is. */
function isStep({ action, args }: Event<Args>, step: Step, prefix: string, funder = ""): boolean {
  const { what, who = "", day } = step;
  if (args.of_line !== undefined && args.of_line !== step.line) return false;
  if (action === "bank_undo_aside") return what === "undone";
  if (action === "bank_set_aside") {
    return what === args.why && step.amount === args.amount && step.booked_as === args.booked_as;
  }
  if (!who.startsWith(prefix) || step.of !== args.of) return false;
  if (action === "bank_undo") return what === "undone" && step.batch === batchOf(args);
  if (day !== args.booked) return false;
  if (action === "bank_returned") return what === "returned" && step.reason === args.return_code;
  const sign = action === "bank_paid" || args.way === "out" ? "-" : "";
  const name = action === "bank_own" ? `@${args.purpose}${funder && `:${funder}`}` : args.who;
  return (
    who === prefix + name && step.amount === sign + args.amount && step.batch === batchOf(args)
  );
}

/**
 * Each step is one event, with two exceptions. A funder's advance has a second one after it. A
 * booking in another contract than the line's has one before it, which tells the line's contract.
 */
function checkSteps(report: Report, events: Event<Args>[], isShared: boolean): void {
  const booked = grouped(report.booked, ({ ref }) => ref);
  const setAside = grouped(report.set_aside, ({ ref }) => ref);
  for (const [index, event] of events.entries()) {
    const { contract, action, args } = event;
    const { ref = "" } = args;
    const [before, next] = [events[index - 1], events[index + 1]];
    if (action === "assign_advance") {
      const follows = before?.action === "bank_own" && before.contract === contract;
      insist(follows && before?.args.ref === ref, `the advance ${ref}`);
    } else if (action === "bank_set_aside" && args.why?.endsWith("elsewhere")) {
      const [step] = booked.get(ref) ?? [];
      const precedes = next?.args.ref === ref && next.contract === args.booked_in;
      const isSame = step?.amount === args.amount && step?.line === args.of_line;
      insist(precedes && BOOKINGS.includes(next.action) && isSame, `the share ${ref}`);
    } else {
      const step = (ASIDES.includes(action) ? setAside : booked).get(ref)?.shift();
      const prefix = isShared ? `${contract}/` : "";
      const funder = next?.action === "assign_advance" ? next.args.paid_by : "";
      insist(step !== undefined && isStep(event, step, prefix, funder), `the share ${ref}`);
    }
  }
  const missing = [...booked.values(), ...setAside.values()].flat();
  insist(missing.length === 0, "fewer bookings than those shown");
}

/** Throws UserError unless the events do what the report shows, and nothing else. */
export function checkEvents(report: Report, events: Event<object>[], isShared: boolean): void {
  const having = (...actions: string[]) => events.filter(({ action }) => actions.includes(action));
  const records = having("bank_record").map(({ args }) => args as RecordArgs);
  checkRecords(report, records);
  checkWithdrawals(report.rejections, having("bank_withdraw"), isShared);
  checkSteps(report, having(...STEPS), isShared);
}

/** If another import was first, a new line's name may stand for another payment. */
export const recordsLines = ({ events }: Unsigned) =>
  events.some(({ action }) => action === "bank_record");

/** The lines that wait or were assigned earlier change with every colleague's decision. */
const essence: Essence<Result, Args> = ({ report, events }) => [
  report?.conflict ?? report?.booked,
  events,
];

/** A preview, which stores nothing. `reading` says how to read the statements. */
export async function runImport(
  { of, others, organiser }: Account,
  statements: File[],
  reading: Options,
  decided: Options,
): Promise<Booking> {
  const fees = of.booksOwn ? "@fees" : (organiser ?? "");
  const run = (more: Options) =>
    runJob<Result, Args>(
      { name: "bank-import", actions: ACTIONS, of, others, as: visit(), essence },
      {
        options: { ...reading, ...more, fees: of.mayBook ? fees : "", with: others.join("\n") },
        files: filesOf("statement", statements),
      },
    );
  async function keep(options: Options): Promise<void> {
    const { report, findings } = await run(options);
    if (!report || report.conflict) {
      throw new UserError(findings.map(({ text }) => translateText(text)).join(" "));
    }
    noteChange(); // no record on the ledger tells the screens
  }
  const job = await run({ ...decided, "no-keep": "true" });
  const { report, events } = job;
  if (report && !report.conflict) checkEvents(report, events, others.length > 0);
  else insist(events.length === 0, "events without a report");
  return { ...job, keep: () => keep(decided), keepRecorded: () => keep({}) };
}
