"""The clients that funders bring along, what happens to them, and when the funders hear of it."""
import random
from argparse import Namespace
from collections.abc import Iterator
from dataclasses import dataclass, replace
from datetime import date
from typing import Any

import play_bank
from banking.facts import Habits
from care_office.facts import START, VISIT_DAY, days, months_after
from story import Episode, Story

FUNDERS = ("noord", "oost", "zuid", "west", "midden")
ARRANGEMENTS = {"one": 1, "joint": 2, "two": 2, "five": 5}  # and their numbers of funders
BOARD = "bestuur"
LAWS = ("Wmo", "Jw")
MONTHS = 18
QUIET_MONTHS = 2  # after the last care, for late news
IMPORT_DAY = months_after(START, 1).replace(day=VISIT_DAY)
FIRST_CAP = 2400
SLIP = 120  # minutes that an officer enters too many


@dataclass(frozen=True)
class Client:
    """A row of a funder's spreadsheet. The agreement and the budget began at START."""
    funder: str
    no: int
    law: str
    cents: int
    spent: int
    paid_through: date
    caregiver_no: int
    rate: int  # cents an hour
    limit: int | None  # minutes a month
    signer: str  # "herself", "representative" or "nobody"

    @property
    def party(self) -> str:
        return f"{self.funder}.c{self.no}"

    @property
    def caregiver(self) -> str:
        return f"{self.funder}.z{self.caregiver_no}"

    @property
    def representative(self) -> str:
        return f"{self.funder}.r{self.no}"

    @property
    def agreement(self) -> str:
        return f"{self.funder}.{self.no}"


@dataclass(frozen=True)
class Setting:
    months: int  # of care
    arrangement: str
    bank: Habits
    clients: tuple[Client, ...]

    @property
    def funders(self) -> tuple[str, ...]:
        return FUNDERS[:ARRANGEMENTS[self.arrangement]]

    @property
    def end(self) -> date:
        return months_after(START, self.months + QUIET_MONTHS + 1)


@dataclass(frozen=True)
class Hours:
    holder: str
    month: date
    minutes: tuple[tuple[int, int], ...]  # by day of the month
    on_paper: bool
    withdrawn: bool = False  # its first entry is wrong, and is taken back before the review

    def by_day(self) -> dict[date, int]:
        return {self.month.replace(day=number): minutes for number, minutes in self.minutes}


@dataclass(frozen=True)
class Complaint:
    """An objection to a paper claim that was entered correctly."""
    holder: str
    month: date


@dataclass(frozen=True)
class Cap:
    law: str
    day: date
    rate: int


@dataclass(frozen=True)
class Rate:
    """As agreed from that day. At START, it corrects the spreadsheet."""
    holder: str
    day: date
    rate: int


@dataclass(frozen=True)
class Limit:
    holder: str
    minutes: int | None


@dataclass(frozen=True)
class LastDay:
    holder: str
    day: date


@dataclass(frozen=True)
class Death:
    holder: str
    day: date


@dataclass(frozen=True)
class Move:
    """Another budget pays from that day. A single funder changes only the law."""
    holder: str
    day: date
    funder: str
    law: str
    cents: int


