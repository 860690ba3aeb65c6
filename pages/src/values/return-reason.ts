/** Why a bank has rejected or returned an order, in an office's words. */
import { isWord, t } from "../shell/words";

/** `code` is an ISO 20022 reason, such as AC04. */
export function reasonOf(code = "MS03"): string {
  const word = `bank.reason.${code.startsWith("SL") ? "SL01" : code}`;
  return isWord(word) ? t(word) : t("bank.reason.other", { code });
}
