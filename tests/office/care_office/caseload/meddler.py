"""A second person records a mistaken fact while money is on its way, and takes it back later."""
import collections
import contextlib
import random
from collections.abc import Callable, Iterator
from datetime import date
from typing import Any

from care_office.caseload import facts
from care_office.caseload.desk import Desk, Team
from care_office.caseload.facts import Client
from care_office.caseload.model import World
from care_office.facts import days
from care_office.ledger import CARE, MANDATES, Row, cents_of

STALE_REFUSED = "a proposal that the facts no longer allow is not confirmed"
COUNTED = ("refused: stale reviews", "refused: stale corrections and recalculations",
           "facts changed before an export")
CHANCE = 0.3
LOW_RATE, FEW_MINUTES = 500, 45  # below those of every story


class Meddler:
    """`amend` records a client's agreement as a world has it."""

    def __init__(self, desk: Desk, amend: Callable[[Client, World], None],
                 counts: collections.Counter[str]) -> None:
        self.desk, self.ledger, self.amend, self.counts = desk, desk.ledger, amend, counts
        self.draw = random.Random(str(desk.setting))

    def invent(self, client: Client, day: date, world: World) -> Any:
        """A fact that lowers what that day is worth."""
        law = next(one.law for one in world.budgets(client) if day < one.before)
        mistakes = [facts.Cap(law, max(d for d in world.caps(law) if d <= day), LOW_RATE),
                    facts.Rate(client.party, max(d for d in world.rates(client) if d <= day),
                               LOW_RATE),
                    facts.Limit(client.party, FEW_MINUTES)]
        if day - days(1) >= max(world.rates(client)):
            mistakes.append(facts.LastDay(client.party, day - days(1)))
        if client.signer != "representative":  # a death would end her mandate for good
            mistakes.append(facts.Death(client.party, day - days(1)))
        return self.draw.choice([fact for fact in mistakes
                                 if isinstance(fact, (facts.Cap, facts.Rate))
                                 or not world.of(client, type(fact))])

    def record(self, fact: Any, client: Client, world: World) -> None:
        """Makes the ledger agree with that world on the subject of this fact."""
        if isinstance(fact, facts.Cap):
            self.desk.set_cap(facts.Cap(fact.law, fact.day, world.caps(fact.law)[fact.day]))
        elif isinstance(fact, facts.Death):
            self.ledger.tell(self.desk.holders("court"), MANDATES, "note_death",
                             holder=client.party, died=fact.day if world.of(client, facts.Death)
                             else None)
        else:
            self.amend(client, world)

    @contextlib.contextmanager
    def mistake(self, client: Client, day: date, world: World) -> Iterator[tuple[Any, World]]:
        fact = self.invent(client, day, world)
        mistaken = World(world.setting, [*(one for known in world.known.values() for one in known),
                                         fact])
        self.record(fact, client, mistaken)
        yield fact, mistaken
        self.record(fact, client, world)

    def proposed_days(self, team: Team, event: str, claim: str) -> dict[date, tuple[int, int]]:
        """The minutes and the rate of each day that this confirmation would pay."""
        table, field = ("line", "allowed") if event == "confirm" else ("draft_line", "minutes")
        rows = self.ledger.rows(team.officers[1], CARE, table, claim)
        return {date.fromisoformat(day): (row[field], cents_of(row["rate"]))
                for day, row in rows.items() if row[field] > 0}

    def before_confirmation(self, team: Team, waiting: list[tuple[str, Row]],
                            world: World) -> None:
        """A split pays nothing, so no fact makes it pay too much."""
        paying = [(event, arguments) for event, arguments in waiting if event != "confirm_split"]
        if not paying or self.draw.random() > CHANCE:
            return
        event, arguments = self.draw.choice(paying)
        proposed = self.proposed_days(team, event, arguments["id"])
        if not proposed:
            return
        holder = self.desk.table(team, "claim")[arguments["id"], ]["holder"]
        client = next(one for one in world.setting.clients if one.party == holder)
        with self.mistake(client, self.draw.choice(sorted(proposed)), world) as (fact, mistaken):
            due = mistaken.paid_days(client)
            if any(day not in due or due[day].minutes < minutes or due[day].rate < rate
                   for day, (minutes, rate) in proposed.items()):
                self.ledger.expect(STALE_REFUSED, self.desk.is_confirmable(team, event, arguments),
                                   False, f"{event} {arguments} after {fact}")
                self.counts[COUNTED[event != "confirm"]] += 1

    @contextlib.contextmanager
    def during_export(self, world: World) -> Iterator[None]:
        client = self.draw.choice(world.setting.clients)
        paid = world.paid_days(client)
        if not paid or self.draw.random() > CHANCE:
            yield
            return
        self.counts[COUNTED[2]] += 1
        with self.mistake(client, max(paid), world):
            yield
