/** One sale at the till: its amount, its QR code, and its payment. */
import { Amount } from "concordat";
import { useEffect, useState } from "preact/hooks";
import { Paid } from "../my/paid";
import { idOf, payLink, typedAmount, type Way } from "../my/payment";
import {
  isRefund,
  noteOf,
  refundMemo,
  saleMemo,
  type Transfer,
  transfersFrom,
} from "../my/transfers";
import { QrCode } from "../qr/qr-code";
import { Field, Form } from "../shell/controls";
import { discardVersion, useDraft } from "../shell/drafts";
import * as format from "../shell/format";
import { Card, Notice } from "../shell/layout";
import { ledgerSize } from "../shell/live";
import { gather, Incomplete, useLive } from "../shell/load";
import { visit } from "../shell/visit";
import { t, UserError } from "../shell/words";
import { paymentsFor, settlementOf } from "./settlement";

/** Stored as a draft, so that it survives a reload. `from` is a position. */
type Open = Record<"amount" | "memo" | "from", string>;

function NewSale({ way, onOpen }: { way: Way; onOpen(sale: Open): void }) {
  const [typed, setTyped] = useState("");
  const [note, setNote] = useState("");
  async function open(): Promise<void> {
    const [amount, memo] = [`${typedAmount(typed, way)}`, saleMemo(note.trim())];
    if (new TextEncoder().encode(memo).length > (way.memo?.type?.maxBytes ?? 0)) {
      throw new UserError(t("my.pay.long_memo"));
    }
    onOpen({ amount, memo, from: `${await ledgerSize()}` });
  }
  return (
    <Form label={t("till.show")} run={open}>
      <Field
        label={t("my.pay.amount", { unit: way.unit })}
        inputMode="decimal"
        autoComplete="off"
        value={typed}
        onValue={setTyped}
      />
      <Field label={t("my.pay.memo")} hint={t("till.note.hint")} value={note} onValue={setNote} />
    </Form>
  );
}

function OpenSale({ way, sale, onClose }: { way: Way; sale: Open; onClose(): void }) {
  const { party } = visit();
  const load = useLive<Transfer[]>(
    async (before = []) => {
      const from = (before.at(-1)?.position ?? BigInt(sale.from) - 1n) + 1n;
      return [...before, ...(await gather(transfersFrom(way, from)))];
    },
    [sale.memo],
  );
  const transfers = load.value ?? [];
  const payments = paymentsFor(sale.memo, party, transfers);
  const refundMemos = payments.map(refundMemo);
  const isRefunded = transfers.some((one) => isRefund(one) && refundMemos.includes(one.memo));
  useEffect(() => {
    if (isRefunded) onClose();
  }, [isRefunded]);
  if (isRefunded) return null;
  const [asked, last] = [new Amount(sale.amount), payments.at(-1)];
  const { received, rest, isCovered } = settlementOf(way, asked, payments);
  const isPaid = last !== undefined && isCovered;
  const link = new URL(payLink(way, party, `${rest}`, sale.memo), location.href).href;
  return (
    <>
      {load.state === "failed" ? (
        // It may be paid already, so the code must not ask for a second payment.
        <Incomplete load={load} />
      ) : isPaid ? (
        <Paid way={way} transfer={{ ...last, amount: received }} />
      ) : (
        <div class="till-display">
          <strong>{format.amount(rest)}</strong>
          <p>{noteOf(sale.memo)}</p>
          <QrCode text={link} label={t("till.code")} />
          <p role="status">{t("till.waiting")}</p>
        </div>
      )}
      {last && rest.count !== 0n && (
        <Notice tone="warn" live="alert">
          {t("till.differs", { received: format.amount(received), asked: format.amount(asked) })}
        </Notice>
      )}
      <div class="buttons">
        <button type="button" class={isPaid ? "primary" : undefined} onClick={onClose}>
          {t(isPaid ? "till.next" : "shell.cancel")}
        </button>
      </div>
    </>
  );
}

export function Sale({ way }: { way: Way }) {
  const draft = useDraft<{ sale: Open }>(["till", idOf(way)]);
  const { sale } = draft.edits;
  return (
    <Card>
      {sale ? (
        <OpenSale way={way} sale={sale} onClose={() => discardVersion(draft.id)} />
      ) : (
        <NewSale way={way} onOpen={(opened) => draft.edit({ sale: opened })} />
      )}
    </Card>
  );
}
