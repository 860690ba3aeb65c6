/** What a voter should know about a proposed version (cli/governance/version_review.h). */
import * as format from "../shell/format";
import { Notice } from "../shell/layout";
import { t } from "../shell/words";
import { titleOf } from "../values/labels";
import { headingOf, type Motion } from "./motion";

interface TimerGroup {
  reason: "earlier" | "later" | "no_event" | "arguments" | "dated" | "hidden";
  version: number;
  date: string;
  count: number;
  events: string[];
}

interface Widening {
  readers: Record<string, string[]>;
  not_sensitive: string[];
}

interface Restoration {
  rules_of: number;
  same_policy: boolean;
  adapted: string;
  widening: Widening | null;
}

interface KeptRoles {
  party: string;
  successor: string;
  contract: string;
  roles: string[];
}

export interface Review {
  kept_roles?: KeptRoles[];
  shadowed?: { by: number; effective: string };
  /** Missing if none is affected, or if the user may not list timers. */
  timers?: { complete: boolean; groups: TimerGroup[] };
  restores?: Restoration[];
  /** Only if the read policy lifts a restriction. */
  opens?: Widening;
  stale_terms?: { version: number; event: string; term: string }[];
}

export function NewReaders({ widening }: { widening: Widening | null | undefined }) {
  const unmarked = widening?.not_sensitive ?? [];
  return (
    <>
      {Object.entries(widening?.readers ?? {}).map(([reader, data]) => (
        <Notice key={reader} tone="warn">
          {t("council.restores.readers", { reader, data: data.join(", ") })}
        </Notice>
      ))}
      {unmarked.length > 0 && (
        <Notice tone="warn">
          {t("council.restores.sensitive", { data: unmarked.join(", ") })}
        </Notice>
      )}
    </>
  );
}

function Restores({ restoration }: { restoration: Restoration }) {
  const { rules_of: version, same_policy, adapted, widening } = restoration;
  return (
    <>
      <p>
        {t(same_policy ? "council.restores" : "council.restores.rules", { version })}{" "}
        {adapted && t("council.restores.adapted", { what: adapted })}
      </p>
      <NewReaders widening={widening} />
    </>
  );
}

function Timers(props: { contract: string; group: TimerGroup; complete: boolean }) {
  const { contract, group, complete } = props;
  const { reason, version, date, count } = group;
  const events = group.events.map((event) => titleOf({ contract, event }));
  const counted = format.number(count) + (events.length > 0 ? ` (${events.join(", ")})` : "");
  const timers = complete ? counted : t("council.timers.at_least", { timers: counted });
  return (
    <Notice tone="warn">
      {t(`council.timers.${reason}`, { timers, version, day: format.day(date) })}
    </Notice>
  );
}

function Kept({ party, successor, contract, roles }: KeptRoles) {
  const setting = `parties: {${roles.map((role) => `${role}: ${successor}`).join(", ")}}`;
  return (
    <Notice tone="warn">
      {t("council.kept_roles", { party, successor, contract, roles: roles.join(", "), setting })}
    </Notice>
  );
}

export function VersionReview({
  review = {},
  motion,
}: {
  review: Review | undefined;
  motion: Motion;
}) {
  const { shadowed, restores = [], kept_roles = [], stale_terms = [] } = review;
  // Today's scheduled steps say nothing about a vote that is over.
  const timers = motion.proposal.endedHeight === 0n ? review.timers : undefined;
  const contract = headingOf(motion)?.contract ?? "";
  return (
    <>
      <NewReaders widening={review.opens} />
      {restores.map((one) => (
        <Restores key={one.rules_of} restoration={one} />
      ))}
      {kept_roles.map((one) => (
        <Kept key={one.party + one.contract} {...one} />
      ))}
      {shadowed && (
        <Notice tone="warn">
          {t("council.shadowed", { version: shadowed.by, day: format.day(shadowed.effective) })}
        </Notice>
      )}
      {stale_terms.map(({ version, event, term }) => (
        <Notice key={event + version} tone="warn">
          {t("council.stale_term", { event: titleOf({ contract, event }), term })}
        </Notice>
      ))}
      {timers?.groups.map((group) => (
        <Timers
          key={group.reason + group.version}
          contract={contract}
          group={group}
          complete={timers.complete}
        />
      ))}
      {timers?.complete === false && <Notice tone="warn">{t("council.timers.incomplete")}</Notice>}
    </>
  );
}
