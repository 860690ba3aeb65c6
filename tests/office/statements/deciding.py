"""The treasurer decides on lines. She sometimes errs, and corrects that when she notices it."""
import random
from collections.abc import Iterator
from datetime import date, timedelta

from banking import formats
from banking.bank import Report
from banking.downloads import BATCH, FEE, ORDER, PAYMENT, RETURN, UNRELATED, Source
from statements import facts
from statements.books import OF_ORDERS, Books, Line
from statements.desk import Desk

ROUNDS_MAX = 4
CORRECTED, UNDONE_FIRST, SPLIT = "wrong lines corrected", "corrections after --undo", "lines split"
COUNTED = (*facts.SLIPS, CORRECTED, UNDONE_FIRST, SPLIT)
PAYMENTS, DECIDED = "payments in ", "payments that a person decided in "


def right_options(line: Line, books: Books) -> list[str]:
    row, first = line.row, line.row.shares[0]
    if books.is_to_be_skipped(line):
        return [f"--skip={line.name}"]
    if row.kind == PAYMENT and len(row.shares) > 1:
        return [f"--split={line.name}={share.who}:{formats.decimal(share.cents)}"
                for share in row.shares]
    target = {BATCH: row.payment.batch, PAYMENT: first.who, FEE: first.who}
    return [f"--assign={line.name}={target.get(row.kind, first.order)}"]


def awaits_take_back(line: Line) -> bool:
    return all("takes it back" in item["why"] for item in line.waiting)


