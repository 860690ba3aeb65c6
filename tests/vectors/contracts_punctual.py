#!/usr/bin/env python3
"""Property test: lateness depends on the bank's booking date, not on the day of the import.

For every delivered contract that collects money, random payers pay early, late, in parts or never,
and their payments are imported in any order, up to 200 days later. Whoever paid in full by the due
date must end without a fee or a standing reminder. Late payers must not escape theirs.
"""
import argparse
import re
import sys
from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass
from datetime import date, timedelta
from functools import partial
from pathlib import Path
from random import Random
from typing import Any

from contracts_play import ROOT, Books, Line, number, play

START = date(2026, 8, 3)
FEE, SMALLEST_TAX, SMALLEST_DEBT = 800, 500, 100  # cents


def after(day: date, days: int) -> date:
    return day + timedelta(days)


def months_after(day: date, months: int) -> date:
    year, month = divmod(day.month - 1 + months, 12)
    return day.replace(year=day.year + year, month=month + 1)


def eur(cents: int) -> str:
    return f"{cents // 100}.{cents % 100:02} EUR"


def event(name: str, by: str, day: date, hour: int = 10, **args: Any) -> Line:
    return {"event": name, "by": [by], "now": f"{day}T{hour}:00:00Z",
            "args": {k: str(v) if isinstance(v, date) else v for k, v in args.items()}}


def expect(found: Any, wanted: Any, what: str) -> None:
    if found != wanted:
        raise AssertionError(f"{what}: {found} instead of {wanted}")


@dataclass
class Payment:
    cents: int
    booked: date
    returned: bool = False


class Payer:
    """One random history of payments and their imports."""

    def __init__(self, name: str, random: Random) -> None:
        self.name, self.random = name, random
        self.habit = random.choice(["punctual", "punctual", "late", "erratic", "never"])
        self.payments: list[Payment] = []
        self.lines: list[Line] = []

    def delay(self) -> int:
        return self.random.choice([0, 1, 1, 7, 8, 9, 40, self.random.randint(0, 200)])

    def owes(self, cents: int, due: date) -> None:
        cut = self.random.choice([0, self.random.randrange(cents), min(cents, 99)])
        days = {"punctual": [-9, -1, 0, 0], "late": [1, 1, 7, 8, 37, 38, 39, 90],
                "erratic": [-9, 0, 0, 1, 20, 60], "never": []}[self.habit]
        for part in filter(None, (cut, cents - cut) if days else ()):
            copies = self.random.choice([0, 1, 1, 2]) if self.habit == "erratic" else 1
            self.payments += [Payment(part, after(due, self.random.choice(days)))
                              for _ in range(copies)]

    def imports(self, signer: str) -> None:
        for n, p in enumerate(self.payments):
            ref, day = f"{self.name}-{n}", after(p.booked, self.delay())
            self.lines.append(event("bank_received", signer, day, 12, ref=ref, who=self.name,
                                    amount=eur(p.cents), booked=p.booked))
            if p.returned:
                self.lines.append(event("bank_returned", signer, after(day, 3 + self.delay()),
                                        ref=f"{ref}-r", of=ref, booked=after(p.booked, 3)))

    def paid(self, by: date = date.max) -> int:
        return sum(p.cents for p in self.payments if p.booked <= by and not p.returned)


class Run:
    """The histories of all payers, played through one contract."""

    def __init__(self, concordat: str, text: Path, payers: list[Payer]) -> None:
        self.concordat, self.text, self.payers = concordat, text, payers
        self.books = Books()
        self.results: list[Line] = []

    def play(self, signer: str, *shared: Line) -> None:
        for payer in self.payers:
            payer.imports(signer)
        # One line fires at most 64 timers.
        ticks = [{"tick": f"{after(START, n // 2)}T00:00:00Z"} for n in range(2 * 750)]
        lines = sorted([*ticks, *shared, *(line for p in self.payers for line in p.lines)],
                       key=lambda line: line.get("now", line.get("tick", "")))
        for line, results in zip(lines, play(self.concordat, self.text, lines)):
            self.books.take(line, results)
            self.results += results
            for outcome in (result["outcome"] for result in results):
                if not outcome.get("why", "").endswith(" is overdue"):  # nobody to remind
                    expect(outcome["end"], "accepted", str(outcome))

    def cents(self, payer: Payer, *families: str) -> int:
        return int(100 * sum(value for (family, key), value in self.books.balances.items()
                             if family in families and key[:1] == (payer.name,)))

    def emitted(self, name: str, payer: Payer) -> list[date]:
        return [date.fromisoformat(r["outcome"]["now"][:10]) for r in self.results
                for e in r["effects"] if e[0] == "emit" and e[3] == name
                and payer.name in e[4].values()]


