"""Runs the bank commands, and has the auditor check each."""
from collections.abc import Sequence
from datetime import date, timedelta
from pathlib import Path
from typing import Any

from banking import formats
from banking.bank import Report
from banking.downloads import Download
from statements.books import Json
from statements.invariants import Auditor
from statements.offices import DAYS_TO_PAY

REFUSED = "refused by"
COUNTED = ("imports", "lines struck", "orders on hold", "debits stopped by a gap",
           "orders stopped by a waiting line")


class Desk:
    def __init__(self, auditor: Auditor, camt_style: str) -> None:
        self.auditor, self.camt_style = auditor, camt_style
        self.office, self.bank = auditor.office, auditor.bank
        self.folder = self.office.town.folder / "bank"
        self.folder.mkdir()
        self.files = 0
        self.uploaded: set[Path] = set()

    def write(self, text: str) -> Path:
        self.files += 1
        path = self.folder / f"download-{self.files}"
        path.write_text(text, "utf-8", newline="")
        return path

    def command(self, *words: Any) -> list[Any]:
        first, *others = self.office.contracts
        return ["bank", "import", first, *words, *(f"--with={other}" for other in others),
                *self.office.options, f"--fees={self.office.fee_party}"]

    # ---- import ----

    def run_import(self, download: Download | None, *words: Any) -> Json:
        if download:
            path = self.write(formats.text_of(download, self.bank.iban, self.camt_style))
            words = (path, *words, *["--column=text=Text"] * formats.is_table(download.source))
        [report] = self.office.booker.lines(*self.command(*words), codes=(0, 1))
        self.bank.counts["imports"] += 1
        return dict(report)

    def import_files(self, download: Download | None, reports: Sequence[Report] = (),
                     replace_from: date | None = None) -> Json:
        """The party that orders gets the status reports first."""
        paths = [self.write(report.text) for report in reports]
        if paths and self.office.orderer is not self.office.booker:
            self.office.orderer.run(*self.command(*paths), codes=(0, 1))
        report = self.run_import(download, *paths,
                                 *[f"--replace-from={replace_from}"] * bool(replace_from))
        if "conflict" in report:
            self.auditor.check_unchanged(report)
        else:
            self.bank.counts["lines struck"] += len(report["struck"])
            self.auditor.reports += reports
            self.auditor.books.rejected.update(*(one.rejected for one in reports))
            self.auditor.check_import(report, download.rows if download else (), ())
        return report

    def import_again(self, download: Download) -> None:
        self.auditor.check_unchanged(self.run_import(download))

    def decide(self, options: dict[str, list[str]], may_be_refused: bool = False) -> None:
        """`options` has those for each line."""
        words = [option for some in options.values() for option in some]
        reports = self.office.booker.lines(*self.command(*words),
                                           codes=(0, 1, 2) if may_be_refused else (0, 1))
        if not reports or "error" in reports[0]:
            self.auditor.check_unchanged({})
            return
        [report] = reports
        if any(REFUSED in item["why"] for item in report["left"]):
            # It lists what would wait if the contract had accepted the decision.
            state = self.run_import(None)
            report = state | {name: report[name] + state[name] for name in ("booked", "set_aside")}
        self.auditor.check_import(report, (), options)

    def check_settled(self) -> None:
        """A correction may have opened a rejected order again, which the orderer withdraws."""
        if self.office.orderer is not self.office.booker:
            self.office.orderer.run(*self.command(), codes=(0, 1))
        self.office.booker.run(*self.command())

    # ---- export ----

    def export(self, contract: str) -> None:
        today = self.office.town.today
        [report] = self.office.orderer.lines(
            "bank", "export", contract, f"--due={today + timedelta(DAYS_TO_PAY)}", "--out",
            self.folder, *self.office.options, codes=(0, 1))
        causes = [one.get("cause") for one in report["left"]]
        self.bank.counts.update({"orders on hold": causes.count("held"),
                                 "debits stopped by a gap": causes.count("gap"),
                                 "orders stopped by a waiting line": causes.count("unbooked")})
        self.auditor.movements.ordered_for |= {
            order["id"]: self.office.who_of_order(contract, order["who"])
            for batch in report["batches"] for order in batch["orders"]}
        paths = sorted(set(self.folder.glob("*.xml")) - self.uploaded)
        self.uploaded.update(paths)
        for batch in (batch for path in paths for batch in self.bank.read(str(path))):
            self.auditor.check_orders(batch.payments)
            for _ in range(1 + self.bank.happens("second upload", today)):
                self.bank.upload(batch, today)
