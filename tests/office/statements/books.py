"""Follows the ledger's lines through the import's reports, and knows the true row of each."""
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any

from banking.clerk import cents_of
from banking.downloads import FEE, ORDER, PAYMENT, RETURN, UNRELATED, Row, Share

Json = dict[str, Any]
OF_ORDERS, OF_PARTIES = ("collected", "paid"), ("received", "charged")


@dataclass(frozen=True)
class Booking:
    """Or a share that is set aside."""

    what: str
    who: str
    cents: int
    order: str

    @classmethod
    def of(cls, step: Json) -> "Booking":
        return cls(step["what"], step.get("who", ""), cents_of(step["amount"]),
                   step.get("order", ""))


@dataclass
class Line:
    name: str
    row: Row
    bookings: dict[str, Booking] = field(default_factory=dict)  # by reference
    waiting: list[Json] = field(default_factory=list)
    was_assigned: bool = False  # ever, if only in part

    def waiting_cents(self) -> int:
        return sum(cents_of(item["amount"]) for item in self.waiting)

    def __str__(self) -> str:
        return (f"{self.name} of {self.row.day} is {self.row.shares}; booked: {self.bookings}; "
                f"waiting: {self.waiting}")


def steps_of(report: Json) -> list[Json]:
    return [*report["booked"], *report["set_aside"]]


def waiting_of(report: Json, name: str) -> list[Json]:
    return [item for item in report["left"] + report["kept"]
            if item["ref"].partition("#")[0] == name]


class Books:
    def __init__(self, failed: dict[str, Any], equal_debits_are_one: bool) -> None:
        """`failed` has the ids of the orders that the bank does not carry out."""
        self.failed, self.equal_debits_are_one = failed, equal_debits_are_one
        self.lines: dict[str, Line] = {}
        self.rejected: set[str] = set()  # by the status reports that were imported
        self.skipped_orders: set[str] = set()  # rejected ones, both of whose lines she skips

    def shares(self) -> set[Share]:
        return {share for line in self.lines.values() for share in line.row.shares}

    def lacks(self, row: Row) -> bool:
        return not self.shares().issuperset(row.shares)

    def line_of(self, order: str) -> Line | None:
        """On which the bank has carried it out."""
        return next((line for line in self.lines.values() for share in line.row.shares
                     if (share.kind, share.order) == (ORDER, order)), None)

    # ---- right and wrong ----

    def is_awaited(self, order: str) -> bool:
        """Its credit waits for the take-back, so the return of an equal debit does not do."""
        credit = self.line_of(order)
        return credit is not None and any("takes it back" in item["why"] for item in credit.waiting)

    def fits(self, booking: Booking, share: Share) -> bool:
        """A rejected order and its take-back are set aside, or are a payment and its return."""
        if booking.cents != share.cents:
            return False
        if booking.what == "rejected":
            return share.order in self.failed and booking.order in ("", share.order)
        if booking.who != share.who:
            return False
        if share.kind in (PAYMENT, FEE):
            return booking.what in OF_PARTIES
        if share.kind == RETURN:
            any_order = (self.equal_debits_are_one and share.cents < 0
                         and not self.is_awaited(share.order))
            return booking.what == "returned" and (any_order or booking.order in ("", share.order))
        return (booking.what in OF_ORDERS and booking.order == share.order
                or booking.what in OF_PARTIES and share.order in self.rejected)

    def is_to_be_skipped(self, line: Line) -> bool:
        return line.row.kind == UNRELATED or all(share.order in self.skipped_orders
                                                 for share in line.row.shares)

    def wrong_bookings(self, line: Line) -> Iterator[Booking]:
        if self.is_to_be_skipped(line):
            yield from (booking for booking in line.bookings.values() if booking.who)
            return
        open_shares = list(line.row.shares)
        for booking in sorted(line.bookings.values(), key=lambda one: one.what == "rejected"):
            share = next((share for share in open_shares if self.fits(booking, share)), None)
            if share:
                open_shares.remove(share)
            else:
                yield booking

    def is_wrong(self, line: Line) -> bool:
        return any(self.wrong_bookings(line))

    # ---- following a report ----

    def likeness(self, row: Row, name: str, report: Json) -> int:
        """Of a row to what the report says about a new line."""
        payment = row.payment
        shown = sum((payment.name in item["name"] + item["text"]) + (payment.iban == item["iban"])
                    + (payment.text in item["text"]) + (payment.text == item["text"])
                    for item in waiting_of(report, name))
        booked = sum(any(self.fits(Booking.of(step), share) for share in row.shares)
                     for step in steps_of(report) if step["line"] == name)
        return shown + 10 * booked + 100 * (name == row.entry.ref)

    def exchange_twins(self, rows: tuple[Row, ...]) -> None:
        """Of two equal transfers, a line stands for the one that a new format leaves on its day."""
        for line in self.lines.values():
            twins = [row for row in rows if row.kind == PAYMENT
                     and (row.day, row.payment) == (line.row.day, line.row.payment)]
            if all(row.shares != line.row.shares for row in twins):
                line.row = next((row for row in twins if self.lacks(row)), line.row)

    def add_lines(self, new: dict[str, Json], rows: tuple[Row, ...], report: Json) -> list[str]:
        """Finds the row of each line. Returns those for which no unrecorded row is left."""
        pairs = [(self.likeness(row, name, report), name, row)
                 for name, line in new.items() for row in rows
                 if (str(row.day), row.cents) == (line["day"], cents_of(line["amount"]))]
        for _, name, row in sorted(pairs, key=lambda pair: -pair[0]):
            if name not in self.lines and self.shares().isdisjoint(row.shares):
                self.lines[name] = Line(name, row)
        return [name for name in new if name not in self.lines]

    def follow(self, report: Json) -> None:
        for step in steps_of(report):
            line = self.lines.get(step["line"])
            if line and step["what"] == "undone":
                line.bookings.pop(step.get("of", step["ref"]), None)
            elif line and step["what"] != "undecided":
                line.bookings[step["ref"]] = Booking.of(step)
                line.was_assigned = True
        for line in self.lines.values():
            line.waiting = waiting_of(report, line.name)
