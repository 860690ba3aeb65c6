"""Decides events and fires timers
(docs/reference/language/, 8, 10), and plays a file of them (18)."""

import hashlib
import json
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

import civil
from canonical import encode
from contract import Contract
from faults import Fault, Rejection
from machine import Event, Key, Machine, Row, State, Timer
from typesystem import Field
from validation import validate

TIMERS_AT_ONCE = 64


class Result(NamedTuple):
    outcome: dict[str, Any]
    effects: list[list[Any]]
    trace: list[list[Any]]


def sha256(text: str) -> bytes:
    return hashlib.sha256(text.encode()).digest()


def check_signers(event: Event, by: list[str]) -> Row:
    if event.by_clock:
        raise Rejection("0.2", "only a timer may do this")
    if event.anyone and len(by) != 1:
        raise Rejection("0.2", "one signer expected")
    for signer in event.signers:
        if signer not in by:
            raise Rejection("0.2", f"not signed by {signer}")
    return {event.anyone: by[0]} if event.anyone else {}


class Host:
    def __init__(self, contract: Contract, effective: int):
        self.contract, self.header, self.effective = contract, contract.header, effective
        self.state = State()

    def decide(self, name: str, now: int, admit: Callable[[], Row], legal: int | None) -> Result:
        """`admit` makes the checks before 0.3, and gives the values of the event's names."""
        m = Machine(self.header, self.state, now)
        outcome = {"event": name, "version": self.contract.version, "now": civil.time_text(now)}
        outcome |= {"legal": None, "end": "accepted"}
        try:
            m.names = admit()
            event = self.header.events[name]
            try:
                m.legal = event.dated.run(m) if event.dated else legal or 0
            except Fault as fault:
                raise Rejection("0.3", f"the legal date cannot be found ({fault.kind})") from None
            outcome["legal"] = civil.date_text(m.legal)
            if legal not in (None, m.legal):
                raise Rejection("0.3", f"the legal date is {outcome['legal']}")
            if m.legal < self.effective:
                day = civil.date_text(self.effective)
                raise Rejection("0.3", f"version {self.contract.version} takes effect on {day}")
            event.body.run(m)
            m.check_limits()
            m.commit()
        except Rejection as end:
            m.undo()
            outcome |= {"end": "rejected", "clause": end.clause, "line": end.line, "why": end.why}
        except Fault as end:
            m.undo()
            outcome |= {"end": "fault", "kind": end.kind, "clause": m.clause, "line": m.line}
        return Result(outcome | {"spent": m.spent}, m.effects, m.trace)

    def accept(self, event: Event, given: Row) -> Row:
        names: Row = validate(given, event.arguments, "args", self.header.measures)
        return names

    def due(self, now: int) -> Timer | None:
        return min((timer for timer in self.state.timers if timer.time <= now), default=None)

    def fire(self, timer: Timer) -> Result:
        self.state.timers = [other for other in self.state.timers if other is not timer]
        time, _, event, given, legal, _ = timer
        return self.decide(event.name, time, lambda: self.accept(event, given), legal)


class Run(Host):
    def __init__(self, contract: Contract):
        super().__init__(contract, contract.effective)
        self.count, self.digest = 0, bytes(32)
        self.refused: dict[int, Timer] = {}

    def record(self, result: Result, event_hash: bytes) -> dict[str, Any]:
        parts = b"".join(sha256(encode(part)) for part in result)
        chained = b"rules 1\n" + self.digest + event_hash + self.contract.text_hash + parts
        self.count, self.digest = self.count + 1, hashlib.sha256(chained).digest()
        return {"n": self.count, **result._asdict(), "digest": self.digest.hex()}

    def key(self, given: list[Any], keys: tuple[Field, ...]) -> Key:
        return tuple(validate(v, f.type, "key", self.header.measures) for v, f in zip(given, keys))

    def give(self, line: dict[str, Any]) -> None:
        measures = self.header.measures
        if "row" in line:
            table = self.header.tables[line["given"]]
            key = self.key(line.get("key", []), table.keys)
            self.state.rows[table][key] = validate(line["row"], table.fields, "row", measures)
        else:
            family = self.header.families[line["given"]]
            amount = validate(line["amount"], family.type, "amount", measures)
            account = family, self.key(line.get("key", []), family.keys)
            Machine(self.header, self.state).post((family, None), account, amount)

    def admit(self, line: dict[str, Any], now: int) -> Row:
        if self.due(now):
            raise Rejection("0.6", "timers are due first")
        event = self.header.events.get(line["event"])
        if not event:
            raise Rejection("0.1", f"event: '{line['event']}' is not declared")
        return self.accept(event, line.get("args", {})) | check_signers(event, line.get("by", []))

    def play(self, text: str) -> Iterator[dict[str, Any]]:
        """The results of one well-formed line."""
        line = json.loads(text)
        if "given" in line:
            self.give(line)
            return
        if "retry" in line:
            self.state.timers.append(self.refused.pop(line["retry"]))
            now = self.state.timers[-1].time
        else:
            now = civil.parse_time(line["now" if "event" in line else "tick"])
        for _ in range(TIMERS_AT_ONCE):
            if timer := self.due(now):
                result = self.fire(timer)
                if result.outcome["end"] != "accepted":
                    self.refused[self.count + 1] = timer
                yield self.record(result, sha256(encode(timer.effect)))
        if "event" in line:
            legal = civil.parse_date(line["legal"]) if "legal" in line else None
            result = self.decide(line["event"], now, lambda: self.admit(line, now), legal)
            yield self.record(result, sha256(text))
