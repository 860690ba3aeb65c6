/** A shop's sales and refunds of one day, and their export. */
import { useState } from "preact/hooks";
import { clockOf, dayOf, isSpan, startOf, step } from "../my/calendar";
import { ledgerSize, useFollow } from "../my/live";
import { type Way, zoneOf } from "../my/payment";
import { nameOf } from "../my/shapes";
import { href } from "../shell/area";
import { Action, Field } from "../shell/controls";
import { saveCsv } from "../shell/csv";
import * as format from "../shell/format";
import { Card, Figure, Notice } from "../shell/layout";
import { gather, Loaded, useLoad } from "../shell/load";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import {
  isRefund,
  noteOf,
  ownPayments,
  sumOf,
  type Transfer,
  transferOf,
  transfersFrom,
} from "./transfers";

/** What the shop pays its suppliers is not part of its takings. */
const counts = (one: Transfer) => one.payee === visit().party || isRefund(one);
const signed = (one: Transfer) => (isRefund(one) ? one.amount.negate() : one.amount);

/** Of a day or a month. Later records start at `next`. */
async function takingsOf(way: Way, span: string) {
  const { ledger, party } = visit();
  const zone = zoneOf(way.schema);
  const next = await ledgerSize();
  const options = { since: new Date(startOf(span, zone)), pageSize: 1 };
  const [first] = await gather(
    ledger.statement(nameOf(way.schema), way.family, [party], options),
    1,
  );
  const end = startOf(step(span, 1), zone);
  const transfers: Transfer[] = [];
  for await (const one of first ? transfersFrom(way, first.position) : []) {
    if (one.position >= next || +one.time >= end) break;
    if (counts(one)) transfers.push(one);
  }
  return { transfers, next };
}

async function exportSpan(way: Way, span: string): Promise<void> {
  const zone = zoneOf(way.schema);
  const { transfers } = await takingsOf(way, span);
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
      noteOf(one.memo),
    ]),
  ]);
}

function Row({ way, one }: { way: Way; one: Transfer }) {
  return (
    <li>
      <div>
        {noteOf(one.memo) || t("till.sale")}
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

function Day(props: {
  way: Way;
  day: string;
  transfers: Transfer[];
  next: bigint;
  onOtherDay(): void;
}) {
  const { way, day } = props;
  const [all, setAll] = useState(props.transfers);
  const outage = useFollow(ownPayments(way, props.next), (entry) => {
    const one = transferOf(entry);
    if (!one || !counts(one)) return;
    if (dayOf(+one.time, zoneOf(way.schema)) === day) setAll((old) => [...old, one]);
    else props.onOtherDay();
  });
  const refunded = sumOf(way, all.filter(isRefund));
  const sales = all.filter((one) => !isRefund(one));
  return (
    <>
      {outage !== undefined && (
        <Notice tone="warn" live="alert">
          {t("till.offline")}
        </Notice>
      )}
      <div class="my-figures">
        <Figure
          label={t("till.total")}
          value={format.amount(sumOf(way, sales).subtract(refunded))}
        />
        <Figure label={t("till.sales")} value={format.number(sales.length)} />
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
  const now = () => dayOf(Date.now(), zoneOf(way.schema));
  const [today, setToday] = useState(now);
  const [typed, setTyped] = useState<string>();
  const day = typed && isSpan(typed) ? typed : today;
  const load = useLoad(() => takingsOf(way, day), [day]);
  return (
    <Card title={t("till.takings")}>
      <Field type="date" label={t("my.day")} value={typed ?? today} onValue={setTyped} />
      <Loaded load={load}>
        {(found) => (
          <Day key={day} way={way} day={day} {...found} onOtherDay={() => setToday(now())} />
        )}
      </Loaded>
      <div class="buttons">
        <Action label={t("till.export.day")} run={() => exportSpan(way, day)} />
        <Action label={t("till.export.month")} run={() => exportSpan(way, day.slice(0, 7))} />
      </div>
    </Card>
  );
}
