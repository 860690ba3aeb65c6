/** The prices of the whole community: its own terms, schedules, and prices between two members. */
import { MemberLink, shortDay, withName } from "../jobs/parts";
import { href } from "../shell/address";
import * as format from "../shell/format";
import { Card, Columns, Facts, Table } from "../shell/layout";
import { Loaded, useLive } from "../shell/load";
import { t } from "../shell/words";
import { titleOf } from "../values/labels";
import { useActions } from "./actions";
import { nextFirstIn, todayIn } from "./calendar";
import { ALWAYS, type Community, rowsOf } from "./contract";
import type { DayPrices } from "./day-prices";
import { Timeline } from "./meter-text";
import { PriceImport } from "./price-import";
import { type PriceRow, pairPriceText } from "./price-text";
import { TERMS, termEntries, termsOf } from "./prices";
import { ScheduleDay, type ScheduleMonth } from "./schedule-day";
import { rowAction, termAction } from "./terms";

/** Each term that the contract has, with the event that changes it, if any. */
async function recordsOf(of: Community) {
  const { schema, terms } = await termsOf(of, nextFirstIn(of));
  const known = Object.entries(TERMS).filter(([, term]) => term in terms);
  const all = known.map(async ([argument, term]) => {
    const entries = await termEntries(of, term);
    const event = schema.events.find(
      ({ name, arguments: all }) =>
        ["set_prices", "set_seller"].includes(name) && all.some(({ name }) => name === argument),
    );
    return { argument, entries, event: event?.name, coming: terms[term] };
  });
  const records = await Promise.all(all);
  const sellers = records.find(({ argument }) => argument === "who_sells")?.entries;
  const communitySells = sellers?.some(({ value }) => value !== "producers") ?? true;
  return records.filter(({ argument }) => argument !== "energy" || communitySells);
}

type TermRecord = Awaited<ReturnType<typeof recordsOf>>[number];

function Terms({ of, records }: { of: Community; records: TermRecord[] }) {
  const { buttons, panel } = useActions();
  const since = nextFirstIn(of);
  const labelOf = ({ entries }: TermRecord) => entries[0]?.label ?? "";
  function change(record: TermRecord) {
    const { argument, event, coming } = record;
    if (event === undefined) return undefined;
    const without = Object.keys(TERMS).filter((other) => other !== argument);
    const given = { since, [argument]: coming };
    return rowAction(t("member.change"), labelOf(record), { of, event, given, without });
  }
  const valuesOf = ({ entries }: TermRecord) => (
    <Timeline
      all={entries.map((one, at) => (at === 0 ? { ...one, since: ALWAYS } : one))}
      today={todayIn(of)}
    />
  );
  const event = "set_prices";
  return (
    <>
      <div class="heading">
        <h2>{t("community.prices")}</h2>
        {buttons(
          termAction(titleOf({ contract: of.name, event }), "", { of, event, given: { since } }),
        )}
      </div>
      {panel}
      <Table
        caption={t("community.prices")}
        rows={records}
        isWide
        columns={[
          { head: t("community.what"), cell: labelOf },
          { head: t("community.history.value"), cell: valuesOf },
          {
            head: t("community.adjust.actions"),
            cell: (one) => buttons(change(one)),
            figures: true,
          },
        ]}
      />
    </>
  );
}

function Schedules({ of }: { of: Community }) {
  const months = useLive(() => rowsOf<ScheduleMonth>(of, "price_bands"), [of.name]);
  const read = async (name: string, day: string) =>
    (await rowsOf<DayPrices>(of, "day_prices", [name, day]))[0];
  function show(all: ScheduleMonth[]) {
    if (all.length === 0) return <p>{t("community.schedules.none")}</p>;
    const latest = new Map(all.map(({ name, period }) => [name, period]));
    return (
      <>
        <Facts
          items={[...latest].map(([name, period]) => [
            name,
            t("community.schedule.through", { month: format.month(period) }),
          ])}
        />
        <ScheduleDay of={of} months={all} read={read} />
      </>
    );
  }
  return (
    <Card title={t("community.schedules")}>
      <Loaded load={months}>{show}</Loaded>
    </Card>
  );
}

function Pairs({ of, rows }: { of: Community; rows: PriceRow[] }) {
  const { buttons, panel } = useActions();
  function change({ meter, who = "", since, price }: PriceRow) {
    const pair = t("community.pairs.pair", { seller: withName(meter), buyer: withName(who) });
    const term = { of, event: "set_pair_price", fixed: { meter, who }, given: { since, price } };
    return rowAction(t("member.change"), `${pair}, ${shortDay(since)}`, term);
  }
  if (rows.length === 0) return <p>{t("community.pairs.none")}</p>;
  return (
    <>
      <Table
        caption={t("community.pairs")}
        rows={rows}
        columns={[
          { head: t("community.producer"), cell: ({ meter }) => <MemberLink party={meter} /> },
          { head: t("community.pairs.buyer"), cell: ({ who = "" }) => <MemberLink party={who} /> },
          { head: t("community.price"), cell: (row) => pairPriceText(row) },
          { head: t("community.first_day"), cell: ({ since }) => shortDay(since) },
          { head: t("community.adjust.actions"), cell: (row) => buttons(change(row)) },
        ]}
      />
      {panel}
    </>
  );
}

/** Beside the community's name. */
export function PriceActions({ of }: { of: Community }) {
  return (
    <a class="button" href={href("community", of.name, "prices", "import")}>
      {t("community.prices.import")}
    </a>
  );
}

export function Prices({ of, imports }: { of: Community; imports: boolean }) {
  const records = useLive(() => recordsOf(of), [of.name]);
  const pairs = useLive(() => rowsOf<PriceRow>(of, "pair_price"), [of.name]);
  return (
    <>
      {imports && <PriceImport of={of} />}
      <Columns>
        <div>
          <Card>
            <Loaded load={records}>{(all) => <Terms of={of} records={all} />}</Loaded>
          </Card>
          <Card title={t("community.pairs")}>
            <Loaded load={pairs}>{(rows) => <Pairs of={of} rows={rows} />}</Loaded>
          </Card>
        </div>
        <Schedules of={of} />
      </Columns>
    </>
  );
}
