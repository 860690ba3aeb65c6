"""Institutions enter what they have heard: officers, mandates, rates, agreements and budgets."""
import collections
import hashlib
from dataclasses import dataclass
from datetime import date
from typing import Any

from care_office import facts
from care_office.facts import CITY_LAW, START, Family, days
from care_office.ledger import (AUDITOR, CARE, CITY, COURT, DOCUMENTS, MANDATES, NEW_OFFICE, OFFICE,
                                REGISTERS, Ledger, euros)
from care_office.model import World, value_on

BACK = days(8 * 7)  # how long ago a new wording may begin
CARE_KIND = "guidance"
ISSUERS = {"parent": CITY, "curator": COURT, "administrator": COURT, "manager": COURT}


@dataclass
class Attestation:
    id: str
    holder: str
    agent: str
    type: str
    since: date
    until: date
    revoked: str = ""  # the reason


@dataclass
class Grant:
    id: str
    law: str
    since: date
    before: date
    cents: int


def digest(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()


def agreement_id(family: Family) -> str:
    return f"A{family.holder}"


class Registers:
    def __init__(self, ledger: Ledger, world: World) -> None:
        self.ledger, self.world = ledger, world  # the world as the office believes it to be
        self.office = OFFICE
        self.handover = date.max
        # What has been entered so far.
        self.attestations: list[Attestation] = []
        self.deaths: dict[str, date] = collections.defaultdict(lambda: date.max)
        self.caps: dict[str, dict[date, int]] = {CITY_LAW: {}, facts.OFFICE_LAW: {}}
        self.wordings: dict[str, dict[date, tuple[str, int]]] = collections.defaultdict(dict)
        self.limits: dict[str, int | None] = {}
        self.versions: dict[str, list[date]] = collections.defaultdict(list)
        self.corrections: collections.Counter[str] = collections.Counter()
        self.grants: dict[tuple[str, int], Grant] = {}
        self.replaced: list[Grant] = []
        self.granted = 0

    # ---- institutions ----

    def found(self) -> None:
        end = self.world.setting.end
        for kind, issuer in ISSUERS.items():
            self.ledger.tell([CITY, COURT], MANDATES, "entitle", type=kind, who=issuer,
                             since=START, until=end)
        for institution in OFFICE, CITY:
            self.appoint(institution, institution, end)

    def appoint(self, signer: str, institution: str, until: date) -> None:
        for n in 1, 2:
            self.ledger.tell(signer, REGISTERS, "appoint", who=f"{institution}.m{n}", until=until)

    def officers(self, without: Any = ()) -> tuple[str, str]:
        """One of each institution."""
        first, second = (next(name for name in (f"{institution}.m1", f"{institution}.m2")
                              if name not in without) for institution in (self.office, CITY))
        return first, second

    def tell_office(self) -> None:
        today = self.ledger.today
        for fact in self.world.all(facts.NewOffice) if self.handover == date.max else ():
            self.handover = max(fact.day, today + days(1))
            self.ledger.hand_over(self.handover)
        if self.office == OFFICE and today >= self.handover:
            self.office = NEW_OFFICE
            self.appoint(NEW_OFFICE, NEW_OFFICE, self.world.setting.end)
            self.appoint(NEW_OFFICE, OFFICE, today - days(1))

    def tell_caps(self) -> None:
        for law, told in self.caps.items():
            wanted = self.world.caps(law)
            for day in sorted({*told, *wanted}):
                rate = value_on(wanted, day)
                if told.get(day) != rate:
                    past = bool(told) and day < self.ledger.today
                    self.ledger.tell([self.office, CITY, *[AUDITOR] * past], REGISTERS,
                                     "correct_cap" if past else "set_cap", law=law, kind="informal",
                                     since=day, rate=euros(rate, "EUR/h"))
                    told[day] = rate

    # ---- mandates ----

    def attest(self, holder: str, agent: str, kind: str, since: date, until: date) -> None:
        new = Attestation(f"M{len(self.attestations)}", holder, agent, kind, since, until)
        self.ledger.tell(ISSUERS.get(kind, holder), MANDATES, "attest", id=new.id, type=kind,
                         holder=holder, agent=agent, scope="approve", since=since, until=until,
                         may_pass_on=False, evidence=digest(new.id))
        self.attestations.append(new)

    def revoke(self, one: Attestation, last_day: date) -> None:
        divorces = self.world.all(facts.Divorce, leaves=one.agent) if one.type == "parent" else []
        one.until, one.revoked = last_day, divorces[0].reason if divorces else "end"
        self.ledger.tell(COURT if one.revoked == "court" else ISSUERS[one.type], MANDATES, "revoke",
                         id=one.id, from_day=last_day + days(1), reason=one.revoked)

    def tell_mandates(self) -> list[Attestation]:
        """Returns those that it has revoked."""
        today, revoked = self.ledger.today, []
        for (holder, agent, kind), (since, until) in self.world.mandates().items():
            told = [one for one in self.attestations
                    if (one.holder, one.agent, one.type) == (holder, agent, kind)]
            for one in told:
                last_day = max(until, one.since - days(1))
                if one.until > last_day and (not one.revoked or one.until >= today):
                    self.revoke(one, last_day)
                    revoked.append(one)
            since = max([since, *(a.until + days(1) for a in told if a.since <= a.until)])
            if max(since, today) <= until and (kind != "own" or since <= today):
                self.attest(holder, agent, kind, since, until)
        return revoked

    def agents(self, holder: str) -> list[Attestation]:
        """Today's, beginning with the one whose mandate ends first."""
        return sorted((a for a in self.attestations
                       if a.holder == holder and a.since <= self.ledger.today <= a.until),
                      key=lambda a: a.until)

    def filer(self, holder: str) -> str:
        return next((a.agent for a in self.agents(holder)), holder)

    # ---- agreements ----

    def terms(self, family: Family, wording: tuple[str, int]) -> dict[str, Any]:
        return {"id": agreement_id(family), "caregiver": wording[0], "kind": "informal",
                "rate": euros(wording[1], "EUR/h"), "functions": [CARE_KIND],
                "minutes": self.world.limit(family), "top_up": family.top_up}

    def agree(self, family: Family, since: date, wording: tuple[str, int]) -> None:
        holder, versions = family.holder, self.versions[family.holder]
        versions.append(since)
        signer = next((a.agent for a in self.agents(holder) if a.type != "own"), holder)
        self.ledger.tell(signer, DOCUMENTS, "register", id=agreement_id(family), no=len(versions),
                         type="agreement", seal=digest(f"{holder} {since}"), since=since,
                         ward=holder if signer != holder else None)
        self.ledger.tell(self.office, DOCUMENTS, "agree", no=len(versions), holder=holder,
                         since=since, **self.terms(family, wording))

    def correct_agreement(self, family: Family, since: date, wording: tuple[str, int],
                          instead_of: date | None = None) -> None:
        self.corrections[family.holder] += 1
        self.ledger.tell(self.office, DOCUMENTS, "correct_agreement", since=since,
                         no=self.corrections[family.holder], instead_of=instead_of,
                         document_no=len(self.versions[family.holder]), reason="As signed",
                         until=date.max, **self.terms(family, wording))

    def tell_agreement(self, family: Family) -> None:
        """A wording that never held cannot be removed. It gets the terms of the one before it."""
        holder = family.holder
        told, wanted = self.wordings[holder], self.world.wordings(family)
        before = dict(told)
        lives_longer = self.world.death(holder) > self.deaths[holder]
        has_new_limit = self.world.limit(family) != self.limits.get(holder)
        self.limits[holder] = self.world.limit(family)
        is_rewritten = lives_longer or has_new_limit
        order = sorted({*told, *wanted})
        for n, day in enumerate(order):
            wording = value_on(wanted, day)
            was_moved = day not in told and day not in wanted
            if was_moved or told.get(day) == wording and not is_rewritten:
                continue
            misdated = [other for other in order[max(n - 1, 0):n + 2]
                        if day not in told and other not in wanted and told.get(other) == wording]
            if misdated:
                self.correct_agreement(family, day, wording, misdated[0])
                del told[misdated[0]]
            elif all(day > known for known in [*told, *self.versions[holder]]) and (
                    day >= self.ledger.today - BACK):
                self.agree(family, day, wording)
            elif day not in wanted and n + 1 < len(order) and order[n + 1] not in told and (
                    wanted[order[n + 1]] == told[day]):
                continue  # it is moved in the next round
            else:
                self.correct_agreement(family, day, wording)
            told[day] = wording
        death = self.world.death(holder)
        if death < date.max and (told != before or has_new_limit or death != self.deaths[holder]):
            self.ledger.tell(self.office, DOCUMENTS, "end_agreement", id=agreement_id(family),
                             until=death - days(1))

    def tell_death(self, family: Family) -> None:
        """The court appoints the son, so that somebody can claim the last care."""
        holder, death = family.holder, self.world.death(family.holder)
        if death != self.deaths[holder]:
            self.ledger.tell(COURT, MANDATES, "note_death", holder=holder, died=death)
            if self.deaths[holder] == date.max:
                self.attest(holder, facts.SON, "manager", self.ledger.today, self.world.setting.end)
            self.deaths[holder] = death

    # ---- budgets ----

    def funder(self, grant: Grant) -> str:
        return CITY if grant.law == CITY_LAW else self.office

    def grant(self, family: Family, budget: facts.Budget, before: date) -> Grant:
        self.granted += 1
        new = Grant(f"B{self.granted}", budget.law, budget.day, before, budget.cents)
        self.ledger.tell(self.funder(new), CARE, "grant", id=new.id, holder=family.holder,
                         law=new.law, since=new.since, before=before, amount=euros(new.cents),
                         any_period=False, short="partial", late=family.late, hours="cut")
        return new

    def amend(self, grant: Grant) -> None:
        self.ledger.tell(self.funder(grant), CARE, "amend", id=grant.id, amount=euros(grant.cents),
                         since=grant.since, before=grant.before)

    def tell_budgets(self, family: Family, spent: collections.Counter[str]) -> None:
        """One under the wrong law, or that has paid more than its right amount, is replaced."""
        holder = family.holder
        wanted = {budget.no: (budget, before) for budget, before in self.world.budgets(family)}
        for key in [key for key in self.grants if key[0] == holder and key[1] not in wanted]:
            self.replaced.append(self.grants.pop(key))
        for no, (budget, before) in wanted.items():
            old = self.grants.get((holder, no))
            if old and old.law == budget.law and spent[old.id] <= budget.cents:
                new = Grant(old.id, old.law, budget.day, before, budget.cents)
                if new != old:
                    self.amend(new)
            else:
                self.replaced += [old] if old else []
                new = self.grant(family, budget, before)
            self.grants[holder, no] = new

    def close_replaced_budgets(self) -> None:
        for grant in self.replaced:
            if grant.cents:
                grant.cents = 0
                self.amend(grant)
