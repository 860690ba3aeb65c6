"""The real ledger and evaluator in one process, without nodes, read policies or bank files."""
import collections
import json
import re
import subprocess
from datetime import date
from pathlib import Path
from typing import Any

import play_bank
from banking.bank import Bank
from care_office import ledger
from care_office.facts import START
from care_office.ledger import CARE, PAYER, RECOVERY, Key, Row, cents_of, euros


class Offline(ledger.Ledger):
    """Talks to tests/vectors/contracts_ledger, and follows rows and balances from the effects."""

    def __init__(self, process: subprocess.Popen[str], rendered: Path, folder: Path,
                 level: int, verbose: bool) -> None:
        super().__init__()
        self.process, self.rendered, self.folder, self.verbose = process, rendered, folder, verbose
        self.tables: dict[tuple[str, str], dict[tuple[Any, ...], Row]]
        self.tables = collections.defaultdict(dict)
        self.amounts: collections.Counter[tuple[str, str]] = collections.Counter()
        self.booked: set[str] = set()  # the bank's references
        for step in range(2, level + 1):
            self.ask({"raise": step})
        self.ask({"deploy": str(ledger.HOLDS_TEXT)})
        for template in ledger.SETTINGS:
            self.ask({"deploy": str(rendered / f"{template}.rules")})

    def ask(self, line: Row) -> Row:
        """Returns the outcome of the last record."""
        assert self.process.stdin and self.process.stdout
        print(json.dumps(line), file=self.process.stdin, flush=True)
        outcome: Row = {}
        self.emitted = {}
        while (answer := self.process.stdout.readline()) != "\n":
            if not answer:
                raise RuntimeError(f"the ledger stopped at {line}")
            record = json.loads(answer)
            outcome = record["outcome"]
            self.expect("no event ends in a fault", outcome["end"] == "fault", False, outcome)
            for effect in record["effects"]:
                self.follow(record["contract"], effect)
        if self.verbose and "event" in line:
            print(self.today, *line["by"], line["event"], json.dumps(line["args"]),
                  outcome.get("why", ""))
        return outcome

    def follow(self, contract: str, effect: list[Any]) -> None:
        match effect:
            case ["transfer", _, _, debited, debit_key, credited, credit_key, amount]:
                for family, key, sign in (debited, debit_key, -1), (credited, credit_key, 1):
                    account = f"{family}[{key[0]}]" if key else family
                    self.amounts[contract, account] += sign * cents_of(amount)
            case ["put", _, table, key, row]:
                self.tables[contract, table][tuple(key)] = row
            case ["emit", _, _, name, fields]:
                self.emitted[name] = fields
            case ["del", _, table, key]:
                del self.tables[contract, table][tuple(key)]

    def go(self, day: date) -> None:
        self.today = day
        self.ask({"tick": f"{day}T08:00:00Z"})

    def submit(self, signers: list[str], contract: str, event: str, args: Row) -> str:
        line = {"contract": contract, "event": event, "by": signers, "args": args,
                "now": f"{self.today}T08:00:00Z"}
        outcome = self.ask(line | {"legal": args["since"]} if event == "submit" else line)
        if told := re.fullmatch("the legal date is (.*)", outcome.get("why", "")):
            outcome = self.ask(line | {"legal": told[1]})
        return "" if outcome["end"] == "accepted" else str(outcome.get("why", outcome))

    def table(self, reader: str, contract: str, table: str, key: str = "") -> dict[Key, Row]:
        return {keys: row for keys, row in self.tables[contract, table].items()
                if key in ("", keys[0])}

    def balances(self, reader: str, contract: str, accounts: list[str]) -> list[int]:
        return [self.amounts[contract, account] for account in accounts]

    def is_listed(self, officer: str, claim: str) -> bool:
        self.tell(officer, CARE, "recalculate", id=claim, grounds="News")
        found = self.emitted["recalculated"]
        if found["causes"]:
            self.tell(officer, CARE, "drop_correction", id=claim)
        return bool(found["causes"] or found["more_minutes"])

    def hand_over(self, day: date) -> None:
        for template in ledger.WITH_OFFICE:
            text = (self.rendered / f"{template}.rules").read_text("utf-8")
            text = text.replace(f"version 1 effective {START}",
                                f"version 2 effective {day} replaces 1")
            path = self.folder / f"{template}.rules"
            path.write_text(text.replace(f'"{ledger.OFFICE}"', f'"{ledger.NEW_OFFICE}"'), "utf-8")
            self.ask({"deploy": str(path)})

    def use_bank(self, bank: Bank, senders: dict[tuple[date, int], str]) -> None:
        self.bank, self.senders = bank, senders
        bank.plain = True

    def set_off(self, party: str) -> None:
        """As `bank export` does before it pays from the care contract."""
        contested = self.tables[RECOVERY, "contested"].get((party,), {"amount": "0"})
        debt = -self.amounts[RECOVERY, f"receivable[{party}]"] - cents_of(contested["amount"])
        if debt > 0 and self.amounts[CARE, f"payable[{party}]"] > 0:
            no = len(self.tables[CARE, "set_off_sent"]) + 1
            self.tell(PAYER, CARE, "send_set_off", no=no, who=party, at_most=euros(debt))
            self.tell(PAYER, RECOVERY, "take_set_off", no=no)

    def lower_recoveries(self) -> None:
        """As `bank export` does for either contract."""
        for key in list(self.tables[RECOVERY, "reclaimed"]):
            row = self.tables[RECOVERY, "reclaimed"][key]
            overpaid = self.tables[CARE, "overpaid"][row["matter"], ]
            if cents_of(row["total"]) > cents_of(overpaid["amount"]):
                self.tell(PAYER, RECOVERY, "follow_correction", ref=key[1])

    def export_orders(self, contract: str, due: date,
                      accounts: dict[str, str]) -> list[play_bank.Payment]:
        batch = f"{due}/{self.events}"
        self.lower_recoveries()
        for party in accounts if contract == CARE else ():
            self.set_off(party)
        whom = [party for party in accounts if self.amounts[contract, f"payable[{party}]"] > 0]
        if not whom:
            return []
        self.tell(PAYER, contract, "bank_order", batch=batch, way="pay", due=due, whom=whom)
        payments = [play_bank.Payment(-cents_of(item["amount"]), accounts[party],
                                      id=f"{contract} {batch} {party}", batch=batch)
                    for party, item in self.rows(PAYER, contract, "bank_item", batch).items()]
        self.bank.execute(play_bank.Batch(due, payments), self.today)
        return payments

    def import_files(self, accounts: dict[str, str], last: bool) -> None:
        self.bank.deliver(self.today)
        new = [e for e in self.bank.entries if e.day < self.today and e.ref not in self.booked]
        for entry in sorted(new, key=lambda entry: entry.day):
            self.booked.add(entry.ref)
            for payment in entry.payments:
                if not payment.id:
                    contract, party = self.senders[entry.day, payment.cents].split("/")
                    self.tell(PAYER, contract, "bank_received", ref=entry.ref, who=party,
                              amount=euros(payment.cents), booked=entry.day)
                    continue
                contract, batch, party = payment.id.split()
                if payment.reason:
                    self.tell(PAYER, contract, "bank_returned", ref=entry.ref, booked=entry.day,
                              of=f"{batch} {party}", return_code=payment.reason)
                else:
                    self.tell(PAYER, contract, "bank_paid", ref=f"{batch} {party}", who=party,
                              amount=euros(-payment.cents), booked=entry.day, batch=batch)
