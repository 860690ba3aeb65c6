/** A member's invoices and credit notes as the ledger has them, also before they are archived. */
import type { Amount } from "concordat";
import { runAndSeal } from "../jobs/job";
import type { ListedDocument } from "../letters/document-list";
import { selfBilledKind } from "../my/bill-lines";
import type { Bill } from "../my/bills";
import { periodOf, periodText } from "../my/periods";
import { rowsIn } from "../my/shapes";
import { linesOf } from "../outbox/requests";
import { save } from "../shell/controls";
import { loadMessages, translate } from "../shell/messages";
import { partyName } from "../shell/names";
import { language, t, UserError } from "../shell/words";
import type { Membership } from "./member-record";

/** Of `document` or `sale_document`. */
interface Row {
  period: string;
  months?: bigint;
  number: string;
  cites?: string;
  side?: "made" | "used";
  producer?: string;
  issued: string;
  due: string;
  gross: Amount;
}

const billedIn = ({ period, months }: Pick<Row, "period" | "months">) =>
  periodOf(period, Number(months ?? 1));

/** The tables are keyed by period first, so the node finds her rows by its index. */
async function documentsOf({ schema, party }: Membership, most: number): Promise<Row[]> {
  const read = (table: string) =>
    rowsIn<Row>(schema, table, [], { where: { who: party }, descending: true }, most);
  const all = await Promise.all([read("document"), read("sale_document")]);
  const order = ({ period, issued }: Row) => period + issued;
  return all
    .flat()
    .sort((a, b) => order(b).localeCompare(order(a)))
    .slice(0, most);
}

/** One row of each period in which she has sold. Her invoices to the others are one file. */
async function salesOf({ schema, party }: Membership, most: number): Promise<Row[]> {
  const periods: Row[] = [];
  let before: string | undefined;
  while (periods.length < most) {
    const newest = { where: { producer: party }, descending: true, before };
    const [row] = await rowsIn<Row>(schema, "sale_document", [], newest, 1);
    if (row === undefined) break;
    periods.push(row);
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
  const [work] = await Promise.all([runAndSeal("bills", { options }), loadMessages()]);
  const [line] = linesOf(work.output);
  const name = `${line && stemOf(JSON.parse(line))}.pdf`;
  const file = work.files.find((one) => one.name === name);
  if (file === undefined) {
    throw new UserError(`${t("community.bills.not")} ${work.findings.map(translate).join(" · ")}`);
  }
  save(file.name, file.content);
}

export interface Invoice extends ListedDocument {
  /** Its number in the archive, which has no overviews. */
  archivedAs?: string;
}

function kindOf({ side, cites, gross }: Row): string {
  if (side === "made") return selfBilledKind(cites);
  return t(gross.count < 0n ? "my.bill.credit_note" : "my.bill.invoice");
}

export async function invoiceOf(member: Membership, row: Row): Promise<Invoice> {
  const { side, gross, producer, number } = row;
  const amount = side === "made" ? gross.negate() : gross;
  const seller = producer && (await partyName(member.of.name, producer));
  const about = [periodText(billedIn(row)), seller];
  const stemOf = ({ bought, sold }: Bill) =>
    [...bought, ...sold].find((one) => one.number === number)?.file;
  return {
    title: `${kindOf(row)} ${number}`,
    about: about.filter(Boolean).join(" · "),
    issued: row.issued,
    due: row.due,
    amount,
    archivedAs: number,
    download: () => saveFile(member, billedIn(row), stemOf),
  };
}

function overviewOf(member: Membership, row: Row): Invoice {
  return {
    title: t("member.invoices.sales"),
    about: periodText(billedIn(row)),
    issued: row.issued,
    download: () => saveFile(member, billedIn(row), ({ sales }) => sales?.file),
  };
}

/** The newest `most` invoices, and as many overviews of her sales. */
export async function invoicesOf(member: Membership, most: number): Promise<Invoice[]> {
  const produces = member.meters.some(({ side }) => side === "made");
  const [rows, sales] = await Promise.all([
    documentsOf(member, most),
    produces ? salesOf(member, most) : [],
  ]);
  const invoices = await Promise.all(rows.map((row) => invoiceOf(member, row)));
  return [...invoices, ...sales.map((row) => overviewOf(member, row))];
}
