"""A day at the office: the bank statement, the news, the claims, the recoveries and the payouts."""
from datetime import date

from care_office import checks, facts
from care_office.claims import Claims
from care_office.facts import START
from care_office.ledger import CARE, RECOVERY, Ledger
from care_office.model import World
from care_office.money import Money
from care_office.registers import Registers
from story import Story

RESERVE = 30000  # own money that a family deposits beyond what its claims lack


class Office:
    def __init__(self, ledger: Ledger, story: Story) -> None:
        self.ledger, self.story = ledger, story
        self.truth = World(story.setting, story.facts())
        self.registers = Registers(ledger, World(story.setting, story.beliefs(START)))
        self.money = Money(ledger, self.registers, self.truth, story.facts())
        self.families = [Claims(ledger, self.registers, family)
                         for family in story.setting.families]
        self.deposits: dict[Claims, tuple[date, int]] = {}  # on no imported statement yet

    def found(self) -> None:
        self.registers.found()
        self.registers.tell_mandates()
        for claims in self.families:
            self.registers.tell_agreement(claims.family)

    def corrections(self) -> int:
        return sum(claim.corrections for claims in self.families for claim in claims.all)

    def tell_news(self) -> None:
        registers = self.registers
        registers.tell_office()
        registers.tell_caps()
        revoked = registers.tell_mandates()
        for claims in self.families:
            registers.tell_agreement(claims.family)
            registers.tell_death(claims.family)
            registers.tell_budgets(claims.family, claims.spent)
            claims.settle()
            for attestation in revoked:
                claims.flag(attestation)
        registers.close_replaced_budgets()

    def move_own_money(self, care_is_over: bool) -> None:
        for claims in self.families:
            holder = claims.family.holder
            if claims in self.deposits:
                continue
            if claims.lacking:
                cents = claims.lacking + RESERVE
                self.deposits[claims] = self.money.transfer(holder, CARE, 4, cents, holder), cents
            elif care_is_over and claims.own_money > 0:
                self.ledger.tell(claims.filer, CARE, "refund", holder=holder, keep="0 EUR")
                claims.own_money = 0

    def visit(self) -> None:
        today, money = self.ledger.today, self.money
        self.registers.world = World(self.story.setting, self.story.beliefs(today))
        self.ledger.repeating = money.happens("repeats")
        # Officers then correct and recover before anybody knows that the payment has come back.
        imports_late = money.happens("payout returned", months_ago=1) and not self.deposits
        if not imports_late:
            money.import_files()
        for claims, (day, cents) in list(self.deposits.items()):
            if money.bank.statement_of(day):
                claims.own_money += cents
                del self.deposits[claims]
        money.decide_proposals()
        corrections = self.corrections()
        before = [(claim, claim.paid + claim.own) for claims in self.families
                  for claim in claims.all]
        self.tell_news()
        checks.claims_are_as_recorded(self.ledger, self.registers, self.families)
        money.uphold_objections()
        if self.corrections() > corrections:
            money.follow_corrections([claim for claim, cents in before
                                      if claim.paid + claim.own < cents])
        if imports_late:
            money.import_files()
        closing = today >= facts.months_after(self.story.setting.end, -4)
        self.move_own_money(closing)
        money.export_orders(CARE)
        if today.month in (1, 7) or closing:
            money.export_orders(RECOVERY)
        if today >= facts.months_after(self.story.setting.end, -1):
            money.write_off()
        self.ledger.repeating = False
