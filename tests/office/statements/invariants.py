"""The six invariants of the import, checked against the bank's true movements."""
import collections
from collections.abc import Container, Iterable
from datetime import datetime
from typing import Any, NoReturn

from banking.bank import Bar, Report, bars_after, bars_on
from banking.clerk import STOPS, cents_of
from banking.downloads import ORDER, PAYMENT, RETURN, Download, Movements, Row, Source, total
from play_bank import Payment
from statements.books import Booking, Books, Json, Line, steps_of
from statements.facts import IBANS, NAMES
from statements.offices import Office
from story import Failure

ONCE = "1. No movement is recorded twice, and a repeated or refused import changes nothing"
BALANCED = "2. Lines and gap lead to the bank's balance, and each line is assigned in full or waits"
COMPLETE = "3. Overlapping downloads miss nothing"
KEYS = "4. No key assigns an order, return or fee to the wrong party"
DEBITS = "5. Nobody is debited after a recorded objection, or for more than she owes"
REPAIRED = "6. One complete file and the right assignments make every debt right"
INVARIANTS = ONCE, BALANCED, COMPLETE, KEYS, DEBITS, REPAIRED
PAYOUTS = "nobody is paid more than she is owed"
NEVER_PAID = "no key books an order that is known to be rejected"
KEPT = "a waiting line keeps its details"
MISLED = "transfers that a key gave to the account's holder"
COUNTED = (*(f"checks of {invariant}" for invariant in INVARIANTS), MISLED)


