"""Recoveries, the bank, and the people behind the accounts, who act on true facts."""
import collections
from datetime import date

import play_bank
from care_scheme import facts
from care_scheme.facts import days, months_after
from care_scheme.ledger import CARE, PAYER, RECOVERY, Ledger, Row, cents_of, euros
from care_scheme.model import World
from care_scheme.registers import Registers

PARTIES = (PAYER, facts.CHILD, facts.OLD_MAN, *facts.CAREGIVERS)


def account_on(world: World, party: str, day: date) -> str:
    changes = sum(fact.day <= day for fact in world.all(facts.NewAccount, party=party))
    return play_bank.iban("NL", 100 * changes + PARTIES.index(party) + 1)


class Money:
    def __init__(self, ledger: Ledger, registers: Registers, truth: World) -> None:
        self.ledger, self.registers, self.truth = ledger, registers, truth
        self.bank = play_bank.Bank(account_on(truth, PAYER, facts.START), truth.setting.bank_style)
        self.received: collections.Counter[str] = collections.Counter()  # what really happened
        self.senders: dict[tuple[date, int], tuple[str, str]] = {}
        self.recoveries: dict[str, list[str]] = collections.defaultdict(list)  # by claim
        self.asked: collections.Counter[str] = collections.Counter()  # by claim
        self.contested: dict[str, int] = {}  # the amounts of open objections

    def happens(self, kind: str) -> bool:
        return bool(self.truth.all(facts.Incident, kind=kind,
                                   month=months_after(self.ledger.today, 0)))

    def accounts(self) -> dict[str, str]:
        """The payer's people list."""
        return {party: account_on(self.registers.world, party, self.ledger.today)
                for party in PARTIES}

    # ---- bank ----

    def transfer(self, party: str, contract: str, delay: int, cents: int, text: str) -> None:
        day = self.ledger.today + days(delay)
        while (day, cents) in self.senders:
            day += days(1)
        self.bank.receive(day, cents, account_on(self.truth, party, day), text)
        self.received[party] -= cents
        self.senders[day, cents] = contract, party

    def import_statement(self) -> None:
        self.ledger.import_statement(self.bank, self.accounts(), self.senders)

    def export_orders(self, contract: str) -> None:
        due = self.ledger.today + days(3)
        for payment in self.ledger.export_orders(contract, due, self.bank, self.accounts()):
            party = PARTIES[int(payment.iban[-2:]) - 1]
            closed = payment.iban != account_on(self.truth, party, due)
            if closed or self.happens("payout returned"):
                self.bank.give_back(payment, due + days(8), "AC04" if closed else "MS03")
            else:
                self.received[party] -= payment.cents

    # ---- recoveries ----

    def ask_back(self, claim: str, debtor: str, cents: int) -> None:
        ref = f"TV-{sum(map(len, self.recoveries.values())) + 1:04d}"
        first, second = self.registers.officers()
        self.ledger.tell(first, RECOVERY, "propose", ref=ref, debtor=debtor, amount=euros(cents),
                         why="error", matter=claim)
        self.ledger.tell(second, RECOVERY, "decide", ref=ref, yes=True)
        self.recoveries[claim].append(ref)
        if self.happens("objection on the wrong case"):
            self.ledger.tell(first, RECOVERY, "object", ref=ref, received=self.ledger.today)
            for officer in first, second:
                self.ledger.tell(officer, RECOVERY, "strike_objection", ref=ref,
                                 grounds="Somebody else's letter")
        if self.happens("objects to recovery"):
            self.ledger.tell(debtor, RECOVERY, "object", ref=ref)
            self.contested[ref] = cents
            return
        later = cents // 3 if self.happens("repays in parts") else 0
        self.transfer(debtor, RECOVERY, 5, cents - later, ref)
        if later:
            self.transfer(debtor, RECOVERY, 12, later, ref)
        if self.happens("repays twice"):
            self.transfer(debtor, RECOVERY, 15, cents, ref)

    def uphold_objections(self) -> None:
        """The debtor then pays what was first asked, even if a correction has lowered it."""
        for ref, cents in self.contested.items():
            row = self.ledger.rows(self.registers.officers()[1], RECOVERY, "recovery", ref)[ref]
            if row["status"] == "decided":
                for officer in self.registers.officers(without=(row["by"], row["decider"])):
                    self.ledger.tell(officer, RECOVERY, "revise", ref=ref, amount=row["amount"])
                self.transfer(row["debtor"], RECOVERY, 5, cents, ref)
        self.contested = {}

    def follow_corrections(self) -> None:
        officer = self.registers.officers()[1]
        overpaid: dict[str, Row] = self.ledger.rows(officer, CARE, "overpaid")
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
