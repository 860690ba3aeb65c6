/** The public result: a bar for each option, and the archive for a recount. */
import { Action, save } from "../shell/controls";
import * as format from "../shell/format";
import { Badge, Card, Figure } from "../shell/layout";
import { t } from "../shell/words";
import { type Election, fetchArchive, money } from "./election";

function Bars({ election }: { election: Election }) {
  const ranked = [...election.options].sort((a, b) => (b.votes ?? 0) - (a.votes ?? 0));
  const longest = ranked[0]?.votes || 1;
  return (
    <ol class="ballot-list">
      {ranked.map(({ no, name, cost, votes = 0, wins }) => (
        <li key={no}>
          <strong>{name}</strong>{" "}
          {wins && (
            <Badge tone="good">{t(election.currency ? "ballot.funded" : "ballot.elected")}</Badge>
          )}
          <svg class="ballot-bar" aria-hidden="true">
            <rect
              class={wins ? "ballot-wins" : undefined}
              width={`${(100 * votes) / longest}%`}
              height="100%"
              rx="3"
            />
          </svg>
          {t("ballot.votes", { count: votes })}
          {election.currency && ` · ${money(election, cost)}`}
        </li>
      ))}
    </ol>
  );
}

export function Result({ election }: { election: Election }) {
  const { options, currency, counted = 0, min_votes } = election;
  const spent = options.reduce((sum, { wins, cost }) => sum + (wins ? cost : 0), 0);
  const download = async () => save(`${election.id}.bel`, await fetchArchive(election));
  return (
    <>
      <Card title={t("ballot.result")}>
        <div class="grid">
          <Figure
            label={t("ballot.turnout")}
            value={format.number(counted)}
            note={t("ballot.of", { total: format.number(election.voters) })}
          />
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
