/** A month: whether its readings are there, its closing, and what follows from that. */

import type { Amount } from "concordat";
import { useState } from "preact/hooks";
import { Form } from "../forms/form";
import { Fold, MemberLink, shortDay } from "../jobs/parts";
import { postOf } from "../letters/tasks";
import { ToPost } from "../letters/to-post";
import type { Bill } from "../my/bills";
import { awaitsShares } from "../my/curves";
import { euros } from "../my/euros";
import { monthsOfPeriod, periodText } from "../my/periods";
import { href } from "../shell/address";
import * as format from "../shell/format";
import { Card, Figure, Notice, Table, Totals } from "../shell/layout";
import { gather, Loaded, useLive, useLoad } from "../shell/load";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { Bills, useBills } from "./bills";
import { addMonths, todayIn } from "./calendar";
import { Checklist } from "./checklist";
import { Coefficients } from "./coefficients";
import { type Community, rowsOf, total } from "./contract";
import { type Daily, Gaps, readingsOf } from "./gaps";
import { ClosePeriod, dryRun, hasDocuments, periodAround } from "./period";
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

async function stateOf({ of, month }: Of) {
  const isManager = visit().party === of.organiser;
  const [readings, around, unsettled] = await Promise.all([
    readingsOf(of, month),
    isManager ? periodAround(of, month) : undefined,
    unsettledOf(of),
  ]);
  return { ...readings, around, unsettled, isManager };
}

type State = Awaited<ReturnType<typeof stateOf>>;

export function Energy({ state: { month, daily, unsettled } }: { state: State }) {
  const isShared = !unsettled.some(
    ({ day, stage }) => day.startsWith(month) && awaitsShares(stage),
  );
  const sum = (side: string, field: "energy" | "local") => {
    const amounts = daily.filter((row) => row.side === side).map((row) => row[field]);
    return format.energy(total(amounts, daily[0]?.energy.unit ?? "Wh"));
  };
  return (
    <>
      <Figure label={t("community.sum.made")} value={sum("made", "energy")} />
      <Figure label={t("community.sum.used")} value={sum("used", "energy")} />
      <Figure
        label={t("community.sum.local")}
        value={isShared ? sum("used", "local") : t("my.pending")}
      />
    </>
  );
}

export function Money({ bills, note }: { bills: Bill[]; note: string }) {
  const sum = (side: "bought" | "sold") =>
    bills.flatMap((bill) => bill[side]).reduce((cents, one) => cents + one.gross_cents, 0);
  return (
    <>
      <Figure label={t("community.period.invoiced")} value={euros(sum("bought"))} note={note} />
      {sum("sold") !== 0 && (
        <Figure label={t("community.period.credited")} value={euros(sum("sold"))} note={note} />
      )}
    </>
  );
}

/** One sentence, unless there are gaps to list. */
function ReadingsNote({ state: { members, daily, strips, missing } }: { state: State }) {
  if (members.length === 0) return <p>{t("community.no_members")}</p>;
  if (daily.length === 0) return <p>{t("community.no_readings")}</p>;
  if (missing > 0) return null;
  return <p class="hint">{t("community.gaps.none", { count: format.number(strips.length) })}</p>;
}

function Incomplete({ state: { month, daily, strips, missing } }: { state: State }) {
  if (daily.length === 0 || missing === 0) return null;
  return (
    <Card title={t("community.readings")}>
      <Notice tone="warn">
        <p>{t("community.gaps.some", { number: format.number(missing) })}</p>
      </Notice>
      <Gaps month={month} strips={strips} />
    </Card>
  );
}

/** For the party that only signs the readings. */
function Metered({ of, state, onChange }: { of: Community; state: State; onChange(): void }) {
  return (
    <>
      {state.daily.length > 0 && (
        <Totals>
          <Energy state={state} />
        </Totals>
      )}
      <Card>
        <ReadingsNote state={state} />
        <a class="button primary" href={href("community", of.name, "import")}>
          {t("community.go.import")}
        </a>
      </Card>
      <Unsettled asCard of={of} onDone={onChange} />
      <Incomplete state={state} />
    </>
  );
}

