"""The five contracts, and what the office needs of a ledger: offline.py and nodes.py provide it."""
import abc
import json
import subprocess
from datetime import date
from decimal import Decimal
from pathlib import Path
from typing import Any

import play_bank
from banking.bank import Bank
from care_office.facts import START
from story import Failure

OFFICE, NEW_OFFICE, CITY, COURT = "zorgkantoor", "zorgkantoor.nieuw", "gemeente", "rechtbank"
AUDITOR, PAYER = "rekenkamer", "betaalkantoor"
MANDATES, DOCUMENTS, REGISTERS = "stad.mandates", "stad.documents", "stad.registers"
CARE, RECOVERY = "stad.care", "stad.recovery"
CARER_WEEKS = 14  # enough for an office that works once a quarter
USES = {"registry.mandates": MANDATES, "care.office": REGISTERS}
SETTINGS: dict[str, dict[str, Any]] = {
    "mandates": {"name": MANDATES, "parties": {"council": CITY, "court": COURT},
                 "terms": {"longest_years": 18}},
    "documents": {"name": DOCUMENTS, "parties": {"council": CITY, "court": COURT, "office": OFFICE},
                  "uses": {"registry.mandates": MANDATES}},
    "care-office": {"name": REGISTERS,
                    "parties": {"office": OFFICE, "city": CITY, "auditor": AUDITOR},
                    "uses": {"registry.mandates": MANDATES}},
    "care": {"name": CARE, "parties": {"office": OFFICE, "city": CITY, "payer": PAYER},
             "terms": {"carer_weeks": CARER_WEEKS}, "uses": USES | {"documents.care": DOCUMENTS}},
    "care-recovery": {"name": RECOVERY, "parties": {"office": OFFICE, "city": CITY, "payer": PAYER},
                      "terms": {"free_part": "1.5 pct"}, "uses": USES | {"care.pgb": CARE}},
}
HOLDS_TEXT = Path(__file__).resolve().parents[3] / "contracts/holds.rules"  # the others read it
WITH_OFFICE = [template for template in SETTINGS if "office" in SETTINGS[template]["parties"]]

Row = dict[str, Any]
Key = tuple[Any, ...]


def euros(cents: int, unit: str = "EUR") -> str:
    return f"{Decimal(cents) / 100:.2f} {unit}"


def cents_of(amount: str) -> int:
    return int(Decimal(amount.split()[0]) * 100)


def render(command: str, templates: Path, folder: Path,
           all_settings: dict[str, dict[str, Any]]) -> None:
    """Writes TEMPLATE.rules and its read policy for each contract."""
    folder.mkdir(exist_ok=True)
    for template, settings in all_settings.items():
        path = folder / f"{template}.yaml"
        common = {"effective": str(START), "zone": "Europe/Amsterdam"}
        path.write_text(json.dumps(settings | common))
        done = subprocess.run([command, "contract", "new", templates / f"{template}.rules",
                               "--settings", path, "--out", folder / f"{template}.rules"],
                              capture_output=True, text=True)
        if done.returncode != 0:
            raise RuntimeError(done.stderr)


class Ledger(abc.ABC):
    def __init__(self) -> None:
        self.today = START
        self.repeating = False  # whether everything is sent twice
        self.events = 0
        self.emitted: dict[str, Row] = {}  # by the last event; only without nodes

    def tell(self, signers: str | list[str], contract: str, event: str, /, **args: Any) -> None:
        if refusal := self.attempt(signers, contract, event, **args):
            raise Failure(f"`{event}` is refused: {refusal}",
                          f"{signers}: {json.dumps(args, default=str)}", self.today)
        if self.repeating:
            self.attempt(signers, contract, event, **args)

    def attempt(self, signers: str | list[str], contract: str, event: str, /, **args: Any) -> str:
        """Why it is refused; nothing if it is accepted. Arguments that are None are left out."""
        self.events += 1
        given = {name: value for name, value in args.items() if value is not None}
        return self.submit([signers] if isinstance(signers, str) else signers, contract, event,
                           json.loads(json.dumps(given, default=str)))

    def expect(self, check: str, found: Any, wanted: Any, subject: Any) -> None:
        if found != wanted:
            raise Failure(check, f"{subject}: {found} instead of {wanted}", self.today)

    def rows(self, reader: str, contract: str, table: str, key: str = "") -> dict[str, Row]:
        """By the last field of their keys."""
        return {keys[-1]: row for keys, row in self.table(reader, contract, table, key).items()}

    def proposal(self, officer: str, claim: str) -> int:
        """The number of what waits for a second officer."""
        return int(self.rows(officer, CARE, "last_proposal", claim)[claim]["no"])

    @abc.abstractmethod
    def go(self, day: date) -> None:
        """Moves the calendar forward."""

    @abc.abstractmethod
    def submit(self, signers: list[str], contract: str, event: str, args: Row) -> str:
        """Why it is refused; nothing if it is accepted."""

    @abc.abstractmethod
    def table(self, reader: str, contract: str, table: str, key: str = "") -> dict[Key, Row]:
        """`key` is the first field of the rows that are wanted."""

    @abc.abstractmethod
    def balances(self, reader: str, contract: str, accounts: list[str]) -> list[int]:
        """In cents, of accounts such as `payable[z-els]`."""

    @abc.abstractmethod
    def is_listed(self, officer: str, claim: str) -> bool:
        """Whether a recalculation lists it. No proposal is left behind."""

    @abc.abstractmethod
    def hand_over(self, day: date) -> None:
        """Votes that NEW_OFFICE is the office from that day."""

    @abc.abstractmethod
    def use_bank(self, bank: Bank, senders: dict[tuple[date, int], str]) -> None:
        """`senders` will have CONTRACT/PARTY of each transfer that comes in, by day and amount."""

    @abc.abstractmethod
    def export_orders(self, contract: str, due: date,
                      accounts: dict[str, str]) -> list[play_bank.Payment]:
        """Orders what is payable, and sends it to the bank."""

    @abc.abstractmethod
    def import_files(self, accounts: dict[str, str], last: bool) -> None:
        """Books what the bank delivers today. `last`: nothing may be left open."""
