/** A holder's, a representative's and a caregiver's first screen. */
import type { Amount } from "concordat";
import { titleOf } from "../forms/labels";
import { href } from "../shell/area";
import * as format from "../shell/format";
import { Badge, Card, Facts, Figure, Table } from "../shell/layout";
import { visit } from "../shell/visit";
import { t, type Word } from "../shell/words";
import type { Agreement, Attestation, Award, Budget, Claim, Funds, Paper } from "./books";
import { fundsOf, one, rows, sum, waiting } from "./books";
import { CARE, DOCUMENTS, MANDATES } from "./contracts";
import { claimedBy, turnedAway } from "./filings";
import { period } from "./hours";
import { Asked, Go, type Screen, StatusBadge } from "./parts";
import { RecoveryCard, recoveriesOf } from "./Recoveries";

interface Paid {
  who: string;
  amount: Amount;
  booked: string;
  undone: boolean;
}

async function ask() {
  const { party, ledger } = visit();
  // One of each contract first: calls that begin together would each fetch its schema.
  const [readable, agreements, mandates] = await Promise.all([
    rows<Award>(CARE, "awarded"),
    rows<Agreement>(DOCUMENTS, "agreement"),
    rows<Attestation>(MANDATES, "attestation"),
  ]);
  const [claims, papers, entries, items, balances] = await Promise.all([
    rows<Claim>(CARE, "claim"),
    rows<Paper>(DOCUMENTS, "document"),
    rows<Paid>(CARE, "bank_entry"),
    rows<{ who: string; amount: Amount; state: string }>(CARE, "bank_item"),
    ledger.balances(["deposit", "payable"].map((family) => [CARE, family, party])),
  ]);
  const held = mandates.filter(({ agent }) => agent === party);
  const people = [party, ...held.map(({ holder }) => holder)];
  const awards = readable.filter(({ holder }) => people.includes(holder));
  // The read policy opens a represented person's case while the mandate is in force.
  const wards = [...new Set(awards.map(({ holder }) => holder))].filter((it) => it !== party);
  const jobs = agreements.filter(({ caregiver }) => caregiver === party);
  const budgets = awards.map(async (award) => ({
    ...award,
    ...(await one<Budget>(CARE, "budget", [award.id])),
  }));
  const own = claims.filter(
    ({ holder = "", actor }) => holder === party || actor === party || wards.includes(holder),
  );
  const approved = ({ id, no }: Paper) => agreements.some((it) => it.id === id && it.no >= no);
  const hers = held.filter(({ scope }) => scope === "approve");
  const ordered = items.filter(({ who, state }) => who === party && state === "open");
  return {
    claims: own,
    filings: await turnedAway(own),
    budgets: await Promise.all(budgets),
    funds: await fundsOf(awards.map(({ id }) => id)),
    agreements: agreements.filter(({ holder }) => people.includes(holder)),
    isCaregiver: jobs.length > 0,
    work: claims.filter(({ agreement }) => jobs.some(({ id }) => id === agreement)),
    recoveries: await recoveriesOf(people),
    wards,
    papers: papers.filter(
      (it) => people.includes(it.issuer) && it.type === "agreement" && !approved(it),
    ),
    holders: [...new Set(hers.map(({ holder }) => holder))],
    paid: entries.filter(
      ({ who, amount, undone }) => who === party && amount.count < 0n && !undone,
    ),
    ordered: sum(ordered.map(({ amount }) => amount)),
    deposit: sum(balances.slice(0, 1)),
    owed: sum(balances.slice(1)),
  };
}

type Own = Awaited<ReturnType<typeof ask>>;

function Purse(props: { spent: Amount; held: Amount; left: Amount }) {
  const parts: [Word, string, Amount][] = [
    ["care.budget.spent", "sky", props.spent],
    ["care.budget.held", "sun", props.held],
    ["care.budget.left", "leaf", props.left],
  ];
  const counts = parts.map(([, , { count }]) => Math.max(Number(count), 0));
  const upTo = (end: number) => counts.slice(0, end).reduce((a, b) => a + b, 0);
  const share = (count: number) => `${(100 * count) / (upTo(3) || 1)}%`;
  return (
    <>
      <svg class="purse" aria-hidden="true">
        {parts.map(([name, colour], at) => (
          <rect
            key={name}
            class={colour}
            x={share(upTo(at))}
            width={share(counts[at] ?? 0)}
            height="100%"
          />
        ))}
      </svg>
      <ul class="legend">
        {parts.map(([name, colour, amount]) => (
          <li key={name} class={colour}>
            {t(name)} <b>{format.amount(amount)}</b>
          </li>
        ))}
      </ul>
    </>
  );
}

