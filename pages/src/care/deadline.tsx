/** Says until when a remedy is open. */
import * as format from "../shell/format";
import { t } from "../shell/words";
import { addDays } from "../values/days";
import type { Standing } from "./rows";

/** Public holidays move a term's end, as from Good Friday to Tuesday. The page does not read them. */
const HOLIDAYS_MAX = 4;

/** False once the contract is sure to refuse an objection as too late. */
export const mayBeInTime = (until: string, contract: string, standing: Standing): boolean =>
  addDays(until, HOLIDAYS_MAX) >= (standing.openFrom[contract] ?? standing.today);

export function Deadline(props: {
  to: "object" | "again";
  until: string;
  contract: string;
  standing: Standing;
}) {
  const { to, until, contract, standing } = props;
  const late =
    until >= (standing.openFrom[contract] ?? standing.today)
      ? "pause.deadline"
      : (`care.can.${to}_late` as const);
  return <p>{t(until >= standing.today ? `care.can.${to}` : late, { day: format.day(until) })}</p>;
}
