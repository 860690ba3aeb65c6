#!/usr/bin/env python3
"""Plays the cases of tests/vectors/cases/ through `concordat contract run`.

A case is a file of JSON lines; blank lines and lines that begin with // are skipped.

  {"contract":"tax"}                     what follows goes to contracts/tax.rules; the rows that it
                                         `uses` of contracts named earlier are given to it
  {"event":...} {"tick":...} {"given":...}   as for `contract run`; events and timers must pass
  {"event":...,"rejected":"5","why":"late"}  by clause 5 or 5.x (true: any); why is a part, optional
  {"balance":"owed","key":["b1","costs"],"is":"-8.00 EUR"}   fewer keys, or null for one: the sum
  {"row":"bill","key":["b1"],"is":{"status":"paid"}}   the fields named; null: absent, or no row
  {"rows":"instalment","key":["b1"],"is":12}           how many rows have these first keys
  {"emitted":"reminder","is":[{"fee":"8.00 EUR"}]}     all of that name so far, or their number
"""
import argparse
import sys
from pathlib import Path

from contracts_play import RELEASED, ROOT, released_text
from contracts_replay import play_case


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("concordat")
    parser.add_argument("cases", nargs="*", type=Path, help="default: all")
    parser.add_argument("--released", action="store_true",
                        help=f"play the texts of {RELEASED}: every case must fail there")
    options = parser.parse_intermixed_args()
    cases = options.cases or sorted((ROOT / "tests/vectors/cases").glob("*.jsonl"))
    failures = 0

    def text_of(name: str) -> Path:
        return released_text(name) if options.released else ROOT / "contracts" / f"{name}.rules"

    for path in cases:
        wrong = play_case(options.concordat, path, text_of, {})
        failures += bool(wrong) != options.released
        print(f"{path.name}: {'wrong' if wrong else 'right'}", *wrong[:8], sep="\n    ")
    print(f"contracts_cases: {len(cases)} cases, {failures} failures")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
