/** How a proposal is decided. The node states that; the page never works it out. */
import { type Proposal, Proposals } from "concordat/proto/proposals";
import { useLoad } from "../shell/load";
import { visit } from "../shell/visit";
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
  return <Sentences all={ruleSentences(proposal.rule, proposal.waiting)} />;
}

/** Of a contract that is yet to be proposed. */
export function DeploymentRule() {
  const ask = () => visit().ledger.call(Proposals.method.list, { draftAction: "contract_deploy" });
  return <Sentences all={ruleSentences(useLoad(ask, []).value?.draftRule)} />;
}
