/** Bank jobs need the stored people list. */
import { MissingList, useStoredList } from "../jobs/parts";
import { Card } from "../shell/layout";
import { t } from "../shell/words";
import type { Bank } from "./contract";

/** `field` asks her to store a list, unless she has. */
export function usePeople(of: Bank) {
  const { state, value: hasList = false } = useStoredList(of.name);
  const field = state !== "loading" && !hasList && (
    <Card>
      <p>{t("community.bank.help")}</p>
      <MissingList contract={of.name} />
    </Card>
  );
  return { hasList, field };
}
