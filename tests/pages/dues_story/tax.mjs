// A tax office. The tax is a tenth of its base.
import { addDays, addMonths } from "./calendar.mjs";
import { centsOf, euros, Office } from "./office.mjs";

const [OFFICE, COUNCIL, CONTROLLER] = ["annecy.fisc", "annecy.conseil", "annecy.controle"];
const DAYS_TO_PAY = 20;
const [DAYS_TO_REPAY, IMPORT_DAYS] = [14, 7];
const SMALLEST_INSTALMENT = 3000;
const BILLS_MAX = 3; // for each resident, without supplements: each has a page to compare
const CORRECTIONS_MAX = 3;

const baseOf = (cents) => euros(cents * 10);
/** What is left of the tax on the first notice. */
const ownTax = ({ gross, relief, raised }) => gross - relief - raised;
const monthsFrom = (first, count) => Array.from({ length: count }, (_, at) => addMonths(first, at));
const toPay = ({ id, account }) => account.stated.get(id).filter(({ cents }) => cents > 0);

function bill(office, dice) {
  const hasRoom = (account) => office.bills.filter((one) => one.account === account).length < BILLS_MAX;
  const account = dice.pick(office.accounts.filter(hasRoom));
  if (!account) return undefined;
  return async () => {
    const { town, contract, newYear } = office;
    const [id, cents] = [
      `TF-${office.bills.length + 1}`,
      dice.chance(0.1) ? dice.between(100, 900) : dice.between(9000, 120_000),
    ];
    const values = { id, payer: account.party, kind: "land", base_day: newYear, base: baseOf(cents), object: id };
    await town.submit([OFFICE], contract, "assess", values);
    const due = office.issue(account, id, cents);
    office.bills.push({ id, account, due, gross: cents, relief: 0, raised: 0, corrections: 0, grants: 0 });
    return { text: `${id} of ${account.name}, ${euros(cents)}`, accounts: [account] };
  };
}

const correction = (sign) => (office, dice) => {
  const one = dice.pick(office.bills.filter((each) => each.corrections < CORRECTIONS_MAX && ownTax(each) > 1));
  if (!one) return undefined;
  return async () => {
    const { id, account } = one;
    const cents = sign * dice.between(1, sign > 0 ? 30_000 : one.gross - one.relief - 1);
    const no = ++one.corrections;
    one.gross += cents;
    one.raised = Math.max(one.raised + cents, 0);
    const values = { id, no, reason: "Measured again", base: baseOf(one.gross), supplement: `${id}-S${no}` };
    await office.town.submit([OFFICE, CONTROLLER], office.contract, "correct_bill", values);
    if (sign > 0) office.issue(account, values.supplement, cents);
    else account.owed += cents;
    return { text: `${id} of ${account.name}, ${euros(cents)}`, accounts: [account] };
  };
};

function relief(office, dice) {
  const one = dice.pick(office.bills.filter((each) => ownTax(each) > 1));
  if (!one) return undefined;
  return async () => {
    const { id, account } = one;
    const cents = dice.between(1, Math.ceil(ownTax(one) / 2));
    one.relief += cents;
    account.owed -= cents;
    one.reliefs = (one.reliefs ?? 0) + 1;
    const values = { id, no: one.reliefs, amount: euros(cents), reason: "Hardship" };
    await office.town.submit([OFFICE, CONTROLLER], office.contract, "relieve", values);
    return { text: `${id} of ${account.name}, ${euros(cents)}`, accounts: [account] };
  };
}

/** The contract refuses instalments while a debit is ordered. */
function spreadable(office, least) {
  const isOrdered = ({ id }) => office.openOrders().some((order) => order.case === id);
  return office.bills.filter((one) => !isOrdered(one) && toPay(one).some(({ cents }) => cents >= least));
}

function instalmentsChosen(office, dice) {
  const { town, contract } = office;
  const mayChoose = ({ due, grants, isSpread }) => town.today <= due && grants === 0 && !isSpread;
  const one = dice.pick(spreadable(office, 2 * SMALLEST_INSTALMENT).filter(mayChoose));
  if (!one) return undefined;
  return async () => {
    const { id, account, due } = one;
    const days = monthsFrom(due, dice.between(2, Math.min(6, Math.floor(toPay(one)[0].cents / SMALLEST_INSTALMENT))));
    await town.submit([account.party], contract, "spread", { id, parts: days.map((_, at) => ({ no: at + 1 })) });
    one.isSpread = true;
    account.cases.set(id, days);
    return { text: `${id} of ${account.name}, ${days.length}`, accounts: [account] };
  };
}

function instalmentsGranted(office, dice) {
  const { town, contract } = office;
  const one = dice.pick(spreadable(office, SMALLEST_INSTALMENT).filter(({ grants }) => grants < 2));
  if (!one) return undefined;
  return async () => {
    const { id, account, due } = one;
    const days = monthsFrom(addDays(due > town.today ? due : town.today, dice.between(0, 20)), dice.between(1, 4));
    const values = { id, no: ++one.grants, count: days.length, first_due: days[0], reason: "On request" };
    await town.submit([OFFICE], contract, "grant_instalments", values);
    account.cases.set(id, days);
    return { text: `${id} of ${account.name}, ${days.length} from ${days[0]}`, accounts: [account] };
  };
}

