"""Compares the claims, budgets and debts of a caseload with the model."""
import collections
from dataclasses import dataclass
from datetime import date

from care_office.caseload.desk import Desk, Listed, Team
from care_office.caseload.facts import Client
from care_office.caseload.model import World, cents_for
from care_office.ledger import CARE, Ledger, Row, cents_of

ALL_LISTED = "every claim that a fact changes is listed"
FUNDERS_OWE = "each funder owes what its budgets paid"


@dataclass(frozen=True)
class Claim:
    """As the ledger has it. The model learns from it only which days were filed together."""
    id: str
    client: Client
    team: Team
    row: Row
    lines: dict[date, Row]


def read_claims(desk: Desk, teams: list[Team], clients: list[Client]) -> list[Claim]:
    by_party, claims = {client.party: client for client in clients}, []
    for team in teams:
        lines: dict[str, dict[date, Row]] = collections.defaultdict(dict)
        for (claim, day), row in desk.table(team, "line").items():
            lines[claim][date.fromisoformat(day)] = row
        claims += [Claim(claim, by_party[row["holder"]], team, row, lines[claim])
                   for claim, row in desk.claims(team).items() if row["holder"] in by_party]
    return claims


def list_equals_the_model(ledger: Ledger, listed: dict[str, Listed], claims: list[Claim],
                          before: World, after: World, fact: object) -> None:
    paid = {client: (before.paid_days(client), after.paid_days(client))
            for client in {claim.client for claim in claims}}
    due = {}
    for claim in claims:
        was, now = paid[claim.client]
        if any(was.get(day) != now.get(day) for day in claim.lines):
            due[claim.id] = cents_for(now[day] for day in claim.lines if day in now)
    ledger.expect(ALL_LISTED, sorted(due.keys() - listed.keys()), [], f"unlisted after {fact}")
    ledger.expect("only claims that a fact changes are listed",
                  {claim: listed[claim] for claim in listed.keys() - due.keys()}, {}, fact)
    for claim, one in listed.items():
        if not one.moves and not one.more_minutes:
            ledger.expect("the list has the model's amounts", one.after, due[claim], claim)


def claims_equal_the_model(ledger: Ledger, claims: list[Claim], clients: list[Client],
                           world: World) -> None:
    for client in clients:
        paid, hers = world.paid_days(client), [claim for claim in claims if claim.client is client]
        times = collections.Counter(day for claim in hers for day, line in claim.lines.items()
                                    if line["minutes"] > 0)
        ledger.expect("each day is paid once",
                      {str(day): times[day] for day in {*times, *paid}
                       if times[day] != (day in paid)}, {}, client.party)
        for claim in hers:
            its = [paid[day] for day, line in claim.lines.items() if line["minutes"] > 0]
            ledger.expect("no case is stuck", claim.row["status"] in ("held", "objected"), False,
                          claim)
            ledger.expect("claims pay what the facts say", cents_of(claim.row["paid"]),
                          cents_for(its), claim)
            ledger.expect("the budget of the day pays",
                          {pay.budget for pay in its} - {claim.row["budget"]}, set(), claim)


def budgets_equal_the_model(desk: Desk, world: World) -> None:
    for funder in world.setting.funders:
        amounts = {f"{name}[{budget.id}]": cents for client in world.setting.clients
                   for budget in world.budgets(client) if budget.funder == funder
                   for name, cents in (("avail", world.left(client, budget)), ("held", 0))}
        found = desk.ledger.balances(funder, CARE, list(amounts))
        desk.ledger.expect("budgets equal the model's", dict(zip(amounts, found, strict=True)),
                           amounts, funder)
        desk.ledger.expect(FUNDERS_OWE, desk.owed(funder), world.owed(funder), funder)
