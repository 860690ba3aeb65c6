/** What councillors call the things that a proposal names. */
import type { Contract } from "concordat/proto/contracts";
import { phraseOf } from "../shell/presentation";
import { isWord, t } from "../shell/words";
import { firstLabel, readable } from "../values/labels";

/** Its title, and its name too if another contract has that title. `proposed`: that of a new one. */
export function serviceTitle(all: Contract[], name: string, proposed?: string): string {
  const title = all.findLast((one) => one.name === name)?.title || proposed;
  if (!title) return name;
  const shown = phraseOf(undefined, title);
  const isShared = all.some((one) => one.name !== name && phraseOf(undefined, one.title) === shown);
  return isShared ? `${shown} (${name})` : shown;
}

/** The same within a sentence. */
export const serviceName = (all: Contract[], name: string, proposed?: string): string =>
  t("council.term.word", { word: serviceTitle(all, name, proposed) });

/** A table or a family of accounts. */
export function placeName(contract: string, place: string): string {
  if (place === "*" || contract === "ledger") return t("council.place.all");
  const family = `council.family.${place}`;
  const keys = [`view.${place}`, `view.${place}s`, `tab.${place}s`, `terms.${place}`];
  return (
    firstLabel(contract, [`data.${place}`, ...keys]) ??
    (isWord(family) ? t(family) : readable(place))
  );
}
