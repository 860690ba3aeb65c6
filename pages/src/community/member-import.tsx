/** Importing a member list: what it changes, signing that, and storing the list. */

import { useState } from "preact/hooks";
import { previewList } from "../directory/store";
import { filesOf, runJob } from "../jobs/job";
import {
  adoptMemberList,
  adoptMeterNumbers,
  meterNumberOf,
  Said,
  Storage,
  shortDay,
  withName,
} from "../jobs/parts";
import { Ambiguities } from "../jobs/questions";
import { Recording } from "../outbox/recording";
import type { Event } from "../outbox/requests";
import { Action, Files, Form as Questions, save } from "../shell/controls";
import { desk } from "../shell/desk";
import { suggests } from "../shell/findings";
import { Notice, Table } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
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
import { SamePerson } from "./names";
import { ConfirmPast } from "./past-changes";
import { perKwh } from "./price-text";
import { termsOf } from "./prices";
import { TermEvents } from "./term-events";
import { Unsettled } from "./unsettled";

type Report = {
  there: number;
  changes?: Change[];
  taken?: string[];
  people?: { party: string; name: string }[];
  meters?: { party: string; meter: string }[];
};

function Taken({ names, onConfirmed }: { names: string[]; onConfirmed(names: string[]): void }) {
  const [ticked, setTicked] = useState<string[]>([]);
  return (
    <Questions label={t("community.check_again")} run={async () => onConfirmed(ticked)}>
      <Notice tone="warn" live="status">
        <p>{t("community.taken")}</p>
      </Notice>
      <SamePerson names={names} confirmed={ticked} onConfirmed={setTicked} />
    </Questions>
  );
}

/**
 * What the stored list has and a new one lacks: a count of people, and the numbers of the other
 * people's meters. The new list may hold only newcomers. What was added by a form since stays.
 */
