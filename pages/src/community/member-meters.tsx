/** A member's meters, each with its days, price, taxes and share, and the forms that change them. */
import type { Amount } from "concordat";
import type { SchemaReply } from "concordat/proto/contracts";
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import type { Values } from "../forms/draft";
import {
  forgetMeterNumber,
  memberNumberOf,
  meterNumberOf,
  NOTHING,
  nameOfMember,
  withName,
} from "../jobs/parts";
import { type KeyPart, percentText } from "../my/allocation";
import { rowsIn } from "../my/shapes";
import { href } from "../shell/address";
import { current } from "../shell/cache";
import { Badge, Card, Facts, Notice } from "../shell/layout";
import { Incomplete, Loaded, useLive, useLoad } from "../shell/load";
import { hasDirectory, partyName, useNames } from "../shell/names";
import { t } from "../shell/words";
import { addDays } from "../values/days";
import { termsOn } from "../view/functions";
import { Source } from "../view/source";
import { Actions } from "./actions";
import { nextFirstIn, todayIn } from "./calendar";
import { CloseAgain } from "./close-again";
import { applyingFrom, firstDayOf, type Member, membersOf, ownersOf, rowsOf } from "./contract";
import { type Membership, membershipOf } from "./member-record";
import { MeterMistake } from "./meter-mistake";
import { isRemoved, loadMeterNumbers } from "./meter-numbers";
import { type MeterTax, type Taxation, taxesOf } from "./meter-taxes";
import { lastDayOf, priceOn, pricesOf, spansOf, spansText, Timeline } from "./meter-text";
import type { PriceRow } from "./price-text";
import { optionsOf, type Term, termAction } from "./terms";
import { Unsettled } from "./unsettled";

/** Older shares are on the tab of the allocation key. */
const KEYS_SHOWN = 6;

type Dated = { since: string };

async function meterOf({ schema }: Membership, member: Member, keys: Dated[]) {
  const { meter, side } = member;
  const partIn = async ({ since }: Dated) => ({
    ...(await rowsIn<KeyPart>(schema, "key_part", [since, meter]))[0],
    since,
  });
  const [tariffs, taxes, parts] = await Promise.all([
    rowsIn<PriceRow>(schema, side === "made" ? "tariff" : "meter_price", [meter]),
    rowsIn<MeterTax>(schema, "meter_tax", [meter]),
    Promise.all(side === "used" ? keys.map(partIn) : []),
  ]);
  return { ...member, tariffs, taxes, parts };
}

/** Whether they sell in any month, by the contract's text or by an event. */
async function producersEverSell(schema: SchemaReply): Promise<boolean> {
  const stated = schema.terms.find(({ name }) => name === "seller")?.values ?? [];
  const set = await rowsIn<{ value: string }>(schema, "seller");
  const all = [...stated.map(({ json }) => JSON.parse(json)), ...set.map(({ value }) => value)];
  return all.includes("producers");
}

async function readRecords(member: Membership) {
  const { of, schema, party } = member;
  const year = BigInt(todayIn(of).slice(0, 4));
  const [keys, taxation, [prefix], [series], [schedule], terms, sell] = await Promise.all([
    rowsIn<Dated>(schema, "allocation_key", [], { descending: true }, KEYS_SHOWN),
    rowsIn<Taxation>(schema, "taxation", [party]),
    rowsIn<{ prefix: string }>(schema, "sale_prefix", [party]),
    rowsIn<{ last: bigint }>(schema, "sale_series", [party, year]),
    rowsIn(schema, "price_bands", [], {}, 1),
    termsOn(new Source(schema), todayIn(of), ["seller", "vat", "producer_vat"]),
    producersEverSell(schema),
  ]);
  const meters = await Promise.all(
    member.meters.map((one) => meterOf(member, one, keys.toReversed())),
  );
  const numbers = { prefix: prefix?.prefix, next: (series?.last ?? 0n) + 1n, year };
  return { ...member, meters, taxation, numbers, terms, sell, hasSchedules: !!schedule };
}

/** Her meters may have changed since `shown` was read. */
function recordsOf(shown: Membership) {
  const { of, schema, party } = shown;
  return current(["member's meters", of.name, party], async () =>
    readRecords((await membershipOf(schema, party)) ?? shown),
  );
}

type Records = Awaited<ReturnType<typeof recordsOf>>;
type Meter = Records["meters"][number];

function partText({ share, rank }: KeyPart): string {
  const parts = [share && percentText(share), rank && t("community.value.rank", { value: rank })];
  return parts.filter(Boolean).join(", ") || NOTHING;
}

