/** A proposal's title. That of a new version names what `contract show --text` finds changed. */
import * as format from "../shell/format";
import { useLoad } from "../shell/load";
import { language, t } from "../shell/words";
import { headingOf, type Motion } from "./motion";
import { askReading, type Reading } from "./reading";
import { deedOf } from "./sentences";

const NAMED_MAX = 3;

/** Undefined if no changed part has a name. It never passes a part off as the whole. */
export function changeText({ items, other_parts }: NonNullable<Reading["changes"]>) {
  const [first] = items;
  if (first === undefined) return undefined;
  const { section, label, before, after } = first;
  const isOneValue = items.length === 1 && other_parts === 0 && section === "settings";
  if (isOneValue && before && after) return t("council.title.value", { label, before, after });
  const labels = [...new Set(items.map((one) => one.label))];
  const hasMore = labels.length > NAMED_MAX || other_parts > 0;
  const named = [...labels.slice(0, NAMED_MAX), ...(hasMore ? [t("council.title.more")] : [])];
  return t("council.title.parts", { parts: format.list(named) });
}

/** Naming a change runs a job. Without `namesChange`, or its answer, the title is the general one. */
export function useTitle(motion: Motion, namesChange = true): string {
  const asks = namesChange && Boolean(headingOf(motion)?.replaces);
  const { value: changes } = useLoad(
    async () => (asks ? (await askReading(motion)).changes : null),
    [motion.proposal.number, asks, language()],
  );
  const change = changes && changeText(changes);
  return change ? t("council.title.change", { ...motion.names, change }) : deedOf(motion);
}
