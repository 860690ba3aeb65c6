/** A month: whether its readings are there, its closing, and what follows from that. */

import type { Amount } from "concordat";
import { useMemo, useState } from "preact/hooks";
import { Form } from "../forms/form";
import { Fold, shortDay, withName } from "../jobs/parts";
import { awaitsShares } from "../my/curves";
import { monthsOfPeriod } from "../my/periods";
import { href } from "../shell/address";
import * as format from "../shell/format";
import { Card, Figure, Notice, Table } from "../shell/layout";
import { gather, Loaded, useLoad } from "../shell/load";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { Bills } from "./bills";
import { addMonths, todayIn } from "./calendar";
import { Checklist } from "./checklist";
import { Coefficients } from "./coefficients";
import { type Community, membersOf, rowsOf, total } from "./contract";
import { type Daily, Gaps, stripsOf } from "./gaps";
import { ClosePeriod, dryRun, periodAround } from "./period";
import { Unsettled, unsettledOf } from "./unsettled";

interface Of {
  of: Community;
  month: string;
}

/** The last one with readings, else the last one that is over. */
async function usualMonth(of: Community): Promise<string> {
  const options = { descending: true, pageSize: 1 };
  const [last] = await gather(visit().ledger.rows<Daily>(of.name, "daily", [], options), 1);
  return last?.day.slice(0, 7) ?? addMonths(todayIn(of).slice(0, 7), -1);
}

type Share = { producer: string; member?: string; energy?: Amount };

/** What only the organiser sees. A month is stale when its shares are not those that were billed. */
async function billingOf({ of, month }: Of) {
  const rows = <T,>(table: string) => rowsOf<T>(of, table, [`${month}-01`]);
  const [[closed], billed, ...shares] = await Promise.all([
    rows<{ first: Date }>("closed"),
    rows<{ total: Amount }>("billed"),
    ...["supply", "surplus", "invoiced", "bought"].map((table) => rows<Share>(table)),
  ]);
  const key = ({ producer, member }: Share) => `${producer} ${member}`;
  const was = new Map(shares.slice(2).flatMap((all) => all.map((one) => [key(one), one.energy])));
  const differs = (one: Share) =>
    was.has(key(one))
      ? was.get(key(one))?.equals(one.energy as Amount) === false
      : one.energy?.count !== 0n;
  const sums = billed.map((row) => row.total);
  return { closed, stale: shares.slice(0, 2).flat().some(differs), sum: total(sums, "EUR", 2) };
}

async function stateOf({ of, month }: Of) {
  const isManager = visit().party === of.organiser;
  const [members, daily, billing, around, unsettled] = await Promise.all([
    membersOf(of),
    rowsOf<Daily>(of, "daily", [`${month}-01`]),
    isManager && !of.isSeller ? billingOf({ of, month }) : undefined,
    isManager && of.isSeller ? periodAround(of, month) : undefined,
    unsettledOf(of),
  ]);
  const strips = stripsOf(of, month, members, daily);
  const missing = strips.reduce((sum, strip) => sum + strip.missing, 0);
  return { members, daily, billing, around, unsettled, isManager, strips, missing };
}

type State = Awaited<ReturnType<typeof stateOf>>;

function Energy({ daily, isShared }: { daily: Daily[]; isShared: boolean }) {
  const sum = (side: string, field: "energy" | "local") => {
    const amounts = daily.filter((row) => row.side === side).map((row) => row[field]);
    return format.energy(total(amounts, daily[0]?.energy.unit ?? "Wh"));
  };
  return (
    <div class="grid">
      <Figure label={t("community.sum.made")} value={sum("made", "energy")} />
      <Figure label={t("community.sum.used")} value={sum("used", "energy")} />
      <Figure
        label={t("community.sum.local")}
        value={isShared ? sum("used", "local") : t("my.pending")}
      />
    </div>
  );
}

function Recorded({ of, month, state }: Of & { state: State }) {
  const { members, daily, strips, missing } = state;
  const isShared = !state.unsettled.some(
    ({ day, stage }) => day.startsWith(month) && awaitsShares(stage),
  );
  const next = members.length === 0 && state.isManager ? "members" : "import";
  return (
    <Card title={t("community.readings")}>
      {daily.length === 0 ? (
        <p>{t(members.length === 0 ? "community.no_members" : "community.no_readings")}</p>
      ) : (
        <>
          <Energy daily={daily} isShared={isShared} />
          <Notice tone={missing > 0 ? "warn" : "good"}>
            <p>
              {missing > 0
                ? t("community.gaps.some", { number: format.number(missing) })
                : t("community.gaps.none")}
            </p>
          </Notice>
          <Gaps month={month} strips={strips} />
        </>
      )}
      {(daily.length === 0 || missing > 0) && (
        <p>
          <a class="button" href={href("community", of.name, next)}>
            {t(`community.go.${next}`)}
          </a>
        </p>
      )}
    </Card>
  );
}

function Closing({ of, month, state, onDone }: Of & { state: State; onDone(): void }) {
  const { closed, stale, sum } = state.billing as NonNullable<State["billing"]>;
  const over = month < todayIn(of).slice(0, 7);
  const since = closed && { time: format.time(closed.first), sum: format.amount(sum) };
  return (
    <Card title={t("community.closing")}>
      <p>{since ? t("community.closed", since) : t(over ? "community.open" : "community.early")}</p>
      {closed && stale && (
        <Notice tone="warn">
          <p>{t("community.stale")}</p>
        </Notice>
      )}
      {over && (
        <Fold title={t(closed ? "community.close.again" : "community.close")}>
          {state.missing > 0 && (
            <Notice tone="warn">
              <p>{t("community.close.gaps")}</p>
            </Notice>
          )}
          <Form
            contract={of.name}
            event="close"
            name={month}
            fixed={{ period: `${month}-01` }}
            onDone={onDone}
          />
        </Fold>
      )}
    </Card>
  );
}

