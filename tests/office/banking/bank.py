"""The bank of the simulations. It acts on true facts and on the files that it is sent.

An order that it refuses is *rejected* or *returned*. A rejected one is left out of its batch (net),
or booked with the batch and taken back (gross). A returned one comes back some days later.
"""
import collections
import random
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from datetime import date, datetime, time, timedelta
from typing import Any

import play_bank
from banking.facts import DUPLICATE_REPORTS, MISHAPS, SENT_AGAIN, Habits, Mishap
from play_bank import Batch, Payment
from story import Failure

DAY = timedelta(1)
RETURN_FEE = 300  # for a direct debit
RENEWED = 10**8  # added to the number of an account that its holder replaces
CLOSED, BLOCKED, OBJECTIONS = ("AC04", "MD07"), "AC06", ("MD06", "MS02", "SL01")
NET, RETURNED = "booked net", "returned"
TAKEN_BACK = {"taken back earlier": -1, "taken back the same day": 0, "taken back later": 2}
COUNTED = (*MISHAPS, NET, *TAKEN_BACK, RETURNED, *OBJECTIONS, "pain.002.001.03", "pain.002.001.10",
           *DUPLICATE_REPORTS, "file sent again", "withdrawn file executed", "shuffled reports")

Bar = tuple[str, bool]  # an IBAN or a mandate, and whether it is barred for debits or transfers


def bars_on(payment: Payment) -> set[Bar]:
    return {(name, payment.cents > 0) for name in (payment.iban, payment.mandate) if name}


def bars_after(payment: Payment, reason: str) -> set[Bar]:
    """What must not be used again once the order was refused for that reason."""
    if reason in CLOSED:
        return {(payment.iban, True), (payment.iban, False)}
    if reason == BLOCKED:
        return {(payment.iban, payment.cents > 0)}
    return {(payment.mandate, True)} if reason in OBJECTIONS else set()


def account_number(iban: str) -> int:
    return int("".join(filter(str.isdigit, iban[4:])))


def original(iban: str) -> str:
    """The account that the application knows, before any mishap replaced it."""
    return play_bank.iban(iban[:2], account_number(iban) % RENEWED)


@dataclass(frozen=True)
class Statement:
    first: date
    last: date


@dataclass(frozen=True)
class Report:
    batch: str
    text: str
    bars: frozenset[Bar] = frozenset()
    is_overtaken: bool = False  # it rejects a file that the bank has executed since
    rejected: frozenset[str] = frozenset()  # the orders that it will not execute


File = Statement | Report


