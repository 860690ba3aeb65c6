"""What the manual makes of the facts: who may act, and what each day of care costs and who pays."""
import collections
import functools
from dataclasses import dataclass, replace
from datetime import date
from typing import Any

from care_office import facts
from care_office.facts import START, Budget, Family, days, months_after


@dataclass(frozen=True)
class Line:
    day: date
    minutes: int
    asked: int    # cents an hour
    allowed: int  # minutes
    rate: int     # what the budget pays for an hour


@dataclass(frozen=True)
class Part:
    """The days of a month that have one caregiver and one budget."""
    since: date
    before: date
    caregiver: str
    budget: int
    lines: tuple[Line, ...]

    @functools.cached_property
    def due(self) -> int:
        return (sum(line.allowed * line.rate for line in self.lines) + 30) // 60

    @functools.cached_property
    def worth(self) -> int:
        return (sum(line.allowed * line.asked for line in self.lines) + 30) // 60


def value_on(history: dict[date, Any], day: date) -> Any:
    return history[max(since for since in history if since <= day)]


class World:
    def __init__(self, setting: facts.Setting, known: list[Any]) -> None:
        self.setting = setting
        self.known = collections.defaultdict(list)
        for fact in known:
            self.known[type(fact)].append(fact)

    def all(self, kind: type, /, **fields: Any) -> list[Any]:
        return [fact for fact in self.known[kind]
                if all(getattr(fact, name) == value for name, value in fields.items())]

    def death(self, holder: str) -> date:
        return min((fact.day for fact in self.all(facts.Death, holder=holder)), default=date.max)

    def caps(self, law: str) -> dict[date, int]:
        later = {cap.day: cap.rate for cap in self.all(facts.Cap, law=law)}
        return {START: self.setting.first_cap} | later

    def wordings(self, family: Family) -> dict[date, tuple[str, int]]:
        """The caregiver and the rate from each day on which one of them changes."""
        rates = {START: family.rate} | {
            fact.day: fact.rate for fact in self.all(facts.Raise, holder=family.holder)}
        caregivers = {START: family.caregiver} | {
            fact.day: fact.caregiver for fact in self.all(facts.NewCaregiver, holder=family.holder)}
        return {day: (value_on(caregivers, day), value_on(rates, day))
                for day in sorted({*rates, *caregivers}) if day >= START}

    def limit(self, family: Family) -> int | None:
        misread = self.all(facts.Limit, holder=family.holder)
        return misread[0].minutes if misread else family.limit

    def budgets(self, family: Family) -> list[tuple[Budget, date]]:
        """Each with the day after its last."""
        granted = sorted(self.all(Budget, holder=family.holder), key=lambda budget: budget.day)
        ends = [budget.day for budget in granted[1:]] + [date.max]
        periods = [(budget, min(end, budget.day + days(400))) for budget, end in zip(granted, ends)]
        return [(budget, before) for budget, before in periods if budget.day < before]

    def mandates(self) -> dict[tuple[str, str, str], tuple[date, date]]:
        """The first and last day, by holder, agent and type."""
        periods = {}
        for parent in facts.MOTHER, facts.FATHER:
            ends = [divorce.day for divorce in self.all(facts.Divorce, leaves=parent)]
            periods[facts.CHILD, parent, "parent"] = (START,
                                                      min([self.setting.of_age, *ends]) - days(1))
        for fact in self.all(facts.Mandate):
            periods[fact.holder, fact.agent, fact.type] = (
                fact.day, min(self.setting.end, self.death(fact.holder)))
        return periods

    def is_excepted(self, family: Family, month: date) -> bool:
        return bool(self.all(facts.Objection, holder=family.holder, month=month, won=True))

    def parts(self, family: Family) -> dict[date, list[Part]]:
        """By month, in the order of their days."""
        kinds = (facts.Budget, facts.Raise, facts.NewCaregiver, facts.Objection, facts.Death,
                 facts.Limit)
        own = [fact for kind in kinds for fact in self.all(kind, holder=family.holder)]
        pricing = pricing_by(self.setting, family, (*own, *self.known[facts.Cap]))
        sheets = sorted(self.all(facts.Hours, holder=family.holder), key=lambda sheet: sheet.month)
        return {sheet.month: pricing.parts(sheet) for sheet in sheets}

    def totals(self) -> tuple[collections.Counter[str], collections.Counter[tuple[str, int]]]:
        """What each party receives in all, and what each budget pays."""
        received: collections.Counter[str] = collections.Counter()
        spent: collections.Counter[tuple[str, int]] = collections.Counter()
        for family in self.setting.families:
            amounts = {budget.no: budget.cents for budget, _ in self.budgets(family)}
            for part in (part for parts in self.parts(family).values() for part in parts):
                paid = min(part.due, amounts[part.budget] - spent[family.holder, part.budget])
                own = part.worth - paid if family.top_up else 0
                spent[family.holder, part.budget] += paid
                received[part.caregiver] += paid + own
                received[family.holder] -= own
        return received, spent


class Pricing:
    def __init__(self, world: World, family: Family) -> None:
        self.world, self.family = world, family
        self.wordings, self.budgets = world.wordings(family), world.budgets(family)
        self.caps = {law: world.caps(law) for law in (facts.CITY_LAW, facts.OFFICE_LAW)}
        self.death = world.death(family.holder)
        self.changes = [day for day, (caregiver, _) in self.wordings.items()
                        if day > START and caregiver != value_on(self.wordings, day - days(1))[0]]
        self.parts = functools.cache(self.price)

    def price(self, sheet: facts.Hours) -> list[Part]:
        is_excepted = self.world.is_excepted(self.family, sheet.month)
        limit = None if is_excepted else self.world.limit(self.family)
        left = limit or 31 * 1440
        lines = collections.defaultdict(list)
        for n, (number, minutes) in enumerate(sheet.minutes):
            day = sheet.month.replace(day=number)
            running = [(budget, end) for budget, end in self.budgets if budget.day <= day < end]
            if day >= self.death or not running:
                continue
            [(budget, end)] = running
            caregiver, rate = value_on(self.wordings, day)
            asked = rate + sheet.rate_typo * (n == 0)
            allowed = min(minutes, left) if asked == rate else 0
            left -= allowed
            bounds = [sheet.month, months_after(day, 1), *self.changes,
                      *[budget.day, end] * self.family.splits]
            part = Part(max(bound for bound in bounds if bound <= day),
                        min(bound for bound in bounds if bound > day), caregiver, budget.no, ())
            lines[part].append(Line(day, minutes, asked, allowed,
                                    min(asked, value_on(self.caps[budget.law], day))))
        return [replace(part, lines=tuple(its_lines)) for part, its_lines in lines.items()]


@functools.lru_cache(maxsize=4)
def pricing_by(setting: facts.Setting, family: Family, known: tuple[Any, ...]) -> Pricing:
    """Most months bring no news but hours, so the earlier months need not be priced again."""
    return Pricing(World(setting, list(known)), family)