def assess(payer: Payer, cents: int) -> None:
    payer.lines.append(event("assess", "tax.office", START, id=payer.name, payer=payer.name,
                             kind="land", base_day=START, base=eur(cents)))


RATE = {"given": "rate", "key": ["land", str(START)], "row": {"part": "100 pct", "free": "0 EUR"}}
TAX_DUE = after(START, 45)


def tax(run: Run) -> None:
    plans = {}
    for p in run.payers:
        count = p.random.choice([1, 1, 2, 3, 12])
        part = p.random.choice([p.random.randint(3000, 50000)] * 3 + [5, 499, 500] * (count == 1))
        dues = [months_after(TAX_DUE, n) for n in range(count)]
        plans[p] = part, dues
        assess(p, part * count)
        if count > 1:
            p.lines.append(event("spread", p.name, START, id=p.name,
                                 parts=[{"no": n + 1} for n in range(count)]))
        for due in dues:
            p.owes(part, due)
    # More payments than the contract keeps booking dates for.
    saver = Payer("saver", run.payers[0].random)
    saver.habit, saver.payments = "punctual", [Payment(1000, TAX_DUE)] * 60
    run.payers.append(saver)
    plans[saver] = 60000, [TAX_DUE]
    assess(saver, 60000)
    run.play("bank.gateway", RATE)
    for p, (part, dues) in plans.items():
        charges = 0
        for n, due in enumerate(dues, 1):
            if min(part, n * part - p.paid(due)) >= SMALLEST_TAX:
                missing = min(part, n * part - p.paid(months_after(after(due, 7), 1)))
                charges += FEE + ((missing + 5) // 10 if missing >= SMALLEST_TAX else 0)
            if min(part, n * part - p.paid(after(due, 14))) >= SMALLEST_TAX:
                expect(any(due <= day < after(due, 14) for day in run.emitted("reminder", p)), True,
                       f"{p.name} is reminded of {due}")
        expect(p.paid() - part * len(dues) - run.cents(p, "owed", "excess"), charges,
               f"charges of {p.name} ({p.habit})")
        expect(run.cents(p, "owed") * run.cents(p, "excess"), 0, f"{p.name} has debt and credit")
        if p.habit == "punctual":
            expect((charges, run.books.rows["bill", (p.name,)]["status"]), (0, "paid"), p.name)
            for sent, undone in (("reminder", "reminder"), ("to_enforcement", "enforcement")):
                expect(len(run.emitted(f"{undone}_withdrawn", p)), len(run.emitted(sent, p)),
                       f"{undone} of {p.name} withdrawn")


def tax_returned(run: Run) -> None:
    """A payment of the due date is returned three days later: 14 more days are free."""
    repay_by = after(TAX_DUE, 3 + 14)
    for p in run.payers:
        assess(p, 30000)
        p.payments.append(Payment(30000, TAX_DUE, returned=True))
        p.owes(30000, repay_by)
    run.play("bank.gateway", RATE)
    for p in run.payers:
        charges = p.paid() - 30000 - run.cents(p, "owed", "excess")
        late = 30000 - p.paid(repay_by) >= SMALLEST_TAX
        expect(min(charges, FEE), FEE * late, f"fee of {p.name} ({p.habit})")
        if p.habit == "never":
            expect(charges, FEE + 3000, f"charges of {p.name}")


ENERGY_DUE = after(START, 14)
REMINDER_DAYS = [after(ENERGY_DUE, 1 + 21 * n) for n in range(8)]


def energy_reminders(run: Run, family: str, debts: dict[Payer, int]) -> None:
    for p, debt in debts.items():
        expect(run.cents(p, family), p.paid() - debt, f"balance of {p.name}")
        for day in REMINDER_DAYS:
            row = run.books.rows.get(("reminder", (p.name, str(day))))
            missing = debt - p.paid(after(day, -1))
            expect(row and 100 * number(row["overdue"]),
                   missing if missing >= SMALLEST_DEBT else None, f"reminder of {p.name} on {day}")


def random_debts(run: Run, due: date) -> dict[Payer, int]:
    debts = {p: p.random.choice([99, 100, 2500, p.random.randint(1, 90000)]) for p in run.payers}
    for p, debt in debts.items():
        p.owes(debt, due)
    return debts


def community(run: Run) -> None:
    office, period = "pmo.roquefort", "2026-07-01"
    debts = random_debts(run, ENERGY_DUE)
    for p, debt in debts.items():
        p.lines += [event("admit", office, START, owner=p.name, meter=p.name),
                    event("charge", office, START, who=p.name, period=period, text="Entry",
                          amount=f"{debt // 100}.{debt % 100:02} EUR", vat_rate="0 pct"),
                    event("close_part", office, START, 11, period=period, months=1, who=p.name)]
    run.play(office, *(event("remind", office, day, period=period) for day in REMINDER_DAYS))
    energy_reminders(run, "wallet", debts)


def recovery(run: Run) -> None:
    due = after(START, 42)
    debts = random_debts(run, due)
    for p, debt in debts.items():
        p.lines += [event("propose", "g1", START, ref=p.name, debtor=p.name, amount=eur(debt),
                          why="error"), event("decide", "g2", START, ref=p.name, yes=True)]
    run.play("betaalkantoor", *({"given": "officer", "key": [who], "row": {
        "of": "gemeente.dam", "until": "2030-01-01"}} for who in ("g1", "g2")))
    for p, debt in debts.items():
        expect(run.cents(p, "receivable", "payable"), p.paid() - debt, f"balance of {p.name}")
        expect(len(run.emitted("reminder", p)) - len(run.emitted("reminder_withdrawn", p)),
               int(debt - p.paid(due) >= SMALLEST_DEBT), f"reminders of {p.name}")


def no_due_date(signer: str, owed_on: str, admit: Line | None, run: Run) -> None:
    """The contract sets no due date: a debt costs nothing, and all that is paid is credited."""
    random_debts(run, ENERGY_DUE)
    for p in run.payers:
        p.lines.append({"given": owed_on, "key": [p.name], "amount": "-2000 EUR"})
        if admit:
            p.lines.append({**admit, "args": {**admit["args"], "who": p.name}})
        for payment in p.payments:
            payment.booked = after(payment.booked, 60)  # when all of these contracts are in force
    run.play(signer)
    for p in run.payers:
        expect(run.cents(p, *run.books.units), p.paid() - 200000, f"balance of {p.name}")


PROPERTIES: list[tuple[str, Callable[[Run], None]]] = [
    ("tax", tax), ("tax", tax_returned),
    ("care-recovery", recovery), ("community", community),
    ("care", partial(no_due_date, "betaalkantoor", "arrears", None)),
    ("trigger", partial(no_due_date, "gemeente.dam", "payable", None)),
    ("market", partial(no_due_date, "market.quartier", "debt",
                       event("admit", "market.quartier", START))),
    ("local", partial(no_due_date, "bank.cooperative", "payable",
                      event("admit", "association.board", after(START, 30), kind="private"))),
]


def uncovered(folder: Path) -> list[str]:
    """Contracts with money and no property. The benchmark's contract has no bills and no bank."""
    covered = {name for name, _ in PROPERTIES} | {"transfer"}
    return [path.stem for path in sorted(folder.glob("*.rules")) if path.stem not in covered
            and re.search(r"^on bank_received|^account [^/]*?: EUR\b", path.read_text(), re.M)]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("concordat")
    parser.add_argument("--seed", type=int, default=1, help="the first seed")
    parser.add_argument("--seeds", type=int, default=2, help="how many; each has 60 payers")
    parser.add_argument("--contracts", type=Path, default=ROOT / "contracts")
    options = parser.parse_args()
    failures = [f"{name} holds money: add it to PROPERTIES"
                for name in uncovered(options.contracts)]
    habits: Counter[str] = Counter()
    for seed in range(options.seed, options.seed + options.seeds):
        for name, check in PROPERTIES:
            payers = [Payer(f"p{n:02}", Random(f"{seed} {name} {n}")) for n in range(60)]
            habits.update(p.habit for p in payers)
            try:
                check(Run(options.concordat, options.contracts / f"{name}.rules", payers))
            except AssertionError as error:
                failures.append(f"{name}, seed {seed}: {error}")
    print(*failures, f"contracts_punctual: {habits.total()} payers, {habits['punctual']} punctual, "
          f"{len(failures)} failures", sep="\n")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
