/** The report for the city, computed in the browser of a party that reads all wallets. */
import { Amount, type Effect } from "concordat";
import type { SchemaReply } from "concordat/proto/contracts";
import { useState } from "preact/hooks";
import { dayOf, partsOf } from "../my/calendar";
import { zoneOf } from "../my/payment";
import { nameOf } from "../my/shapes";
import type { Member } from "../my/shops";
import { Choice } from "../shell/controls";
import { saveCsv } from "../shell/csv";
import * as format from "../shell/format";
import { Card, Figure, Table } from "../shell/layout";
import { gather, Loaded, useLoad } from "../shell/load";
import { type Colour, Plot } from "../shell/plot";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { Circulation, GROUP_MIN, type Holder, type Movement } from "./circulation";

const FLOWS = ["issued", "paid", "redeemed"] as const;
const COLOURS: Colour[] = ["leaf", "sun", "sky", "red"];

type Published = ReturnType<Circulation["publish"]> & {
  unit: string;
  money(count: bigint): Amount;
};

function holderOf({ family, keys }: Extract<Effect, { kind: "issue" }>["to"]): Holder | undefined {
  if (family !== "wallet" && family !== "voucher") return undefined;
  return { account: JSON.stringify([family, keys]), party: `${keys.who}` };
}

export function kindOf(action: string, effect: Effect): Movement["kind"] {
  // These two restore money that was counted when it was first issued.
  if (action === "correct_payment" || action === "reopen_wallet") return "other";
  if (effect.kind === "issue") return "issued";
  if (action === "pay") return "paid";
  return action.startsWith("redeem") || action === "close_wallet" ? "redeemed" : "other";
}

async function circulationOf(schema: SchemaReply): Promise<Circulation> {
  const [{ ledger }, contract, zone] = [visit(), nameOf(schema), zoneOf(schema)];
  const members = await gather(ledger.rows<Member>(contract, "member"));
  const categories = new Map(members.map(({ who, category }) => [who, category]));
  const circulation = new Circulation();
  for await (const entry of ledger.watch({ contract, follow: false, requests: false })) {
    for (const effect of entry.namedEffects ?? []) {
      const from = "from" in effect ? holderOf(effect.from) : undefined;
      const to = "to" in effect ? holderOf(effect.to) : undefined;
      if (!("amount" in effect) || !(from ?? to)) continue;
      circulation.add({
        month: dayOf(+entry.time, zone).slice(0, 7),
        kind: kindOf(entry.action, effect),
        amount: new Amount(effect.amount).count,
        category: to && categories.get(to.party),
        from,
        to,
      });
    }
  }
  return circulation;
}

const total = (counts: bigint[]) => counts.reduce((sum, count) => sum + count, 0n);
const categoryText = (name: string) => name || t("report.other");
const roundText = (_: bigint, index: number, all: bigint[]) =>
  t(index === all.length - 1 ? "report.round.last" : "report.round", { number: index + 1 });

function textOf({ money }: Published, count: bigint | undefined): string {
  return count === undefined ? t("report.suppressed") : format.amount(money(count));
}

function seriesOf(
  report: Published,
  label: string,
  colour: Colour,
  counts: (bigint | undefined)[],
) {
  const values = counts.map((count) =>
    count === undefined ? null : Number.parseFloat(`${report.money(count)}`),
  );
  return { label, colour, values, text: (at: number) => textOf(report, counts[at]) };
}