function totalsOf(claims: Claim[]) {
  return { spent: sum(claims.map(({ paid }) => paid)), held: sum(claims.map(waiting)) };
}

function Totals({ claims, labels }: { claims: Claim[]; labels: "care.budget" | "care.for" }) {
  const { spent, held } = totalsOf(claims);
  return (
    <Facts
      items={[
        [t(`${labels}.spent`), format.amount(spent)],
        [t(`${labels}.held`), format.amount(held)],
      ]}
    />
  );
}

/** Without its accounts, the holder's claims give what is spent and held, but not what is left. */
function BudgetCard(props: { budget: Award & Budget; funds?: Funds; claims: Claim[] }) {
  const { budget, funds, claims } = props;
  const its = claims.filter((claim) => claim.budget === budget.id);
  return (
    <Card title={t("care.budget", { id: budget.id, law: budget.law })}>
      <p class="hint">
        {budget.holder !== visit().party && `${t("care.for", { holder: budget.holder })}, `}
        {period(budget.from, budget.before)}
      </p>
      {funds ? (
        <>
          <Figure label={t("care.budget.left")} value={format.amount(funds.left)} />
          <Purse {...totalsOf(its)} left={funds.left} />
        </>
      ) : (
        <>
          <Totals claims={its} labels="care.budget" />
          <p>{t("care.budget.unknown", { funder: budget.funder })}</p>
        </>
      )}
    </Card>
  );
}

function Claims({ claims, filings, holders, wards }: Own) {
  const lines = [
    ...filings.map((filing) => ({
      ...{ id: filing.id, from: filing.args.since, before: filing.args.before },
      ...{ claimed: claimedBy(filing), paid: sum([]) },
      badge: <Badge tone="bad">{t("care.status.turned_away")}</Badge>,
    })),
    ...claims.map((claim) => ({
      ...claim,
      paid: claim.paid.add(claim.own),
      badge: <StatusBadge status={claim.status} />,
    })),
  ].sort(
    (a, b) => b.from.localeCompare(a.from) || b.id.localeCompare(a.id, "en", { numeric: true }),
  );
  if (lines.length === 0)
    return (
      <p>{t(holders.some((it) => !wards.includes(it)) ? "care.for.none" : "care.claims.none")}</p>
    );
  return (
    <Table
      caption={t("care.claims")}
      rows={lines}
      columns={[
        { head: t("care.claim"), cell: ({ id }) => <a href={href("care", "claim", id)}>{id}</a> },
        { head: t("care.period"), cell: ({ from, before }) => period(from, before) },
        { head: t("care.stands"), cell: ({ badge }) => badge },
        { head: t("care.claimed"), cell: (it) => format.amount(it.claimed), figures: true },
        { head: t("care.to_carer"), cell: (it) => format.amount(it.paid), figures: true },
      ]}
    />
  );
}

function AgreementList({ own, holder }: { own: Own; holder: string }) {
  const agreements = own.agreements.filter((it) => it.holder === holder);
  const papers = own.papers.filter(({ issuer }) => issuer === holder);
  const complete = holder === visit().party || own.wards.includes(holder);
  return (
    <>
      {agreements.map(({ id, caregiver, rate, from }) => (
        <p key={id}>
          {t("care.agreement", { id, caregiver, rate: format.amount(rate), day: format.day(from) })}
        </p>
      ))}
      {papers.map(({ id, no }) => (
        <p key={`${id}/${no}`}>{t("care.agreement.waits", { id })}</p>
      ))}
      {complete && agreements.length + papers.length === 0 && <p>{t("care.agreements.none")}</p>}
    </>
  );
}

function Agreements(own: Own) {
  return (
    <Card title={t("care.agreements")}>
      <AgreementList own={own} holder={visit().party} />
      <div class="buttons">
        <Go to={["register"]} text={titleOf({ contract: DOCUMENTS, event: "register" })} />
      </div>
    </Card>
  );
}