function Afterwards({ of, month, onDone }: Of & { onDone(): void }) {
  type Reminder = { who: string; day: string; overdue: Amount; pay_by: string };
  const fixed = { period: `${month}-01` };
  const load = useLoad(async () => {
    const [vat, reminders] = await Promise.all([
      visit().ledger.balance(of.name, "vat_due"),
      rowsOf<Reminder>(of, "reminder"),
    ]);
    const since = reminders.filter(({ day }) => day > fixed.period);
    return { vat, last: [...new Map(since.map((one) => [one.who, one])).values()] };
  }, [of.name, month]);
  function done(): void {
    load.again();
    onDone();
  }
  const form = { contract: of.name, name: month, fixed, onDone: done };
  return (
    <Card title={t("community.afterwards")}>
      <Loaded load={load}>
        {({ vat, last }) => (
          <>
            <p>{t("community.vat.due", { sum: format.amount(vat) })}</p>
            <Fold title={t("community.vat")}>
              <Form {...form} event="pay_vat" />
            </Fold>
            <Fold title={t("community.remind")}>
              <p>{t("community.remind.help")}</p>
              <Form {...form} event="remind" />
            </Fold>
            {of.isSeller && (
              <p>
                <a href={href("community", of.name, "books")}>{t("community.books.link")}</a>
              </p>
            )}
            {last.length > 0 && (
              <Table
                caption={t("community.reminders")}
                rows={last}
                columns={[
                  { head: t("community.member"), cell: (one) => withName(one.who) },
                  { head: t("community.reminded"), cell: (one) => shortDay(one.day) },
                  { head: t("community.pay_by"), cell: (one) => shortDay(one.pay_by) },
                  {
                    head: t("community.overdue"),
                    cell: (one) => format.amount(one.overdue),
                    figures: true,
                  },
                ]}
              />
            )}
          </>
        )}
      </Loaded>
    </Card>
  );
}

function Managed({ of, month, state, onChange }: Of & { state: State; onChange(): void }) {
  const { around, billing, daily, missing } = state;
  const [chosen, setChosen] = useState<string>();
  const [reminders, setReminders] = useState(0);
  const isClosed = around?.isClosed ?? billing?.closed !== undefined;
  const period = (isClosed ? undefined : chosen) ?? around?.period ?? month;
  const isBillable = daily.length > 0 || isClosed;
  const months = monthsOfPeriod(period);
  const isSettled = !state.unsettled.some(({ day }) => months.includes(day.slice(0, 7)));
  const trial = useLoad(
    async () => (around && isBillable && isSettled ? dryRun(of, period) : undefined),
    [period, state],
  );
  const isDue = around
    ? !!trial.value?.report?.documents
    : isBillable && month < todayIn(of).slice(0, 7) && (!isClosed || billing?.stale);
  return (
    <>
      <Checklist
        of={of}
        period={period}
        missing={daily.length > 0 ? missing : undefined}
        closing={
          isDue ? "open" : isClosed && isSettled && trial.state === "ready" ? "done" : "later"
        }
        version={useMemo(() => ({}), [state, reminders])}
      />
      <Recorded of={of} month={month} state={state} />
      {isBillable && around && (
        <ClosePeriod
          {...{ month, period, isClosed, isSettled, trial }}
          hasGaps={missing > 0}
          onPeriod={setChosen}
          onDone={onChange}
        />
      )}
      {isBillable && billing && <Closing of={of} month={month} state={state} onDone={onChange} />}
      <div key={state}>
        {isBillable && around && isSettled && (!isClosed || isDue) && (
          <Bills key={period} of={of} month={period} isDraft />
        )}
        {isClosed && <Bills of={of} month={period} />}
        {isClosed && (
          <Afterwards of={of} month={month} onDone={() => setReminders(reminders + 1)} />
        )}
      </div>
    </>
  );
}

function OneMonth({ of, month }: Of) {
  const load = useLoad(() => stateOf({ of, month }), [of.name, month]);
  const link = (by: number) => (
    <a href={href("community", of.name, "month", addMonths(month, by))}>
      {by < 0 && <span aria-hidden="true">‹ </span>}
      {format.month(addMonths(month, by))}
      {by > 0 && <span aria-hidden="true"> ›</span>}
    </a>
  );
  return (
    <>
      <nav class="community-months" aria-label={t("community.months")}>
        <h2>{format.month(month)}</h2>
        {link(-1)}
        {link(1)}
      </nav>
      <Unsettled asCard of={of} onDone={load.again} />
      <Loaded load={load}>
        {(state) =>
          state.isManager ? (
            <Managed of={of} month={month} state={state} onChange={load.again} />
          ) : (
            <Recorded of={of} month={month} state={state} />
          )
        }
      </Loaded>
      {of.hasKeys && <Coefficients of={of} month={month} />}
    </>
  );
}

export function Month({ of, month }: { of: Community; month: string | undefined }) {
  const load = useLoad(async () => month ?? usualMonth(of), [of.name, month === undefined]);
  return <Loaded load={load}>{(usual) => <OneMonth of={of} month={month ?? usual} />}</Loaded>;
}
