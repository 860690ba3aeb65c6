"""The officers' routine work, as single events. commands.py does the same with `concordat care`."""
import collections
from dataclasses import dataclass
from datetime import date
from typing import Any

from care_office import ledger
from care_office.caseload import facts
from care_office.caseload.facts import Client, Setting
from care_office.caseload.model import Budget, World
from care_office.facts import START
from care_office.ledger import (CARE, DOCUMENTS, MANDATES, PAYER, REGISTERS, Key, Ledger, Row,
                                cents_of, euros)
from care_office.registers import CARE_KIND, digest

APPROVALS = "approval of agreements"
REPRESENTATIVE = "administrator"


@dataclass(frozen=True)
class Team:
    """The officers who decide the cases of these funders. The first one enters and recalculates,
    the second confirms, and the other two review an objection."""
    funders: tuple[str, ...]

    @property
    def officers(self) -> list[str]:
        return [f"{self.funders[n % len(self.funders)]}.m{n + 1}" for n in range(4)]


@dataclass(frozen=True)
class Entry:
    """The days of a month that one budget is to pay."""
    client: Client
    budget: Budget
    since: date
    before: date
    lines: tuple[tuple[date, int, int], ...]  # day, minutes and rate


@dataclass(frozen=True)
class Listed:
    """A claim in the list of a recalculation."""
    after: int
    causes: tuple[str, ...]
    moves: bool
    more_minutes: int  # which only a correction by hand can add


def teams_of(setting: Setting) -> list[Team]:
    if setting.arrangement == "joint":
        return [Team(setting.funders)]
    return [Team((funder,)) for funder in setting.funders]


def roles(arrangement: str) -> dict[str, str]:
    """As `care apply` gives them. A single funder is its own board."""
    board = facts.FUNDERS[0] if arrangement == "one" else facts.BOARD
    office, city = facts.FUNDERS[:2] if arrangement == "joint" else (board, board)
    return dict.fromkeys(["council", "court", "auditor"], board) | {
        "office": office, "city": city, "payer": PAYER}


def contract_settings(arrangement: str) -> dict[str, dict[str, Any]]:
    parties = roles(arrangement)
    return {template: settings | {"parties": {role: parties[role] for role in settings["parties"]}}
            for template, settings in ledger.SETTINGS.items()}


def written(lines: tuple[tuple[date, int, int], ...]) -> list[Row]:
    return [{"day": day, "minutes": minutes, "rate": euros(rate, "EUR/h"), "care": CARE_KIND}
            for day, minutes, rate in lines]


def wording(client: Client, since: date, rate: int) -> Row:
    return {"id": client.agreement, "caregiver": client.caregiver, "kind": "informal",
            "rate": euros(rate, "EUR/h"), "functions": [CARE_KIND], "top_up": False, "since": since}


def grant_arguments(client: Client, budget: Budget) -> Row:
    return {"id": budget.id, "holder": client.party, "law": budget.law, "since": budget.since,
            "before": budget.before, "amount": euros(budget.cents), "any_period": False,
            "short": "partial", "late": "hold", "hours": "cut"}