function Represented({ own, holder }: { own: Own; holder: string }) {
  return (
    <Card title={t("care.for", { holder })}>
      {!own.wards.includes(holder) && (
        <>
          <Totals claims={own.claims.filter((it) => it.holder === holder)} labels="care.for" />
          <p class="hint">{t("care.for.closed", { holder })}</p>
        </>
      )}
      <AgreementList own={own} holder={holder} />
      {own.holders.includes(holder) && (
        <div class="buttons">
          <Go to={["file", holder]} text={t("care.file.for", { holder })} primary />
          <Go
            to={["register", holder]}
            text={titleOf({ contract: DOCUMENTS, event: "register" })}
          />
        </div>
      )}
    </Card>
  );
}

function Work({ work }: Own) {
  return (
    <Card title={t("care.work")}>
      <Table
        caption={t("care.work")}
        rows={work.toSorted((a, b) => b.from.localeCompare(a.from))}
        columns={[
          { head: t("arg.holder"), cell: ({ holder, id }) => holder ?? id },
          { head: t("care.period"), cell: ({ from, before }) => period(from, before) },
          { head: t("care.stands"), cell: ({ status }) => <StatusBadge status={status} /> },
          { head: t("care.claimed"), cell: (it) => format.amount(it.claimed), figures: true },
          {
            head: t("care.to_carer"),
            cell: (it) => format.amount(it.paid.add(it.own)),
            figures: true,
          },
        ]}
      />
    </Card>
  );
}

function Pay({ owed, ordered, paid }: Own) {
  const newest = paid.toSorted((a, b) => b.booked.localeCompare(a.booked));
  return (
    <Card title={t("care.mine")}>
      <div class="grid">
        <Figure label={t("care.mine.owed")} value={format.amount(owed)} />
        <Figure label={t("care.mine.ordered")} value={format.amount(ordered)} />
      </div>
      {paid.length > 0 && (
        <Table
          caption={t("care.mine")}
          rows={newest}
          columns={[
            { head: t("care.mine.paid"), cell: ({ booked }) => format.day(booked) },
            {
              head: t("arg.amount"),
              cell: (it) => format.amount(it.amount.negate()),
              figures: true,
            },
          ]}
        />
      )}
    </Card>
  );
}

function Shown({ own, today }: { own: Own; today: string }) {
  const { party } = visit();
  const { claims, deposit } = own;
  const budgets = own.budgets.filter(({ holder }) => holder === party);
  const agreements = own.agreements.filter(({ holder }) => holder === party);
  const holders = [...new Set([...own.holders, ...own.wards])];
  const mayAct = (holder: string) => holder === party || own.holders.includes(holder);
  const claimable = own.agreements.filter(({ holder }) => mayAct(holder));
  const isPaid = own.isCaregiver || own.paid.length > 0 || own.owed.add(own.ordered).count > 0n;
  const isHolder = budgets.length + agreements.length > 0 || (holders.length === 0 && !isPaid);
  return (
    <>
      {own.recoveries.map((it) => (
        <RecoveryCard key={it.ref} recovery={it} today={today} mayAct={mayAct(it.debtor)} />
      ))}
      {own.budgets.map((budget) => (
        <BudgetCard
          key={budget.id}
          budget={budget}
          funds={own.funds.get(budget.id)}
          claims={claims}
        />
      ))}
      {isHolder && budgets.length === 0 && <p>{t("care.budget.none")}</p>}
      {deposit.count > 0n && <p>{t("care.deposit", { amount: format.amount(deposit) })}</p>}
      {holders.map((holder) => (
        <Represented key={holder} holder={holder} own={own} />
      ))}
      {(isHolder || holders.length > 0) && (
        <Card title={t("care.claims")}>
          <Claims {...own} />
          <div class="buttons">
            {claimable.map(({ id, holder, caregiver }) => (
              <Go
                key={id}
                to={["file", holder, id]}
                text={t("care.file.of", { caregiver, id })}
                primary
              />
            ))}
          </div>
        </Card>
      )}
      {isHolder && <Agreements {...own} />}
      {isPaid && <Pay {...own} />}
      {own.work.length > 0 && <Work {...own} />}
    </>
  );
}

export function Overview({ standing }: Screen) {
  return <Asked ask={ask}>{(own) => <Shown own={own} today={standing.today} />}</Asked>;
}