class Auditor:
    def __init__(self, office: Office, movements: Movements) -> None:
        self.office, self.movements, self.bank = office, movements, movements.bank
        self.books = Books(self.bank.failed, office.equal_debits_are_one)
        self.billed: collections.Counter[str] = collections.Counter()
        self.orders: list[Payment] = []
        self.reports: list[Report] = []  # that were imported
        self.line_rows: dict[str, Json] = {}
        self.account: Json = {}

    def fail(self, invariant: str, details: Any) -> NoReturn:
        raise Failure(invariant, details, self.office.town.today)

    def require(self, holds: object, invariant: str, details: Any) -> None:
        self.bank.counts[f"checks of {invariant}"] += 1
        if not holds:
            self.fail(invariant, details)

    def table(self, name: str) -> dict[str, Json]:
        rows = self.office.booker.lines("row", "list", self.office.contracts[0], name)
        return {row["key"][0]: row["row"] for row in rows}

    def read_lines(self) -> dict[str, Json]:
        return {name: row for name, row in self.table("bank_line").items() if not row.get("struck")}

    def missing_rows(self, source: Source, now: datetime) -> list[Row]:
        return [row for row in self.movements.rows(source, now) if self.books.lacks(row)]

    # ---- after an import ----

    def check_unchanged(self, report: Json) -> None:
        steps = report.get("booked", []) + report.get("set_aside", [])
        self.require(not steps and self.read_lines() == self.line_rows, ONCE, report)

    def check_import(self, report: Json, rows: tuple[Row, ...], decided: Container[str]) -> None:
        """`rows` are those of its file, and `decided` the lines that its options name."""
        books, self.line_rows = self.books, self.read_lines()
        books.lines = {name: line for name, line in books.lines.items() if name in self.line_rows}
        new = {name: row for name, row in self.line_rows.items() if name not in books.lines}
        if report["struck"]:
            books.exchange_twins(rows)
        surplus = books.add_lines(new, rows, report)
        self.require(not surplus, ONCE, f"no unrecorded movement is left for {surplus}")
        books.follow(report)
        for line in books.lines.values():
            self.check_line(line)
        for step in report["booked"]:
            if step["what"] != "undone" and step["line"] not in decided:
                self.check_key(books.lines[step["line"]], Booking.of(step), bool(report["struck"]))
        for step in steps_of(report):
            if step["what"] == "unrelated":
                self.require(step["line"] in decided, KEYS, step)

    def check_line(self, line: Line) -> None:
        rest = cents_of(self.line_rows[line.name]["rest"])
        assigned = sum(booking.cents for booking in line.bookings.values())
        if not line.row.cents - assigned == rest == line.waiting_cents():
            self.fail(BALANCED, f"the ledger has a rest of {rest}, but {line}")
        if not line.was_assigned and any("has no details" in item["why"] for item in line.waiting):
            self.fail(KEPT, line)

    def check_key(self, line: Line, booking: Booking, replaces: bool) -> None:
        """A transfer can mislead, since its sender may pay for somebody else. So can the total of
        a batch, once she has given one of its orders to another line."""
        party, row = self.office.party_of(booking.who), line.row
        is_hers = any((self.office.party_of(share.who), share.cents) == (party, booking.cents)
                      for share in row.shares)
        is_sender = NAMES.get(party) == row.payment.name or booking.who in row.payment.text
        is_misled = not is_hers and row.kind == PAYMENT and is_sender and not booking.order
        rejected = {order for report in self.reports for order in report.rejected}
        # An order that was booked when its report came is booked again, and then returned.
        if booking.what != "returned" and not replaces and any(
                share.order in rejected and (share.kind, share.who) == (ORDER, booking.who)
                for share in row.shares):
            self.fail(NEVER_PAID, line)
        self.bank.counts[MISLED] += is_misled
        orders = {share.order for share in row.shares} - {""}
        lacks_order = any(wrong.order in orders for other in self.books.lines.values()
                          if other is not line for wrong in self.books.wrong_bookings(other))
        self.require(is_hers or is_misled or lacks_order, KEYS, line)

    def check_balances(self, download: Download | None, now: datetime) -> None:
        """`download` is the latest, if the account has its source."""
        self.account = account = next(iter(self.table("bank_account").values()), {})
        booked = sum(booking.cents for line in self.books.lines.values()
                     for booking in line.bookings.values() if booking.who)
        found = self.office.booked_cents()
        self.require(found == booked, BALANCED, f"{found} cents are booked, and {booked} reported")
        if not account.get("has_balances"):
            return

        def between(rows: Iterable[Row]) -> int:
            return total(row for row in rows
                         if account["opened"] < str(row.day) <= account["closed"])

        opening, gap, closing = (cents_of(account[name]) for name in ("opening", "gap", "closing"))
        lines = between(line.row for line in self.books.lines.values())
        self.require(opening + lines + gap == closing, BALANCED, f"lines: {lines}; {account}")
        if download and download.source.has_balances and download.rows:
            missing = between(self.missing_rows(download.source, now))
            self.require((closing, gap) == (download.closing, missing), BALANCED,
                         f"the bank has {download.closing}, and {missing} are missing; {account}")

    def check_complete(self, source: Source, now: datetime, invariant: str = COMPLETE) -> None:
        missing = self.missing_rows(source, now)
        self.require(not missing, invariant, f"not recorded: {missing}")

    # ---- after an export ----

    def excused_parties(self) -> set[str]:
        """One of their lines is misassigned, or waits and does not show whose it is."""
        party_of, excused = self.office.party_of, set()
        for line in self.books.lines.values():
            parties = {party_of(share.who) for share in line.row.shares}
            if wrong := list(self.books.wrong_bookings(line)):
                excused |= parties | {party_of(booking.who) for booking in wrong}
            for item in line.waiting:
                named = {party_of(who) for who in item["named"]}
                excused |= {party for party in parties - named if IBANS.get(party) != item["iban"]}
        return excused

    def known_bars(self) -> set[Bar]:
        bars = {bar for report in self.reports for bar in report.bars}
        for line in self.books.lines.values():
            if line.row.kind == RETURN:
                bars |= bars_after(self.order(line.row.payment.id), line.row.payment.reason)
        return bars

    def order(self, order_id: str) -> Payment:
        return next(order for order in self.orders if order.id == order_id)

    def known_debts(self) -> collections.Counter[str]:
        """By the recorded lines and reports. Every other order counts as carried out."""
        party_of, shares, debts = self.office.party_of, self.books.shares(), self.billed.copy()
        failed = {share.order for share in shares if share.kind == RETURN}
        failed.update(*(report.rejected for report in self.reports))
        for share in shares:
            debts[party_of(share.who)] -= share.cents * (share.kind == PAYMENT)
        for order in self.orders:
            party = party_of(self.movements.ordered_for[order.id])
            debts[party] -= order.cents * (order.id not in failed)
        return debts

    def check_orders(self, orders: list[Payment]) -> None:
        excused, bars, debts = self.excused_parties(), self.known_bars(), self.known_debts()
        for order in orders:
            party = self.office.party_of(self.movements.ordered_for[order.id])
            details = f"{order}: {party} owes {debts[party]}; barred: {bars_on(order) & bars}"
            if order.cents > 0 and cents_of(self.account.get("gap", "0")):
                self.fail(STOPS, order)
            if order.cents > 0 and party not in excused:
                self.require(order.cents <= debts[party] and not bars_on(order) & bars, DEBITS,
                             details)
            if order.cents < min(debts[party], 0) and party not in excused:
                self.fail(PAYOUTS, details)
            debts[party] -= order.cents
        self.orders += orders

    # ---- at the end ----

    def check_end(self, source: Source, now: datetime) -> None:
        self.check_complete(source, now, REPAIRED)
        for line in self.books.lines.values():
            if line.waiting or self.books.is_wrong(line):
                self.fail(REPAIRED, line)
        wanted = collections.Counter({party: -cents for party, cents in self.billed.items()})
        for share in self.movements.all_shares():
            if (party := self.office.party_of(share.who)) in NAMES:
                wanted[party] += share.cents
        found = self.office.credits()
        self.require(found == wanted, REPAIRED, [
            f"{party} has {found[party]} instead of {wanted[party]}"
            for party in sorted({*found, *wanted}) if found[party] != wanted[party]])
