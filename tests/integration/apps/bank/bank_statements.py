"""Statements are recorded once and assigned afterwards (docs/reference/bank-statements.md).

An account has one format, so the cases with tables each use a further account of the office.
"""
import dataclasses
import datetime
import itertools
import json
from pathlib import Path
from typing import Any

import harness
import play_bank
from bank_desk import OWN, SOLAR, Desk, admit, balances_agree, deploy_community, ordered, read
from bank_files import left
from harness import check, equal
from play_bank import Bank, Payment
from wall_clock import Clock

DEBITED = ["ann", "bob", "cat", "dan", "eve", "fay", "gus"]
OTHERS = ["hal", "ida", "jan", "kim", "lea", "max"]
STRANGER = play_bank.iban("NL", 77)
DAY = datetime.timedelta(1)
DAYS_LATER = 90  # by then all statements are in the past


class Office(Desk):
    def __init__(self, bench: Any) -> None:
        super().__init__(bench, SOLAR, OWN, DEBITED + OTHERS)
        deploy_community(bench)
        admit(self, *DEBITED, *OTHERS)
        self.numbers = itertools.count(100)
        self.due = self.day
        self.bank.opening = 50000

    def charge(self, **euros: int) -> None:
        self.submit(OWN, *(("adjust", {"who": who, "day": "2026-07-01",
                                       "amount": f"{abs(amount)} EUR",
                                       "kind": "sale" if amount > 0 else "purchase",
                                       "reason": f"Debt {next(self.numbers)}"})
                           for who, amount in euros.items()))

    def collect(self, **euros: int) -> dict[str, Payment]:
        """Orders these new debts. The bank has the file, and has not booked it yet."""
        self.charge(**euros)
        self.next_day()
        [file] = self.export()["batches"]
        [batch] = self.bank.read(file["file"])
        return {payment.name.removeprefix("Holder "): payment for payment in batch.payments}

    def owes(self, *parties: str) -> list[float]:
        return [-self.balance(f"wallet[{who}]") / 100 for who in parties]

    def planned(self, code: int = 0) -> Any:
        done = self.run("export", "--due", str(self.due), "--dry-run", "--json", code=code)
        return json.loads(done.stdout)

    def waiting(self, *options: str) -> Any:
        return json.loads(self.run("list-waiting", "--json", *options).stdout)

    def further_account(self) -> Bank:
        return Bank(play_bank.iban("DE", next(self.numbers)), "de")

    def table(self, bank: Bank, *entries: play_bank.Entry) -> list[str]:
        """The words that import these entries, by default all."""
        path = play_bank.write_table(self.path(f"{next(self.numbers)}.csv"),
                                     entries or bank.entries)
        return [path, "--save-mapping", f"{path}.yaml", "--own", bank.iban]


def execute(bank: Bank, day: datetime.date, *debits: Payment) -> None:
    for debit in debits:
        bank.book(day, "PMNT IDDT ESDD", [debit])


def without_id(debit: Payment) -> Payment:
    return dataclasses.replace(debit, id="", batch="")


def mistaken_for_order(o: Office, debit: Payment) -> None:
    """Hal's transfer has no name, and the amount of Ann's debit."""
    o.charge(hal=40)
    ref = o.bank.receive(o.next_day(), 4000, STRANGER).ref
    o.book(o.statement(), f"--assign={ref}={debit.id}")
    o.book(f"--assign={ref}=hal")
    equal((o.owes("ann", "hal"), ordered(o.planned())), ([40, 0], {}),
          "an order is open again once the mistaken payment is taken off it")
    execute(o.bank, o.next_day(), debit)
    equal([one["order"] for one in o.book(o.statement())["booked"]], [debit.id],
          "and its own line books it")


