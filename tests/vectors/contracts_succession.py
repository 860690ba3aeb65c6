#!/usr/bin/env python3
"""The delivered contracts take over from the released ones, on a ledger that has lived.

Each file of succession/ is a case (contracts_cases.py) with one line {"tick":T,"upgrade":true}.
Before it the released texts run at level 1. Then the level is raised and the delivered texts are
deployed, in the order that docs/CONTRACTS.md gives; no row and no balance may change by that.
Afterwards the old timers fire and business goes on. Last, all are deployed on an empty ledger.
"""
import argparse
import json
import re
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

from contracts_cases import Contract, ends_wrongly, fits, look_up
from contracts_play import RELEASED, ROOT, Line, ledger_name, read_lines, released_text

FOUNDED = "2026-01-01T00:00:00Z"
DELIVERED = {path.stem: path for path in sorted((ROOT / "contracts").glob("*.rules"))}


class Ledger(subprocess.Popen[str]):
    def __init__(self, program: str) -> None:
        super().__init__([program, FOUNDED], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                         text=True)

    def ask(self, line: Line) -> list[Any]:
        assert self.stdin and self.stdout
        print(json.dumps(line), file=self.stdin, flush=True)
        answers = []
        while (answer := self.stdout.readline()) != "\n":
            if not answer:
                sys.exit(f"the ledger stopped at {json.dumps(line)[:200]}")
            answers.append(json.loads(answer))
        return answers

    def submit(self, line: Line) -> list[Line]:
        """An event about another day than today is told its legal date, and is sent again."""
        results = self.ask(line)
        told = re.fullmatch(r"the legal date is (.*)", results[-1]["outcome"].get("why", ""))
        return results[:-1] + self.ask({**line, "legal": told[1]}) if told else results

    def state(self, contracts: dict[str, Contract]) -> list[str]:
        return sorted(name + json.dumps(item) for name, contract in contracts.items()
                      for item in self.ask({"state": ledger_name(contract.text)}))


def in_order(names: list[str]) -> list[str]:
    page = (ROOT / "docs/CONTRACTS.md").read_text()
    paragraph = next(part for part in page.split("\n\n") if "deployed first" in part)
    order = re.findall(r"`([a-z-]+)`", paragraph)
    return sorted(names, key=lambda name: order.index(name) if name in order else len(order))


def upgrade(ledger: Ledger, contracts: dict[str, Contract], released: dict[str, Path]) -> list[str]:
    before = ledger.state(contracts)
    ledger.ask({"raise": 2})
    for name in in_order(list(contracts)):
        if DELIVERED[name].read_bytes() != released[name].read_bytes():
            ledger.ask({"deploy": str(DELIVERED[name])})
    ledger.ask({"restart": True})
    wrong = [f"changed: {item}" for item in sorted(set(before) ^ set(ledger.state(contracts)))]
    return wrong + [f"{name} has no state to take over" for name in contracts
                    if not any(item.startswith(f"{name}[") for item in before)]


def live(ledger: Ledger, lines: list[tuple[int, Line]], released: dict[str, Path]) -> list[str]:
    names = in_order(list({line["contract"]: 0 for _, line in lines if "contract" in line}))
    contracts = {name: Contract(DELIVERED[name]) for name in names}
    by_ledger_name = {ledger_name(contract.text): contract for contract in contracts.values()}
    for name in names:
        ledger.ask({"deploy": str(released[name])})
    wrong, contract = [], contracts[names[0]]
    for at, line in lines:
        if "contract" in line:
            contract = contracts[line["contract"]]
        elif "is" in line:
            if not fits(found := look_up(contract, line), line["is"]):
                wrong.append(f"line {at}: {json.dumps(found)} instead of {json.dumps(line['is'])}")
        else:
            if "event" in line:
                results = ledger.submit({**line, "contract": ledger_name(contract.text)})
            else:
                results = ledger.ask(line)
            for result in results:
                by_ledger_name[result["contract"]].books.take({}, [result])
            wrong += [f"line {at}: {what}" for what in ends_wrongly(line, results)]
            if "upgrade" in line:
                wrong += upgrade(ledger, contracts, released)
    return wrong


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("ledger", help="the program contracts_ledger")
    program = parser.parse_args().ledger
    failures, seen = 0, set()
    with tempfile.TemporaryDirectory() as folder:
        released = {name: path for name in DELIVERED if (path := released_text(name, Path(folder)))}
        if not released:
            print(f"SKIP: the texts of {RELEASED} are not at hand")
            return 77
        for path in sorted((ROOT / "tests/vectors/succession").glob("*.jsonl")):
            lines = read_lines(path)
            with Ledger(program) as ledger:
                wrong = live(ledger, lines, released)
            if any("upgrade" in line for _, line in lines):
                seen |= {line["contract"] for _, line in lines if "contract" in line}
            failures += bool(wrong) or ledger.returncode != 0
            print(f"{path.name}: {'wrong' if wrong else 'right'}", *wrong, sep="\n    ", flush=True)
        for name in released.keys() - seen:
            if DELIVERED[name].read_bytes() != released[name].read_bytes():
                failures += 1
                print(f"{name}: changed, and in no life")
    with Ledger(program) as ledger:
        ledger.ask({"raise": 2})
        for name in in_order(list(DELIVERED)):
            ledger.ask({"deploy": str(DELIVERED[name])})
    print(f"contracts_succession: {len(seen)} contracts, {failures} failures")
    return 1 if failures or ledger.returncode != 0 else 0


if __name__ == "__main__":
    sys.exit(main())
