"""The contracts on three real nodes. Everybody signs and reads with her own key."""
import json
from datetime import date
from pathlib import Path

import play_bank
import unregistered_list
from banking.bank import Bank
from banking.clerk import Clerk
from care_office import ledger
from care_office.ledger import CARE, PAYER, RECOVERY, Key, Row, cents_of
from town import Role, Town


class Nodes(ledger.Ledger):
    def __init__(self, town: Town, templates: Path) -> None:
        super().__init__()
        self.town, self.templates = town, templates
        self.roles: dict[str, Role] = {}

    def deploy(self, rendered: Path) -> None:
        for party in ledger.OFFICE, ledger.CITY, ledger.COURT, ledger.AUDITOR, PAYER:
            self.role(party)
        self.town.council.run("contract", "deploy", ledger.HOLDS_TEXT)
        for template in ledger.SETTINGS:
            self.town.council.run("proposal", "new", "contract", rendered / f"{template}.rules")

    def role(self, party: str) -> Role:
        if party not in self.roles:
            self.roles[party] = self.town.enrol(party, "ville")
        return self.roles[party]

    def go(self, day: date) -> None:
        self.today = day
        self.town.go(day)
        self.role(PAYER).wait_for_today(CARE)

    def submit(self, signers: list[str], contract: str, event: str, args: Row) -> str:
        first, *others = map(self.role, signers)
        (first.home / "args.json").write_text(json.dumps(args))
        words = ["submit", contract, event, "--args=args.json", f"--as={first.name}"]
        if others:
            request = first.home / f"{self.events}.request"
            first.run(*words, "--out", request, codes=(1,))
            for other in others:
                other.run("request", "sign", request, "--as", other.name)
            words = ["submit", str(request)]
        done = first.run(*words, "--json", codes=(0, 1))
        if done.returncode == 0:
            return ""
        return str(json.loads(done.stdout)["outcomes"][0]["why"] if done.stdout else done.stderr)

    def table(self, reader: str, contract: str, table: str, key: str = "") -> dict[Key, Row]:
        lines = self.role(reader).lines("row", "list", contract, table,
                                        *[f"--prefix={key}"] * bool(key))
        return {tuple(line["key"]): line["row"] for line in lines}

    def balances(self, reader: str, contract: str, accounts: list[str]) -> list[int]:
        [answer] = self.role(reader).lines("account", "compare",
                                           *(f"{contract}/{a}" for a in accounts))
        return [cents_of(balance["amount"]) for balance in answer["balances"]]

    def is_listed(self, officer: str, claim: str) -> bool:
        [report] = self.role(officer).lines("care", "recalculate", CARE, f"--claim={claim}")
        return bool(report["changes"] or report["more_minutes"])

    def hand_over(self, day: date) -> None:
        self.role(ledger.NEW_OFFICE)
        path = self.town.folder / "handover.yaml"
        for template in ledger.WITH_OFFICE:
            path.write_text(json.dumps({"name": ledger.SETTINGS[template]["name"],
                                        "parties": {"office": ledger.NEW_OFFICE}}))
            self.town.council.run("proposal", "new", "upgrades",
                                  self.templates / f"{template}.rules", "--settings", path,
                                  f"--effective={day}")

    def use_bank(self, bank: Bank, senders: dict[tuple[date, int], str]) -> None:
        payer = self.role(PAYER)
        self.clerk = Clerk(bank, payer, payer, [f"{CARE}/bank", f"{RECOVERY}/bank"], senders, [])

    def prepare_payer(self, accounts: dict[str, str]) -> None:
        people = "party,name,iban\n" + "".join(
            f"{party},Holder {party},{self.clerk.listed(iban)}\n"
            for party, iban in accounts.items())
        payer = self.role(PAYER)
        path = payer.home / "people.csv"
        if not path.exists() or path.read_text() != people:
            path.write_text(people)
            for contract in CARE, RECOVERY:
                if not unregistered_list.replace(path, payer.home / "directory", contract,
                                                 payer.name):
                    payer.run("directory", "store", contract, path)
        self.town.troubled = self.repeating

    def export_orders(self, contract: str, due: date,
                      accounts: dict[str, str]) -> list[play_bank.Payment]:
        self.prepare_payer(accounts)
        batches = self.clerk.export(contract, due, "--only=pay", codes=(0, 1))
        return [payment for batch in batches for payment in batch.payments]

    def import_files(self, accounts: dict[str, str], last: bool) -> None:
        self.prepare_payer(accounts)
        if last:
            self.clerk.finish()
        else:
            self.clerk.import_files(self.clerk.bank.deliver(self.today))
