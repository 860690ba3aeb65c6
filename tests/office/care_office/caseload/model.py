"""What each day of care costs, and whose budget pays it. It knows no claims and no corrections:
a day is worth the same whenever its facts became known."""
import collections
from collections.abc import Iterable
from dataclasses import dataclass
from datetime import date
from typing import Any, NamedTuple

from care_office.caseload import facts
from care_office.caseload.facts import Client
from care_office.facts import START
from care_office.model import value_on


@dataclass(frozen=True)
class Budget:
    id: str
    funder: str
    law: str
    since: date
    before: date
    cents: int
    spent_before: int


class Pay(NamedTuple):
    minutes: int
    rate: int
    budget: str


def cents_for(paid: Iterable[Pay]) -> int:
    """Of one claim, which is rounded once."""
    return (sum(pay.minutes * pay.rate for pay in paid) + 30) // 60


class World:
    def __init__(self, setting: facts.Setting, known: Iterable[Any]) -> None:
        self.setting = setting
        self.known = collections.defaultdict(list)
        for fact in known:
            self.known[type(fact), getattr(fact, "holder", None)].append(fact)

    def of(self, client: Client, kind: type) -> list[Any]:
        return self.known[kind, client.party]

    def caps(self, law: str) -> dict[date, int]:
        return {START: facts.FIRST_CAP} | {
            cap.day: cap.rate for cap in self.known[facts.Cap, None] if cap.law == law}

    def rates(self, client: Client) -> dict[date, int]:
        return {START: client.rate} | {fact.day: fact.rate for fact in self.of(client, facts.Rate)}

    def limit(self, client: Client) -> int | None:
        return next((fact.minutes for fact in self.of(client, facts.Limit)), client.limit)

    def last_day(self, client: Client) -> date:
        return next((fact.day for fact in self.of(client, facts.LastDay)), date.max)

    def death(self, client: Client) -> date:
        return next((fact.day for fact in self.of(client, facts.Death)), date.max)

    def budgets(self, client: Client) -> list[Budget]:
        end, moves = self.setting.end, self.of(client, facts.Move)
        first = Budget(f"{client.funder}.{100 + client.no}", client.funder, client.law, START,
                       moves[0].day if moves else end, client.cents, client.spent)
        return [first, *(Budget(f"{move.funder}.M-{client.party}", move.funder, move.law, move.day,
                                end, move.cents, 0) for move in moves)]

    def worked(self, client: Client) -> dict[date, int]:
        return {day: minutes for sheet in self.of(client, facts.Hours)
                for day, minutes in sheet.by_day().items()}

    def paid_days(self, client: Client) -> dict[date, Pay]:
        """The agreed hours of a month go to its earliest days. The day of a death is paid."""
        rates, budgets, limit = self.rates(client), self.budgets(client), self.limit(client)
        last = min(self.last_day(client), self.death(client))
        used: collections.Counter[date] = collections.Counter()
        paid = {}
        for day, worked in sorted(self.worked(client).items()):
            minutes = min(worked, limit - used[day.replace(day=1)]) if limit else worked
            if day <= last and minutes > 0:
                used[day.replace(day=1)] += minutes
                [budget] = [one for one in budgets if one.since <= day < one.before]
                rate = min(value_on(rates, day), value_on(self.caps(budget.law), day))
                paid[day] = Pay(minutes, rate, budget.id)
        return paid

    def spent(self, client: Client, budget: Budget) -> int:
        """Since the import, and rounded by month."""
        months = collections.defaultdict(list)
        for day, pay in self.paid_days(client).items():
            months[day.replace(day=1)] += [pay] * (pay.budget == budget.id)
        return sum(map(cents_for, months.values()))

    def left(self, client: Client, budget: Budget) -> int:
        return budget.cents - budget.spent_before - self.spent(client, budget)

    def earned(self, caregiver: str) -> int:
        return sum(self.spent(client, budget) for client in self.setting.clients
                   if client.caregiver == caregiver for budget in self.budgets(client))

    def owed(self, funder: str) -> int:
        return sum(self.spent(client, budget) for client in self.setting.clients
                   for budget in self.budgets(client) if budget.funder == funder)
