/** In a bank preview: each order's account, and why somebody is left out. */
import { groupedIban, Iban } from "../directory/iban";
import { Message, withName } from "../jobs/parts";
import * as format from "../shell/format";
import { Badge } from "../shell/layout";
import { isWord, t } from "../shell/words";

export interface Payee {
  iban?: string;
  previous_iban?: string;
  /** The list's, if the issued file has another. */
  current_iban?: string;
  shared_with?: string[];
}

export interface Obstacle {
  who: string;
  cause?: string;
  why: string;
  payable?: string;
  return_code?: string;
}

export function PayeeAccount({ iban = "", previous_iban, current_iban, shared_with }: Payee) {
  const warnings = [
    previous_iban && t("bank.previous", { iban: groupedIban(previous_iban) }),
    current_iban && t("bank.current", { iban: groupedIban(current_iban) }),
    shared_with && t("bank.shared", { names: format.list(shared_with.map(withName)) }),
  ];
  return (
    <div>
      <Iban value={iban} />
      {warnings.filter(Boolean).map((text) => (
        <div key={text}>
          <Badge tone="warn">{t("bank.check")}</Badge> {text}
        </div>
      ))}
    </div>
  );
}

export function Reason({ cause, why, payable, return_code = "" }: Obstacle) {
  const word = `bank.cause.${cause}`;
  if (!isWord(word)) return <Message line={{ text: why }} />;
  return (
    <span>
      {t(word, { code: return_code })} {payable && t("bank.payable", { day: format.day(payable) })}
    </span>
  );
}
