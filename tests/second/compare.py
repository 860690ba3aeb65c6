#!/usr/bin/env python3
"""Compares `concordat contract check`, `test` and `run` with the implementation in this folder.

That one follows docs/reference/language/ alone and, except for `first`, was written without a look
at rules/. Keep it so: a change of the language goes first into the reference, and from there into
this folder. It takes valid texts from level 2 on and well-formed events files; it does not refuse
the others.

The texts are the examples of the reference, forms.txt, contracts/ and tests/vectors/rules/. Each
gets random events, its recorded events as they are, and these and those of its tests with changes.
"""

import argparse
import json
import subprocess
import sys
import tempfile
from collections import Counter
from collections.abc import Iterable
from itertools import zip_longest
from pathlib import Path

from canonical import encode
from contract import Contract
from corpus import all_texts, recorded_events
from examples import Example, Failure
from host import Run
from inventing import Inventor, Line

ADVICE = ("level", "unguarded", "may_fail")  # members of `check` that no ledger records


class Difference(Exception):
    pass


class Comparison:
    def __init__(self, concordat: str, folder: Path, text: str, ends: Counter[str]):
        self.concordat, self.folder, self.ends = concordat, folder, ends
        (folder / "text.rules").write_text(text)
        self.contract = Contract(text)

    def product(self, command: str, *files: Path | str) -> list[str]:
        source = self.folder / "text.rules"
        words = [self.concordat, "contract", command, *map(str, [source, *files])]
        done = subprocess.run(words, capture_output=True, check=False)
        if done.returncode:
            raise Difference(f"{command} exits with {done.returncode}: {done.stderr.decode()}")
        return done.stdout.decode().split("\n")[:-1]

    def same(self, command: str, product: Iterable[str], second: Iterable[Line]) -> None:
        for theirs, ours in zip_longest(product, map(encode, second)):
            if theirs != ours:
                raise Difference(f"{command}\n  product: {theirs}\n  second:  {ours}")

    def check(self) -> None:
        lines = map(json.loads, self.product("check"))
        bare = (encode({k: v for k, v in line.items() if k not in ADVICE}) for line in lines)
        self.same("check", bare, self.contract.summary())

    def test(self, name: str) -> list[list[Line]]:
        examples = [Example(self.contract, test) for test in self.contract.tests]
        if examples:
            # The frozen texts have tests that move time back.
            level = ["--level=5"] if name.startswith("tests/vectors/rules/") else []
            # Optional lines are comments to the language.
            lines = self.product("test", *level)
            plain = (line for line in lines if "with" not in json.loads(line))
            self.same("test", plain, (example.run() for example in examples))
        return [example.lines for example in examples if example.lines]

    def play(self, run: Run, lines: Iterable[str]) -> None:
        results: list[Line] = []
        path = self.folder / "events.jsonl"
        with path.open("w") as file:
            for line in lines:
                print(line, file=file)
                results += run.play(line)
        self.same("run", self.product("run", path), results)
        self.ends.update(result["outcome"]["end"] for result in results)

    def everything(self, name: str, seed: int, rounds: int) -> None:
        self.check()
        stories = self.test(name)
        if recorded := recorded_events(name):
            self.play(Run(self.contract), recorded)
            stories.append([json.loads(line) for line in recorded])
        for number in range(seed, seed + rounds):
            for i, story in enumerate([None, *stories]):
                # Of a text's many tests a round takes every fourth.
                if story and (i + number) % 4:
                    continue
                # A test file's contract has had the same random events.
                if not story and name.endswith(".test"):
                    continue
                inventor = Inventor(Run(self.contract), f"{number} {i}")
                count = 25 * len(self.contract.header.events)
                lines = inventor.varied(story) if story else inventor.lines(count)
                self.play(inventor.run, map(json.dumps, lines))


def main() -> int:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("concordat")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--rounds", type=int, default=1, help="each takes the next seed")
    parser.add_argument("--only", default="", help="the texts whose name contains this")
    options = parser.parse_args()
    texts = all_texts(options.concordat)
    names = [name for name in texts if options.only in name]
    ends: Counter[str] = Counter()
    differences = 0
    for name in names:
        with tempfile.TemporaryDirectory() as folder:
            try:
                comparison = Comparison(options.concordat, Path(folder), texts[name], ends)
                comparison.everything(name, options.seed, options.rounds)
            except (Difference, Failure) as difference:
                differences += 1
                kept = tempfile.mkdtemp(prefix="second-")
                Path(folder).replace(kept)
                print(f"{name} (text and events are in {kept}): {difference}")
    counts = ", ".join(f"{count} {end}" for end, count in sorted(ends.items()))
    print(f"{len(names)} texts, {differences} differ; equal results: {counts}")
    return 1 if differences or not names else 0


if __name__ == "__main__":
    sys.exit(main())
