/** What is being voted on, and what was decided. */

import { href } from "../shell/address";
import * as format from "../shell/format";
import { institutionName } from "../shell/institution-names";
import { Card, Notice, Page, Tabs } from "../shell/layout";
import { Incomplete, Loaded, useLoad } from "../shell/load";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { dateOf } from "../values/days";
import { askMotions, type Motion, standingOf } from "./motion";
import { serviceName } from "./names";
import { settingChangeOf } from "./sentences";
import { State, Tally } from "./tally";
import { useTitle } from "./title";
import { pendingVersions } from "./versions";

/** Each title that names a change costs a job, and the list of decisions only grows. */
const TITLED_MAX = 10;

/** Of those to come the most urgent first, of the others the latest. */
async function ask(ended: boolean): Promise<Motion[]> {
  const rank = ({ proposal }: Motion) => (ended ? -proposal.endedNs : proposal.closesNs);
  return (await askMotions({ ended }))
    .filter(({ proposal }) => proposal.endedHeight > 0n === ended)
    .sort((a, b) => Number(rank(a) - rank(b)));
}

function Summary({ motion, namesChange }: { motion: Motion; namesChange: boolean }) {
  const title = useTitle(motion, namesChange);
  const { proposal } = motion;
  const { number, note } = proposal;
  const institution = institutionName(proposal.institution);
  const setting = settingChangeOf(motion);
  return (
    <Card>
      <p class="hint">
        <State proposal={proposal} /> {t("council.of", { number, institution })}
      </p>
      <h2 class="deed">
        <a href={href("council", number)}>{title}</a>
      </h2>
      {setting && <p>{setting}</p>}
      {note && <blockquote class="note">{note}</blockquote>}
      <p>{standingOf(proposal)}</p>
      <Tally proposal={proposal} />
    </Card>
  );
}

async function askOutdated(): Promise<string[]> {
  const [all, { today }] = await Promise.all([
    visit().contracts(),
    visit().ledger.schema("ledger"),
  ]);
  return [...new Set(all.map(({ name }) => name))].flatMap((contract) =>
    pendingVersions(all, contract, today)
      .filter(({ outdated }) => outdated)
      .map(({ day }) =>
        t("council.pending.outdated", {
          contract: serviceName(all, contract),
          day: format.day(dateOf(day)),
        }),
      ),
  );
}

function OutdatedVersions() {
  const load = useLoad(askOutdated, []);
  return (
    <>
      <Incomplete load={load} />
      {load.value?.map((text) => (
        <Notice key={text} tone="warn">
          {text}
        </Notice>
      ))}
    </>
  );
}

export function Overview({ ended }: { ended: boolean }) {
  const load = useLoad(() => ask(ended), [ended]);
  const tabs = [
    { href: href("council"), label: t("council.open"), current: !ended },
    { href: href("council", "decided"), label: t("council.decided"), current: ended },
  ];
  const propose = !visit().signer && (
    <a class="button primary" href={href("council", "propose")}>
      {t("council.propose")}
    </a>
  );
  return (
    <Page title={t("council.title")} lead={t("council.lead")} actions={propose}>
      <Tabs tabs={tabs} />
      {!visit().signer && <OutdatedVersions />}
      <Loaded load={load}>
        {(motions) =>
          motions.length === 0 ? (
            <Card>{t(ended ? "council.decided.none" : "council.open.none")}</Card>
          ) : (
            <div class="motions">
              {motions.map((motion, at) => (
                <Summary
                  key={`${motion.proposal.number}`}
                  motion={motion}
                  namesChange={at < TITLED_MAX}
                />
              ))}
            </div>
          )
        }
      </Loaded>
    </Page>
  );
}
