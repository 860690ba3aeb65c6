/** One proposal: what it asks for, what follows from it, and the vote. */
import { NotFound } from "concordat";
import { Ballot, type Proposal } from "concordat/proto/proposals";
import { useState } from "preact/hooks";
import { href } from "../shell/address";
import { Card, Page } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { visit } from "../shell/visit";
import { t, UserError } from "../shell/words";
import { Changes } from "./changes";
import {
  askMotions,
  consequenceOf,
  deedOf,
  headingOf,
  isOpen,
  type Motion,
  moment,
  standingOf,
  voters,
} from "./motion";
import { State, Tally } from "./tally";
import { Trial } from "./trial";
import { type Cast, Counted, VoteForm } from "./vote";

async function ask(number: bigint): Promise<Motion> {
  const [motion] = await askMotions({ number }).catch((error) => {
    if (error instanceof NotFound) return [];
    throw error;
  });
  if (motion?.proposal.number === number) return motion;
  throw new UserError(t("council.none", { number }));
}

/** What becomes of an open one when enough agree. */
function outlookOf(proposal: Proposal): string {
  if (proposal.fromNs > 0n) return t("council.when.from", { time: moment(proposal.fromNs) });
  if (proposal.action === "keys_restore") return t("council.when.restore");
  if (proposal.action === "prune") return t("council.when.prune");
  if (proposal.waiting) return "";
  const enough = voters(proposal, Ballot.YES).length >= proposal.needed;
  return t(enough ? "council.when.concerned" : "council.when.at_once");
}

function Standing({ motion }: { motion: Motion }) {
  const { proposal } = motion;
  const { institution, openedNs, note } = proposal;
  const consequence = consequenceOf(motion);
  return (
    <>
      <Card>
        <p class="hint">
          <State proposal={proposal} /> {t("council.by", { institution, time: moment(openedNs) })}
        </p>
        <h2 class="deed">{deedOf(motion)}</h2>
        {consequence && <p>{consequence}</p>}
        {note && <blockquote class="note">{note}</blockquote>}
      </Card>
      <Changes motion={motion} />
      <Card>
        <p>
          {standingOf(proposal)} {isOpen(proposal) && outlookOf(proposal)}
        </p>
        <Tally proposal={proposal} />
      </Card>
    </>
  );
}

export function ProposalPage({ number }: { number: bigint }) {
  const load = useLoad(() => ask(number), [number]);
  const [cast, setCast] = useState<Cast>();
  const staff = visit().signer === undefined;
  function counted(vote: Cast): void {
    setCast(vote);
    load.again();
  }
  return (
    <Page title={t("council.proposal", { number })}>
      <p>
        <a href={href("council")}>{t("council.all")}</a>
      </p>
      {cast && <Counted cast={cast} />}
      <Loaded load={load}>
        {(motion) => (
          <>
            <Standing motion={motion} />
            {staff && motion.proposal.endedHeight === 0n && headingOf(motion)?.replaces && (
              <Trial proposal={motion.proposal} />
            )}
            {staff && isOpen(motion.proposal) && !cast && (
              <VoteForm motion={motion} onCast={counted} />
            )}
          </>
        )}
      </Loaded>
    </Page>
  );
}
