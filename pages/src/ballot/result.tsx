/** The public result: a bar for each option, and the archive for a recount. */
import { Action, save } from "../shell/controls";
import * as format from "../shell/format";
import { Badge, Card, Figure } from "../shell/layout";
import { t } from "../shell/words";
import { type Election, fetchArchive, money, nameOf, type Option } from "./election";

const allVotes = ({ votes = 0, paper = 0 }: Option) => votes + paper;

function Outcome({ election, option }: { election: Election; option: Option }) {
  if (option.tied) {
    return <Badge tone="warn">{t(option.wins ? "ballot.tie.for" : "ballot.tie.against")}</Badge>;
  }
  if (!option.wins) return null;
  return <Badge tone="good">{t(election.currency ? "ballot.funded" : "ballot.elected")}</Badge>;
}

function Bar({ option, longest }: { option: Option; longest: number }) {
  const { votes = 0, paper = 0, wins } = option;
  const share = (count: number) => `${(100 * count) / longest}%`;
  return (
    <svg class={wins ? "ballot-bar ballot-wins" : "ballot-bar"} aria-hidden="true">
      <rect width={share(votes)} height="100%" rx="3" />
      <rect class="ballot-paper" x={share(votes)} width={share(paper)} height="100%" rx="3" />
    </svg>
  );
}

function Bars({ election }: { election: Election }) {
  const ranked = [...election.options].sort((a, b) => allVotes(b) - allVotes(a));
  const longest = Math.max(1, ...ranked.map(allVotes));
  const sources = ({ votes = 0, paper = 0 }: Option) =>
    t("ballot.sources", { online: format.number(votes), paper: format.number(paper) });
  return (
    <ol class="ballot-list">
      {ranked.map((option) => (
        <li key={option.no}>
          <strong>{nameOf(option)}</strong> <Outcome election={election} option={option} />
          <Bar option={option} longest={longest} />
          {t("ballot.votes", { count: allVotes(option) })}
          {election.paper !== undefined && ` (${sources(option)})`}
          {election.currency && ` · ${money(election, option.cost)}`}
        </li>
      ))}
    </ol>
  );
}

function Paper({ election: { paper_counts = [] } }: { election: Election }) {
  return (
    <Card title={t("ballot.paper")}>
      <p>{t("ballot.paper.help")}</p>
      {paper_counts.slice(1).map(({ no, day, reason }) => (
        <p key={no}>{t("ballot.paper.corrected", { day: format.day(day), reason })}</p>
      ))}
    </Card>
  );
}

export function Result({ election }: { election: Election }) {
  const { options, currency, counted = 0, min_votes, paper } = election;
  const spent = options.reduce((sum, { wins, cost }) => sum + (wins ? cost : 0), 0);
  const download = async () => save(`${election.id}.bel`, await fetchArchive(election));
  return (
    <>
      <Card title={t("ballot.result")}>
        <div class="grid">
          <Figure
            label={t(paper === undefined ? "ballot.turnout" : "ballot.turnout.online")}
            value={format.number(counted)}
            note={t("ballot.of", { total: format.number(election.voters) })}
          />
          {paper !== undefined && <Figure label={t("ballot.paper")} value={format.number(paper)} />}
          {currency && (
            <Figure
              label={t("ballot.allocated")}
              value={money(election, spent)}
              note={t("ballot.of", { total: money(election, election.budget) })}
            />
          )}
        </div>
        <Bars election={election} />
        <p class="hint">
          {currency && t(`ballot.rule.${election.rule}`)} {t("ballot.rule.tie")}{" "}
          {min_votes > 1 && t("ballot.rule.minimum", { count: min_votes })}
        </p>
      </Card>
      {paper !== undefined && <Paper election={election} />}
      <Card title={t("ballot.archive")}>
        <p>{t("ballot.archive.help")}</p>
        <p>
          SHA-256 <code class="ballot-hash">{election.archive}</code>
        </p>
        <Action label={t("ballot.archive.save")} run={download} />
      </Card>
    </>
  );
}
