// An energy community: Lea and Omar buy what the roof of Ines makes.
import { addDays, addMonths, weekdayFrom } from "./calendar.mjs";
import { euros, Office } from "./office.mjs";
import { orderAfter } from "./stale_preview.mjs";
import { excusing } from "../reading_gaps.mjs";

const BUYS_CENTS = 18; // for a kWh, with VAT
const SELLS_CENTS = 10;
const PAYMENT_DAYS = 14;
const MONTHS_BEHIND = 3; // at the start, so that several can be closed on one day
const CORRECTABLE_MONTHS = 12;

const meterOf = ({ number }) => `0990000000000${number}`;
/** Some bills are below the smallest debit. */
const someKwh = (dice) => (dice.chance(0.2) ? dice.between(1, 5) : dice.between(6, 400));

function closing(office, dice) {
  const month = addMonths(office.firstMonth, office.months.size);
  if (addMonths(month, 1) > office.town.today) return undefined;
  return () => office.bill(month, [someKwh(dice), someKwh(dice)]);
}

const correction = (sign) => (office, dice) => {
  const oldest = addMonths(office.town.today, -CORRECTABLE_MONTHS);
  const [month, used] = dice.pick([...office.months].filter(([first]) => first > oldest)) ?? [];
  const whose = dice.between(0, 1);
  if (!month || used[whose] + sign < 1) return undefined;
  const change = sign > 0 ? someKwh(dice) : -dice.between(1, used[whose] - 1);
  return () => office.bill(month, used.with(whose, used[whose] + change));
};

function reminder(office, dice) {
  const { town, contract, clerk } = office;
  const isLate = ({ method, day }) => method === "transfer" && day === null;
  const account = dice.pick(office.accounts.filter(({ party, stated }) => stated.get(party)?.some(isLate)));
  if (!account) return undefined;
  return async () => {
    await town.submit([clerk], contract, "remind", { period: office.firstMonth, who: account.party });
    office.noteTerm(account);
    const paths = await office.written("letter", "write", "statement", contract, "--overdue", `--to=${account.party}`);
    office.newDocuments = paths.map((path) => ({ account, case: account.party, path }));
    return { text: account.name, accounts: [account] };
  };
}

export class Energy extends Office {
  name = "energy";
  contract = "solar.roq";
  clerk = "roq.office";
  checker = "roq.treasurer";
  staff = [this.clerk, this.checker];
  steps = {
    closing,
    "correction up": correction(1),
    "correction down": correction(-1),
    "correction during an order": orderAfter(correction(1)),
    reminder,
  };
  /** By its first day, the kWh that each buyer was billed for. */
  months = new Map();

  constructor(town) {
    super(town, 100);
    this.firstMonth = addMonths(`${town.today.slice(0, 8)}01`, -MONTHS_BEHIND);
  }

  async found() {
    const { clerk, contract, town } = this;
    await town.deploy("community", {
      name: contract,
      title: "Soleil",
      zone: "Europe/Paris",
      effective: this.firstMonth,
      parties: { organiser: clerk, grid: clerk, supplier: "roq.supplier", tax_office: "roq.tax" },
      terms: { energy_price: "0.15 EUR/kWh", member_fee: "0 EUR/kWh", vat: "20 pct" },
    });
    const business = (number) => ({ vat: `FR0000000000${number}`, register: `00000000${number}` });
    const [own, ...members] = this.listRows();
    const rows = this.accounts.map((account, at) => ({
      "member number": account.number,
      ...members[at],
      meter: meterOf(account),
      since: this.firstMonth,
    }));
    Object.assign(rows.at(-1), business(2), { price: "0.10", note: "Exempt from VAT" });
    this.list = this.csv([{ "member number": "organiser", ...own, ...business(1) }, ...rows]);
    await this.run("community", "import", "members", contract, this.list, `--checker=${this.checker}`);
  }

  noteTerm(account) {
    const days = account.cases.get(account.party) ?? [];
    account.cases.set(account.party, [...days, weekdayFrom(addDays(this.town.today, PAYMENT_DAYS))]);
  }

  /** The month has one hour of readings, in which the roof makes just what the buyers use. */
  async bill(month, used) {
    const { contract } = this;
    const before = this.months.get(month) ?? [0, 0];
    const kwh = [...used, used[0] + used[1]];
    const rows = ["00", "15", "30", "45"].map((minute) => ({
      start: `${addDays(month, 9)}T11:${minute}:00Z`,
      ...Object.fromEntries(this.accounts.map((account, at) => [`${meterOf(account)} (Wh)`, kwh[at] * 250])),
    }));
    const options = [`--as=${this.clerk}`, "--points", this.list, "--plausible", "--reason=Corrected"];
    await this.run("community", "import", "readings", contract, this.csv(rows), ...options);
    const excuses = excusing(this.accounts.map(({ party }) => party));
    await this.run("community", "close", contract, month.slice(0, 7), ...excuses);
    const paths = await this.written("invoice", "write", contract, month.slice(0, 7));
    this.months.set(month, used);

    const more = used.map((one, at) => one - before[at]);
    const cents = [...more.map((one) => one * BUYS_CENTS), -(more[0] + more[1]) * SELLS_CENTS];
    const accounts = this.accounts.filter((_, at) => cents[at] !== 0);
    for (const account of accounts) {
      account.owed += cents[account.number - 1];
      this.noteTerm(account);
      const hers = paths.filter((path) => path.endsWith(".pdf") && path.includes(account.party));
      this.newDocuments.push({ account, case: account.party, path: hers.sort().at(-1), isInvoice: true });
    }
    return { text: `${month.slice(0, 7)}, ${cents.map(euros).join(", ")}`, accounts };
  }

  pageOf() {
    return "#/my/bills";
  }

  /** By case. An invoice never changes, so it is the statement. */
  async currentDocuments(accounts) {
    const paths = await this.written(
      "letter",
      "write",
      "statement",
      this.contract,
      ...accounts.map(({ party }) => `--to=${party}`),
    );
    return new Map(accounts.map(({ party }) => [party, paths.find((path) => path.endsWith(`${party}.pdf`))]));
  }

  /** Reminders are free. */
  async chargesOf() {
    return [];
  }
}
