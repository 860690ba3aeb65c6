"""The payer pays the caregivers, and the funders ask back what was paid too much."""
import collections
from datetime import date

import play_bank
from banking.bank import Bank
from care_office.caseload.desk import Desk
from care_office.caseload.model import World
from care_office.facts import START, days
from care_office.ledger import CARE, PAYER, RECOVERY, cents_of, euros

ORDERS_SEEN = "every ordered amount is one that a signer saw"
FAILURES_MAX = 10  # in a row; the contract follows no more than 11


class Money:
    def __init__(self, desk: Desk) -> None:
        self.desk, self.ledger = desk, desk.ledger
        self.caregivers = sorted({client.caregiver for client in desk.setting.clients})
        self.accounts = {party: play_bank.iban("NL", n)
                         for n, party in enumerate([PAYER, *self.caregivers], 1)}
        self.bank = Bank(self.accounts[PAYER], desk.setting.bank, START, [])
        self.senders: dict[tuple[date, int], str] = {}
        self.ledger.use_bank(self.bank, self.senders)
        self.ordered: collections.Counter[str] = collections.Counter()
        self.lost: dict[tuple[str, str], int] = {}  # cents, by batch and caregiver

    def lose_order(self, who: str) -> None:
        """Her transfer is ordered, and its file never reaches the bank."""
        [cents] = self.ledger.balances(PAYER, CARE, [f"payable[{who}]"])
        if cents:
            batch = f"lost/{self.ledger.events}"
            self.ledger.tell(PAYER, CARE, "bank_order", batch=batch, way="pay",
                             due=self.ledger.today + days(3), whom=[who])
            self.lost[batch, who] = cents

    def withdraw_lost(self, since: date) -> None:
        """The bank has paid her nothing for care from that day on."""
        for batch, who in self.lost:
            self.ledger.tell(PAYER, CARE, "bank_withdraw", batch=batch, who=who)
            overpaid = self.ledger.table(PAYER, CARE, "overpaid")
            left = [claim for (caregiver, claim), row
                    in self.ledger.table(PAYER, CARE, "lowered").items()
                    if caregiver == who and row["from"] >= str(since)
                    and cents_of(overpaid[claim, ]["amount"])]
            self.ledger.expect("a failed transfer is not repeated in full", left, [], who)
            self.desk.counts["withdrawn orders"] += 1
        self.lost.clear()

    def import_files(self, last: bool = False) -> None:
        self.ledger.import_files(self.accounts, last)

    def pay(self, signed: collections.Counter[str]) -> None:
        """`signed`: what signers have seen for each caregiver so far. What they have lowered after
        its order is overpaid."""
        if not any(self.ledger.balances(PAYER, CARE,
                                        [f"payable[{who}]" for who in self.caregivers])):
            return
        payees = {iban: party for party, iban in self.accounts.items()}
        wages = {payees[payment.iban]: -payment.cents for payment in
                 self.ledger.export_orders(CARE, self.ledger.today + days(3), self.accounts)}
        self.ordered.update(wages)
        due = signed.copy()
        for row in self.ledger.table(PAYER, CARE, "overpaid").values():
            due[row["caregiver"]] += cents_of(row["amount"])
        for (_, who), cents in self.lost.items():
            due[who] -= cents
        self.ledger.expect(ORDERS_SEEN, dict(self.ordered), dict(+due), "caregivers")
        self.desk.keep_wage_book(wages)

    def recover(self) -> int:
        """Each debtor repays at once. Returns the number of recoveries."""
        for team in self.desk.teams:
            claims = self.desk.claims(team)
            for (claim,), row in self.desk.table(team, "overpaid").items():
                cents, debtor = cents_of(row["amount"]), row["caregiver"]
                if claim not in claims or cents == 0:
                    continue
                ref = f"TV-{len(self.senders) + 1:04d}"
                self.ledger.tell(team.officers[0], RECOVERY, "propose", ref=ref, debtor=debtor,
                                 amount=euros(cents), why="error", matter=claim)
                self.ledger.tell(team.officers[1], RECOVERY, "decide", ref=ref, yes=True)
                day = self.ledger.today + days(1)
                while (day, cents) in self.senders:
                    day += days(1)
                self.bank.receive(day, cents, self.accounts[debtor], ref)
                self.senders[day, cents] = f"{RECOVERY}/{debtor}"
        return len(self.senders)

    def check(self, world: World) -> None:
        for caregiver in self.caregivers:
            received = -sum(payment.cents for entry in self.bank.entries
                            for payment in entry.payments
                            if payment.iban == self.accounts[caregiver])
            self.ledger.expect("payments equal the model's", received, world.earned(caregiver),
                               caregiver)
        for contract, family in (CARE, "payable"), (RECOVERY, "receivable"):
            accounts = ["under_way", *(f"{family}[{who}]" for who in self.caregivers)]
            self.ledger.expect("no money is stuck", self.ledger.balances(PAYER, contract, accounts),
                               [0] * len(accounts), accounts)
