/** The lists of `care recalculate` and `care confirm` (docs/reference/care-lists.md). */
import { Amount } from "concordat";
import { scheme } from "../care/contracts";
import { causesText } from "../care/correcting";
import { hours, period, spelled } from "../care/durations";
import { useNameOf } from "../care/names";
import { sum } from "../care/rows";
import { money } from "../jobs/parts";
import { type Event, insist } from "../outbox/requests";
import { href } from "../shell/address";
import * as format from "../shell/format";
import { Card, Facts, Notice } from "../shell/layout";
import { type ListColumn, LoadedList } from "../shell/list";
import { phraseOf } from "../shell/presentation";
import { isWord, t } from "../shell/words";
import { addDays } from "../values/days";

export interface Entry {
  id: string;
  kind: "paper" | "review" | "recalculation" | "move" | "correction";
  client: string;
  client_name?: string;
  caregiver: string;
  caregiver_name?: string;
  from: string;
  through: string;
  causes: string[];
  before: string;
  after: string;
  difference: string;
  moved: string;
  overpaid: string;
  /** Where own money takes part. */
  parts?: Record<`${"budget" | "own"}_${"before" | "after"}`, string>;
  own_at_most?: string;
  /** Of a held paper claim. */
  paper?: { minutes: number; claimed: string; estate: boolean };
  /** A review finds less due, which confirming it does not book. */
  needs_recalculation?: boolean;
  /** In minutes. */
  timesheet_differs?: { first_day: string; claimed: number; handed_over: number };
  to_budget?: string;
  proposal: number;
  proposed_by?: string;
  reason?: string;
  more_minutes: number;
  alternative_to?: string;
  lacks_budget: boolean;
  obstacle?: string;
  detail?: string;
  why?: string;
}

export type Args = Partial<Record<"id" | "grounds" | "pay" | "after" | "amount", string>> & {
  proposal?: number;
};

/** A review's event names only what the budget pays. */
function budgetDifference({ parts, difference }: Entry): string {
  return parts
    ? `${new Amount(parts.budget_after).subtract(new Amount(parts.budget_before))}`
    : difference;
}

/** What she signs must be what the list shows. */
export function checkEvents(events: Event<Args>[], shown: Entry[]): void {
  const entries = new Map(shown.map((entry) => [entry.id, entry]));
  for (const { action, args } of events) {
    const entry = entries.get(args.id ?? "");
    const pairs = [
      [args.pay, entry && budgetDifference(entry)],
      [args.after, entry?.after],
      [args.amount, entry?.moved],
    ];
    const isShown = pairs.every(
      ([signed, listed]) =>
        !signed || (listed && new Amount(signed).compare(new Amount(listed)) === 0),
    );
    const isProposed = args.proposal === undefined || `${args.proposal}` === `${entry?.proposal}`;
    insist(entry !== undefined && isShown && isProposed, `${action} ${args.id}`);
  }
}

function useClaimColumns(): ListColumn<Entry>[] {
  const nameOf = useNameOf();
  const client = (it: Entry) => it.client_name ?? nameOf(it.client);
  return [
    {
      head: t("arg.holder"),
      text: client,
      cell: (it) => <a href={href("care", "claim", it.id)}>{client(it)}</a>,
    },
    { head: t("arg.caregiver"), text: (it) => it.caregiver_name ?? nameOf(it.caregiver) },
    {
      head: t("care.period"),
      text: ({ from, through }) => period(from, addDays(through, 1)),
      rank: ({ from }) => Date.parse(from),
    },
  ];
}

function causeOf({ kind, causes, to_budget, moved }: Entry): string {
  if (to_budget) return t("care.list.moves", { amount: money(moved), budget: to_budget });
  return causes.length > 0 ? causesText(causes) : t(`care.list.kind.${kind}`);
}

function partsOf({ parts, own_at_most }: Entry): string {
  if (own_at_most) return t("care.list.own_at_most", { amount: money(own_at_most) });
  if (!parts) return "";
  return t("care.list.parts", {
    budget: `${money(parts.budget_before)} → ${money(parts.budget_after)}`,
    own: `${money(parts.own_before)} → ${money(parts.own_after)}`,
  });
}

