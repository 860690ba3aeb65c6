#!/usr/bin/env python3
"""Bank commands read fourteen months. What is older must still count: its sum, a reference that the
bank uses again, an order that comes back, a quoted invoice, a hold and a changed account."""
import json
from datetime import date, timedelta

import town

import play_bank  # isort: skip (town sets the path)
import unregistered_list  # isort: skip
from banking.clerk import cents_of  # isort: skip
from reading_gaps import excuse_all

check, equal = town.harness.check, town.harness.equal
ENERGY, MANAGER, GRID = "solar.town", "town.office", "town.grid"
MEMBERS = ("steady", "closed", "dormant", "debtor", "newcomer")
OWN = play_bank.iban("AT", 99)


def curve(meter, kwh):
    return {"meter": meter, "energy": [kwh * 10**6] + [0] * 95}


class Treasurer:
    def __init__(self, place):
        self.town, self.me = place, place.enrol(MANAGER, "ville")
        self.grid, self.bank = place.enrol(GRID, "ville"), play_bank.Bank(OWN, "at")
        self.ibans = {who: play_bank.iban("AT", n) for n, who in enumerate(MEMBERS)}
        self.me.run("community", "new", "town", "--dir=.", "--no-key", "--country=AT", "--fee=0",
                    f"--grid={GRID}", "--effective=2027-01-01", "--shares=ledger", "--price=0.10")
        place.council.run("proposal", "new", "contract", self.me.home / "town.rules")
        self.tell("admit", owner="producer", meter="roof", price="0.10 EUR/kWh")
        for who in MEMBERS:
            self.tell("admit", owner=who, meter=f"{who}.m", since="2027-01-01")
        self.store_list()

    def tell(self, event, **args):
        self.me.run("submit", ENERGY, event, "--as", MANAGER,
                    *(f"--arg={name}={value}" for name, value in args.items()))

    def go(self, day):
        self.town.go(day)
        self.me.wait_for_today(ENERGY)

    def bill(self, month, *members):
        """10 EUR and VAT each."""
        self.go((month + timedelta(35)).replace(day=3))
        (self.grid.home / "args.json").write_text(json.dumps({
            "day": str(month), "no": 1, "made": [curve("roof", 900)],
            "used": [curve(f"{who}.m", 100) for who in sorted(members)]}))
        self.grid.run("submit", ENERGY, "metering_day", "--args=args.json", "--as", GRID)
        self.me.run("community", "close", ENERGY, f"{month:%Y-%m}",
                    *excuse_all(self.me.run, ENERGY))

    def store_list(self):
        (self.me.home / "people.csv").write_text(
            "party,name,iban,mandate,signed,creditor\n"
            f"{MANAGER},Town,{OWN},,,{play_bank.CREDITOR}\n"
            + "".join(f"{who},Name,{iban},{',' if who == 'debtor' else f'M-{who},2026-01-15'},\n"
                      for who, iban in self.ibans.items()))
        home = self.me.home
        if not unregistered_list.replace(home / "people.csv", home / "directory", ENERGY, MANAGER):
            self.me.run("directory", "store", ENERGY, "people.csv")

    def export(self):
        """Returns the debits by member, the causes of those left out, and the file."""
        due = self.town.today + timedelta(21 - self.town.today.weekday())
        [report] = self.me.lines("bank", "export", ENERGY, "--due", due,
                                 "--only=collect", "--out=bank", codes=(0, 1))
        [path] = (self.me.home / batch["file"] for batch in report["batches"])
        debits = {debit.mandate[2:]: debit for debit in self.bank.take(path)}
        return debits, {one["who"]: one["cause"] for one in report["left"]}, path.read_text()

    def book(self, *options, codes=(0,)):
        self.go(self.town.today + timedelta(24))
        self.bank.write(self.me.home / "statement.xml")
        return self.again(*options, codes=codes)

    def again(self, *options, codes=(0,)):
        return self.me.lines("bank", "import", ENERGY, "statement.xml", *options,
                             codes=codes)[0]

    def booked_cents(self):
        [reply] = self.me.lines("account", "compare", f"{ENERGY}/at_bank")
        return -cents_of(reply["balances"][0]["amount"])

    def preview(self, cents, account, text="", reason=""):
        """The report on a further statement with one line, which the bank then forgets."""
        day = self.town.today
        bank = play_bank.Bank(OWN, "at", self.bank.balance())
        bank.book(day, "PMNT IDDT UPDD" if reason else "PMNT RCDT ESCT",
                  [play_bank.Payment(cents, account, text=text, reason=reason)])
        bank.write(self.me.home / "preview.xml")
        return self.me.lines("bank", "import", ENERGY, "preview.xml", "--dry-run", codes=(0, 1))[0]