/** The checklist reports it if they cannot be listed. */
function LettersToPost({ of }: { of: Community }) {
  const post = useLive(() => postOf(of.name), [of.name]).value;
  return post && (post.letters.length > 0 || post.last_posted) ? (
    <ToPost post={post} isBrief />
  ) : null;
}

function Afterwards({ of, month }: Of) {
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
  const form = { contract: of.name, name: month, fixed, onDone: load.again };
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
            <p>
              <a href={href("community", of.name, "books")}>{t("community.books.link")}</a>
            </p>
            {last.length > 0 && (
              <Table
                caption={t("community.reminders")}
                rows={last}
                columns={[
                  { head: t("community.member"), cell: (one) => <MemberLink party={one.who} /> },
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
  const { around, daily, missing } = state;
  const [chosen, setChosen] = useState<string>();
  const [excused, setExcused] = useState<string[]>([]);
  const isClosed = !!around?.isClosed;
  const period = (isClosed ? undefined : chosen) ?? around?.period ?? month;
  const isBillable = daily.length > 0 || isClosed;
  const months = monthsOfPeriod(period);
  const isSettled = !state.unsettled.some(({ day }) => months.includes(day.slice(0, 7)));
  const trial = useLoad(
    async () => (isBillable && isSettled ? dryRun(of, period, excused) : undefined),
    [period, state, excused],
  );
  const hasDrafts = isBillable && isSettled && (!isClosed || hasDocuments(trial.value));
  const billed = { of, period, isClosed, hasDrafts };
  const listed = useBills(billed, state);
  const bills = listed.value?.bills ?? [];
  const note = [period !== month && periodText(period), hasDrafts && t("community.draft")];
  const isComplete = daily.length > 0 && missing === 0 && month < todayIn(of).slice(0, 7);
  // A period that is fully billed has nothing left in its card.
  const { findings = [], report } = trial.value ?? {};
  const isFinal = isClosed && report?.documents === 0 && findings.length === 0;
  return (
    <>
      {isBillable && (
        <Totals>
          <Energy state={state} />
          {bills.length > 0 && <Money bills={bills} note={note.filter(Boolean).join(", ")} />}
        </Totals>
      )}
      <Checklist {...{ of, month, period, isClosed, isComplete }}>
        <div class="community-notes">
          <ReadingsNote state={state} />
          {isFinal && (
            <p class="hint" role="status">
              {t("community.period.closed", { period: periodText(period) })}
            </p>
          )}
        </div>
      </Checklist>
      <Unsettled asCard of={of} onDone={onChange} />
      <Incomplete state={state} />
      {isBillable && !isFinal && !(isClosed && trial.state === "loading") && (
        <ClosePeriod
          {...{ month, period, isClosed, isSettled, trial, excused }}
          onExcused={setExcused}
          onPeriod={setChosen}
          onChange={onChange}
        />
      )}
      <div key={state}>
        {(isClosed || hasDrafts) && <Bills key={period} {...billed} listed={listed} />}
      </div>
      <LettersToPost of={of} />
      {isClosed && <Afterwards of={of} month={month} />}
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
      <Loaded load={load}>
        {(state) =>
          state.isManager ? (
            <Managed of={of} month={month} state={state} onChange={load.again} />
          ) : (
            <Metered of={of} state={state} onChange={load.again} />
          )
        }
      </Loaded>
      <Coefficients of={of} month={month} />
    </>
  );
}

export function Month({ of, month }: { of: Community; month: string | undefined }) {
  const load = useLoad(async () => month ?? usualMonth(of), [of.name, month === undefined]);
  return (
    <Loaded load={load}>
      {(usual) => <OneMonth key={month ?? usual} of={of} month={month ?? usual} />}
    </Loaded>
  );
}
