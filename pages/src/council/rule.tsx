/** How a proposal is decided. The node states that; the page never works it out. */
import { type Proposal, Proposals } from "concordat/proto/proposals";
import { useLoad } from "../shell/load";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { isOpen } from "./motion";
import { ruleSentences } from "./sentences";

function Sentences({ all }: { all: string[] }) {
  if (all.length === 0) return null;
  return (
    <ul class="voting-rule">
      {all.map((sentence) => (
        <li key={sentence}>{sentence}</li>
      ))}
    </ul>
  );
}

export function Rule({ proposal }: { proposal: Proposal }) {
  if (!isOpen(proposal)) return null;
  const stated = ruleSentences(proposal.rule, proposal.waiting);
  return <Sentences all={stated.length > 0 ? stated : [t("council.rule.unstated")]} />;
}

/** Of a contract that is yet to be proposed. An older node or gateway gives no answer. */
export function DeploymentRule() {
  const ask = () => visit().ledger.call(Proposals.method.list, { draftAction: "contract_deploy" });
  return <Sentences all={ruleSentences(useLoad(ask, []).value?.draftRule)} />;
}
