/** Bills: the list from the ledger's rows, one bill as `concordat bill` makes it at the desk. */

import { Amount } from "concordat";
import type { SchemaReply } from "concordat/proto/contracts";
import { href } from "../shell/address";
import { save } from "../shell/controls";
import { desk, type Work } from "../shell/desk";
import * as format from "../shell/format";
import { Card, Facts, Figure, Notice } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { loadMessages, translateText } from "../shell/messages";
import { listsOf, useNames } from "../shell/names";
import { headerParties } from "../shell/roles";
import { visit } from "../shell/visit";
import { language, t, UserError } from "../shell/words";
import { type BillLine, correctedIn, vatByRate } from "./bill-lines";
import { Debit } from "./debit";
import { euros } from "./euros";
import { documentTables, type Holdings, type Side } from "./holdings";
import { monthsOfPeriod, periodOf, periodText } from "./periods";
import { perKwh } from "./prices";
import { hasTable, nameOf } from "./shapes";

/** A period's documents together, with VAT. */
export interface Month {
  contract: string;
  month: string;
  bought?: Amount;
  sold?: Amount;
}

interface Billed {
  period: string;
  months?: bigint;
  payer?: string;
  seller?: string;
  /** In place of payer and seller: `who` buys from `producer`, or deals with the community. */
  who?: string;
  producer?: string;
  side?: Side;
  gross?: Amount;
  total?: Amount;
}

/** Newest first. A table `billed` has a payer's sum also of months that have no documents. */
export async function monthsIn(schema: SchemaReply, most: number, since = ""): Promise<Month[]> {
  const { ledger, party } = visit();
  const contract = nameOf(schema);
  const summed = hasTable(schema, "billed", ["period", "payer"], ["total"]);
  const months = new Map<string, Month>();
  for (const table of [...documentTables(schema), ...(summed ? ["billed"] : [])]) {
    const seen = new Set<string>();
    const options = { descending: true, pageSize: most === 1 ? 200 : 0 };
    for await (const row of ledger.rows<Billed>(contract, table, [], options)) {
      if (row.period < since) break;
      const { who, side, producer } = row;
      const { payer = side !== "made" && who, seller = side === "made" ? who : producer } = row;
      if (payer !== party && seller !== party) continue;
      const month = periodOf(row.period, Number(row.months ?? 1));
      if (seen.add(month).size > most) break;
      const one: Month = months.get(month) ?? { contract, month };
      const plus = (sum?: Amount) => (sum && row.gross ? sum.add(row.gross) : row.gross);
      if (payer === party) one.bought = row.total ?? plus(one.bought);
      if (seller === party) one.sold = plus(one.sold);
      months.set(month, one);
    }
  }
  return [...months.values()];
}

export async function monthsOf({ billers }: Holdings, most = Infinity): Promise<Month[]> {
  const all = (await Promise.all(billers.map((schema) => monthsIn(schema, most)))).flat();
  return all
    .sort((a, b) => `${monthsOfPeriod(b.month)}`.localeCompare(`${monthsOfPeriod(a.month)}`))
    .slice(0, most);
}

export function billLink({ month, contract }: Month): string {
  return href("my", "bills", month, contract);
}

function List({ months }: { months: Month[] }) {
  if (months.length === 0) return <p>{t("my.no_bills")}</p>;
  return (
    <ul class="my-lines">
      {months.map((one) => (
        <li key={billLink(one)}>
          <a href={billLink(one)}>{periodText(one.month)}</a>
          <div class="figures">
            {(["bought", "sold"] as const).map(
              (side) =>
                one[side] && (
                  <p key={side}>
                    <span class="hint">{t(`my.bill.${side}`)}</span>{" "}
                    <b>{format.amount(one[side])}</b>
                  </p>
                ),
            )}
          </div>
        </li>
      ))}
    </ul>
  );
}

export function Bills({ held }: { held: Holdings }) {
  const load = useLoad(() => monthsOf(held), [held]);
  return (
    <Card>
      <Loaded load={load}>{(months) => <List months={months} />}</Loaded>
    </Card>
  );
}

/** docs/reference/bills.md. */
interface Document {
  kind: "invoice" | "credit_note" | "debit_note" | "correction";
  seller?: string | null;
  payer?: string;
  /** In place of `payer`, on the invoices that were issued in her name. */
  buyer?: string;
  /** The number of the document that requests the amount. */
  settled_with?: string | null;
  /** What it requests, also for the documents that are settled with it. */
  payable_cents?: number;
  number: number | string | null;
  /** The name of its files, without the extension. */
  file?: string;
  /** `outdated`: the list now has other details than the issued document. */
  archive?: { revision: number; outdated: boolean };
  issued: string | null;
  due: string | null;
  vat_cents: number;
  earlier_cents: number;
  gross_cents: number;
  lines: BillLine[];
  undone: BillLine[];
}

