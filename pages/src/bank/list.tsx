/** Bank jobs need the people list: the stored one, or else a file. */
import { stored } from "../directory/list";
import { PeopleField, peopleListOf, useList } from "../jobs/parts";
import { Card } from "../shell/layout";
import { useLoad } from "../shell/load";
import { t } from "../shell/words";
import type { Bank } from "./contract";

/** `field` asks for the file, unless a list is stored. */
export function usePeople(of: Bank) {
  const name = `${of.name} people`;
  const [people] = useList(name);
  const { state } = useLoad(() => peopleListOf(of.name), [of.name]);
  const field = state !== "loading" && !(people && stored.has(people)) && (
    <Card>
      {!people && <p>{t("community.bank.help")}</p>}
      <PeopleField name={name} />
    </Card>
  );
  return { people, field };
}
