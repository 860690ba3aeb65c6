/** From whom she has bought how much in a month, and what she has sold to the community. */
import { useState } from "preact/hooks";
import * as format from "../shell/format";
import { Card, Notice } from "../shell/layout";
import { Loaded, useLive } from "../shell/load";
import { useNames } from "../shell/names";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { fromMwh, unsettledDays } from "./curves";
import { type Meter, type Side, sidesOf } from "./holdings";
import { daysOf } from "./metered";
import { averageOf, marketOn, perKwh, type Trade, tradesIn } from "./prices";
import { nameOf } from "./shapes";

/** Each name that is looked up enters that person's access log. */
const FIRST_SHOWN = 10;

async function tradesOf(meter: Meter, month: string) {
  const [days, unsettled] = await Promise.all([daysOf(meter, month), unsettledDays(meter.schema)]);
  const last = days.at(-1)?.day;
  const trades = last ? tradesIn(await marketOn(meter, last)) : [];
  const open = [...unsettled.keys()].filter((day) => day.startsWith(month));
  return { trades, openDays: open.length };
}

function TradeLine({ contract, trade }: { contract: string; trade: Trade }) {
  const { side, party, energy, bands } = trade;
  const shown = useNames(contract);
  function title(): string {
    if (party === undefined) return t(`my.${side}.community`);
    return party === visit().party ? t("my.trade.own") : shown(party);
  }
  return (
    <li>
      <div>
        <bdi>{title()}</bdi>
        {[...bands].map(([name, band]) => (
          <p key={name} class="hint">
            {t("my.trade.band", {
              name,
              energy: format.energy(fromMwh(band.energy), 2),
              price: perKwh(averageOf(band)),
            })}
          </p>
        ))}
      </div>
      <b class="figures">{format.energy(energy, 2)}</b>
    </li>
  );
}

function TradeCard(props: { contract: string; side: Side; trades: Trade[]; openDays: number }) {
  const { contract, side, trades, openDays } = props;
  const [most, setMost] = useState(FIRST_SHOWN);
  return (
    <Card title={t(`my.trade.${side}`)}>
      {openDays > 0 && <Notice tone="info">{t("my.trade.open", { count: openDays })}</Notice>}
      <ul class="my-lines">
        {trades.slice(0, most).map((trade) => (
          <TradeLine key={trade.party} contract={contract} trade={trade} />
        ))}
      </ul>
      {trades.length > most && (
        <button type="button" onClick={() => setMost(Infinity)}>
          {t("my.trade.all", { count: trades.length })}
        </button>
      )}
    </Card>
  );
}

export function Trades({ meter, month }: { meter: Meter; month: string }) {
  const load = useLive(() => tradesOf(meter, month), [meter, month]);
  return (
    <Loaded load={load}>
      {({ trades, openDays }) =>
        sidesOf(trades).map((side) => (
          <TradeCard
            key={side}
            contract={nameOf(meter.schema)}
            side={side}
            trades={trades.filter((one) => one.side === side)}
            openDays={openDays}
          />
        ))
      }
    </Loaded>
  );
}
