"""Three years of a tax office: what is true, and what the office believes for a while instead.

Amounts are cents, and rates are millionths. The office works on one day of each week.
"""
from dataclasses import dataclass, replace
from datetime import date, timedelta

from banking.facts import Habits, mishaps
from story import Episode, Story

WEEK = timedelta(7)
HABITS = ("transfer", "lump", "twice", "debit", "debit", "debit", "lump")  # of punctual payers
NEVER = 10000  # days late


@dataclass(frozen=True)
class Payer:
    """'lump' pays all her bills with one transfer, and 'twice' sends each transfer twice."""

    name: str
    habit: str
    days_late: int = 0


@dataclass(frozen=True)
class City:
    first_day: date
    payers: tuple[Payer, ...]
    bank: Habits


@dataclass(frozen=True)
class Rate:
    kind: str
    year: int
    part: int
    free: int


@dataclass(frozen=True)
class Property:
    name: str
    payer: str
    kind: str
    year: int
    base: int
    instalments: int  # that the payer chooses, if the bill is large enough


@dataclass(frozen=True)
class Relief:
    property: str
    cents: int


@dataclass(frozen=True)
class Waiver:
    property: str
    cents: int


@dataclass(frozen=True)
class Arrangement:
    """Instalments that the office grants. Even a late payer keeps to them."""

    property: str
    count: int


@dataclass(frozen=True)
class Supplement:
    """Only as a mistake: the office adds a guessed amount before it knows the right base."""

    property: str
    cents: int


@dataclass(frozen=True)
class LateChoice:
    """The payer asks for instalments just after her next direct debit is ordered."""

    payer: str
    since: date


@dataclass(frozen=True)
class Bankruptcy:
    """What she has not paid in the end is written off."""

    payer: str


@dataclass(frozen=True)
class Objection:
    property: str


@dataclass(frozen=True)
class WrongReference:
    """The payer's next transfer quotes a bill of the other payer."""

    payer: str
    other: str
    since: date


@dataclass(frozen=True)
class ReturnedDebit:
    payer: str
    since: date


@dataclass(frozen=True)
class LostDebit:
    """Her next debit never reaches the bank, and stays open until the office withdraws it."""

    payer: str
    since: date
    weeks: int


@dataclass(frozen=True)
class LeftOut:
    """The office leaves her out of the next file that would debit her."""

    payer: str
    since: date


@dataclass(frozen=True)
class NoStatements:
    until: date


@dataclass(frozen=True)
class NewOffice:
    party: str


def first_rates(city):
    return [Rate(kind, city.first_day.year, 50000, 0) for kind in ("land", "waste", "stay")]


