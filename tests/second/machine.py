"""What a text declares, the state, and one event at work on it
(docs/reference/language/, 6, 7, 13.3)."""

import itertools
import operator
from collections import defaultdict
from collections.abc import Callable, Iterable
from dataclasses import dataclass, field
from typing import Any, NamedTuple

import civil
from canonical import Measures, encode
from faults import Fault, Rejection, checked
from typesystem import NOTHING, Field, Type

Key = tuple[Any, ...]
Row = dict[str, Any]


@dataclass(frozen=True)
class Cost:
    """The four bounds of 12.2, and how many names the code binds."""

    steps: int = 0
    effects: int = 0
    bytes: int = 0
    arena: int = 0
    names: int = 0  # as written: all branches count, and a loop once

    @property
    def bounds(self) -> dict[str, int]:
        return {name: value for name, value in vars(self).items() if name != "names"}

    def __add__(self, other: "Cost") -> "Cost":
        return Cost(*map(operator.add, vars(self).values(), vars(other).values()))

    def __or__(self, other: "Cost") -> "Cost":
        larger = {name: max(bound, other.bounds[name]) for name, bound in self.bounds.items()}
        return Cost(**larger, names=self.names + other.names)

    def __mul__(self, times: int) -> "Cost":
        multiple = {name: bound * times for name, bound in self.bounds.items()}
        return Cost(**multiple, names=self.names)


class Code(NamedTuple):
    """A compiled expression or statement."""

    run: Callable[["Machine"], Any]
    cost: Cost
    type: Type = NOTHING
    literal: Any = None


def total(codes: Iterable[Code]) -> Cost:
    return sum((code.cost for code in codes), Cost())


@dataclass(eq=False)
class Table:
    name: str
    keys: tuple[Field, ...]
    fields: Type
    most: int
    read_whole: bool = False

    @property
    def row(self) -> Type:
        return Type("record", fields=self.keys + self.fields.fields)

    def zeros(self) -> Row:
        required = (f for f in self.fields.fields if not f.optional)
        return {f.name: False if f.type.kind == "bool" else 0 for f in required}

    def with_keys(self, key: Key, row: Row) -> Row:
        return {f.name: part for f, part in zip(self.keys, key)} | row


@dataclass
class Term:
    type: Type
    values: dict[int, Any]
    changes: Table | None  # of a parameter


@dataclass(eq=False)
class Family:
    name: str
    keys: tuple[Field, ...]
    type: Type
    overdraft: int | Term | None


Account = tuple[Family, Key | None]  # without a key: the issuance account


class Definition(NamedTuple):
    arguments: tuple[Field, ...]
    body: Code


@dataclass
class Event:
    name: str
    arguments: Type
    signers: list[str]
    anyone: str | None
    by_clock: bool
    dated: Code | None = None
    body: Code = Code(lambda m: None, Cost())

    @property
    def cost(self) -> Cost:
        own = Cost(bytes=4, names=len(self.arguments.fields))
        return own + self.body.cost + (self.dated.cost if self.dated else Cost())


@dataclass
class Header:
    measures: Measures = field(default_factory=Measures)
    parties: dict[str, str] = field(default_factory=lambda: {"clock": "ledger.clock"})
    records: dict[str, Type] = field(default_factory=dict)
    terms: dict[str, Term] = field(default_factory=dict)
    definitions: dict[str, Definition] = field(default_factory=dict)
    tables: dict[str, Table] = field(default_factory=dict)
    families: dict[str, Family] = field(default_factory=dict)
    events: dict[str, Event] = field(default_factory=dict)


class Timer(NamedTuple):
    time: int
    number: int  # rises with the log index and the ordinal
    event: Event
    given: Row  # the arguments in their JSON form
    legal: int
    effect: list[Any]


class State:
    def __init__(self) -> None:
        self.rows: dict[Table, dict[Key, Row]] = defaultdict(dict)
        self.balances: dict[Account, int] = defaultdict(int)
        self.timers: list[Timer] = []
        self.numbers = itertools.count()


