/** Bills: the list from the ledger's rows, one bill as `concordat bill` makes it at the desk. */

import { Amount } from "concordat";
import type { SchemaReply } from "concordat/proto/contracts";
import { href } from "../shell/address";
import { save } from "../shell/controls";
import { desk, type Work } from "../shell/desk";
import * as format from "../shell/format";
import { Card, Figure, Notice } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { loadMessages, translateText } from "../shell/messages";
import { listsOf, useNames } from "../shell/names";
import { headerParties } from "../shell/roles";
import { visit } from "../shell/visit";
import { language, t, UserError } from "../shell/words";
import { documentTables, type Holdings, type Side } from "./holdings";
import { monthsOfPeriod, periodOf, periodText } from "./periods";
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
  /** In place of payer and seller, where the community is always one of them. */
  who?: string;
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
      const { payer = row.side === "used" && row.who, seller = row.side === "made" && row.who } =
        row;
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
interface BillLine {
  kind: "local" | "fee" | "excise" | "surplus" | "fixed" | "charge";
  producer?: string | null;
  text?: string | null;
  mwh: number;
  eur_per_kwh: string;
  net_cents: number;
  why?: string;
}

interface Document {
  kind: "invoice" | "credit_note" | "debit_note" | "correction";
  seller?: string;
  payer?: string;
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

export interface Bill {
  party: string;
  name: string;
  notices: { code: string; text: string }[];
  bought_gross_cents: number;
  sold_net_cents: number;
  owed_cents: number;
  being_collected_cents: number;
  bought: Document[];
  sold: Document[];
}

export const euros = (cents: number) => format.amount(new Amount(BigInt(cents), 2, "EUR"));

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

/** A PDF for each document, or one web page where the producers sell. */
function filesOfBill({ party, bought, sold }: Bill, month: string, { files }: Work) {
  const wanted = [
    ...[...bought, ...sold].map(({ file, number }) => ({
      name: `${file}.pdf`,
      label: t("my.bill.pdf", { number: number ?? t("community.draft") }),
    })),
    { name: `${month}-${party}.html`, label: t("my.bill.save") },
  ];
  return wanted.flatMap(({ name, label }) =>
    files.filter((file) => file.name === name).map((file) => ({ ...file, label })),
  );
}

function detailOf({ why, text, mwh, eur_per_kwh }: BillLine): string {
  if (why || !mwh) return why ?? text ?? "";
  const price = format.number(eur_per_kwh, { minimumFractionDigits: 2, maximumFractionDigits: 5 });
  return `${format.energy(new Amount(BigInt(mwh), 3, "Wh"), 3)} × ${price}\u00a0€/kWh`;
}

function Paper(props: { contract: string; document: Document; sold: boolean }) {
  const { document, sold } = props;
  const { kind, number, issued, due, lines, undone } = document;
  const shown = useNames(props.contract);
  const other = sold ? document.payer : document.seller;
  const title = other
    ? t(sold ? "my.bill.to" : "my.bill.from", { kind: t(`my.bill.${kind}`), who: shown(other) })
    : t(`my.bill.${sold && kind === "invoice" ? "credit_note" : kind}`);
  const dates = issued &&
    due && { number: number ?? "", issued: format.day(issued), due: format.day(due) };
  const row = (line: BillLine, sign: number) => (
    <li>
      <div>
        {sign > 0
          ? t(`my.line.${line.kind}`)
          : t("my.line.undone", { what: t(`my.line.${line.kind}`) })}{" "}
        {line.producer && `(${shown(line.producer)})`}
        {sign > 0 && <p class="hint">{detailOf(line)}</p>}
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
      <ul class="my-lines">
        {lines.map((line) => row(line, 1))}
        {undone.map((line) => row(line, -1))}
        <li>
          {t("my.part.vat_due")} <span class="figures">{euros(document.vat_cents)}</span>
        </li>
        {!!document.earlier_cents && (
          <li>
            {t("my.bill.earlier")} <span class="figures">{euros(-document.earlier_cents)}</span>
          </li>
        )}
      </ul>
    </details>
  );
}

function Whole({ contract, bill, files }: Awaited<ReturnType<typeof billOf>>) {
  const { bought, sold, notices, being_collected_cents: collected } = bill;
  return (
    <>
      <p class="on-paper">
        {t("entry.name")}: <b>{visit().party}</b>
      </p>
      {notices.map(({ code, text }) => (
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
          {bought.length > 0 && <Figure label={t("my.bill.owed")} value={euros(bill.owed_cents)} />}
        </div>
        {collected === 0 && bill.owed_cents > 0 && <p>{t("my.bill.how")}</p>}
        {collected > 0 && (
          <Notice tone="info">{t("my.bill.collected", { amount: euros(collected) })}</Notice>
        )}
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
    </>
  );
}

export function OneBill({ contract, month }: { contract: string; month: string }) {
  const load = useLoad(() => billOf(contract, month), [contract, month, language()]);
  return <Loaded load={load}>{(made) => <Whole {...made} />}</Loaded>;
}
