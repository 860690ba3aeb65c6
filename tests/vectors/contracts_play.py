"""Plays lines of `concordat contract run` through the command, and keeps the resulting books."""
import json
import re
import subprocess
from dataclasses import dataclass, field
from decimal import Decimal
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
RELEASED = "144274c"

Line = dict[str, Any]
Place = tuple[str, tuple[Any, ...]]  # a family or table, and its keys

# No contract declares this event and no timer is due at its time, so it changes nothing. Its result
# tells where the results of one line end.
MARK = {"event": "-", "now": "0001-01-01T00:00:00Z"}


class Unplayable(Exception):
    """The text does not compile, or a line is malformed."""


def released_text(name: str, release: str = "0.1") -> Path:
    return ROOT / "contracts" / "released" / release / f"{name}.rules"


def read_lines(path: Path) -> list[tuple[int, Line]]:
    """The objects of a file with their line numbers, without blank lines and // comments."""
    lines = []
    for number, text in enumerate(path.read_text().splitlines(), 1):
        if text.strip() and not text.lstrip().startswith("//"):
            try:
                lines.append((number, json.loads(text)))
            except ValueError as error:
                raise Unplayable(f"line {number}: {error}") from error
    return lines


def play(concordat: str, text: Path, lines: list[Line]) -> list[list[Line]]:
    """For each line its results: the timers that fired before it, then that of its event."""
    stream = "".join(f"{json.dumps(line)}\n{json.dumps(MARK)}\n" for line in lines)
    done = subprocess.run([concordat, "contract", "run", text, "-"], input=stream,
                          capture_output=True, text=True, check=False)
    results: list[list[Line]] = [[]]
    for printed in done.stdout.splitlines():
        result = json.loads(printed)
        if result["outcome"]["event"] == MARK["event"]:
            results.append([])
        else:
            results[-1].append(result)
    if done.returncode != 0:
        at = json.dumps(lines[len(results) - 1])[:200] if lines else ""
        raise Unplayable(f"{done.stderr.strip()} (at {at})")
    return results[:-1]


def used_tables(text: Path) -> list[tuple[str, str, list[str]]]:
    """What a text reads of others: the owner's name on the ledger, the table, its fields."""
    code = re.sub(r"//.*", "", text.read_text())
    found = re.findall(r"^uses\s+(\w+)[^{]*\{([^}]*)\}\s*from\s+([\w.]+)", code, re.M)
    return [(owner, table, re.findall(r"(\w+)\??\s*:", fields)) for table, fields, owner in found]


def ledger_name(text: Path) -> str:
    return str(re.findall(r"^contract\s+([\w.]+)", text.read_text(), re.M)[0])


def number(amount: str) -> Decimal:
    return Decimal(amount.split()[0])


@dataclass
class Books:
    """Balances, rows and emitted events of one contract."""
    balances: dict[Place, Decimal] = field(default_factory=dict)
    units: dict[str, str] = field(default_factory=dict)
    rows: dict[Place, Line] = field(default_factory=dict)
    emitted: list[tuple[str, Line]] = field(default_factory=list)

    def post(self, family: str, key: list[Any], amount: str, sign: int) -> None:
        unit = amount.split()[1]
        if self.units.setdefault(family, unit) != unit:
            raise Unplayable(f"{family}: write {amount} in the unit of the account")
        place = (family, tuple(key))
        self.balances[place] = self.balances.get(place, Decimal(0)) + sign * number(amount)

    def take_effect(self, effect: list[Any]) -> None:
        match effect:
            case ["transfer", _, _, debited, debit_key, credited, credit_key, amount]:
                self.post(debited, debit_key, amount, -1)
                self.post(credited, credit_key, amount, 1)
            case ["issue" | "retire" as how, _, _, family, key, amount]:
                self.post(family, key, amount, 1 if how == "issue" else -1)
            case ["put", _, table, key, row]:
                self.rows[table, tuple(key)] = row
            case ["del", _, table, key]:
                del self.rows[table, tuple(key)]
            case ["emit", _, _, name, fields]:
                self.emitted.append((name, fields))

    def take(self, line: Line, results: list[Line]) -> None:
        if "given" in line and "row" in line:
            self.rows[line["given"], tuple(line.get("key", []))] = line["row"]
        elif "given" in line:
            self.post(line["given"], line.get("key", []), line["amount"], 1)
        for result in results:
            for effect in result["effects"]:
                self.take_effect(effect)


class Run(subprocess.Popen[str]):
    """A `contract run` that takes one line at a time."""

    def __init__(self, concordat: str, text: Path) -> None:
        super().__init__([concordat, "contract", "run", text, "-"], text=True,
                         stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self.books = Books()

    def send(self, line: Line) -> list[Line]:
        assert self.stdin and self.stdout
        print(json.dumps(line, default=str), json.dumps(MARK), sep="\n", file=self.stdin,
              flush=True)
        results = []
        while (result := json.loads(self.stdout.readline()))["outcome"]["event"] != MARK["event"]:
            results.append(result)
        self.books.take(line, results)
        return results

    def rows(self, table: str) -> dict[tuple[Any, ...], Line]:
        return {key: row for (name, key), row in self.books.rows.items() if name == table}
