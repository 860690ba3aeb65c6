"""Invents legal holds and disputes, and says what must follow from them. It needs no ledger.

Each January has a run. Each June, disputes are decided, then holds are lifted, then placed."""
import itertools
import math
import random
from dataclasses import dataclass

from retention.cast import (ALL_FUNDERS, CUSTODIANS, FIRST_YEAR, VILLAGE, YEARS_KEPT, Person,
                            caseload_of, newcomers, people_of)

NEVER = math.inf
PASSED = YEARS_KEPT + 1  # years from a case to the run whose floor passes it
EXPIRED = PASSED + 1     # claims and people lists stay a year longer
KINDS = "client", "caregiver", "member", "taxpayer"
CASES = {"claim": "client", "bill": "taxpayer"}


@dataclass(frozen=True)
class Hold:
    person: Person
    custodian: str
    placed: int
    lifted: float


@dataclass(frozen=True)
class Dispute:
    year: int
    case: str
    person: Person


@dataclass(frozen=True)
class Horizon:
    """The last years in which these may happen."""

    run: int
    lift: int
    dispute: int


class Plan:
    def __init__(self, draw, horizon):
        self.horizon = horizon
        self.people = [person for year in range(FIRST_YEAR, horizon.lift - PASSED + 1)
                       for person in newcomers(year) + caseload_of(year)]
        self.holds = [hold for person in self.people if draw.random() < 0.6
                      for hold in invent_holds(draw, person, horizon)]
        self.won = [Dispute(person.year + PASSED, case, person) for case, person in self.cases()
                    if person.year + PASSED <= horizon.dispute and draw.random() < 0.6
                    and self.is_correctable(case, person, person.year + PASSED)]
        self.refused = [
            Dispute(year, case, person) for case, person in self.cases()
            for year in {hold.placed for hold in self.holds if hold.person == person}
            if year >= person.year + PASSED and not self.is_correctable(case, person, year + 1)
            and not any((won.case, won.person) == (case, person) for won in self.won)]

    def cases(self):
        return [(case, person) for person in self.people
                for case, kind in CASES.items() if kind in person.kinds and not person.funder]

    def held_since(self, name, year):
        """When her unbroken time under a hold began, if it includes that year's run."""
        placed = [hold.placed for hold in self.holds
                  if hold.person.name == name and hold.placed < year <= hold.lifted]
        if not placed:
            return None
        first = min(placed)
        overlaps = any(hold.person.name == name and hold.placed < first < hold.lifted
                       for hold in self.holds)
        return self.held_since(name, first) if overlaps else first

    def is_correctable(self, case, person, year):
        names = [person.name, *[person.caregiver] * (case == "claim")]
        return any((self.held_since(name, year) or NEVER) < person.year + PASSED for name in names)

    def gone_by(self, person):
        """The run after which nothing may name her. A payout's advice names all its clients, so
        they and their caregiver wait for each other."""
        def carer(one):
            return one.caregiver or one.name

        circle = [other for other in people_of(person.year) + caseload_of(person.year)
                  if carer(other) == carer(person)]
        return max([person.year + EXPIRED,
                    *(hold.lifted + 1 for hold in self.holds if hold.person in circle),
                    *(won.year + EXPIRED for won in self.won if won.person in circle)])

    def shows(self):
        """The situations that occur."""
        found = {f"{won.case} corrected" for won in self.won}
        for refused in self.refused:
            is_there = self.is_correctable(refused.case, refused.person, refused.year)
            found.add(f"{refused.case} refused" if is_there else "refused when gone")
        for hold in self.holds:
            person = hold.person
            deleted = person.year + (EXPIRED if person.is_in_care else PASSED)
            if hold.placed < person.year + PASSED and deleted <= hold.lifted:
                kind = "resident" if len(person.kinds) > 1 else person.kinds[0]
                found.add(f"{kind} kept")
                if "client" in person.kinds and person.funder in (None, hold.custodian):
                    found.add(f"{'dead ' * person.dies}client kept by {hold.custodian}")
                if self.gone_by(person) <= self.horizon.run:
                    found |= {f"{kind} gone after a lift", "gone after a lift"}
            if hold.lifted < self.horizon.run and hold.placed >= (
                    self.held_since(person.name, hold.lifted + 1) or NEVER):
                found.add("one of two holds lifted")
        if len({hold.custodian for hold in self.holds}) >= 3:
            found.add("three custodians")
        return found

    def __str__(self):
        return "\n".join(map(str, [*self.holds, *(f"won: {one}" for one in self.won),
                                   *(f"refused: {one}" for one in self.refused)]))


def invent_holds(draw, person, horizon):
    """A second custodian's hold overlaps the first, or begins just after it."""
    def hold(custodian, placed):
        return Hold(person, custodian, placed,
                    draw.choice([*range(placed + 1, horizon.lift + 1), NEVER]))

    one, other = draw.sample(CUSTODIANS, 2)
    first = hold(person.funder or one, draw.randint(person.year, person.year + PASSED))
    if first.lifted == NEVER or draw.random() < 0.4:
        return [first]
    return [first, hold(other, first.lifted - draw.randint(0, 1))]


def invent(seed, horizon):
    """The seed's first plan that has every situation for which there is time."""
    wanted = {"three custodians", "gone after a lift", *(f"{kind} kept" for kind in KINDS),
              *(f"{case} {end}" for case in CASES for end in ("corrected", "refused")),
              f"dead client kept by {VILLAGE}"}
    if horizon.run >= FIRST_YEAR + 2 * EXPIRED:
        wanted |= {"one of two holds lifted", "refused when gone",
                   *(f"client kept by {funder}" for funder in ALL_FUNDERS),
                   *(f"{kind} gone after a lift" for kind in (*KINDS, "resident"))}
    draw = random.Random(seed)
    plans = (Plan(draw, horizon) for _ in itertools.count())
    return next(plan for plan in plans if plan.shows() >= wanted)
