"""Plays a story: the people pay, and the treasurer visits her desk every week or two."""
import argparse
import collections
import copy
import random
from collections.abc import Iterator
from datetime import date, timedelta
from pathlib import Path
from typing import Any

import play_bank
from banking import bank
from banking.downloads import SOURCES, Movements
from statements import deciding, desk, facts, fetching, invariants, offices
from statements.facts import IBANS, NAMES, START, UNLISTED
from story import Story

QUIET_DAYS = 21  # after which the last order cannot come back
FEE = 300
OTHER_IBAN = play_bank.iban("DE", 1)
COUNTED = (*facts.MISHAPS, bank.NET, *bank.TAKEN_BACK, bank.RETURNED, *desk.COUNTED,
           *fetching.COUNTED, *deciding.COUNTED, *invariants.COUNTED,
           *(what + name for name in SOURCES for what in (deciding.PAYMENTS, deciding.DECIDED)))


class Treasurer:
    def __init__(self, office: offices.Office, story: Story) -> None:
        self.office, self.story = office, story
        setting = story.setting
        self.bank = bank.Bank(offices.OWN_IBAN, setting.bank, START, story.facts())
        self.movements = Movements(self.bank, office.fee_party)
        self.auditor = invariants.Auditor(office, self.movements)
        self.desk = desk.Desk(self.auditor, setting.camt_style)
        self.fetcher = fetching.Fetcher(self.desk, SOURCES[setting.source],
                                        random.Random(f"downloads {setting.bank.seed}"))
        self.decider = deciding.Decider(self.desk, random.Random(f"slips {setting.bank.seed}"))
        self.news: list[Any] = []  # since her last visit

    def heard(self, kind: type) -> list[Any]:
        return [fact for fact in self.news if isinstance(fact, kind)]

    def send(self, transfer: facts.Transfer) -> None:
        whos = [who for party in transfer.parties if (who := self.office.who_pays(party))]
        if not whos:
            return
        sender = transfer.parties[0] if transfer.account == UNLISTED else transfer.account
        text = " ".join(who.rpartition("/")[2] for who in whos) if transfer.quotes else "Thanks"
        entry = self.bank.receive(transfer.day, transfer.cents * len(whos),
                                  IBANS.get(transfer.account, OTHER_IBAN), text, NAMES[sender])
        self.movements.meant[entry.ref] = dict.fromkeys(whos, transfer.cents)

    def go(self, day: date) -> None:
        place = self.office.town
        self.news = [one.fact for one in self.story.episodes if place.today < one.heard <= day]
        place.go(day)
        self.office.orderer.wait_for_today(self.office.contracts[0])
        for transfer in self.heard(facts.Transfer):
            self.send(transfer)
        for one in self.heard(facts.Stranger):
            self.bank.book(one.day, "PMNT RCDT ESCT" if one.cents > 0 else "PMNT ICDT ESCT",
                           [play_bank.Payment(one.cents, OTHER_IBAN, "Print Shop", "Paper")])
        for fee in self.heard(facts.Fee):
            self.bank.charge(fee.day, FEE)

    def visit(self, day: date) -> None:
        self.go(day)
        if bills := self.heard(facts.Bill):
            self.office.bill(bills)
            self.auditor.billed.update({bill.party: bill.cents for bill in bills})
        for change in self.heard(facts.NewSource):
            self.fetcher.change_source(change)
        if self.bank.entries or self.bank.waiting:
            self.fetcher.fetch(day, {habit.kind for habit in self.heard(facts.DownloadHabit)})
        self.decider.note_payments(self.fetcher.source)
        self.decider.slips += self.heard(facts.Slip)
        self.decider.err(day)
        if self.decider.draw.random() < 0.8:
            self.decider.decide(day)
        contracts = self.office.contracts
        for contract in contracts if bills else [self.decider.draw.choice(contracts)]:
            self.desk.export(contract)

    def finish(self, day: date) -> None:
        self.go(day)
        self.fetcher.fetch_last(day)
        self.decider.note_payments(self.fetcher.source)
        self.decider.decide_all()
        self.auditor.check_end(self.fetcher.source, self.fetcher.now)
        self.auditor.check_balances(None, self.fetcher.now)
        self.desk.check_settled()


class Stage:
    """Founding an office costs as much as playing a story, so each story starts from a copy."""

    def __init__(self, office: offices.Office, saved: Path) -> None:
        self.office, self.town, self.saved = office, office.town, saved
        self.town.save(saved)

    def play(self, story: Story, _args: argparse.Namespace) -> tuple[str, dict[str, int]]:
        self.town.restore(self.saved, START + timedelta(1))
        treasurer = Treasurer(copy.deepcopy(self.office, {id(self.town): self.town}), story)
        for day in story.setting.visits:
            treasurer.visit(day)
        treasurer.finish(self.town.today + timedelta(QUIET_DAYS))
        self.town.check_logs()
        sources = " and then ".join(source.name for source in treasurer.fetcher.sources.values())
        return (f"{len(treasurer.auditor.books.lines)} lines in {sources}, {self.town.cost()}",
                {kind: treasurer.bank.counts[kind] for kind in COUNTED})


def summarize(totals: collections.Counter[str]) -> Iterator[str]:
    for name in SOURCES:
        payments, decided = (totals.pop(what + name, 0)
                             for what in (deciding.PAYMENTS, deciding.DECIDED))
        share = f"{decided / payments:.1%}" if payments else "none"
        yield f"{share:>7}  of {payments} payments in {name} were decided by a person"