/** What the second officer compares with the paper. */
function paperOf({ paper, after }: Entry): string {
  if (!paper) return "";
  const claimed =
    paper.claimed !== after && t("care.list.claimed", { amount: money(paper.claimed) });
  const estate = paper.estate && t("care.list.estate");
  return [spelled(BigInt(paper.minutes)), claimed, estate].filter(Boolean).join(", ");
}

const bookingOf = (it: Entry) => (it.needs_recalculation ? t("care.list.unbooked") : "");

function sheetOf({ timesheet_differs: it }: Entry): string {
  if (!it) return "";
  return t("care.list.timesheet", {
    day: format.day(it.first_day),
    claimed: hours(BigInt(it.claimed)),
    handed: hours(BigInt(it.handed_over)),
  });
}

const signed = (amount: Amount) => format.amount(amount, { signed: amount.count !== 0n });

export function Totals({ entries }: { entries: Entry[] }) {
  const total = (field: "before" | "after" | "difference" | "moved" | "overpaid") =>
    sum(entries.map((it) => new Amount(it[field])));
  const others = (["moved", "overpaid"] as const).filter((field) => total(field).count > 0n);
  return (
    <div class="amounts">
      <Facts
        items={[
          [t("care.list.count"), format.number(entries.length)],
          [t("care.list.total.before"), format.amount(total("before"))],
          [t("care.list.total.after"), format.amount(total("after"))],
          [t("care.list.total.difference"), <strong key="">{signed(total("difference"))}</strong>],
          ...others.map((field): [string, string] => [
            t(`care.list.total.${field}`),
            format.amount(total(field)),
          ]),
        ]}
      />
    </div>
  );
}

/** Who proposes, and why. A long list usually has one such sentence. */
function Proposers({ entries }: { entries: Entry[] }) {
  const nameOf = useNameOf();
  const sentences = entries.flatMap(({ proposed_by, reason }) => {
    if (proposed_by === undefined) return [];
    const officer = nameOf(proposed_by);
    return reason ? t("care.list.by.reason", { officer, reason }) : t("care.list.by", { officer });
  });
  return (
    <>
      {[...new Set(sentences)].map((text) => (
        <p class="care-grounds" key={text}>
          {text}
        </p>
      ))}
    </>
  );
}

interface ListProps {
  name: string;
  title: string;
  entries: Entry[];
}

export function Amounts({ name, title, entries }: ListProps) {
  const figures = (field: "before" | "after" | "difference"): ListColumn<Entry> => ({
    head: t(`care.list.${field}`),
    text: (it) => (field === "difference" ? signed(new Amount(it[field])) : money(it[field])),
    rank: (it) => Number(new Amount(it[field]).count),
    figures: true,
  });
  const columns = [
    ...useClaimColumns(),
    {
      head: t("care.list.cause"),
      text: (it: Entry) =>
        [causeOf(it), paperOf(it), bookingOf(it), partsOf(it), sheetOf(it)]
          .filter(Boolean)
          .join("; "),
    },
    ...(["before", "after", "difference"] as const).map(figures),
  ];
  return (
    <>
      <LoadedList {...{ name, title, columns }} rows={entries} />
      <Totals entries={entries} />
      <Proposers entries={entries} />
      {entries.some((it) => it.needs_recalculation) && (
        <Notice tone="info">{t("care.list.unbooked.next")}</Notice>
      )}
      {entries.some((it) => it.lacks_budget) && (
        <Notice tone="info">{t("care.list.lacks_budget")}</Notice>
      )}
    </>
  );
}

/** A later release may know more obstacles; their English is then shown. */
function obstacleOf({ obstacle, detail = "", why = "" }: Entry): string {
  const word = `care.obstacle.${obstacle}`;
  return isWord(word) ? t(word, { detail: phraseOf(scheme().care, detail) }) : why;
}

/** Claims that are not part of the list, each with why. */
export function Remarks(props: ListProps & { remarkOf?(entry: Entry): string }) {
  const { name, title, entries, remarkOf = obstacleOf } = props;
  const columns = [...useClaimColumns(), { head: t("care.letter.why"), text: remarkOf }];
  if (entries.length === 0) return null;
  return (
    <Card title={title}>
      <LoadedList {...{ name, title, columns }} rows={entries} />
    </Card>
  );
}
