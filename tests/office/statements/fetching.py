"""The treasurer downloads statements as her habits are, and does what the import tells her."""
import random
from collections.abc import Container
from dataclasses import replace
from datetime import date, datetime, time, timedelta

from banking import formats
from banking.bank import Report
from banking.clerk import cents_of
from banking.downloads import SOURCES, Download, Source
from statements import facts
from statements.books import Json
from statements.desk import Desk
from statements.facts import START
from statements.invariants import REPAIRED

DAY = timedelta(1)
OVERLAP = 3 * DAY  # more than a format moves a row
ATTEMPTS_MAX = 12
CONFLICTS = {kind: f"conflicts of the kind {kind}"
             for kind in ("day_differs", "part_of_day", "other_format")}
CHANGED, REPLACED, REPAIRS = "changes of format", "uses of --replace-from", "complete downloads"
COUNTED = (*facts.DOWNLOAD_HABITS, CHANGED, *CONFLICTS.values(), REPLACED, REPAIRS)


class Fetcher:
    def __init__(self, desk: Desk, source: Source, draw: random.Random) -> None:
        self.desk, self.source, self.draw = desk, source, draw
        self.auditor, self.counts = desk.auditor, desk.bank.counts
        self.now = self.fetched = datetime.combine(START, time())  # the latest that has counted
        self.overlap: timedelta | None = None  # after a change of format
        self.has_everything = True             # that the bank had shown by then
        self.sources: dict[str, Source] = {}   # by the ledger's names for them
        self.reports: list[Report] = []        # that are yet to be imported
        self.late: Download | None = None
        self.imported: list[Download] = []

    def change_source(self, fact: facts.NewSource) -> None:
        self.source, self.overlap = SOURCES[fact.name], fact.overlap_days * DAY
        self.counts[CHANGED] += 1

    def download(self, first: date, last: date | None = None,
                 after: datetime = datetime.min) -> Download:
        movements = self.auditor.movements
        return movements.download(self.source, self.now, max(first, START), last, after)

    def offer(self, download: Download, replace_from: date | None = None) -> Json:
        """An empty table is no file."""
        is_empty = formats.is_table(download.source) and not download.rows
        if is_empty and not self.reports:
            return {}
        report = self.desk.import_files(None if is_empty else download, self.reports, replace_from)
        self.counts[REPLACED] += bool(replace_from)
        if "conflict" in report:
            self.counts[CONFLICTS[report["conflict"]["kind"]]] += 1
            return report
        self.reports = []
        if is_empty:
            return {}
        self.imported.append(download)
        self.sources.setdefault(report["accounts"][0]["source"], download.source)
        return report

    def is_current(self, report: Json) -> bool:
        """Whether the account has her format. A file with no later day is only compared."""
        return bool(report) and self.sources[report["accounts"][0]["source"]] == self.source

    # ---- following the messages ----

    def insist(self, download: Download, is_partial: bool = False) -> tuple[Download, Json]:
        """Imports it, or what the conflicts ask for in its place."""
        replace_from = None
        for _ in range(ATTEMPTS_MAX):
            report = self.offer(download, replace_from)
            if "conflict" not in report:
                return download, report
            proposed = report["conflict"].get("replace_from")
            if proposed and not is_partial:
                replace_from = date.fromisoformat(proposed)
            elif download.first == START and not is_partial:
                replace_from = START
            else:
                download, is_partial = self.download(download.first - 14 * DAY), False
        self.auditor.fail(REPAIRED, f"the import's advice does not end the conflict: {report}")

    def asks_for_more(self, report: Json) -> bool:
        """She looks up whether a row that was only compared is really missing."""
        listed = {(one["day"], cents_of(one["amount"])) for one in report.get("not_recorded", [])}
        return any(account["stops_debits"] for account in report.get("accounts", [])) or any(
            (str(row.day), row.cents) in listed
            for row in self.auditor.missing_rows(self.source, self.now))

    def import_everything(self) -> tuple[Download, Json]:
        self.counts[REPAIRS] += 1
        download, report = self.insist(self.download(START))
        if self.asks_for_more(report):
            report = self.offer(download, replace_from=START)
        return download, report

    # ---- a visit ----

    def choose_download(self, habits: Container[str]) -> tuple[Download, str]:
        """Also returns the habit that keeps it from overlapping, if any."""
        since, today = self.fetched.date(), self.now.date()
        if self.overlap is not None:
            return self.download(since - self.overlap), ""
        if facts.MISSING in habits and not self.late:
            cut = today - self.draw.randint(1, 4) * DAY
            self.late = self.download(since - OVERLAP, cut)
            return self.download(cut + DAY), facts.MISSING
        if facts.PART_OF_DAY in habits:
            return self.download(since, after=self.fetched), facts.PART_OF_DAY
        if facts.ABUTTING in habits:
            return self.download(since + self.draw.choice([0, 1]) * DAY), facts.ABUTTING
        return self.download(since - self.draw.choice([1, 1, 3, 12]) * OVERLAP), ""

    def offer_filtered(self) -> None:
        """Balances would give it away. She drops the file if it is refused."""
        if not self.source.has_balances and self.overlap is None:
            whole = self.download(self.fetched.date() - OVERLAP)
            self.counts[facts.FILTERED] += 1
            self.offer(replace(whole, rows=tuple(row for row in whole.rows if row.cents > 0)))

    def offer_old_file(self) -> None:
        if self.imported:
            self.counts[facts.OLD_FILE] += 1
            self.offer(self.draw.choice(self.imported))

    def begin(self, today: date) -> None:
        self.now = datetime.combine(today, time()) + self.draw.random() * DAY
        self.reports += [file for file in self.desk.bank.deliver(today) if isinstance(file, Report)]

    def fetch(self, today: date, habits: Container[str]) -> None:
        self.begin(today)
        arrived = self.late
        if facts.OLD_FILE in habits:
            self.offer_old_file()
        if facts.FILTERED in habits:
            self.offer_filtered()
        download, habit = self.choose_download(habits)
        self.counts[habit] += 1
        overlaps = download.first <= max(self.fetched.date() - OVERLAP, START)
        download, report = self.insist(download, habit == facts.PART_OF_DAY)
        if facts.REPEATED in habits and report:
            self.counts[facts.REPEATED] += 1
            self.desk.import_again(download)
        asks_for_more = self.asks_for_more(report)
        if arrived:
            self.late = None
            asks_for_more = self.asks_for_more(self.offer(arrived) or report)
        if asks_for_more and not self.late:
            download, report = self.import_everything()
        self.end(download, report, overlaps and self.has_everything)

    def end(self, download: Download, report: Json, must_be_complete: bool) -> None:
        is_current = self.is_current(report)
        self.auditor.check_balances(download if is_current else None, self.now)
        if is_current and must_be_complete:
            self.auditor.check_complete(self.source, self.now)
        if is_current:
            self.fetched, self.overlap = self.now, None
            self.has_everything = not self.auditor.missing_rows(self.source, self.now)

    def fetch_last(self, today: date) -> None:
        """The complete file. She replaces the lines with it if it has another format."""
        self.begin(today)
        while self.desk.bank.waiting:
            self.begin(today)
        download, report = self.import_everything()
        if report and not self.is_current(report):
            report = self.offer(download, replace_from=START)
        self.end(download, report, self.has_everything)