function factsOf({ of, taxation, terms, sell }: Records, meter: Meter) {
  const today = todayIn(of);
  const general = (meter.side === "made" ? terms.producer_vat : terms.vat) as Amount | undefined;
  const shares = meter.parts.map((part) => ({ since: part.since, text: partText(part) }));
  const lines = (texts: string[]) => texts.map((text) => <div key={text}>{text}</div>);
  const spans = spansText(meter);
  const facts: [string, ComponentChildren][] = [
    [t("community.presence"), spans.length > 0 ? lines(spans) : t("community.change.none")],
  ];
  const paysProducers = meter.side === "used" && terms.seller === "producers";
  // In a month in which the producers sell, the community has no price.
  const usual = sell ? t("member.price.usual") : undefined;
  const prices = <Timeline all={pricesOf(meter, today, usual)} today={today} />;
  facts.push([
    t("community.price"),
    paysProducers && meter.tariffs.length === 0 ? t("member.price.producers") : prices,
  ]);
  if (!paysProducers || taxation.some(({ side }) => side === "used")) {
    const all = taxesOf(meter, meter.taxes, taxation, general);
    facts.push([t("community.vat.title"), <Timeline key="taxes" all={all} today={today} />]);
  }
  if (shares.some(({ text }) => text !== NOTHING)) {
    const all = applyingFrom(shares, firstDayOf(meter));
    facts.push([t("community.key.share"), <Timeline key="shares" all={all} today={today} />]);
  }
  return facts;
}

/** Those who may buy from her. They are read only when a form asks for them. */
async function buyersOf({ of, party }: Records) {
  const consumers = (await membersOf(of)).filter(({ side }) => side === "used");
  const buyers = ownersOf(consumers).filter((one) => one !== party);
  await Promise.all(buyers.map((one) => partyName(of.name, one)));
  return optionsOf(buyers);
}

function priceActions(records: Records, meter: Meter, action: ActionMaker) {
  const { of, sell, hasSchedules } = records;
  const since = nextFirstIn(of);
  const { price, by_time } = priceOn(meter, since);
  const isProducer = meter.side === "made";
  const given = { since, price };
  const hasBuyers = isProducer && sell;
  async function schedules() {
    const names = (await rowsOf<{ name: string }>(of, "price_bands")).map(({ name }) => name);
    const prices = [...new Set(names)].map((value) => ({ value, label: value }));
    return { prices, who: hasBuyers ? await buyersOf(records) : [] };
  }
  const byTime = {
    given: { ...by_time, since },
    options: schedules,
    without: hasBuyers ? [] : ["who"],
  };
  const forBuyer = { given: { since }, options: async () => ({ who: await buyersOf(records) }) };
  const event = isProducer ? "correct_price" : "set_meter_price";
  return [
    action(t("member.price.change"), { event, given }),
    hasSchedules && action(t("member.price.by_time"), { event: "set_time_price", ...byTime }),
    hasBuyers && action(t("member.price.pair"), { event: "set_pair_price", ...forBuyer }),
  ];
}

type ActionMaker = (label: string, term: Omit<Term, "of">) => ReturnType<typeof termAction>;

function actionsOf(records: Records, meter: Meter) {
  const { of, party } = records;
  const about = withName(meter.meter);
  const action: ActionMaker = (label, term) =>
    termAction(label, about, { ...term, of, fixed: { meter: meter.meter, ...term.fixed } });
  const last = lastDayOf(meter);
  // An event replaces all three values, so the form begins with the meter's values of its day.
  function taxes({ since = nextFirstIn(of) }: Values): Values {
    const tax = meter.taxes.findLast((row) => row.since <= `${since}`);
    return { since, rate: tax?.rate, why_exempt: tax?.exemption, excise: tax?.excise };
  }
  const leave = {
    event: "leave",
    fixed: { who: party },
    given: { last_day: last },
    help: t("community.leave.help"),
  };
  const isProducer = meter.side === "made";
  const resume = {
    event: "admit",
    fixed: {
      owner: party,
      price: isProducer ? priceOn(meter, nextFirstIn(of)).price : undefined,
    },
    given: { since: last && addDays(last, 1) },
    without: ["price", "vat_rate", "listed_name"],
    help: t("member.resume.help"),
  };
  const takesPart = spansOf(meter).length > 0;
  if (!takesPart) return [action(t("member.resume"), resume)];
  return [
    ...priceActions(records, meter, action),
    isProducer && action(t("member.taxes"), { event: "set_meter_tax", given: taxes }),
    action(t(last ? "member.leave.correct" : "member.leave"), leave),
    !!last && action(t("member.resume"), resume),
  ];
}

type MeterProps = { records: Records; meter: Meter; onRemoved(meter: Meter): void };

