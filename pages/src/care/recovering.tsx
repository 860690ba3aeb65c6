/** For officers: asking back what a correction has found overpaid. */
import type { Amount } from "concordat";
import * as format from "../shell/format";
import { Card, Facts } from "../shell/layout";
import { t, UserError } from "../shell/words";
import { scheme } from "./contracts";
import { period } from "./durations";
import { filerOf } from "./filers";
import { About, loadName } from "./names";
import { Asked, Doing, type Screen } from "./parts";
import type { Recovery } from "./recoveries";
import { type Claim, type PaperEntry, rows, rowsIfDeclared, sum } from "./rows";
import { newId } from "./sealing";

interface Overpayment {
  claim: Claim;
  holder: string;
  caregiver: string;
  amount: Amount;
  /** Those that are proposed or decided for this claim. */
  recoveries: Recovery[];
}

/** The officer who has entered a paper claim is not its filer. */
const debtorsOf = ({ caregiver, holder, claim }: Omit<Overpayment, "recoveries">) => [
  ...new Set([caregiver, holder, ...(claim.paper ? [] : [claim.actor])]),
];

async function overpaymentOf(id: string): Promise<Overpayment> {
  const [[row], [filed], [paper]] = await Promise.all([
    rows<Overpayment>(scheme().care, "overpaid", [id]),
    rows<Claim>(scheme().care, "claim", [id]),
    rowsIfDeclared<PaperEntry>(scheme().care, "paper", [id]),
  ]);
  if (!row || !filed || scheme().recovery === "") throw new UserError(t("care.unknown"));
  const claim = { ...filed, actor: await filerOf(filed), paper };
  const asked = await Promise.all(
    debtorsOf({ ...row, claim }).map((debtor) =>
      rows<{ ref: string; matter: string }>(scheme().recovery, "asked", [debtor]),
    ),
  );
  const refs = asked.flat().filter(({ matter }) => matter === id);
  const all = await Promise.all(
    refs.map(({ ref }) => rows<Recovery>(scheme().recovery, "recovery", [ref])),
  );
  const recoveries = all.flat().filter(({ status }) => status !== "dropped");
  return { ...row, claim, recoveries };
}

export function NextStep({ of }: { of: Overpayment }) {
  const asked = sum(of.recoveries.map(({ amount }) => amount));
  const left = of.amount.subtract(asked);
  const above = (
    <Card title={period(of.claim.from, of.claim.before)}>
      <About {...of} />
      <Facts
        items={[
          [t("care.recover.overpaid"), format.amount(of.amount)],
          [t("care.recover.asked"), format.amount(asked)],
        ]}
      />
    </Card>
  );
  const decided = of.recoveries.find(({ status }) => status === "decided");
  const lowered = left.count < 0n ? decided : undefined;
  async function ask() {
    if (lowered) return { above, fixed: { ref: lowered.ref }, hidden: ["ref"] };
    if (left.count === 0n) throw new UserError(t("care.recover.done"));
    if (left.count < 0n) throw new UserError(t("care.recover.excess"));
    const debtors = debtorsOf(of).map(async (value) => ({ value, label: await loadName(value) }));
    return {
      above,
      fixed: { ref: newId(), matter: of.claim.id },
      hidden: ["ref", "matter"],
      given: { debtor: of.caregiver, amount: left },
      options: { debtor: await Promise.all(debtors) },
    };
  }
  const event = lowered ? "follow_correction" : "propose";
  return <Doing contract={scheme().recovery} event={event} back={["decide"]} ask={ask} />;
}

export function Recover({ path: [id = ""] }: Screen) {
  return <Asked ask={() => overpaymentOf(id)}>{(of) => <NextStep of={of} />}</Asked>;
}
