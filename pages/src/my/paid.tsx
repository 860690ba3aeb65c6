/** The confirmation that shop and customer show each other. It has no balance. */
import "./currency.css";
import * as format from "../shell/format";
import { Notice } from "../shell/layout";
import { gather, Loaded, useLoad } from "../shell/load";
import { Name } from "../shell/names";
import { Receipt } from "../shell/receipt";
import { t } from "../shell/words";
import { clockOf, dayOf } from "./calendar";
import type { Way } from "./payment";
import { zoneOf } from "./payment";
import { nameOf } from "./shapes";
import { isRefund, noteOf, type Transfer, transfersFrom } from "./transfers";

export function Paid({ way, transfer }: { way: Way; transfer: Transfer }) {
  const { amount, payee, memo, time, position } = transfer;
  const zone = zoneOf(way.schema);
  return (
    <Notice tone="good" focus>
      <div class="till-display">
        <h2>{t(isRefund(transfer) ? "till.refunded" : "till.paid")}</h2>
        <strong>{format.amount(amount)}</strong>
        {!isRefund(transfer) && (
          <b>
            <Name contract={nameOf(way.schema)} party={payee} />
          </b>
        )}
        <p>{noteOf(memo)}</p>
        <p class="hint">
          {format.day(dayOf(+time, zone))}, {clockOf(+time, zone)} · {t("till.number")}{" "}
          {`${position}`}
        </p>
      </div>
    </Notice>
  );
}

export function PaidAt({ way, position }: { way: Way; position: bigint }) {
  const load = useLoad(() => gather(transfersFrom(way, position), 1), [position]);
  return (
    <Loaded load={load}>
      {([transfer]) =>
        transfer?.position === position ? (
          <>
            <Paid way={way} transfer={transfer} />
            <Receipt position={position} />
          </>
        ) : (
          <p>{t("my.not_yours")}</p>
        )
      }
    </Loaded>
  );
}
