/** The two people of a card, as the card and its check show them. */
import type { ComponentChildren } from "preact";
import * as format from "../shell/format";
import { t } from "../shell/words";
import type { Identity, Pair } from "./formats";

export function Person({ name, birthdate }: Identity) {
  return (
    <span class="person">
      <strong translate={false}>
        <bdi>{name}</bdi>
      </strong>{" "}
      {birthdate && <span>{t("card.born", { day: format.day(birthdate) })}</span>}
    </span>
  );
}

export function factsOf({ representative, represented }: Pair): [string, ComponentChildren][] {
  return [
    [t("card.representative"), <Person key="agent" {...representative} />],
    [t("card.represented"), <Person key="holder" {...represented} />],
  ];
}
