"""The bank and the people behind the accounts. They act on true facts and on what they are sent."""
from datetime import date

import play_bank
from banking.bank import Bank, original
from energy import facts
from energy.facts import days
from energy.names import ORGANISER, SUPPLIER, TAX_OFFICE, ledger_name

ROLES = {ORGANISER: 90, SUPPLIER: 91, TAX_OFFICE: 92}
HEIRS = date(2000, 1, 1)  # in place of the day on which an account was opened
STRANGER = 77


def iban(party, opened=date.min):
    return play_bank.iban("AT", opened.toordinal() * 100 + ROLES.get(party, party))


def party_of(account):
    """The organiser gets what a stranger sends, and bears the bank's fees."""
    number = int(account[-2:] or STRANGER)
    if number == STRANGER:
        return ORGANISER
    return next((role for role in ROLES if ROLES[role] == number), number)


def account_on(world, party, day):
    changes = [fact.day for fact in world.all(facts.NewAccount, member=party) if fact.day <= day]
    return iban(party, max(changes, default=date.min))


def has_died(world, party, day):
    return any(fact.day <= day for fact in world.all(facts.Death, member=party))


class Payers:
    def __init__(self, truth, known):
        self.truth = truth
        self.bank = Bank(iban(ORGANISER), truth.setting.bank, truth.setting.start, known,
                         self.return_reason)
        self.senders = {}  # the party of each (day, cents) that the office may have to assign
        for gift in truth.all(facts.Donation):
            self.transfer(gift.member, gift.day, gift.cents, "Spende")

    def incident(self, kind, day, member=None):
        return any(member in (None, fact.member) for fact in
                   self.truth.all(facts.Incident, kind=kind, month=day.replace(day=1)))

    def transfer(self, party, day, cents, text, order=""):
        account = account_on(self.truth, party, day) if party != ORGANISER else iban(STRANGER)
        self.bank.book(day, "PMNT RCDT ESCT",
                       [play_bank.Payment(cents, account, text=text, id=order)])
        self.senders[day, cents] = ledger_name(party)

    def receive_request(self, party, today, cents, reference):
        """An invoice asks for money. Those with a mandate wait for the direct debit."""
        if party in (SUPPLIER, *facts.PAY_BY_TRANSFER) and not self.incident(
                "pays late", today, party):
            self.transfer(party, today + days(9), cents, reference)
            if self.incident("pays twice", today, party):
                self.transfer(party, today + days(12), cents, reference)

    def return_reason(self, payment, day):
        party, account = party_of(payment.iban), original(payment.iban)
        if account == iban(party, HEIRS):
            return None
        if has_died(self.truth, party, day):
            return "MD07" if payment.cents > 0 else "AC04"
        if account != account_on(self.truth, party, day):
            return "AC04"
        return "AM04" if payment.cents > 0 and self.incident("no funds", day, party) else None

    def react(self, batch, today):
        """To the payouts that arrive."""
        later = batch.day + days(3)
        for payment in batch.payments:
            party = party_of(payment.iban)
            if payment.cents >= -200 or payment.id in self.bank.failed:
                continue
            if self.incident("false return", today):
                self.transfer(ORGANISER, later, 1, f"EREF+{payment.id}")
                later += days(1)
            elif party not in ROLES and self.incident("partial refund", today):
                self.transfer(party, later, -payment.cents // 3, "Zu viel", order=payment.id)

    def paid(self, party, until):
        """On balance, according to the bank."""
        return sum(payment.cents * (party_of(payment.iban) == party)
                   - payment.fee * (party == ORGANISER)
                   for entry in self.bank.entries if entry.day <= until
                   for payment in entry.payments)
