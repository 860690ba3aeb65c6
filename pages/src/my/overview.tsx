/** What a household wants to know first: what it pays, its balances, yesterday's energy. */

import { href } from "../shell/address";
import * as format from "../shell/format";
import { Card, Figure } from "../shell/layout";
import { Loaded, useLive } from "../shell/load";
import { contractTitle } from "../shell/presentation";
import { t } from "../shell/words";
import { Balance, isBilled, Lines } from "./account";
import { quartersOf, step } from "./calendar";
import { DuesCard } from "./dues-card";
import { Lacks, SpanPlot, spanText, Totals } from "./energy";
import {
  accountLink,
  allAccounts,
  type Holdings,
  type Meter,
  sidesOf,
  withBalances,
} from "./holdings";
import { linesOf } from "./lines";
import { daysOf, sumOf, todayAt } from "./metered";
import { billLink, monthsOf } from "./months";
import { isAmongMembers } from "./payment";
import { periodText } from "./periods";
import { nameOf } from "./shapes";
import { Summary } from "./summary";
import { TopUp } from "./topup";

/** Yesterday, or the last day before it that has readings. */
function LastDay({ meter }: { meter: Meter }) {
  const yesterday = step(todayAt(meter), -1);
  const [day = yesterday] = [meter.last, yesterday].sort();
  const month = day.slice(0, 7);
  const load = useLive(() => daysOf(meter, month), [meter, month]);
  return (
    <Card title={day === yesterday ? t("my.yesterday") : spanText(day)}>
      {day !== yesterday && <p class="hint">{t("my.not_yet")}</p>}
      <Loaded load={load}>
        {(all) =>
          sidesOf(all).map((side) => {
            const days = all.filter((one) => one.side === side);
            const sum = sumOf(days.filter((one) => one.day === day));
            return (
              <div key={side}>
                {sum.slots > 0n && <Totals side={side} sum={sum} />}
                <Lacks sum={sum} expected={quartersOf(day, meter.zone)} />
                <SpanPlot meter={meter} side={side} span={month} days={days} />
              </div>
            );
          })
        }
      </Loaded>
      <p>
        <a href={href("my", "energy", day)}>{t("my.see_day")}</a>
      </p>
    </Card>
  );
}

async function moneyOf(held: Holdings) {
  const accounts = (await allAccounts(held)).filter((one) => !isBilled(one));
  const [balances, [bill]] = await Promise.all([withBalances(accounts), monthsOf(held, 1)]);
  return { balances, bill, billers: held.billers };
}

function Money({ balances, bill, billers }: Awaited<ReturnType<typeof moneyOf>>) {
  return (
    <div class="grid my-money">
      {billers.map((schema) => (
        <DuesCard
          key={nameOf(schema)}
          schema={schema}
          title={billers.length > 1 ? contractTitle(schema) : undefined}
          isBrief
        />
      ))}
      {balances.map(([account, balance]) => (
        <Card key={accountLink(account)}>
          <Balance account={account} balance={balance} />
          <a href={accountLink(account)}>{t("my.see_lines")}</a>
        </Card>
      ))}
      {bill && (bill.bought ?? bill.sold) && (
        <Card>
          {(["bought", "sold"] as const).map(
            (side) =>
              bill[side] && (
                <Figure
                  key={side}
                  label={t("my.last_bill")}
                  value={format.amount(bill[side])}
                  note={t(`my.bill.${side}`)}
                />
              ),
          )}
          <a href={billLink(bill)}>{t("my.bill.see", { month: periodText(bill.month) })}</a>
        </Card>
      )}
    </div>
  );
}

function Latest({ held }: { held: Holdings }) {
  const load = useLive(async () => (await linesOf(await allAccounts(held), 3)).lines, [held]);
  return (
    <Card title={t("my.latest")}>
      <Loaded load={load}>{(lines) => <Lines lines={lines} named />}</Loaded>
    </Card>
  );
}

export function Overview({ held }: { held: Holdings }) {
  const money = useLive(() => moneyOf(held), [held]);
  const { meters, accounts, ways } = held;
  if (meters.length + accounts.length + ways.length === 0) return <p>{t("my.nothing")}</p>;
  return (
    <>
      {ways.some(isAmongMembers) && (
        <a class="button primary" href={href("my", "scan")}>
          {t("my.scan.pay")}
        </a>
      )}
      <Loaded load={money}>{(value) => <Money {...value} />}</Loaded>
      {meters.map((meter) => (
        <div key={meter.schema}>
          <Summary meter={meter} month={meter.last.slice(0, 7)} />
          <LastDay meter={meter} />
        </div>
      ))}
      {meters.length === 0 && <Latest held={held} />}
      {ways.filter(isAmongMembers).map((way) => (
        <TopUp key={way} way={way} />
      ))}
    </>
  );
}
