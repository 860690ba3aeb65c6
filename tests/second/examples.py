"""The tests in a text (docs/reference/language/, 14)."""

import re
from decimal import Decimal
from typing import Any

import civil
from contract import Contract
from expressions import Scope
from faults import Fault
from grammar import Node, Place
from host import Host, Result, check_signers
from machine import Machine, Row


class Failure(Exception):
    """A test of the text does not hold."""


def expect(result: Result, clause: str | None) -> None:
    outcome = result.outcome
    if outcome["end"] != ("rejected" if clause else "accepted"):
        raise Failure(outcome)
    if clause and not f"{outcome['clause']}.".startswith(clause + "."):
        raise Failure(outcome)


def by_value(shown: dict[str, Any]) -> dict[str, Any]:
    """Makes the amounts `30 EUR` and `30.00 EUR` equal."""
    amounts = {name: re.fullmatch(r"(-?[\d.]+) (\S+)", str(value)) for name, value in shown.items()}
    return shown | {name: (Decimal(found[1]), found[2]) for name, found in amounts.items() if found}


class Example(Host):
    """Runs one test, and keeps its steps as `lines` of an events file."""

    def __init__(self, contract: Contract, test: Node):
        self.title, first_day, self.steps = test.parts
        super().__init__(contract, contract.effective if first_day is None else first_day)
        self.scope = Scope(self.header, first_day=self.effective)
        self.now = self.effective * civil.DAY + 12 * civil.HOUR
        self.lines: list[dict[str, Any]] = []
        self.results: list[Result] = []  # of the last `when` or `wait`

    def machine(self) -> Machine:
        return Machine(self.header, self.state, self.now)

    def given(self, place: Place, node: Node) -> None:
        m = self.machine()
        key = self.scope.key(place.keys, ()).run(m)
        if table := self.header.tables.get(place.name):
            row = self.state.rows[table][key] = self.scope.into(node, table.fields).run(m)
            line = {"key": m.show_key(key, table.keys), "row": m.show(row, table.fields)}
        else:
            family = self.header.families[place.name]
            amount = self.scope.into(node, family.type).run(m)
            m.post((family, None), (family, key), amount)
            line = {"key": m.show_key(key, family.keys), "amount": m.show(amount, family.type)}
        self.lines.append({"given": place.name, **line})

    def emitted(self, name: str, fields: Node | None) -> bool:
        """Without fields: whether nothing of that name was emitted."""
        found = [by_value(effect[4]) for result in self.results for effect in result.effects
                 if effect[0] == "emit" and effect[3] == name]
        if fields is None:
            return not found
        record, m = self.scope.compile(fields), self.machine()
        return by_value(m.show(record.run(m), record.type)) in found

    def then(self, node: Node) -> None:
        if not (self.emitted(*node.parts) if node.kind == "emitted"
                else self.scope.compile(node).run(self.machine())):
            raise Failure("does not hold")

    def wait(self, node: Node) -> None:
        self.now = self.scope.compile(node).run(self.machine())
        self.lines.append({"tick": civil.time_text(self.now)})
        self.fire_due()

    def fire_due(self) -> None:
        self.results = []
        while timer := self.due(self.now):
            self.results.append(self.fire(timer))
            expect(self.results[-1], None)

    def when(
        self, name: str, given: list[list[Any]], by: list[str], at: Node | None, clause: str | None
    ) -> None:
        event = self.header.events[name]
        if at:
            self.now = self.scope.compile(at).run(self.machine())
            self.fire_due()
        names = self.scope.arguments(given, event.arguments).run(self.machine())
        shown = self.header.measures.show(names, event.arguments)
        now = civil.time_text(self.now)
        self.lines.append({"event": name, "by": by, "now": now, "args": shown})

        def admit() -> Row:
            return self.accept(event, shown) | check_signers(event, by)

        self.results = [self.decide(name, self.now, admit, None)]
        expect(self.results[0], clause)

    def run(self) -> dict[str, Any]:
        """The line of `contract test`."""
        for step in self.steps:
            try:
                getattr(self, step.kind)(*step.parts)
            except (Failure, Fault) as failure:
                raise Failure(f"line {step.line}: {failure}") from None
        return {"test": self.title, "checks": sum(step.kind == "then" for step in self.steps)}
