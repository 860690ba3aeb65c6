/** One proposal: what it asks for, what follows from it, and the vote. */
import { NotFound } from "concordat";
import { useState } from "preact/hooks";
import { href } from "../shell/address";
import { institutionName } from "../shell/institution-names";
import { Card, Page } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { visit } from "../shell/visit";
import { t, UserError } from "../shell/words";
import { Changes } from "./changes";
import { askMotions, headingOf, isOpen, type Motion, moment, standingOf } from "./motion";
import { Rule } from "./rule";
import { consequenceOf, settingChangeOf } from "./sentences";
import { State, Tally } from "./tally";
import { useTitle } from "./title";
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

function Standing({ motion }: { motion: Motion }) {
  const title = useTitle(motion);
  const { proposal } = motion;
  const { openedNs, note, clause, why } = proposal;
  const institution = institutionName(proposal.institution);
  const setting = settingChangeOf(motion);
  const consequence = consequenceOf(motion);
  return (
    <>
      <Card>
        <p class="hint">
          <State proposal={proposal} /> {t("council.by", { institution, time: moment(openedNs) })}
        </p>
        <h2 class="deed">{title}</h2>
        {setting && <p class="setting-change">{setting}</p>}
        {consequence && <p>{consequence}</p>}
        {note && <blockquote class="note">{note}</blockquote>}
      </Card>
      {!setting && <Changes motion={motion} />}
      <Card>
        <p>{standingOf(proposal)}</p>
        <Rule proposal={proposal} />
        {why && (
          <details>
            <summary>{t("council.why.technical")}</summary>
            <code>{`${clause}: ${why}`}</code>
          </details>
        )}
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
              <Trial proposal={motion.proposal} contract={headingOf(motion)?.contract ?? ""} />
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
