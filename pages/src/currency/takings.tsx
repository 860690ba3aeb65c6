/** A shop's sales and refunds of one day, and their export. */
import { useState } from "preact/hooks";
import { clockOf, dayOf, isSpan, startOf, step } from "../my/calendar";
import { type Way, zoneOf } from "../my/payment";
import { nameOf } from "../my/shapes";
import { isRefund, noteOf, sumOf, type Transfer, transfersFrom } from "../my/transfers";
import { href } from "../shell/address";
import { Action, Field } from "../shell/controls";
import { saveCsv } from "../shell/csv";
import * as format from "../shell/format";
import { Card, Figure } from "../shell/layout";
import { gather, Loaded, useLive } from "../shell/load";
import { visit } from "../shell/visit";
import { t } from "../shell/words";

/** What the shop pays its suppliers is not part of its takings. */
const counts = (one: Transfer) => one.payee === visit().party || isRefund(one);
const signed = (one: Transfer) => (isRefund(one) ? one.amount.negate() : one.amount);

/** Of a day or a month. Those that are `known` are not read again. */
async function takingsOf(way: Way, span: string, known: Transfer[] = []): Promise<Transfer[]> {
  const { ledger, party } = visit();
  const zone = zoneOf(way.schema);
  const options = { since: new Date(startOf(span, zone)), pageSize: 1 };
  const postings = ledger.statement(nameOf(way.schema), way.family, [party], options);
  const last = known.at(-1);
  const from = last ? last.position + 1n : (await gather(postings, 1))[0]?.position;
  const end = startOf(step(span, 1), zone);
  const transfers = [...known];
  for await (const one of from === undefined ? [] : transfersFrom(way, from)) {
    if (+one.time >= end) break;
    if (counts(one)) transfers.push(one);
  }
  return transfers;
}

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

function Day({ way, all }: { way: Way; all: Transfer[] }) {
  const refunded = sumOf(way, all.filter(isRefund));
  const sales = all.filter((one) => !isRefund(one));
  return (
    <>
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
  // Each refresh renders this again, so it follows the day.
  const today = dayOf(Date.now(), zoneOf(way.schema));
  const [typed, setTyped] = useState<string>();
  const day = typed && isSpan(typed) ? typed : today;
  const load = useLive<Transfer[]>((known) => takingsOf(way, day, known), [day]);
  return (
    <Card title={t("till.takings")}>
      <Field type="date" label={t("my.day")} value={typed ?? today} onValue={setTyped} />
      <Loaded load={load}>{(all) => <Day way={way} all={all} />}</Loaded>
      <div class="buttons">
        <Action label={t("till.export.day")} run={() => exportSpan(way, day)} />
        <Action label={t("till.export.month")} run={() => exportSpan(way, day.slice(0, 7))} />
      </div>
    </Card>
  );
}
