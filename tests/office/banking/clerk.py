"""The office's dealings with its bank, by the commands of the guide "Bank files", and the checks
that hold for every application."""
import random
from collections.abc import Sequence
from datetime import date
from decimal import Decimal
from pathlib import Path
from typing import Any

from banking.bank import Bank, Bar, File, Report, bars_on
from play_bank import Batch, Payment
from story import Failure
from town import Role, Town

Json = dict[str, Any]
AGREE = "bank and ledger agree, or the import reports the difference"
UNAIDED = "orders and returns are booked unaided"
STOPS = "a missing statement stops all debits"
SEEN = "every ordered amount is one that the signer saw"
# Those of bugs.c, and the checks that may find them.
BUGS = {"order-without-amounts": [SEEN]}
COUNTED = ("imports that left an entry", "orders on hold", "debits stopped by a gap",
           "transfers checked for debts", "previews signed later",
           "amounts changed before the signature")


def cents_of(amount: str) -> int:
    return int(Decimal(amount.split()[0]) * 100)


def plant(town: Town, bug: str | None) -> None:
    if bug in BUGS:
        town.plant(bug, "bank", "import")
        town.plant(bug, "bank", "export")


def orders_in(batches: list[Json]) -> set[tuple[str, str, str, str]]:
    return {(batch["batch"], batch["way"], order["who"], order["amount"])
            for batch in batches for order in batch["orders"]}


def check_payee(bank: Bank, payment: Payment, owed: int, today: date) -> None:
    """`owed`: the final debt that its payee still has once this transfer is ordered."""
    bank.counts["transfers checked for debts"] += 1
    if owed > 0:
        raise Failure("nobody who owes a final debt is paid", f"{payment}: owes {owed}", today)


