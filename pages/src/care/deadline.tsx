/** Says until when a remedy is open. */
import * as format from "../shell/format";
import { t } from "../shell/words";
import type { Standing } from "./rows";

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
