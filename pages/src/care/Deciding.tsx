/** For officers: what waits, proposing, and confirming another's proposal. */
import type { Values } from "../forms/draft";
import { href } from "../shell/area";
import * as format from "../shell/format";
import { Badge, Card, Notice, Table } from "../shell/layout";
import { visit } from "../shell/visit";
import { t, UserError } from "../shell/words";
import { asReviewer, type Claim, isOpen, numbersOf, type Standing, takes, waiting } from "./books";
import { Grounds } from "./Corrected";
import { OpenReports } from "./Correcting";
import { CARE, OFFICE } from "./contracts";
import { hoursCodec, period } from "./durations";
import { type Case, caseOf, Decided } from "./Letter";
import { useNameOf } from "./names";
import { Asked, Doing, Go, type Screen, StatusBadge } from "./parts";

function openClaims(): Promise<Claim[]> {
  return asReviewer(async (ledger) => {
    const open: Claim[] = [];
    for await (const claim of ledger.rows<Claim>(CARE, "claim"))
      if (isOpen(claim)) open.push(claim);
    return open.sort((a, b) => a.decided.localeCompare(b.decided));
  });
}

function Next({ standing, claim }: { standing: Standing; claim: Claim }) {
  const { id, first, first_of } = claim;
  if (claim.by.includes(visit().party)) return <>{t("care.decide.others")}</>;
  const second = first !== undefined && first_of !== standing.officerOf;
  const text = second ? "care.confirm" : first ? "care.propose.other" : "care.propose";
  return <a href={href("care", second ? "confirm" : "propose", id)}>{t(text)}</a>;
}

/** For an officer who reads by a grant, which the case view does not use. */
export function Waiting({ standing }: Screen) {
  const stands = (claim: Claim) => (
    <span>
      <StatusBadge status={claim.status} />{" "}
      {claim.overdue && <Badge tone="bad">{t("care.overdue")}</Badge>}{" "}
      {claim.first && <Badge tone="warn">{t("care.decide.second")}</Badge>}
    </span>
  );
  return (
    <Card title={t("care.decide.waits")}>
      <Asked ask={openClaims}>
        {(claims) =>
          claims.length === 0 ? (
            <p>{t("care.decide.none")}</p>
          ) : (
            <Table
              caption={t("care.decide.waits")}
              rows={claims}
              columns={[
                { head: t("care.claim"), cell: ({ id }) => id },
                { head: t("care.period"), cell: ({ from, before }) => period(from, before) },
                { head: t("care.stands"), cell: stands },
                {
                  head: t("care.budget.held"),
                  cell: (it) => format.amount(waiting(it)),
                  figures: true,
                },
                { head: t("care.next"), cell: (it) => <Next standing={standing} claim={it} /> },
              ]}
            />
          )
        }
      </Asked>
      {standing.corrects && <OpenReports />}
    </Card>
  );
}

async function reviewed(id: string): Promise<Case> {
  const found = await asReviewer((ledger) => caseOf(id, ledger));
  if (found === undefined) throw new UserError(t("care.unknown"));
  return found;
}

function File({ found, mayDiffer }: { found: Case; mayDiffer?: boolean }) {
  const { id, first, pay } = found.claim;
  const nameOf = useNameOf();
  return (
    <Card>
      <Decided {...found} />
      {first && pay && isOpen(found.claim) && (
        <Notice tone="info">
          <p>{t("care.proposed", { officer: nameOf(first), amount: format.amount(pay) })}</p>
          {found.note && <Grounds label={t("care.grounds.officer")} text={found.note} />}
          {mayDiffer && <Go to={["propose", id]} text={t("care.propose.other")} />}
        </Notice>
      )}
    </Card>
  );
}

export function Propose({ path: [id = ""] }: Screen) {
  async function ask() {
    const found = await reviewed(id);
    const held = found.lines.filter(({ state }) => state === "held");
    const days = held.map(({ day }) => ({
      value: day,
      label: format.day(day, { day: "numeric", month: "short" }),
    }));
    function withReason(args: Values): Values {
      const total = (all: { minutes: bigint }[]) => all.reduce((sum, it) => sum + it.minutes, 0n);
      if (args.grounds || total(args.allow as { minutes: bigint }[]) >= total(held)) return args;
      throw new UserError(t("care.propose.reason"));
    }
    const hasGrounds = await takes("propose", "grounds", found.claim.from);
    return {
      above: <File found={found} />,
      legalDate: found.claim.from,
      complete: hasGrounds ? withReason : undefined,
      fixed: { id, allow: held.length === 0 ? [] : undefined },
      hidden: ["id"],
      given: { allow: held.map(({ day, minutes }) => ({ day, minutes })) },
      options: { "allow.day": days },
      codecs: { "allow.minutes": hoursCodec() },
    };
  }
  return (
    <Doing contract={CARE} event="propose" lead="care.propose.lead" back={["decide"]} ask={ask} />
  );
}

export function Confirm({ path: [id = ""] }: Screen) {
  async function ask() {
    const found = await reviewed(id);
    const { from, pay } = found.claim;
    if (pay === undefined) throw new UserError(t("care.confirm.nothing"));
    return {
      above: <File found={found} mayDiffer />,
      legalDate: from,
      fixed: { id, pay },
      hidden: ["id"],
    };
  }
  return (
    <Doing contract={CARE} event="confirm" lead="care.confirm.lead" back={["decide"]} ask={ask} />
  );
}

export function Excuse({ path: [id = ""] }: Screen) {
  async function ask() {
    const found = await reviewed(id);
    const fixed = { agreement: found.claim.agreement, no: numbersOf(id).no };
    return { above: <File found={found} />, fixed, hidden: ["agreement", "no"] };
  }
  return <Doing contract={OFFICE} event="excuse_delay" back={["decide"]} ask={ask} />;
}
