/** A household's month beside the one before: energy, cost, saving and prices. */

import type { Amount } from "concordat";
import { useState } from "preact/hooks";
import { Field, Form } from "../shell/controls";
import { desk } from "../shell/desk";
import * as format from "../shell/format";
import { Card, Figure, Table } from "../shell/layout";
import { Loaded, useLive, useLoad } from "../shell/load";
import { site } from "../shell/site";
import { visit } from "../shell/visit";
import { browserStorage } from "../shell/web-storage";
import { language, t, UserError } from "../shell/words";
import { type BillLine, detailOf, itemOf } from "./bill-lines";
import { clockOf, step } from "./calendar";
import { unsettledDays } from "./curves";
import { euros } from "./euros";
import type { Meter, Side } from "./holdings";
import {
  daysOf,
  isAllPending,
  localPartOf,
  meterName,
  readingsOf,
  type Sum,
  sumOf,
  wh,
} from "./metered";
import { billLink, type Month, monthsIn } from "./months";
import { monthsOfPeriod } from "./periods";
import { nameOf } from "./shapes";

/** In EUR/kWh, until she enters her own. */
const ASSUMED_PRICE = "0.25";
const BEST_HOURS = 3;
const BEST_HOURS_DAYS = 7;

/** Money is in cents with VAT: the cost of what was used, the credit for what was made. */
type Money = Partial<Record<Side, number>> & { isEstimate?: boolean };
/** `draft`: the lines that the contract would bill now. */
type Draft = { money: Money; draft?: Record<Side, BillLine[]> };
type Figures = Record<Side, Sum> & Draft & { month: string };

async function energyOf(meter: Meter, months: string[]): Promise<Record<Side, Sum>> {
  const days = (await Promise.all(months.map((month) => daysOf(meter, month)))).flat();
  const sum = (side: Side) => sumOf(days.filter((one) => one.side === side));
  return { used: sum("used"), made: sum("made") };
}

async function draftOf({ schema }: Meter, month: string): Promise<Draft> {
  const none = { money: {} };
  if (!site().desk.includes("bill")) return none;
  if ([...(await unsettledDays(schema)).keys()].some((day) => day.startsWith(month))) return none;
  const options = { contract: nameOf(schema), month, lang: language(), draft: "true" };
  const bill = JSON.parse((await desk("bill", { options })).output || "{}");
  // She cannot draft a producer's invoice, and the sums of no draft are not an estimate of zero.
  if (bill.notices?.some(({ code }: { code: string }) => code === "uncompared")) return none;
  const linesOf = (documents: { lines: BillLine[] }[] = []) => documents.flatMap((it) => it.lines);
  return {
    money: { used: bill.bought_gross_cents, made: bill.sold_gross_cents, isEstimate: true },
    draft: { used: linesOf(bill.bought), made: linesOf(bill.sold) },
  };
}

/** The bill of a quarter or year is spread over its months by their shared energy. */
export async function figuresOf(meter: Meter, month: string, bills: Month[]): Promise<Figures> {
  const energy = await energyOf(meter, [month]);
  if (energy.used.slots + energy.made.slots === 0n) return { month, ...energy, money: {} };
  const bill = bills.find((one) => monthsOfPeriod(one.month).includes(month));
  if (bill === undefined) return { month, ...energy, ...(await draftOf(meter, month)) };
  const months = monthsOfPeriod(bill.month);
  const whole = await energyOf(meter, months);
  function part(side: Side, sum: Amount | undefined): number {
    const all = wh(whole[side].local);
    return Math.round(
      Number(sum?.count ?? 0) * (all ? wh(energy[side].local) / all : 1 / months.length),
    );
  }
  const money = { used: part("used", bill.bought), made: part("made", bill.sold) };
  return { month, ...energy, money: { ...money, isEstimate: months.length > 1 } };
}

/** The bill that covers the month, or else the latest before it. */
export function lastBillUntil(month: string, bills: Month[]): Month | undefined {
  const startOf = (bill: Month) => monthsOfPeriod(bill.month)[0] ?? "";
  return bills
    .toSorted((a, b) => startOf(a).localeCompare(startOf(b)))
    .findLast((bill) => startOf(bill) <= month);
}

/** The first of the consecutive hours in which most of her consumption was local. */
async function bestHourOf(meter: Meter): Promise<number | undefined> {
  const shares = Array<number>(24).fill(0);
  for (let back = 0; back < BEST_HOURS_DAYS; back++) {
    for (const { side, start, energy, local } of await readingsOf(meter, step(meter.last, -back))) {
      if (side !== "used" || !local || energy.count === 0n) continue;
      const hour = Number(clockOf(+start, meter.zone).slice(0, 2));
      shares[hour] = (shares[hour] ?? 0) + wh(local) / wh(energy);
    }
  }
  const windows = shares.map((_, at) => shares.slice(at, at + BEST_HOURS).reduce((a, b) => a + b));
  const best = windows.flatMap((sum, at) => (sum > 0 && sum === Math.max(...windows) ? at : []));
  return best[Math.floor((best.length - 1) / 2)];
}

function BestHours({ meter }: { meter: Meter }) {
  const from = useLoad(() => bestHourOf(meter), [meter]).value;
  return from === undefined ? null : (
    <p>{t("my.best_hours", { from, to: Math.min(from + BEST_HOURS, 24) })}</p>
  );
}