def misassigned_return(o: Office, bobs: Payment, cats: Payment) -> None:
    execute(o.bank, o.next_day(), bobs, cats)
    ref = o.bank.give_back(Payment(4000), o.next_day(), "AC04").ref
    o.book(o.statement(), f"--assign={ref}={cats.id}")
    equal(list(left(o.planned(), "held")), ["cat"], "a return holds whom it is assigned to")
    o.book(f"--assign={ref}={bobs.id}")
    o.charge(cat=10)
    plan = o.planned()
    equal((o.owes("bob", "cat"), list(left(plan, "held")), ordered(plan)),
          ([40, 10], ["bob"], {"cat": 1000}), "one assignment moves the debt and the hold")
    o.bank.receive(o.next_day(), 1000, o.ibans["cat"])
    o.book(o.statement())


def returns_out_of_order(o: Office, earlier: Payment, later: Payment) -> None:
    execute(o.bank, o.next_day(), earlier, later)
    o.bank.give_back(later, o.next_day(), "AM04")
    o.bank.give_back(earlier, o.next_day(), "MD06")
    o.book(o.statement())
    [listed] = (one for one in o.waiting()["rejections"] if one["who"] == "dan")
    equal((listed["order"], listed["return_code"], listed["held"]), (earlier.id, "MD06", True),
          "the list has the return that holds him")


def return_in_two_formats(o: Office, earlier: Payment, later: Payment) -> None:
    execute(o.bank, o.next_day(), earlier, later)
    o.bank.give_back(later, o.next_day())
    o.book(o.statement())
    shown = Bank(o.bank.iban).give_back(without_id(later), o.day + DAY)
    conflict = o.book(*o.table(o.bank, shown), code=1)["conflict"]
    equal((conflict["kind"], o.owes("eve")), ("other_format", [40]),
          "a return that a table dates otherwise does not undo her second debit")
    o.bank.receive(o.next_day(), 4000, o.ibans["eve"])
    o.book(o.statement())


def returns_in_a_table(o: Office, objected: Payment, small: Payment, large: Payment) -> None:
    bank = o.further_account()
    execute(bank, o.day, objected, small, large)
    bank.give_back(objected, o.day + DAY, "Lastschriftwiderspruch durch den Zahlungspflichtigen")
    bank.give_back(without_id(small), o.day + DAY, "AM04", fee=300)
    booked = o.book(*o.table(bank), "--fees", OWN)["booked"]
    equal((o.owes("gus"), [one["amount"] for one in booked if one["who"] == OWN]),
          ([40], ["-3.00 EUR"]), "the original amount tells which debit came back, and the fee")
    plan = o.planned()
    equal(("fay" in left(plan, "held"), ordered(plan)), (True, {"gus": 4000}),
          "a reason that the table states in words holds the debtor")
    o.bank.receive(o.next_day(), 4000, o.ibans["gus"])
    o.book(o.statement())


def change_of_format(o: Office) -> None:
    """The table has Ida's transfer on a Saturday, and the statement on the Monday after it."""
    o.charge(ida=45)
    bank, saturday = o.further_account(), o.day - (o.day.weekday() + 2) * DAY
    first = bank.receive(saturday - 14 * DAY, 500, o.ibans["ida"])
    transfer = bank.receive(saturday, 4000, o.ibans["ida"])
    o.book(*o.table(bank))
    transfer.day += 2 * DAY

    def statement(since: datetime.date) -> list[str]:
        return [bank.write(o.path("new-format.xml"), since, saturday + 6 * DAY), "--own", bank.iban]

    equal(o.book(*statement(transfer.day), code=1)["conflict"]["kind"], "other_format",
          "another format needs an overlap")
    conflict = o.book(*statement(first.day), code=1)["conflict"]
    equal((conflict["day"], o.owes("ida")), (str(saturday), [0]), "which shows the wrong day")
    report = o.book(*statement(first.day), "--replace-from", conflict["replace_from"])
    equal(([one["day"] for one in report["struck"]], o.owes("ida"), balances_agree(report)),
          ([str(saturday)], [0], True), "the statement replaces that line, and she has paid once")


