/** A shop's sales and refunds of one day, and their export. */
import { useState } from "preact/hooks";
import { clockOf, dayOf, isSpan } from "../my/calendar";
import { type Way, zoneOf } from "../my/payment";
import { nameOf } from "../my/shapes";
import { isRefund, noteOf, type Transfer } from "../my/transfers";
import { href } from "../shell/address";
import { Action } from "../shell/controls";
import { saveCsv } from "../shell/csv";
import * as format from "../shell/format";
import { Card, Figure } from "../shell/layout";
import { Loaded, useLive } from "../shell/load";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { DayField } from "../values/day-field";
import { signed, takingsOf, totalsOf } from "./day";

const describe = (one: Transfer) => (one.isCorrection ? t("till.correction") : noteOf(one.memo));

async function exportSpan(way: Way, span: string): Promise<void> {
  const zone = zoneOf(way.schema);
  const transfers = await takingsOf(way, span);
  saveCsv(`${visit().party}-${span}.csv`, [
    [
      t("till.number"),
      t("my.day"),
      t("till.time"),
      t("my.pay.amount", { unit: way.unit }),
      t("my.pay.memo"),
    ],
    ...transfers.map((one) => [
      one.position,
      dayOf(+one.time, zone),
      clockOf(+one.time, zone),
      signed(one),
      describe(one),
    ]),
  ]);
}

function Row({ way, one }: { way: Way; one: Transfer }) {
  return (
    <li>
      <div>
        {describe(one) || t("till.sale")}
        <p class="hint">
          {clockOf(+one.time, zoneOf(way.schema))} · {t("till.number")} {`${one.position}`}
        </p>
      </div>
      <div class="figures">
        <b>{format.amount(signed(one), { signed: true })}</b>
        {!isRefund(one) && (
          <p>
            <a href={href("till", nameOf(way.schema), "refund", one.position)}>
              {t("till.refund")}
            </a>
          </p>
        )}
      </div>
    </li>
  );
}

function Day({ way, all }: { way: Way; all: Transfer[] }) {
  const { net, refunded, count } = totalsOf(way, all);
  return (
    <>
      <div class="my-figures">
        <Figure label={t("till.total")} value={format.amount(net)} />
        <Figure label={t("till.sales")} value={format.number(count)} />
        <Figure label={t("till.refunds")} value={format.amount(refunded)} />
      </div>
      <ul class="my-lines">
        {all.toReversed().map((one) => (
          <Row key={`${one.position}`} way={way} one={one} />
        ))}
      </ul>
    </>
  );
}

export function Takings({ way }: { way: Way }) {
  // Each refresh renders this again, so it follows the day.
  const today = dayOf(Date.now(), zoneOf(way.schema));
  const [typed, setTyped] = useState<string>();
  const day = typed && isSpan(typed) ? typed : today;
  const load = useLive<Transfer[]>((known) => takingsOf(way, day, known), [day]);
  return (
    <Card title={t("till.takings")}>
      <DayField label={t("my.day")} value={typed ?? today} onValue={setTyped} />
      <Loaded load={load}>{(all) => <Day way={way} all={all} />}</Loaded>
      <div class="buttons">
        <Action label={t("till.export.day")} run={() => exportSpan(way, day)} />
        <Action label={t("till.export.month")} run={() => exportSpan(way, day.slice(0, 7))} />
      </div>
    </Card>
  );
}
