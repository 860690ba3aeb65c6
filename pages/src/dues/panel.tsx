/** Shows dues: the next payment in a sentence, how to make it, and the later ones. */
import "./dues.css";
import * as format from "../shell/format";
import { Badge, Figure } from "../shell/layout";
import { dataAttributes } from "../shell/task";
import { t } from "../shell/words";
import { type Dues, inEuros, type Payment } from "./answer";
import { dataOf, figureOf, methodText, reasonText, sentenceOf, sumText } from "./texts";
import { TransferDetails } from "./transfer";

const attributesOf = (dues: Dues, payment: Payment | undefined) =>
  dataAttributes(dataOf(dues, payment));

/** It addresses nobody, so staff read it too. */
export function Schedule({ dues, from = 0 }: { dues: Dues; from?: number }) {
  const { payments, open_cents: open } = dues;
  const debtTotal = from === 0 ? "dues.total" : "dues.total.with_next";
  return (
    <ul class="dues-schedule">
      {payments.slice(from).map((one, at) => (
        <li key={at} {...attributesOf(dues, one)}>
          <div>
            {one.day ? `${format.day(one.day)} · ${methodText(one)}` : methodText(one)}{" "}
            {one.ordered && <Badge tone="info">{t("dues.badge.ordered")}</Badge>}
            {one.overdue && <Badge tone="bad">{t("dues.badge.overdue")}</Badge>}
            {one.reason && (from === 0 || one.reason !== payments[0]?.reason) && (
              <p class="hint">{reasonText(one)}</p>
            )}
          </div>
          <span class="figures">{sumText(one.cents)}</span>
        </li>
      ))}
      {payments.length > 1 && (
        <li>
          <b>{t(open < 0 ? "dues.total.credit" : debtTotal)}</b>
          <b class="figures">{sumText(open)}</b>
        </li>
      )}
    </ul>
  );
}

function HowToTransfer({ transfer, payments }: Dues) {
  const first = payments.find(({ method }) => method === "transfer");
  if (first === undefined) return null;
  if (transfer === undefined) return <p>{t("dues.no_iban")}</p>;
  return (
    <>
      <TransferDetails {...transfer} amount={inEuros(first.cents)} />
      <p class="hint">{t("dues.takes_days")}</p>
    </>
  );
}

/** For the party herself. `isBrief` leaves out the bank details. */
export function DuesPanel({ dues, isBrief }: { dues: Dues; isBrief?: boolean }) {
  const [next, ...later] = dues.payments;
  const { label, value, note } = figureOf(dues);
  const isPlan = later.some(({ method }) => method !== "carried");
  return (
    <div class="dues">
      <div {...attributesOf(dues, next)}>
        <Figure label={label} value={value} />
        <p class="dues-sentence">{note}</p>
      </div>
      {!isBrief && <HowToTransfer {...dues} />}
      {isPlan ? (
        <>
          <p class="dues-later">{t("dues.later")}</p>
          <Schedule dues={dues} from={1} />
        </>
      ) : (
        later.map((one, at) => (
          <p key={at} {...attributesOf(dues, one)}>
            {sentenceOf(dues, one)}
          </p>
        ))
      )}
    </div>
  );
}
