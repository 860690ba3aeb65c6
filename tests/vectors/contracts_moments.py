"""Histories of a contract, and what else could have happened at each moment of them."""
import json
import re
import subprocess
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import date, datetime, timedelta
from decimal import Decimal
from pathlib import Path
from typing import Any

from contracts_play import Books, Line, Place, number

DATE = re.compile(r"\d{4}-\d\d-\d\d")
TIME = re.compile(r"\d{4}-\d\d-\d\dT.*Z")
AMOUNT = re.compile(r"-?\d+(\.\d+)? \S+")
LAST_YEAR = 9000  # later days stand for "never"

Posting = tuple[Place | None, Place | None, str]  # debit, credit, amount


def like(pattern: re.Pattern[str], value: Any) -> bool:
    return isinstance(value, str) and bool(pattern.fullmatch(value))


def leaves(value: Any) -> Iterator[Any]:
    if isinstance(value, (dict, list)):
        for item in value.values() if isinstance(value, dict) else value:
            yield from leaves(item)
    else:
        yield value


def mapped(value: Any, change: Callable[[Any], Any]) -> Any:
    if isinstance(value, dict):
        return {name: mapped(item, change) for name, item in value.items()}
    return [mapped(item, change) for item in value] if isinstance(value, list) else change(value)


def day_of(value: str) -> date:
    return date.fromisoformat(value[:10])


def days_in(args: Line) -> list[date]:
    return [day_of(v) for v in leaves(args) if like(DATE, v) or like(TIME, v)]


def moved(value: Any, days: int = 0, seconds: int = 0) -> Any:
    """A date or timestamp so much later; anything else as it is."""
    if not (like(DATE, value) or like(TIME, value)) or not 1 < day_of(value).year < LAST_YEAR:
        return value
    if like(DATE, value):
        return (day_of(value) + timedelta(days)).isoformat()
    return (datetime.fromisoformat(value[:19]) + timedelta(days, seconds)).isoformat() + value[19:]


def scaled(value: Any, factor: str) -> Any:
    """Every amount in it times the factor, with the decimals that it had."""
    def one(v: Any) -> Any:
        if not like(AMOUNT, v):
            return v
        return f"{(number(v) * Decimal(factor)).quantize(number(v)):f} {v.split()[1]}"
    return mapped(value, one)


def with_args(line: Line, **args: Any) -> Line:
    return {**line, "args": {**line["args"], **args}}


def later(line: Line, days: int = 0, seconds: int = 0) -> Line:
    """The same line at a later time; its arguments stay."""
    return {**line, **{k: moved(line[k], days, seconds) for k in ("now", "tick") if k in line}}


def accepted(result: Line) -> bool:
    return bool(result["outcome"]["end"] == "accepted")


def postings(result: Line) -> list[Posting]:
    found: list[Posting] = []
    for effect in result["effects"]:
        if effect[0] == "transfer":
            found.append(((effect[3], tuple(effect[4])), (effect[5], tuple(effect[6])), effect[7]))
        elif effect[0] in ("issue", "retire"):
            place = (effect[3], tuple(effect[4]))
            found.append((None, place, effect[5]) if effect[0] == "issue"
                         else (place, None, effect[5]))
    return found


def written(result: Line) -> dict[Place, Line | None]:
    """The rows that a result writes; None: removed."""
    return {(e[2], tuple(e[3])): e[4] if e[0] == "put" else None
            for e in result["effects"] if e[0] in ("put", "del")}


@dataclass
class Step:
    line: Line
    results: list[Line]  # of an event one, of a tick those of the timers


@dataclass
class Moment:
    """Before a step of a history. While it is the current one, the text is in its state."""
    history: list[Step]
    index: int
    books: Books

    @property
    def line(self) -> Line:
        return self.history[self.index].line

    @property
    def time(self) -> str:
        return str(self.line.get("now") or self.line["tick"])

    @property
    def result(self) -> Line:
        return self.history[self.index].results[0]


class Text:
    """A contract in contracts_probe, with histories: its own tests and the lines given."""

    def __init__(self, probe: str, path: Path, streams: list[list[Line]],
                 with_tests: bool = True) -> None:
        self.probe = probe
        self.source = path.read_text().splitlines()
        self.process = subprocess.Popen([probe, path], stdin=subprocess.PIPE,
                                        stdout=subprocess.PIPE, text=True)
        assert self.process.stdin and self.process.stdout
        self.input, self.output = self.process.stdin, self.process.stdout
        told = json.loads(self.output.readline())
        self.events: Line = told["events"]
        self.tables: Line = told["tables"]
        self.families: Line = told["families"]
        tests = told["tests"] if with_tests else []
        self.histories = [self.record(lines) for lines in tests + streams]

    def close(self) -> None:
        self.input.close()
        self.output.close()
        if self.process.wait() != 0:
            raise RuntimeError("contracts_probe failed")

    def says(self, declared: Line, words: str) -> bool:
        """Whether a comment on the declaration, or directly above it, begins with the words."""
        first = last = declared["line"] - 1
        while self.source[first - 1].startswith("//"):
            first -= 1
        return any(re.search(rf"// {words}: \w", line) for line in self.source[first:last + 1])

    def send(self, line: Line) -> list[Line]:
        print(json.dumps(line), file=self.input, flush=True)
        results = []
        while (answer := self.output.readline()) != "\n":
            results.append(json.loads(answer[:answer.rindex(',"trace":')] + "}"))
        return results

    def tick(self, now: str) -> list[Line]:
        results: list[Line] = []
        while fired := self.send({"tick": now}):
            results += fired
        return results

    def do(self, line: Line) -> list[Line]:
        return self.tick(line["tick"]) if "tick" in line else self.send(line)

    @contextmanager
    def trial(self, empty: bool = False) -> Iterator[None]:
        print("[" if empty else "(", file=self.input)
        try:
            yield
        finally:
            print(")", file=self.input)

    def what_if(self, *lines: Line) -> Line:
        """The result of the last of these events; the state stays."""
        with self.trial():
            return [self.send(line) for line in lines][-1][-1]

    def record(self, lines: list[Line]) -> list[Step]:
        """What came to pass: timers get ticks of their own, and refused events are left out."""
        history = []
        with self.trial(empty=True):
            for line in lines:
                if "given" in line:
                    history.append(Step(line, self.send(line)))
                    continue
                now = line.get("now") or line["tick"]
                if fired := self.tick(now):
                    history.append(Step({"tick": now}, fired))
                if "event" in line:
                    event = {"args": {}, **{k: line[k] for k in ("event", "by", "now", "args")
                                            if k in line}}
                    if accepted((results := self.send(event))[0]):
                        history.append(Step(event, results))
        return history

    def moments(self) -> Iterator[Moment]:
        for history in self.histories:
            books = Books()
            with self.trial(empty=True):
                for index, step in enumerate(history):
                    if "given" not in step.line:
                        yield Moment(history, index, books)
                    self.do(step.line)
                    books.take(step.line, step.results)
