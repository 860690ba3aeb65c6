/** The treasurer's view of a range of days: VAT, open amounts, the bank, and the files. */
import { useState } from "preact/hooks";
import { Form } from "../forms/form";
import { type Job, runJob } from "../jobs/job";
import { kwh, Person, Said, shortDay, useStoredFile, withName } from "../jobs/parts";
import { euros } from "../my/euros";
import { save } from "../shell/controls";
import type { Work } from "../shell/desk";
import * as format from "../shell/format";
import { Card, Columns, Facts, Figure, Table, Totals } from "../shell/layout";
import { LoadedList } from "../shell/list";
import { Incomplete, Loaded, useLive, useLoad } from "../shell/load";
import { visit } from "../shell/visit";
import { language, t, type Word } from "../shell/words";
import { titleOf } from "../values/labels";
import { AccountNumbers, useAccountNumbers } from "./account-numbers";
import { Actions } from "./actions";
import { earlier, todayIn } from "./calendar";
import { balancesOf, type Community, rowsOf } from "./contract";
import { Letters } from "./letters";
import { type Range, RangeForm, rangeText } from "./range";
import { Unbilled } from "./unbilled";
import { Vat, VatFigure, type VatTotal } from "./vat";

interface OpenAmount {
  party: string;
  name: string;
  closing_cents: number;
  overdue_cents: number;
  being_collected_cents: number;
  deposit_cents: number;
}

/** A producer's own sales at one VAT rate. */
type ProducerTotal = { party: string; name: string; vat_pct: string } & Record<
  "mwh" | "energy_cents" | "excise_cents" | "vat_cents" | "gross_cents",
  number
>;

/** docs/reference/books.md. */
interface Report {
  today: string;
  from: string;
  to: string;
  closed_through: string | null;
  parties: OpenAmount[];
  vat: VatTotal[];
  producers?: ProducerTotal[];
  account_names: Record<string, string>;
  bank: Record<"opening_cents" | "in_cents" | "out_cents" | "closing_cents", number>;
}

const DOWNLOADS: [ending: string, label: Word][] = [
  [".xlsx", "community.bills.xlsx"],
  ["-journal.csv", "community.bills.journal"],
];

function Downloads({ files }: { files: Work["files"] }) {
  return (
    <div class="buttons">
      {DOWNLOADS.map(([ending, label]) => {
        const file = files.find(({ name }) => name.endsWith(ending));
        return (
          file && (
            <button key={label} type="button" onClick={() => save(file.name, file.content)}>
              {t(label)}
            </button>
          )
        );
      })}
    </div>
  );
}

const debt = (one: OpenAmount) => Math.max(one.closing_cents, 0);
const credit = (one: OpenAmount) => Math.max(-one.closing_cents, 0);
const overdue = (one: OpenAmount) => one.overdue_cents;
const deposit = (one: OpenAmount) => one.deposit_cents;

export function Sums({ report: { parties, vat } }: { report: Report }) {
  const figure = (label: Word, cents: typeof debt) => (
    <Figure label={t(label)} value={euros(parties.reduce((all, one) => all + cents(one), 0))} />
  );
  return (
    <Totals>
      {figure("community.books.debts", debt)}
      {figure("community.books.overdue", overdue)}
      {figure("community.books.credits", credit)}
      {parties.some(deposit) && figure("community.books.deposits", deposit)}
      <VatFigure totals={vat} />
    </Totals>
  );
}

function OpenAmounts({ report }: { report: Report }) {
  const title = t("community.books.open", { day: shortDay(earlier(report.to, report.today)) });
  const rows = report.parties.filter((one) => one.closing_cents !== 0 || one.deposit_cents !== 0);
  const column = (head: Word, cents: typeof debt) => ({
    head: t(head),
    text: (one: OpenAmount) => (cents(one) === 0 ? "" : euros(cents(one))),
    rank: cents,
    figures: true,
  });
  return (
    <Card title={title}>
      {rows.length === 0 && <p>{t("community.books.settled")}</p>}
      <LoadedList
        name="open"
        title={title}
        rows={rows}
        columns={[
          {
            head: t("community.member"),
            text: ({ party }) => withName(party),
            cell: (one) => <Person {...one} />,
          },
          column("community.books.debt", debt),
          column("community.books.overdue", overdue),
          column("community.books.collecting", (one) => one.being_collected_cents),
          column("community.books.credit", credit),
          ...(rows.some(deposit) ? [column("community.books.deposits", deposit)] : []),
        ]}
      />
    </Card>
  );
}

function ProducerSales({ rows }: { rows: ProducerTotal[] }) {
  if (rows.length === 0) return null;
  const column = (head: Word, field: keyof ProducerTotal & `${string}_cents`) => ({
    head: t(head),
    cell: (one: ProducerTotal) => euros(one[field]),
    figures: true,
  });
  return (
    <Card title={t("community.sales")}>
      <Table
        caption={t("community.sales")}
        rows={rows}
        columns={[
          { head: t("community.producer"), cell: (one) => <Person {...one} /> },
          {
            head: t("community.sales.rate"),
            cell: (one) => `${format.number(one.vat_pct)}\u00a0%`,
            figures: true,
          },
          { head: t("community.energy"), cell: (one) => kwh(one.mwh), figures: true },
          column("community.sales.net", "energy_cents"),
          column("my.line.excise", "excise_cents"),
          column("community.vat.title", "vat_cents"),
          column("community.sales.gross", "gross_cents"),
        ]}
      />
      <p class="hint">{t("community.sales.help")}</p>
    </Card>
  );
}

