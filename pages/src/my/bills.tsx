/** Bills: the list from the ledger's rows, one bill as `concordat invoice write` makes it at the desk. */

import type { SchemaReply } from "concordat/proto/contracts";
import { save } from "../shell/controls";
import { desk, type Work } from "../shell/desk";
import * as format from "../shell/format";
import { Card, Facts, Figure, Notice } from "../shell/layout";
import { Loaded, useLive, useLoad } from "../shell/load";
import { loadMessages, translateText } from "../shell/messages";
import { useNames } from "../shell/names";
import { contractTitle } from "../shell/presentation";
import { language, t, UserError } from "../shell/words";
import {
  type BillLine,
  correctedIn,
  detailOf,
  itemOf,
  selfBilledKind,
  vatRatesOf,
} from "./bill-lines";
import { DuesCard } from "./dues-card";
import { euros } from "./euros";
import type { Holdings } from "./holdings";
import { billLink, type Month, monthsOf } from "./months";
import { periodText } from "./periods";
import { nameOf } from "./shapes";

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
  const load = useLive(() => monthsOf(held), [held]);
  const { billers } = held;
  return (
    <>
      {billers.map((schema) => (
        <DuesCard
          key={nameOf(schema)}
          schema={schema}
          title={billers.length > 1 ? contractTitle(schema) : undefined}
        />
      ))}
      <Card>
        <Loaded load={load}>{(months) => <List months={months} />}</Loaded>
      </Card>
    </>
  );
}

/** docs/reference/bills.md. */
interface Document {
  kind: "invoice" | "credit_note" | "debit_note" | "correction";
  seller?: string | null;
  /** On the invoices that were issued in her name. */
  buyer?: string;
  /** The number of the document that requests the amount. */
  settled_with?: string | null;
  /** What it requests, also for the documents that are settled with it. */
  payable_cents?: number;
  number: number | string | null;
  /** The invoice that a note corrects. */
  cites?: number | string | null;
  /** The name of its files, without the extension. */
  file?: string;
  /** `outdated`: the list now has other details than the issued document. */
  archive?: { revision: number; outdated: boolean };
  issued: string | null;
  due: string | null;
  net_cents: number;
  vat_cents: number;
  vat?: { vat_pct: string; net_cents: number; vat_cents: number }[];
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

async function billOf(schema: SchemaReply, month: string) {
  const options = {
    contract: nameOf(schema),
    month,
    lang: language(),
  };
  const [work] = await Promise.all([desk("bill", { options }), loadMessages()]);
  if (work.output === "" || work.files.length === 0) {
    throw new UserError(t("my.bill.none"), { cause: work.messages });
  }
  const bill: Bill = JSON.parse(work.output);
  return { schema, bill, files: filesOfBill(bill, work) };
}

/** A PDF for each document. */
function filesOfBill({ bought, sold, sales }: Bill, { files }: Work) {
  const wanted = [
    ...[...bought, ...sold].map(({ file, number }) => ({
      name: `${file}.pdf`,
      label: t("my.bill.pdf", { number: number ?? t("community.draft") }),
    })),
    ...(sales ? [{ name: `${sales.file}.pdf`, label: t("my.sales.pdf") }] : []),
  ];
  return wanted.flatMap(({ name, label }) =>
    files.filter((file) => file.name === name).map((file) => ({ ...file, label })),
  );
}

const percent = (rate: string) =>
  format.number(+rate / 100, { style: "percent", maximumFractionDigits: 4 });

function vatLabel(rate: string, base: number): string {
  return t("my.sales.vat", { rate: percent(rate), base: euros(base) });
}

/** By rate, or in one amount if no rate has any. */
function vatRows(document: Document): [string, number][] {
  const rates = (document.vat ?? []).filter((one) => one.net_cents !== 0 || one.vat_cents !== 0);
  if (rates.length > 0) {
    return rates.map((one) => [vatLabel(one.vat_pct, one.net_cents), one.vat_cents]);
  }
  const [rate, otherRate] = vatRatesOf(document);
  const label = rate && !otherRate ? vatLabel(rate, document.net_cents) : t("my.part.vat_due");
  return [[label, document.vat_cents]];
}

function Paper(props: { contract: string; document: Document; sold: boolean }) {
  const { document, sold } = props;
  const { kind, number, issued, due, lines, undone } = document;
  const shown = useNames(props.contract);
  const other = sold ? document.buyer : document.seller;
  const name = sold && !other ? selfBilledKind(document.cites) : t(`my.bill.${kind}`);
  const title = other
    ? t(sold ? "my.bill.to" : "my.bill.from", { kind: name, who: shown(other) })
    : name;
  const dates = issued &&
    due && { number: number ?? "", issued: format.day(issued), due: format.day(due) };
  const [, otherRate] = vatRatesOf(document);
  const row = (line: BillLine, sign: number) => (
    <li>
      <div>
        {sign > 0 ? itemOf(line) : t("my.line.undone", { what: itemOf(line) })}{" "}
        {line.producer && `(${shown(line.producer)})`}
        <p class="hint">{detailOf(line)}</p>
        {otherRate && line.vat_pct && (
          <p class="hint">{t("my.line.vat", { rate: percent(line.vat_pct) })}</p>
        )}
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
      <ul class="my-lines">
        {lines.map((line) => row(line, 1))}
        {undone.map((line) => row(line, -1))}
        {vatRows(document).map(([label, cents]) => (
          <li>
            {label} <span class="figures">{euros(cents)}</span>
          </li>
        ))}
      </ul>
    </details>
  );
}

/** The community collects for her, but she declares the taxes herself. */
export function OwnSales({ contract, sales }: { contract: string; sales: Sales }) {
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
        <div class="amounts">
          <Facts
            items={[
              [t("my.sales.energy"), euros(sum("energy_cents"))],
              [t("my.line.excise"), euros(sum("excise_cents"))],
              ...vat,
            ]}
          />
        </div>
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

/** Why a bill has notes, each reason once. */
function Corrections({ documents }: { documents: Document[] }) {
  const reasons = [...new Set(documents.flatMap(correctedIn))];
  if (reasons.length === 0) return null;
  return (
    <Notice tone="info">
      {t("my.corrected")} {reasons.map((what) => t(`my.corrected.${what}`)).join(" ")}
    </Notice>
  );
}

function Whole({ schema, bill, files }: Awaited<ReturnType<typeof billOf>>) {
  const { bought, sold, sales, notices } = bill;
  const contract = nameOf(schema);
  const named = useNames(contract);
  const isPaidAsOne = bought.some((one) => one.seller);
  // Between two members this notice always applies, since each lacks the other's rows.
  const shown = notices.filter(({ code }) => code !== "uncompared" || !(isPaidAsOne || sales));
  return (
    <>
      <p class="on-paper">
        {t("entry.name")}: <b>{bill.name || named(bill.party)}</b>
      </p>
      {shown.map(({ code, text }) => (
        <Notice key={code} tone={code === "wrong" ? "bad" : "info"}>
          {translateText(text).replace(/^./, (letter) => letter.toUpperCase())}
        </Notice>
      ))}
      <Corrections documents={[...bought, ...sold, ...(sales?.documents ?? [])]} />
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
        </div>
        {isPaidAsOne && <p>{t("my.bill.as_one")}</p>}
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
      <DuesCard schema={schema} title={t("my.bill.all")} />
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

export function OneBill({ schema, month }: { schema: SchemaReply; month: string }) {
  const load = useLoad(() => billOf(schema, month), [nameOf(schema), month, language()]);
  return <Loaded load={load}>{(made) => <Whole {...made} />}</Loaded>;
}