def first_year(t):
    t.bill(date(2027, 1, 1), "steady", "closed", "dormant", "debtor")
    debits, _, _ = t.export()
    t.bank.give_back(debits["closed"], t.town.today + timedelta(23), "AC04")
    gift = t.bank.receive(t.town.today + timedelta(23), 500, t.ibans["steady"], "thanks")
    t.book()
    for month in date(2027, 9, 1), date(2028, 5, 1):
        t.bill(month, "steady")
        t.export()
        t.book()
    return debits, gift


def two_years_later(t, first_debits, gift):
    t.bill(date(2029, 1, 1), "steady", "newcomer")
    debits, left, _ = t.export()
    equal((sorted(debits), left.get("closed")), (["newcomer", "steady"], "held"),
          "an account that was closed two years ago is still on hold")
    day = t.town.today + timedelta(23)
    t.bank.receive(day, 700, t.ibans["steady"], "thanks").ref = gift.ref
    report = t.book()
    equal((t.booked_cents(), len(report["booked"])), (t.bank.balance(), 3),
          "a reference of two years ago is another payment, and the balance has all years")
    equal((t.again()["booked"], t.again()["there"]), ([], 2), "the same statement books nothing")

    [invoice] = t.me.lines("row", "list", ENERGY, "document[2027-01-01,debtor]")
    day = t.town.today + timedelta(9)
    t.bank.receive(day, 1200, play_bank.iban("AT", 77), f"for {invoice['row']['number']}")
    equal([one["who"] for one in t.book()["booked"]], ["debtor"],
          "a stranger pays an invoice of two years ago")

    [recent] = t.me.lines("row", "list", ENERGY, "document[2029-01-01,newcomer]")
    both = f"{recent['row']['number']} {invoice['row']['number']}"
    report = t.preview(2400, play_bank.iban("AT", 77), both)
    check("names several" in report["left"][0]["why"], "an old invoice counts beside a recent one")

    report = t.preview(-1200, t.ibans["dormant"], reason="MS03")
    equal([one["who"] for one in report["booked"]], ["dormant"],
          "an unnamed return finds its order")

    t.bank.give_back(first_debits["steady"], t.town.today + timedelta(9))
    report = t.book()
    equal(([(one["what"], one["who"]) for one in report["booked"]], t.booked_cents()),
          ([("returned", "steady")], t.bank.balance()), "a debit of then comes back")

    for n, (who, month) in enumerate((("closed", date(2029, 5, 1)), ("dormant", date(2029, 7, 1)))):
        t.ibans[who] = play_bank.iban("AT", 50 + n)
        t.store_list()
        t.bill(month, who)
        debits, _, text = t.export()
        check(who in debits and text.count("<AmdmntInd>true") == 1,
              f"{who}: a new account is announced, although the last debit is two years old")
        t.book()


def main():
    args = town.option_parser(__doc__).parse_args()
    with town.founded(date(2027, 1, 4), args) as place:
        treasurer = Treasurer(place)
        two_years_later(treasurer, *first_year(treasurer))


if __name__ == "__main__":
    main()
