/** The members: their totals, and a row for each that leads to her page. */
import type { Amount } from "concordat";
import {
  balanceText,
  MemberLink,
  memberNumberOf,
  meterNumberOf,
  nameOfMember,
} from "../jobs/parts";
import { ActionMenu } from "../shell/action-menu";
import { href } from "../shell/address";
import * as format from "../shell/format";
import { Card, Figure, Totals } from "../shell/layout";
import { LoadedList } from "../shell/list";
import { Loaded, useLoad } from "../shell/load";
import { hasDirectory } from "../shell/names";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { todayIn } from "./calendar";
import {
  balancesOf,
  type Community,
  firstDayOf,
  membersOf,
  ownersOf,
  rolesOf,
  rowsOf,
  takesPart,
  total,
} from "./contract";
import { MemberImport } from "./member-import";
import { isRemoved } from "./meter-numbers";
import { lastDayOf, type Priced, presenceText, priceOn, priceText } from "./meter-text";
import { type PriceRow, perKwh } from "./price-text";
import { termsOf } from "./prices";

type Row = { party: string; meters: Priced[]; debt: Amount };

async function listOf(of: Community) {
  const [members, made, used, { terms }, { supplier }] = await Promise.all([
    membersOf(of),
    rowsOf<PriceRow>(of, "tariff"),
    rowsOf<PriceRow>(of, "meter_price"),
    termsOf(of),
    rolesOf(of),
  ]);
  const owners = ownersOf(members).sort(new Intl.Collator("en", { numeric: true }).compare);
  const balances = await balancesOf(visit().ledger, of.name, "wallet", owners);
  const rows = new Map(
    owners.map((party, at): [string, Row] => [
      party,
      { party, meters: [], debt: (balances[at] as Amount).negate() },
    ]),
  );
  for (const member of members.filter((one) => !isRemoved(one))) {
    const tariffs = { made, used }[member.side].filter(({ meter }) => meter === member.meter);
    rows.get(member.owner)?.meters.push({ ...member, tariffs });
  }
  const general = terms.seller === "producers" ? undefined : (terms.energy_price as Amount);
  return { rows: [...rows.values()], general, supplier };
}

type Listed = Awaited<ReturnType<typeof listOf>>;

export function Sums({ rows, today }: { rows: Row[]; today: string }) {
  const current = rows.flatMap(({ meters }) => meters.filter((one) => takesPart(one, today)));
  const count = (side: string) => format.number(current.filter((one) => one.side === side).length);
  const sum = (amounts: Amount[]) =>
    format.amount(
      total(
        amounts.filter(({ count }) => count > 0n),
        "EUR",
        2,
      ),
    );
  const debts = rows.map(({ debt }) => debt);
  return (
    <Totals>
      <Figure label={t("community.members")} value={format.number(ownersOf(current).length)} />
      <Figure label={t("member.meters.used")} value={count("used")} />
      <Figure label={t("member.meters.made")} value={count("made")} />
      <Figure label={t("community.books.debts")} value={sum(debts)} />
      <Figure label={t("community.books.credits")} value={sum(debts.map((one) => one.negate()))} />
    </Totals>
  );
}

function List({ rows, general, today }: Listed & { today: string }) {
  /** Meters that have left are on her page, unless she has no other. */
  function shown({ meters }: Row): Priced[] {
    const staying = meters.filter((one) => (lastDayOf(one) ?? today) >= today);
    return staying.length > 0 ? staying : meters;
  }
  function meterText({ meter, side }: Priced): string {
    const number = meterNumberOf(meter);
    if (number === undefined) return t(`community.${side}`);
    return side === "made" ? `${number} (${t("community.made")})` : number;
  }
  function priceOf(meter: Priced): string {
    const price = priceOn(meter, today);
    if (price.price ?? price.by_time) return priceText(meter, price);
    return general ? perKwh(general) : t("member.price.producers");
  }
  const perMeter = (head: string, textOf: (meter: Priced) => string) => ({
    head,
    text: (row: Row) => shown(row).map(textOf).join("; "),
    cell: (row: Row) => (
      <div>
        {shown(row).map((one, at) => (
          <div key={at}>{textOf(one)}</div>
        ))}
      </div>
    ),
  });
  const number = {
    head: t("member.number"),
    text: ({ party }: Row) => memberNumberOf(party) ?? "",
  };
  return (
    <LoadedList
      name="members"
      title={t("community.members")}
      rows={rows}
      columns={[
        {
          head: t("community.member"),
          text: ({ party }) => nameOfMember(party),
          cell: ({ party }) => <MemberLink party={party} text={nameOfMember(party)} />,
        },
        ...(rows.some(number.text) ? [number] : []),
        perMeter(t("member.meters"), meterText),
        {
          ...perMeter(t("community.presence"), (one) => presenceText(one, today)),
          rank: ({ meters }) => Math.min(...meters.map((one) => Date.parse(firstDayOf(one)))),
        },
        perMeter(t("community.price"), priceOf),
        {
          head: t("community.balance"),
          text: ({ debt }) => balanceText(debt),
          rank: ({ debt }) => Number(debt.count),
          figures: true,
        },
      ]}
    />
  );
}

/** Beside the community's name. An import has its own main action. */
export function MemberActions({ of, imports }: { of: Community; imports: boolean }) {
  return (
    <ActionMenu>
      {hasDirectory() && (
        <a class={imports ? "button" : "button primary"} href={href("people", "add", of.name)}>
          {t("member.add")}
        </a>
      )}
      <a class="button" href={href("community", of.name, "members", "import")}>
        {t("community.list")}
      </a>
      <a class="button" href={href("invitations")}>
        {t("community.invite")}
      </a>
    </ActionMenu>
  );
}

export function Members({ of, imports }: { of: Community; imports: boolean }) {
  const load = useLoad(() => listOf(of), [of.name]);
  const today = todayIn(of);
  function show(listed: Listed) {
    const { rows, supplier } = listed;
    if (rows.length === 0)
      return (
        !imports && (
          <Card>
            <p>{t("community.no_members")}</p>
          </Card>
        )
      );
    return (
      <>
        <Sums rows={rows} today={today} />
        <Card>
          <List {...listed} today={today} />
          {supplier && (
            <p class="hint">
              {t("member.supplier")} <MemberLink party={supplier} />
            </p>
          )}
        </Card>
      </>
    );
  }
  return (
    <>
      {imports && (
        <Card title={t("community.list")}>
          <MemberImport of={of} onDone={load.again} />
        </Card>
      )}
      <Loaded load={load}>{show}</Loaded>
    </>
  );
}
