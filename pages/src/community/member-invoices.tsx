/** A member's invoices and credit notes, the newest first. */
import type { Amount } from "concordat";
import { useState } from "preact/hooks";
import { filesOf, runAndSeal } from "../jobs/job";
import { NOTHING, peopleListOf, shortDay } from "../jobs/parts";
import type { Bill } from "../my/bills";
import { periodOf, periodText } from "../my/periods";
import { rowsIn } from "../my/shapes";
import { linesOf } from "../outbox/requests";
import { Action, save } from "../shell/controls";
import * as format from "../shell/format";
import { Card, Table } from "../shell/layout";
import { Loaded, useLive } from "../shell/load";
import { loadMessages, translate } from "../shell/messages";
import { PersonLink } from "../shell/names";
import { language, t, UserError } from "../shell/words";
import type { Membership } from "./member-record";

const [FIRST_ROWS, MORE_ROWS] = [12, 48];

/** Of `document` in either template, or of `sale_document`. */
interface Row {
  period: string;
  months?: bigint;
  number?: string;
  no?: bigint;
  side?: "made" | "used";
  producer?: string;
  payer?: string;
  seller?: string;
  issued: string;
  due: string;
  gross: Amount;
}

const billedIn = ({ period, months }: Pick<Row, "period" | "months">) =>
  periodOf(period, Number(months ?? 1));

/** The tables are keyed by period first, so the node finds her rows by its index. */
async function documentsOf({ of, schema, party }: Membership, most: number): Promise<Row[]> {
  const read = (table: string, key: string) =>
    rowsIn<Row>(schema, table, [], { where: { [key]: party }, descending: true }, most);
  const all = await Promise.all(
    of.isSeller
      ? [read("document", "who"), read("sale_document", "who")]
      : [read("document", "payer"), read("document", "seller")],
  );
  const order = ({ period, issued }: Row) => period + issued;
  return all
    .flat()
    .sort((a, b) => order(b).localeCompare(order(a)))
    .slice(0, most);
}

/** The periods in which she has sold. Her invoices to the others are one file for each. */
async function salesOf({ schema, party }: Membership, most: number): Promise<string[]> {
  const periods: string[] = [];
  let before: string | undefined;
  while (periods.length < most) {
    const newest = { where: { producer: party }, descending: true, before };
    const [row] = await rowsIn<Row>(schema, "sale_document", [], newest, 1);
    if (row === undefined) break;
    periods.push(billedIn(row));
    before = row.period;
  }
  return periods;
}

/** `stemOf` finds the file's name in her bill. */
async function saveFile(
  member: Membership,
  month: string,
  stemOf: (bill: Bill) => string | undefined,
) {
  const { of, party } = member;
  const options = {
    contract: of.name,
    month,
    member: party,
    lang: language(),
    "as-issued": "true",
  };
  const files = filesOf("people", [await peopleListOf(of.name)]);
  const [work] = await Promise.all([runAndSeal("bills", { options, files }), loadMessages()]);
  const [line] = linesOf(work.output);
  const name = of.isSeller ? `${line && stemOf(JSON.parse(line))}.pdf` : `${month}-${party}.html`;
  const file = work.files.find((one) => one.name === name);
  if (file === undefined) {
    throw new UserError(`${t("community.bills.not")} ${work.findings.map(translate).join(" · ")}`);
  }
  save(file.name, file.content);
}

export function Documents({ member, rows }: { member: Membership; rows: Row[] }) {
  const { of, party } = member;
  const isHerSale = ({ side, seller }: Row) => side === "made" || seller === party;
  const debtOf = (row: Row) => (isHerSale(row) ? row.gross.negate() : row.gross);
  const otherOf = (row: Row) => row.producer ?? (isHerSale(row) ? row.payer : row.seller);
  function kindOf(row: Row) {
    const isInvoice = of.isSeller ? debtOf(row).count > 0n : row.gross.count >= 0n;
    const other = otherOf(row);
    return (
      <div>
        {t(isInvoice ? "my.bill.invoice" : "my.bill.credit_note")}
        {other && (
          <div class="hint">
            <PersonLink contract={of.name} party={other} />
          </div>
        )}
      </div>
    );
  }
  function download(row: Row) {
    const number = row.number ?? `${row.no}`;
    const stemOf = ({ bought, sold }: Bill) =>
      [...bought, ...sold].find((one) => one.number === number)?.file;
    const label = t(of.isSeller ? "my.bill.pdf" : "member.invoices.page", { number });
    return <Action label={label} run={() => saveFile(member, billedIn(row), stemOf)} />;
  }
  return (
    <Table
      caption={t("member.invoices")}
      rows={rows}
      columns={[
        { head: t("community.books.period"), cell: (row) => periodText(billedIn(row)) },
        { head: t("community.what"), cell: kindOf },
        {
          head: t("community.pay_by"),
          cell: (row) => (debtOf(row).count > 0n ? shortDay(row.due) : NOTHING),
        },
        { head: t("community.amount"), cell: (row) => format.amount(debtOf(row)), figures: true },
        {
          head: t("member.invoices.file"),
          cell: (row) => <div class="community-actions">{download(row)}</div>,
        },
      ]}
    />
  );
}

export function MemberInvoices(member: Membership) {
  const [most, setMost] = useState(FIRST_ROWS);
  const produces = member.meters.some(({ side }) => side === "made");
  const load = useLive(
    () => Promise.all([documentsOf(member, most + 1), produces ? salesOf(member, most + 1) : []]),
    [member.of.name, member.party, most],
  );
  const overview = (period: string) => (
    <Action
      key={period}
      label={t("my.bill.pdf", { number: periodText(period) })}
      run={() => saveFile(member, period, ({ sales }) => sales?.file)}
    />
  );
  return (
    <Card title={t("member.invoices")}>
      <Loaded load={load}>
        {([rows, sales]) => (
          <>
            {rows.length + sales.length === 0 && <p>{t("member.invoices.none")}</p>}
            {rows.length > 0 && <Documents member={member} rows={rows.slice(0, most)} />}
            {sales.length > 0 && (
              <>
                <h3>{t("member.invoices.sales")}</h3>
                <div class="community-actions">{sales.slice(0, most).map(overview)}</div>
              </>
            )}
            {Math.max(rows.length, sales.length) > most && (
              <div class="buttons">
                <button type="button" onClick={() => setMost(most + MORE_ROWS)}>
                  {t("list.more")}
                </button>
              </div>
            )}
          </>
        )}
      </Loaded>
    </Card>
  );
}
