/** The details of a bank transfer, and the QR code that banking apps read (EPC069-12). */

import { QrCode } from "../qr/qr-code";
import { Copy } from "../shell/controls";
import * as format from "../shell/format";
import { Facts } from "../shell/layout";
import { t } from "../shell/words";
import type { Transfer } from "../view/content";

const compact = (text: string) => text.replace(/\s/g, "").toUpperCase();
const line = (text: string, most: number) => [...text.replace(/\s+/g, " ")].slice(0, most).join("");

function payloadOf({ name, iban, amount, reference }: Transfer): string {
  const isStructured = /^RF\d\d[A-Z0-9]{1,21}$/.test(compact(reference));
  const remittance = isStructured ? [compact(reference)] : ["", line(reference, 140)];
  const euros = `EUR${`${amount}`.split(" ")[0]}`;
  const payee = ["", line(name, 70), compact(iban)];
  return ["BCD", "002", "1", "SCT", ...payee, euros, "", ...remittance].join("\n").trimEnd();
}

export function Payment(transfer: Transfer) {
  const { name, iban, amount, reference } = transfer;
  const hasCode = name !== "" && amount.unit === "EUR" && amount.decimals <= 2;
  return (
    <div class="cases-payment">
      <div>
        <Facts
          items={[
            [t("cases.payee"), name],
            ["IBAN", compact(iban).replace(/.{4}(?=.)/g, "$& ")],
            [t("arg.amount"), format.amount(amount)],
            [t("arg.ref"), reference],
          ]}
        />
        <div class="buttons">
          <Copy kind="primary" text={compact(iban)} label={t("cases.copy.iban")} />
          {reference && <Copy text={reference} label={t("cases.copy.reference")} />}
        </div>
      </div>
      {hasCode && <QrCode text={payloadOf(transfer)} label={t("cases.scan")} />}
    </div>
  );
}