class Clerk:
    """`accounts` mirror the bank account, one for each contract that uses it: CONTRACT/ACCOUNT.
    `senders` has the party of each transfer that came in, by day and cents; she finds that out by
    asking. `options` are given to both commands, and `import_options` only to the import."""

    def __init__(self, bank: Bank, orderer: Role, booker: Role, accounts: list[str],
                 senders: dict[tuple[date, int], str], import_options: Sequence[str]) -> None:
        self.bank, self.orderer, self.booker, self.town = bank, orderer, booker, booker.town
        self.accounts, self.senders, self.import_options = accounts, senders, import_options
        self.options: list[str] = []
        self.barred: set[Bar] = set()      # by the files that she has imported
        self.asked: set[str] = set()       # IBANs and mandates whose holders she has written to
        self.answers: dict[str, str] = {}  # what replaces them
        self.uploaded: set[Path] = set()
        self.lost: list[tuple[str, str]] = []  # contract and batch
        self.unbooked: list[Json] = []
        self.gap = 0  # as the last import has reported it
        self.draw = random.Random(bank.habits.seed)  # its own, so that the bank's stay the same
        bank.counts.update(dict.fromkeys(COUNTED, 0))

    def fail(self, check: str, details: Any) -> None:
        raise Failure(check, details, self.town.today)

    # ---- the people list ----

    def listed(self, name: str) -> str:
        """The IBAN or mandate that the list has in place of this one."""
        return self.listed(self.answers[name]) if name in self.answers else name

    def read_answers(self) -> None:
        """People answer a visit after she has learnt of a bar, so that an export meets the hold."""
        known = {name for name, _ in self.barred} & self.bank.successors.keys()
        answering = known if self.town.today >= self.bank.habits.calm else self.asked
        self.answers |= {name: self.bank.successors[name] for name in answering}
        self.asked = known

    # ---- import ----

    def command(self, files: Sequence[File]) -> list[Any]:
        first, *others = (account.partition("/")[0] for account in self.accounts)
        paths = [self.town.folder / f"from-the-bank-{n}.xml" for n in range(len(files))]
        for path, file in zip(paths, files):
            path.write_text(self.bank.text_of(file), "utf-8")
        return ["bank", "import", first, *paths, *(f"--with={other}" for other in others),
                *self.options, *self.import_options]

    def sender_of(self, entry: Json) -> str | None:
        return self.senders.get((date.fromisoformat(entry["day"]), cents_of(entry["amount"])))

    def run_import(self, files: Sequence[File], assigned: dict[str, str]) -> Json:
        [report] = self.booker.do(*self.command(files), codes=(0, 1),
                                  *(f"--assign={ref}={who}" for ref, who in assigned.items()))
        self.gap = sum(cents_of(account["gap"]) for account in report.get("accounts", []))
        if not (report["left"] or report["equal"] or self.gap):
            self.fail("the import finds the bank's sums", report)
        self.unbooked = report["left"] + report.get("kept", [])
        self.check_withdrawals(report)
        return dict(report)

    def check_withdrawals(self, report: Json) -> None:
        for one in report.get("rejections", []):  # an upgrade story begins without them
            if one["state"] == "withdrawn":
                self.bank.note_withdrawn(one["order"], one["batch"], self.town.today)

    def book(self, files: Sequence[File], wrong_party: str | None) -> None:
        report = self.run_import(files, {})
        payers = {entry["ref"]: who for entry in report["left"] if (who := self.sender_of(entry))}
        if wrong_party:
            payers |= {entry["ref"]: entry["who"] for entry in report["booked"]
                       if self.sender_of(entry)}
        if payers and wrong_party:
            self.run_import(files, dict.fromkeys(payers, wrong_party))
        if payers:
            self.run_import(files, payers)
        self.bank.counts["imports that left an entry"] += bool(self.unbooked)

    def import_files(self, files: list[File], wrong_party: str | None = None) -> None:
        """Mostly one by one. With `wrong_party`, she books transfers for that party at first."""
        together = self.bank.draw.random() < 0.25
        for some in [files] if together and files else [[file] for file in files]:
            reports = [file for file in some if isinstance(file, Report)]
            if reports and self.orderer is not self.booker:
                self.check_withdrawals(*self.orderer.do(*self.command(reports), codes=(0, 1)))
                some = [file for file in some if file not in reports]
            if some or files[-1] in reports:  # the rejections may settle what is kept
                self.book(some, wrong_party)
        if files and not self.bank.plain:
            self.barred.update(*map(self.bank.bars_in, files))
            self.check_differences()
        while self.lost:
            self.orderer.run("bank", "withdraw", *self.lost.pop())
        self.read_answers()

    def reassign(self, ref: str, who: str) -> None:
        self.run_import([], {ref: who})

    def check_differences(self) -> None:
        """An entry may wait only for a file that the bank has yet to deliver."""
        [reply] = self.booker.lines("account", "compare", *self.accounts)
        booked = -sum(cents_of(balance["amount"]) for balance in reply["balances"])
        reported = sum(cents_of(entry["amount"]) for entry in self.unbooked)
        if booked + reported != self.bank.delivered_cents():
            self.fail(AGREE, f"the statements have {self.bank.delivered_cents()} cents and the "
                             f"ledger {booked}; reported: {self.unbooked}")
        if self.gap != self.bank.missing_cents():
            self.fail(AGREE, f"{self.bank.missing_cents()} cents are missing, not {self.gap}")
        for left in self.unbooked:
            batches = {entry.payments[0].batch for entry in self.bank.entries
                       if str(entry.day) == left["day"]} - {""}
            if all(map(self.bank.has_told_all_of, batches)):
                self.fail(UNAIDED, left)

    def finish(self) -> None:
        """The last files. Then no entry or rejection is open."""
        self.import_files(self.bank.deliver(self.town.today))
        assert not self.bank.is_behind(self.town.today)
        self.booker.run(*self.command([]))

    # ---- export ----

    def mistype(self, contract: str, way: str, who: str) -> str | None:
        """The booker enters a cent that has never moved. Returns its reference, unless the
        contract rejects it."""
        ref = f"typo-{self.bank.counts['previews signed later']}"
        event = "bank_received" if way == "collect" else "bank_paid"
        done = self.booker.run("submit", contract, event, "--as", self.booker.name,
                               f"--arg=ref={ref}", f"--arg=who={who}", "--arg=amount=0.01 EUR",
                               f"--arg=booked={self.town.today}", codes=(0, 1))
        return None if done.returncode else ref

    def sign_later(self, contract: str, export: list[Any], codes: tuple[int, ...]) -> None:
        """She signs a preview, as in the web UI. Meanwhile an amount may have changed."""
        requests = self.town.folder / "orders.jsonl"
        [preview] = self.orderer.lines(*export, "--orders-only", "--unsigned", requests,
                                       codes=codes)
        shown = orders_in([batch for batch in preview["batches"] if batch["new"]])
        if not shown:
            return
        self.bank.counts["previews signed later"] += 1
        _, way, who, _ = self.draw.choice(sorted(shown))
        typo = self.mistype(contract, way, who) if self.draw.random() < 0.7 else None
        self.orderer.run("request", "sign", requests, "--as", self.orderer.name)
        self.orderer.run("submit", requests, codes=(0, 1) if typo else (0,))

        [after] = self.orderer.lines(*export, "--dry-run", codes=codes)
        names = {batch for batch, *_ in shown}
        ordered = orders_in([batch for batch in after["open"] if batch["batch"] in names])
        if ordered - shown or not typo and ordered != shown:
            self.fail(SEEN, f"shown: {sorted(shown)}; ordered: {sorted(ordered)}")
        if typo:
            self.bank.counts["amounts changed before the signature"] += 1
            self.booker.run("submit", contract, "bank_undo", "--as", self.booker.name,
                            f"--arg=ref={typo}-undone", f"--arg=of={typo}")

    def export(self, contract: str, due: date, *options: str,
               codes: tuple[int, ...] = (0,), in_doubt: bool = False) -> list[Batch]:
        """Orders what is due, and returns the new batches. An amount that is in doubt, as beside a
        waiting line or a gap, is left out with exit code 1."""
        folder = self.orderer.home / "bank" / contract
        folder.parent.mkdir(exist_ok=True)
        export = ["bank", "export", contract, f"--due={due}", "--out", folder, *self.options,
                  *options]
        if self.unbooked or self.gap or in_doubt:
            codes = (*codes, 1)
        if not self.bank.plain and self.draw.random() < 0.3:
            self.sign_later(contract, export, codes)
        [report] = self.orderer.do(*export, codes=codes)
        causes = [one.get("cause") for one in report["left"]]
        self.bank.counts["orders on hold"] += causes.count("held")
        self.bank.counts["debits stopped by a gap"] += causes.count("gap")
        paths = sorted(set(folder.glob("*.xml")) - self.uploaded)
        self.uploaded.update(paths)
        batches = [batch for path in paths for batch in self.bank.read(str(path))]
        for batch in batches:
            self.upload(contract, batch)
        return batches

    def upload(self, contract: str, batch: Batch) -> None:
        today = self.town.today
        for payment in batch.payments:
            if bars_on(payment) & self.barred:
                self.fail("no blocked account or mandate is used", payment)
            if payment.cents > 0 and self.gap:
                self.fail(STOPS, payment)
        if batch.message in self.bank.messages:
            self.fail("a file's id is used once", batch)
        if self.bank.happens("lost file", today):
            self.bank.note_failed(batch.payments)
            self.lost.append((contract, batch.name))
            return
        for _ in range(1 + self.bank.happens("second upload", today)):
            self.bank.upload(batch, today)
