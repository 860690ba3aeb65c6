"""A monthly visit: the funders enter each late fact and recalculate, and then the new claims."""
import collections
from dataclasses import replace
from datetime import date, timedelta
from typing import Any

from care_office.caseload import checks, facts, meddler
from care_office.caseload.checks import Claim
from care_office.caseload.desk import Desk, Entry, Listed, Team, grant_arguments, wording, written
from care_office.caseload.facts import IMPORT_DAY, Client, Hours
from care_office.caseload.model import Budget, World
from care_office.caseload.money import FAILURES_MAX, Money
from care_office.facts import START, days, months_after
from care_office.ledger import CARE, DOCUMENTS, MANDATES, Row, cents_of, euros
from care_office.model import value_on
from care_office.offline import Offline
from story import Story

STRANGER_REFUSED = "an officer of another funder is refused"
RUNS_MAX = 4  # two moves, the new rates, and hours that only an officer can add
NEWS = {facts.Cap: "maximum rate", facts.Rate: "agreed rate", facts.Limit: "agreed hours",
        facts.LastDay: "last day", facts.Death: "death", facts.Move: "move", Hours: "wrong entry"}
COUNTED = (*(f"stories with funders: {name}" for name in facts.ARRANGEMENTS),
           "imported clients", "clients who never sign", "signed claims", "paper claims",
           "claims of an estate", "withdrawn entries", "objections to an entry, won",
           "objections to an entry, lost", "late facts", "late facts that change no claim",
           *(f"claims listed after news: {name}" for name in NEWS.values()),
           "claims lowered", "claims raised", "claims split",
           "claims corrected by hand", "refused: an officer of another funder",
           "refused: days paid before the import", "refused: days paid by the former funder",
           "refused: days paid before the import and a move", "refused: a grant without a referral",
           "objections by letter", "recoveries", "withdrawn orders", *meddler.COUNTED)