class Inventor:
    """Rates are multiples of four cents, and where a month may be split into several claims, care
    comes in quarters of an hour. So no amount depends on how the parts are rounded."""

    def __init__(self, draw: random.Random, months: int, arrangement: str) -> None:
        self.draw, self.months = draw, months
        self.last = months_after(START, months)  # the day after the last care
        self.funders = FUNDERS[:ARRANGEMENTS[arrangement]]
        each = 2 if len(self.funders) > 2 else 6 // len(self.funders)
        clients = tuple(self.client(funder, no) for no in range(1, each + 1)
                        for funder in self.funders)
        bank = Habits(draw.choice(sorted(play_bank.STYLES)), draw.randrange(10**6), calm=START)
        self.setting = Setting(months, arrangement, bank, clients)

    def chance(self, probability: float) -> bool:
        return self.draw.random() < probability

    def budget(self) -> int:
        return self.months * self.draw.randrange(80000, 100000)

    def limit(self) -> int:
        return self.draw.randrange(420, 780, 15)

    def client(self, funder: str, no: int) -> Client:
        """The first one never signs, and her rate is above every lowered maximum."""
        is_first = (funder, no) == (self.funders[0], 1)
        return Client(funder, no, self.draw.choice(LAWS), self.budget(),
                      self.draw.randrange(5000, 60000),
                      START.replace(day=self.draw.choice([15, 31])), (no + 1) // 2,
                      self.draw.randrange(2240 if is_first else 1900, 2600, 4),
                      self.limit() if self.chance(0.4) else None,
                      "nobody" if is_first
                      else self.draw.choice(["herself", "representative", "nobody"]))

    def day(self) -> date:
        """In the middle of a month after the import."""
        month = months_after(START, self.draw.randrange(1, self.months))
        return month.replace(day=self.draw.randrange(8, 23))

    def later(self, day: date) -> date:
        """After that month is paid, but in time to settle it."""
        delay = self.draw.choice([2, 2, 3, self.draw.randrange(2, 13)])
        return min(months_after(day, delay), months_after(self.last, QUIET_MONTHS - 1))

    def tell(self, fact: Any, day: date, *mistakes: Any) -> Episode:
        heard = self.later(day) if self.chance(0.8) else day
        if mistakes and self.chance(0.5):
            corrected = max(self.later(heard), months_after(heard, 1))
            return Episode(fact, heard, self.draw.choice(mistakes), corrected)
        return Episode(fact, heard)

    def sheets(self, client: Client, until: date, step: int, slips: bool) -> Iterator[Episode]:
        month = START
        while month < until:
            over = months_after(month, 1)
            first = max(month, client.paid_through + days(1))
            free = range(first.day, (over - month).days + 1) if first < over else ()
            worked = sorted(self.draw.sample(free, self.draw.randint(2, 4))) if free else []
            on_paper = client.signer == "nobody" or self.chance(0.5)
            minutes = tuple((day, self.draw.randrange(60, 271, step)) for day in worked)
            if minutes:
                yield from self.entry(Hours(client.party, month, minutes, on_paper), slips)
            month = over

    def entry(self, sheet: Hours, slips: bool) -> Iterator[Episode]:
        over, next_visit = months_after(sheet.month, 1), months_after(sheet.month, 2)
        (day, minutes), *rest = sheet.minutes
        often = 0.06 + 0.5 / self.months
        if sheet.on_paper and slips and self.chance(often):
            yield Episode(sheet, over, replace(sheet, minutes=((day, minutes + SLIP), *rest)),
                          next_visit)
        elif sheet.on_paper and self.chance(often):
            yield Episode(replace(sheet, withdrawn=True), over)
        elif sheet.on_paper and self.chance(often):
            yield Episode(sheet, over)
            yield Episode(Complaint(sheet.holder, sheet.month), next_visit)
        else:
            is_late = sheet.month > IMPORT_DAY and self.chance(0.08)
            yield Episode(sheet, self.later(sheet.month) if is_late else over)

    def rates(self, client: Client, has_limit: bool) -> Iterator[Episode]:
        """With a limit, a month stays one claim. Of two, both might deserve the freed hours."""
        change = self.day().replace(day=1) if has_limit else self.day()
        for day in [START] * self.chance(0.4) + [change] * self.chance(0.4):
            fact = Rate(client.party, day, client.rate + self.draw.choice([-1, 1])
                        * self.draw.randrange(20, 300, 4))
            yield self.tell(fact, max(day, IMPORT_DAY), replace(fact, rate=fact.rate - 400),
                            replace(fact, rate=fact.rate + 200))

    def move(self, client: Client) -> Episode:
        others = [funder for funder in self.funders if funder != client.funder]
        law = self.draw.choice([law for law in LAWS if others or law != client.law])
        fact = Move(client.party, self.day(), self.draw.choice(others or self.funders), law,
                    self.budget())
        if fact.cents // self.months % 4 == 0:  # into the days that were paid before the import
            fact = replace(fact, day=START.replace(day=min(fact.day.day, client.paid_through.day)))
        return self.tell(fact, fact.day, *(replace(fact, day=fact.day + days(shift))
                                           for shift in (-7, 6, 30)))

    def death(self, client: Client, episodes: list[Episode]) -> list[Episode]:
        """Either the estate sends the last month, or hours keep coming until the death is known."""
        fact = Death(client.party, self.day())
        month = months_after(fact.day, 0)
        heard = months_after(month, 1) if self.chance(0.4) else self.later(month)
        wrong = replace(fact, day=min(fact.day + days(9), heard))
        told = (Episode(fact, heard, wrong, months_after(heard, 1)) if self.chance(0.2)
                else Episode(fact, heard))
        return [told, *(episode for episode in episodes
                        if not isinstance(episode.fact, Hours) or episode.fact.month < heard)]

    def life(self, client: Client, fates: set[str]) -> list[Episode]:
        """No refused hours of a client who moves come to count later: they may need a new claim."""
        moves, has_limit = "moves" in fates, bool(client.limit) or "other hours" in fates
        holder, until, episodes = client.party, self.last, list(self.rates(client, has_limit))
        step = 15 if moves or any(episode.fact.day.day > 1 for episode in episodes) else 1
        if moves:
            episodes.append(self.move(client))
        if "ends" in fates:
            end = LastDay(holder, self.day())
            until = min(until, months_after(end.day, 3))
            shifts = (12,) if moves else (-35, -9, 12)
            episodes.append(self.tell(end, end.day, *(replace(end, day=end.day + days(shift))
                                                      for shift in shifts)))
        if "other hours" in fates:
            low = Limit(holder, 405)
            right = Limit(holder, self.limit() if self.chance(0.8) else None)
            episodes.append(self.tell(low, self.day()) if moves
                            else self.tell(right, self.day(), low))
        episodes += self.sheets(client, until, step, not (moves and has_limit))
        return self.death(client, episodes) if "dies" in fates else episodes

    def caps(self) -> Iterator[Episode]:
        """In every story, a maximum is lowered after the first client is paid, and then raised."""
        month = months_after(IMPORT_DAY, 0)
        cap = Cap(self.setting.clients[0].law, month, self.draw.randrange(1700, 1900, 4))
        yield Episode(cap, months_after(month, 2), replace(cap, rate=cap.rate - 400),
                      months_after(month, 3))
        for law in LAWS:
            for day in {self.day() for _ in range((self.months + 6) // 12)}:
                cap = Cap(law, day, self.draw.randrange(1900, 2700, 4))
                yield self.tell(cap, day, replace(cap, rate=cap.rate - 600))

    def episodes(self) -> Iterator[Episode]:
        yield from self.caps()
        first, *others = self.setting.clients
        fates: dict[Client, set[str]] = {client: set() for client in others}
        for fate in "moves", "ends", "other hours", "dies":
            for client in self.draw.sample(others, 1 if self.months < 12 else 2):
                fates[client].add(fate)
        yield from self.life(first, set())
        for client in others:
            yield from self.life(client, fates[client])


def invent(draw: random.Random, args: Namespace) -> Story:
    arrangement = draw.choice(list(ARRANGEMENTS))
    inventor = Inventor(draw, args.months or MONTHS, args.funders or arrangement)
    return Story(inventor.setting, tuple(inventor.episodes()))