def swapped_dates(o: Office) -> None:
    o.charge(jan=30)
    path = Path(o.path("slashes.csv"))
    path.write_text("Date,Amount,Text\n08/09/2026,10.00,jan\n09/10/2026,20.00,jan\n")
    words = (str(path), "--column=text=Text", "--own", o.further_account().iban)
    o.book(*words, "--dates=mdy")
    o.book(*words, "--dates=dmy", code=1)
    equal(o.owes("jan"), [0], "a file is not booked again with another order of day and month")
    booked = o.book(*words, "--dates=dmy", "--replace-from=2026-08-09")["booked"]
    equal(([one["day"] for one in booked if one["what"] == "received"], o.owes("jan")),
          (["2026-09-08", "2026-10-09"], [0]), "its lines are replaced by those of the right days")


def parts_of_a_day(o: Office) -> None:
    """The morning's table and the afternoon's each have a payment of 7 EUR."""
    o.charge(jan=7, ida=7)
    bank = o.further_account()
    morning, afternoon = (bank.receive(o.day, 700, o.ibans[who]) for who in ("jan", "ida"))
    o.book(*o.table(bank, morning))
    equal(o.book(*o.table(bank, afternoon), code=1)["conflict"]["kind"], "part_of_day",
          "day and amount alone do not make them one")
    o.book(*o.table(bank))
    equal(o.owes("jan", "ida"), [0, 0], "the whole day's table books the second")


def missing_statement(o: Office) -> None:
    o.charge(kim=40, lea=40, max=-25)
    o.bank.receive(o.next_day(), 4000, o.ibans["kim"])
    missing = o.statement()
    o.bank.receive(o.next_day(), 1000, o.ibans["lea"])
    account = o.book(o.statement(), code=1)["accounts"][0]
    equal((account["gap"], account["stops_debits"]), ("40.00 EUR", True), "the import finds a gap")
    plan = o.planned(code=1)
    equal((ordered(plan), {"kim", "lea"} <= set(left(plan, "gap"))), ({"max": -2500}, True),
          "it stops the debits, and not the transfer")
    o.book("--skip=gap")
    equal(ordered(o.planned()), {"kim": 4000, "lea": 3000, "max": -2500}, "unless it is skipped")
    check(balances_agree(o.book(missing)), "the missing statement closes it")
    equal(ordered(o.planned()), {"lea": 3000, "max": -2500}, "and who has paid is not debited")


def waiting_line(o: Office) -> None:
    ref = o.bank.receive(o.next_day(), 3000, o.ibans["lea"], "kim").ref
    o.book(o.statement(), code=1)
    plan = o.planned(code=1)
    equal((ordered(plan), list(left(plan, "unbooked"))), ({"max": -2500}, ["lea"]),
          "a waiting line stops the order of whom it names")
    o.book(f"--assign={ref}=lea")


def anonymous_lines(o: Office) -> None:
    o.charge(kim=5)
    back = o.bank.give_back(Payment(1234), o.next_day(), "MD06").ref
    o.book(o.statement(), code=1)
    equal(ordered(o.planned(code=1)), {"max": -2500}, "a return that names nobody stops all debits")
    ref = o.bank.receive(o.next_day(), 500, STRANGER).ref
    o.book(o.statement(), f"--skip={back}", code=1)
    equal(ordered(o.planned()), {"kim": 500, "max": -2500}, "a stranger's payment stops none")
    next(Path(o.bench.lab.path("directory")).rglob("bank-kept.json")).unlink()
    equal(ordered(o.planned(code=1)), {"max": -2500},
          "unless it lacks its details, as after an interrupted import")
    o.book(f"--assign={ref}=kim")


def notification(o: Office) -> None:
    o.charge(kim=11, lea=12)
    payments = [Payment(1100, o.ibans["kim"]), Payment(1200, o.ibans["lea"])]
    entry = o.bank.book(o.next_day(), "PMNT RCDT ESCT", payments, batch="COLLECTED")
    notice = o.bank.notify(o.path("notice.xml"), entry)
    report = o.book(notice, code=1)
    equal((report["recorded"], len(report["not_recorded"])), (0, 1),
          "a notification records no money")
    equal([one["amount"] for one in o.book(o.statement(), code=1)["left"]], ["23.00 EUR"],
          "the statement has only the sum")
    for what in "the notification then books the payments", "once":
        o.book(notice)
        equal(o.owes("kim", "lea"), [0, 0], what)


