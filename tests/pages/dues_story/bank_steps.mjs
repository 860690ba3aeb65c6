// The steps that both offices have: orders, what the bank makes of them, transfers, mandates and days.
import { addDays } from "./calendar.mjs";
import { compareFile, dueInNextFile } from "./compare.mjs";
import { euros, iban } from "./office.mjs";

const WAITING_DAYS = 7;
const STRANGERS_IBAN = iban(999);

const describe = ({ account, cents, day }) => `${account.name} ${euros(cents)} on ${day}`;
/** Those that the bank has not executed yet. */
const stoppable = (office) => office.openOrders().filter(({ day }) => day > office.town.today);

/** Runs the export, and gives its files to the bank. */
export async function placeOrders(office, command) {
  const orders = [];
  for (const path of await office.written(...command)) {
    orders.push(...(await office.town.outside("upload", office.iban, path)));
  }
  // An export also writes the earlier files of its day, for a bank that does not have them yet.
  const isNew = ({ id }) => !office.openOrders().some((one) => one.id === id);
  const placed = compareFile(office, orders.filter(isNew));
  office.orders.push(...placed.map((one) => ({ ...one, state: "open" })));
  return { placed, text: placed.map(describe).join(", "), accounts: placed.map(({ account }) => account) };
}

function order(office) {
  if (dueInNextFile(office).length === 0) return undefined;
  return async () => placeOrders(office, await office.nextExport());
}

function withdrawal(office, dice) {
  const one = dice.pick(stoppable(office));
  if (!one) return undefined;
  return async () => {
    await office.run("bank", "withdraw", office.contract, one.batch, one.case);
    one.state = "withdrawn";
    return { text: describe(one), accounts: [one.account] };
  };
}

function rejection(office, dice) {
  const one = dice.pick(stoppable(office).filter(({ cents }) => cents > 0));
  if (!one) return undefined;
  return async () => {
    const [path, reason] = [office.town.file("report.xml"), dice.pick(["MS03", "AC01"])];
    await office.town.outside("reject", one.id, reason, path);
    await office.run("bank", "import", office.contract, path);
    one.state = "rejected";
    if (reason === "AC01") one.account.stopped.add(one.mandate);
    return { text: `${describe(one)}, ${reason}`, accounts: [one.account] };
  };
}

function booking(office, dice) {
  const one = dice.pick(office.openOrders());
  if (!one) return undefined;
  return async () => {
    await office.town.goTo(one.day);
    return { text: describe(one), accounts: await office.importStatement() };
  };
}

/** Of a debit that was booked, or that the same statement shows. */
const returned = (reasons, isFinal) => (office, dice) => {
  const { town } = office;
  const isRecent = ({ cents, day, state }) => cents > 0 && addDays(day, 56) > town.today && /open|booked/.test(state);
  const one = dice.pick(office.orders.filter(isRecent));
  if (!one) return undefined;
  return async () => {
    const reason = dice.pick(reasons);
    await town.goTo(one.day);
    const booked = await office.importStatement(() =>
      town.outside("give_back", office.iban, one.id, town.today, reason),
    );
    one.state = "returned";
    one.account.owed += one.cents;
    if (isFinal) one.account.stopped.add(one.mandate);
    return { text: `${describe(one)}, ${reason}`, accounts: [one.account, ...booked] };
  };
};

/** Mostly she was asked to. Sometimes she pays although she is debited. */
const transfer = (amountFor) => (office, dice) => {
  const { town } = office;
  const firsts = office.accounts.flatMap((account) =>
    [...account.stated].map(([id, [next]]) => ({ account, id, ...next })),
  );
  const methods = dice.chance(0.3) ? /transfer|debit/ : /transfer/;
  const one = dice.pick(firsts.filter(({ method, cents }) => methods.test(method) && cents > 1));
  if (!one) return undefined;
  return async () => {
    const { account, id } = one;
    const cents = amountFor(one.cents, dice);
    const receive = () => town.outside("receive", office.iban, town.today, cents, account.iban || STRANGERS_IBAN, id);
    const booked = await office.importStatement(receive, id);
    account.owed -= cents;
    return { text: `${account.name} ${euros(cents)} for ${id}`, accounts: [account, ...booked] };
  };
};

const mandate = (adds) => (office, dice) => {
  const { town, contract } = office;
  const has = ({ mandate, stopped }) => mandate !== "" && !stopped.has(mandate);
  const account = dice.pick(office.accounts.filter((one) => one.cases.size > 0 && has(one) !== adds));
  if (!account) return undefined;
  return async () => {
    const values = adds ? office.newMandate() : { mandate: "" };
    const columns = Object.entries({ ...values, signed: adds ? town.today : "" });
    await office.run(
      "directory",
      "edit",
      contract,
      account.party,
      ...columns.map(([name, value]) => `--set=${name}=${value}`),
    );
    Object.assign(account, values, { waitsUntil: addDays(town.today, WAITING_DAYS) });
    const confirms = dice.chance(0.6);
    if (confirms) {
      await town.run(office.checker, ["directory", "confirm", contract, account.party, `--iban=${account.iban}`]);
      account.waitsUntil = "";
    }
    return { text: `${account.name}, ${confirms ? "confirmed" : "not confirmed"}`, accounts: [account] };
  };
};

/** Mostly to the eve of a payment's day, that day, or the next. */
function days(office, dice) {
  const { town } = office;
  const stated = office.accounts.flatMap((account) => [...account.stated.values()].flat());
  const [next] = stated
    .map(({ day }) => day)
    .filter((day) => day > addDays(town.today, 1))
    .sort();
  if (stated.length === 0) return undefined;
  return async () => {
    await town.goTo(
      next && dice.chance(0.6) ? addDays(next, dice.between(-1, 1)) : addDays(town.today, dice.between(1, 35)),
    );
    return { text: `until ${town.today}`, accounts: office.accounts };
  };
}

export const BANK_STEPS = {
  order,
  withdrawal,
  rejection,
  booking,
  "retryable return": returned(["AM04", "MS03"], false),
  "final return": returned(["AC04", "MD01", "MD06"], true),
  "transfer in part": transfer((cents, dice) => dice.between(1, cents - 1)),
  "transfer in full": transfer((cents) => cents),
  "transfer of too much": transfer((cents, dice) => cents + dice.between(1, 2 * cents)),
  "mandate added": mandate(true),
  "mandate removed": mandate(false),
  days,
};
