/** A line of an account: all that one record has posted to it, and why. */

import { Amount, type Json, NotProved, type Posting, type StatementOptions } from "concordat";
import type { SchemaEvent } from "concordat/proto/contracts";
import { careTitle } from "../care/postings";
import { schemaOfVersion } from "../shell/live";
import { gather } from "../shell/load";
import { knownName, partyName } from "../shell/names";
import { contractLabel, phraseOf } from "../shell/presentation";
import { type Proof, prove } from "../shell/receipt";
import { visit } from "../shell/visit";
import { isWord, t, type Word } from "../shell/words";
import { adjustmentReason, choiceOf, postingTitle } from "../values/labels";
import { reasonOf as returnReason } from "../values/return-reason";
import { selfBilledKind } from "./bill-lines";
import type { Account } from "./holdings";
import { periodOf, periodText } from "./periods";
import { isCommunity, nameOf } from "./shapes";

export interface Line {
  account: Account;
  position: bigint;
  time: Date;
  postings: Posting[];
  amount: Amount;
  /** After it. */
  balance: Amount;
  /** Absent while there is no receipt, or it does not hold. */
  proof?: Proof;
  event?: SchemaEvent;
  /** What it bills, where that may be a quarter or a year. */
  period?: string;
  /** From the rows that the record wrote. */
  title?(): string;
}

export function postingsOf({ schema, family, keys }: Account, options: StatementOptions) {
  return visit().ledger.statement(nameOf(schema), family, keys, { ...options, newestFirst: true });
}

export async function linesOfOne(account: Account, most: number, range: StatementOptions) {
  const lines: Line[] = [];
  for await (const posting of postingsOf(account, { ...range, pageSize: 200 })) {
    const { position, time, amount, balance } = posting;
    const last = lines.at(-1);
    if (last?.position === position) {
      last.postings.unshift(posting);
      last.amount = last.amount.add(amount);
    } else if (lines.length === most) {
      break;
    } else {
      lines.push({ account, position, time, postings: [posting], amount, balance });
    }
  }
  return lines;
}

async function recordOf({ account, position }: Line) {
  const accounts = [[nameOf(account.schema), account.family, ...account.keys] as const];
  const range = { accounts, fromPosition: position, follow: false };
  const [entry] = await gather(visit().ledger.watch(range), 1);
  return entry?.position === position ? entry : undefined;
}

/** The record's changes of a table, each ["put" or "del", contract, table, keys, fields]. */
async function effectsOn(table: string, line: Line): Promise<Json[][]> {
  const effects = ((await recordOf(line))?.effects ?? []) as Json[][];
  return effects.filter(([, , name]) => name === table);
}

type Issued = { number: string; gross: string; months: number; cites?: string };

function documentName({ number, gross, cites }: Issued): string {
  const kind = new Amount(gross).count < 0n ? "credit_note" : cites ? "debit_note" : "invoice";
  return `${t(`my.bill.${kind}`)} ${number}`;
}

/** The community's own documents: one for what she has bought, and one for what she has sold. */
async function partTitle(line: Line): Promise<Line["title"]> {
  const documents = (await effectsOn("document", line)).map(([, , , keys, fields]) => {
    const [period, , side] = keys as [string, string, string];
    return { ...(fields as Issued), period, side };
  });
  const [first] = documents;
  if (first === undefined) return undefined;
  const nameOfOne = (one: typeof first) =>
    one.side === "made" ? `${selfBilledKind(one.cites)} ${one.number}` : documentName(one);
  return () =>
    t("my.why.documents", {
      documents: documents.map(nameOfOne).join(", "),
      month: periodText(periodOf(first.period, Number(first.months))),
    });
}

/** A period has a document of each producer, so the line names it. */
async function saleTitle(line: Line): Promise<Line["title"]> {
  const contract = nameOf(line.account.schema);
  const [, , , keys, fields] = (await effectsOn("sale_document", line)).at(-1) ?? [];
  if (!Array.isArray(keys)) return undefined;
  const [, buyer, producer] = keys as [string, string, string];
  const isBuyer = buyer === visit().party;
  return () =>
    t(isBuyer ? "my.bill.from" : "my.bill.to", {
      kind: documentName(fields as Issued),
      who: knownName(isBuyer ? producer : buyer, contract),
    });
}

/** A change posts only the difference, whereas its row has all that it adds to her debt. */
function adjustmentWord({ account, amount }: Line, fields: Json | undefined): Word {
  const { owed } = fields as { owed: string };
  const isChange = account.family === "wallet" && !amount.negate().equals(owed);
  return isChange ? "my.adjustment.changed" : "my.adjustment";
}

/** The kind and the reason are keys of the row that an adjustment writes or removes. */
async function adjustmentTitle(line: Line): Promise<Line["title"]> {
  const contract = nameOf(line.account.schema);
  const [action, , , keys, fields] = (await effectsOn("adjustment", line)).at(-1) ?? [];
  if (!Array.isArray(keys)) return undefined;
  const [, , kind, reason] = keys as [string, string, string, string];
  const word = action === "del" ? "my.adjustment.cancelled" : adjustmentWord(line, fields);
  return () =>
    t(word, { kind: choiceOf(contract, "kind", kind), reason: adjustmentReason(reason) });
}

