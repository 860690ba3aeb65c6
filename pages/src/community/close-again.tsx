/** The billed periods that a change of the past concerns. */
import { periodText } from "../my/periods";
import { href } from "../shell/address";
import { Notice } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { t } from "../shell/words";
import { type Community, NEVER } from "./contract";
import { closedPeriods } from "./period";

/** A month of each period, by the period's name. `until` is the first day that is not concerned. */
export async function billedFrom(of: Community, since: string, until = NEVER) {
  const months = (await closedPeriods(of)).filter(
    ({ month }) => month >= since.slice(0, 7) && `${month}-01` < until,
  );
  return new Map(months.map(({ period, month }) => [period, month]));
}

/** `only` narrows them down, where the command knows which ones change. */
export function CloseAgain(props: {
  of: Community;
  since?: string;
  until?: string;
  only?: string[];
}) {
  const { of, since = "", until, only } = props;
  const load = useLoad(() => billedFrom(of, since, until), [of.name, since, until]);
  function show(billed: Map<string, string>) {
    const periods = [...billed].filter(([period]) => only?.includes(period) ?? true);
    if (periods.length === 0) return null;
    return (
      <Notice tone="warn" live="status">
        <p>{t("community.close_again")}</p>
        <ul class="community-periods">
          {periods.map(([period, month]) => (
            <li key={period}>
              <a href={href("community", of.name, "month", month)}>{periodText(period)}</a>
            </li>
          ))}
        </ul>
      </Notice>
    );
  }
  return <Loaded load={load}>{show}</Loaded>;
}