/** The contract reminds by itself, a week after a day has passed. */
function reminder(office, dice) {
  const { town, contract } = office;
  const late = office.bills.flatMap((one) =>
    toPay(one)
      .slice(0, 1)
      .map((next) => ({ ...one, ...next })),
  );
  const one = dice.pick(late.filter(({ method, cents }) => method === "transfer" && cents >= SMALLEST_INSTALMENT));
  if (!one) return undefined;
  return async () => {
    await town.goTo(addDays(one.day ?? town.today, 8));
    const paths = await office.written("letter", "write", "tax-reminder", contract, `bill:${one.id}`);
    office.newDocuments = paths.map((path) => ({ account: one.account, case: one.id, path }));
    return { text: `${one.id} of ${one.account.name}, on ${town.today}`, accounts: [one.account] };
  };
}

/** The contract sets credit off a minute after it arises. */
function minutes(office) {
  return async () => {
    await office.town.letMinutesPass(5);
    return { text: "5", accounts: office.accounts };
  };
}

export class Tax extends Office {
  name = "tax";
  contract = "taxes.annecy";
  clerk = OFFICE;
  checker = CONTROLLER;
  staff = [OFFICE, COUNCIL, CONTROLLER];
  steps = {
    bill,
    "correction up": correction(1),
    "correction down": correction(-1),
    relief,
    "instalments chosen": instalmentsChosen,
    "instalments granted": instalmentsGranted,
    reminder,
    minutes,
  };
  bills = [];

  constructor(town) {
    super(town, 200);
    this.newYear = `${town.today.slice(0, 4)}-01-01`;
  }

  async found() {
    const { contract, town, newYear } = this;
    await town.deploy("tax", {
      name: contract,
      title: "Taxes",
      zone: "Europe/Paris",
      effective: newYear,
      parties: { office: OFFICE, collector: OFFICE, bank: OFFICE, council: COUNCIL, controller: CONTROLLER },
      terms: { days_to_pay: DAYS_TO_PAY, reminder_fee: "8.00 EUR", penalty: "10 pct" },
    });
    const parties = [OFFICE, ...this.accounts.map(({ party }) => party)];
    const list = this.csv(this.listRows().map((row, at) => ({ party: parties[at], ...row })));
    await this.run("directory", "store", contract, list, `--checker=${CONTROLLER}`);
    await town.submit([OFFICE, COUNCIL], contract, "set_rate", {
      kind: "land",
      since: newYear,
      part: "10 pct",
      free: "0 EUR",
    });
  }

  /** Returns its due date. */
  issue(account, id, cents) {
    const due = addDays(this.town.today, DAYS_TO_PAY);
    account.owed += cents;
    account.cases.set(id, [due]);
    return due;
  }

  pageOf(id) {
    return `#/cases/${this.contract}/mine/bill!${id}`;
  }

  /** A payment may undo a reminder's fee. The contract then orders no refund for an hour. */
  async importStatement(...how) {
    const accounts = await super.importStatement(...how);
    const holds = this.accounts.map(({ party }) => this.town.run(party, ["row", "list", `${this.contract}/setting_off`]));
    if ((await Promise.all(holds)).flat().some(({ row }) => Date.parse(row.until) > this.town.now())) {
      await this.town.letMinutesPass(61);
    }
    return accounts;
  }

  /** By case. A notice gets a new version whenever its payments change. */
  async currentDocuments(accounts) {
    const paths = await this.written(
      "letter",
      "write",
      "tax-notice",
      this.contract,
      ...accounts.map(({ party }) => `--to=${party}`),
    );
    return new Map(paths.map((path) => [/notice-(.*)\.pdf$/.exec(path)[1], path]));
  }

  /** Her debits that have come back: her last day to transfer, and the last on which no file repeats them. */
  async returnsOf({ cases }) {
    const rows = await this.run("row", "list", `${this.contract}/payment`);
    const returned = rows.filter(({ key: [id], row }) => cases.has(id) && row.returned && !row.withdrawn);
    return returned.map(({ key: [id], row }) => ({
      case: id,
      day: addDays(row.returned, DAYS_TO_REPAY),
      restsUntil: addDays(row.returned, DAYS_TO_REPAY + IMPORT_DAYS),
    }));
  }

  /** The model takes fees, penalties and their terms from the ledger; tests/office/tax.py checks them. */
  async chargesOf({ cases }) {
    const rows = await this.run("row", "list", `${this.contract}/dunning`);
    const all = rows.map(({ key: [id], row }) => ({
      case: id,
      cents: centsOf(row.fee) + centsOf(row.penalty),
      day: row.pay_by,
    }));
    return all.filter((charge) => cases.has(charge.case));
  }
}
