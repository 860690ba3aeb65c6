"""Two months of an office whose people mostly owe equal amounts, and the habits of its treasurer.

Amounts are cents. What happens on the day of a visit has that day as `heard`.
"""
import argparse
import random
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import date, timedelta

import play_bank
from banking.downloads import SOURCES
from banking.facts import Habits, Mishap
from story import Episode, Story

START = date(2027, 1, 1)
NAMES = {"c01": "Anna Berger", "c02": "Bram Visser", "c03": "Chloe Martin", "c04": "Dirk Smit",
         "c05": "Eva Gruber", "c06": "Femke Bos", "c07": "Gilles Roux", "c08": "Hanna Wolf",
         "c09": "Ines Petit", "w01": "Jonas Koch", "w02": "Karin Mulder", "w03": "Luc Moreau"}
IBANS = {party: play_bank.iban("NL", n) for n, party in enumerate(NAMES, 1)}
DEBTORS = tuple(party for party in NAMES if party.startswith("c"))
PAYEES = tuple(party for party in NAMES if party.startswith("w"))
DEBITED = DEBTORS[:6]
UNLISTED = "unlisted"

ABUTTING, PART_OF_DAY = "downloads without overlap", "downloads from the middle of a day"
MISSING, FILTERED = "statements that came a visit late", "filtered downloads"
REPEATED, OLD_FILE = "files imported twice", "old files imported again"
DOWNLOAD_HABITS = (ABUTTING, PART_OF_DAY, MISSING, FILTERED, REPEATED, OLD_FILE)

WRONG_PAYER, WRONG_ORDER = "payments given to another party", "lines given to another order"
WRONG_SHARE, WRONG_RETURN = "orders given to another party", "returns given to another order"
SKIPPED, UNDONE = "lines skipped by mistake", "lines undone by mistake"
SLIPS = (WRONG_PAYER, WRONG_ORDER, WRONG_SHARE, WRONG_RETURN, SKIPPED, UNDONE)

# How often each happens in a story.
MISHAPS = {"refused order": 3.5, "objection": 1.2, "closed account": 0.4, "blocked account": 0.2,
           "rejected file": 0.15, "second upload": 0.15, "late report": 0.5}


@dataclass(frozen=True)
class Setting:
    visits: tuple[date, ...]
    source: str
    camt_style: str
    bank: Habits


@dataclass(frozen=True)
class Bill:
    party: str
    day: date
    cents: int  # below zero: she is to be paid


@dataclass(frozen=True)
class Transfer:
    """For the latest bill of each party."""

    parties: tuple[str, ...]
    day: date
    cents: int    # for each
    account: str  # its holder, or UNLISTED
    quotes: bool  # the reference of her bill


@dataclass(frozen=True)
class Stranger:
    day: date
    cents: int


@dataclass(frozen=True)
class Fee:
    day: date


@dataclass(frozen=True)
class NewSource:
    name: str
    overlap_days: int


@dataclass(frozen=True)
class DownloadHabit:
    kind: str


@dataclass(frozen=True)
class Slip:
    """A wrong decision, at the first opportunity."""

    kind: str
    lasts_days: int


def transfers(draw: random.Random, bill: Bill, next_visit: date) -> Iterator[Transfer]:
    if draw.random() > (0.08 if bill.party in DEBITED else 0.95):
        return
    day = next_visit if draw.random() < 0.3 else bill.day + timedelta(draw.randint(1, 24))
    other = draw.choice([party for party in DEBTORS if party != bill.party])
    parties = (bill.party, other) if draw.random() < 0.06 else (bill.party,)
    [account] = draw.choices([bill.party, UNLISTED, other], [75, 20, 5])
    transfer = Transfer(parties, day, bill.cents, account, quotes=draw.random() < 0.5)
    yield from [transfer] * (2 if draw.random() < 0.12 else 1)


def money(draw: random.Random, visits: list[date], has_payees: bool) -> Iterator[Episode]:
    amounts = {party: draw.choice([3000, 3000, 3000, 3300, 100 * draw.randrange(10, 90)])
               for party in NAMES}
    for day, next_visit in zip(visits[::2], visits[1::2]):
        for party in DEBTORS:
            bill = Bill(party, day, amounts[party])
            yield Episode(bill, day)
            yield from (Episode(one, one.day) for one in transfers(draw, bill, next_visit))
        for party in PAYEES if has_payees else ():
            yield Episode(Bill(party, day, -amounts[party]), day)
        later = next_visit + timedelta(draw.randint(1, 4))
        if draw.random() < 0.4:
            yield Episode(Stranger(later, draw.choice([3000, -3000])), later)
        else:
            yield Episode(Fee(later), later)


def habits(draw: random.Random, visits: list[date], source: str) -> Iterator[Episode]:
    if draw.random() < 0.85:
        other = draw.choice([name for name in SOURCES if name != source])
        yield Episode(NewSource(other, draw.choice([14, 14, 3, 0])), draw.choice(visits[2:]))
    for day in visits[1:]:
        for kind in draw.sample(DOWNLOAD_HABITS, draw.choice([0, 1, 1, 2])):
            yield Episode(DownloadHabit(kind), day)
    if draw.random() < 0.4:  # just before the debits
        yield Episode(DownloadHabit(MISSING), draw.choice(visits[2::2]))
    for kind in draw.sample(SLIPS, 4):
        yield Episode(Slip(kind, draw.choice([0, 5, 15, 100])), draw.choice(visits[1:]))


def invent(draw: random.Random, args: argparse.Namespace) -> Story:
    visits = [START + timedelta(draw.randint(10, 16))]
    while len(visits) < args.visits:
        visits.append(visits[-1] + timedelta(draw.randint(8, 14)))
    setting = Setting(tuple(visits), draw.choice(sorted(SOURCES)),
                      draw.choice(sorted(play_bank.STYLES)),
                      Habits("at", draw.randrange(10**6), calm=date.max))
    mishaps = [Episode(Mishap(kind, draw.choice(visits[:-1])), START)
               for kind, frequency in MISHAPS.items()
               for _ in range(int(frequency + draw.random()))]
    return Story(setting, (*money(draw, visits, args.office != "tax"),
                           *habits(draw, visits, setting.source), *mishaps))
