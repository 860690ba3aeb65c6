"""Plays years of random business on three copies of a contract, with holds that come and go.

One copy is swept each year, one gets `forget_` events, and one has no floor and forgets nothing.
- The first two have the same rows, and a counting pass predicts the deleting pass.
- A yearly run removes no row that names a held person.
- What they accept, the third accepts too, and each row that they retain is as it is there.
- The corrections of a person who was held from the start are never too late.
- In the end, no row names anybody.

A row names a person if a key or field is her name, or begins with it and a dot.
"""
import argparse
import random
import re
import tempfile
from collections import Counter
from collections.abc import Iterator
from datetime import date, datetime, timedelta
from pathlib import Path
from typing import Any

from contracts_moments import leaves
from contracts_play import ROOT, Line, Place, Run, number

Event = tuple[str, str, Line]  # whom it concerns, its name and its arguments

ALWAYS_HELD = {"hana": "contract", "hugo": "register"}
PEOPLE = [*ALWAYS_HELD, "ann", "bob", "cleo", "dirk"]
FIRST_YEAR, YEARS, ROUNDS_MAX, TIMERS_AT_ONCE = 2027, 6, 10, 64
TOO_OLD = "this lies before the retention floor"
PASS_TABLES = {"retention_sweep", "retention_count"}
NOTHING = (0, {"received": "0.00 EUR"})  # a sweep of entries that cancel writes no sum
FLOORS_AND_HOLDS = {"retention_floor", "former_floor", "legal_hold", "hold_count", "on_hold"}
# `contract run` has one contract, and cannot remove a row of another. So the register is its own.
REGISTER = """
on place_in_register(who: party) signed by anyone as signer dated retention_today() {
  clause 998 "Placed"
  require may_forget(signer)
  set on_hold[who] = { since: now }
}
on lift_in_register(who: party) signed by anyone as signer dated retention_today() {
  clause 999 "Lifted"
  require may_forget(signer)
  remove on_hold[who]
}
"""
HOLD_EVENTS = {"contract": ("place_hold", "lift_hold"),
               "register": ("place_in_register", "lift_in_register")}


def text_with_register(contract: str) -> str:
    """With periods of one year, and no longer for corrections."""
    text = (ROOT / "contracts" / f"{contract}.rules").read_text()
    text = re.sub(r"(?m)^ *//\+holds ", "", text)
    text = re.sub(r"(?m)^\s*uses (on_hold .*) from registry.holds$", r"table \1", text)
    text = re.sub(r"(term window_months: int\s*= )\d+", r"\g<1>12", text)
    return re.sub(r"(term keep_\w*years: int\s*= )\d+", r"\g<1>1", text) + REGISTER


def named_in(place: Place, row: Line) -> set[str]:
    return {value.split(".")[0] for value in leaves([list(place[1]), row])
            if isinstance(value, str)} & set(PEOPLE)


