/** The questions that several jobs of care ask. */
import { scheme } from "../care/contracts";
import type { Question } from "../jobs/questions";
import { t, UserError } from "../shell/words";
import { hintOf, labelOf } from "../values/labels";

const REASON_BYTES_MAX = 200;

type Flag =
  | "allow-overlaps"
  | "allow-after-death"
  | "replace"
  | "correct"
  | "remove-missing"
  | "correct-rates";

export function flag(option: Flag): Question {
  return { option, label: t(`care.ask.${option}`), ticked: "true" };
}

/** After a merger. The finding names the funders. */
export const funderQuestion = (): Question => ({ option: "funder", label: t("care.ask.funder") });

export function reasonQuestion(isRequired: boolean): Question {
  const where = { contract: scheme().care, event: "correct_claim" };
  function check(reason: string): void {
    if (isRequired && reason === "") throw new UserError(t("care.recalculate.reason"));
    if (new TextEncoder().encode(reason).length > REASON_BYTES_MAX) {
      throw new UserError(t("forms.text.long", { count: REASON_BYTES_MAX }));
    }
  }
  const [label, hint] = [labelOf(where, "grounds"), hintOf(where, "grounds")];
  return { option: "reason", label, hint, check };
}