export function Flows({ report }: { report: Published }) {
  const { months } = report;
  const sumOf = (name: string) => total(months.map(({ categories }) => categories.get(name) ?? 0n));
  const names = [...new Set(months.flatMap(({ categories }) => [...categories.keys()]))];
  names.sort((a, b) => +!a - +!b || Number(sumOf(b) - sumOf(a)));
  const largest = names.filter(Boolean).slice(0, COLOURS.length);
  const rest = months.map(
    ({ paid, categories }) =>
      paid && paid - total(largest.map((name) => categories.get(name) ?? 0n)),
  );
  const series = largest.map((name, at) =>
    seriesOf(
      report,
      name,
      COLOURS[at] as Colour,
      months.map((one) => one.paid && one.categories.get(name)),
    ),
  );
  return (
    <Card title={t("report.flows")}>
      <Plot
        title={t("report.by_month")}
        head={t("my.month")}
        labels={months.map(({ month }) => format.month(month))}
        ticks={months.map(({ month }) => format.day(`${month}-01`, { month: "short" }))}
        unit={report.unit}
        series={[...series, seriesOf(report, t("report.other"), "grey", rest)]}
      />
      <Table
        caption={t("report.category")}
        rows={names}
        columns={[
          { head: t("report.category"), cell: categoryText },
          { head: t("report.paid"), cell: (name) => textOf(report, sumOf(name)), figures: true },
        ]}
      />
      <h3>{t("report.months")}</h3>
      <Table
        caption={t("report.months")}
        rows={months.filter((one) => FLOWS.some((flow) => one[flow] !== 0n))}
        columns={[
          { head: t("my.month"), cell: ({ month }) => format.month(month) },
          ...FLOWS.map((flow) => ({
            head: t(`report.${flow}`),
            cell: (one: Published["months"][number]) => textOf(report, one[flow]),
            figures: true,
          })),
        ]}
      />
    </Card>
  );
}

export function Rounds({ report }: { report: Published }) {
  const { rounds } = report;
  if (rounds.length < 2) return <p>{t("report.rounds.few")}</p>;
  const share = Number(total(rounds.slice(1))) / Number(total(rounds));
  return (
    <>
      <Figure
        label={t("report.again")}
        value={format.number(share, { style: "percent" })}
        note={t("report.again.note")}
      />
      <Plot
        title={t("report.by_round")}
        head={t("report.use")}
        labels={rounds.map(roundText)}
        ticks={rounds.map((_, at) => `${at + 1}${at === rounds.length - 1 ? "+" : ""}`)}
        unit={report.unit}
        series={[seriesOf(report, t("report.paid"), "leaf", rounds)]}
      />
    </>
  );
}

function exportReport(
  { months, rounds, unit, money }: Published,
  name: string,
  year: string,
): void {
  const cell = (count?: bigint) => (count === undefined ? t("report.suppressed") : money(count));
  saveCsv(`${name}-${year}.csv`, [
    [t("my.span"), t("my.what"), t("report.category"), t("my.pay.amount", { unit })],
    ...months.flatMap((one) => [
      ...FLOWS.map((flow) => [one.month, t(`report.${flow}`), "", cell(one[flow])]),
      ...[...one.categories].map(([category, sum]) => [
        one.month,
        t("report.category"),
        categoryText(category),
        cell(sum),
      ]),
    ]),
    ...rounds.map((sum, at) => [year, roundText(sum, at, rounds), "", cell(sum)]),
  ]);
}

function Year({ schema, circulation }: { schema: SchemaReply; circulation: Circulation }) {
  const { years } = circulation;
  const [year, setYear] = useState(years.at(-1));
  if (year === undefined) return <p>{t("my.no_lines")}</p>;
  const unit = schema.families.find(({ name }) => name === "wallet")?.measure ?? "";
  const decimals = schema.measures.find(({ name }) => name === unit)?.decimals ?? 2;
  const months = partsOf(year).filter((month) => month <= dayOf(Date.now(), zoneOf(schema)));
  const money = (count: bigint) => new Amount(count, decimals, unit);
  const report = { ...circulation.publish(months), unit, money };
  return (
    <>
      <Choice
        label={t("my.year")}
        options={years.map((one) => [one, one])}
        value={year}
        onValue={setYear}
      />
      <Flows report={report} />
      <Card title={t("report.rounds")}>
        <Rounds report={report} />
      </Card>
      <p class="hint">{t("report.privacy", { least: GROUP_MIN })}</p>
      <div class="buttons">
        <button type="button" onClick={() => exportReport(report, nameOf(schema), year)}>
          {t("my.export")}
        </button>
        <button type="button" onClick={() => print()}>
          {t("my.bill.print")}
        </button>
      </div>
    </>
  );
}

export function Report({ schema }: { schema: SchemaReply }) {
  const load = useLoad(() => circulationOf(schema), [schema]);
  return <Loaded load={load}>{(all) => <Year schema={schema} circulation={all} />}</Loaded>;
}
