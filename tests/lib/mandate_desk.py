"""A desk (bank_desk.py) whose people list is edited by row, and whose debts are made to order."""
import csv
import datetime
import itertools
from typing import Any

import pain_rules
import play_bank
from bank_desk import OWN, Desk, admit, deploy_community
from bank_files import files

COLUMNS = ["party", "name", "iban", "mandate", "signed", "creditor", "street", "postcode", "city",
           "country", "vat", "register", "note"]
DAYS_AHEAD = itertools.count(60, 100)
ACCOUNTS = itertools.count(900)


class MandateDesk(Desk):
    """Its members have mandates of 2020, which no debit of this ledger has used."""

    def __init__(self, bench: Any, contract: str, members: list[str], **terms: str) -> None:
        super().__init__(bench, contract, OWN, members, next(ACCOUNTS))
        deploy_community(bench, contract, **terms)
        admit(self, *members)
        with open(self.people, encoding="utf-8") as f:
            self.rows = {row["party"]: row for row in csv.DictReader(f)}
        # The bank numbers its entries by day, and they must not be those of another desk.
        self.day += datetime.timedelta(next(DAYS_AHEAD))
        self.next_day()
        self.references = (f"cash{n}" for n in itertools.count())

    def change(self, party: str, **cells: str) -> None:
        self.rows.setdefault(party, {"party": party, "name": party, "iban": ""}).update(cells)
        self.ibans[party] = self.rows[party]["iban"]
        with open(self.people, "w", encoding="utf-8", newline="") as f:
            writer = csv.DictWriter(f, COLUMNS)
            writer.writeheader()
            writer.writerows(self.rows.values())

    def owe(self, *parties: str, amount: str = "5.00 EUR", event: str = "bank_paid") -> None:
        """Money that was paid out without an order is a debt; `bank_received` makes a credit."""
        before_statements = str(datetime.date.today() - datetime.timedelta(30))
        self.submit(OWN, *((event, {"ref": next(self.references), "who": who, "amount": amount,
                                    "booked": before_statements}) for who in parties))

    def execute(self, report: Any, **returns: str) -> dict[str, play_bank.Payment]:
        """The bank carries out the files, and takes back the payments of these parties."""
        by_iban = self.send(report)
        payments = {who: by_iban[iban] for who, iban in self.ibans.items() if iban in by_iban}
        self.take_back(payments, **returns)
        return payments

    def take_back(self, payments: dict[str, play_bank.Payment], **returns: str) -> None:
        for party, reason in returns.items():
            self.bank.give_back(payments[party], self.next_day(), reason)
        self.book(self.statement())
        self.next_day()

    def withdraw(self, report: Any, **reasons: str) -> None:
        """The bank has rejected the orders of these parties, and never got the others."""
        [batch] = report["batches"]
        for party, reason in reasons.items():
            self.bench.run("bank", "withdraw", self.contract, batch["batch"], party,
                           "--reason", reason)
        self.bench.run("bank", "withdraw", self.contract, batch["batch"])
        self.next_day()


def amendments(report: Any) -> dict[str, list[str]]:
    """The original values in the files' amendments, by the debtor's party."""
    return {debit.findtext("Dbtr/Nm", "").removeprefix("Holder "):
            [e.text for e in details.iter() if e.text and e.tag != "Prtry"]
            for file in files(report) for debit in pain_rules.read(file)[1].iter("DrctDbtTxInf")
            for details in debit.iter("AmdmntInfDtls")}