function SupplierPrice({ price, onPrice }: { price: string; onPrice(price: string): void }) {
  const shown = format.number(price, { minimumFractionDigits: 2, maximumFractionDigits: 5 });
  const [typed, setTyped] = useState(shown);
  async function apply(): Promise<void> {
    const value = format.typedNumber(typed.replace("€", ""), 5);
    if (+value < 0 || +value >= 2) throw new UserError(t("setup.range", { most: 2 }));
    onPrice(value);
  }
  return (
    <details>
      <summary>{t("my.saving.basis", { price: shown })}</summary>
      <Form label={t("my.saving.apply")} run={apply}>
        <Field
          label={t("my.saving.price")}
          hint={t("my.saving.price.hint")}
          inputMode="decimal"
          value={typed}
          onValue={setTyped}
        />
      </Form>
    </details>
  );
}

/** Only the contract chooses a price. So hers are those of its draft, or else of her last bill. */
export function Prices(
  props: Pick<Draft, "draft"> & Pick<Meter, "points"> & { bill: Month | undefined },
) {
  const { draft, bill, points } = props;
  const sides = (["used", "made"] as const).filter((side) => draft?.[side].length);
  if (draft === undefined || sides.length === 0) {
    if (bill === undefined) return <p class="hint">{t("my.price.later")}</p>;
    return (
      <p>
        <a href={billLink(bill)}>{t("my.price.billed")}</a>
      </p>
    );
  }
  const namesMeters = (side: Side) => new Set(draft[side].flatMap((it) => it.meter ?? [])).size > 1;
  return sides.map((side) => (
    <details key={side}>
      <summary>{t(`my.price.${side}`)}</summary>
      <ul class="my-lines">
        {draft[side].map((line, at) => (
          <li key={at}>
            <div>
              {itemOf(line)}
              {line.meter && namesMeters(side) && (
                <p class="hint">{t("my.meter", { meter: meterName(points, line.meter) })}</p>
              )}
              <p class="hint">{detailOf(line)}</p>
            </div>
            <span class="figures">{euros(line.net_cents)}</span>
          </li>
        ))}
      </ul>
    </details>
  ));
}

type Row = { label: string; text(figures: Figures): string; isHeadline?: boolean };

export function rowsOf(side: Side, price: number): Row[] {
  function moneyText({ isEstimate }: Money, cents: number): string {
    if (Number.isNaN(cents)) return "–";
    return (isEstimate ? "≈\u00a0" : "") + euros(Math.round(cents));
  }
  const ifSettled = (sum: Sum, text: string) => (isAllPending(sum) ? "–" : text);
  const local = (sum: Sum) => ifSettled(sum, format.energy(sum.local));
  const share = (sum: Sum) => ifSettled(sum, format.number(localPartOf(sum), { style: "percent" }));
  const saving = ({ used, money }: Figures) =>
    used.pending ? "–" : moneyText(money, (wh(used.local) * price) / 10 - Number(money.used));
  const rows: Row[] = [
    { label: t(`my.${side}`), text: (one) => format.energy(one[side].energy) },
    { label: t(`my.${side}.local`), text: (one) => local(one[side]) },
    { label: t(`my.${side}.share`), text: (one) => share(one[side]), isHeadline: side === "used" },
    {
      label: t(`my.${side}.money`),
      text: ({ money }) => moneyText(money, Number(money[side])),
      isHeadline: true,
    },
    ...(side === "used" ? [{ label: t("my.saving"), text: saving, isHeadline: true }] : []),
  ];
  return rows.map((row) => ({
    ...row,
    text: (one) => (one[side].slots > 0n ? row.text(one) : "–"),
  }));
}

export function Summary({ meter, month }: { meter: Meter; month: string }) {
  const key = `my.price/${visit().party}`;
  const [price, setPrice] = useState(browserStorage.getItem(key) ?? ASSUMED_PRICE);
  const load = useLive(async () => {
    const bills = await monthsIn(meter.schema, Infinity, step(month, -12));
    const figures = (one: string) => figuresOf(meter, one, bills);
    const both = await Promise.all([figures(month), figures(step(month, -1))]);
    return { both, bill: lastBillUntil(month, bills) };
  }, [meter, month]);
  function remember(value: string): void {
    browserStorage.setItem(key, value);
    setPrice(value);
  }
  const rows = meter.sides.flatMap((side) => rowsOf(side, Number(price)));
  return (
    <Card title={t("my.summary", { month: format.month(month) })}>
      <Loaded load={load}>
        {({ both, bill }) => (
          <>
            <div class="my-figures">
              {rows
                .filter(({ isHeadline, text }) => isHeadline && text(both[0]) !== "–")
                .map(({ label, text }) => (
                  <Figure key={label} label={label} value={text(both[0])} />
                ))}
            </div>
            <Table
              caption={t("my.comparison")}
              rows={rows}
              columns={[
                { head: t("my.comparison"), cell: ({ label }) => label },
                ...both.map((one) => ({
                  head: format.day(`${one.month}-01`, { month: "long" }),
                  cell: ({ text }: Row) => text(one),
                  figures: true,
                })),
              ]}
            />
            {both.some(({ used, made }) => used.pending || made.pending) && (
              <p class="hint">{t("my.summary.pending")}</p>
            )}
            {both.some(({ money }) => money.isEstimate) && <p class="hint">{t("my.estimate")}</p>}
            <Prices draft={both[0].draft} bill={bill} points={meter.points} />
          </>
        )}
      </Loaded>
      {meter.last.startsWith(month) && <BestHours meter={meter} />}
      {meter.sides.includes("used") && <SupplierPrice price={price} onPrice={remember} />}
    </Card>
  );
}
