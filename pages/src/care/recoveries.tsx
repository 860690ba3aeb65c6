/** Recoveries against the visitor or somebody she represents, and objecting to one. */
import type { Amount } from "concordat";
import * as format from "../shell/format";
import { Card, Facts } from "../shell/layout";
import { t } from "../shell/words";
import { choiceOf, titleOf } from "../values/labels";
import { scheme } from "./contracts";
import { Deadline, mayBeInTime } from "./deadline";
import { useNameOf } from "./names";
import { Doing, Go, type Screen, StatusBadge } from "./parts";
import { one, rows, type Standing } from "./rows";

export interface Recovery {
  ref: string;
  debtor: string;
  amount: Amount;
  why: string;
  status: "proposed" | "decided" | "dropped";
  object_until?: string;
  objection?: "open" | "upheld" | "revised";
}

export async function recoveriesOf(debtors: string[]): Promise<Recovery[]> {
  if (scheme().recovery === "") return [];
  const all = await rows<Recovery>(scheme().recovery, "recovery");
  return all.filter(({ debtor, status }) => debtors.includes(debtor) && status === "decided");
}

export function RecoveryCard(props: { recovery: Recovery; standing: Standing; mayAct: boolean }) {
  const { ref, debtor, amount, why, objection, object_until: until } = props.recovery;
  const nameOf = useNameOf();
  return (
    <Card title={t("care.recovery", { debtor: nameOf(debtor) })}>
      <Facts
        items={[
          [t("arg.amount"), format.amount(amount)],
          [t("arg.reason"), choiceOf(scheme().recovery, "why", why)],
        ]}
      />
      {objection && <StatusBadge status={objection === "open" ? "objected" : objection} />}
      {!objection && until && (
        <>
          <Deadline
            to="object"
            until={until}
            contract={scheme().recovery}
            standing={props.standing}
          />
          {props.mayAct && mayBeInTime(until, scheme().recovery, props.standing) && (
            <Go
              to={["contest", ref]}
              text={titleOf({ contract: scheme().recovery, event: "object" })}
            />
          )}
        </>
      )}
    </Card>
  );
}

export function Contest({ standing, path: [ref = ""] }: Screen) {
  async function ask() {
    const recovery = await one<Recovery>(scheme().recovery, "recovery", [ref]);
    const above = <RecoveryCard recovery={recovery} standing={standing} mayAct={false} />;
    return { above, fixed: { ref }, hidden: ["ref"], without: ["received"] };
  }
  return (
    <Doing
      contract={scheme().recovery}
      event="object"
      lead="care.recovery.lead"
      back={[]}
      ask={ask}
    />
  );
}
