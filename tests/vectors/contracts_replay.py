"""Plays a case of cases/ through its contracts, and reports what comes out wrong."""
import json
import re
from collections.abc import Callable
from dataclasses import dataclass, field
from decimal import Decimal
from pathlib import Path
from typing import Any

from contracts_play import (Books, Line, Place, Unplayable, ledger_name, number, play, read_lines,
                            used_tables)

AMOUNT = re.compile(r"-?\d+(\.\d+)? \S+")


@dataclass
class Contract:
    text: Path
    played: list[Line] = field(default_factory=list)
    books: Books = field(default_factory=Books)


def fits(found: Any, wanted: Any) -> bool:
    if isinstance(wanted, dict) and isinstance(found, dict):
        return all(fits(found.get(name), value) for name, value in wanted.items())
    if isinstance(wanted, list) and isinstance(found, list):
        return len(found) == len(wanted) and all(map(fits, found, wanted))
    if all(isinstance(x, str) and AMOUNT.fullmatch(x) for x in (found, wanted)):
        return bool(number(found) == number(wanted) and found.split()[1] == wanted.split()[1])
    return bool(found == wanted)


def under(place: Place, name: str, key: list[Any]) -> bool:
    return (place[0] == name and len(key) <= len(place[1])
            and all(want is None or want == part for want, part in zip(key, place[1])))


def look_up(contract: Contract, line: Line) -> Any:
    books, key = contract.books, line.get("key", [])
    kind = next((k for k in ("balance", "row", "rows", "emitted") if k in line), None)
    if kind is None:
        raise Unplayable(f"balance, row, rows or emitted is expected: {json.dumps(line)}")
    name = line[kind]
    # A misspelt name would be empty, and so pass for zero.
    declared = {"balance": "account", "emitted": "emit"}.get(kind, "table|uses|parameter")
    if not re.search(rf"\b({declared})\s+{name}\b", contract.text.read_text()):
        raise Unplayable(f"{contract.text.name} has no {declared} {name}")
    if kind == "balance":
        total = sum((v for p, v in books.balances.items() if under(p, name, key)), Decimal(0))
        return f"{total} {books.units.get(name, line['is'].split()[1])}"
    if kind == "row":
        return books.rows.get((name, tuple(key)))
    if kind == "rows":
        return sum(under(place, name, key) for place in books.rows)
    emitted = [fields for what, fields in books.emitted if what == name]
    return len(emitted) if isinstance(line["is"], int) else emitted


def ends_wrongly(line: Line, results: list[Line]) -> list[str]:
    outcomes = [result["outcome"] for result in results]
    wrong = []
    if "rejected" in line:
        own, clause = outcomes.pop(), line["rejected"]
        if not (own["end"] == "rejected" and line.get("why", "") in own["why"]
                and (clause is True or f"{own['clause']}.".startswith(f"{clause}."))):
            wrong.append(f"should be rejected ({clause}): {json.dumps(own)}")
    return wrong + [f"should be accepted: {json.dumps(outcome)}"
                    for outcome in outcomes if outcome["end"] != "accepted"]


def rows_of_others(contract: Contract, others: list[Contract]) -> list[Line]:
    given = []
    for owner, table, fields in used_tables(contract.text):
        for other in (o for o in others if ledger_name(o.text) == owner):
            given += [{"given": table, "key": list(key),
                       "row": {name: row[name] for name in fields if name in row}}
                      for (what, key), row in other.books.rows.items() if what == table]
    return given


def play_part(concordat: str, contract: Contract, part: list[tuple[int, Line]]) -> list[str]:
    """The command keeps no state, so the contract's earlier lines are played again first."""
    steps = [line for _, line in part if "is" not in line]
    results = iter(play(concordat, contract.text, contract.played + steps)[len(contract.played):])
    contract.played += steps
    wrong = []
    for at, line in part:
        if "is" not in line:
            own = next(results)
            contract.books.take(line, own)
            wrong += [f"line {at}: {what}" for what in ends_wrongly(line, own)]
        elif not fits(found := look_up(contract, line), line["is"]):
            wrong.append(f"line {at}: {json.dumps(found)} instead of {json.dumps(line['is'])}")
    return wrong


def play_case(concordat: str, path: Path, text_of: Callable[[str], Path],
              contracts: dict[str, Contract]) -> list[str]:
    """What comes out wrong. The contracts that take part are put into `contracts`."""
    wrong: list[str] = []
    try:
        lines = read_lines(path)
        starts = [i for i, (_, line) in enumerate(lines) if "contract" in line]
        if starts[:1] != [0]:
            raise Unplayable('the first line is {"contract":NAME}')
        for start, end in zip(starts, starts[1:] + [len(lines)]):
            at, name = lines[start][0], lines[start][1]["contract"]
            contract = contracts.setdefault(name, Contract(text_of(name)))
            given = [(at, row) for row in rows_of_others(contract, list(contracts.values()))]
            wrong += play_part(concordat, contract, given + lines[start + 1:end])
    except Unplayable as error:
        wrong.append(str(error))
    return wrong
