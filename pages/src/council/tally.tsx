/** The state of a proposal, and who has voted how. */

import { Ballot, type Proposal, ProposalState } from "concordat/proto/proposals";
import { institutionName } from "../shell/institution-names";
import { Badge, type Tone } from "../shell/layout";
import { t, type Word } from "../shell/words";
import { named } from "./motion";

const STATES: Partial<Record<ProposalState, Tone>> = {
  [ProposalState.OPEN]: "info",
  [ProposalState.AGREED]: "good",
  [ProposalState.EXECUTED]: "good",
  [ProposalState.FAILED]: "bad",
  [ProposalState.REFUSED]: "bad",
};

const BALLOTS: Partial<Record<Ballot, [Word, Tone]>> = {
  [Ballot.YES]: ["council.yes", "good"],
  [Ballot.NO]: ["council.no", "bad"],
  [Ballot.ABSTAIN]: ["council.abstain", "info"],
};

export function State({ proposal: { state } }: { proposal: Proposal }) {
  const name = ProposalState[state]?.toLowerCase() ?? `${state}`;
  return <Badge tone={STATES[state] ?? "warn"}>{named("council.state", name)}</Badge>;
}

export function Tally({ proposal }: { proposal: Proposal }) {
  const none = proposal.state === ProposalState.OPEN ? "council.missing" : "council.silent";
  return (
    <dl class="tally">
      {proposal.votes.map(({ institution, ballot }) => {
        const [word, tone] = BALLOTS[ballot] ?? [none, "warn"];
        return (
          <div key={institution}>
            <dt>{institutionName(institution)}</dt>
            <dd>
              <Badge tone={tone}>{t(word)}</Badge>
              {institution === proposal.rule?.notCounted && (
                <div class="hint">{t("council.not_counted")}</div>
              )}
            </dd>
          </div>
        );
      })}
    </dl>
  );
}