def submit(o: Office, path: str, code: int = 0) -> str:
    o.bench.run("request", "sign", path, "--as", OWN)
    return str(o.bench.run("submit", path, code=code).stdout)


def simultaneous_imports(o: Office) -> None:
    """Each import has one of a day's equal payments, and gives it the same name."""
    o.charge(kim=9)
    bank = o.further_account()
    gift = bank.receive(o.day, 900, STRANGER, "for the roof", "Olga Onbekend")
    hers = bank.receive(o.day, 900, o.ibans["kim"])
    o.book(*o.table(bank, gift), "--out", o.path("first"), code=1)
    o.book(*o.table(bank, hers), "--out", o.path("second"))
    submit(o, o.path("first"))
    check("another import has changed" in submit(o, o.path("second"), code=1),
          "the second of two simultaneous imports is rejected")
    [line] = o.waiting()["entries"]
    equal((line["name"], o.owes("kim")), ("Olga Onbekend", [9]),
          "it neither books the first one's line, nor deletes its details")
    o.book(*o.table(bank), f"--skip={line['ref']}")
    equal(o.owes("kim"), [0], "the next import books her payment")


def other_directory(o: Office) -> None:
    def digest(*directory: str) -> str:
        o.book(statement, "--out", o.path("digest"), "--no-keep", *directory, code=1)
        [line] = json.loads(read(o.path("digest")))["events"][0]["args"]["new_lines"]
        return str(line["digest"])

    other = ("--directory", o.path("other"))
    ref = o.bank.receive(o.next_day(), 1300, STRANGER, "Happy birthday", "Pia Privat").ref
    statement = o.statement()
    check(digest() == digest() != digest(*other), "a line's digest depends on the directory's salt")
    o.book(statement, code=1)
    equal([(one["ref"], one["name"]) for one in o.waiting(*other)["entries"]], [(ref, "")],
          "another directory knows the line, but not its details")
    report = o.book(o.statement(first=o.bank.entries[0].day), *other, code=1)
    equal((report["recorded"], report["booked"], [one["name"] for one in report["left"]]),
          (0, [], ["Pia Privat"]), "the statement gives them, and books nothing again")
    o.book(f"--assign={ref}=lea", *other)
    equal((o.waiting()["entries"], o.book()["kept"]), ([], []), "both know its assignment")

    records = o.bench.run("ledger", "watch", "--contract", SOLAR, "--json").stdout
    secrets = ["Privat", "Onbekend", "birthday", "Holder", STRANGER, *o.ibans.values()]
    equal((ref in records, [one for one in secrets if one in records]), (True, []),
          "the ledger has the lines, and no name, text or IBAN")


def main(bench: Any, _args: object) -> None:
    clock = Clock(bench.build, bench.folder)
    bench.up(3)
    o = Office(bench)
    first = o.collect(**dict.fromkeys(DEBITED, 40))
    second = o.collect(dan=40, eve=40, gus=43)
    clock.go(DAYS_LATER)
    bench.wait_for_clocks()
    o.due += DAYS_LATER * DAY

    mistaken_for_order(o, first["ann"])
    misassigned_return(o, first["bob"], first["cat"])
    returns_out_of_order(o, first["dan"], second["dan"])
    return_in_two_formats(o, first["eve"], second["eve"])
    returns_in_a_table(o, first["fay"], first["gus"], second["gus"])
    for case in (change_of_format, swapped_dates, parts_of_a_day, missing_statement, waiting_line,
                 anonymous_lines, notification, simultaneous_imports, other_directory):
        case(o)


if __name__ == "__main__":
    harness.main(main)
