"""What the ledger answers, in Python's own types."""
from __future__ import annotations

import json
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

from .receipts import KINDS, read_record
from .values import Amount, Time, told_amount
from .wire import Message

ENDS = {1: "accepted", 2: "rejected", 3: "fault"}


@dataclass(frozen=True)
class Outcome:
    """How one event ended: "accepted", "rejected" (by `clause`), or in a "fault" (of `kind`)."""

    position: int
    end: str
    clause: str
    text: str
    kind: str
    line: int
    contract: str
    action: str
    contract_version: int

    @property
    def accepted(self) -> bool:
        return self.end == "accepted"


@dataclass(frozen=True)
class Done:
    """A request that is recorded. `duplicate`: it had been before this attempt."""

    height: int
    time: Time
    duplicate: bool
    outcomes: tuple[Outcome, ...]
    request_hash: bytes
    receipt: str | None = field(repr=False)

    @property
    def accepted(self) -> bool:
        return all(outcome.accepted for outcome in self.outcomes)

    @property
    def position(self) -> int:
        """Of the first event; the others follow it."""
        return self.outcomes[0].position


@dataclass(frozen=True)
class ListedAccount:
    """`keys` are by the contract's own names."""

    keys: dict[str, Any]
    balance: Amount


@dataclass(frozen=True)
class Posting:
    """A line of a statement. `counter` is the account on the other side: "wallet[c01]"."""

    number: int
    position: int
    ordinal: int
    time: Time
    amount: Amount
    balance: Amount
    counter: str
    clause: str


@dataclass(frozen=True)
class Entry:
    """A record in a watch. `outcome` and `effects` are the JSON of
    docs/reference/language/cost-and-results.md, 13."""

    position: int
    height: int
    time: Time
    kind: str
    contract: str
    contract_version: int
    action: str
    end: str
    request_hash: bytes
    event_index: int
    outcome: dict[str, Any]
    effects: list[Any]
    digest: bytes
    record: bytes = field(repr=False)
    sifted: bool = False  # it has only the effects that the caller may read
    # Of the request; empty for a timer, after an erasure, or as far as they are hidden.
    party: str = ""
    request_id: bytes = b""
    args: dict[str, Any] = field(default_factory=dict)
    request_sifted: bool = False  # the caller may not read the whole request
    erased: bool = False
    # docs/reference/clients.md
    named_effects: list[dict[str, Any]] | None = field(default=None, repr=False)

    @property
    def accepted(self) -> bool:
        return self.end == "accepted"


@dataclass(frozen=True)
class Explanation:
    """A decision with its reasons; `sifted`: what the caller may not read is left out."""

    outcome: Outcome
    height: int
    time: Time
    effects: list[Any]
    trace: list[Any]
    words: str
    sifted: bool = False


@dataclass(frozen=True)
class Simulation:
    """What would become of a request in the next block; `timers` would fire around it."""

    accepted: bool
    time: Time
    events: tuple[Explanation, ...]
    timers: tuple[Explanation, ...]


def outcome_of(m: Message) -> Outcome:
    return Outcome(m.position, ENDS.get(m.end, "unknown"), m.clause, m.text, m.kind, m.line,
                   m.contract, m.action, m.contract_version)


def done_of(m: Message) -> Done:
    return Done(m.height, Time.from_ns(m.time_ns), m.duplicate, tuple(map(outcome_of, m.outcomes)),
                m.request_hash, m.receipt or None)


def posting_of(m: Message) -> Posting:
    return Posting(m.number, m.position, m.ordinal, Time.from_ns(m.time_ns), told_amount(m.amount),
                   told_amount(m.balance), m.counter_place or m.counter, m.clause)


def entry_of(m: Message,
             name: Callable[[Message, list[Any]], list[dict[str, Any]] | None]) -> Entry:
    effects = json.loads(m.effects or "[]")
    return Entry(m.position, m.height, Time.from_ns(m.time_ns), KINDS.get(m.kind, "unknown"),
                 m.contract, m.contract_version, m.action, ENDS.get(m.end, "unknown"),
                 m.request_hash, m.event_index, json.loads(m.outcome or "{}"),
                 effects, read_record(m.record, 0).digest, m.record, m.sifted, m.party,
                 m.request_id, json.loads(m.args or "{}"), m.request_sifted, m.erased,
                 name(m, effects))


def explanation_of(m: Message, height: int, time_ns: int) -> Explanation:
    return Explanation(outcome_of(m.outcome), height, Time.from_ns(time_ns),
                       json.loads(m.effects or "[]"), json.loads(m.trace or "[]"), m.words,
                       m.sifted)


def simulation_of(m: Message) -> Simulation:
    def those(timer: bool) -> tuple[Explanation, ...]:
        return tuple(explanation_of(e, m.at.height + 1, m.now_ns)
                     for e in m.events if e.timer == timer)
    return Simulation(m.accepted, Time.from_ns(m.now_ns), those(False), those(True))