class Machine:
    """Writes into the state at once, and remembers how to take it back."""

    def __init__(self, header: Header, state: State, now: int = 0):
        self.header, self.state, self.now = header, state, now
        self.show = header.measures.show
        self.legal = 0
        self.names: Row = {}
        self.spent = 0
        self.clause, self.line = "0", 0
        self.sides: tuple[Any, Type, Any, Type] | None = None  # of the last comparison
        self.tallies: dict[tuple[str, Key], int] = defaultdict(int)
        self.effects: list[list[Any]] = []
        self.trace: list[list[Any]] = []
        self.timers: list[Timer] = []
        self.old_rows: dict[tuple[Table, Key], Row | None] = {}
        self.lines: dict[tuple[Table, Key], int] = {}
        self.old_balances: dict[Account, int] = {}

    def note(self, *entry: Any) -> None:
        self.trace.append([self.clause, self.line, *entry])

    def effect(self, kind: str, *rest: Any) -> None:
        self.effects.append([kind, self.clause, self.line, *rest])

    def show_key(self, key: Key, keys: tuple[Field, ...]) -> list[Any]:
        return [self.show(part, f.type) for part, f in zip(key, keys)]

    def within(self, names: Row, code: Code) -> Any:
        outer, self.names = self.names, names
        value = code.run(self)
        self.names = outer
        return value

    def read(self, table: Table, key: Key) -> Row | None:
        return self.state.rows[table].get(key, None if table.keys else table.zeros())

    def keys_under(self, table: Table, prefix: Key) -> list[Key]:
        return sorted(key for key in self.state.rows[table] if key[: len(prefix)] == prefix)

    def make_room(self, table: Table, key: Key) -> None:
        if table.most and key not in self.state.rows[table]:
            if len(self.keys_under(table, () if table.read_whole else key[:1])) >= table.most:
                raise self.full(table.name, table.most)

    def full(self, name: str, most: int) -> Rejection:
        return Rejection("0.5", f"{name} is full (at most {most} rows)", self.line)

    def store(self, table: Table, key: Key, row: Row | None) -> None:
        if row is None:
            self.state.rows[table].pop(key, None)
        else:
            self.state.rows[table][key] = row

    def write(self, table: Table, key: Key, row: Row | None) -> None:
        old = self.read(table, key)
        if row is None and old is None:
            return
        self.old_rows.setdefault((table, key), old)
        self.lines[table, key] = self.line
        self.store(table, key, row)

    def post(self, debit: Account, credit: Account, amount: int) -> None:
        for account, change in ((debit, -amount), (credit, amount)):
            balance = self.state.balances[account]
            self.old_balances.setdefault(account, balance)
            self.state.balances[account] = checked(balance + change)

    def term_on(self, term: Term, day: int) -> Any:
        values = term.values
        if term.changes:
            rows = self.state.rows[term.changes]
            values = values | {key[0]: row["value"] for key, row in rows.items()}
        since = max((d for d in values if d <= day), default=None)
        if since is None:
            raise Fault("term")
        return values[since]

    def schedule(self, event: Event, arguments: Row, time: int) -> None:
        if time < self.now + 60 * civil.SECOND:
            raise Fault("range")
        if len(self.state.timers) + len(self.timers) >= 10000:
            raise self.full("timers", 10000)
        legal = self.legal
        if event.dated:
            now, self.now = self.now, time
            legal = self.within(dict(arguments), event.dated)
            self.now = now
        self.header.measures.check_counts(arguments, event.arguments)
        shown = self.show(arguments, event.arguments)
        self.effect("schedule", event.name, shown, civil.time_text(time), civil.date_text(legal))
        number = next(self.state.numbers)
        self.timers.append(Timer(time, number, event, shown, legal, self.effects[-1]))

    def check_limits(self) -> None:
        for family in self.header.families.values():
            for key in sorted(k for f, k in self.old_balances if f is family and k is not None):
                final, limit = self.state.balances[family, key], family.overdraft
                if limit is None or final >= self.old_balances[family, key]:
                    continue
                if final < -(self.term_on(limit, self.legal) if isinstance(limit, Term) else limit):
                    parts = map(encode, self.show_key(key, family.keys))
                    words = (part[1:-1] if part[0] == '"' else part for part in parts)
                    account = family.name + (f"[{', '.join(words)}]" if key else "")
                    stand = self.show(final, family.type)
                    raise Rejection("0.4", f"{account} would stand at {stand}")

    def commit(self) -> None:
        self.state.timers += self.timers
        for table in self.header.tables.values():
            for key in sorted(k for t, k in self.old_rows if t is table):
                row = self.read(table, key)
                if row == self.old_rows[table, key]:
                    continue
                where = [self.lines[table, key], table.name, self.show_key(key, table.keys)]
                if row is None:
                    self.effects.append(["del", *where])
                else:
                    self.effects.append(["put", *where, self.show(row, table.fields)])

    def undo(self) -> None:
        self.effects = []
        self.state.balances.update(self.old_balances)
        for (table, key), row in self.old_rows.items():
            self.store(table, key, row)