async function droppedBy(of: Community, file: File, { people = [], meters = [] }: Partial<Report>) {
  const listed = new Set([...people, ...meters].map(({ party }) => party));
  const [known, members] = await Promise.all([knownPeople(of.name), membersOf(of)]);
  const stored = new Set(known.map(({ party }) => party));
  const lacking = members.filter(
    (one) => listed.has(one.owner) && !listed.has(one.meter) && takesPart(one, NEVER),
  );
  const absent = ownersOf(members).filter((party) => stored.has(party) && !listed.has(party));
  const meterNumbers = lacking.flatMap(({ meter }) => meterNumberOf(meter) ?? []);
  const upload = { contract: of.name, file, merges: false, overwrites: false };
  // If the file cannot be stored, the step that stores it says why.
  const preview =
    people.length > 0 && absent.length + meterNumbers.length > 0
      ? await previewList(upload).catch(orElse(undefined))
      : undefined;
  const { kept = [], kept_meters: keptMeters = [] } = preview?.report ?? {};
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

function Admissions({ of, file, onDone }: { of: Community; file: File; onDone(): void }) {
  const job = { name: "import-members", actions: LIST_EVENTS, of, as: visit() };
  const [same, setSame] = useState<string[]>([]);
  const [answers, setAnswers] = useState<Record<string, string>>({});
  const load = useLoad(async () => {
    const options = { ...answers, "same-person": same.join("\n") };
    const done = await runJob<Report, ListArgs>(job, { files: filesOf("list", [file]), options });
    checkAmounts(done.report?.changes ?? [], done.events);
    const people = done.report?.people ?? [];
    const lost = await droppedBy(of, file, done.report ?? {});
    if (people.length > 0 && lost.dropped === 0) await adoptMemberList(of.name, file, people);
    adoptMeterNumbers(done.report?.meters ?? []);
    return { ...done, ...lost, hasNames: people.some(({ name }) => name) };
  }, [file, same, answers]);
  const [isAdmitted, setAdmitted] = useState(false);
  function finish(): void {
    onDone();
    setAdmitted(true);
  }
  const side = ({ price }: ListArgs) => t(price ? "community.made" : "community.used");
  const rateColumn = {
    head: t("community.vat.title"),
    cell: ({ vat_rate }: ListArgs) => vat_rate && rateText(vat_rate),
  };
  return (
    <>
      <Ambiguities
        options={["dates", "decimal"]}
        findings={load.value?.findings}
        value={answers}
        onValue={setAnswers}
      />
      {suggests(load.value?.findings ?? [], "remove-missing") && (
        <Action
          label={t("community.change.remove")}
          run={async () => setAnswers({ ...answers, "remove-missing": "true" })}
        />
      )}
      <Loaded load={load} waiting={t("community.reading")}>
        {(plan) => {
          const { report, findings, events, dropped, droppedMeters, hasNames } = plan;
          if (!report) return <Said tone="bad" title={t("community.faults")} lines={findings} />;
          if (report.taken?.length) {
            return (
              <Taken names={report.taken} onConfirmed={(more) => setSame([...same, ...more])} />
            );
          }
          const changes = report.changes ?? [];
          const admitted = admissionsOf(changes, events);
          const since = firstDayBilled(changes);
          const notices = plainNotices(findings);
          return (
            <>
              {notices.length > 0 && (
                <Said tone="warn" title={t("community.warnings")} lines={notices} />
              )}
              <Notice tone="info" live="status">
                <p>
                  {t("community.list.says", {
                    fresh: countOf(changes, admitted),
                    there: report.there,
                  })}
                </p>
              </Notice>
              <Changes changes={changes} today={todayIn(of)} />
              {admitted.length > 0 && (
                <Table
                  caption={t("community.list.table")}
                  rows={admitted}
                  columns={[
                    { head: t("community.member"), cell: (one) => withName(one.meter) },
                    { head: t("community.does"), cell: side },
                    {
                      head: t("community.price"),
                      cell: ({ price }) => price && perKwh(price),
                    },
                    ...(admitted.some(({ vat_rate }) => vat_rate) ? [rateColumn] : []),
                    {
                      head: t("community.first_day"),
                      cell: ({ since }) => since && shortDay(since),
                    },
                  ]}
                />
              )}
              <TermEvents events={events} />
              {events.length > 0 && (
                <ConfirmPast of={of} changes={changes}>
                  <Recording
                    as={job.as}
                    job={plan}
                    onChanged={load.again}
                    label={t(changes.length > 0 ? "community.change.sign" : "community.list.admit")}
                    onDone={finish}
                  />
                </ConfirmPast>
              )}
              {isAdmitted && <Unsettled of={of} />}
              {isAdmitted && since !== undefined && <CloseAgain of={of} since={since} />}
              {hasNames && dropped > 0 && (
                <Notice tone="warn">{t("community.list.partial", { count: dropped })}</Notice>
              )}
              {hasNames && droppedMeters.length > 0 && (
                <Notice tone="warn">
                  {t("member.list.lacks", { meters: droppedMeters.join(", ") })}
                </Notice>
              )}
              {hasNames && (isAdmitted || events.length === 0) && (
                <Storage
                  contract={of.name}
                  file={file}
                  atOnce={isAdmitted && dropped + droppedMeters.length === 0}
                />
              )}
            </>
          );
        }}
      </Loaded>
    </>
  );
}

/** The set-up command writes it, with headings in its country's language. */
async function saveBlankList(of: Community): Promise<void> {
  const { zone, isSeller } = of;
  const { seller } = (await termsOf(of)).terms;
  const country = { de: "AT", fr: "FR", en: "", nl: "" }[language()];
  const options = {
    name: "blank",
    effective: "2026-01-01",
    zone,
    vat: "0",
    template: isSeller ? "community" : "solar",
    ...(isSeller && seller !== "producers" ? { price: "0.1" } : { seller: "producers" }),
    ...(country && { country }),
  };
  const { files, messages } = await desk("community-new", { options });
  const list = files.find(({ name }) => name.endsWith(".csv"));
  if (list === undefined) throw new UserError(t("problem.other"), { cause: messages });
  save(list.name, list.content);
}

export function MemberImport({ of, onDone }: { of: Community; onDone(): void }) {
  const [file, setFile] = useState<File>();
  return (
    <>
      <p>{t("community.list.help")}</p>
      <div class="buttons">
        <Action label={t("community.list.blank")} run={() => saveBlankList(of)} />
      </div>
      <Files
        label={t("community.list.file")}
        hint={t("community.list.hint")}
        onFiles={([one]) => setFile(one)}
      />
      {file && <Admissions key={file} of={of} file={file} onDone={onDone} />}
    </>
  );
}