class Story:
    """A subclass says what happens in its contract."""
    contract: str
    kinds: list[str]  # in the order in which their floors rise
    deciders: list[str]  # the first also forgets and places holds
    corrections: set[str]  # events that a hold keeps open
    once: set[str]  # events that are sent again later
    summarized: set[str]  # tables and accounts that deletions change
    events_per_year: int

    def __init__(self, runs: list[Run], text: str, seed: int, counts: Counter[str]) -> None:
        self.swept, self.forgotten, self.whole = runs
        self.draw, self.counts = random.Random(seed), counts
        self.now = datetime(FIRST_YEAR, 1, 4, 10)
        self.floor = date.min
        self.held: dict[str, str] = {}
        self.history: list[Event] = []
        self.sweeps = re.findall(r'on sweep_(\w+)\(kind: "(\w+)"', text)
        self.arguments = {table: re.findall(r"(\w+):", arguments) for table, arguments
                          in re.findall(r"on forget_(\w+)\((.*?)\)\s+signed", text, re.S)}

    def signers(self, event: str, args: Line) -> list[str]:
        raise NotImplementedError

    def opening(self) -> Iterator[Event]:
        raise NotImplementedError

    def invent(self, who: str) -> Iterator[Event]:
        """Events that often fit what the swept copy has."""
        raise NotImplementedError

    def settle(self, who: str) -> Iterator[Event]:
        """Events after which she has no open case."""
        raise NotImplementedError

    def is_old(self, event: Event) -> bool:
        """Whether this correction is one of a case that is closed for those who are not held."""
        raise NotImplementedError

    def is_orphan(self, place: Place, row: Line) -> bool:
        """Whether it belongs to a case that was forgotten before the hold was placed."""
        return False

    def check_proofs(self) -> None:
        """After a run: the rows that prove a held person's case without naming her."""

    @property
    def today(self) -> date:
        return self.now.date()

    def ask(self, run: Run, event: str, args: Line, by: list[str] | None = None) -> Line:
        line = {"event": event, "by": by or self.deciders[:1], "now": f"{self.now:%FT%TZ}",
                "args": args}
        outcome: Line = run.send(line)[-1]["outcome"]
        assert outcome["end"] != "fault", f"{line}: {outcome}"
        return outcome

    def demand(self, run: Run, event: str, args: Line, by: list[str] | None = None) -> None:
        outcome = self.ask(run, event, args, by)
        assert outcome["end"] == "accepted", f"{event} {args}: {outcome}"

    def wait(self, time: timedelta) -> None:
        self.now += time
        for run in self.swept, self.forgotten, self.whole:
            while len(run.send({"tick": f"{self.now:%FT%TZ}"})) == TIMERS_AT_ONCE:
                pass

    def happen(self, event: Event) -> None:
        who, name, args = event
        by, is_old = self.signers(name, args), name in self.corrections and self.is_old(event)
        outcome, other = (self.ask(run, name, args, by) for run in (self.swept, self.forgotten))
        why = outcome.get("why")
        assert why == other.get("why"), f"{event}: {outcome} after sweeps, or else {other}"
        if outcome["end"] == "accepted":
            self.demand(self.whole, name, args, by)
            self.counts.update([name, f"old {name}"] if is_old else [name])
            self.history += [event] if name in self.once else []
            assert who in self.held or not is_old, f"{event} is accepted without a hold"
        elif why == TOO_OLD:
            assert not (who in ALWAYS_HELD and who in self.held and name in self.corrections), event
            self.counts["closed in spite of a late hold"] += is_old and who in self.held
        elif who in ALWAYS_HELD and who in self.held:
            assert why == self.ask(self.whole, name, args, by).get("why"), f"{event}: {why}"

    def on_statement(self, event: Event) -> Iterator[Event]:
        """A payment as a share of a line whose rest is set aside. Some are booked wrongly first."""
        who, name, args = event
        ref, amount = args["ref"], number(args["amount"]) * (-1 if name == "bank_paid" else 1)
        state = {"source": "camt", "has_balances": False,
                 **dict.fromkeys(["since", "first_day", "opened", "closed"], self.today),
                 **dict.fromkeys(["opening", "closing", "gap", "skipped_gap"], "0 EUR")}
        line = {"line": ref, "day": args["booked"], "amount": f"{amount + 1} EUR", "digest": ""}
        last = self.swept.books.rows.get(("bank_account", ("A",)), {}).get("revision", "")
        yield "", "bank_record", {"account_id": "A", "last_revision": last, "next_revision": ref,
                                  "account_state": state, "new_lines": [{**line, "mixed": True}],
                                  "struck_lines": []}
        yield "", "bank_set_aside", {"ref": f"{ref}#1", "of_line": ref, "amount": "1 EUR",
                                     "why": "unrelated"}
        if self.counts["bank_record"] % 4 == 0:
            order = {"batch": args["batch"]} if "batch" in args else {}
            yield who, name, {**args, "ref": f"{ref}#2", "of_line": ref}
            yield who, "bank_undo", {"ref": f"{ref}#3", "of": f"{ref}#2", "of_line": ref, **order}
        yield who, name, {**args, "of_line": ref}

    def change_hold(self, who: str, where: str) -> None:
        placed = self.held.pop(who, None)
        event = HOLD_EVENTS[placed][1] if placed else HOLD_EVENTS[where][0]
        self.held.update({} if placed else {who: where})
        self.wait(timedelta(minutes=1))
        for run in self.swept, self.forgotten:
            self.demand(run, event, {"who": who})

    def sweep(self, deletes: bool) -> dict[str, Line]:
        """One pass over each table; returns its counts."""
        for table, kind in self.sweeps:
            args = {"kind": kind, "before": self.floor, "deletes": deletes,
                    "governed_from": date.min, "restart": True}
            while args["restart"] or not self.swept.books.rows["retention_sweep", (table,)]["done"]:
                self.demand(self.swept, f"sweep_{table}", args)
                args["restart"] = False
        return {key[0]: row for key, row in self.swept.rows("retention_sweep").items()}

    def forget(self) -> int:
        return sum(self.ask(self.forgotten, f"forget_{table}", dict(zip(names, key)))["end"]
                   == "accepted" for table, names in self.arguments.items()
                   for key in sorted({key[:len(names)] for key in self.forgotten.rows(table)}))

    def run_year(self) -> None:
        self.wait(timedelta(minutes=1))
        self.floor = date(self.today.year - 1, 1, 1)
        kept = {place for place, row in self.swept.books.rows.items()
                if named_in(place, row) & set(self.held) and not self.is_orphan(place, row)}
        preview = self.sweep(deletes=False)
        for kind in self.kinds:
            for run in self.swept, self.forgotten:
                self.demand(run, "raise_floor", {"kind": kind, "before": self.floor}, self.deciders)
        passes = [self.sweep(deletes=True)]
        for table, done in passes[0].items():
            told, gone = preview[table], done["due"] + done["unfinished"]
            assert (told["open"], told["due"] + told["waiting"]) == (
                done["open"], gone + done["waiting"]) and told["due"] <= gone, (table, told, done)
            self.counts[f"sweep_{table}"] += gone
        while any(counts["due"] + counts["unfinished"] for counts in passes[-1].values()):
            assert len(passes) < ROUNDS_MAX, f"the sweeps do not end: {passes[-1]}"
            passes.append(self.sweep(deletes=True))
        assert any(self.forget() == 0 for _ in range(ROUNDS_MAX)), "forgetting does not end"
        assert kept <= self.swept.books.rows.keys(), f"held: {kept - self.swept.books.rows.keys()}"
        self.check_proofs()

    def compare(self) -> None:
        swept, forgotten, whole = (
            {place: value for part in (run.books.rows, run.books.balances)
             for place, value in part.items()
             if value not in NOTHING and place[0] not in PASS_TABLES}
            for run in (self.swept, self.forgotten, self.whole))
        for place in swept.keys() | forgotten.keys():
            assert swept.get(place) == forgotten.get(place), (
                f"{place}: {swept.get(place)} after sweeps, or else {forgotten.get(place)}")
        apart = self.summarized | FLOORS_AND_HOLDS
        for place in swept.keys() | self.whole.books.balances.keys():
            assert place[0] in apart or swept.get(place) == whole.get(place), (
                f"{place}: {swept.get(place)}, but {whole.get(place)} if nothing is forgotten")

    def live_year(self) -> None:
        for _ in range(self.events_per_year):
            self.wait(timedelta(self.draw.randint(0, 2 * 300 // self.events_per_year)))
            who, luck = self.draw.choice(PEOPLE), self.draw.random()
            if luck < 0.12 and who not in ALWAYS_HELD:
                for _ in range(self.draw.randint(1, 2)):  # a new hold may find old rows
                    self.change_hold(who, self.draw.choice([*HOLD_EVENTS]))
            elif luck < 0.24 and self.history:
                self.happen(self.draw.choice(self.history))
            for event in self.settle(who) if luck > 0.85 else self.invent(who):
                self.happen(event)

    def end_year(self) -> None:
        self.wait(datetime(self.now.year + 1, 1, 4, 10) - self.now)
        self.compare()
        self.run_year()
        self.compare()

    def play(self) -> None:
        for event in self.opening():
            self.happen(event)
        for who, where in ALWAYS_HELD.items():
            self.change_hold(who, where)
        for _ in range(YEARS):
            self.live_year()
            self.end_year()
        for who in list(self.held):
            self.change_hold(who, "")
        for _ in range(4):
            for event in (event for who in PEOPLE for event in self.part(who)):
                self.happen(event)
            self.end_year()
        left = [place for place, row in self.swept.books.rows.items() if named_in(place, row)]
        assert not left, f"after all periods: {left}"

    def part(self, who: str) -> Iterator[Event]:
        """Events after which she has left, and has no open case."""
        return self.settle(who)

    def hers(self, table: str, who: str) -> dict[tuple[Any, ...], Line]:
        return {key: row for key, row in self.swept.rows(table).items()
                if who in named_in((table, key), row)}


def main(story: type[Story], description: str | None) -> int:
    parser = argparse.ArgumentParser(description=description)
    parser.add_argument("concordat")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--count", type=int, default=2, help="stories")
    options = parser.parse_args()
    counts: Counter[str] = Counter()
    text = text_with_register(story.contract)
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder, f"{story.contract}.rules")
        path.write_text(text)
        for seed in range(options.seed, options.seed + options.count):
            print(f"seed {seed}", flush=True)
            with (Run(options.concordat, path) as swept, Run(options.concordat, path) as forgotten,
                  Run(options.concordat, path) as whole):
                story([swept, forgotten, whole], text, seed, counts).play()
    wanted = ["closed in spite of a late hold", *(f"old {name}" for name in story.corrections),
              *re.findall(r"on (sweep_\w+)", text)]
    missed = sorted(name for name in wanted if not counts[name])
    print(f"{story.contract}: {dict(sorted(counts.items()))}; never reached: {missed}")
    return 1 if missed else 0
