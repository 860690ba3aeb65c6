/** Recoveries against the visitor or somebody she represents, and objecting to one. */
import type { Amount } from "concordat";
import { titleOf } from "../forms/labels";
import * as format from "../shell/format";
import { Card, Facts } from "../shell/layout";
import { t } from "../shell/words";
import { rows } from "./books";
import { RECOVERY } from "./contracts";
import { Doing, Go, type Screen, StatusBadge } from "./parts";

interface Recovery {
  ref: string;
  debtor: string;
  amount: Amount;
  status: "proposed" | "decided" | "dropped";
  object_until?: string;
  objection?: "open" | "upheld" | "revised";
}

export async function recoveriesOf(debtors: string[]): Promise<Recovery[]> {
  if (RECOVERY === "") return [];
  const all = await rows<Recovery>(RECOVERY, "recovery");
  return all.filter(({ debtor, status }) => debtors.includes(debtor) && status === "decided");
}

export function RecoveryCard(props: { recovery: Recovery; today: string; mayAct: boolean }) {
  const { ref, debtor, amount, objection, object_until: until } = props.recovery;
  return (
    <Card title={t("care.recovery", { ref, debtor })}>
      <Facts items={[[t("arg.amount"), format.amount(amount)]]} />
      {objection && <StatusBadge status={objection === "open" ? "objected" : objection} />}
      {!objection && until && (
        <>
          <p>
            {t(until >= props.today ? "care.can.object" : "care.can.object_late", {
              day: format.day(until),
            })}
          </p>
          {props.mayAct && (
            <Go to={["contest", ref]} text={titleOf({ contract: RECOVERY, event: "object" })} />
          )}
        </>
      )}
    </Card>
  );
}

export function Contest({ path: [ref = ""] }: Screen) {
  const ask = async () => ({ fixed: { ref }, without: ["received"] });
  return <Doing contract={RECOVERY} event="object" lead="care.recovery.lead" back={[]} ask={ask} />;
}
