/** Who takes part, at which price and with which balance; joining and leaving. */

import type { Amount } from "concordat";
import { useState } from "preact/hooks";
import { Form } from "../forms/form";
import { filesOf, runJob } from "../jobs/job";
import { adoptMemberList, Fold, Said, Storage, shortDay, withName } from "../jobs/parts";
import { Ambiguities } from "../jobs/questions";
import type { Price } from "../my/prices";
import { Recording } from "../outbox/recording";
import type { Event } from "../outbox/requests";
import { href } from "../shell/address";
import { Action, Files, Form as Questions, save } from "../shell/controls";
import { desk } from "../shell/desk";
import { suggests } from "../shell/findings";
import * as format from "../shell/format";
import { Card, Notice, Table } from "../shell/layout";
import { LoadedList } from "../shell/list";
import { Loaded, useLoad } from "../shell/load";
import { knownPeople } from "../shell/names";
import { visit } from "../shell/visit";
import { language, t, UserError } from "../shell/words";
import { addDays } from "../values/days";
import { todayIn } from "./calendar";
import {
  type Change,
  Changes,
  checkAmounts,
  consumerPriceText,
  describesMeter,
  firstDayBilled,
  LIST_EVENTS,
  type ListArgs,
  METER_EVENTS,
  rateText,
} from "./changes";
import { CloseAgain } from "./close-again";
import {
  ALWAYS,
  applyingFrom,
  balancesOf,
  type Community,
  firstDayOf,
  type Member,
  membersOf,
  metersOf,
  ownersOf,
  rowsOf,
  takesPart,
} from "./contract";
import { Keys } from "./keys";
import { AdmitOne, SamePerson } from "./names";
import { ConfirmPast } from "./past-changes";
import { type PriceRow, perKwh, timePriceText } from "./price-text";
import { Prices, termsOf } from "./prices";
import { Producers } from "./producers";
import { TermEvents } from "./term-events";
import { Terms } from "./terms";
import { Unsettled } from "./unsettled";

type Listed = Member & { balance: Amount; tariffs: PriceRow[] };

async function listOf(of: Community): Promise<Listed[]> {
  const [members, producers, consumers] = await Promise.all([
    membersOf(of),
    rowsOf<PriceRow>(of, "tariff"),
    of.hasAdjustments ? rowsOf<PriceRow>(of, "meter_price") : [],
  ]);
  const tariffs = { made: producers, used: consumers };
  members.sort((a, b) => a.owner.localeCompare(b.owner, "en", { numeric: true }));
  const owners = members.map(({ owner }) => owner);
  const balances = await balancesOf(visit().ledger, of.name, "wallet", owners);
  return members.map((member, index) => ({
    ...member,
    balance: balances[index] as Amount,
    tariffs: tariffs[member.side].filter(({ meter }) => meter === member.meter),
  }));
}

function priceOf(member: Listed, today: string): string {
  const { side, price, tariffs } = member;
  const now = tariffs.filter(({ since }) => since <= today).at(-1) ?? { price };
  function text(one: Price): string {
    if (one.by_time) return timePriceText(one.by_time);
    return side === "made" && one.price ? perKwh(one.price) : consumerPriceText(one.price);
  }
  const isOwn = ({ price, by_time }: Price) => Boolean(price ?? by_time);
  const later = tariffs
    .filter(({ since }) => since > today)
    .map((one) => t("community.from", { what: text(one), day: shortDay(one.since) }));
  const begun = applyingFrom(tariffs, firstDayOf(member)).filter(({ since }) => since <= today);
  const earlier = begun.flatMap((one, at) => {
    const next = begun[at + 1];
    if (next === undefined) return [];
    return t("community.until", { what: text(one), day: shortDay(addDays(next.since, -1)) });
  });
  const others = [...later, ...earlier];
  return isOwn(now) || others.length > 0 ? [text(now), ...others].join("; ") : "";
}

function presenceOf(member: Member, today: string): string {
  const inside = takesPart(member, today);
  const next = member.presence.find((one) => one.since > today && one.inside !== inside);
  const last = member.presence.filter(({ since }) => since <= today).at(-1);
  const before = (since: string) => ({ day: shortDay(addDays(since, -1)) });
  if (next?.inside) return t("community.joins", { day: shortDay(next.since) });
  if (next) return t("community.leaves", before(next.since));
  // A correction cannot name the calendar's first day, so it names the second.
  if (last === undefined || last.since.startsWith(ALWAYS.slice(0, 4))) {
    return t(inside ? "community.inside" : "community.change.none");
  }
  if (inside) return t("community.since", { day: shortDay(last.since) });
  return t("community.has_left", before(last.since));
}

