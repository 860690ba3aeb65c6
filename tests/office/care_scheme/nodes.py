"""The contracts on three real nodes. Everybody signs and reads with her own key."""
import json
from datetime import date
from pathlib import Path

import play_bank
from care_scheme import ledger
from care_scheme.facts import START, days
from care_scheme.ledger import CARE, PAYER, RECOVERY, Row, cents_of
from town import Role, Town


class Nodes(ledger.Ledger):
    def __init__(self, town: Town, templates: Path, rendered: Path) -> None:
        super().__init__()
        self.town, self.templates = town, templates
        self.roles: dict[str, Role] = {}
        self.uploaded: set[Path] = set()
        for party in ledger.OFFICE, ledger.CITY, ledger.COURT, ledger.AUDITOR, PAYER:
            self.role(party)
        for template in ledger.SETTINGS:
            town.council.run("proposal", "new", "contract", rendered / f"{template}.rules")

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
            first.run(*words, "--save", request, codes=(1,))
            for other in others:
                other.run("request", "sign", request, "--as", other.name)
            words = ["submit", str(request)]
        done = first.run(*words, "--json", codes=(0, 1))
        if done.returncode == 0:
            return ""
        return str(json.loads(done.stdout)["outcomes"][0]["why"] if done.stdout else done.stderr)

    def rows(self, reader: str, contract: str, table: str, key: str = "") -> dict[str, Row]:
        lines = self.role(reader).lines("row", "list", contract, table,
                                        *[f"--prefix={key}"] * bool(key))
        return {line["key"][-1]: line["row"] for line in lines}

    def balances(self, reader: str, contract: str, accounts: list[str]) -> list[int]:
        [answer] = self.role(reader).lines("account", "compare",
                                           *(f"{contract}/{a}" for a in accounts))
        return [cents_of(balance["amount"]) for balance in answer["balances"]]

    def hand_over(self, day: date) -> None:
        self.role(ledger.NEW_OFFICE)
        path = self.town.folder / "handover.yaml"
        for template in ledger.WITH_OFFICE:
            path.write_text(json.dumps({"name": ledger.SETTINGS[template]["name"],
                                        "parties": {"office": ledger.NEW_OFFICE}}))
            self.town.council.run("proposal", "new", "upgrades",
                                  self.templates / f"{template}.rules", "--settings", path,
                                  f"--effective={day}")

    def payer(self, accounts: dict[str, str]) -> Role:
        payer = self.role(PAYER)
        (payer.home / "people.csv").write_text("party,name,iban\n" + "".join(
            f"{party},Holder {party},{iban}\n" for party, iban in accounts.items()))
        self.town.troubled = self.repeating
        return payer

    def export_orders(self, contract: str, due: date, bank: play_bank.Bank,
                      accounts: dict[str, str]) -> list[play_bank.Payment]:
        payer = self.payer(accounts)
        payer.do("bank", "export", contract, f"--due={due}", "--only=pay", "--out=bank",
                 "--people=people.csv", codes=(0, 1))
        files = sorted(set(payer.home.glob("bank/*.xml")) - self.uploaded)
        self.uploaded.update(files)
        return [payment for path in files for payment in bank.take(str(path))]

    def import_statement(self, bank: play_bank.Bank, accounts: dict[str, str],
                         senders: dict[tuple[date, int], tuple[str, str]]) -> None:
        first = bank.told + days(1) if bank.told else START
        if not any(first <= entry.day < self.today for entry in bank.entries):
            return
        payer = self.payer(accounts)
        bank.write(str(payer.home / "statement.xml"), first, self.today - days(1))
        command = ["bank", "import", CARE, "statement.xml", f"--with={RECOVERY}",
                   "--people=people.csv"]
        [report] = payer.do(*command, codes=(0, 1))
        for entry in report["left"]:
            sender = senders.get((date.fromisoformat(entry["day"]), cents_of(entry["amount"])))
            self.expect("orders and returns are booked unaided", sender is None, False, entry)
            command.append(f"--assign={entry['ref']}={'/'.join(sender or ())}")
        if report["left"] or not report["equal"]:
            payer.do(*command)
