// The comparisons after a step. A resident's page is compared with her PDF and its e-mail; then
// home, the bank's files and the model are compared with the page.
import assert from "node:assert/strict";
import { execute } from "../lab.mjs";
import { businessDayFrom, firstDebitDay } from "./calendar.mjs";
import { centsOf, sum } from "./office.mjs";
import { readHome, readPage } from "./screens.mjs";
import { amountIn, instalmentsInLetter, paymentsInLetter } from "./texts.mjs";

export const COMPARED = ["model", "home", "PDF", "e-mail", "invoice", "preview", "bank file", "open orders"];

const show = (value) => JSON.stringify(value);
const sorted = (items) => items.map(show).sort();
const count = ({ compared }, what, payments) => (compared[what] = (compared[what] ?? 0) + payments.length);

function same(actual, expected, what) {
  assert.ok(show(actual) === show(expected), `${what}: ${show(actual)}, but ${show(expected)}`);
}

/** The PDF's text. The e-mail that brought this file must state the same payments. */
async function readLetter(town, account, path) {
  assert.ok(path, `${account.name} lacks a document`);
  const text = await execute("pdftotext", ["-raw", path, "-"]);
  const inEmail = paymentsInLetter(await town.emailWith(account, path));
  same(inEmail, paymentsInLetter(text), `the e-mail and ${path}`);
  count(town, "e-mail", inEmail);
  return text;
}

/** A notice spells out the next payment, and has a table of all instalments. */
function compareLetter(text, onPage, { today }, what) {
  const [said, table] = [paymentsInLetter(text), instalmentsInLetter(text)];
  same(said, table.length > 0 ? onPage.slice(0, Math.max(said.length, 1)) : onPage, `${what} and the page`);
  if (table.length === 0) return;
  const owed = onPage.filter(({ cents }) => cents > 0);
  const isAtOnce = (row, at) =>
    owed[at]?.day === null && (row.day < firstDebitDay(today) || owed[at].method !== "transfer");
  const rows = table.map((row, at) => [row.cents, isAtOnce(row, at) ? null : row.day]);
  same(
    rows,
    owed.map(({ cents, day }) => [cents, day]),
    `the instalments of ${what} and the page`,
  );
}

/** An invoice announces all debits and payouts. It asks for a transfer of its own part only, and names the rest. */
function compareInvoice(text, onPage, what) {
  const said = paymentsInLetter(text);
  const asked = onPage.filter(({ method }) => method === "transfer");
  if (asked.length === 0) return same(said, onPage, `${what} and the page`);
  const earlier = amountIn(text, "also shows AMOUNT outstanding") ?? 0;
  same(sum(said) + earlier, sum(asked), `${what} with the earlier debt, and the page`);
  for (const { method, day } of said) same([method, day], ["transfer", asked.at(-1).day], `${what} and the page`);
}

/** Her payments, by case: first those that the bank has, then the others. */
function split(office, account, id) {
  const ordered = office.openOrders().filter((order) => order.account === account && order.case === id);
  const payments = account.stated.get(id);
  return { ordered, first: payments.slice(0, ordered.length), rest: payments.slice(ordered.length) };
}

const isDebited = ({ mandate, stopped }) => mandate !== "" && !stopped.has(mandate);

/** A late tax costs a fee, so she transfers what no debit can collect in time. */
function missesDebit({ name, town }, { waitsUntil }, dueDays) {
  const first = firstDebitDay(waitsUntil > town.today ? waitsUntil : town.today);
  return name === "tax" && dueDays.some((day) => businessDayFrom(day) < first);
}

async function compareModel(office, account) {
  const { town } = office;
  const [all, charges] = [[...account.stated.values()].flat(), await office.chargesOf(account)];
  same(sum(all), account.owed + sum(charges), `the sum of ${account.name}'s payments ${show(all)}, and the model`);
  account.returns = (await office.returnsOf?.(account)) ?? [];
  for (const [id, dueDays] of account.cases) {
    const { ordered, first, rest } = split(office, account, id);
    const inFiles = ordered.map(({ cents, day }) => ({ method: cents > 0 ? "debit" : "payout", cents, day }));
    same(sorted(first), sorted(inFiles), `the page of ${id} and the bank's files`);
    count(town, "open orders", ordered);
    const terms = [...charges, ...account.returns].filter((one) => one.case === id).map(({ day }) => day);
    const mayMiss = missesDebit(office, account, dueDays) || terms.length > 0;
    for (const payment of rest.filter((one) => one.cents > 0 && one.method !== "carried")) {
      const isMissed = office.name === "tax" && mayMiss && payment.method === "transfer";
      const method = isDebited(account) && !isMissed ? "debit" : "transfer";
      const days = method === "debit" ? dueDays.map(businessDayFrom) : [...dueDays, ...terms];
      same(payment.method, method, `the method of ${id} and the model`);
      assert.ok(
        payment.day === null || (payment.day >= town.today && days.includes(payment.day)),
        `${id} is due on ${days}, but ${show(payment)}`,
      );
    }
  }
  count(town, "model", all);
}

/** The figure is one payment of her first day, as its page has it. Each case that she must act on is a task. */
async function compareHome(page, town, { name, cases, stated }) {
  const nexts = [...stated].map(([id, [next]]) => [id, next]);
  const moving = nexts.filter(([, next]) => next && next.method !== "carried");
  const [earliest] = moving.map(([, { day }]) => day ?? "").sort();
  const open =
    moving.length > 0 ? moving.filter(([, { day }]) => (day ?? "") === earliest) : nexts.filter(([, next]) => next);
  const allowed = (open.length > 0 ? open : nexts).map(show);
  const toDo = moving.filter(([, { method }]) => method === "transfer");
  await readHome(page, cases, (figures, tasks) => {
    assert.ok(
      figures.length === 1 && allowed.includes(show(figures[0])),
      `${name}'s home: ${show(figures)}, but ${allowed}`,
    );
    same(sorted(tasks), sorted(toDo), `${name}'s tasks and pages`);
  });
  count(town, "home", [...open.slice(0, 1), ...toDo]);
}

