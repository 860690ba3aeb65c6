"""Recoveries, the bank, and the people behind the accounts, who act on true facts."""
import collections
from datetime import date
from typing import Any

import play_bank
from banking.bank import Bank, original
from banking.clerk import check_payee
from care_office import facts
from care_office.claims import Claim
from care_office.facts import days, months_after
from care_office.ledger import CARE, PAYER, RECOVERY, Ledger, Row, cents_of, euros
from care_office.model import World
from care_office.registers import Registers

PARTIES = (PAYER, facts.CHILD, facts.OLD_MAN, *facts.CAREGIVERS)
NOT_SENT_BACK = "a repayment is not sent back"
COUNTED = ("transfers checked for debts", "repayments before the decision", "set-offs from care",
           "corrections after two failed transfers", "write-offs",
           "recoveries overtaken by a failed transfer")


def party_of(account: str) -> str:
    return PARTIES[int(account[-2:]) - 1]


def account_on(world: World, party: str, day: date) -> str:
    changes = sum(fact.day <= day for fact in world.all(facts.NewAccount, party=party))
    return play_bank.iban("NL", 100 * changes + PARTIES.index(party) + 1)


class Money:
    def __init__(self, ledger: Ledger, registers: Registers, truth: World,
                 known: list[Any]) -> None:
        self.ledger, self.registers, self.truth = ledger, registers, truth
        self.bank = Bank(account_on(truth, PAYER, facts.START), truth.setting.bank, facts.START,
                         known, self.return_reason)
        self.bank.counts.update(dict.fromkeys(COUNTED, 0))
        self.senders: dict[tuple[date, int], str] = {}
        ledger.use_bank(self.bank, self.senders)
        self.payouts: list[tuple[date, play_bank.Payment]] = []  # of the care contract
        self.undecided: list[str] = []
        self.debtors: set[str] = set()
        self.written_off: collections.Counter[str] = collections.Counter()
        self.recoveries: dict[str, list[str]] = collections.defaultdict(list)  # by claim
        self.asked: collections.Counter[str] = collections.Counter()  # by claim
        self.is_asking_too_much = False  # until the payer's next export
        self.contested: dict[str, int] = {}  # the amounts of open objections

    def happens(self, kind: str, months_ago: int = 0) -> bool:
        return bool(self.truth.all(facts.Incident, kind=kind,
                                   month=months_after(self.ledger.today, -months_ago)))

    def accounts(self) -> dict[str, str]:
        """The payer's people list."""
        return {party: account_on(self.registers.world, party, self.ledger.today)
                for party in PARTIES}

    # ---- bank ----

    def transfer(self, party: str, contract: str, delay: int, cents: int, text: str) -> date:
        day = self.ledger.today + days(delay)
        while (day, cents) in self.senders:
            day += days(1)
        self.bank.receive(day, cents, account_on(self.truth, party, day), text)
        self.senders[day, cents] = f"{contract}/{party}"
        return day

    def return_reason(self, payment: play_bank.Payment, day: date) -> str | None:
        if original(payment.iban) != account_on(self.truth, party_of(payment.iban), day):
            return "AC04"
        return "MS03" if self.happens("payout returned") else None

    def received(self, party: str) -> int:
        """On balance, according to the bank."""
        return -sum(payment.cents for entry in self.bank.entries for payment in entry.payments
                    if party_of(payment.iban) == party)

    def import_files(self, last: bool = False) -> None:
        self.ledger.import_files(self.accounts(), last)
        self.note_failed_transfers()

    def export_orders(self, contract: str) -> None:
        today, payable = self.ledger.today, [f"payable[{party}]" for party in PARTIES]
        if not self.is_asking_too_much and not any(self.ledger.balances(PAYER, contract, payable)):
            return  # an export costs ten times as much
        self.is_asking_too_much = False
        payments = self.ledger.export_orders(contract, today + days(3), self.accounts())
        if contract == CARE:
            self.payouts += [(today, payment) for payment in payments]
        to_debtors = [payment for payment in payments if party_of(payment.iban) in self.debtors]
        if to_debtors:
            self.check_payees(contract, to_debtors)

    def debts(self, parties: list[str]) -> list[int]:
        """In the recovery contract, less what she is to get back there."""
        found = self.ledger.balances(PAYER, RECOVERY, [f"{family}[{party}]" for party in parties
                                                       for family in ("receivable", "payable")])
        return [-owed - credit for owed, credit in zip(found[::2], found[1::2], strict=True)]

    def check_payees(self, contract: str, payments: list[play_bank.Payment]) -> None:
        """Her wages are paid while a debt can be contested. Her own repayments wait for it."""
        parties = [party_of(payment.iban) for payment in payments]
        recoveries = self.ledger.rows(self.registers.officers()[1], RECOVERY, "recovery").values()
        for payment, party, debt in zip(payments, parties, self.debts(parties), strict=True):
            hers = [row for row in recoveries if row["debtor"] == party]
            stayed = sum(cents_of(row["amount"]) for row in hers if row.get("stayed"))
            check_payee(self.bank, payment, debt - stayed, self.ledger.today)
            if contract == RECOVERY:
                debt += sum(cents_of(row["amount"]) for row in hers if row["status"] == "proposed")
                self.ledger.expect(NOT_SENT_BACK, max(debt, 0), 0, f"debt after {payment}")

    # ---- recoveries ----

    def ask_back(self, claim: str, debtor: str, cents: int) -> None:
        ref = f"TV-{sum(map(len, self.recoveries.values())) + 1:04d}"
        first, second = self.registers.officers()
        self.ledger.tell(first, RECOVERY, "propose", ref=ref, debtor=debtor, amount=euros(cents),
                         why="error", matter=claim)
        self.recoveries[claim].append(ref)
        self.debtors.add(debtor)
        if self.truth.all(facts.Repayer, party=debtor, habit="early"):
            self.bank.counts["repayments before the decision"] += 1
            self.transfer(debtor, RECOVERY, 5, cents, ref)
            self.undecided.append(ref)
            return
        self.ledger.tell(second, RECOVERY, "decide", ref=ref, yes=True)
        if self.happens("objection on the wrong case"):
            self.ledger.tell(first, RECOVERY, "object", ref=ref, received=self.ledger.today)
            for officer in first, second:
                self.ledger.tell(officer, RECOVERY, "strike_objection", ref=ref,
                                 grounds="Somebody else's letter")
        if self.happens("objects to recovery"):
            self.ledger.tell(debtor, RECOVERY, "object", ref=ref)
            self.contested[ref] = cents
            return
        if self.truth.all(facts.Repayer, party=debtor, habit="never"):
            return
        later = cents // 3 if self.happens("repays in parts") else 0
        self.transfer(debtor, RECOVERY, 5, cents - later, ref)
        if later:
            self.transfer(debtor, RECOVERY, 12, later, ref)
        if self.happens("repays twice"):
            self.transfer(debtor, RECOVERY, 15, cents, ref)

    def decide_proposals(self) -> None:
        """Before and after that, the payer orders what is due."""
        if self.undecided:
            self.export_orders(RECOVERY)
            while self.undecided:
                self.ledger.tell(self.registers.officers()[1], RECOVERY, "decide",
                                 ref=self.undecided.pop(), yes=True)
            self.export_orders(RECOVERY)

    def write_off(self) -> None:
        """The debts that no set-off has covered."""
        debtors = sorted(self.debtors)
        for debtor, debt in zip(debtors, self.debts(debtors) if debtors else (), strict=True):
            if debt > 0:
                self.bank.counts["write-offs"] += 1
                self.written_off[debtor] += debt
                self.ledger.tell(PAYER, RECOVERY, "write_off", ref=str(self.ledger.today),
                                 who=debtor, amount=euros(debt), grounds="Not collectable")

    def uphold_objections(self) -> None:
        """The debtor then pays what was first asked, even if a correction has lowered it."""
        for ref, cents in self.contested.items():
            row = self.ledger.rows(self.registers.officers()[1], RECOVERY, "recovery", ref)[ref]
            if row["status"] == "decided":
                for officer in self.registers.officers(without=(row["by"], row["decider"])):
                    self.ledger.tell(officer, RECOVERY, "revise", ref=ref, amount=row["amount"])
                self.transfer(row["debtor"], RECOVERY, 5, cents, ref)
        self.contested = {}

    def check_unpaid(self, claim: Claim, overpaid: dict[str, Row]) -> None:
        """If every transfer since it was filed is known to have failed, nothing is to recover."""
        caregiver = claim.part.caregiver
        since = [payment for day, payment in self.payouts
                 if day >= claim.filed and party_of(payment.iban) == caregiver]
        if caregiver not in self.debtors and all(
                payment.id in self.bank.failed and self.bank.has_told_all_of(payment.batch)
                for payment in since):
            self.bank.counts["corrections after two failed transfers"] += len(since) > 1
            found = cents_of(overpaid[claim.id]["amount"]) if claim.id in overpaid else 0
            self.ledger.expect("only what was paid is overpaid", found, 0, claim)

    def note_failed_transfers(self) -> None:
        """They lower overpayments. Officers drop proposals, and leave the rest to the export."""
        officer = self.registers.officers()[1]
        for claim, row in self.ledger.rows(officer, CARE, "overpaid").items() if self.asked else ():
            left = cents_of(row["amount"])
            if left >= self.asked[claim]:
                continue
            self.bank.counts["recoveries overtaken by a failed transfer"] += 1
            for ref in [ref for ref in self.recoveries[claim] if ref in self.undecided]:
                [recovery] = self.ledger.rows(officer, RECOVERY, "recovery", ref).values()
                self.ledger.tell(officer, RECOVERY, "decide", ref=ref, yes=False)
                self.undecided.remove(ref)
                self.asked[claim] -= cents_of(recovery["amount"])
            if left > self.asked[claim]:
                self.ask_back(claim, row["caregiver"], left - self.asked[claim])
            self.is_asking_too_much |= left < self.asked[claim]
            self.asked[claim] = left

    def follow_corrections(self, lowered: list[Claim]) -> None:
        officer = self.registers.officers()[1]
        overpaid: dict[str, Row] = self.ledger.rows(officer, CARE, "overpaid")
        for one in lowered:
            self.check_unpaid(one, overpaid)
        for claim, row in overpaid.items():
            more = cents_of(row["amount"]) - self.asked[claim]
            self.asked[claim] += more
            if more > 0:
                self.ask_back(claim, row["caregiver"], more)
            for ref in reversed(self.recoveries[claim]):
                if more < 0:
                    [recovery] = self.ledger.rows(officer, RECOVERY, "recovery", ref).values()
                    if recovery["status"] == "decided":
                        self.ledger.tell(officer, RECOVERY, "follow_correction", ref=ref)
                        more += cents_of(recovery["amount"])
