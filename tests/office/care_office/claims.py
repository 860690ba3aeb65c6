"""A family files its claims, and officers review and correct them, as the manual says.

The office keeps its own record of each claim. It takes an amount from the ledger only where the
manual leaves it open, and corrects a claim only if the facts or the available money have changed.
"""
import collections
from dataclasses import dataclass, replace
from datetime import date

from care_office import facts
from care_office.facts import Family, days, months_after
from care_office.ledger import CARE, CARER_WEEKS, Ledger, Row, cents_of, euros
from care_office.model import Line, Part
from care_office.registers import CARE_KIND, Attestation, Registers, agreement_id

OBJECTION_TERM = days(6 * 7)
DUE_IS_LISTED = "no amount that has become due stays unlisted"
COUNTED = tuple(f"claims listed for {cause}" for cause in (
    "a budget that was empty", "a budget that was short", "own money", "more minutes",
    "a higher rate"))


@dataclass
class Claim:
    id: str
    part: Part  # as last entered
    budget: str
    filer: str
    filed: date
    decided: date
    paid: int = 0
    own: int = 0
    corrections: int = 0
    objected: bool = False


def written(lines: tuple[Line, ...]) -> list[Row]:
    return [{"day": line.day, "minutes": line.minutes, "rate": euros(line.asked, "EUR/h"),
             "care": CARE_KIND} for line in lines]


def as_filed(part: Part) -> list[tuple[date, int, int]]:
    return [(line.day, line.minutes, line.asked) for line in part.lines]


def frame(part: Part) -> tuple[date, date, str]:
    """What no correction can change."""
    return part.since, part.before, part.caregiver


