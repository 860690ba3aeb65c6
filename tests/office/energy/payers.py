"""The bank and the people behind the accounts. They act on true facts and on what they are sent."""
from datetime import date

import play_bank
from energy import facts
from energy.facts import days
from energy.model import SUPPLIER
from story import Failure

ORGANISER, TAX_OFFICE = "organiser", "tax office"
ROLES = {ORGANISER: 90, SUPPLIER: 91, TAX_OFFICE: 92}
HEIRS = date(2000, 1, 1)  # in place of the day on which an account was opened
RETURN_FEE = 300


def iban(party, opened=date.min):
    return play_bank.iban("AT", opened.toordinal() * 100 + ROLES.get(party, party))


def party_of(account):
    number = int(account[-2:])
    return next((role for role in ROLES if ROLES[role] == number), number)


def account_on(world, party, day):
    changes = [fact.day for fact in world.all(facts.NewAccount, member=party) if fact.day <= day]
    return iban(party, max(changes, default=date.min))


def has_died(world, party, day):
    return any(fact.day <= day for fact in world.all(facts.Death, member=party))


class Payers:
    def __init__(self, truth):
        self.truth = truth
        self.bank = play_bank.Bank(iban(ORGANISER), truth.setting.bank_style)
        self.movements = []  # (day, party, cents that came in): what really happened
        self.unclear = {}    # the party of each (day, cents) that the office may have to assign
        self.closed = set()  # accounts that the bank has reported as closed
        for gift in truth.all(facts.Donation):
            self.transfer(gift.member, gift.day, gift.cents, "Spende")

    def incident(self, kind, day, member=None):
        return any(member in (None, fact.member) for fact in
                   self.truth.all(facts.Incident, kind=kind, month=day.replace(day=1)))

    def transfer(self, party, day, cents, text, order=""):
        account = account_on(self.truth, party, day) if party != ORGANISER else iban(77)
        self.bank.book(day, "PMNT RCDT ESCT",
                       [play_bank.Payment(cents, account, text=text, id=order)])
        self.movements.append((day, party, cents))
        self.unclear[day, cents] = party

    def receive_request(self, party, today, cents, reference):
        """An invoice asks for money. Those with a mandate wait for the direct debit."""
        if party in (SUPPLIER, *facts.PAY_BY_TRANSFER) and not self.incident(
                "pays late", today, party):
            self.transfer(party, today + days(9), cents, reference)
            if self.incident("pays twice", today, party):
                self.transfer(party, today + days(12), cents, reference)

    def return_reason(self, payment, day):
        party = party_of(payment.iban)
        if payment.iban == iban(party, HEIRS):
            return None
        if has_died(self.truth, party, day):
            return "MD07" if payment.cents > 0 else "AC04"
        if payment.iban != account_on(self.truth, party, day):
            return "AC04"
        return "AM04" if payment.cents > 0 and self.incident("no funds", day, party) else None

    def execute(self, path, today):
        payments = self.bank.take(path)
        day = self.bank.entries[-1].day
        later = day + days(3)
        for payment in payments:
            party, reason = party_of(payment.iban), self.return_reason(payment, day)
            if payment.iban in self.closed:
                raise Failure("a closed account is not used again", payment, today)
            self.movements.append((day, party, payment.cents))
            if reason:
                fee = RETURN_FEE if payment.cents > 0 else 0
                self.bank.give_back(payment, later, reason, fee)
                self.movements += [(later, party, -payment.cents), (later, ORGANISER, -fee)]
            elif payment.cents < -200 and self.incident("false return", today):
                self.transfer(ORGANISER, later, 1, f"EREF+{payment.id}")
                later += days(1)
            elif payment.cents < -200 and party not in ROLES and self.incident(
                    "partial refund", today):
                self.transfer(party, later, -payment.cents // 3, "Zu viel", order=payment.id)

    def closed_accounts(self, first, last):
        """Those that the statement of these days reports."""
        return {payment.iban for entry in self.bank.entries if first <= entry.day <= last
                for payment in entry.payments if payment.reason in ("AC04", "MD07")}

    def paid(self, party, until):
        return sum(cents for day, who, cents in self.movements if who == party and day <= until)