function BankMovement({ bank }: Pick<Report, "bank">) {
  return (
    <Card title={t("community.books.bank")}>
      <Facts
        items={[
          [t("community.books.bank.opening"), euros(bank.opening_cents)],
          [t("community.books.bank.in"), euros(bank.in_cents)],
          [t("community.books.bank.out"), euros(bank.out_cents)],
          [t("community.books.bank.closing"), euros(bank.closing_cents)],
        ]}
      />
      <p class="hint">{t("community.books.bank.hint")}</p>
    </Card>
  );
}

export function Closing({ of, report, onDone }: { of: Community; report: Report; onDone(): void }) {
  const { closed_through: closed, to, today } = report;
  const title = titleOf({ contract: of.name, event: "close_books" });
  const canClose = to < today && to > (closed ?? "");
  const form = () => (
    <Form
      contract={of.name}
      event="close_books"
      name={to}
      given={canClose ? { through: to } : undefined}
      onDone={onDone}
    />
  );
  return (
    <>
      <p>
        {closed
          ? t("community.books.closed", { day: shortDay(closed) })
          : t("community.books.not_closed")}
      </p>
      <Actions all={[{ label: title, title, form }]} />
    </>
  );
}

/** A series begins with its year's first document, or where the organiser lets it begin. */
function DocumentNumbers({ of }: { of: Community }) {
  type Series = { prefix: string; last: bigint };
  const year = todayIn(of).slice(0, 4);
  const series = useLive(() => rowsOf<Series>(of, "series"), [of.name]);
  const sides = (["used", "made"] as const).map((value) => ({
    value,
    label: t(`community.numbers.${value}`),
  }));
  const title = titleOf({ contract: of.name, event: "set_first_number" });
  const form = () => (
    <>
      <p>{t("community.numbers.help")}</p>
      <Form contract={of.name} event="set_first_number" options={{ side: sides }} />
    </>
  );
  const items = (series.value ?? [])
    .filter(({ prefix }) => prefix.endsWith(year))
    .map(({ prefix, last }): [string, string] => [
      prefix,
      t("member.series.next", { number: last + 1n }),
    ]);
  return (
    <Card title={t("community.series")}>
      <Incomplete load={series} />
      {items.length > 0 && <Facts items={items} />}
      <Actions all={[{ label: title, title, form }]} />
    </Card>
  );
}

/** Today's open amounts are those of Members, also if a booking is dated after the range. */
export async function booksOf(
  of: Community,
  range: Range,
  run: (range: Range) => Promise<Job<Report, object>>,
) {
  const job = await run(range);
  const { report } = job;
  if (job.exit !== 0 || !report || report.to < report.today) return job;
  const names = report.parties.map(({ party }) => party);
  const balances = await balancesOf(visit().ledger, of.name, "wallet", names);
  const isCurrent = (one: OpenAmount, at: number) =>
    one.closing_cents === -Number(balances[at]?.count);
  if (report.parties.every(isCurrent)) return job;
  const all = await run({ from: report.from, to: `${Number(report.to.slice(0, 4)) + 1}-12-31` });
  return { ...job, report: { ...report, parties: all.report?.parties ?? report.parties } };
}

export function Books({ of }: { of: Community }) {
  const [range, setRange] = useState<Range>({ period: todayIn(of).slice(0, 4) });
  const stored = useStoredFile(of.name);
  const [numbers, setNumbers] = useAccountNumbers(of.name);
  const account = Object.entries(numbers)
    .map(([name, number]) => `${name}=${number}`)
    .join("\n");
  const run = (days: Range) =>
    runJob<Report, object>(
      { name: "community-books", actions: [], of, as: visit() },
      { options: { ...days, account, lang: language() } },
    );
  const load = useLoad(() => booksOf(of, range, run), [range, stored, account, language()]);
  const report = load.value?.exit === 0 ? load.value.report : undefined;
  const { findings = [], files = [] } = load.value ?? {};
  return (
    <>
      <Unbilled contract={of.name} />
      <RangeForm of={of} onRange={setRange} />
      <Loaded load={load}>
        {() =>
          report ? (
            <Sums report={report} />
          ) : (
            <Said tone="bad" title={t("community.books.failed")} lines={findings} />
          )
        }
      </Loaded>
      {report && findings.length > 0 && (
        <Said tone="warn" title={t("community.warnings")} lines={findings} />
      )}
      <Columns>
        <div>
          {report && (
            <>
              <Vat of={of} totals={report.vat} from={report.from} to={report.to} />
              <ProducerSales rows={report.producers ?? []} />
              <OpenAmounts report={report} />
              <BankMovement bank={report.bank} />
            </>
          )}
        </div>
        <div>
          {report && (
            <Card title={t("community.books.of", { range: rangeText(range) })}>
              <p class="hint">{t("community.books.help")}</p>
              <Downloads files={files} />
              <AccountNumbers names={report.account_names} numbers={numbers} onSave={setNumbers} />
              <Closing of={of} report={report} onDone={load.again} />
            </Card>
          )}
          <Letters of={of} period={"period" in range ? range.period : undefined} />
          <DocumentNumbers of={of} />
        </div>
      </Columns>
    </>
  );
}