class Decider:
    def __init__(self, desk: Desk, draw: random.Random) -> None:
        self.desk, self.draw = desk, draw
        self.books, self.bank, self.counts = desk.auditor.books, desk.bank, desk.bank.counts
        self.slips: list[facts.Slip] = []  # that wait for an opportunity
        self.noticed: dict[str, date] = {}  # when she will look at a line again
        self.sources: dict[str, Source] = {}  # in which each share came first, by its id
        self.settled: set[str] = set()  # shares that were assigned once, by anybody

    def note_payments(self, source: Source) -> None:
        for share in self.books.shares():
            if share.id not in self.sources:
                self.sources[share.id] = source
                self.counts[PAYMENTS + source.name] += 1
        self.settled |= {share.id for line in self.books.lines.values()
                         for share in line.row.shares if line.bookings}

    def note_decision(self, line: Line) -> None:
        """Only the first on a payment counts, so not the correction of her own mistakes."""
        for share in line.row.shares:
            if share.id not in self.settled:
                self.settled.add(share.id)
                self.counts[DECIDED + self.sources[share.id].name] += 1

    # ---- mistakes ----

    def equal_orders(self, line: Line, cents: int, are_booked: bool) -> list[str]:
        booked = {booking.order for other in self.books.lines.values()
                  for booking in other.bookings.values() if booking.what in OF_ORDERS}
        own = {share.order for share in line.row.shares}
        return [order.id for order in self.desk.auditor.orders
                if order.cents == cents and order.id not in own
                and (order.id in booked) == are_booked]

    def wrong_options(self, kind: str, line: Line) -> Iterator[str]:
        row, name = line.row, line.name
        whos = [who for who in self.desk.office.whos() if who != row.shares[0].who]
        if kind == facts.UNDONE and line.bookings:
            yield f"--undo={name}"
        elif kind == facts.SKIPPED and row.kind != UNRELATED:
            yield f"--skip={name}"
        elif kind == facts.WRONG_PAYER and row.kind in (PAYMENT, UNRELATED):
            yield from (f"--assign={name}={who}" for who in whos)
        elif kind == facts.WRONG_ORDER and row.kind in (PAYMENT, ORDER, BATCH):
            yield from (f"--assign={name}={order}"
                        for order in self.equal_orders(line, row.cents, are_booked=False))
        elif kind == facts.WRONG_RETURN and row.kind == RETURN:
            yield from (f"--assign={name}={order}"
                        for order in self.equal_orders(line, -row.shares[0].cents, are_booked=True))
        elif kind == facts.WRONG_SHARE:
            yield from (f"--assign={ref}={who}" for ref, booking in line.bookings.items()
                        if booking.what in OF_ORDERS for who in whos if who != booking.who)

    def err(self, today: date) -> None:
        for slip in list(self.slips):
            choices = {line.name: options for line in self.books.lines.values()
                       if not self.books.is_wrong(line)
                       and (options := list(self.wrong_options(slip.kind, line)))}
            if not choices:
                continue
            line = self.books.lines[self.draw.choice(sorted(choices))]
            before = dict(line.bookings)
            self.note_decision(line)
            self.desk.decide({line.name: [self.draw.choice(choices[line.name])]},
                             may_be_refused=True)
            self.slips.remove(slip)
            self.counts[slip.kind] += line.bookings != before
            self.noticed[line.name] = today + timedelta(slip.lasts_days)

    # ---- right decisions ----

    def is_due(self, line: Line, today: date) -> bool:
        """A payer tells her a week later if a key has misled the import."""
        if self.books.is_wrong(line):
            return self.noticed.setdefault(line.name, today + timedelta(7)) <= today
        waits = bool(line.waiting) and (self.books.is_to_be_skipped(line)
                                        or not awaits_take_back(line))
        return waits and self.noticed.get(line.name, today) <= today

    def is_possible(self, line: Line, due: list[Line]) -> bool:
        """Its status report and the line of a returned order are in, and no mistake is in the
        way that she has yet to notice."""
        orders = {share.order for share in line.row.shares} - {""}
        if any(isinstance(file, Report) and file.rejected and file.batch == line.row.payment.batch
               for file in self.bank.waiting):
            return False
        if any(booking.order in orders for other in self.books.lines.values()
               if other not in due for booking in self.books.wrong_bookings(other)):
            return False
        if line.row.kind != RETURN or self.books.is_to_be_skipped(line):
            return True
        credit = self.books.line_of(line.row.shares[0].order)
        return bool(credit and not self.books.is_wrong(credit) and awaits_take_back(credit))

    def give_up_on_rejected(self, line: Line) -> None:
        """Assigning it would say that the bank has executed these transfers after all."""
        orders = {share.order for share in line.row.shares}
        rejected = {order for report in self.desk.auditor.reports for order in report.rejected}
        if line.row.kind in (ORDER, BATCH) and line.row.cents < 0 and orders <= rejected:
            self.books.skipped_orders |= orders

    def decide_once(self, today: date) -> bool:
        """Returns whether anything has changed."""
        for line in self.books.lines.values():
            if self.is_due(line, today):
                self.give_up_on_rejected(line)
        due = [line for line in self.books.lines.values() if self.is_due(line, today)]
        lines = [line for line in due if self.is_possible(line, due)]
        in_the_way = [line for line in due
                      if any(booking.order for booking in self.books.wrong_bookings(line))]
        before = [dict(line.bookings) for line in due]
        self.counts[CORRECTED] += sum(map(self.books.is_wrong, {
            line.name: line for line in lines + in_the_way}.values()))
        is_same_party = any(booking.who == line.row.shares[0].who and line.row.kind == PAYMENT
                            for line in in_the_way for booking in line.bookings.values())
        if len(in_the_way) > 1 or is_same_party or any(line not in lines for line in in_the_way):
            self.counts[UNDONE_FIRST] += len(in_the_way)
            self.desk.decide({line.name: [f"--undo={line.name}"] for line in in_the_way})
        elif lines:
            for line in lines:
                self.note_decision(line)
                self.counts[SPLIT] += len(right_options(line, self.books)) > 1
            lines.sort(key=lambda line: (line not in in_the_way, line.row.kind != RETURN))
            self.desk.decide({line.name: right_options(line, self.books) for line in lines})
        return before != [line.bookings for line in due]

    def decide(self, today: date) -> None:
        for _ in range(ROUNDS_MAX):
            if not self.decide_once(today):
                return

    def decide_all(self) -> None:
        for _ in range(2 * ROUNDS_MAX):
            self.noticed = dict.fromkeys(self.books.lines, date.min)
            if not self.decide_once(date.min):
                return
