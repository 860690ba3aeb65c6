"""What happens to a child and an old man with care budgets, and when the office hears of it."""
import random
from argparse import Namespace
from collections.abc import Iterator
from dataclasses import dataclass, replace
from datetime import date, timedelta
from typing import Any

import play_bank
from banking.facts import Habits, mishaps
from story import Episode, Story

CHILD, MOTHER, FATHER, OLD_MAN, SON = "p-noor", "p-samira", "p-jeroen", "p-daan", "p-pieter"
CAREGIVERS = ("z-els", "z-bram", "z-fatima", "z-kees")
CITY_LAW, OFFICE_LAW = "Jw", "Wlz"
START = date(2027, 1, 1)
VISIT_DAY = 10
QUIET_MONTHS = 11  # after the last care: for late news, recoveries and returned payouts
INCIDENTS = ("repeats", "filed again", "timesheet", "payout returned", "objects to recovery",
             "objection on the wrong case", "repays twice", "repays in parts")


def days(count: int) -> timedelta:
    return timedelta(count)


def months_after(day: date, count: int) -> date:
    """The first day of that month."""
    years, month = divmod(day.month - 1 + count, 12)
    return date(day.year + years, month + 1, 1)


@dataclass(frozen=True)
class Family:
    holder: str
    caregiver: str     # the first one
    rate: int          # the first one, in cents an hour
    limit: int | None  # minutes a month
    top_up: bool       # own money pays what the budget does not
    late: str          # what the budget does with a late claim
    splits: bool       # files a month with two budgets in parts, or else whole against each


@dataclass(frozen=True)
class Setting:
    months: int  # of care
    of_age: date  # the child's 18th birthday
    first_cap: int
    bank: Habits
    families: tuple[Family, ...]

    @property
    def end(self) -> date:
        return months_after(START, self.months + QUIET_MONTHS)


@dataclass(frozen=True)
class Hours:
    holder: str
    month: date
    minutes: tuple[tuple[int, int], ...]  # by day of the month
    rate_typo: int = 0  # cents by which the first day's rate differs from the agreed one


@dataclass(frozen=True)
class Budget:
    """Runs until the next one begins, or for 400 days."""
    holder: str
    no: int
    day: date
    law: str
    cents: int


@dataclass(frozen=True)
class Raise:
    holder: str
    day: date
    rate: int


@dataclass(frozen=True)
class Limit:
    """The agreed minutes of a month, as the office has misread them."""
    holder: str
    minutes: int


@dataclass(frozen=True)
class NewCaregiver:
    holder: str
    day: date
    caregiver: str


@dataclass(frozen=True)
class Cap:
    law: str
    day: date
    rate: int


@dataclass(frozen=True)
class Objection:
    """If it is won, the month's hours count although they exceed the agreed ones."""
    holder: str
    month: date
    won: bool


@dataclass(frozen=True)
class Mandate:
    holder: str
    agent: str
    type: str
    day: date


@dataclass(frozen=True)
class Divorce:
    day: date
    leaves: str
    reason: str


@dataclass(frozen=True)
class Death:
    holder: str
    day: date


@dataclass(frozen=True)
class NewOffice:
    day: date


@dataclass(frozen=True)
class NewAccount:
    """The old one is closed on that day."""
    party: str
    day: date


@dataclass(frozen=True)
class Repayer:
    """She repays "early", before a recovery is decided, or "never"; the others when asked."""
    party: str
    habit: str


@dataclass(frozen=True)
class Incident:
    kind: str
    month: date