class Author:
    def __init__(self, draw, first_day, brief):
        self.draw, self.first_day, self.brief = draw, first_day, brief
        self.episodes = []
        self.payers = [Payer(f"p{n}", habit)
                       for n, habit in enumerate(HABITS[:6 if brief else None], 101)]
        self.punctual = [payer.name for payer in self.payers]
        self.debited = [payer.name for payer in self.payers if payer.habit == "debit"]

    def weeks(self, day, least, most):
        """A brief story does its work in few weeks, since each costs a dozen commands."""
        if self.brief:
            return day + WEEK * self.draw.choice([least, min(least + 4, most)])
        return day + WEEK * self.draw.randint(least, most)

    def chance(self, percent):
        return self.draw.randrange(100) < percent

    def mistyped(self, number):
        return self.draw.choice([number * 10, number // 10, number * 11 // 10, number * 9 // 10])

    def tell(self, fact, heard, mistakes=(), longest=20):
        """Half of the facts with possible mistakes are first told wrongly."""
        if mistakes and self.chance(50):
            corrected = self.weeks(heard, 1, longest)
            self.episodes.append(Episode(fact, heard, self.draw.choice(mistakes), corrected))
            return True
        self.episodes.append(Episode(fact, heard))
        return False

    def wrongly(self, mistake, heard, longest):
        self.episodes.append(Episode(None, heard, mistake, self.weeks(heard, 1, longest)))

    def rate(self, kind, year, january):
        """Returns whether bills will be issued at another rate first."""
        rate = Rate(kind, year, self.draw.randint(30000, 90000), self.draw.choice([0, 10000]))
        if self.chance(15):
            self.tell(rate, self.weeks(january, 12, 24))
            return True
        return self.tell(rate, january, [replace(rate, part=self.mistyped(rate.part))], longest=24)

    def new_property(self, payer, kind, year):
        return Property(f"o{len(self.episodes)}", payer, kind, year,
                        self.draw.randint(200000, 2000000),
                        self.draw.choice([1, 1, 2, 1 if self.brief else 4]))

    def punctual_bill(self, payer, year, day):
        fact = self.new_property(payer, self.draw.choice(["land", "waste"]), year)
        if self.brief and payer in self.debited:
            fact = replace(fact, instalments=self.draw.choice([1, 2, 3]))
        elif not self.brief and self.chance(10):
            fact = replace(fact, instalments=12)
        if self.chance(8):
            self.wrongly(fact, day, 30)
            return fact.name
        other = replace(fact, payer=self.draw.choice(self.punctual))
        wrong_base = replace(fact, base=self.mistyped(fact.base))
        if self.tell(fact, day, [wrong_base, wrong_base, other], longest=60) and self.chance(50):
            guess = Supplement(fact.name, self.draw.randint(500, 20000))
            self.episodes.append(Episode(None, day, guess, self.episodes[-1].corrected))
        if self.chance(30):
            relief = Relief(fact.name, self.draw.randint(500, 5000))
            self.tell(relief, self.weeks(day, 1, 30), [replace(relief, cents=relief.cents * 10)])
        if self.chance(20):
            plan = Arrangement(fact.name, self.draw.randint(1, 2 if self.brief else 6))
            self.tell(plan, self.weeks(day, 1, 8), [replace(plan, count=12)], longest=3)
        return fact.name

    def late_bill(self, year, day, wrong_rate):
        """She has one bill, whose tax changes at most once: credit never makes her punctual."""
        payer = Payer(f"p{101 + len(self.payers)}", "late", self.draw.choice([3, 20, 60, NEVER]))
        self.payers.append(payer)
        if payer.days_late == NEVER and self.chance(60):
            self.tell(Bankruptcy(payer.name), day)
        fact = self.new_property(payer.name, "stay", year)
        mistakes = [] if wrong_rate else [replace(fact, base=self.mistyped(fact.base))]
        if not self.tell(fact, day, mistakes, longest=30) and not wrong_rate:
            self.tell(Relief(fact.name, self.draw.randint(500, 90000)), self.weeks(day, 1, 30))
        if self.chance(30):
            self.tell(Arrangement(fact.name, self.draw.randint(1, 4)), self.weeks(day, 1, 24))
        if self.chance(50):
            waiver = Waiver(fact.name, self.draw.randint(1, 2000))
            too_much = replace(waiver, cents=waiver.cents * 100)
            self.tell(waiver, self.weeks(day, 48, 52), [too_much], longest=6)

    def year(self, year):
        january = self.first_day + WEEK * -((self.first_day - date(year, 1, 2)) // WEEK)
        wrong_rate = {kind: self.rate(kind, year, january) for kind in ("land", "waste", "stay")}
        names = [self.punctual_bill(payer, year, self.weeks(january, 4, 4 if self.brief else 8))
                 for payer in self.punctual for _ in range(self.draw.randint(1, 3 - self.brief))]
        for _ in range(2 - self.brief):
            self.late_bill(year, self.weeks(january, 4, 8), wrong_rate["stay"])
        meant, other = self.draw.sample(names, 2)
        self.tell(Objection(meant), self.weeks(january, 9, 10), [Objection(other)])
        for _ in range(2 - self.brief):
            day = self.weeks(january, 8, 16)
            payer = self.draw.choice(self.payers).name
            other = self.draw.choice([name for name in self.punctual if name != payer])
            self.wrongly(WrongReference(payer, other, day), day, 14)
        day = self.weeks(january, 8, 20)
        self.tell(ReturnedDebit(self.debited[0], day), day)
        self.tell(LeftOut(self.debited[1], january), january)
        self.tell(LateChoice(self.draw.choice(self.debited), january), january)
        day = self.weeks(january, 8, 20)
        self.tell(NoStatements(self.weeks(day, 1, 10)), day)


def invent(draw, args):
    first_day = date(2027, 1, 6)  # a Wednesday
    author = Author(draw, first_day, args.brief)
    for year in range(first_day.year, first_day.year + args.years):
        author.year(year)
    author.tell(NewOffice("new.office"), author.weeks(first_day, 10, 40 * args.years))
    # Without its id, a batch could not be told from last week's, whose orders it repeats.
    bank = Habits(draw.choice(["fr", "nl", "de", "at"]), draw.randrange(10**6),
                  calm=first_day + 52 * args.years * WEEK)
    trouble = mishaps(draw, first_day + 8 * WEEK, bank.calm - 38 * WEEK,
                      args.years * (1 if args.brief else 1.5))
    for year in range(0 if args.nodes else args.years):
        day = author.weeks(first_day + 52 * year * WEEK, 4, 12)
        author.tell(LostDebit(author.debited[2], day, draw.choice([2, 6, 8, 9, 9, 14])), day)
    return Story(City(first_day, tuple(author.payers), bank), (*author.episodes, *trouble))