class Office:
    def __init__(self, desk: Desk, story: Story) -> None:
        self.desk, self.ledger, self.story, self.setting = desk, desk.ledger, story, story.setting
        self.clients = {client.party: client for client in self.setting.clients}
        self.told: list[Any] = [None] * len(story.episodes)
        self.world = World(self.setting, [])  # as far as it is entered
        self.amendments: collections.Counter[Client] = collections.Counter()
        self.counts = desk.counts
        self.counts.update(dict.fromkeys(COUNTED, 0))
        self.meddler = meddler.Meddler(desk, self.amend_agreement, self.counts)
        self.signed: collections.Counter[str] = collections.Counter()  # cents, by caregiver

    def believe(self, news: dict[int, Any]) -> World:
        """Returns the former world."""
        for n, fact in news.items():
            self.told[n] = fact
        before, self.world = self.world, World(self.setting, filter(None, self.told))
        return before

    def teams(self, clients: list[Client]) -> list[Team]:
        funders = {budget.funder for client in clients for budget in self.world.budgets(client)}
        return [team for team in self.desk.teams if funders.intersection(team.funders)]

    def claims(self, clients: list[Client]) -> list[Claim]:
        return checks.read_claims(self.desk, self.teams(clients), clients)

    def check_claims(self, clients: list[Client]) -> None:
        checks.claims_equal_the_model(self.ledger, self.claims(clients), clients, self.world)

    def signer(self, client: Client) -> str | None:
        if self.world.death(client) < date.max:
            return None
        return {"herself": client.party, "representative": client.representative}.get(client.signer)

    # ---- what must be refused ----

    def try_as_stranger(self, team: Team, event: str, arguments: Row) -> None:
        """The team's own officer can send this event."""
        others = [other for other in self.desk.teams if other != team]
        if others:
            officer = others[self.ledger.events % len(others)].officers[2]
            refusal = self.ledger.attempt(officer, CARE, event, **arguments)
            self.ledger.expect(STRANGER_REFUSED, bool(refusal), True,
                               f"{officer} sends {event} {arguments}")
            self.counts["refused: an officer of another funder"] += 1

    def try_again(self, entry: Entry, paid_by: str) -> None:
        officer = self.desk.team_of(entry.budget.funder).officers[0]
        refusal = self.ledger.attempt(officer, CARE, "submit", **self.desk.arguments(entry, True))
        self.ledger.expect("each day is paid once", refusal[:3], "R05", entry)
        self.counts[f"refused: days paid {paid_by}"] += 1

    def confirm(self, team: Team) -> None:
        waiting = self.desk.waiting(team)
        for event, arguments in dict(waiting).items():
            self.try_as_stranger(team, event, arguments)
        self.counts["claims split"] += sum(event == "confirm_split" for event, _ in waiting)
        if waiting:
            self.meddler.before_confirmation(team, waiting, self.world)
            claims = self.desk.table(team, "claim")
            for claim, cents in self.desk.confirm(team).items():
                self.signed[self.clients[claims[claim, ]["holder"]].caregiver] += cents

    # ---- claims ----

    def entries(self, sheet: Hours) -> list[Entry]:
        client = self.clients[sheet.holder]
        rates, entries = self.world.rates(client), []
        for budget in self.world.budgets(client):
            since = max(sheet.month, budget.since)
            before = min(months_after(sheet.month, 1), budget.before)
            lines = tuple((day, minutes, value_on(rates, day))
                          for day, minutes in sheet.by_day().items()
                          if since <= day < before and day <= self.world.death(client))
            entries += [Entry(client, budget, since, before, lines)] * bool(lines)
        return entries

    def enter_and_withdraw(self, team: Team, entry: Entry) -> None:
        """The holder's side takes the wrong entry back, or else the officer does."""
        if entry.lines[0][0] > self.world.last_day(entry.client):
            return  # it would be rejected at once, and leave nothing to withdraw
        wrong = replace(entry, lines=tuple((day, minutes + facts.SLIP, rate)
                                           for day, minutes, rate in entry.lines))
        self.desk.enter(team, [wrong])
        for claim, row in self.desk.claims(team).items():
            if row["status"] == "held":
                self.ledger.tell(self.signer(entry.client) or team.officers[0], CARE, "withdraw",
                                 id=claim)
                self.counts["withdrawn entries"] += 1

    def review(self, claim: Claim, officer: str) -> None:
        """She allows the hours that were worked."""
        worked = self.world.worked(claim.client)
        self.ledger.tell(officer, CARE, "propose", id=claim.id, allow=[
            {"day": day, "minutes": min(worked[day], line["minutes"])}
            for day, line in claim.lines.items() if line["state"] == "held"])

    def file(self, team: Team, filed: list[tuple[Hours, Entry]]) -> None:
        papers, known = [], self.desk.claims(team)
        for sheet, entry in filed:
            if sheet.withdrawn:
                self.enter_and_withdraw(team, entry)
        for sheet, entry in filed:
            if (signer := self.signer(entry.client)) and not sheet.on_paper:
                self.ledger.tell(signer, CARE, "submit", **self.desk.arguments(entry, False))
                self.counts["signed claims"] += 1
            else:
                papers.append(entry)
                self.counts["paper claims"] += 1
                self.counts["claims of an estate"] += self.world.death(entry.client) < date.max
        if papers:
            self.try_as_stranger(team, "submit", self.desk.arguments(papers[0], True))
            self.desk.enter(team, papers)
        for claim in checks.read_claims(self.desk, [team], [entry.client for _, entry in filed]):
            is_new = claim.row["decided"] == str(self.ledger.today) and not claim.row["by"]
            if is_new and claim.id not in known:  # its signer is shown the decision
                self.signed[claim.client.caregiver] += cents_of(claim.row["paid"])
            if is_new and claim.row["actor"] in team.officers:
                self.ledger.expect("one officer pays nothing", cents_of(claim.row["paid"]), 0,
                                   claim)
            if claim.row["status"] == "held" and "pay" not in claim.row:
                self.review(claim, team.officers[0])
        self.confirm(team)

    def file_all(self, sheets: list[Hours]) -> None:
        """The first parts of the months come first, because they get the agreed hours."""
        filed = [(sheet, entry) for sheet in sheets for entry in self.entries(sheet)]
        for is_first in True, False:
            for team in self.desk.teams:
                its = [(sheet, entry) for sheet, entry in filed
                       if entry.budget.funder in team.funders
                       and (entry.since == sheet.month) == is_first]
                if its:
                    self.file(team, its)

    def correct(self, claim: Claim) -> None:
        """The first officer enters the claim's days again, from the paper."""
        client = claim.client
        worked, rates = self.world.worked(client), self.world.rates(client)
        lines = tuple((day, worked[day], value_on(rates, day)) for day in claim.lines
                      if day <= self.world.death(client))
        earlier = self.ledger.rows(claim.team.officers[0], CARE, "correction", claim.id)
        self.ledger.tell(claim.team.officers[0], CARE, "correct_claim", id=claim.id,
                         no=len(earlier) + 1, lines=written(lines), grounds="As the paper shows")
        self.confirm(claim.team)
        self.counts["claims corrected by hand"] += 1

    def first_claim(self, client: Client, month: date) -> Claim | None:
        day = min((day for day in self.world.worked(client) if day.replace(day=1) == month),
                  default=None)
        return next((claim for claim in self.claims([client]) if day in claim.lines), None)

    def object_to(self, claim: Claim) -> bool:
        """False if the client has died, or nothing was paid. Without a key, she writes a letter."""
        signer = self.signer(claim.client)
        if self.world.death(claim.client) < date.max or not cents_of(claim.row["paid"]):
            return False
        third, fourth = claim.team.officers[2:]
        objection: Row = {"id": claim.id, "disowns": True}
        if not signer:
            objection["received"] = max(self.ledger.today - days(3),
                                        date.fromisoformat(claim.row["decided"]))
            self.try_as_stranger(claim.team, "object", objection)
            self.counts["objections by letter"] += 1
        self.ledger.tell(signer or claim.team.officers[0], CARE, "object", **objection)
        [claim] = [one for one in self.claims([claim.client]) if one.id == claim.id]
        self.review(claim, third)
        pay = self.desk.claims(claim.team)[claim.id]["pay"]
        self.ledger.tell(fourth, CARE, "confirm", id=claim.id, pay=pay,
                         proposal=self.ledger.proposal(fourth, claim.id))
        self.signed[claim.client.caregiver] += max(cents_of(pay), 0)  # less needs a recalculation
        self.counts[f"objections to an entry, {'won' if cents_of(pay) < 0 else 'lost'}"] += 1
        return True

    # ---- late facts ----

    def amend_agreement(self, client: Client, world: World) -> None:
        """The funder that pays last does it. A wording cannot begin after its last day, so all are
        opened, and then closed."""
        funder, last = world.budgets(client)[-1].funder, world.last_day(client)
        for since, rate in sorted(world.rates(client).items()):
            self.amendments[client] += 1
            self.ledger.tell(funder, DOCUMENTS, "amend_agreement", no=self.amendments[client],
                             document_no=1, minutes=world.limit(client) or 0, until=date.max,
                             reason="As signed", **wording(client, since, rate))
        if last < date.max:
            self.ledger.tell(funder, DOCUMENTS, "close_agreement", id=client.agreement, until=last)

    def refer(self, client: Client, old: Budget, new: Budget) -> None:
        refusal = self.ledger.attempt(new.funder, CARE, "grant", **grant_arguments(client, new))
        self.ledger.expect("a grant needs a referral", "not referred" in refusal, True, new)
        self.counts["refused: a grant without a referral"] += 1
        self.ledger.tell(self.signer(client) or old.funder, CARE, "refer", holder=client.party,
                         to_funder=new.funder, referred=True)

    def move(self, client: Client, is_known: bool) -> None:
        old, new = self.world.budgets(client)
        for budget in [old, new] if is_known else [old]:
            # After a move on its first day, it keeps the day before, as the manual says.
            since = min(budget.since, budget.before - timedelta(1))
            self.ledger.tell(budget.funder, CARE, "amend", id=budget.id, amount=euros(budget.cents),
                             since=since, before=budget.before)
        if is_known:
            return
        if new.funder != old.funder:
            self.ledger.tell(old.funder, DOCUMENTS, "share_agreement", id=client.agreement,
                             funder=new.funder, shared=True)
        if self.desk.team_of(new.funder) != self.desk.team_of(old.funder):
            self.refer(client, old, new)
        self.desk.grant(client, new)
        if new.since <= client.paid_through:
            [entry] = self.entries(Hours(client.party, START, ((new.since.day, 60),), True))
            self.try_again(entry, "before the import and a move")
        paid = self.world.paid_days(client)
        again = [entry for sheet in self.world.of(client, Hours) for entry in self.entries(sheet)
                 if entry.budget == new and entry.lines[0][0] in paid]
        for entry in again[:1]:
            self.try_again(entry, "by the former funder")

    def tell(self, fact: Any, before: World) -> bool:
        """Whether a recalculation has to find the claims that it changes."""
        if isinstance(fact, facts.Cap):
            self.desk.set_cap(fact)
            return True
        client = self.clients[fact.holder]
        if isinstance(fact, facts.Move):
            self.move(client, bool(before.of(client, facts.Move)))
        elif isinstance(fact, facts.Death):
            self.ledger.tell(self.desk.holders("court"), MANDATES, "note_death",
                             holder=client.party, died=fact.day)
        elif isinstance(fact, (Hours, facts.Complaint)):
            claim = self.first_claim(client, fact.month)
            if claim and not self.object_to(claim) and isinstance(fact, Hours):
                self.correct(claim)
                return False
        else:
            self.amend_agreement(client, self.world)
        return True

    def run(self, clients: list[Client]) -> dict[str, Listed]:
        return {claim: one for team in self.teams(clients)
                for claim, one in self.desk.recalculate(team, clients).items()}

    def count(self, fact: Any, listed: dict[str, Listed], claims: list[Claim]) -> None:
        self.counts["late facts"] += 1
        self.counts["late facts that change no claim"] += not listed
        for claim in (claim for claim in claims if claim.id in listed):
            one, paid = listed[claim.id], cents_of(claim.row["paid"])
            self.counts[f"claims listed after news: {NEWS[type(fact)]}"] += 1
            self.counts["claims lowered"] += one.after < paid
            self.counts["claims raised"] += one.after > paid

    def settle(self, listed: dict[str, Listed], clients: list[Client]) -> None:
        """Only a move, or hours that an officer must add, leave something for a further run."""
        for _ in range(RUNS_MAX):
            if not listed:
                return
            for team in self.teams(clients):
                self.confirm(team)
            by_hand = {claim for claim, one in listed.items() if not one.causes}
            for claim in self.claims(clients) if by_hand else ():
                if claim.id in by_hand:
                    self.correct(claim)
            is_final = not any(one.moves or one.causes and one.more_minutes
                               for one in listed.values())
            listed = self.run(clients)
            if is_final:
                break
        self.ledger.expect("a further run lists nothing", listed, {}, "listed")

    def learn(self, n: int, fact: Any) -> None:
        before = self.believe({n: fact})
        is_cap = isinstance(fact, facts.Cap)
        clients = list(self.setting.clients) if is_cap else [self.clients[fact.holder]]
        is_open = self.tell(fact, before)
        claims = self.claims(clients)
        for claim in claims[:1]:
            self.try_as_stranger(claim.team, "recalculate", {"id": claim.id, "grounds": "News"})
        listed = self.run(clients)
        if is_open:
            checks.list_equals_the_model(self.ledger, listed, claims, before, self.world, fact)
        self.count(fact, listed, claims)
        self.settle(listed, clients)
        self.check_claims(clients)

    # ---- the calendar ----

    def start(self) -> None:
        self.desk.found()
        self.ledger.go(IMPORT_DAY)
        self.desk.import_caseload()
        self.counts[f"stories with funders: {self.setting.arrangement}"] += 1
        self.counts["imported clients"] += len(self.clients)
        self.counts["clients who never sign"] += sum(client.signer == "nobody"
                                                     for client in self.setting.clients)
        first = self.setting.clients[0]
        [entry] = self.entries(Hours(first.party, START, ((first.paid_through.day, 60),), True))
        self.try_again(entry, "before the import")

    def visit(self) -> None:
        """Objections come first, while their claims are as they were entered."""
        news = {n: fact for n, episode in enumerate(self.story.episodes)
                if (fact := episode.belief(self.ledger.today)) != self.told[n]}
        sheets = {n: fact for n, fact in news.items()
                  if isinstance(fact, Hours) and not self.told[n]}
        for n in sorted(news.keys() - sheets.keys(),
                        key=lambda n: (not isinstance(news[n], (Hours, facts.Complaint)), n)):
            self.learn(n, news[n])
        if sheets:
            self.believe(sheets)
            self.file_all(list(sheets.values()))
            self.check_claims(list(self.setting.clients))

    def fail_transfers(self, money: Money, is_last: bool) -> None:
        """For some months after a move, each order for the client's caregiver is withdrawn a month
        later. On nodes, `bank export` would write the lost file again."""
        moves = [fact for fact in self.story.facts() if isinstance(fact, facts.Move)]
        if moves and isinstance(self.ledger, Offline):
            since = months_after(moves[0].day, 0)
            money.withdraw_lost(since)
            if not is_last and since <= self.ledger.today < months_after(since, FAILURES_MAX):
                money.lose_order(self.clients[moves[0].holder].caregiver)

    def live(self) -> None:
        self.start()
        money = Money(self.desk)
        visits = self.setting.months + facts.QUIET_MONTHS
        for n in range(visits):
            self.ledger.go(months_after(IMPORT_DAY, n).replace(day=IMPORT_DAY.day))
            money.import_files()
            self.visit()
            self.fail_transfers(money, n == visits - 1)
            with self.meddler.during_export(self.world):
                money.pay(self.signed)
        self.ledger.expect("a further run lists nothing", self.run(list(self.setting.clients)), {},
                           "listed")
        self.counts["recoveries"] += money.recover()
        self.ledger.go(self.setting.end - days(1))
        money.import_files(last=True)
        truth = World(self.setting, self.story.facts())
        clients = list(self.setting.clients)
        checks.claims_equal_the_model(self.ledger, self.claims(clients), clients, truth)
        checks.budgets_equal_the_model(self.desk, truth)
        money.check(truth)
        self.desk.check_reads(truth)