/** What the pages have promised for the next file: the earliest debits, and all payouts. */
export function dueInNextFile(office) {
  const { today } = office.town;
  const payable = office.accounts.filter(({ waitsUntil }) => waitsUntil <= today);
  const all = payable.flatMap((account) =>
    [...account.stated.keys()].flatMap((id) =>
      split(office, account, id).rest.map((one) => ({ account, case: id, ...one })),
    ),
  );
  // A file also takes what she should have transferred in place of a debit. After a return it waits for her first.
  const missed = all.filter(({ method, account }) => method === "transfer" && isDebited(account));
  const rests = ({ account, case: id }) => account.returns.some((one) => one.case === id && one.restsUntil >= today);
  const debits = [
    ...all.filter(({ method }) => method === "debit"),
    ...missed.filter((one) => !rests(one)).map((one) => ({ ...one, cents: 0, day: null })),
  ].map((one) => ({ ...one, day: one.day ?? firstDebitDay(today) }));
  const [first] = debits.map(({ day }) => day).sort();
  const due = debits.filter(({ day }) => day === first);
  const byCase = new Map(due.map((one) => [one.case, one]));
  const orders = [...byCase].map(([id, one]) => ({
    ...one,
    cents: sum([...due, ...missed].filter((part) => part.case === id)),
  }));
  return [...orders, ...all.filter(({ method }) => method === "payout")];
}

/** `orders` are a file's. A payout has no day until it is ordered. Returns them with account and case. */
export function compareFile(office, orders, what = "bank file") {
  const promised = dueInNextFile(office);
  const line = ({ iban, cents, day }) => [iban, cents, cents > 0 ? day : null];
  const lineOf = (one) => line({ ...one, iban: one.account.iban });
  same(sorted(orders.map(line)), sorted(promised.map(lineOf)), `the ${what} and the pages`);
  count(office.town, what, orders);
  return orders.map((order) => {
    const names = (one) => order.text.split(/[\s,]+/).includes(one.case);
    const found = promised.find((one) => show(lineOf(one)) === show(line(order)) && names(one));
    assert.ok(found, `the ${what} names another bill: ${show(order)}`);
    return { ...order, account: found.account, case: found.case };
  });
}

/** A real export would change the story, so between orders it is `--dry-run`. */
async function comparePreview(office) {
  const command = await office.nextExport();
  const [{ batches }] = command ? await office.run(...command, "--dry-run") : [{ batches: [] }];
  const orders = batches.flatMap(({ way, due, orders }) =>
    orders.map(({ iban, amount, who }) => ({
      iban,
      cents: centsOf(amount) * (way === "collect" ? 1 : -1),
      day: due,
      text: who,
    })),
  );
  compareFile(office, orders, "preview");
}

async function compareNewDocuments(office) {
  for (const { account, case: id, path, isInvoice } of office.newDocuments.splice(0)) {
    const [text, onPage] = [await readLetter(office.town, account, path), account.stated.get(id)];
    const said = paymentsInLetter(text);
    if (isInvoice) compareInvoice(text, onPage, path);
    else same(said, onPage.slice(0, Math.max(said.length, 1)), `${path} and the page`);
    count(office.town, isInvoice ? "invoice" : "PDF", said);
  }
}

async function compareAccount(office, account, documents) {
  const { town } = office;
  const page = town.pages.get(account.party);
  for (const id of account.cases.keys()) {
    const text = await readLetter(town, account, documents.get(id));
    const check = (onPage) => compareLetter(text, onPage, town, documents.get(id));
    account.stated.set(id, await readPage(page, office.pageOf(id), id, check));
    count(town, "PDF", account.stated.get(id));
  }
  await compareModel(office, account);
  await compareHome(page, town, account);
}

const waitingLetters = async (office) => (await office.run("letter", "list-waiting", office.contract))[0];

/** The office knew, before it wrote again, of each case whose debit had become a transfer, or the reverse. */
function compareEndedDebits(account, before, { to_correct: listed }) {
  const isDebit = ({ method }) => method === "debit";
  for (const [id, payments] of account.stated) {
    const hasEnded = before.get(id)?.[0]?.method === "debit" && payments.some(({ method }) => method === "transfer");
    assert.ok(!hasEnded || listed.some((one) => one.case === id), `nobody is to tell ${account.name} to transfer ${id}`);
    const wasTransfer = before.get(id)?.[0]?.method === "transfer" && !before.get(id).some(isDebit);
    const hasBegun = wasTransfer && payments.some(isDebit) && !payments.some(({ method }) => method === "transfer");
    assert.ok(!hasBegun || listed.some((one) => one.case === id), `nobody is to tell ${account.name} not to transfer ${id}`);
  }
}

/** `changed`: the accounts that the step has touched. The next bank file is compared for all. */
export async function compare(office, changed) {
  const accounts = office.accounts.filter((account) => changed.includes(account) && account.cases.size > 0);
  const [waiting, before] = [await waitingLetters(office), accounts.map(({ stated }) => new Map(stated))];
  const documents = accounts.length > 0 ? await office.currentDocuments(accounts) : undefined;
  await Promise.all(accounts.map((account) => compareAccount(office, account, documents)));
  if (office.newDocuments.length === 0) accounts.forEach((account, at) => compareEndedDebits(account, before[at], waiting));
  await compareNewDocuments(office);
  await comparePreview(office);
}