class Desk:
    def __init__(self, place: Ledger, setting: Setting) -> None:
        self.ledger, self.setting, self.teams = place, setting, teams_of(setting)
        self.counts: collections.Counter[str] = collections.Counter()  # of mishaps

    def holders(self, *names: str) -> list[str]:
        """Of these roles, each once."""
        return list(dict.fromkeys(roles(self.setting.arrangement)[name] for name in names))

    def team_of(self, funder: str) -> Team:
        return next(team for team in self.teams if funder in team.funders)

    def payer_team(self, budget_id: str) -> Team:
        """The id of a budget begins with its funder."""
        return self.team_of(budget_id.partition(".")[0])

    def table(self, team: Team, name: str) -> dict[Key, Row]:
        return self.ledger.table(team.officers[1], CARE, name)

    def claims(self, team: Team) -> dict[str, Row]:
        return {key[0]: row for key, row in self.table(team, "claim").items()
                if self.payer_team(row["budget"]) == team and row["status"] != "withdrawn"}

    # ---- the start ----

    def found(self) -> None:
        tell, end = self.ledger.tell, self.setting.end
        for funder in self.setting.funders:
            if self.setting.arrangement in ("two", "five"):
                tell(self.holders("office", "city"), REGISTERS, "admit_funder", who=funder)
            tell(self.holders("council", "court"), MANDATES, "entitle", type=REPRESENTATIVE,
                 who=funder, since=START, until=end)
            if [funder] != self.holders("office"):
                tell(self.holders("council", "court"), DOCUMENTS, "entitle", type=APPROVALS,
                     who=funder, since=START, until=end)
        for officer in (officer for team in self.teams for officer in team.officers):
            tell(officer.partition(".")[0], REGISTERS, "appoint", who=officer, until=end)
        for law in facts.LAWS:
            self.set_cap(facts.Cap(law, START, facts.FIRST_CAP))

    def set_cap(self, cap: facts.Cap) -> None:
        is_past = cap.day < self.ledger.today
        self.ledger.tell(self.holders("office", "city", *["auditor"] * is_past), REGISTERS,
                         "correct_cap" if is_past else "set_cap", law=cap.law, kind="informal",
                         since=cap.day, rate=euros(cap.rate, "EUR/h"))

    def grant(self, client: Client, budget: Budget) -> None:
        self.ledger.tell(budget.funder, CARE, "grant", **grant_arguments(client, budget))

    def import_caseload(self) -> None:
        tell = self.ledger.tell
        for client in self.setting.clients:
            [budget] = World(self.setting, []).budgets(client)
            self.grant(client, budget)
            tell(client.funder, CARE, "set_opening", id=budget.id, amount=euros(client.spent),
                 paid_through=client.paid_through)
            tell(client.funder, DOCUMENTS, "enter_agreement", no=1, holder=client.party,
                 minutes=client.limit, seal=digest(client.party),
                 **wording(client, START, client.rate))
            if client.signer == "representative":
                tell(client.funder, MANDATES, "attest", id=client.representative,
                     type=REPRESENTATIVE, holder=client.party, agent=client.representative,
                     scope="approve", since=START, until=self.setting.end, may_pass_on=False,
                     evidence=digest(client.representative))

    # ---- claims ----

    def arguments(self, entry: Entry, on_paper: bool) -> Row:
        """Of `submit`, with a number that no split and no command takes."""
        return {"agreement_id": entry.client.agreement, "budget_id": entry.budget.id,
                "no": 1000 + self.ledger.events, "attempt": 1, "since": entry.since,
                "before": entry.before, "handed_over": self.ledger.today,
                "lines": written(entry.lines), "received": self.ledger.today if on_paper else None}

    def enter(self, team: Team, entries: list[Entry]) -> None:
        for entry in entries:
            self.ledger.tell(team.officers[0], CARE, "submit", **self.arguments(entry, True))

    def waiting(self, team: Team) -> list[tuple[str, Row]]:
        """What its second officer has to confirm, as events."""
        def rows(name: str) -> list[tuple[str, Row]]:
            return [(key[0], row) for key, row in self.table(team, name).items()
                    if self.payer_team(row["budget"]) == team]

        proposals = self.table(team, "last_proposal")

        def seen(claim: str) -> Row:
            return {"id": claim, "proposal": proposals[claim, ]["no"]}

        return [*(("confirm", seen(claim) | {"pay": row["pay"]}) for claim, row in rows("claim")
                  if row["status"] == "held" and "pay" in row),
                *(("confirm_correction", seen(claim) | {"no": row["no"], "after": row["after"]})
                  for claim, row in rows("draft")),
                *(("confirm_split", seen(claim) | {"amount": row["amount"]})
                  for claim, row in rows("split"))]

    def is_confirmable(self, team: Team, event: str, arguments: Row) -> bool:
        return not self.ledger.attempt(team.officers[1], CARE, event, **arguments)

    def confirm(self, team: Team) -> dict[str, int]:
        """Returns the difference that the second officer has seen for each claim."""
        seen = {}
        for event, arguments in self.waiting(team):
            claim = arguments["id"]
            if event == "confirm":
                seen[claim] = cents_of(arguments["pay"])
            elif event == "confirm_correction":
                before = self.table(team, "draft")[claim, ]["before"]
                seen[claim] = cents_of(arguments["after"]) - cents_of(before)
            self.ledger.tell(team.officers[1], CARE, event, **arguments)
        return seen

    def recalculate(self, team: Team, clients: list[Client]) -> dict[str, Listed]:
        """Asks at least about every claim of these clients, and proposes the differences."""
        holders, listed = {client.party for client in clients}, {}
        for claim, row in self.claims(team).items():
            if row["holder"] in holders:
                self.ledger.tell(team.officers[0], CARE, "recalculate", id=claim, grounds="News")
                found = self.ledger.emitted["recalculated"]
                if found["causes"] or found["more_minutes"]:
                    listed[claim] = Listed(cents_of(found["after"]), tuple(found["causes"]),
                                           found["budget"] != row["budget"], found["more_minutes"])
        return listed

    def keep_wage_book(self, wages: dict[str, int]) -> None:
        """Only commands read files."""

    # ---- reports ----

    def owed(self, funder: str) -> int:
        costs: collections.Counter[str] = collections.Counter()
        for (who, _, _), row in self.ledger.table(funder, CARE, "cost").items():
            costs[who] += cents_of(row["amount"])
        return costs[funder]

    def check_reads(self, world: World) -> None:
        """Only nodes apply the read policies."""
