/** Importing a member list: what it changes, signing that, and storing the list. */

import { hasStoredList } from "../directory/list";
import { type Checked, previewList } from "../directory/store";
import { filesOf, runJob } from "../jobs/job";
import {
  adoptMemberList,
  adoptMeterNumbers,
  meterNumberOf,
  Storage,
  shortDay,
  withName,
} from "../jobs/parts";
import {
  type Options,
  type Question,
  questionAbout,
  samePersonQuestions,
  suggested,
} from "../jobs/questions";
import { type Found, JobScreen, type Shown, Upload } from "../jobs/screen";
import { Recording } from "../outbox/recording";
import type { Event } from "../outbox/requests";
import { Action, save } from "../shell/controls";
import { desk } from "../shell/desk";
import { suggests } from "../shell/findings";
import { Notice, Table } from "../shell/layout";
import { knownPeople } from "../shell/names";
import { orElse } from "../shell/outage";
import { visit } from "../shell/visit";
import { language, t, UserError } from "../shell/words";
import { todayIn } from "./calendar";
import {
  type Change,
  Changes,
  checkAmounts,
  describesMeter,
  firstDayBilled,
  LIST_EVENTS,
  type ListArgs,
  METER_EVENTS,
  rateText,
} from "./changes";
import { CloseAgain } from "./close-again";
import { type Community, membersOf, NEVER, ownersOf, takesPart } from "./contract";
import { plainNotices } from "./list-notices";
import { ConfirmPast } from "./past-changes";
import { perKwh } from "./price-text";
import { termsOf } from "./prices";
import { TermEvents } from "./term-events";
import { Unsettled } from "./unsettled";

type Report = {
  changes?: Change[];
  taken?: string[];
  people?: { party: string; name: string }[];
  meters?: { party: string; meter: string }[];
};

/**
 * What the stored list has and a new one lacks: a count of people, and the numbers of the other
 * people's meters. The new list may hold only newcomers. What was added by a form since stays.
 */
async function droppedBy(of: Community, { people = [], meters = [] }: Report, checked?: Checked) {
  const listed = new Set([...people, ...meters].map(({ party }) => party));
  const [known, members] = await Promise.all([knownPeople(of.name), membersOf(of)]);
  const stored = new Set(known.map(({ party }) => party));
  const lacking = members.filter(
    (one) => listed.has(one.owner) && !listed.has(one.meter) && takesPart(one, NEVER),
  );
  const absent = ownersOf(members).filter((party) => stored.has(party) && !listed.has(party));
  const meterNumbers = lacking.flatMap(({ meter }) => meterNumberOf(meter) ?? []);
  const { kept = [], kept_meters: keptMeters = [] } = checked?.preview?.report ?? {};
  return {
    dropped: absent.filter((party) => !kept.some((one) => one.party === party)).length,
    droppedMeters: meterNumbers.filter((number) => !keptMeters.includes(number)),
  };
}

/** Each event is shown itself, unless the job describes the change to its meter. */
function admissionsOf(changes: Change[], events: Event<ListArgs>[]): ListArgs[] {
  const described = new Set(changes.filter(describesMeter).map(({ meter }) => meter));
  return events
    .filter(({ action, args }) => METER_EVENTS.includes(action) && !described.has(args.meter))
    .map(({ args }) => args);
}

/** A member or the contract counts only if none of its meters does; their names extend its own. */
function countOf(changes: Change[], admitted: ListArgs[]): number {
  const names = [...new Set([...changes, ...admitted].map(({ meter }) => meter))];
  return names.filter((name) => !names.some((other) => other.startsWith(`${name}.`))).length;
}

/** If the file cannot be stored, the step that stores it says why. */
async function compareWithStored(of: Community, file: File, samePeople: string | undefined) {
  if (!(await hasStoredList(of.name))) return undefined;
  return previewList({ contract: of.name, file, merges: false, overwrites: false, samePeople });
}

async function planOf(of: Community, file: File, options: Options) {
  const job = await runJob<Report, ListArgs>(
    { name: "import-members", actions: LIST_EVENTS, of, as: visit() },
    { files: filesOf("list", [file]), options },
  );
  checkAmounts(job.report?.changes ?? [], job.events);
  const people = job.report?.people ?? [];
  const hasNames = people.some(({ name }) => name);
  const samePeople = options["same-person"];
  const checked = hasNames
    ? await compareWithStored(of, file, samePeople).catch(orElse(undefined))
    : undefined;
  const lost = await droppedBy(of, job.report ?? {}, checked);
  const plan = { ...job, ...lost, hasNames, samePeople, hasReason: !!options.reason };
  // The row of a successor would change her predecessor's meters, before the list is stored.
  const successors = checked?.findings.filter((one) => suggests([one], "same-person")) ?? [];
  if (successors.length > 0) return { ...plan, report: undefined, findings: successors };
  if (people.length > 0 && lost.dropped === 0) await adoptMemberList(of.name, file, people);
  adoptMeterNumbers(job.report?.meters ?? []);
  return plan;
}

type Plan = Awaited<ReturnType<typeof planOf>>;

