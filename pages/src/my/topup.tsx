/** The association's bank account, as the institutions have voted it. */

import { Card, Facts } from "../shell/layout";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import type { Way } from "./payment";

export function TopUp({ way: { schema, unit } }: { way: Way }) {
  const { today } = schema;
  function term(name: string): string {
    const values = schema.terms.find((one) => one.name === name)?.values ?? [];
    const begun = values.filter(({ fromOpt }) => (fromOpt.value ?? today) <= today);
    return JSON.parse(begun.at(-1)?.json ?? '""');
  }
  if (!term("iban")) return null;
  return (
    <Card title={`${t("till.top_up")} (${unit})`}>
      <p>{t("till.top_up.help")}</p>
      <Facts
        items={[
          [t("till.top_up.to"), term("account_holder")],
          [
            "IBAN",
            term("iban")
              .replace(/\s/g, "")
              .replace(/.{4}(?=.)/g, "$& "),
          ],
          [t("till.top_up.reference"), visit().party],
        ]}
      />
    </Card>
  );
}