function mistakeActions({ records, meter, onRemoved }: MeterProps) {
  const number = meterNumberOf(meter.meter);
  if (!hasDirectory() || number === undefined) return [];
  const action = (label: string, corrects: boolean) => ({
    label,
    title: `${label} · ${withName(meter.meter)}`,
    form: () => (
      <MeterMistake
        member={records}
        {...{ meter, number, corrects }}
        onDone={() => onRemoved(meter)}
      />
    ),
  });
  return [
    spansOf(meter).length > 0 && action(t("member.meter.correct"), true),
    action(t("member.meter.remove"), false),
  ];
}

function MeterRecord(props: MeterProps) {
  const { records, meter } = props;
  const { of, party } = records;
  const isPseudonym = meter.meter === party || meter.meter.startsWith(`${party}.`);
  const name = meterNumberOf(meter.meter) ?? (isPseudonym ? t("arg.meter") : meter.meter);
  const hasLeft = (lastDayOf(meter) ?? todayIn(of)) < todayIn(of);
  return (
    <div class="community-meter">
      <h3>
        {name}{" "}
        <Badge tone={meter.side === "made" ? "good" : "info"}>{t(`community.${meter.side}`)}</Badge>{" "}
        {hasLeft && <Badge tone="warn">{t("member.has_left")}</Badge>}
      </h3>
      <Facts items={factsOf(records, meter)} />
      <Actions all={[...actionsOf(records, meter), ...mistakeActions(props)]} />
    </div>
  );
}

const sidesOf = ({ meters }: Records) => [...new Set(meters.map(({ side }) => side))];

const sellsHerself = (records: Records) =>
  sidesOf(records).includes("made") && (records.sell || records.numbers.prefix !== undefined);

/** What changes all her meters at once. */
export async function membershipActions(member: Membership) {
  const records = await recordsOf(member);
  const { of, party, meters, numbers } = records;
  const name = nameOfMember(party);
  const vat: Term = {
    of,
    event: "set_vat",
    fixed: { who: party },
    given: { since: nextFirstIn(of), side: sidesOf(records)[0] },
  };
  const series = {
    of,
    event: "set_sale_numbers",
    fixed: { producer: party },
    given: { prefix: numbers.prefix },
  };
  const leave = {
    of,
    event: "leave",
    fixed: { who: party },
    without: ["meter"],
    help: t("community.leave.help"),
  };
  const leaves =
    meters.filter((meter) => spansOf(meter).length > 0 && !lastDayOf(meter)).length > 1;
  return [
    termAction(t("member.vat"), name, vat),
    sellsHerself(records) && termAction(t("community.series"), name, series),
    leaves && termAction(t("member.leave.all"), name, leave),
  ];
}

function Shared(records: Records) {
  const { party, numbers } = records;
  const number = memberNumberOf(party);
  const facts: [string, string][] = number ? [[t("member.number"), number]] : [];
  if (sellsHerself(records)) {
    facts.push(
      [t("member.series.prefix"), numbers.prefix ?? t("community.series.open")],
      [t("community.series.next", { year: numbers.year }), `${numbers.next}`],
    );
  }
  if (facts.length === 0) return null;
  return (
    <Card title={t("member.title")}>
      <Facts items={facts} />
    </Card>
  );
}

/** What applies to all her meters. */
export function MembershipCard(member: Membership) {
  const load = useLive(() => recordsOf(member), [member.of.name, member.party]);
  return <Loaded load={load}>{(records) => <Shared {...records} />}</Loaded>;
}

export function Meters(member: Membership) {
  const { of, party, meters } = member;
  const held = meters.map(({ meter }) => meter).join();
  // Without the numbers, the meters are still shown.
  const numbers = useLoad(() => loadMeterNumbers(of, party), [of.name, party, held]);
  const load = useLive(() => recordsOf(member), [of.name, party]);
  const [removed, setRemoved] = useState<Meter>();
  function onRemoved(meter: Meter): void {
    forgetMeterNumber(meter.meter);
    setRemoved(meter);
  }
  useNames(of.name);
  const records = numbers.state === "loading" ? { ...load, state: numbers.state } : load;
  return (
    <Card>
      <div class="heading">
        <h2>{t("member.meters")}</h2>
        {hasDirectory() && (
          <a class="button" href={href("people", "add", of.name, party)}>
            {t("member.meters.add")}
          </a>
        )}
      </div>
      {removed && (
        <div key={removed.meter}>
          <Notice tone="good" live="status" focus>
            {t("member.meter.done")}
          </Notice>
          <Unsettled of={of} />
          {spansOf(removed).length > 0 && <CloseAgain of={of} since={firstDayOf(removed)} />}
        </div>
      )}
      <Incomplete load={numbers} text={t("member.meters.failed")} />
      <Loaded load={records}>
        {(all) =>
          all.meters
            .filter((meter) => !isRemoved(meter))
            .map((meter) => (
              <MeterRecord key={meter.side + meter.meter} records={all} {...{ meter, onRemoved }} />
            ))
        }
      </Loaded>
    </Card>
  );
}
