#!/usr/bin/env python3
"""The delivered contracts take over from the released ones, on a ledger that has lived.

Each file of succession/ is a case (contracts_cases.py) with one line {"tick":T,"upgrade":true}.
Before it the texts of release 0.1 run at level 1; in succession/RELEASE/, those of that release
at its level. Then every later version is deployed, at the highest level, in the order that the
manual gives; no row and no balance may change by that.
With "effective":DAY in that line, the new versions begin then, and earlier timers keep the old one.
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

from contracts_play import ROOT, Line, ledger_name, read_lines, released_text
from contracts_replay import Contract, ends_wrongly, fits, look_up

FOUNDED = "2026-01-01T00:00:00Z"
SUCCESSION = ROOT / "tests/vectors/succession"
LEVELS = {"0.1": 1, "0.2": 2, "0.3": 3, "0.4": 4, "0.5": 5, "0.6": 5}
LEVEL = 6  # which the delivered texts need
CASES = {release: SUCCESSION if release == "0.1" else SUCCESSION / release for release in LEVELS}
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
    page = (ROOT / "docs/reference/contracts/README.md").read_text()
    paragraph = next(part for part in page.split("\n\n") if "deployed first" in part)
    order = re.findall(r"`([a-z-]+)`", paragraph)
    return sorted(names, key=lambda name: order.index(name) if name in order else len(order))


def successors(name: str, release: str) -> list[Path]:
    """The later versions in order: a version replaces only its direct predecessor."""
    paths = [released_text(name, r) for r in CASES if r >= release] + [DELIVERED[name]]
    return [new for old, new in zip(paths, paths[1:]) if without_tests(old) != without_tests(new)]


def next_text(name: str, release: str) -> Path:
    """What changed after the following release is left to the cases of that release."""
    later = [released_text(name, r) for r in CASES if r > release]
    return later[0] if later else DELIVERED[name]


def without_tests(path: Path) -> str:
    return path.read_text().split('\ntest "')[0]


def rules_of(path: Path) -> list[str]:
    """Without version numbers, comments and tests, which need no case of their own."""
    return re.sub(r"//.*|\bversion \d+ effective.*", "", without_tests(path)).split()


def deploy(ledger: Ledger, path: Path, effective: str | None) -> None:
    if effective is None:
        ledger.ask({"deploy": str(path)})
        return
    with tempfile.NamedTemporaryFile("w", suffix=".rules") as dated:
        dated.write(re.sub(r"(?m)^(contract .* effective )\S+", rf"\g<1>{effective}",
                           path.read_text(), count=1))
        dated.flush()
        ledger.ask({"deploy": dated.name})


def upgrade(ledger: Ledger, contracts: dict[str, Contract], release: str,
            effective: str | None) -> list[str]:
    before = ledger.state(contracts)
    for level in range(LEVELS[release] + 1, LEVEL + 1):
        ledger.ask({"raise": level})
    for name in in_order(list(contracts)):
        for path in successors(name, release):
            deploy(ledger, path, effective)
    ledger.ask({"restart": True})
    wrong = [f"changed: {item}" for item in sorted(set(before) ^ set(ledger.state(contracts)))]
    return wrong + [f"{name} has no state to take over" for name in contracts
                    if not any(item.startswith(f"{name}[") for item in before)]


def live(ledger: Ledger, lines: list[tuple[int, Line]], release: str) -> list[str]:
    names = in_order(list({line["contract"]: 0 for _, line in lines if "contract" in line}))
    contracts = {name: Contract(DELIVERED[name]) for name in names}
    by_ledger_name = {ledger_name(contract.text): contract for contract in contracts.values()}
    for level in range(2, LEVELS[release] + 1):
        ledger.ask({"raise": level})
    for name in names:
        ledger.ask({"deploy": str(released_text(name, release))})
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
                wrong += upgrade(ledger, contracts, release, line.get("effective"))
    return wrong


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("ledger", help="the program contracts_ledger")
    program = parser.parse_args().ledger
    failures = 0
    for release, folder in CASES.items():
        seen = set()
        for path in sorted(folder.glob("*.jsonl")):
            lines = read_lines(path)
            with Ledger(program) as ledger:
                wrong = live(ledger, lines, release)
            if any("upgrade" in line for _, line in lines):
                seen |= {line["contract"] for _, line in lines if "contract" in line}
            failures += bool(wrong) or ledger.returncode != 0
            print(f"{path.name} from {release}: {'wrong' if wrong else 'right'}", *wrong,
                  sep="\n    ", flush=True)
        for name in DELIVERED.keys() - seen:
            old = released_text(name, release)
            if old.exists() and rules_of(old) != rules_of(next_text(name, release)):
                failures += 1
                print(f"{name}: changed since {release}, but no case in {folder} upgrades it")
    with Ledger(program) as ledger:
        for level in range(2, LEVEL + 1):
            ledger.ask({"raise": level})
        for name in in_order(list(DELIVERED)):
            ledger.ask({"deploy": str(DELIVERED[name])})
    print(f"contracts_succession: {len(DELIVERED)} contracts, {failures} failures")
    return 1 if failures or ledger.returncode != 0 else 0


if __name__ == "__main__":
    sys.exit(main())