/** What was invoiced in a producer's name. */
interface Sales {
  documents: Document[];
  rates: { vat_pct: string; energy_cents: number; excise_cents: number; vat_cents: number }[];
  gross_cents: number;
  payout_cents: number;
  file: string;
}

export interface Bill {
  party: string;
  name: string;
  notices: { code: string; text: string }[];
  bought_gross_cents: number;
  sold_net_cents: number;
  owed_cents: number;
  credit_cents: number;
  being_collected_cents: number;
  bought: Document[];
  sold: Document[];
  sales?: Sales | null;
}

/** Has a job take names and addresses from the issuer's stored list, if there is one. */
export async function issuerOption(contract: string): Promise<Record<string, string>> {
  const { organiser } = await headerParties(await visit().ledger.schema(contract));
  const owner = (await listsOf(contract)).owners.find((party) => party === organiser);
  return owner ? { "list-of": owner } : {};
}

async function billOf(contract: string, month: string) {
  const options = { contract, month, lang: language(), ...(await issuerOption(contract)) };
  const [work] = await Promise.all([desk("bill", { options }), loadMessages()]);
  if (work.output === "" || work.files.length === 0) {
    throw new UserError(t("my.bill.none"), { cause: work.messages });
  }
  const bill: Bill = JSON.parse(work.output);
  return { contract, bill, files: filesOfBill(bill, month, work) };
}

/** A PDF for each document, or one web page with solar.rules. */
function filesOfBill({ party, bought, sold, sales }: Bill, month: string, { files }: Work) {
  const wanted = [
    ...[...bought, ...sold].map(({ file, number }) => ({
      name: `${file}.pdf`,
      label: t("my.bill.pdf", { number: number ?? t("community.draft") }),
    })),
    ...(sales ? [{ name: `${sales.file}.pdf`, label: t("my.sales.pdf") }] : []),
    { name: `${month}-${party}.html`, label: t("my.bill.save") },
  ];
  return wanted.flatMap(({ name, label }) =>
    files.filter((file) => file.name === name).map((file) => ({ ...file, label })),
  );
}

function detailOf({ why, text, mwh, eur_per_kwh, average_price }: BillLine): string {
  if (why || !mwh) return why ?? text ?? "";
  const [energy, price] = [format.energy(new Amount(BigInt(mwh), 3, "Wh"), 3), perKwh(eur_per_kwh)];
  return average_price ? t("my.line.average", { energy, price }) : `${energy} × ${price}`;
}

function itemOf({ kind, band }: BillLine): string {
  return band ? `${t(`my.line.${kind}`)}, ${band}` : t(`my.line.${kind}`);
}

function vatLabel(rate: string, base: number): string {
  const percent = format.number(+rate / 100, { style: "percent", maximumFractionDigits: 4 });
  return t("my.sales.vat", { rate: percent, base: euros(base) });
}

function Vat({ document }: { document: Document }) {
  const rates = vatByRate(document).map(({ rate, base, vat }) => ({
    label: vatLabel(rate, base),
    vat,
  }));
  const rows =
    rates.length > 0 ? rates : [{ label: t("my.part.vat_due"), vat: document.vat_cents }];
  return (
    <>
      {rows.map(({ label, vat }) => (
        <li key={label}>
          {label} <span class="figures">{euros(vat)}</span>
        </li>
      ))}
    </>
  );
}

function Paper(props: { contract: string; document: Document; sold: boolean }) {
  const { document, sold } = props;
  const { kind, number, issued, due, lines, undone } = document;
  const shown = useNames(props.contract);
  const other = sold ? (document.payer ?? document.buyer) : document.seller;
  const title = other
    ? t(sold ? "my.bill.to" : "my.bill.from", { kind: t(`my.bill.${kind}`), who: shown(other) })
    : t(`my.bill.${sold && kind === "invoice" ? "credit_note" : kind}`);
  const dates = issued &&
    due && { number: number ?? "", issued: format.day(issued), due: format.day(due) };
  const corrected = correctedIn(document).map((what) => t(`my.corrected.${what}`));
  const row = (line: BillLine, sign: number) => (
    <li>
      <div>
        {sign > 0 ? itemOf(line) : t("my.line.undone", { what: itemOf(line) })}{" "}
        {line.producer && `(${shown(line.producer)})`}
        <p class="hint">{detailOf(line)}</p>
        {sign > 0 && line.exemption && <p class="hint">{line.exemption}</p>}
      </div>
      <span class="figures">{euros(sign * line.net_cents)}</span>
    </li>
  );
  return (
    <details class="my-paper" open={!sold}>
      <summary>
        <span>{title}</span> <b class="figures">{euros(document.gross_cents)}</b>
      </summary>
      {dates && (
        <p class="hint">{t(document.gross_cents > 0 ? "my.bill.dates" : "my.bill.date", dates)}</p>
      )}
      {document.settled_with && (
        <p class="hint">{t("my.bill.settled_with", { number: document.settled_with })}</p>
      )}
      {corrected.length > 0 && <p>{t("my.corrected", { what: format.list(corrected) })}</p>}
      <ul class="my-lines">
        {lines.map((line) => row(line, 1))}
        {undone.map((line) => row(line, -1))}
        <Vat document={document} />
        {!!document.earlier_cents && (
          <li>
            {t("my.bill.earlier")} <span class="figures">{euros(-document.earlier_cents)}</span>
          </li>
        )}
      </ul>
    </details>
  );
}