class Claims:
    def __init__(self, ledger: Ledger, registers: Registers, family: Family) -> None:
        self.ledger, self.registers, self.family = ledger, registers, family
        self.all: list[Claim] = []
        self.live: dict[date, list[Claim]] = collections.defaultdict(list)  # by month
        self.filed_months: set[date] = set()
        self.spent: collections.Counter[str] = collections.Counter()  # by budget
        self.own_money = 0  # on deposit
        self.lacking = 0  # own money that claims still need
        self.refused: set[str] = set()  # mandates whose end has been tried
        self.counts = collections.Counter(dict.fromkeys(COUNTED, 0))

    @property
    def filer(self) -> str:
        return self.registers.filer(self.family.holder)

    def happens(self, kind: str) -> bool:
        return bool(self.registers.world.all(facts.Incident, kind=kind,
                                             month=months_after(self.ledger.today, 0)))

    def budget_id(self, part: Part) -> str:
        return self.registers.grants[self.family.holder, part.budget].id

    # ---- the office's own record ----

    def amounts(self, claim: Claim, part: Part) -> tuple[int, int]:
        """What the budget and own money should pay if the claim were decided now."""
        grant = self.registers.grants[self.family.holder, part.budget]
        left = grant.cents - self.spent[grant.id] + claim.paid * (claim.budget == grant.id)
        paid = min(part.due, left)
        own = min(part.worth - paid, claim.own + self.own_money)
        return paid, own * self.family.top_up

    def record(self, claim: Claim, part: Part, budget: str, paid: int, own: int) -> None:
        self.spent[claim.budget] -= claim.paid
        self.spent[budget] += paid
        self.own_money += claim.own - own
        claim.part, claim.budget, claim.paid, claim.own = part, budget, paid, own
        claim.decided = self.ledger.today

    def rows(self, claim: Claim, table: str) -> dict[str, Row]:
        return self.ledger.rows(self.registers.officers()[1], CARE, table, claim.id)

    def row(self, claim: Claim) -> Row:
        return self.rows(claim, "claim")[claim.id]

    def as_allowed(self, claim: Claim) -> Part:
        rows = self.rows(claim, "line")
        return replace(claim.part, lines=tuple(replace(line, allowed=rows[str(line.day)]["minutes"])
                                               for line in claim.part.lines))

    # ---- filing ----

    def arguments(self, part: Part, no: int) -> Row:
        return {"agreement_id": agreement_id(self.family), "budget_id": self.budget_id(part),
                "no": no, "attempt": 1, "since": part.since, "before": part.before,
                "handed_over": self.ledger.today, "lines": written(part.lines)}

    def try_former_agents(self, arguments: Row) -> None:
        holder = self.family.holder
        current = {a.agent for a in self.registers.agents(holder)}
        for one in self.registers.attestations:
            if one.holder == holder and one.agent not in current and one.id not in self.refused:
                self.refused.add(one.id)
                refusal = self.ledger.attempt(one.agent, CARE, "submit", **arguments)
                self.ledger.expect("only a mandate in force counts", refusal[:3], "R17", one)

    def hand_over(self, part: Part) -> None:
        """A timesheet covers a whole month under one wording."""
        month = months_after(part.since, 0)
        month_end = months_after(month, 1)
        changes = self.registers.wordings[self.family.holder]
        if (part.since, part.before) == (month, month_end) and not self.live[month] and not any(
                month < day < month_end for day in changes):
            self.ledger.tell(part.caregiver, CARE, "hand_over", since=month,
                             agreement_id=agreement_id(self.family), lines=written(part.lines))

    def file(self, part: Part, is_new: bool, is_plain: bool) -> Claim:
        """is_new: the month is filed for the first time. is_plain: the monthly limit cuts it as in
        the model, which it does not with an exception, or with later days already paid."""
        today, no = self.ledger.today, len(self.all) + 1
        claim = Claim(f"{agreement_id(self.family)}/{no}/1", part, self.budget_id(part),
                      self.filer, today, today)
        self.try_former_agents(self.arguments(part, no))
        is_punctual = today < part.before + days(7 * CARER_WEEKS) and is_new
        self.all.append(claim)
        if is_punctual and self.happens("timesheet"):
            self.hand_over(part)
        self.ledger.tell(self.filer, CARE, "submit", **self.arguments(part, no))
        wanted = self.amounts(claim, part)
        if is_plain and is_punctual:
            self.record(claim, part, claim.budget, *wanted)
        else:
            self.decide_irregular(claim, part)
            if is_plain:
                self.ledger.expect("a late claim is paid after its review", (claim.paid, claim.own),
                                   wanted, claim)
        if self.happens("filed again") and claim.paid:
            refusal = self.ledger.attempt(self.filer, CARE, "submit",
                                          **self.arguments(part, no + 9000))
            self.ledger.expect("days are claimed once", refusal[:3], "R05", claim)
        return claim

    def decide_irregular(self, claim: Claim, part: Part) -> None:
        row = self.row(claim)
        if row["status"] == "rejected" and {"R03", "R04"} & self.rows(claim, "reason").keys():
            self.lodge_objection(claim, part)
        elif row["status"] == "held":
            self.review(claim, part)
        else:
            self.record(claim, part, claim.budget, cents_of(row["paid"]), cents_of(row["own"]))

    # ---- review ----

    def review(self, claim: Claim, part: Part) -> None:
        held = {day: row["minutes"] for day, row in self.rows(claim, "line").items()
                if row["state"] == "held"}
        first, second = self.registers.officers(without=self.row(claim)["by"])
        self.ledger.tell(first, CARE, "propose", id=claim.id, allow=[
            {"day": line.day, "minutes": min(line.allowed, held[str(line.day)])}
            for line in part.lines if str(line.day) in held])
        self.ledger.tell(second, CARE, "confirm", id=claim.id, pay=self.row(claim)["pay"],
                         proposal=self.ledger.proposal(second, claim.id))
        row = self.row(claim)
        self.record(claim, part, claim.budget, cents_of(row["paid"]), cents_of(row["own"]))

    def lodge_objection(self, claim: Claim, part: Part) -> None:
        self.ledger.tell(self.filer, CARE, "object", id=claim.id, ground="needed")
        claim.objected = True
        self.review(claim, part)

    def has_grounds_to_object(self, claim: Claim, part: Part) -> bool:
        """An objection can give more for the same days, but never less."""
        old = claim.part
        claimed = (sum(line.minutes * line.asked for line in old.lines) + 30) // 60
        objections = self.registers.world.all(facts.Objection, holder=self.family.holder,
                                              month=months_after(part.since, 0))
        return (self.ledger.today <= claim.decided + OBJECTION_TERM and not claim.objected
                and claim.paid < claimed and claim.budget == self.budget_id(part)
                and as_filed(old) == as_filed(part)
                and all(now.allowed >= then.allowed and now.rate >= then.rate
                        for then, now in zip(old.lines, part.lines))
                and (bool(objections) or self.amounts(claim, part)[0] > claim.paid))

    def flag(self, mandate: Attestation) -> None:
        for claim in self.all:
            if claim.filer == mandate.agent and claim.filed > mandate.until and (
                    self.row(claim).get("mandate") == mandate.id):
                self.ledger.tell(self.registers.officers()[0], CARE, "flag", id=claim.id)
                if mandate.revoked == "court" and claim.paid + claim.own > 0:
                    before = claim.paid, claim.own
                    self.review(claim, claim.part)
                    self.ledger.expect("a flagged claim that is right stays as it is",
                                       (claim.paid, claim.own), before, claim)

    # ---- corrections ----

    def correct(self, claim: Claim, part: Part, allow: bool) -> None:
        """allow: the officer gives the minutes herself, because the month's limit cannot."""
        first, second = self.registers.officers()[::-1 if claim.corrections % 2 else 1]
        paid, own = self.amounts(claim, part) if part.lines else (0, 0)
        budget = self.budget_id(part) if part.lines else claim.budget
        hours = [line.minutes for line in part.lines]
        if hours and hours != [line.minutes for line in claim.part.lines]:
            self.ledger.tell(self.filer, CARE, "report_mistake", id=claim.id, grounds="Other hours")
        claim.corrections += 1
        self.ledger.tell(first, CARE, "correct_claim", id=claim.id, no=claim.corrections,
                         lines=written(part.lines), grounds="As the papers show",
                         budget_id=budget if budget != claim.budget else None,
                         allow=[{"day": line.day, "minutes": line.allowed} for line in part.lines]
                         if allow else None)
        self.ledger.tell(second, CARE, "confirm_correction", id=claim.id, no=claim.corrections,
                         proposal=self.ledger.proposal(second, claim.id), after=euros(paid + own))
        self.record(claim, part, budget, paid, own)

    def is_outdated(self, claim: Claim, part: Part) -> bool:
        return (claim.part != part or claim.budget != self.budget_id(part)
                or (claim.paid, claim.own) != self.amounts(claim, part))

    def check_listed(self, claim: Claim, part: Part) -> None:
        """If more is due for the same hours, nobody but a recalculation tells the officers."""
        old, (paid, own) = claim.part, self.amounts(claim, part)
        hours = [[(line.day, line.minutes) for line in one.lines] for one in (old, part)]
        had_typo = any(then.asked != now.asked and not then.allowed
                       for then, now in zip(old.lines, part.lines))
        if (hours[0] != hours[1] or had_typo or claim.budget != self.budget_id(part)
                or paid + own <= claim.paid + claim.own):
            return
        if claim.objected and not claim.corrections and part.lines != old.lines:
            return  # the ledger does not know why officers have refused hours
        is_listed = self.ledger.is_listed(self.registers.officers()[0], claim.id)
        self.ledger.expect(DUE_IS_LISTED, is_listed, True,
                           f"{claim}, for which {euros(paid + own)} are due")
        empty, short, own_money, minutes, rate = COUNTED
        if part.lines == old.lines:
            self.counts[own_money if paid == claim.paid else short if claim.paid else empty] += 1
        elif any(now.allowed > then.allowed for then, now in zip(old.lines, part.lines)):
            self.counts[minutes] += 1
        else:
            self.counts[rate] += 1

    def assign(self, month: date, parts: list[Part]) -> dict[Part, Claim]:
        """Finds each part's claim. A claim for a wrong period or caregiver is corrected to nothing,
        and the others first give up the days that belong to another part."""
        free, assigned = list(self.live[month]), {}
        for same_budget in True, False:
            for part in parts:
                fitting = [claim for claim in free if part not in assigned
                           and frame(claim.part) == frame(part)
                           and (claim.part.budget == part.budget or not same_budget)]
                if fitting:
                    assigned[part] = fitting[0]
                    free.remove(fitting[0])
        for claim in free:
            if claim.paid + claim.own > 0:
                self.correct(claim, replace(claim.part, lines=()), allow=False)
            self.live[month].remove(claim)
        for part, claim in assigned.items():
            elsewhere = {line.day for other in parts if other != part for line in other.lines}
            if any(line.day in elsewhere for line in claim.part.lines):
                # Cut hours stay out: until the other part is filed, the limit would let them in.
                kept = tuple(replace(line, minutes=line.allowed) for line in claim.part.lines
                             if line in part.lines and line.allowed)
                self.correct(claim, replace(part, lines=kept), allow=True)
        return assigned

    def settle_month(self, month: date, parts: list[Part]) -> None:
        is_new = month not in self.filed_months
        excepted = self.registers.world.is_excepted(self.family, month)
        assigned = self.assign(month, parts)
        self.filed_months.update([month] if parts else [])
        for part in parts:
            claim = assigned.get(part)
            # The month's later claims have the hours that a new one lacks, until corrected.
            waits_for_hours = claim is None and self.family.limit and part != parts[-1]
            if claim is None:
                is_plain = not self.family.limit or is_new and not excepted
                claim = self.file(part, is_new, is_plain)
                self.live[month].append(claim)
                if not is_plain:
                    claim.part = self.as_allowed(claim)
            if not excepted and not waits_for_hours:  # an objection is won outside the ledger
                self.check_listed(claim, part)
            if len(parts) == 1 and self.has_grounds_to_object(claim, part):
                wanted = self.amounts(claim, part)
                self.lodge_objection(claim, part)
                self.ledger.expect("an objection pays the difference", (claim.paid, claim.own),
                                   wanted, claim)
            if self.is_outdated(claim, part):
                self.correct(claim, part, allow=excepted or bool(self.family.limit and parts[1:]))
            self.lacking += (part.worth - claim.paid - claim.own) * self.family.top_up
            if self.family.limit and part.due and not claim.paid + claim.own:
                break  # unpaid hours do not count towards the limit, so the later days wait

    def is_closed(self, claim: Claim, part: Part) -> bool:
        """It is right, paid in full, and too old for an objection."""
        return (claim.part == part and claim.budget == self.budget_id(part)
                and claim.paid == part.due
                and claim.own == (part.worth - part.due) * self.family.top_up
                and self.ledger.today > claim.decided + OBJECTION_TERM)

    def settle(self) -> None:
        """Repeats itself, because correcting a month can leave money for an earlier one."""
        wanted = self.registers.world.parts(self.family)
        months = sorted(month for month in {*wanted, *self.live}
                        if months_after(month, 1) <= self.ledger.today)
        while True:
            events, self.lacking = self.ledger.events, 0
            for month in months:
                parts, claims = wanted.get(month, []), self.live[month]
                if len(parts) != len(claims) or not all(map(self.is_closed, claims, parts)):
                    self.settle_month(month, parts)
                    self.live[month].sort(key=lambda claim: (claim.part.since, claim.part.budget))
            if events == self.ledger.events:
                return