class Inventor:
    def __init__(self, draw: random.Random, months: int) -> None:
        self.draw = draw
        self.last = months_after(START, months)  # the day after the last care
        child, old_man = self.family(CHILD, CAREGIVERS[0]), self.family(OLD_MAN, CAREGIVERS[1])
        bank = Habits(draw.choice(sorted(play_bank.STYLES)), draw.randrange(10**6),
                      calm=months_after(self.last, 3))
        self.setting = Setting(months, self.day_between(0.3, 0.7), draw.randrange(2100, 2500),
                               bank, (child, old_man))

    def chance(self, probability: float) -> bool:
        return self.draw.random() < probability

    def day_between(self, early: float, late: float) -> date:
        return START + days(int((self.last - START).days * self.draw.uniform(early, late)))

    def family(self, holder: str, caregiver: str) -> Family:
        return Family(holder, caregiver, self.draw.randrange(1900, 2400),
                      self.draw.choice([None, 900, 1100]), self.chance(0.5),
                      self.draw.choice(["hold", "reject"]), self.chance(0.5))

    def later(self, day: date) -> date:
        """Some weeks or a year after that day, but in time to settle it."""
        delay = self.draw.randrange(15, self.draw.choice([60, 130, 420]))
        return min(day + days(delay), months_after(self.last, 2))

    def tell(self, fact: Any, known: date, *mistakes: Any, late: float = 0.3,
             wrong: float = 0.3) -> Episode:
        heard = self.later(known) if self.chance(late) else known
        if mistakes and self.chance(wrong):
            return Episode(fact, heard, self.draw.choice(mistakes), self.later(heard + days(25)))
        return Episode(fact, heard)

    def shifted(self, fact: Any) -> Any:
        return replace(fact, day=fact.day + days(self.draw.choice([-31, -9, -1, 1, 12, 30])))

    def sheet(self, holder: str, month: date) -> Hours:
        length = (months_after(month, 1) - month).days
        worked = sorted(self.draw.sample(range(1, length + 1), self.draw.randint(2, 6)))
        return Hours(holder, month, tuple((day, self.draw.randrange(61, 330)) for day in worked))

    def costly_mistake(self, sheet: Hours, too_many: Hours) -> Iterator[Episode]:
        """It is found after two months, in which the caregiver was paid, or twice was not."""
        over = months_after(sheet.month, 1)
        yield Episode(sheet, over, too_many, months_after(over, 2))
        if self.chance(0.25):
            yield Episode(Incident("payout returned", over), START)
            yield Episode(Incident("payout returned", months_after(over, 1)), START)

    def hours(self, family: Family, until: date) -> Iterator[Episode]:
        month = START
        while month < until:
            over = months_after(month, 1)
            sheet = self.sheet(family.holder, month)
            (day, minutes), *rest = sheet.minutes
            mistakes = [replace(sheet, minutes=((day, minutes + 300), *rest)),
                        replace(sheet, minutes=((day, minutes // 10), *rest)),
                        replace(sheet, minutes=tuple(rest)), replace(sheet, rate_typo=-100),
                        self.sheet(family.holder, month)]
            # Early, so that even a short story pays wages after the debt has become final.
            if self.chance(0.6 if month == START else 0.02):
                yield from self.costly_mistake(sheet, mistakes[0])
            elif self.chance(0.015):
                yield Episode(None, over, sheet, self.later(over + days(25)))
            else:
                yield self.tell(sheet, over, *mistakes, late=0.06, wrong=0.12)
            total = sum(minutes for _, minutes in sheet.minutes)
            if family.limit and total > family.limit and self.chance(0.3):
                objection = Objection(family.holder, month, self.chance(0.5))
                yield self.tell(objection, over + days(self.draw.choice([0, 20])),
                                replace(objection, won=not objection.won))
            month = over

    def budgets(self, family: Family, until: date, may_run_out: bool) -> Iterator[Episode]:
        day, no = START, 1
        while day < until:
            minor = family.holder == CHILD and day < self.setting.of_age
            ample = self.draw.randrange(1200000, 1500000)
            tight = self.draw.randrange(200000, 380000)
            budget = Budget(family.holder, no, day, CITY_LAW if minor else OFFICE_LAW,
                            tight if may_run_out and self.chance(0.5) else ample)
            mistakes = [replace(budget, cents=budget.cents // 10),
                        replace(budget, cents=budget.cents * 10),
                        replace(budget, law=OFFICE_LAW if minor else CITY_LAW)]
            yield self.tell(budget, day - days(40), *mistakes, *[self.shifted(budget)] * (no > 1))
            day, no = day + days(self.draw.choice([365, 365, 290])), no + 1
            day = day.replace(day=1) if self.chance(0.3) else day
            if minor and day > self.setting.of_age - days(35):
                day = self.setting.of_age

    def wordings(self, family: Family, until: date) -> Iterator[Episode]:
        day, rate = START + days(self.draw.randrange(150, 500)), family.rate
        while day < until:
            rate += self.draw.randrange(20, 110)
            fact = Raise(family.holder, day.replace(day=1) if self.chance(0.5) else day, rate)
            yield self.tell(fact, fact.day - days(20), replace(fact, rate=rate // 10),
                            replace(fact, rate=rate + 200), self.shifted(fact), late=0.4)
            day += days(self.draw.randrange(350, 800))

    def caregivers(self, family: Family, until: date) -> Iterator[Episode]:
        caregiver = family.caregiver
        for early in (0.1, 0.55) if self.setting.months >= 12 else (0.7,):
            day = START + days(int((until - START).days * self.draw.uniform(early, early + 0.3)))
            caregiver, other = self.draw.sample([c for c in CAREGIVERS if c != caregiver], 2)
            fact = NewCaregiver(family.holder, day, caregiver)
            yield self.tell(fact, day - days(20), replace(fact, caregiver=other),
                            self.shifted(fact))

    def care(self, family: Family, until: date) -> Iterator[Episode]:
        """The manual does not say who goes without when a budget runs out. So it runs out only
        where that makes no difference: with one caregiver or own money, and no monthly limit."""
        keeps_caregiver = family.holder == OLD_MAN and self.chance(0.5)
        yield from self.hours(family, until)
        yield from self.budgets(family, until,
                                (family.top_up or keeps_caregiver) and not family.limit)
        yield from self.wordings(family, until)
        if not keeps_caregiver:
            yield from self.caregivers(family, until)

    def caps(self) -> Iterator[Episode]:
        for law in CITY_LAW, OFFICE_LAW:
            rate = self.setting.first_cap
            for year in range(START.year + 1, self.last.year + 1, 3):
                rate += self.draw.randrange(50, 250)
                cap = Cap(law, date(year, self.draw.choice([1, 1, 1, 2]), 1), rate)
                yield self.tell(cap, cap.day - days(100), replace(cap, rate=rate - 1000),
                                replace(cap, rate=rate * 10), late=0.2)

    def representatives(self) -> Iterator[Episode]:
        of_age = self.setting.of_age
        leaves, stays = self.draw.sample([MOTHER, FATHER], 2)
        divorce = Divorce(START + (of_age - START) * self.draw.uniform(0.3, 0.9), leaves,
                          self.draw.choice(["end", "court"]))
        yield self.tell(divorce, divorce.day - days(70), replace(divorce, leaves=stays),
                        self.shifted(divorce), late=0.7)
        if kind := self.draw.choice(["curator", "own", None]):
            yield self.tell(Mandate(CHILD, stays, kind, of_age), of_age - days(100))
        if self.chance(0.6):
            day = self.day_between(0.05, 0.2)
            yield self.tell(Mandate(OLD_MAN, SON, "administrator", day), day)

    def episodes(self) -> Iterator[Episode]:
        child, old_man = self.setting.families
        death = Death(OLD_MAN, self.day_between(0.35, 0.65))
        heard = self.later(death.day + days(30))
        yield self.tell(death, heard, self.shifted(death), late=0)
        yield from self.care(child, self.last)
        yield from self.care(old_man, min(heard, self.last))  # hours keep coming until then
        yield from self.caps()
        yield from self.representatives()
        handover = months_after(self.day_between(0.25, 0.9), 0)
        yield Episode(NewOffice(handover), handover - days(120))
        for party in self.draw.sample(CAREGIVERS, 3):
            day = self.day_between(0.1, 0.95)
            yield self.tell(NewAccount(party, day), day, late=0.7)
        for party in CAREGIVERS:
            if habit := self.draw.choice(["early", "early", "never", "never", None, None]):
                yield Episode(Repayer(party, habit), START)
        for n in range(1, self.setting.months + 1):
            for kind in INCIDENTS:
                if self.chance(0.06 if kind in INCIDENTS[:4] else 0.15):
                    yield Episode(Incident(kind, months_after(START, n)), START)
        yield from mishaps(self.draw, START, self.last, (self.setting.months + 12) / 24)
        for family in self.setting.families:
            if family.limit:
                yield Episode(None, START, Limit(family.holder, family.limit - 400),
                              self.later(self.day_between(0.1, 0.4)))


def thinned(episodes: list[Episode], draw: random.Random) -> list[Episode]:
    """Keeps the care of the months in which something changes, and of one in six others."""
    changes = Budget, Raise, NewCaregiver, Death, Objection
    kept = {(fact.holder, fact.month if isinstance(fact, Objection) else months_after(fact.day, 0))
            for episode in episodes if isinstance(fact := episode.fact, changes)}
    return [episode for episode in episodes
            if not isinstance(sheet := episode.fact or episode.mistake, Hours)
            or (sheet.holder, sheet.month) in kept or draw.random() < 1 / 6]


def invent(draw: random.Random, args: Namespace) -> Story:
    inventor = Inventor(draw, args.months or 12 * args.years - QUIET_MONTHS - 1)
    episodes = list(inventor.episodes())
    return Story(inventor.setting, tuple(thinned(episodes, draw) if args.sparse else episodes))