/** The community collects for her, but she declares the taxes herself. */
function OwnSales({ contract, sales }: { contract: string; sales: Sales }) {
  const { rates, documents } = sales;
  const sum = (field: "energy_cents" | "excise_cents") =>
    rates.reduce((cents, rate) => cents + rate[field], 0);
  const vat = rates.map((rate): [string, string] => [
    vatLabel(rate.vat_pct, rate.energy_cents + rate.excise_cents),
    euros(rate.vat_cents),
  ]);
  return (
    <>
      <Card title={t("my.sales.declare")}>
        <Facts
          items={[
            [t("my.sales.energy"), euros(sum("energy_cents"))],
            [t("my.line.excise"), euros(sum("excise_cents"))],
            ...vat,
          ]}
        />
        <p class="hint">{t("my.sales.help")}</p>
      </Card>
      <Card title={t("my.sales.invoices")}>
        {documents.map((one, at) => (
          <Paper key={at} contract={contract} document={one} sold />
        ))}
      </Card>
    </>
  );
}

function Whole({ contract, bill, files }: Awaited<ReturnType<typeof billOf>>) {
  const { bought, sold, sales, notices, being_collected_cents: collected } = bill;
  const toPay = Math.max(bill.owed_cents - collected, 0);
  // Only the documents of community.rules have `settled_with`.
  const isPaidAsOne = bought.some((one) => one.seller && one.settled_with !== undefined);
  // Between two members this notice always applies, since each lacks the other's rows.
  const shown = notices.filter(({ code }) => code !== "uncompared" || !(isPaidAsOne || sales));
  return (
    <>
      <p class="on-paper">
        {t("entry.name")}: <b>{visit().party}</b>
      </p>
      {shown.map(({ code, text }) => (
        <Notice key={code} tone={code === "wrong" ? "bad" : "info"}>
          {translateText(text).replace(/^./, (letter) => letter.toUpperCase())}
        </Notice>
      ))}
      <Card>
        <div class="my-figures">
          {bought.length > 0 && (
            <Figure label={t("my.bill.bought")} value={euros(bill.bought_gross_cents)} />
          )}
          {sold.length > 0 && (
            <Figure label={t("my.bill.sold_net")} value={euros(bill.sold_net_cents)} />
          )}
          {sales && <Figure label={t("my.sales.gross")} value={euros(sales.gross_cents)} />}
          {sales && <Figure label={t("my.sales.payout")} value={euros(sales.payout_cents)} />}
          {bought.length > 0 && <Figure label={t("my.bill.owed")} value={euros(toPay)} />}
        </div>
        {isPaidAsOne && <p>{t("my.bill.as_one")}</p>}
        {collected === 0 && bill.owed_cents > 0 && <p>{t("my.bill.how")}</p>}
        <Debit collected={collected} debt={bill.owed_cents - bill.credit_cents} />
        <div class="buttons">
          {files.map(({ name, content, label }) => (
            <button key={name} type="button" class="primary" onClick={() => save(name, content)}>
              {label}
            </button>
          ))}
          <button type="button" onClick={() => print()}>
            {t("my.bill.print")}
          </button>
        </div>
      </Card>
      {[bought, sold].map(
        (papers) =>
          papers.length > 0 && (
            <Card
              key={papers === sold}
              title={t(papers === sold ? "my.bill.sales" : "my.bill.purchases")}
            >
              {papers.map((one, at) => (
                <Paper key={at} contract={contract} document={one} sold={papers === sold} />
              ))}
            </Card>
          ),
      )}
      {sales && <OwnSales contract={contract} sales={sales} />}
    </>
  );
}

export function OneBill({ contract, month }: { contract: string; month: string }) {
  const load = useLoad(() => billOf(contract, month), [contract, month, language()]);
  return <Loaded load={load}>{(made) => <Whole {...made} />}</Loaded>;
}