class Bank(play_bank.Bank):
    """`reason_for(payment, day)` gives the code of a refusal that the application's facts cause."""

    def __init__(self, account: str, habits: Habits, first_day: date, facts: Iterable[Any],
                 reason_for: Callable[[Payment, date], str | None] = lambda *_: None) -> None:
        super().__init__(account, habits.style)
        self.habits, self.first_day, self.reason_for = habits, first_day, reason_for
        self.draw = random.Random(habits.seed)
        self.paperwork = random.Random(f"reports {habits.seed}")  # their form and order
        self.clock = datetime.combine(first_day, time(6))  # of its last report
        self.coming = sorted((fact for fact in facts if isinstance(fact, Mishap)),
                             key=lambda mishap: mishap.since)
        self.plain = False  # it only returns orders, for an office that reads no status reports
        # The office may import an overtaken rejection first. That makes a tax debit late, say.
        self.misleads = False
        self.sent_again: dict[str, Batch] = {}  # by name
        self.revived: dict[str, Batch] = {}     # those of them that the office has withdrawn
        self.return_fee = RETURN_FEE
        self.counts = collections.Counter(dict.fromkeys(COUNTED, 0))
        self.barred: dict[Bar, str] = {}       # by mishaps, with the reason
        self.successors: dict[str, str] = {}   # of those IBANs and mandates
        self.failed: dict[str, Payment] = {}   # by id: all orders that it has not carried out
        self.taken_back: list[tuple[date, set[Bar]]] = []
        self.cuts: set[date] = set()           # days after which a new statement begins
        self.next_day = first_day              # the first of the next statement
        self.waiting: list[File] = []
        self.delivered: list[File] = []

    def happens(self, kind: str, today: date) -> bool:
        due = [mishap for mishap in self.coming if mishap.kind == kind and mishap.since <= today]
        if not due or self.plain or today >= self.habits.calm:
            return False
        self.coming.remove(due[0])
        self.counts[kind] += 1
        return True

    # ---- orders ----

    def upload(self, batch: Batch, today: date) -> None:
        self.check_repetition(batch, today)
        if batch.message in self.messages:
            self.report_duplicate(batch)
        elif self.happens("rejected file", today):
            self.report(batch, "FF01")
            self.note_failed(batch.payments)
        elif not self.plain and today < self.habits.calm and self.paperwork.random() < SENT_AGAIN:
            self.execute_second_upload(batch, today)
        else:
            self.execute(batch, today)
        self.messages.add(batch.message)

    def check_repetition(self, batch: Batch, today: date) -> None:
        """Until a statement shows a withdrawn order, its amount is in any order for that party."""
        unseen = {bar for earlier in self.revived.values() if not self.statement_of(earlier.day)
                  for payment in earlier.payments if payment.id not in self.failed
                  for bar in bars_on(payment)}
        for payment in batch.payments:
            if bars_on(payment) & unseen:
                raise Failure("nothing is paid twice", payment, today)

    def note_withdrawn(self, order: str, batch: str, today: date) -> None:
        """An import has withdrawn it."""
        if order in self.failed:
            return
        if not self.misleads or batch not in self.sent_again:
            raise Failure("nothing is paid twice", f"{order} is executed and withdrawn", today)
        self.counts["withdrawn file executed"] += batch not in self.revived
        self.revived[batch] = self.sent_again[batch]

    def execute_second_upload(self, batch: Batch, today: date) -> None:
        self.counts["file sent again"] += 1
        self.sent_again[batch.name] = batch
        rejection = play_bank.status_report(batch, "10", "AM04", self.next_time())
        accepted_at, position = self.next_time(), len(self.waiting)
        self.execute(batch, today)
        is_whole = not any(payment.id in self.failed for payment in batch.payments)
        status = self.paperwork.choice(["ACTC", "ACCP", "ACSC" if is_whole else "ACSP"])
        self.waiting[position:position] = [
            Report(batch.name, rejection, is_overtaken=True),
            Report(batch.name, play_bank.report_of(batch, "10", accepted_at, [status]))]

    def next_time(self) -> str:
        self.clock += timedelta(minutes=1)
        return self.clock.isoformat()

    def report_duplicate(self, batch: Batch) -> None:
        kind = self.paperwork.choice(sorted(DUPLICATE_REPORTS))
        self.counts[kind] += 1
        group, block, line = DUPLICATE_REPORTS[kind]
        lines = {payment.id: line for payment in batch.payments if line}
        self.waiting.append(Report(batch.name, play_bank.report_of(
            batch, self.next_version(), self.next_time(), group, block, lines)))

    def next_version(self) -> str:
        version = self.draw.choice(["03", "10"])
        self.counts[f"pain.002.001.{version}"] += 1
        return version

    def note_failed(self, payments: Iterable[Payment]) -> None:
        self.failed |= {payment.id: payment for payment in payments}

    def report(self, batch: Batch, reasons: str | dict[str, str]) -> None:
        text = play_bank.status_report(batch, self.next_version(), reasons, self.next_time())
        bars = (bar for payment in batch.payments if isinstance(reasons, dict)
                for bar in bars_after(payment, reasons.get(payment.id, "")))
        rejected = reasons if isinstance(reasons, dict) else (one.id for one in batch.payments)
        self.waiting.append(Report(batch.name, text, frozenset(bars), rejected=frozenset(rejected)))

    def bar(self, payment: Payment, reason: str) -> str:
        """Its holder gets a new account, or will sign a new mandate when she is asked."""
        self.barred |= dict.fromkeys(bars_after(payment, reason), reason)
        if reason in OBJECTIONS:
            self.successors[payment.mandate] = f"{payment.mandate}-N"
        else:
            self.successors[payment.iban] = play_bank.iban(
                payment.iban[:2], account_number(payment.iban) + RENEWED)
        return reason

    def refusal(self, payment: Payment, day: date, today: date) -> str | None:
        debit = payment.cents > 0
        for bar in sorted(bars_on(payment) & self.barred.keys()):
            return self.barred[bar]
        if reason := self.reason_for(payment, day):
            return reason
        kinds = {"refused order": "AM04" if debit else "MS03", "closed account": "AC04",
                 "blocked account": BLOCKED}
        if debit:
            kinds["objection"] = self.draw.choice(OBJECTIONS)
        if self.draw.random() < 0.4:  # so that batches are refused in part
            return None
        for kind in self.draw.sample(sorted(kinds), len(kinds)):
            if self.happens(kind, today):
                return kinds[kind] if kind == "refused order" else self.bar(payment, kinds[kind])
        return None

    def execute(self, batch: Batch, today: date) -> None:
        refused, reported = {}, {}
        for payment in batch.payments:
            if reason := self.refusal(payment, batch.day, today):
                manner = (RETURNED if self.plain or reason == "MD06"
                          else self.draw.choice([NET, NET, *TAKEN_BACK, RETURNED]))
                refused[payment.id] = reason, manner
                self.note_failed([payment])
                self.counts.update([manner, *[reason] * (reason in OBJECTIONS)])
                # Of a gross booking, some banks tell only by the statement.
                if manner == NET or manner in TAKEN_BACK and self.draw.random() < 0.7:
                    reported[payment.id] = reason
        self.book_batch(batch.day, [payment for payment in batch.payments
                                    if NET not in refused.get(payment.id, ())])
        for payment in batch.payments:
            if payment.id in refused and refused[payment.id][1] != NET:
                self.take_back(payment, batch.day, *refused[payment.id])
        if reported:
            self.report(batch, reported)

    def take_back(self, payment: Payment, due: date, reason: str, manner: str) -> None:
        if manner == RETURNED:
            day = due + DAY * (9 if reason == "MD06" else 3)
            self.give_back(payment, day, reason, self.return_fee * (payment.cents > 0))
        else:
            day = due + DAY * TAKEN_BACK[manner]
            self.give_back(payment, day, reason)
            self.cuts.update([min(day, due)] * (day != due))
        self.taken_back.append((day, bars_after(payment, reason)))

    # ---- files for the office ----

    def close_statements(self, today: date) -> list[File]:
        """Those up to yesterday, if they have entries."""
        days = sorted({entry.day for entry in self.entries if self.next_day <= entry.day < today})
        if not days:
            return []
        first, last = self.next_day, today - DAY
        self.next_day = today
        if self.happens("overlapping statements", today):
            return [Statement(self.draw.choice(days), last),
                    Statement(max(first - 20 * DAY, self.first_day), last)]
        cuts = {day for day in self.cuts if days[0] <= day < days[-1]}
        if not cuts and len(days) > 1 and not self.plain and self.draw.random() < 0.25:
            cuts.add(self.draw.choice(days[:-1]))
        ends = [*sorted(cuts), last]
        return [Statement(begin, end)
                for begin, end in zip([first, *(end + DAY for end in ends)], ends)]

    def shuffle_reports(self, files: list[File]) -> None:
        reports = [file for file in files if isinstance(file, Report)]
        self.counts["shuffled reports"] += len(reports) > 1
        self.paperwork.shuffle(reports)
        if not self.misleads:
            reports.sort(key=lambda report: report.is_overtaken)
        files[:] = [reports.pop(0) if isinstance(file, Report) else file for file in files]

    def deliver(self, today: date) -> list[File]:
        """The files that reach the office today, in their order."""
        files, self.waiting = self.waiting + self.close_statements(today), []
        if len(files) > 1 and self.happens("reversed files", today):
            files.reverse()
        for kind, form in ("late statement", Statement), ("late report", Report):
            # An office that has only the overtaken rejection cannot help ordering twice.
            candidates = [file for file in files if isinstance(file, form)
                          and not (isinstance(file, Report) and file.batch in self.sent_again)]
            if candidates and self.happens(kind, today):
                self.waiting.append(files.pop(files.index(self.draw.choice(candidates))))
        self.shuffle_reports(files)
        self.delivered += files
        if files and self.happens("repeated file", today):
            files.append(self.draw.choice(self.delivered[-6:]))
        return files

    def text_of(self, file: File) -> str:
        if isinstance(file, Report):
            return file.text
        return self.document(self.statement(file.first, file.last))

    def bars_in(self, file: File) -> set[Bar]:
        if isinstance(file, Report):
            return set(file.bars)
        return {bar for day, bars in self.taken_back if file.first <= day <= file.last
                for bar in bars}

    # ---- what the office can know ----

    def statement_of(self, day: date) -> Statement | None:
        """A delivered one that covers this day."""
        return next((file for file in reversed(self.delivered)
                     if isinstance(file, Statement) and file.first <= day <= file.last), None)

    def delivered_cents(self) -> int:
        return sum(entry.cents for entry in self.entries if self.statement_of(entry.day))

    def missing_cents(self) -> int:
        """Of the statements that are late, between those that have arrived."""
        days = [day for file in self.delivered if isinstance(file, Statement)
                for day in (file.first, file.last)]
        return sum(entry.cents for entry in self.entries
                   if days and min(days) < entry.day < max(days)
                   and not self.statement_of(entry.day))

    def has_told_all_of(self, batch: str) -> bool:
        return (not any(isinstance(file, Report) and file.batch == batch for file in self.waiting)
                and all(self.statement_of(entry.day) for entry in self.entries
                        if entry.payments[0].batch == batch))

    def is_behind(self, today: date) -> bool:
        return bool(self.waiting) or not all(self.statement_of(entry.day)
                                             for entry in self.entries if entry.day < today)