function List({ of, members }: { of: Community; members: Listed[] }) {
  const today = todayIn(of);
  const firstOf = new Map(members.toReversed().map((one) => [one.owner, one]));
  if (members.length === 0) return <p>{t("community.no_members")}</p>;
  return (
    <>
      <LoadedList
        name="members"
        title={t("community.members")}
        rows={members}
        columns={[
          { head: t("community.member"), text: (one) => withName(one.meter) },
          { head: t("community.does"), text: (one) => t(`community.${one.side}`) },
          { head: t("community.presence"), text: (one) => presenceOf(one, today) },
          { head: t("community.price"), text: (one) => priceOf(one, today) },
          {
            head: t("community.balance"),
            text: (one) => (firstOf.get(one.owner) === one ? format.amount(one.balance) : ""),
            rank: ({ balance }) => Number(balance.count),
            figures: true,
          },
        ]}
      />
      <p class="hint">{t("community.balance.hint")}</p>
    </>
  );
}

type Report = {
  there: number;
  changes?: Change[];
  taken?: string[];
  people?: { party: string; name: string }[];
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

/** How many people of the stored list a new one lacks. It may hold only the newcomers. */
async function droppedBy(of: Community, people: { party: string }[]): Promise<number> {
  const listed = new Set(people.map(({ party }) => party));
  const [known, members] = await Promise.all([knownPeople(of.name), membersOf(of)]);
  const stored = new Set(known.map(({ party }) => party));
  return ownersOf(members).filter((party) => stored.has(party) && !listed.has(party)).length;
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
    const dropped = await droppedBy(of, people);
    if (people.length > 0 && dropped === 0) adoptMemberList(of.name, file, people);
    return { ...done, dropped, hasNames: people.some(({ name }) => name) };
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
        {({ report, findings, events, requests, dropped, hasNames }) => {
          if (!report) return <Said tone="bad" title={t("community.faults")} lines={findings} />;
          if (report.taken?.length) {
            return (
              <Taken names={report.taken} onConfirmed={(more) => setSame([...same, ...more])} />
            );
          }
          const changes = report.changes ?? [];
          const admitted = admissionsOf(changes, events);
          const since = firstDayBilled(changes);
          return (
            <>
              {findings.length > 0 && (
                <Said tone="warn" title={t("community.warnings")} lines={findings} />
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
                    requests={requests}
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
              {hasNames && (isAdmitted || events.length === 0) && (
                <Storage contract={of.name} file={file} atOnce={isAdmitted && dropped === 0} />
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

function FromList({ of, onDone }: { of: Community; onDone(): void }) {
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

export function Members({ of }: { of: Community }) {
  const load = useLoad(() => listOf(of), [of.name]);
  const members = load.value ?? [];
  const producers = metersOf(members.filter(({ side }) => side === "made"));
  const form = { contract: of.name, onDone: load.again };
  return (
    <>
      <Card title={t("community.changes")}>
        <Fold title={t("community.list")}>
          <FromList of={of} onDone={load.again} />
        </Fold>
        {of.isSeller && members.length > 0 && (
          <Terms of={of} members={members} onDone={load.again} />
        )}
        {!of.isSeller && (
          <Fold title={t("community.admit")}>
            <p>{t("community.admit.help")}</p>
            <AdmitOne {...form} />
          </Fold>
        )}
        {!of.isSeller && members.length > 0 && (
          <Fold title={t("community.leave")}>
            <p>{t("community.leave.help")}</p>
            <Form {...form} event="leave" options={{ meter: metersOf(members) }} />
          </Fold>
        )}
        {!of.isSeller && producers.length > 0 && (
          <Fold title={t("community.reprice")}>
            <p>{t("community.reprice.help")}</p>
            <Form {...form} event="correct_price" options={{ meter: producers }} />
          </Fold>
        )}
      </Card>
      {of.isSeller && load.value && (
        <Card title={t("community.prices")}>
          <Prices of={of} version={load.value} />
        </Card>
      )}
      {of.hasKeys && members.length > 0 && <Keys of={of} members={members} onDone={load.again} />}
      {of.hasKeys && <Producers of={of} members={members} onDone={load.again} />}
      <Card title={t("community.members")}>
        <Loaded load={load}>{(all) => <List of={of} members={all} />}</Loaded>
        {members.length > 0 && (
          <a class="button" href={href("invitations")}>
            {t("community.invite")}
          </a>
        )}
      </Card>
    </>
  );
}