/** The bank's reason is on the entry that it has returned. */
async function returnTitle(line: Line): Promise<Line["title"]> {
  const entries = (await effectsOn("bank_entry", line)).map(([, , , , fields]) => fields);
  const code = (entries as { return_code?: string }[]).find((one) => one?.return_code)?.return_code;
  if (code === undefined || line.amount.count >= 0n) return undefined;
  return () => t("my.why.debit_returned", { reason: returnReason(code) });
}

/** An undo may post by the same clause as a return. */
async function isUndo(line: Line, event: SchemaEvent | undefined): Promise<boolean> {
  const action = event?.name === "bank_returned" ? (await recordOf(line))?.action : event?.name;
  return action === "bank_undo";
}

async function titleOf(line: Line, event: SchemaEvent | undefined): Promise<Line["title"]> {
  const { schema } = line.account;
  if (await isUndo(line, event)) return () => t("my.why.bank_undo");
  if (isCommunity(schema)) {
    if (event?.name === "adjust") return adjustmentTitle(line);
    if (event?.name === "close_sale") return saleTitle(line);
    if (event?.name === "close_part") return partTitle(line);
    if (event?.name === "bank_returned") return returnTitle(line);
  }
  return careTitle(nameOf(schema), line.position);
}

/** Clauses are numbered by the version that judged, which the receipt names. */
async function withProof(line: Line, policy: string): Promise<Line> {
  const proof = await prove(await visit().ledger.receipt(line.position), policy);
  if (proof.record.position !== line.position) throw new NotProved("another record", "ask again");
  const { events } = await schemaOfVersion(line.account.schema, proof.record.contractVersion);
  const clause = line.postings[0]?.clause;
  const event = events.find(({ clauses }) => clauses.some(({ number }) => number === clause));
  const title = await titleOf(line, event).catch(() => undefined);
  if (event?.name !== "close_part" && event?.name !== "close_sale") {
    return { ...line, proof, event, title };
  }
  const month = `${proof.record.legalDate?.slice(0, 7)}-01`;
  const [closed] = await gather(
    visit().ledger.rows(nameOf(line.account.schema), "closed", [month]),
  );
  return { ...line, proof, event, title, period: periodOf(month, Number(closed?.months ?? 1)) };
}

/** Of the newest `most` records in the range. `next`: the position before which there are more. */
export async function linesOf(accounts: Account[], most: number, range: StatementOptions = {}) {
  const [policy, ...each] = await Promise.all([
    visit().ledger.policy(),
    ...accounts.map((account) => linesOfOne(account, most + 1, range)),
  ]);
  const all = each.flat().sort((a, b) => Number(b.position - a.position));
  const positions = [...new Set(all.map(({ position }) => position))];
  const next = positions.length > most ? positions[most - 1] : undefined;
  const shown = all.filter(({ position }) => position >= (next ?? 0n));
  const names = shown.flatMap(({ account, postings }) =>
    postings.map((posting) => partyName(nameOf(account.schema), counterOf(posting).who ?? "")),
  );
  const lines = await Promise.all(shown.map((line) => withProof(line, policy).catch(() => line)));
  await Promise.all(names);
  return { lines, next };
}

/** The account on the other side: "wallet[c01]", "vat_due", or a place in JSON. */
export function counterOf({ counter }: Posting): { family: string; who: string | undefined } {
  const [family = "", who] = counter.startsWith("[")
    ? (JSON.parse(counter) as string[])
    : counter.replace(/ \(issued\)$/, "").split(/[[\],]/);
  return { family, who };
}

export function clauseOf({ event, account }: Line, { clause }: Posting): string | undefined {
  const title = event?.clauses.find(({ number }) => number === clause)?.title;
  const contract = nameOf(account.schema);
  return postingTitle(contract, clause) ?? (title && phraseOf(contract, title));
}

/** In the reader's language for the events that the pages know, else in the contract's words. */
export function reasonOf(line: Line): string {
  if (line.title) return line.title();
  if (line.period !== undefined) return t("my.why.billed", { month: periodText(line.period) });
  const [first] = line.postings as [Posting];
  const { who } = counterOf(first);
  const event = `my.why.${line.event?.name}`;
  const word = [`${event}.${line.amount.count < 0n ? "out" : "in"}`, event].find(isWord);
  const own = postingTitle(nameOf(line.account.schema), first.clause);
  if (own !== undefined && !(word && who && t(word).includes("{who}"))) return own;
  if (word !== undefined && (who !== undefined || !t(word).includes("{who}"))) {
    return t(word, { who: knownName(who ?? "", nameOf(line.account.schema)) });
  }
  const inHistory = contractLabel(nameOf(line.account.schema), `history.${first.clause}`);
  return inHistory ?? clauseOf(line, first) ?? t("my.entry");
}

/** One posting of a bill. */
export function partOf(posting: Posting): string {
  const { family, who } = counterOf(posting);
  const word = `my.part.${family}`;
  return isWord(word) ? t(word) : t("my.part.other", { who: knownName(who ?? family) });
}
