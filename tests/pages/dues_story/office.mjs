// An office with its bank, and the model: what each resident owes it in all, by the story's own sums.
import assert from "node:assert/strict";
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { RESIDENTS } from "./town.mjs";

export const euros = (cents) => `${(cents / 100).toFixed(2)} EUR`;
export const centsOf = (amount) => Math.round(Number.parseFloat(amount) * 100);
export const sum = (items) => items.reduce((total, { cents }) => total + cents, 0);

export function iban(number) {
  const account = `${number}`.padStart(18, "0");
  return `DE${`${98n - (BigInt(`${account}131400`) % 97n)}`.padStart(2, "0")}${account}`;
}

/**
 * A subclass adds `name`, `contract`, `clerk`, `checker`, `staff`, `steps`, and the methods `found`,
 * `pageOf`, `currentDocuments` and `chargesOf`.
 */
export class Office {
  /** What the bank has got, as in its files, with `account`, `case` and `state`. */
  orders = [];
  /** Invoices and reminders that the last step has written: { account, case, path, isInvoice }. */
  newDocuments = [];
  #lastAccount;

  constructor(town, firstAccount) {
    this.town = town;
    this.iban = iban(firstAccount);
    this.#lastAccount = firstAccount;
    this.accounts = RESIDENTS.map((resident, at) => ({
      ...resident,
      ...(at === 0 ? { iban: "", mandate: "" } : this.newMandate()),
      owed: 0, // billed, less what the bank's statements show as paid; without fees and penalties
      cases: new Map(), // by id, the days on which something is due
      stated: new Map(), // by id, the payments that her page showed last
      stopped: new Set(), // mandates, after a final return
      waitsUntil: "", // the day from which her unconfirmed change of account counts
    }));
  }

  newMandate() {
    const number = ++this.#lastAccount;
    return { iban: iban(number), mandate: `M-${number}` };
  }

  /** The rows of a people list: the office's, then the residents'. */
  listRows() {
    const address = { street: "1 rue Haute", postcode: "12250", city: "Roquefort", country: "FR" };
    const own = { name: this.name, email: "office@ville.example", iban: this.iban, creditor: "DE98ZZZ09999999999" };
    const hers = ({ name, email, iban, mandate }) => ({ name, email, iban, mandate, signed: mandate && "2025-01-15" });
    return [own, ...this.accounts.map(hers)].map((row) => ({ ...row, ...address, language: "en" }));
  }

  csv(rows) {
    const headings = [...new Set(rows.flatMap(Object.keys))];
    const lines = [headings, ...rows.map((row) => headings.map((heading) => row[heading] ?? ""))];
    return this.town.file("table.csv", lines.map((cells) => `${cells.join(",")}\n`).join(""));
  }

  run(...args) {
    return this.town.run(this.clerk, args);
  }

  /** Runs a command that writes documents, and returns their paths. */
  async written(...args) {
    const out = this.town.file("out");
    await this.run(...args, "--out", out);
    return existsSync(out) ? readdirSync(out).map((name) => join(out, name)) : [];
  }

  openOrders() {
    return this.orders.filter(({ state }) => state === "open");
  }

  /** The export that the web UI proposes, or undefined if it proposes none. */
  async nextExport() {
    const [{ collect, pay }] = await this.run("bank", "list-due", this.contract);
    const due = (collect?.orders ? collect : pay?.orders ? pay : undefined)?.due;
    return due && ["bank", "export", this.contract, `--due=${due}`];
  }

  /** The bank first executes the orders whose day has come. Returns their accounts. */
  async importStatement(addEntry = () => {}, payer = undefined) {
    const { town } = this;
    const due = this.openOrders().filter(({ day }) => day <= town.today);
    for (const name of new Set(due.map(({ batch }) => batch))) {
      await town.outside(
        "execute",
        this.iban,
        due.filter(({ batch }) => batch === name).map(({ id }) => id),
      );
    }
    for (const order of due) {
      order.state = "booked";
      order.account.owed -= order.cents;
    }
    await addEntry();
    const path = town.file("statement.xml");
    await town.outside("statement", this.iban, path, town.today);
    const command = ["bank", "import", this.contract, path];
    const [{ left }] = await town.run(this.clerk, command, payer ? null : 0);
    assert.ok(left.length <= 1, JSON.stringify(left));
    // A transfer with the amount of an open order is left to the clerk.
    if (left.length > 0) await this.run(...command, `--assign=${left[0].ref}=${payer}`);
    return due.map(({ account }) => account);
  }
}