/** Party names are global: one that is in use elsewhere is admitted only once it is confirmed. */
function questionsOf({ findings, report }: Found<Plan>): Question[] {
  const remove = { option: "remove-missing", ticked: "true", label: t("community.change.remove") };
  const reason = {
    option: "reason",
    label: t("community.past.reason"),
  };
  const why = t("community.taken");
  return [
    ...suggested(findings, ["dates", "decimal", reason, { ...remove, isOffer: true }]),
    ...samePersonQuestions(findings),
    ...(report?.taken ?? []).map((name) => ({ ...questionAbout("same-person", name), why })),
  ];
}

/** A producer is admitted with a fixed price, even if the list gives her a schedule. */
export function admissionPriceText({ meter, price }: ListArgs, events: Event<ListArgs>[]) {
  if (!price) return undefined;
  const since = events.find(
    ({ action, args }) => action === "set_time_price" && args.meter === meter,
  )?.args.since;
  if (since === undefined) return perKwh(price);
  return t("community.list.scheduled", { price: perKwh(price), day: shortDay(since) });
}

function Admitted({ rows, events }: { rows: ListArgs[]; events: Event<ListArgs>[] }) {
  const side = ({ price }: ListArgs) => t(price ? "community.made" : "community.used");
  const rateColumn = {
    head: t("community.vat.title"),
    cell: ({ vat_rate }: ListArgs) => vat_rate && rateText(vat_rate),
  };
  const dayColumn = {
    head: t("community.first_day"),
    cell: ({ since }: ListArgs) => since && shortDay(since),
  };
  return (
    <Table
      caption={t("community.list.table")}
      rows={rows}
      isWide
      columns={[
        { head: t("community.member"), cell: (one) => withName(one.meter) },
        { head: t("community.does"), cell: side },
        { head: t("community.price"), cell: (one) => admissionPriceText(one, events) },
        ...(rows.some(({ vat_rate }) => vat_rate) ? [rateColumn] : []),
        ...(rows.some(({ since }) => since) ? [dayColumn] : []),
      ]}
    />
  );
}

function Preview({ of, file, job, signing, isDone }: Shown<Plan> & { of: Community; file: File }) {
  const { events, dropped, droppedMeters, hasNames } = job;
  const { changes = [] } = job.report ?? {};
  const admitted = admissionsOf(changes, events);
  const since = firstDayBilled(changes);
  return (
    <>
      <Notice tone="info" live="status">
        <p>{t("community.list.says", { fresh: countOf(changes, admitted) })}</p>
      </Notice>
      <Changes changes={changes} today={todayIn(of)} />
      {admitted.length > 0 && <Admitted rows={admitted} events={events} />}
      <TermEvents events={events} />
      {events.length > 0 && (
        <ConfirmPast of={of} changes={changes} hasReason={job.hasReason}>
          <Recording
            {...signing}
            label={t(changes.length > 0 ? "community.change.sign" : "community.list.admit")}
          />
        </ConfirmPast>
      )}
      {isDone && <Unsettled of={of} />}
      {isDone && since !== undefined && <CloseAgain of={of} since={since} />}
      {hasNames && dropped > 0 && (
        <Notice tone="warn">{t("community.list.partial", { count: dropped })}</Notice>
      )}
      {hasNames && droppedMeters.length > 0 && (
        <Notice tone="warn">{t("member.list.lacks", { meters: droppedMeters.join(", ") })}</Notice>
      )}
      {hasNames && (isDone || events.length === 0) && (
        <Storage
          contract={of.name}
          file={file}
          samePeople={job.samePeople}
          atOnce={isDone && dropped + droppedMeters.length === 0}
        />
      )}
    </>
  );
}

/** The set-up command writes it, with headings in its country's language. */
async function saveBlankList(of: Community): Promise<void> {
  const { seller } = (await termsOf(of)).terms;
  const country = { de: "AT", fr: "FR", en: "", nl: "" }[language()];
  const options = {
    name: "blank",
    effective: "2026-01-01",
    zone: of.zone,
    vat: "0",
    ...(seller !== "producers" ? { price: "0.1" } : { seller: "producers" }),
    ...(country && { country }),
  };
  const { files, messages } = await desk("community-new", { options });
  const list = files.find(({ name }) => name.endsWith(".csv"));
  if (list === undefined) throw new UserError(t("problem.other"), { cause: messages });
  save(list.name, list.content);
}

export function MemberImport({ of, onDone }: { of: Community; onDone(): void }) {
  return (
    <>
      <p>{t("community.list.help")}</p>
      <div class="buttons">
        <Action label={t("community.list.blank")} run={() => saveBlankList(of)} />
      </div>
      <Upload label={t("community.list.file")} hint={t("community.list.hint")}>
        {(file) => (
          <JobScreen
            files={[file]}
            run={(options) => planOf(of, file, options)}
            questionsOf={questionsOf}
            isFaulty={({ report }) => !report || !!report.taken?.length}
            linesOf={({ report, findings }) => (report ? plainNotices(findings) : findings)}
            onDone={onDone}
          >
            {(shown) => <Preview {...shown} {...{ of, file }} />}
          </JobScreen>
        )}
      </Upload>
    </>
  );
}
