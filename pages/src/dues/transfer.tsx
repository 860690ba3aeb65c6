/** The details of a bank transfer, and the QR code that banking apps read (EPC069-12). */

import "./dues.css";
import type { Amount } from "concordat";
import { QrCode } from "../qr/qr-code";
import { Copy } from "../shell/controls";
import * as format from "../shell/format";
import { Facts } from "../shell/layout";
import { t } from "../shell/words";

export interface Transfer {
  name: string;
  iban: string;
  amount: Amount;
  reference: string;
}

const compact = (text: string) => text.replace(/\s/g, "").toUpperCase();
const line = (text: string, most: number) => [...text.replace(/\s+/g, " ")].slice(0, most).join("");

const inFours = (text: string) => compact(text).replace(/.{4}(?=.)/g, "$& ");
const isStructured = (reference: string) => /^RF\d\d[A-Z0-9]{1,21}$/.test(compact(reference));

function payloadOf({ name, iban, amount, reference }: Transfer): string {
  const remittance = isStructured(reference) ? [compact(reference)] : ["", line(reference, 140)];
  const euros = `EUR${`${amount}`.split(" ")[0]}`;
  const payee = ["", line(name, 70), compact(iban)];
  return ["BCD", "002", "1", "SCT", ...payee, euros, "", ...remittance].join("\n").trimEnd();
}

export function TransferDetails(transfer: Transfer) {
  const { name, iban, amount, reference } = transfer;
  const hasCode = name !== "" && amount.unit === "EUR" && amount.decimals <= 2;
  return (
    <div class="dues-transfer">
      <div>
        <Facts
          items={[
            [t("cases.payee"), name],
            ["IBAN", inFours(iban)],
            [t("arg.amount"), format.amount(amount)],
            [t("arg.ref"), isStructured(reference) ? inFours(reference) : reference],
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
